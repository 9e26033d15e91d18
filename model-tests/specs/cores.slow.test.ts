import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import * as faultline from '#faultline';
import * as internal from '#faultline/internal';
import { build, type PluginBuild } from 'esbuild';
import ts from 'typescript';
import { expect, it } from 'vitest';
import * as xstate from 'xstate';
import { repositoryRoot } from '../support/read-tree.ts';
import { specFile } from '../support/results.ts';
import { importsOf } from '../support/spec-imports.ts';
import { transitionsIn } from '../../specs/helpers/transitions.ts';

// The first test breaks each function in the source of a core, one at a time, and expects the check
// to end differently. The second adds an action to each transition and state of a core, and looks
// for it in the charts with options.

/**
 * The recorded sizes that have to notice a broken function. They have no options, unless a comment
 * says why.
 */
const sizesOf = {
  // Only with cooperative termination does a participant answer another one.
  'two-phase-commit': ['tiny', 'small'],
  'three-phase-commit': ['tiny'],
  // The server is that of the single-instance lock, and has commands that only an extension uses.
  // Only in size `parallel` does a client ask as the core does.
  redlock: ['parallel', 'extended'],
  paxos: ['tiny'],
  // The other sizes leave out replies to old terms.
  raft: ['tiny', 'deposing', 'stale'],
  'lamport-clocks': ['tiny', 'small'],
  'vector-clocks': ['tiny'],
};

/** Most functions show in the first states of a search, so short searches come first. */
const stateLimits = [150, 20_000];

/**
 * The cores overwrite these fields of their initial contexts before they read them, in `follower`
 * and in `asking`.
 */
const resetByCore =
  /^raft\/(state|chart)\.ts.* \.(votesGranted|nextIndex|matchIndex)$|^redlock\/chart\.ts.* \.missing$/;

it.each(Object.entries(sizesOf))(
  'The recorded sizes of %s execute every function of the core, and use its result',
  async (id, sizes) => {
    const chart = `${id}/chart.ts`;
    const functions: string[] = [];
    const load = await bundleSpec(id, [chart, ...importsOf(chart)], (file, text) =>
      insertProbes(file, text, functions),
    );
    const checks = stateLimits.flatMap((statesMax) =>
      sizes.map((size) => recordCheck(load, { size, statesMax })),
    );
    const unexecuted = functions.filter((name) => !checks.some(({ parts }) => parts.has(name)));
    const unused = functions.flatMap((name) =>
      [...new Set(checks.flatMap(({ parts }) => [...(parts.get(name) ?? [])]))]
        .filter((part) => !resetByCore.test(`${name}: ${part}`))
        .filter((part) => !checks.some((check) => check.notices(name, part)))
        .map((part) => `${name}: ${part}`),
    );
    expect(functions).not.toEqual([]);
    expect({ unexecuted, unused }).toEqual({ unexecuted: [], unused: [] });
  },
);

/** The parts of a core that an option leaves out or replaces on purpose. */
const replacedBy: Readonly<Record<string, RegExp>> = {
  'patient=true': /(vote|prepare)Timeout$/,
  // Quorums have another termination protocol.
  'variant=quorum': /^participant\.leading\.|ackTimeout$|(committed|aborted)\.stateRequest$/,
  // Asking in turn replaces the states in which a client waits for all replies.
  'asks=all': /trying\.(asking|deciding\.e)/,
  'asks=majority': /trying\.(asking|deciding\.e)/,
  // Every election starts after a pre-vote, with the actions of the follower's timeout.
  'prevote=true': /candidate\.electionTimeout$/,
};

it.each(Object.keys(sizesOf))('The options of %s keep the actions of the core', async (id) => {
  const places = new Map<unknown, string>();
  const load = await bundleSpec(id, [`${id}/chart.ts`], (_, text) =>
    text.replaceAll(/createMachine\((\{$.*?^\})\)/gms, 'createMachine(probe($1))'),
  );
  const protocol = load((config: StateConfig) => markActions(config, String(config.id), places));
  const lost = Object.keys(protocol.sizes).flatMap((size) => {
    const { processes, parameters } = faultline.modelOf(protocol, { size });
    const kept = new Set(processes.flatMap(({ chart }) => leavesOf(chart.config)));
    const replaced = Object.entries(parameters).flatMap(
      (entry) => replacedBy[entry.join('=')] ?? [],
    );
    return [...places]
      .filter(([mark, place]) => !kept.has(mark) && !replaced.some((part) => part.test(place)))
      .map(([, place]) => `${size}: ${place}`);
  });
  expect(places.size).toBeGreaterThan(0);
  expect(lost).toEqual([]);
});

type StateConfig = xstate.AnyStateMachine['config'];

/** Adds an action without effect to each list of actions in a state, and notes where it is. */
function markActions(state: StateConfig, path: string, places: Map<unknown, string>): object {
  const marked = (actions: unknown, place: string) => {
    const mark = xstate.assign({});
    places.set(mark, `${path}.${place}`);
    return [actions ?? [], mark].flat();
  };
  const markTransitions = (config: unknown, place: string) => {
    const list = transitionsIn(config).map((one) => ({
      ...one,
      actions: marked(one.actions, place),
    }));
    return Array.isArray(config) ? list : list[0];
  };
  return {
    ...state,
    entry: marked(state.entry, 'entry'),
    exit: marked(state.exit, 'exit'),
    always: markTransitions(state.always, 'always'),
    on: mapValues(state.on, markTransitions),
    after: mapValues(state.after, markTransitions),
    states: mapValues(state.states, (child, key) =>
      markActions(child as StateConfig, `${path}.${key}`, places),
    ),
  };
}

function mapValues(record: object | undefined, map: (value: unknown, key: string) => unknown) {
  return (
    record &&
    Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]))
  );
}

function leavesOf(value: unknown): readonly unknown[] {
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(leavesOf)
    : [value];
}

/**
 * Runs instead of the body of each function of a core. The name is the position of the function.
 */
type Probe = (name: string, body: () => unknown) => unknown;

type Load = (probe: Probe) => faultline.Protocol;

/** Checks the intact core, and notes the parts of each function's results. */
function recordCheck(load: Load, options: { size: string; statesMax: number }) {
  const outcomeWith = (probe: Probe) => {
    const result = faultline.checkSync(load(probe), options);
    const verdicts = result.properties.map(({ verdict }) => verdict);
    return [result.distinctStates, result.generatedStates, result.depth, ...verdicts].join();
  };
  const parts = new Map<string, Set<string>>();
  const intact = outcomeWith((name, body) => {
    const result = body();
    if (!parts.has(name)) parts.set(name, new Set());
    for (const part of partsOf(result)) parts.get(name)!.add(part);
    return result;
  });
  const notices = (broken: string, part: string) => {
    if (!parts.get(broken)?.has(part)) return false;
    try {
      return outcomeWith((name, body) => (name === broken ? spoil(body, part) : body())) !== intact;
    } catch {
      return true;
    }
  };
  return { parts, notices };
}

/**
 * Each field of a record is a part of its own, because an option could overwrite just one of them.
 */
function partsOf(result: unknown): readonly string[] {
  if (result === undefined) return ['effects'];
  if (typeof result !== 'object' || result === null || Array.isArray(result)) return ['result'];
  return Object.keys(result).map((key) => `.${key}`);
}

/**
 * A check refuses a symbol in a state or a message, and arithmetic on it throws. Dropping it goes
 * unnoticed.
 */
const poison = Symbol('poison');

function spoil(body: () => unknown, part: string): unknown {
  if (part === 'effects') return undefined;
  const result = body();
  if (part !== 'result') return { ...(result as object), [part.slice(1)]: poison };
  return typeof result === 'boolean' ? !result : poison;
}

/**
 * Bundles a spec, with these files edited so that they call `probe`. Each load makes new charts, so
 * no cache is shared.
 */
async function bundleSpec(
  id: string,
  files: readonly string[],
  edit: (file: string, text: string) => string,
) {
  const setup = (bundler: PluginBuild) => {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const file = files.find((one) => join(repositoryRoot, 'specs', one) === path);
      if (file === undefined) return undefined;
      return { contents: edit(file, readFileSync(path, 'utf8')), loader: 'ts' };
    });
  };
  const packages = { faultline, '#faultline': faultline, '#faultline/internal': internal, xstate };
  const { outputFiles } = await build({
    entryPoints: [specFile(id)],
    bundle: true,
    write: false,
    format: 'cjs',
    external: Object.keys(packages),
    plugins: [{ name: 'probes', setup }],
  });
  const run = compileFunction(outputFiles[0]!.text, ['module', 'require', 'probe']);
  return (probe: unknown) => {
    const module = { exports: {} };
    run.call(undefined, module, (name: keyof typeof packages) => packages[name], probe);
    return Object.values<faultline.Protocol>(module.exports).find((one) => one.id === id)!;
  };
}

/**
 * Passes the body of each function through `probe`, and adds its name to `names`. A constant rule
 * becomes a function.
 */
function insertProbes(file: string, text: string, names: string[]): string {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const print = (node: ts.Node): string => {
    let code = '';
    let at = node.pos;
    node.forEachChild((child) => {
      const isBody = ts.isFunctionLike(node) && 'body' in node && node.body === child;
      code +=
        text.slice(at, child.pos) +
        (isBody || isConstantRule(child)
          ? `${isBody ? '' : '() =>'}${printBody(child)}`
          : print(child));
      at = child.end;
    });
    return code + text.slice(at, node.end);
  };
  const printBody = (body: ts.Node) => {
    const { line, character } = source.getLineAndCharacterOfPosition(body.getStart());
    const name = `${file}:${line + 1}:${character + 1}`;
    names.push(name);
    const code = ts.isBlock(body) ? print(body) : `(${print(body)})`;
    return `{ return probe('${name}', () => ${code}); }`;
  };
  return print(source);
}

/** Whether a node is the constant message of an action, or a constant field of an `assign`. */
function isConstantRule(node: ts.Node): boolean {
  const calleeOf = ({ parent }: ts.Node) =>
    ts.isCallExpression(parent) ? parent.expression.getText() : '';
  const { parent } = node;
  if (ts.isPropertyAssignment(parent) && parent.initializer === node) {
    return calleeOf(parent.parent) === 'assign' && !ts.isFunctionLike(node);
  }
  return ts.isObjectLiteralExpression(node) && /^(send|reply|broadcast|emit)$/.test(calleeOf(node));
}
