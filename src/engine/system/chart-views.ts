/**
 * The views of processes and monitors that a property gets. Each read is recorded as a *question*
 * about the state, so that a search can reuse the property's result for all states with the same
 * answers.
 */
import { FaultlineError } from '../../base/errors.ts';
import { canFail } from '../../protocol/faults.ts';
import { hasClocks } from '../../protocol/model.ts';
import type { MonitorView, ProcessView } from '../../protocol/view.ts';
import { noteFixedSource } from '../../protocol/without-clock.ts';
import { Trait } from '../../protocol/values/tuples.ts';
import { IntList } from '../explore/int-list.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { ChartPlaces } from './chart-states.ts';
import { ticksShown, type ClockReading } from './time/clock.ts';
import { timerTest } from './declared-names.ts';
import { HorizonNeeded, missingClocks, timeAfter } from './time/horizon.ts';
import type { MonitorTable } from './monitor-table.ts';
import { listingGetters, withOwnGetters } from './own-getters.ts';
import type { ProcessState } from './process-states.ts';
import type { ProcessTable } from './process-table.ts';
import { ticksUntil } from './time/timer-table.ts';
import {
  answered,
  noteRead,
  numberAsked,
  question,
  unknownName,
  type DataQuestion,
  type Seen,
} from './questions.ts';

type Context = Readonly<Record<string, unknown>>;

/**
 * The key under which a view keeps the state that it shows. Unlike a private field, a symbol also
 * works behind the proxy of a memoizing library.
 */
export const source = Symbol('source');

/** The view of the process in a slot. */
export function processView(seen: Seen, slot: number): ProcessView {
  return listingGetters(new ViewOfProcess(seen, slot, contextView(seen, slot)));
}

/**
 * Like {@link processView}, but with a given context. The view is slower to create and faster to
 * read, so it suits reuse across many calls of a property.
 */
export function lastingProcessView(seen: Seen, slot: number, context: Context): ProcessView {
  return withOwnGetters(new ViewOfProcess(seen, slot, context));
}

interface ProcessSource {
  readonly seen: Seen;
  readonly slot: number;
  readonly table: ProcessTable;
}

class ViewOfProcess implements ProcessView {
  readonly [source]: ProcessSource;
  readonly id: string;
  readonly role: string;
  readonly matches: ProcessView['matches'];
  readonly hasTag: ProcessView['hasTag'];
  readonly ticksUntil: ProcessView['ticksUntil'];
  readonly context: ProcessView['context'];

  constructor(seen: Seen, slot: number, context: Context) {
    const table = seen.stateSlots.processes[slot]!;
    const of = (this[source] = { seen, slot, table });
    this.id = table.declaration.id;
    this.role = table.declaration.role;
    this.matches = matches.bind(undefined, of);
    this.hasTag = hasTag.bind(undefined, of);
    this.ticksUntil = ticksOfTimer.bind(undefined, of);
    this.context = context;
  }

  get alive(): boolean {
    return aboutProcess(this[source], 'alive', ({ alive }) => alive);
  }

  get paused(): boolean {
    return aboutProcess(this[source], 'paused', ({ paused }) => paused);
  }

  get now(): number {
    return timeIn(this[source].seen, this[source].slot, 'own', ticksShown);
  }

  get done(): boolean {
    return testPlaces(this[source], 'done', ({ status }) => status === 'done');
  }
}

/**
 * Records that a property reads something about a process, and returns the value for the current
 * state.
 */
function aboutProcess<Value>(
  { seen, slot, table }: ProcessSource,
  name: string,
  of: (state: ProcessState, local: number) => Value,
  subject?: DataQuestion['subject'],
): Value {
  const { stateSlots } = seen;
  const { locals } = stateSlots.partsOf(slot);
  const asked = question(stateSlots, slot, name, () => ({
    numberFor: (value) => {
      const local = locals.table[value]!;
      return stateSlots.propertyValues.numberOf(of(table.local(local), local));
    },
    parts: locals,
    subject,
  }));
  return answered(seen, asked) as Value;
}

/** Whether a process is up, and its active states pass a test. */
function testPlaces(
  of: ProcessSource,
  name: string,
  test: (places: ChartPlaces) => boolean,
): boolean {
  const { locals } = of.table;
  return aboutProcess(of, name, ({ alive }, local) => alive && test(locals.placesOf(local)));
}

function matches(of: ProcessSource, state: unknown): boolean {
  of.table.vocabulary.requireState(state);
  return testPlaces(of, `matches ${JSON.stringify(state)}`, (places) => places.matches(state));
}

function hasTag(of: ProcessSource, tag: string): boolean {
  const { tags } = of.table.vocabulary;
  if (!tags.has(tag)) unknownName('tag', tag, [...tags]);
  return testPlaces(of, `tag ${tag}`, (places) => places.hasTag(tag));
}

function ticksOfTimer(of: ProcessSource, name: string): number | undefined {
  const { declaration, vocabulary } = of.table;
  const isMeant = timerTest(of.seen.stateSlots.model, declaration, name);
  of.seen.stateSlots.isTimerRead = true;
  return aboutProcess(of, `ticks ${name}`, (local) => {
    const timers = local.state.timers.filter((timer) => isMeant(vocabulary.timerName(timer)));
    if (!local.alive || timers.length === 0) return undefined;
    return Math.min(...timers.map((timer) => ticksUntil(local, timer)!));
  });
}

/**
 * A time from the clock of a process.
 *
 * @throws FaultlineError `FL301` in a model without ticks, and `HorizonNeeded` in one whose states
 *   don't record the time.
 */
export function timeIn(
  seen: Seen,
  slot: number,
  name: string,
  ticksOf: (of: ClockReading) => number,
): number {
  const { model, processes } = seen.stateSlots;
  const { time } = model;
  if (time.timeouts !== 'timed') throw lacksTime();
  if (!hasClocks(model)) {
    noteFixedSource(missingClocks);
    throw new HorizonNeeded('A property reads the time.');
  }
  const timeOf = ({ clock }: ProcessState) => timeAfter(ticksOf(clock.reading!), time);
  return aboutProcess({ seen, slot, table: processes[slot]! }, `${name} time`, timeOf, {
    kind: 'time',
    name,
  });
}

/**
 * Whether the clock of a process differs from the true time. Always false if the model has no
 * clocks or the process can't drift.
 */
export function isClockWrong(seen: Seen, slot: number): boolean {
  const { model, processes } = seen.stateSlots;
  if (!hasClocks(model) || !canFail(model, 'drift', model.processes[slot]!)) return false;
  const isWrong = ({ clock }: ProcessState) => clock.reading!.offset !== 0;
  return aboutProcess({ seen, slot, table: processes[slot]! }, 'wrong clock', isWrong);
}

/** The error for a property that reads `now` where no time passes. */
export function lacksTime(): FaultlineError {
  return new FaultlineError(
    'FL301',
    'A property asks for "now", but no time passes in this model.',
    "add time: { timeouts: 'timed', tick: 1000 } to the protocol.",
  );
}

/** The view of the monitor in a slot. */
export function monitorView(seen: Seen, monitor: MonitorTable, slot: number): MonitorView {
  const { stateSlots } = seen;
  const { declaration, vocabulary } = monitor;
  const answer = <Value>(
    name: string,
    of: (value: number) => Value,
    subject?: DataQuestion['subject'],
  ) => {
    const numberFor = (value: number) => stateSlots.propertyValues.numberOf(of(value));
    return answered(
      seen,
      question(stateSlots, slot, name, () => ({ numberFor, subject })),
    ) as Value;
  };
  const placesOf = (value: number) => monitor.states.placesAt(monitor.chartStateOf(value));
  return {
    id: declaration.id,
    matches: (state) => {
      vocabulary.requireState(state);
      return answer(`matches ${JSON.stringify(state)}`, (value) =>
        placesOf(value).matches(state as never),
      );
    },
    hasTag: (tag) => {
      if (!vocabulary.tags.has(tag)) unknownName('tag', tag, [...vocabulary.tags]);
      return answer(`tag ${tag}`, (value) => placesOf(value).hasTag(tag), {
        kind: 'tag',
        name: tag,
      });
    },
    get phase() {
      return answer('phase', (value) => monitor.phaseOf(value));
    },
    context: contextView(seen, slot),
  };
}

/** A proxy for a context that records each key that a property reads, and refuses writes. */
export function contextView(seen: Seen, slot: number): Context {
  return new Proxy({}, new ContextReader(seen, slot));
}

class ContextReader implements ProxyHandler<object> {
  readonly #seen: Seen;
  readonly #slot: number;
  /**
   * A cache of the keys read so far. A property that follows pointers reads the same key hundreds
   * of times.
   */
  #known: Map<string | undefined, readonly [number: number, value: unknown]> | undefined;

  constructor(seen: Seen, slot: number) {
    this.#seen = seen;
    this.#slot = slot;
  }

  get(_: object, key: string | symbol): unknown {
    return typeof key === 'string' ? this.#read(key) : undefined;
  }

  has(_: object, key: string | symbol): boolean {
    return key in (this.#read(undefined) as object);
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.#read(undefined) as object);
  }

  getOwnPropertyDescriptor(_: object, key: string | symbol): PropertyDescriptor | undefined {
    const value = Reflect.getOwnPropertyDescriptor(this.#read(undefined) as object, key);
    return value === undefined ? undefined : { ...value, configurable: true };
  }

  readonly set = refuseChange;
  readonly defineProperty = refuseChange;
  readonly deleteProperty = refuseChange;

  /** @param key - Undefined for the whole context. */
  #read(key: string | undefined): unknown {
    const seen = this.#seen;
    const known = seen.readsOnce === true ? this.#known?.get(key) : undefined;
    if (known !== undefined) {
      noteRead(seen, this.#slot, known[0]);
      return known[1];
    }
    const asked = contextQuestion(seen, this.#slot, key);
    const number = numberAsked(seen, asked);
    const value = seen.stateSlots.propertyValues.show(number, asked.sources[seen.side], seen);
    if (seen.readsOnce === true) (this.#known ??= new Map()).set(key, [number, value]);
    return value;
  }
}

function refuseChange(_: object, key: string | symbol): never {
  throw new TypeError(`Cannot change the read only property '${String(key)}' of a context`);
}

/**
 * Describes a property's read of one context key. The value can usually be taken from the numbered
 * state, without rebuilding its objects.
 */
export function contextQuestion(
  { stateSlots }: Seen,
  slot: number,
  key: string | undefined,
): DataQuestion {
  return question(stateSlots, slot, contextName(key), () => {
    const { propertyValues, values } = stateSlots;
    const { tuples } = values;
    const table = stateSlots.chartAt(slot)!;
    const parts = 'locals' in table ? stateSlots.partsOf(slot).locals : undefined;
    const keyNumber = tuples.simple(key);
    const fromObjects = ({ snapshot }: LocalState) =>
      propertyValues.markedNumberOf(snapshot.context as Context, key);
    /**
     * For each state index, the number of the value that is read, with constants marked so that
     * they keep their identity. 0 until it is computed.
     */
    const marked = new IntList();
    const numberAt = (index: number) => {
      const number = stateSlots.contextOf(table, index);
      const field =
        number === undefined || key === undefined ? number : tuples.fieldOf(number, keyNumber);
      if (field !== undefined && (field < 0 || table.states.isFreeOfConstants(index))) return field;
      if (field === undefined && number !== undefined && !(key! in Object.prototype))
        return tuples.simple(undefined);
      if (marked.at(index) === 0) marked.set(index, fromObjects(table.states.stateAt(index)));
      return marked.at(index);
    };
    const numberFor = (value: number) => {
      if (!('locals' in table)) return numberAt(table.chartStateOf(value));
      const local = parts!.table[value]!;
      const index = table.locals.chartStateOf(local);
      return index < 0 ? fromObjects(table.local(local).state) : numberAt(index);
    };
    const varyingForms = () =>
      [...table.states.merged].flatMap((indices) => {
        if (indices.every((index) => table.states.isFreeOfConstants(index))) return [];
        const numbers = [
          ...new Set(indices.map((index) => propertyValues.answerOf(numberAt(index)))),
        ];
        return numbers.length > 1 && numbers.some((one) => tuples.has(one, Trait.constant))
          ? numbers
          : [];
      });
    return { numberFor, parts, subject: { kind: 'context', name: key }, varyingForms };
  });
}

/**
 * The name under which the read of a context key is recorded. Names are cached, because joining two
 * strings and hashing the result would take longer than the rest of the read.
 */
function contextName(key: string | undefined): string {
  if (key === undefined) return 'context';
  let name = contextNames.get(key);
  if (name === undefined) {
    // The cache has a limit, because a chart can use data as keys and so have any number of them.
    if (contextNames.size === namesMax) contextNames.clear();
    contextNames.set(key, (name = `context ${key}`));
  }
  return name;
}

const contextNames = new Map<string, string>();
const namesMax = 1000;
