import { describe, expect, it, vi } from 'vitest';
import {
  assign,
  createActor,
  createMachine,
  emit,
  enqueueActions,
  forwardTo,
  fromCallback,
  fromObservable,
  fromPromise,
  fromTransition,
  sendParent,
  sendTo,
  spawnChild,
  stopChild,
  type AnyActor,
  type AnyActorLogic,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import type { Answer } from './answer.ts';
import type { ActorMark, LocalState, Timer } from './local-state.ts';
import { stepperOf } from './chart-stepper.ts';
import { timerNameEnd } from './chart.ts';
import type { LocalStep } from './local-step.ts';

/** An action of an environment actor, chosen by the walk. */
interface Environment {
  readonly self: AnyActor;
  answer(answer: Answer): void;
}

/** The environment actors that run in the live system. */
let environment: Environment[] = [];

const promise = fromPromise<unknown>(
  ({ self }) =>
    new Promise((resolve, reject) => {
      const answer = ({ outcome, value }: Answer) => {
        if (outcome === 'done') resolve(value);
        // oxlint-disable-next-line typescript/prefer-promise-reject-errors
        else reject(value);
      };
      environment.push({ self: self as AnyActor, answer });
    }),
);

const callback = fromCallback<EventObject>(({ self, sendBack }) => {
  const answer = ({ value }: Answer) => sendBack(value as EventObject);
  environment.push({ self: self as AnyActor, answer });
});

const observable = fromObservable<unknown, undefined>(({ self }) => ({
  subscribe: (observer: unknown) => {
    const { next, error, complete } = observer as Record<string, (value?: unknown) => void>;
    const answer = ({ outcome, value }: Answer) => {
      ({ next, error, done: complete, sends: next, receives: next })[outcome]?.(value);
    };
    environment.push({ self: self as AnyActor, answer });
    return { unsubscribe: () => undefined };
  },
}));

const counter = fromTransition((count: number) => count + 1, 0);

const answers = {
  done: ['yes', 2],
  error: ['no'],
  next: [1, 2],
  sends: [{ type: 'A' }, { type: 'C' }],
};
const surroundings = { actors: { promise, callback, observable } };
for (const name of Object.keys(surroundings.actors))
  Object.assign(surroundings.actors, { [name]: answers });

/** A clock whose timers fire when the walk decides so. */
class ManualClock {
  readonly #timers = new Map<number, { readonly event: object; readonly fire: () => void }>();
  #count = 0;
  system: AnyActor['system'] | undefined;

  setTimeout(fire: () => void): number {
    const known = new Set([...this.#timers.values()].map(({ event }) => event));
    const scheduled = Object.values(this.system!.getSnapshot()._scheduledEvents);
    const event = scheduled.find((one) => !known.has(one))!;
    this.#count += 1;
    this.#timers.set(this.#count, { event, fire });
    return this.#count;
  }

  clearTimeout(timer: number): void {
    this.#timers.delete(timer);
  }

  get timers() {
    return [...this.#timers].map(([handle, { event, fire }]) => ({
      handle,
      ...(event as { readonly id: string; readonly source: AnyActor; readonly delay: number }),
      fire: () => {
        this.#timers.delete(handle);
        fire();
      },
    }));
  }
}

/** A process and a live actor that run the same chart. */
class Pair {
  readonly #stepper;
  readonly #clock = new ManualClock();
  readonly live: AnyActor;
  readonly emitted: EventObject[] = [];
  /** The live timer behind each timer of the process, by id. */
  #handles: ReadonlyMap<string, number> = new Map();
  /** The number of timers of children that ran on during a step. */
  continued = 0;
  state: LocalState;

  constructor(chart: AnyStateMachine) {
    environment = [];
    this.#stepper = stepperOf(chart, { recheckFirst: 8 }).as('root', surroundings as never);
    const clock = this.#clock;
    this.live = createActor(chart, {
      id: 'root',
      clock: {
        setTimeout: (fire) => clock.setTimeout(fire),
        clearTimeout: (id) => {
          clock.clearTimeout(id as never);
        },
      },
      logger: () => undefined,
    });
    clock.system = this.live.system;
    this.live.on('*', (event: EventObject) => void this.emitted.push(event));
    this.live.subscribe({ error: () => undefined });
    const step = this.#stepper.step(undefined, { kind: 'start' });
    this.live.start();
    this.state = step.next;
    this.#requireSame(step);
  }

  get actions(): readonly (EventObject | Timer | Answer)[] {
    const events = ['A', 'B', 'C'].map((type) => ({ type }));
    // The live system has no names for actors that their parent has replaced.
    const known = [
      ...this.state.timers.map((timer) => [timer.id, timer] as const),
      ...this.state.answers.map((answer) => [answer.actor, answer] as const),
    ];
    return [...events, ...known.flatMap(([name, action]) => (name.includes('#') ? [] : [action]))];
  }

  async take(action: EventObject | Timer | Answer): Promise<void> {
    const before = this.state;
    const compute = () => {
      if ('outcome' in action)
        return this.#stepper.step(before, { kind: 'answer', answer: action });
      return 'delay' in action
        ? this.#stepper.step(before, { kind: 'timer', id: action.id })
        : this.#stepper.step(before, { kind: 'event', event: action });
    };
    let step: LocalStep | undefined;
    let error: FaultlineError | undefined;
    try {
      step = compute();
      this.state = step.next;
    } catch (caught) {
      if (!(caught instanceof FaultlineError)) throw caught;
      error = caught;
      // The live system would not end.
      if (error.code !== 'FL203') throw error;
    }
    if ('outcome' in action) {
      const alike = environment.filter(
        ({ self }) => isRunning(self) && pathOf(self) === `root.${action.actor}`,
      );
      const actor = alike.find(({ self }) => isChild(self)) ?? alike[0];
      actor!.answer(action);
    } else if ('delay' in action) {
      this.#liveTimer(action)!.fire();
    } else this.live.send(action);
    await new Promise((resolve) => setImmediate(resolve));
    if (error !== undefined) {
      expect((this.live.getSnapshot() as AnyMachineSnapshot).status, String(error)).toBe('error');
      throw error;
    }
    this.#requireSame(step!);
  }

  #liveTimer({ id }: Timer) {
    const [name] = id.split(timerNameEnd);
    const alike = this.#clock.timers.filter(
      (one) => (one.source === this.live ? one.id : timerName(one)) === name,
    );
    return alike.find(({ source }) => source === this.live || isChild(source)) ?? alike[0];
  }

  #requireSame({ emissions, timersBefore, next }: LocalStep): void {
    expect(describeState(this.state)).toEqual(describeActor(this.live));
    expect(emissions.map(({ event }) => event)).toEqual(this.emitted.splice(0));
    const handles = new Map<string, number>();
    for (const [at, timer] of next.timers.entries()) {
      // The live system has no names for actors that their parent has replaced.
      const live = timer.id.includes('#') ? undefined : this.#liveTimer(timer);
      if (live === undefined) continue;
      handles.set(timer.id, live.handle);
      const before = timersBefore[at];
      const known = [...this.#handles].find(([, handle]) => handle === live.handle)?.[0];
      if (before?.includes('#') !== true) expect([timer.id, before]).toEqual([timer.id, known]);
      if (before !== undefined && live.source !== this.live) this.continued += 1;
    }
    this.#handles = handles;
    const timers = this.state.snapshot.status === 'active' ? this.#clock.timers.length : 0;
    expect(this.state.timers.length).toBe(timers);
  }
}

function timerName({ source, id }: { readonly source: AnyActor; readonly id: string }): string {
  const name = id.startsWith('xstate.after.') ? id.split('.')[2]! : id;
  return `${name} in ${pathOf(source).slice('root.'.length)}`;
}

function isRunning(actor: AnyActor): boolean {
  return (actor as unknown as { readonly _processingStatus: number })._processingStatus === 1;
}

function isChild(actor: AnyActor): boolean {
  const { _parent: parent } = actor as unknown as { readonly _parent: AnyActor };
  const { children } = parent.getSnapshot() as AnyMachineSnapshot;
  return (
    (children as Record<string, unknown>)[actor.id] === actor &&
    (parent.id === 'root' || isChild(parent))
  );
}

function pathOf(actor: AnyActor): string {
  const { _parent: parent } = actor as unknown as { readonly _parent: AnyActor | undefined };
  return parent === undefined ? actor.id : `${pathOf(parent)}.${actor.id}`;
}

/** The state of a live actor and of everything below it, as data. */
function describeActor(actor: AnyActor): unknown {
  const { status, value, context, children } = actor.getSnapshot() as AnyMachineSnapshot;
  const isRoot = actor.id === 'root';
  if (value === undefined || (status !== 'active' && !isRoot)) return { status };
  if (status !== 'active') return { status, value, context: withIds(context) };
  const inside = Object.entries(children as Record<string, AnyActor>).map(
    ([name, child]) => [name, describeActor(child)] as const,
  );
  return { status, value, context: withIds(context), children: Object.fromEntries(inside) };
}

function withIds(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if ('sessionId' in value) return (value as AnyActor).id;
  if (Array.isArray(value)) return value.map(withIds);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withIds(part)]));
}

/** The same of a local state. */
function describeState({ snapshot, actors: tree }: LocalState): unknown {
  const { status, value, context } = snapshot;
  if (tree === undefined)
    return { status, value, context, ...(status === 'active' && { children: {} }) };
  const ids = (data: unknown): unknown => {
    if (typeof data !== 'object' || data === null) return data;
    if ('xstate$$type' in data) return tree.actors[(data as ActorMark).index]!.id;
    if (Array.isArray(data)) return data.map(ids);
    return Object.fromEntries(Object.entries(data).map(([key, part]) => [key, ids(part)]));
  };
  const describeAt = (index: number): unknown => {
    const { machineSnapshot, data, children } = tree.actors[index]!;
    const is = data.status;
    if (machineSnapshot === undefined) return { status: is };
    if (is !== 'active') return { status: is };
    const own = { status: is, value: machineSnapshot.value, context: ids(data.context) };
    return {
      ...own,
      children: Object.fromEntries(children.map(([name, child]) => [name, describeAt(child)])),
    };
  };
  return describeAt(0);
}

/** A small generator of random numbers, mulberry32. */
class Random {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }
}

/** Makes random charts with actors. */
class RandomChart {
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = new Random(seed);
  }

  chart(depth = 0, id = 'root'): AnyStateMachine {
    const names = ['a', 'b', 'c'];
    const states = names.map((name) => [name, this.#state(depth, names)] as const);
    const final = this.#chance(depth > 0 ? 0.5 : 0.2) ? { c: { type: 'final' } } : {};
    const logic: Readonly<Record<string, AnyActorLogic>> = {
      promise,
      callback,
      observable,
      counter,
    };
    const machines = depth < 2 ? { machine: this.chart(depth + 1, 'machine') } : {};
    return createMachine(
      {
        id,
        context: { log: [] as string[], refs: [] as unknown[] },
        initial: 'a',
        on: { C: { actions: this.#actions(depth) } },
        states: { ...Object.fromEntries(states), ...final },
      } as never,
      { actors: { ...logic, ...machines } } as never,
    );
  }

  #state(depth: number, names: readonly string[]): object {
    const transition = () => ({
      ...(this.#chance(0.7) && { target: this.#pick(names) }),
      ...(this.#chance(0.2) && { reenter: true }),
      actions: this.#actions(depth),
    });
    const invoked = this.#chance(0.6) ? this.#pick(['p', 'q']) : undefined;
    const invoke = invoked && {
      id: invoked,
      src: this.#source(depth),
      ...(this.#chance(0.8) && { onDone: transition() }),
      ...(this.#chance(0.8) && { onError: transition() }),
      ...(this.#chance(0.3) && { onSnapshot: { actions: this.#actions(depth) } }),
    };
    return {
      ...(invoke && { invoke }),
      ...(this.#chance(0.4) && { entry: this.#actions(depth, invoked) }),
      ...(this.#chance(0.3) && { exit: this.#actions(depth, invoked) }),
      ...(this.#chance(0.3) && { after: { 10: transition() } }),
      on: { A: transition(), ...(this.#chance(0.6) && { B: transition() }) },
    };
  }

  #source(depth: number): string {
    const names = ['promise', 'callback', 'observable', 'counter'];
    return this.#pick(depth < 2 ? [...names, 'machine', 'machine'] : names);
  }

  #actions(depth: number, invoked?: string): readonly unknown[] {
    const note = assign(({ context, event }) => {
      const { type, output, error } = event as unknown as Record<string, unknown>;
      const text = [type, output, String(error)].join(' ');
      return { log: [...(context as { log: string[] }).log, text].slice(-4) };
    });
    const type = this.#pick(['A', 'B', 'C']);
    const count = Math.floor(this.#random.next() * 3);
    const source = this.#source(depth);
    const id = this.#pick(['r', 's']);
    const pool: readonly (() => unknown)[] = [
      () => emit({ type: 'seen', type2: type }),
      () => spawnChild(source as never, { id }),
      () => stopChild(id),
      () =>
        assign({
          refs: ({
            context,
            spawn,
          }: {
            context: unknown;
            spawn: (src: string, options: object) => unknown;
          }) =>
            [...(context as { refs: unknown[] }).refs, spawn(source as never, { id })].slice(-2),
        }),
      () =>
        enqueueActions(({ enqueue, context }) => {
          const [ref] = (context as unknown as { refs: AnyActor[] }).refs;
          if (ref !== undefined) enqueue(sendTo(ref, { type }));
        }),
      () =>
        enqueueActions(({ enqueue }) => {
          enqueue.cancel('later');
          enqueue.raise({ type: 'B' }, { delay: 5, id: 'later' });
        }),
      ...(depth > 0 ? [() => sendParent({ type }), () => sendParent({ type: 'C' })] : []),
      ...(invoked === undefined ? [] : [() => sendTo(invoked, { type }), () => forwardTo(invoked)]),
    ];
    return [note, ...Array.from({ length: count }, () => this.#pick(pool)())];
  }

  #chance(of: number): boolean {
    return this.#random.next() < of;
  }

  #pick<Value>(values: readonly Value[]): Value {
    return values[Math.floor(this.#random.next() * values.length)]!;
  }
}

const firstSeed = Number(process.env.SEED ?? 1);
const stepsMax = 15;

/**
 * Walks with a process and a live actor side by side. Returns the code of the error that ends the
 * walk.
 */
async function walk(
  seed: number,
  noteContinued: (timers: number) => void,
): Promise<string | undefined> {
  const random = new Random(-seed);
  try {
    const pair = new Pair(new RandomChart(seed).chart());
    for (let at = 0; at < stepsMax && pair.state.snapshot.status === 'active'; at += 1) {
      const { actions } = pair;
      await pair.take(actions[Math.floor(random.next() * actions.length)]!);
    }
    noteContinued(pair.continued);
    return undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return error.code;
    throw new Error(`Seed ${seed}: ${String(error)}`, { cause: error });
  }
}

describe('a process with actors', () => {
  it('behaves like a live actor in random charts', async () => {
    // XState warns of each event to a stopped actor.
    const warn = vi.spyOn(console, 'warn').mockReturnValue(undefined);
    const endings: (string | undefined)[] = [];
    let continued = 0;
    for (let seed = firstSeed; seed < firstSeed + 40; seed += 1) {
      endings.push(await walk(seed, (timers) => (continued += timers)));
    }
    warn.mockRestore();
    const count = (code: string | undefined) => endings.filter((ending) => ending === code).length;
    // The other walks end in an error, and the live actor with them; or in events without an end.
    expect([count(undefined), count('FL203'), count('FL209')]).toEqual([32, 8, 0]);
    // Timers of children keep their time through the steps of others.
    expect(continued).toBe(59);
  });
});
