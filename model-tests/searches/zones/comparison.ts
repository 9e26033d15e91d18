/**
 * Compares the states of the plain search with the points of zones. It uses none of the operations
 * on zones that it tests.
 */
import { Successors } from '../../../src/engine/explore/transition-system.ts';
import { referenceRecord, TimerNames } from '../../../src/engine/reference/reference-records.ts';
import { stateRecord, type StateRecord } from '../../../src/engine/system/state-record.ts';
import { initialStates, slotKey, successorsOf } from '../../../src/engine/system/steps.ts';
import type { System } from '../../../src/engine/system/system.ts';
import { memoize } from '../../../src/base/maps.ts';
import { startTime } from '../../../src/protocol/clock-time.ts';
import type { Model } from '../../../src/protocol/model.ts';
import { queueIndex } from '../../../src/protocol/server.ts';
import type { Random } from '../../../src/base/random.ts';
import type { DiscreteState } from '../../../src/searches/zones/discrete-states.ts';
import type { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import type { ZoneNode } from '../../../src/searches/zones/zone-store.ts';
import { comparedMs } from './random-protocols.ts';

/**
 * A process, a timer, a message or the rest of a state. In a discrete state, its numbers may be
 * symbols.
 */
interface Part {
  /** Its data, with `#` for each number. */
  readonly text: string;
  readonly numbers: readonly number[];
  /**
   * In a plain state, the milliseconds that are left, or 0 if it is overdue. In zones, the symbol
   * for a time.
   */
  readonly due: number | undefined;
  /** The process on whose clock it is due. */
  readonly owner: string | undefined;
}

/** A state of the plain search. */
export interface PlainState {
  readonly now: number;
  /** The time on the clock of each process. */
  readonly clocks: Readonly<Record<string, number>>;
  readonly parts: readonly Part[];
}

/** The first states of a system in breadth-first order, up to the horizon. */
export function plainStatesOf(system: System, statesMax: number): readonly PlainState[] {
  const found = new Map(initialStates(system).map((slots) => [slotKey(slots), slots]));
  const sink = new Successors();
  const states: PlainState[] = [];
  for (const slots of found.values()) {
    const state = plainStateOf(system, slots);
    if (state.now > startTime + comparedMs) continue;
    if (states.push(state) === statesMax) break;
    for (const next of successorsOf(system, slots, sink))
      found.set(slotKey(next.slots), next.slots);
  }
  return states;
}

/**
 * The states of a random run. Its times and counters get far enough apart for zones to forget their
 * differences.
 */
export function walkedStatesOf(system: System, random: Random): readonly PlainState[] {
  const sink = new Successors();
  let slots = initialStates(system)[0]!;
  return Array.from({ length: 80 }, () => {
    const steps = successorsOf(system, slots, sink);
    slots = steps[Math.floor(random.fraction() * steps.length)]?.slots ?? slots;
    return plainStateOf(system, slots);
  });
}

function plainStateOf(system: System, slots: Int32Array): PlainState {
  const { model } = system.stateSlots;
  const { tick = 1 } = model.time;
  const { now = startTime, ...record } = stateRecord(system, slots);
  return {
    now,
    clocks: Object.fromEntries(
      record.processes.map(({ id, ahead = 0 }) => [id, now + ahead * tick]),
    ),
    parts: partsOf(model, record).map((part) => ({ ...part, due: part.due && part.due * tick })),
  };
}

/** A plain state that no zone contains, if there is one. */
export function findMissingState(run: ZoneRun, states: readonly PlainState[]): string | undefined {
  const partsIn = discreteStateReader(run);
  const outlineOf = (parts: readonly Part[]) => String(parts.map(({ text }) => text).sort());
  const nodes = new Map<string, ZoneNode[]>();
  for (const node of (run.proof ?? run).store.nodes)
    nodes.getOrInsertComputed(outlineOf(partsIn(node.discrete)), () => []).push(node);
  const missing = states.find(
    (state) =>
      !nodes
        .get(outlineOf(state.parts))
        ?.some((node) => contains(node, partsIn(node.discrete), state, run.steps.waits.drifting)),
  );
  return missing && stateText(missing);
}

/** A point of a zone that isn't a plain state, if there is one. The protocol must be bounded. */
export function findExtraState(run: ZoneRun, states: readonly PlainState[]): string | undefined {
  const partsIn = discreteStateReader(run);
  const known = new Set(states.map(stateText));
  for (const node of run.store.nodes) {
    for (const point of pointsOf(node, anchorsOf(node.discrete))) {
      const valueOf = (number: number) =>
        point.find(({ at }) => node.discrete.variables[at]!.symbol === number)?.low ?? number;
      const now = valueOf(run.steps.terms.now.symbol);
      const parts = partsIn(node.discrete).map(({ text, numbers, due, owner }) => ({
        text,
        owner,
        numbers: numbers.map(valueOf),
        due: due && Math.max(0, valueOf(due) - now),
      }));
      if (!known.has(stateText({ now, parts }))) return stateText({ now, parts });
    }
  }
  return undefined;
}

/**
 * Omits the deadlines of messages. Of two equal messages, the plain search delivers the older one,
 * and zones deliver either.
 */
function stateText({ now, parts }: Omit<PlainState, 'clocks'>): string {
  const lines = parts.map(
    ({ text, numbers, due }) =>
      `${text} ${numbers.join()} ${text.startsWith('["timer') ? due : ''}`,
  );
  return [now, ...lines.sort()].join('\n');
}

function discreteStateReader({ steps: { model } }: ZoneRun) {
  const names = new TimerNames(model);
  return memoize(({ state }: DiscreteState) => {
    const record = referenceRecord(model, names, state);
    const processes = record.processes.map((one, at) => ({
      ...one,
      context: state.processes[at]!.wake?.recovered ?? one.context,
    }));
    return partsOf(model, { ...record, processes });
  });
}

const numberInText = /\d+(?:\.\d+e\+300)?/g;

function partsOf(model: Model, { processes, messages, due, monitors, partition }: StateRecord) {
  const parts: Part[] = [];
  const add = (data: unknown, left?: number, owner?: string) => {
    const text = JSON.stringify(data);
    const numbers = (text.match(numberInText) ?? []).map(Number);
    parts.push({ text: text.replace(numberInText, '#'), numbers, due: left, owner });
  };
  for (const [at, { id, alive, state, paused, context, timers, ticks }] of processes.entries()) {
    if (id === 'stopwatch') continue;
    const { durable } = model.processes[at]!;
    // A record sorts each Set and Map by its texts, so the order of symbols says nothing.
    const { Set: set, Map: members = set } = (context.memory ?? {}) as Record<string, unknown[]>;
    const data = members ? { ...context, memory: undefined } : context;
    add([id, state, paused, alive ? data : durable.map((key) => context[key])]);
    for (const member of members ?? []) add(['member', id, member]);
    for (const timer of timers) add(['timer', id, timer], ticks?.[timer], id);
  }
  add([monitors, partition]);
  for (const [at, message] of messages.entries()) {
    const { from, to, ...data } = message;
    const ahead = messages.slice(0, at).filter((other) => other.to === to);
    add([from, to, queueIndex(model, message) !== undefined && ahead.length, data], due?.[at]);
  }
  return parts;
}

/** The possible values of the variable with an index. */
interface Range {
  readonly at: number;
  readonly low: number;
  readonly high: number;
}

const exactly = (at: number, value: number): Range => ({ at, low: value, high: value });

/** Fixes zero and the start time. Without a stopwatch, it fixes now. */
function anchorsOf({ variables }: DiscreteState, now = startTime): readonly Range[] {
  const start = variables.findIndex(({ field }) => field === 'stopwatch.start');
  return [exactly(0, 0), start < 0 ? exactly(1, now) : exactly(start, startTime)];
}

/** Tries each way to pair the parts of a state with those of a discrete state. */
function contains(
  { discrete, zone }: ZoneNode,
  holed: readonly Part[],
  { now, clocks, parts }: PlainState,
  drifting: readonly string[],
) {
  const size = discrete.variables.length;
  // An ordinary number is its own distance from the variable zero.
  const rangeOf = (symbol: number, value: number) => {
    const at = discrete.variables.findIndex((one) => one.symbol === symbol);
    return at < 0 ? exactly(0, value - symbol) : exactly(at, value);
  };
  const allows = (one: Range, other: Range) =>
    one.low - other.high <= zone[one.at * size + other.at]!;
  const fits = (unpaired: readonly Part[], earlier: readonly Range[]): boolean => {
    const part = parts[parts.length - unpaired.length];
    if (part === undefined)
      return earlier.every((one) => earlier.every((other) => allows(one, other)));
    return unpaired.some(({ text, numbers, due }, index) => {
      if (text !== part.text) return false;
      const ranges = numbers.map((symbol, at) => rangeOf(symbol, part.numbers[at]!));
      if (ranges.some(({ at, low }) => at === 0 && low !== 0)) return false;
      if (due !== undefined)
        ranges.push({
          ...rangeOf(due, (part.owner === undefined ? now : clocks[part.owner]!) + part.due!),
          ...(part.due === 0 && { low: -Infinity }),
        });
      return fits(unpaired.toSpliced(index, 1), [...earlier, ...ranges.filter(({ at }) => at > 0)]);
    });
  };
  return fits(holed, [
    ...anchorsOf(discrete, now),
    exactly(1, now),
    ...drifting.map((id, at) => exactly(2 + at, clocks[id]!)),
  ]);
}

function* pointsOf(
  node: ZoneNode,
  fixed: readonly Range[],
): Generator<readonly Range[], void, void> {
  const { zone } = node;
  const { variables } = node.discrete;
  const next = variables.findIndex((_, index) => fixed.every(({ at }) => at !== index));
  if (next < 0) return yield fixed;
  const least = Math.max(...fixed.map(({ at, low }) => low - zone[at * variables.length + next]!));
  const most = Math.min(...fixed.map(({ at, low }) => low + zone[next * variables.length + at]!));
  for (let value = least; value <= most; value += 1)
    yield* pointsOf(node, [...fixed, exactly(next, value)]);
}
