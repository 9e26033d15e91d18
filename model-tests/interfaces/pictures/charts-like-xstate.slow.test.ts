import { modelOf } from '#faultline';
import { chartLayout, chartOutline, type LayoutEngine } from '#faultline/internal';
import { fc, it as property } from '@fast-check/vitest';
import Elk from 'elkjs/lib/elk.bundled.js';
import { describe, expect, it } from 'vitest';
import {
  createMachine,
  initialTransition,
  transition,
  type AnyStateMachine,
  type AnyStateNode,
} from 'xstate';
import { chartTables } from '../../../src/docgen/roles.ts';
import { chartDot, chartMermaid } from '../../../src/report/pictures/chart/formats.ts';
import { everySpec } from '../../support/every-spec.ts';

// Each picture and table is read as a person reads it, and made into a machine again. That machine
// must do what the drawn one does: be in the same states after each event, and leave and enter the
// same states on the way.

/** A state, as far as pictures show it. */
interface State {
  readonly key: string;
  type?: 'parallel' | 'final' | 'history';
  history?: 'deep' | 'shallow';
  /** The path of the initial state, or the default of a history state. */
  initial?: string;
  readonly states: State[];
  readonly arrows: { event: string; readonly targets: string[]; reenter: boolean }[];
}

const idOf = (path: string) => `#${path.replaceAll('.', '/')}/`;

/** Makes a machine that tells which states it leaves and enters. */
function machineOf(root: State): AnyStateMachine {
  const configOf = (state: State, path: string): object => {
    const { type, history, initial, states, arrows } = state;
    const isCompound = states.length > 0 && type !== 'parallel';
    const common = { id: idOf(path).slice(1), ...(type && { type }) };
    if (type === 'history')
      return { ...common, history, ...(initial && { target: idOf(initial) }) };
    return {
      ...common,
      ...(isCompound && {
        initial: (initial ?? '').slice(path === '' ? 0 : path.length + 1).split('.')[0],
      }),
      entry: `enter ${path}`,
      exit: `leave ${path}`,
      on: Object.fromEntries(
        arrows.map(({ event, targets, reenter }) => [
          event,
          targets.length === 0 ? {} : { target: targets.map(idOf), reenter },
        ]),
      ),
      states: Object.fromEntries(
        states.map((child) => [
          child.key,
          configOf(child, path === '' ? child.key : `${path}.${child.key}`),
        ]),
      ),
    };
  };
  return createMachine(configOf(root, '') as never);
}

/** What a machine does on a list of events. */
function runOf(machine: AnyStateMachine, events: readonly string[]): readonly string[] {
  let [snapshot, actions] = initialTransition(machine);
  const told = (): string =>
    `${JSON.stringify(snapshot.value)} ${actions.map(({ type }) => type).join()}`;
  const texts = [told()];
  for (const type of events) {
    if (snapshot.status !== 'active') break;
    [snapshot, actions] = transition(machine, snapshot, { type });
    texts.push(`${type}: ${told()}`);
  }
  return texts;
}

/** Reads the words in the box of a state: its name, and transitions without a line. */
function readBox(text: readonly string[]): State {
  const [name = '', ...rest] = text;
  const [, key = name, deep] = /^(.*) \(H(\*?)\)$/.exec(name) ?? [];
  const arrows = rest.map((line) => {
    const [event = '', target] = line.split(' → ');
    return { event, targets: target === undefined ? [] : [`?${target}`], reenter: false };
  });
  if (deep === undefined) return { key, states: [], arrows };
  return { key, type: 'history', history: deep === '*' ? 'deep' : 'shallow', states: [], arrows };
}

/** A picture as text: its states by their ids in the picture, and its lines. */
interface Read {
  readonly root: State;
  readonly paths: ReadonlyMap<string, string>;
  readonly lines: readonly { from: string; to: string; label: readonly string[] }[];
}

function stateAt(root: State, path: string): State {
  if (path === '') return root;
  return path.split('.').reduce((state, key) => state.states.find((one) => one.key === key)!, root);
}

/** Adds the lines of a picture to its states. */
function joined({ root, paths, lines }: Read): State {
  for (const { from, to, label } of lines) {
    const source = paths.get(from) ?? '';
    const target = paths.get(to) ?? '';
    const state = stateAt(root, source);
    const [event, ...more] = label;
    if (event === undefined) {
      state.initial = target;
      continue;
    }
    const known = state.arrows.find((arrow) => arrow.event === event);
    if (known !== undefined) known.targets.push(target);
    // A line from a state to itself leaves it.
    const reenter = source === target || more.some((line) => line.startsWith('re-enters'));
    if (known === undefined) state.arrows.push({ event, targets: [target], reenter });
  }
  resolve(root, '');
  return root;

  /** Finds the states that are only named: where what is inside a state starts again. */
  function resolve(state: State, path: string): void {
    for (const arrow of state.arrows) {
      const [name] = arrow.targets;
      if (name?.startsWith('?') !== true) continue;
      arrow.targets[0] = state.type === 'parallel' ? path : state.initial!;
      expect(`.${arrow.targets[0]}`.endsWith(`.${name.slice(1)}`) || path === '').toBe(true);
    }
    for (const child of state.states)
      resolve(child, path === '' ? child.key : `${path}.${child.key}`);
  }
}

function fromMermaid(text: string): State {
  const plain = (label: string) =>
    label
      .replaceAll(/#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)))
      .split('<br/>');
  const root: State = { key: 'm', states: [], arrows: [] };
  const paths = new Map<string, string>();
  const lines: Read['lines'][number][] = [];
  const open = [{ state: root, path: '' }];
  for (const line of text
    .split('\n')
    .slice(1)
    .map((one) => one.trim())) {
    const around = open.at(-1)!;
    const add = (id: string, state: State): string => {
      const path = around.path === '' ? state.key : `${around.path}.${state.key}`;
      around.state.states.push(state);
      paths.set(id, path);
      return path;
    };
    const [, label, block] = /^state "(.*)" as (\w+) \{$/.exec(line) ?? [];
    const [, start] = /^\[\*\] --> (\w+)$/.exec(line) ?? [];
    const [, end] = /^(\w+) --> \[\*\]$/.exec(line) ?? [];
    const [, from, to, words] = /^(\w+) --> (\w+)(?: : (.*))?$/.exec(line) ?? [];
    const [, id, box] = /^(\w+) : (.*)$/.exec(line) ?? [];
    if (block !== undefined) {
      const state = readBox(plain(label!));
      open.push({ state, path: add(block, state) });
    } else if (line === '}') open.pop();
    else if (start !== undefined) lines.push({ from: `in ${around.path}`, to: start, label: [] });
    else if (end !== undefined) stateAt(root, paths.get(end)!).type = 'final';
    else if (from !== undefined)
      lines.push({ from, to: to!, label: words === undefined ? [] : plain(words) });
    else if (id === 's0') root.arrows.push(...readBox(plain(box!)).arrows);
    else if (id !== undefined) add(id, readBox(plain(box!)));
  }
  paths.set('s0', '');
  for (const path of ['', ...paths.values()]) paths.set(`in ${path}`, path);
  const begun = new Set(
    lines.filter(({ label }) => label.length === 0).map(({ from }) => paths.get(from)),
  );
  // A state that holds others and doesn't begin in one of them begins in all.
  for (const path of new Set(paths.values())) {
    const state = stateAt(root, path);
    if (state.states.length > 0 && !begun.has(path)) state.type = 'parallel';
  }
  return joined({ root, paths, lines });
}

function fromDot(text: string): State {
  const plain = (label: string) =>
    label
      .replaceAll('&amp;', '&')
      .split(/\\[ln]/)
      .filter((line) => line !== '');
  const root: State = { key: '', states: [], arrows: [] };
  const paths = new Map<string, string>();
  const lines: Read['lines'][number][] = [];
  const open: { state: State; path: string | undefined }[] = [{ state: root, path: undefined }];
  const add = (id: string, state: State): string => {
    const around = open.at(-1)!;
    const path = around.path === undefined ? '' : `${around.path}.${state.key}`.replace(/^\./, '');
    around.state.states.push(state);
    paths.set(id, path);
    return path;
  };
  let label = '';
  const own = text
    .split('\n')
    .slice(5)
    .map((line) => line.trim());
  for (const [index, line] of own.entries()) {
    const [, cluster] = /^subgraph cluster(\w+) \{$/.exec(line) ?? [];
    const [, from, to, rest = ''] = /^s(\w+) -> s(\w+)(.*)$/.exec(line) ?? [];
    const [, id, about = ''] = /^s(\w+) \[(.*)\]$/.exec(line) ?? [];
    [, label = ''] =
      /label="((?:[^"\\]|\\.)*)"/.exec(cluster === undefined ? line : own[index + 1]!) ?? [];
    if (cluster !== undefined) {
      const state = readBox(plain(label));
      open.push({ state, path: add(cluster, state) });
    } else if (line === '}') open.pop();
    else if (from !== undefined)
      lines.push({ from, to: to!, label: rest === '' || label === '' ? [] : plain(label) });
    else if (about.includes('style=invis')) open.at(-1)!.state.type = 'parallel';
    else if (about.includes('shape=circle')) {
      const history = label === 'H*' ? 'deep' : 'shallow';
      // Graphviz shows no name in such a circle.
      add(id!, { key: `history ${id}`, type: 'history', history, states: [], arrows: [] });
    } else if (id !== undefined && !about.includes('shape=point')) {
      const state = readBox(plain(label));
      if (about.includes('peripheries=2')) state.type = 'final';
      add(id, state);
    }
  }
  const [machine] = root.states as [State];
  return joined({ root: machine, paths, lines });
}

/** Reads the tables on the page of a machine. Columns without a value are left out. */
function fromTables(text: string): State {
  const tables = text.split('\n\n').map((table) => {
    const rows = table.split('\n').map((line) => line.split('|').slice(1, -1));
    const [names = [], , ...others] = rows.map((row) =>
      row.map((cell) => cell.replaceAll('`', '').trim()),
    );
    return others.map((row) => new Map(row.map((cell, index) => [names[index], cell])));
  });
  const rowsWith = (name: string) => tables.flat().filter((row) => row.has(name));
  const root: State = { key: 'm', states: [], arrows: [] };
  for (const row of rowsWith('state')) {
    const path = row.get('state')!;
    if (path === 'the whole machine') continue;
    const kind = row.get('kind') ?? '';
    const keys = path.split('.');
    const state: State = { key: keys.pop()!, states: [], arrows: [] };
    const [, deep, other] = /^(deep|shallow) history(?:, or (.*))?$/.exec(kind) ?? [];
    if (kind === 'parallel' || kind === 'final') state.type = kind;
    if (kind.startsWith('begins in ')) state.initial = kind.slice('begins in '.length);
    if (deep !== undefined)
      Object.assign(state, { type: 'history', history: deep, initial: other });
    stateAt(root, keys.join('.')).states.push(state);
  }
  for (const row of rowsWith('in')) {
    const [targets = '', again] = (row.get('goes to') ?? '').split(', re-entering ');
    const paths = targets === '' ? [] : targets.split(', ');
    stateAt(root, row.get('in') === 'any state' ? '' : row.get('in')!).arrows.push({
      event: row.get('when')!,
      targets: paths.map((path) => (path === 'the start of the machine' ? '' : path)),
      reenter: again !== undefined,
    });
  }
  return root;
}

function eventsOf(state: State): readonly string[] {
  return [...state.arrows.map(({ event }) => event), ...state.states.flatMap(eventsOf)];
}

/** Compares what a chart does with what its pictures and tables say, for some lists of events. */
function requireTrue(chart: State, choices: readonly number[]): void {
  const machine = machineOf(chart);
  // The page tells above its tables where the whole machine begins.
  const { type, initial } = chart;
  const outline = chartOutline(withoutActions(chart));
  const read = {
    mermaid: fromMermaid(chartMermaid(outline)),
    dot: fromDot(chartDot(outline)),
    tables: Object.assign(fromTables(chartTables(outline, () => undefined)), { type, initial }),
  };
  const types = eventsOf(chart);
  const events = types.length === 0 ? [] : choices.map((choice) => types[choice % types.length]!);
  const expected = runOf(machine, events);
  for (const [format, state] of Object.entries(read)) {
    const found = runOf(machineOf(state), events);
    const at = expected.findIndex((text, index) => text !== found[index]);
    // One step is easier to read than the whole run.
    expect([format, expected[at - 1], found[at]]).toEqual([format, expected[at - 1], expected[at]]);
  }
}

const elk = new Elk.default();
const engine: LayoutEngine = (graph) => elk.layout(graph as never) as never;

/** Compares the lines and words of a picture, SVG or JSON, with the transitions of its chart. */
async function requireDrawn(chart: AnyStateMachine): Promise<void> {
  const { states, arrows } = await chartLayout(chartOutline(chart), engine);
  const shown = (path: string): string =>
    states.some((state) => state.path === path)
      ? path
      : shown(path.split('.').slice(0, -1).join('.'));
  const words = states.flatMap(({ content }) => content.lines);
  for (const { name, source, targets } of chartOutline(chart).arrows) {
    const lines = arrows.filter((arrow) => arrow.name === name);
    const texts = words.filter(({ arrow }) => arrow === name).flatMap(({ runs }) => runs);
    const named = texts.flatMap(({ face, text }) =>
      face === 'target' ? [text.replace('→ ', '')] : [],
    );
    if (lines.length > 0) {
      expect(new Set(lines.map((line) => line.source))).toEqual(new Set([shown(source)]));
      expect(new Set(lines.map((line) => line.target))).toEqual(new Set(targets.map(shown)));
    } else if (targets.some((target) => target !== source) && shown(source) === source) {
      const keys = targets.map((target) => target.split('.').at(-1));
      expect([name, named.join(' ')]).toEqual([name, expect.stringContaining(keys[0]!)]);
    }
  }
}

/**
 * The machine to draw: pictures also show actions, which say nothing about where transitions lead.
 */
function withoutActions(chart: State): AnyStateMachine {
  const strip = ({
    entry: _entry,
    exit: _exit,
    states = {},
    ...config
  }: Record<string, unknown>): object => ({
    ...config,
    ...(Object.keys(states as object).length > 0 && {
      states: Object.fromEntries(
        Object.entries(states as Record<string, Record<string, unknown>>).map(([key, state]) => [
          key,
          strip(state),
        ]),
      ),
    }),
  });
  return createMachine(strip(machineOf(chart).config as never) as never);
}

/** The structure of an XState chart, in which each transition waits for an event of its own. */
function structureOf(node: AnyStateNode, count = { events: 0 }): State {
  const { key, type, history, config } = node;
  const pathOf = (other: AnyStateNode) => other.path.join('.');
  const all = [...[...node.transitions.values()].flat(), ...(node.always ?? [])];
  const base: State = {
    key,
    states: Object.values(node.states as Record<string, AnyStateNode>).map((child) =>
      structureOf(child, count),
    ),
    arrows: all.map(({ target = [], reenter }) => {
      count.events += 1;
      return { event: `t${count.events}`, targets: target.map(pathOf), reenter };
    }),
  };
  if (type === 'parallel' || type === 'final') base.type = type;
  if (type === 'compound') base.initial = pathOf(node.initial.target[0]!);
  if (type === 'history') {
    const { target } = config as { readonly target?: string };
    base.type = type;
    base.history = history === 'deep' ? 'deep' : 'shallow';
    if (target !== undefined) base.initial = [...node.parent!.path, target].join('.');
  }
  return base;
}

describe('pictures and tables say what XState does', () => {
  const steps = Array.from({ length: 60 }, (_, index) => (index * 7919) % 1009);

  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'for the charts of %s',
    async (_id, protocol) => {
      const { processes, monitors } = modelOf(protocol, { size: Object.keys(protocol.sizes)[0] });
      const charts = new Set([...processes, ...monitors].map(({ chart }) => chart));
      for (const chart of charts) {
        requireTrue(structureOf(chart.root as AnyStateNode), steps);
        await requireDrawn(chart);
      }
    },
  );

  property.prop([fc.array(fc.nat(999), { minLength: 40, maxLength: 60 })], { numRuns: 100 })(
    'for any chart',
    (choices) => {
      requireTrue(chartFrom(choices), choices);
    },
  );
});

/** A chart with up to 12 states, made by a list of choices. */
function chartFrom(choices: readonly number[]): State {
  let at = 0;
  const choose = (count: number) => choices[at++ % choices.length]! % count;
  const paths: string[] = [''];
  const owners: { readonly state: State; readonly path: string }[] = [];
  let events = 0;
  const make = (key: string, path: string, depth: number): State => {
    const state: State = { key, states: [], arrows: [] };
    owners.push({ state, path });
    const size = depth === 0 ? 2 + choose(2) : depth > 2 ? 0 : [0, 0, 2, 3][choose(4)]!;
    for (let index = 0; index < size; index += 1) {
      const childKey = 'abcdefghijkl'[paths.length - 1]! ?? `s${paths.length}`;
      const childPath = path === '' ? childKey : `${path}.${childKey}`;
      paths.push(childPath);
      state.states.push(make(childKey, childPath, depth + 1));
    }
    if (size > 0 && choose(4) === 0) state.type = 'parallel';
    else if (size > 0)
      state.initial = path === '' ? state.states[0]!.key : `${path}.${state.states[0]!.key}`;
    else if (depth > 0 && choose(8) === 0) state.type = 'final';
    if (state.initial !== undefined && choose(5) === 0) {
      const history = choose(2) === 0 ? 'deep' : 'shallow';
      state.states.push({ key: 'last', type: 'history', history, states: [], arrows: [] });
      paths.push(path === '' ? 'last' : `${path}.last`);
    }
    return state;
  };
  const root = make('m', '', 0);
  for (const { state } of owners) {
    if (state.type === 'final') continue;
    for (let index = choose(3); index > 0; index -= 1) {
      events += 1;
      const targets = choose(8) === 0 ? [] : [paths[choose(paths.length)]!];
      state.arrows.push({
        event: `t${events}`,
        targets,
        reenter: targets.length > 0 && choose(3) === 0,
      });
    }
  }
  return root;
}
