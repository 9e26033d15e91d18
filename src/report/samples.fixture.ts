import { reliable, untimed, type Network } from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { Envelope } from '../protocol/role.ts';
import type {
  ChartOutline,
  OutlineArrow,
  OutlineState,
} from '../engine/statechart/chart-outline.ts';
import { labelOf, type Action, type EventData } from '../engine/system/action.ts';
import type { ProcessRecord, StateRecord } from '../engine/system/state-record.ts';
import type { StateGraph } from '../traces/simulation/state-graph.ts';
import { changesBetween, type Trace, type TraceStep } from '../engine/verdict/trace.ts';
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import type { LayoutEngine, LayoutNode } from './pictures/chart/graph.ts';
import type { CheckResult } from '../check/result.ts';

/** An empty protocol. */
export const sampleProtocol: Protocol = {
  kind: 'protocol',
  id: 'sample',
  title: 'A sample',
  source: undefined,
  parameters: {},
  sizes: {},
  rolesFor: () => ({}),
  initially: undefined,
  networkFor: () => reliable,
  faultsFor: () => ({}),
  timeFor: () => untimed,
  monitorsFor: () => ({}),
  constraint: undefined,
  properties: {},
  expectationsFor: () => ({}),
  mutations: {},
  aliases: {},
  looks: {},
  resource: undefined,
  scene: undefined,
  sentences: {},
  situations: {},
};

/** A model of {@link sampleProtocol}. */
export const sampleModel: Model = {
  protocol: sampleProtocol,
  parameters: {},
  size: undefined,
  mutation: undefined,
  processes: [],
  starts: [[]],
  monitors: [],
  properties: {},
  network: reliable,
  faults: {},
  time: untimed,
};

/** A lamp with a switch, with two initial states. */
export const lampGraph: StateGraph = {
  model: { ...sampleModel, protocol: { ...sampleProtocol, id: 'light' } },
  states: [
    {
      id: 0,
      label: 'lamp: off',
      initial: true,
      record: {
        processes: [
          { id: 'lamp', role: 'lamp', alive: true, state: 'off', context: {}, timers: [] },
        ],
        messages: [],
      },
    },
    {
      id: 1,
      label: 'lamp: on\nswitch hand → lamp',
      initial: true,
      record: {
        processes: [
          { id: 'lamp', role: 'lamp', alive: true, state: 'on', context: {}, timers: ['fade'] },
        ],
        messages: [{ type: 'switch', from: 'hand', to: 'lamp' }],
      },
    },
  ],
  edges: [
    { from: 0, to: 1, label: 'deliver switch hand → lamp' },
    { from: 0, to: 1, label: 'stimulus "on" at lamp' },
    { from: 1, to: 0, label: 'timeout fade at lamp' },
    { from: 1, to: 1, label: 'drop a\\b hand → lamp' },
  ],
  complete: true,
};

const pay = { type: 'pay', from: 'client', to: 'server' };
const paid = { type: 'paid', from: 'server', to: 'client' };

/** A client that pays a server, with a loss, a duplicate, a timeout, a crash and a restart. */
export function paymentTrace(network: Network): Trace {
  return sampleTrace({
    processes: { client: 'idle', server: 'ready' },
    model: { network },
    steps: [
      {
        action: stimulus('buy', 'client'),
        becomes: { state: 'waiting', context: { cents: 5 } },
        inFlight: [pay],
      },
      { action: messageAction('duplicate', 'pay', 'client', 'server'), inFlight: [pay, pay] },
      { action: messageAction('drop', 'pay', 'client', 'server'), inFlight: [pay] },
      {
        action: messageAction('deliver', 'pay', 'client', 'server'),
        becomes: { state: { open: 'busy' } },
        inFlight: [paid],
      },
      { action: { kind: 'timeout', process: 'client', timer: 'retry' }, inFlight: [paid, pay] },
      { action: { kind: 'crash', process: 'server' }, becomes: { state: null, alive: false } },
      { action: { kind: 'restart', process: 'server' }, becomes: { state: 'ready', alive: true } },
      {
        action: messageAction('deliver', 'paid', 'server', 'client'),
        becomes: { state: 'done', context: { cents: 0 } },
        inFlight: [pay],
      },
    ],
  });
}

/** The result of a successful check, with the given differences. */
export function sampleResult(differences: Partial<CheckResult> = {}): CheckResult {
  return {
    model: sampleModel,
    verdict: 'holds',
    untried: [],
    properties: [],
    distinctStates: 288,
    generatedStates: 1146,
    depth: 11,
    frontier: 0,
    endStates: 2,
    constrainedStates: 0,
    bytes: 1536,
    localSteps: 7,
    assumed: [],
    unfailing: [],
    merging: { made: 0, needed: 0 },
    search: 'breadth-first',
    symmetry: 1,
    traces: 'shortest',
    ending: 'complete',
    isExplored: differences.ending === undefined || differences.ending === 'complete',
    growth: [],
    coverage: { complete: true, items: [] },
    ...differences,
  };
}

/** An invariant that holds, with the given differences. */
export function sampleProperty(differences: Partial<PropertyResult> = {}): PropertyResult {
  return {
    name: 'safe',
    kind: 'invariant',
    says: 'nothing bad happens',
    source: undefined,
    verdict: 'holds',
    expected: 'holds',
    trace: undefined,
    ...differences,
  };
}

/** One step of a {@link SampleTrace}. */
export interface SampleStep {
  readonly action: Action;
  /** The changes to the process that acts. */
  readonly becomes?: Partial<ProcessRecord>;
  /** The messages in flight afterwards. Unchanged by default. */
  readonly inFlight?: readonly Envelope[];
}

/** A trace that was not produced by a protocol. */
export interface SampleTrace {
  /** The processes with their initial states. */
  readonly processes: Readonly<Record<string, unknown>>;
  readonly steps: readonly SampleStep[];
  readonly model?: Partial<Model>;
}

/** Makes a trace, and computes the changes of each step. */
export function sampleTrace({ processes, steps, model }: SampleTrace): Trace {
  const start: StateRecord = {
    processes: Object.entries(processes).map(([id, state]) => ({
      id,
      role: id.replace(/\d+$/, ''),
      alive: true,
      state,
      context: {},
      timers: [],
    })),
    messages: [],
  };
  const taken: TraceStep[] = [];
  for (const { action, becomes, inFlight } of steps) {
    const before = taken.at(-1)?.state ?? start;
    const state: StateRecord = {
      processes: before.processes.map((process) =>
        'process' in action && process.id === action.process ? { ...process, ...becomes } : process,
      ),
      messages: inFlight ?? before.messages,
    };
    taken.push({ action, label: labelOf(action), changes: changesBetween(before, state), state });
  }
  return { model: { ...sampleModel, ...model }, initial: 0, start, steps: taken };
}

/** Makes the action for a delivery, loss or duplication. */
export function messageAction(
  kind: 'deliver' | 'drop' | 'duplicate',
  message: string | EventData,
  from: string,
  process: string,
): Action {
  return { kind, process, from, message: eventOf(message) };
}

/** Makes a stimulus. */
export function stimulus(event: string | EventData, process: string): Action {
  return { kind: 'stimulus', process, event: eventOf(event) };
}

function eventOf(event: string | EventData): EventData {
  return typeof event === 'string' ? { type: event } : event;
}

const state = (path: string, more: Partial<OutlineState> = {}): OutlineState => ({
  path,
  key: path === '' ? 'lamp' : path.replace(/.*\./, ''),
  kind: 'atomic',
  initial: null,
  parent: path === '' ? null : path.split('.').slice(0, -1).join('.'),
  tags: [],
  entry: [],
  exit: [],
  description: null,
  ...more,
});

const arrow = (name: string, more: Partial<OutlineArrow>): OutlineArrow => ({
  name,
  kind: 'event',
  trigger: '',
  guard: null,
  effects: [],
  source: '',
  targets: [],
  reenters: false,
  description: null,
  ...more,
});

/** The chart of a lamp, with every kind of state and transition. */
export const lampOutline: ChartOutline = {
  id: 'lamp',
  states: [
    state('', { kind: 'compound', initial: 'off' }),
    state('off', { tags: ['dark'], entry: ['save "energy"'] }),
    state('on', { kind: 'parallel', exit: ['cool'] }),
    state('on.colour', { kind: 'compound', initial: 'on.colour.red' }),
    state('on.colour.red'),
    state('on.colour.last', { kind: 'deep history', initial: 'on.colour.red' }),
    state('on.heat'),
    state('broken', { kind: 'final' }),
  ],
  arrows: [
    arrow('on.fail', { trigger: 'fail', targets: ['broken'] }),
    arrow('off.on.press[0]', {
      trigger: 'press',
      source: 'off',
      targets: ['on'],
      guard: 'hasPower',
      effects: ['glow', 'hum'],
    }),
    arrow('off.on.press[1]', { trigger: 'press', source: 'off', effects: ['click'] }),
    arrow('on.after.patience', {
      kind: 'after',
      trigger: 'patience',
      source: 'on',
      targets: ['off'],
    }),
    arrow('on.heat.always', {
      kind: 'always',
      source: 'on.heat',
      targets: ['on.heat'],
      guard: 'isCold',
    }),
    arrow('on.onDone', { kind: 'done', source: 'on', targets: ['on.colour.last'] }),
  ],
};

/**
 * A layout that is easy to check: nodes 100 apart on a diagonal, with straight lines between
 * corners.
 */
export const plainEngine: LayoutEngine = (graph) => {
  let count = 0;
  const places = new Map<string, { readonly x: number; readonly y: number }>();
  const place = (node: LayoutNode): LayoutNode => {
    const at = { x: 100 * count, y: 50 * count };
    count += 1;
    for (const { id } of [node, ...(node.ports ?? [])]) places.set(id, at);
    return {
      width: 90,
      height: 40,
      ...node,
      ...at,
      children: (node.children ?? []).map(place),
    };
  };
  const placed = place(graph);
  const corner = (id: string | undefined) => places.get(id ?? '') ?? { x: 0, y: 0 };
  const edges = (graph.edges ?? []).map((edge) => ({
    ...edge,
    sections: [
      { id: edge.id, startPoint: corner(edge.sources[0]), endPoint: corner(edge.targets[0]) },
    ],
    labels: (edge.labels ?? []).map((label) => ({ ...label, x: 7, y: 8 })),
  }));
  return Promise.resolve({ ...placed, width: 1000.5, height: 600, edges });
};

const tag = (name: string) => (text: string) => `<${name}>${text}</${name}>`;

/** A palette that shows each color as a tag. */
export const tagged = {
  good: tag('good'),
  bad: tag('bad'),
  warn: tag('warn'),
  dim: tag('dim'),
  strong: tag('strong'),
};

/** The first fields of every result for the sample model in JSON. */
export const sampleJsonHead = {
  schemaVersion: 1,
  protocol: 'sample',
  spec: 'sample',
  size: null,
  parameters: {},
  notAsked: [],
  mutation: null,
  network: { order: 'unordered' },
  faults: {},
};
