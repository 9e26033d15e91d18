import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { EventData } from '../../engine/system/action.ts';
import { lacksTime } from '../../engine/system/chart-views.ts';
import { timerTest } from '../../engine/system/declared-names.ts';
import { unknownName } from '../../engine/system/questions.ts';
import { startTime } from '../../protocol/clock-time.ts';
import { faultCounts, separates } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { FaultCounts, MonitorView, ProcessView, View } from '../../protocol/view.ts';
import { chartWords } from './chart-instance.ts';
import type { MonitorMoment } from './live-monitor.ts';
import type { LiveMessage, LiveNetwork } from './live-network.ts';
import type { LiveProcess, LiveRun } from './live-run.ts';
import { packetEvent } from './messages.ts';

/** A state of a live run. Later steps don't change it. */
export interface RunSnapshot
  extends
    Pick<LiveNetwork, 'inFlight' | 'cutOff' | 'partition'>,
    Pick<LiveRun, 'elapsedMs' | 'faults'> {
  readonly model: Model;
  readonly processes: readonly Readonly<LiveProcess>[];
  readonly monitors: readonly MonitorMoment[];
  /** The observations of the last step. */
  readonly observations: readonly EventData[];
}

/** The current state of a run. */
export function takeSnapshot({
  live,
  processes,
  network,
  judge,
  elapsedMs,
  faults,
}: LiveRun): RunSnapshot {
  return {
    model: live.model,
    processes: processes.map((process) => ({ ...process })),
    inFlight: network.inFlight.slice(),
    cutOff: network.cutOff,
    partition: network.partition,
    monitors: judge.monitors,
    observations: judge.observations,
    elapsedMs,
    faults: { ...faults },
  };
}

/**
 * Thrown when a property reads the context of a program before its first start has finished. That
 * state isn't judged.
 */
export const notStarted = new Error('The program has not started yet.');

/** A message as properties see it. */
export function liveEnvelope({ packet, from, process }: LiveMessage): Envelope {
  return { ...packetEvent(packet), from, to: process };
}

/**
 * A state of a live run, as properties see it. Its methods are fields, so that a property can
 * destructure them.
 */
export class LiveView implements View {
  readonly parameters: View['parameters'];
  readonly processes: readonly ProcessView[];
  readonly #snapshot: RunSnapshot;

  constructor(snapshot: RunSnapshot) {
    const { model, processes } = snapshot;
    this.#snapshot = snapshot;
    this.parameters = model.parameters;
    this.processes = processes.map((process) => new LiveProcessView(model, process));
  }

  readonly process = (id: string) => findNamed('process', this.processes, id) as never;

  readonly all = (role: string) => {
    const players = this.processes.filter((process) => process.role === role);
    if (players.length > 0) return players;
    const roles = Object.keys(this.#snapshot.model.protocol.rolesFor(this.parameters));
    return roles.includes(role) ? players : unknownName('role', role, roles);
  };

  readonly count: View['count'] = (role, test) => this.all(role).filter((one) => test(one)).length;

  get messages(): View['messages'] {
    return this.#snapshot.inFlight
      .filter(({ packet }) => packet.kind !== 'notice')
      .map(liveEnvelope);
  }

  readonly inFlight = (type: string) =>
    (this.messages as readonly Envelope[]).filter((message) => message.type === type) as never;

  readonly monitor = (id: string): MonitorView => {
    const state = findNamed('monitor', this.#snapshot.monitors, id);
    const { chart } = findNamed('monitor', this.#snapshot.model.monitors, id);
    return {
      id,
      phase: state.phase,
      context: state.snapshot.context as MonitorView['context'],
      matches: (value) => isIn(chart, state, value),
      hasTag: (tag) => isTagged(chart, state, tag),
    };
  };

  readonly reaches = (from: string, to: string) => {
    const { partition } = this.#snapshot;
    for (const id of [from, to]) findNamed('process', this.processes, id);
    return partition === undefined || !separates(partition, from, to);
  };

  get now(): number {
    return readTime(this.#snapshot.model, this.#snapshot.elapsedMs);
  }

  get faults(): FaultCounts {
    return faultCounts((kind) => this.#snapshot.faults[kind] ?? 0);
  }
}

class LiveProcessView implements ProcessView {
  readonly id: string;
  readonly role: string;
  readonly alive: boolean;
  readonly paused: boolean;
  readonly done: boolean;
  readonly context: ProcessView['context'];
  readonly #model: Model;
  readonly #process: LiveProcess;
  readonly #chart: LiveProcess['output']['chart'];

  constructor(model: Model, process: LiveProcess) {
    this.#model = model;
    this.#process = process;
    this.id = process.id;
    this.role = process.declaration.role;
    this.alive = process.instance !== undefined;
    this.paused = process.isPaused;
    this.#chart = this.alive ? process.output.chart : undefined;
    this.done = this.#chart?.state.snapshot.status === 'done';
    this.context = process.context ?? missingContext;
  }

  readonly matches = (value: unknown) =>
    isIn(this.#process.declaration.chart, this.#chart?.state, value);

  readonly hasTag = (tag: string) =>
    isTagged(this.#process.declaration.chart, this.#chart?.state, tag);

  readonly ticksUntil = (name: string) => {
    const { timeouts, tick = 1 } = this.#model.time;
    const { declaration, clockMs } = this.#process;
    const isMeant = timerTest(this.#model, declaration, name);
    const waits = (this.#chart?.timers ?? [])
      .filter((timer) => isMeant(timer.name))
      .map(({ dueMs, delayMs }) => Math.max(0, Math.min(delayMs, dueMs - clockMs)));
    if (waits.length === 0) return undefined;
    return timeouts === 'timed' ? Math.ceil(Math.min(...waits) / tick) : 0;
  };

  get now(): number {
    return readTime(this.#model, this.#process.clockMs);
  }
}

function skipState(): never {
  throw notStarted;
}

const missingContext = new Proxy({}, { get: skipState, has: skipState, ownKeys: skipState });

type State = Pick<LocalState, 'snapshot'>;
type Chart = ProcessDeclaration['chart'];

function isIn(chart: Chart, state: State | undefined, value: unknown): boolean {
  chartWords(chart).requireState(value);
  return state?.snapshot.matches(value) === true;
}

function isTagged(chart: Chart, state: State | undefined, tag: string): boolean {
  const { tags } = chartWords(chart);
  return tags.has(tag) ? state?.snapshot.hasTag(tag) === true : unknownName('tag', tag, [...tags]);
}

function readTime({ time }: Model, ms: number): number {
  if (time.timeouts !== 'timed') throw lacksTime();
  return startTime + ms;
}

function findNamed<Item extends { readonly id: string }>(
  kind: string,
  items: readonly Item[],
  id: string,
) {
  return (
    items.find((item) => item.id === id) ??
    unknownName(
      kind,
      id,
      items.map((item) => item.id),
    )
  );
}
