import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkSync, defineProtocol, linearizable, role, traceToJson, type Trace } from '#faultline';
import { beforeAll, describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { shell } from '../cli/support/faultline.ts';
import { warmFaultline } from '../cli/support/warm.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { tracesOfFailures } from './everything-fails.ts';
import { readPage } from '../../support/page-files.ts';
import { repositoryRoot } from '../../support/read-tree.ts';

const guide = readPage('docs/reference/formats.md');
const hasJq = spawnSync('jq', ['--version']).status === 0;

type Json = Readonly<Record<string, unknown>>;

/**
 * The fields that users' scripts can rely on. Removing or renaming one needs a new version of the
 * format.
 */
const recorded = {
  'check --json': `schemaVersion protocol spec size mutation parameters network faults time
    verdict properties notAsked notes differs ending distinctStates generatedStates
    depth frontier endStates constrainedStates localSteps seconds bytes
    search traces symmetry assumed unfailing untried merging growth coverage
    searches obsolete symbolic covering zones aging bound climbed isTimeUp
    machine`,
  'a property of a check': 'name says kind verdict scope expected trace steps',
  'check --faults-up-to --json': `schemaVersion protocol spec size parameters mutation network faults
    properties notAsked notes differs verdict faultsThatBreak faultsPossible seconds
    levels`,
  'a level': 'faults broken distinctStates generatedStates depth ending isExplored',
  'walk --json': `schemaVersion protocol spec size parameters mutation network faults
    seconds ending notAsked notes differs doubts verdict properties seed walks steps
    faultSteps actions depth live`,
  'a property of a walk': 'name kind says expected steps trace verdict behaviors',
  'mutate --json': `schemaVersion spec protocol size parameters mutation network faults
    seconds ending original counts mutants properties retries stepsReused`,
  'a mutant': `name role says kind outcome size states property steps why survived
    allowed difference entry`,
  coverage: 'complete items',
  'an item of the coverage': 'kind name role exercised guard states ignoredIn',
  'the kinds of items': `role timer state transition message stimulus observation fault durable
    premise`,
  'the trace file': `format version protocol spec parameters mutation network faults time
    property verdict start initial steps cycleStart inputs history abstract`,
  'the abstract level': 'protocol start isStart steps allowed',
  'an abstract step': 'kind label changes state',
  'a state': 'processes messages due monitors partition',
  'a process': 'id role alive paused context state timers ticks ahead',
  'graph --format json': `format version protocol size parameters mutation network faults complete
    states edges`,
  'a state of a graph': 'id initial label processes messages',
  'an edge of a graph': 'from to label',
  'list --json': 'id title source sizes sizeDescriptions parameters properties mutations',
};

/**
 * The fields that a section of the generated reference describes, or shares with another section.
 */
function namesUnder(title: string): readonly string[] {
  const [, after = ''] = readPage('docs/reference/json.md').split(`\n### \`${title}\`\n`);
  const lines = after.split('\n#', 1)[0]!.match(/^(?:- `\w+|As in .*)/gm) ?? [];
  return lines.flatMap((line) => line.match(/(?<=`)\w+/g) ?? []);
}

/** The keys of any of these objects, in order. */
function keysOf(objects: readonly object[]): readonly string[] {
  return [...new Set(objects.flatMap((object) => Object.keys(object)))].sort();
}

/** Objects whose keys are the kinds of some items. */
function kindsOf(items: readonly Json[]): readonly object[] {
  return items.map(({ kind }) => ({ [String(kind)]: true }));
}

function statesOf(shown: readonly Trace[]) {
  return shown.flatMap(({ start, steps }) => [start, ...steps.map(({ state }) => state)]);
}

/** The abstract levels of the traces that have one. */
function abstracts(): readonly { readonly steps: readonly Json[] }[] {
  return traces.flatMap(({ abstract }) => (abstract === undefined ? [] : [abstract as never]));
}

/** A counterexample to `linearizable` whose process has two inputs. */
function traceWithHistory(): object {
  const reader = createMachine({ on: { read: { actions: emit({ type: 'got' }) } } });
  const zero = { initial: 0, invoke: (state: number) => ({ state, answer: state }) };
  const { properties } = checkSync(
    defineProtocol({
      id: 'reader',
      roles: () => ({ reader: role(reader, { inputs: [1, 2], stimuli: [{ type: 'read' }] }) }),
      monitors: {
        atomic: linearizable('it reads zero', zero, {
          got: () => ({ client: 'reader', call: 'get', answer: 1 }),
        }),
      },
    }),
  );
  return traceToJson(properties[0]!.trace!, { spec: 'reader', property: properties[0]! });
}

async function jsonOf(...words: readonly string[]): Promise<unknown> {
  return JSON.parse((await warmFaultline(words)).stdout);
}

const spec = 'two-phase-commit';
const small = ['--participants', '1', '--crashes', '1', '--loss', '1', '--duplication', '1'];
let check: Json & {
  readonly properties: readonly Json[];
  readonly coverage: Json & { readonly items: readonly Json[] };
};
let graph: Json & { readonly states: readonly Json[]; readonly edges: readonly Json[] };
let listed: readonly (Json & Readonly<Record<'properties' | 'mutations', readonly Json[]>>)[];
let traces: readonly (Json & { readonly start: Json; readonly steps: readonly Json[] })[];
let failures: readonly Trace[];
let ofMutation: Json;
let walk: typeof check;
let mutants: Json & { readonly mutants: readonly Json[] };
let machine: Json & { readonly machine: { readonly findings: readonly Json[] } };
let levels: Json & { readonly levels: readonly Json[] };

beforeAll(async () => {
  const mutated = ['--mutation', 'send-before-log', '--json'];
  const unrefined = ['--mutation', 'unilateral-commit-after-yes', '--json'];
  const folder = mkdtempSync(join(tmpdir(), 'faultline-json-'));
  const file = join(folder, 'machine.json');
  writeFileSync(file, '{ "initial": "a", "states": { "a": { "on": { "go": "b" } }, "b": {} } }');
  const [first, second, third, fourth, fifth, sixth, seventh, eighth] = await Promise.all([
    jsonOf('check', spec, ...small, '--json'),
    jsonOf('graph', spec, '--participants', '1', '--crashes', '0', '--format', 'json'),
    jsonOf('list', '--json'),
    jsonOf('check', spec, ...mutated),
    jsonOf('walk', spec, ...small, '--json'),
    jsonOf('check', spec, ...unrefined),
    jsonOf('check', spec, ...mutated, '--faults-up-to', '2'),
    jsonOf('check', file, '--json'),
  ]);
  const one = ['--mutant', 'participant:durable.vote:forgotten'];
  mutants = (await jsonOf('mutate', spec, ...small, ...one, '--json')) as typeof mutants;
  rmSync(folder, { recursive: true });
  machine = eighth as typeof machine;
  check = first as typeof check;
  graph = second as typeof graph;
  listed = third as typeof listed;
  ofMutation = fourth as typeof check;
  walk = fifth as typeof check;
  const all = [first, fourth, sixth].flatMap((one) => (one as typeof check).properties);
  levels = seventh as typeof levels;
  failures = tracesOfFailures();
  traces = [
    ...all.flatMap(({ trace }) => (trace === null ? [] : [trace as (typeof traces)[number]])),
    ...failures.map(
      (trace) => traceToJson(trace, { spec: '' }) as unknown as (typeof traces)[number],
    ),
  ];
});

describe('The JSON output', () => {
  it.each<[part: keyof typeof recorded, objects: () => readonly object[]]>([
    [
      'check --json',
      () => [
        check,
        ofMutation,
        machine,
        { symbolic: {}, covering: {}, zones: {}, aging: {}, bound: {}, obsolete: {}, searches: [] },
        { climbed: [], isTimeUp: true, notes: [] },
      ],
    ],
    ['a property of a check', () => check.properties],
    ['check --faults-up-to --json', () => [levels, { notes: [] }]],
    ['a level', () => levels.levels],
    ['walk --json', () => [walk, { live: {}, doubts: [], notes: [] }]],
    ['a property of a walk', () => walk.properties],
    ['mutate --json', () => [mutants]],
    ['a mutant', () => mutants.mutants],
    ['coverage', () => [check.coverage]],
    ['an item of the coverage', () => check.coverage.items],
    [
      'the kinds of items',
      () => kindsOf([...check.coverage.items, { kind: 'durable' }, { kind: 'observation' }]),
    ],
    ['the trace file', () => [...traces, traceWithHistory()]],
    ['the abstract level', abstracts],
    ['an abstract step', () => abstracts().flatMap(({ steps }) => steps)],
    ['a state', () => statesOf(failures)],
    ['a process', () => statesOf(failures).flatMap(({ processes }) => processes)],
    ['graph --format json', () => [graph]],
    ['a state of a graph', () => graph.states],
    ['an edge of a graph', () => graph.edges],
    ['list --json', () => listed],
  ])('has the recorded fields: %s', (part, objects) => {
    expect(keysOf(objects())).toEqual(recorded[part].split(/\s+/).sort());
  });

  it('has the recorded fields in a finding', () => {
    const [found = {}] = machine.machine.findings;
    expect(found).toHaveProperty('kind');
    expect(['kind', 'severity', 'state', 'names', 'path']).toEqual(
      expect.arrayContaining(Object.keys(found)),
    );
  });

  it('has the recorded fields in a step, and the recorded kinds of actions and changes', () => {
    const steps = traces.flatMap(({ steps: taken }) => taken);
    expect(keysOf(steps)).toEqual(['action', 'changes', 'label']);
    const kinds = keysOf(kindsOf(steps.map(({ action }) => action as Json)));
    const known =
      'deliver drop duplicate reorder timeout stimulus crash restart pause resume partition heal tick';
    expect(known.split(' ')).toEqual(expect.arrayContaining([...kinds]));
    expect(kinds).toEqual(
      expect.arrayContaining(['pause', 'partition', 'tick', 'crash', 'timeout']),
    );
    const changes = steps.flatMap(({ changes: all }) => all as readonly Json[]);
    expect(keysOf(kindsOf(changes))).toEqual(['gone', 'monitor', 'process', 'sent']);
  });
});

describe('The reference of the JSON output', () => {
  it.each<[title: string, objects: () => readonly object[]]>([
    ['check', () => [check, ofMutation, machine]],
    ['CheckJsonProperty', () => check.properties],
    ['MachineFindings', () => [machine.machine]],
    ['check --faults-up-to', () => [levels]],
    ['walk', () => [walk]],
    ['mutate', () => [mutants]],
    ['MutantJson', () => mutants.mutants],
    ['list', () => listed],
    ['replay', () => traces],
    ['graph', () => [graph]],
  ])('has every field that the command prints: %s', (title, objects) => {
    expect(namesUnder(title)).toEqual(expect.arrayContaining([...keysOf(objects())]));
  });

  it('says where a proof by covering is named', async () => {
    const file = join(repositoryRoot, 'specs/examples/retries/payment-fixed.ts');
    expect(await jsonOf('check', file, '--json')).toMatchObject({
      verdict: 'holds',
      search: 'breadth-first',
      searches: [{ decided: [] }, { name: 'covering', decided: ['chargedOnce'] }],
    });
  });

  it.runIf(hasJq)('shows jq commands that work', async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-json-'));
    const [verdicts = '', never = '', ...more] = codeBlocksIn(guide)
      .filter(({ language, text }) => language === 'sh' && text.includes('jq '))
      .map(({ text }) => text);
    expect(more).toEqual([]);
    expect((await shell(verdicts, { cwd })).stdout).toContain('holds\tagreement\n');
    expect((await shell(never, { cwd })).stdout).toContain('message participant decisionRequest\n');
    rmSync(cwd, { recursive: true });
  });

  it('links to headings that exist', () => {
    const slugs = [...guide.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
      heading
        .toLowerCase()
        .replace(/[^a-z -]/g, '')
        .replaceAll(' ', '-'),
    );
    const links = [...guide.matchAll(/\]\(#([^)]+)\)/g)].map(([, link]) => link);
    expect(links.filter((link) => !slugs.includes(link ?? ''))).toEqual([]);
  });
});
