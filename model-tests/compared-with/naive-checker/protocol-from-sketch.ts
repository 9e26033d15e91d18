import {
  defineProtocol,
  modelOf,
  monitor,
  processIds,
  role,
  type Protocol,
  type ViewOf,
} from '#faultline';
import { asServer, Reference, shape } from '#faultline/internal';
import { assign, createMachine, emit, enqueueActions, type AnyStateMachine } from 'xstate';
import type {
  AtomSketch,
  EffectSketch,
  FormulaSketch,
  ProcessAtomSketch,
  ProtocolSketch,
  RoleSketch,
  RuleSketch,
} from './protocol-sketch.ts';

/** A state of a random protocol as seen by its properties. */
export type SketchView = ViewOf<Record<string, ReturnType<typeof role>>>;

type SketchProcess = SketchView['processes'][number];

interface Context {
  readonly ids: readonly string[];
  readonly count: number;
  readonly peer: string;
}

interface Input {
  readonly ids: readonly string[];
  readonly count: number;
  readonly recovered?: Partial<Context>;
}

interface Arguments {
  readonly context: Context;
  readonly event: { readonly type: string; readonly from?: string };
}

/** Creates the protocol that a sketch describes, with one property of each kind. */
export function protocolFromSketch(sketch: ProtocolSketch): Protocol {
  const counts = sketch.roles.map(({ count }, at) => (at === sketch.roles.length - 2 ? count : 1));
  const players = sketch.roles.flatMap((each, at) =>
    processIds(`r${at}`, counts[at] as number).map((id): Player => ({
      id,
      hasLamp: each.lamp,
      hasTimer: hasSoon(each),
    })),
  );
  const ids = players.map(({ id }) => id);
  const roles = Object.fromEntries(
    sketch.roles.map((each, at) => {
      const inputs = each.counts.map((count) => ({ ids, count }));
      const chart = chartOf(each, at);
      const stimuli = [{ type: 'go' }, { type: 'stop' }].filter(({ type }) =>
        chart.events.includes(type),
      );
      const { durable } = each;
      const awaits = hasSoon(each) ? { '10': awaited } : {};
      const waits = { awaits, suspectsPaused: at === 0 };
      const options = { count: counts[at], inputs, durable, stimuli, ...waits } as object;
      return [`r${at}`, role(chart, options)];
    }),
  );
  const { messagesMax, heardMax, failures } = sketch;
  const { network, time, ...faults } = failures;
  const test = (formula: FormulaSketch) => predicateOf(formula, players);
  const [premise, forbidden] = sketch.stepInvariant.map(test) as [Predicate, Predicate];
  const isAccurate = time.timeouts !== 'accurate' || sketch.roles.some(hasSoon);
  const random = {
    id: 'random',
    title: 'Random',
    roles: () => roles,
    network,
    faults,
    time: isAccurate ? time : { timeouts: 'nondeterministic' as const },
  };
  return defineProtocol({
    ...random,
    monitors: { watch: monitor('few observations are made', monitorChart(heardMax)) },
    ...(messagesMax !== undefined && {
      constraint: mostMessages(Math.max(messagesMax, messagesAtFirst(defineProtocol(random)))),
    }),
    properties: (tools) => ({
      invariant: tools.invariant('random', test(sketch.invariant)),
      reachable: tools.reachable('random', test(sketch.reachable)),
      stepInvariant: tools.stepInvariant(
        'random',
        (before, after) => !(premise(before) && forbidden(after)),
      ),
      deadlockFree: tools.deadlockFree('random', { ends: test(sketch.ends) }),
      deadlockFreeAsDeclared: tools.deadlockFree('random'),
    }),
  });
}

/** Whether a role has the timer that can await others. */
function hasSoon({ lamp, rules, ends }: RoleSketch): boolean {
  return lamp || rules.some((rule) => rule.on === 'soon' && !(ends && rule.in === 2));
}

function mostMessages(max: number): (view: SketchView) => boolean {
  return (view) => view.messages.length <= max;
}

/** The number of messages in the first initial state. A constraint must accept an initial state. */
function messagesAtFirst(protocol: Protocol): number {
  return new Reference(modelOf(protocol)).start(0).inFlight.length;
}

function chartOf(sketch: RoleSketch, at: number): AnyStateMachine {
  const states = [0, 1, 2].map((state) => [
    `s${state}`,
    {
      tags: state === 1 ? ['middle'] : [],
      ...(state === 2 && sketch.ends
        ? { type: 'final' }
        : transitionsOf(
            sketch.rules.filter((rule) => rule.in === state),
            sketch,
          )),
    },
  ]);
  const main = { initial: 's0', states: Object.fromEntries(states) as object };
  const config = {
    id: `chart${at}`,
    context: ({ input = noInput }: { input?: Input }): Context => ({
      ids: input.ids,
      count: input.recovered?.count ?? input.count,
      peer: input.recovered?.peer ?? 'nobody',
    }),
    entry: sketch.opening.map(effectOf),
    ...(sketch.lamp ? { type: 'parallel', states: { main, lamp } } : main),
  };
  return createMachine(config as never);
}

/** The timer awaits the last peer, or the first process if there is none. */
function awaited({ context: { peer, ids } }: { readonly context: Context }): readonly string[] {
  return [peer === 'nobody' ? (ids[0] as string) : peer, ids[1] as string];
}

/** Counts observations up to 2, and stores whether the last one had the count 1. */
function monitorChart(heardMax: number | undefined): AnyStateMachine {
  const hear = assign({ odd: ({ event }) => (event as { count?: number }).count === 1 });
  const state = (at: number) => ({
    tags: at === heardMax ? ['violation'] : [],
    on: { seen: { target: `h${Math.min(2, at + 1)}`, actions: hear } },
  });
  const states = { h0: state(0), h1: state(1), h2: state(2), never: { tags: ['violation'] } };
  return createMachine({ id: 'watch', context: { odd: false }, initial: 'h0', states } as never);
}

/**
 * XState's public `transition` always starts an actor without input first. Throwing an error there
 * would be slow.
 */
const noInput: Input = { ids: [], count: 0 };

const lamp = {
  initial: 'on',
  states: { on: { after: { 10: 'off' } }, off: { on: { b: 'on' } } },
};

/** The transitions of one state. Those with the same trigger keep the order of the rules. */
function transitionsOf(rules: readonly RuleSketch[], { hasIdleTimers = true }: RoleSketch): object {
  const runs = (timer: string) => rules.some(({ on }) => on === timer);
  const triggered = (triggers: readonly string[], keyOf = (trigger: string) => trigger) =>
    Object.fromEntries(
      triggers.map((trigger) => [
        keyOf(trigger),
        rules.filter(({ on }) => on === trigger).map(transitionOf),
      ]),
    );
  return {
    on: triggered(['a', 'b', 'go', 'stop']),
    // A timer without a transition runs too, but properties have no name for it.
    after: triggered(
      ['soon', 'late'].filter((timer) => runs(timer) || (timer === 'late' && hasIdleTimers)),
      (trigger) => (trigger === 'soon' ? '10' : '20'),
    ),
    // Eventless transitions only lead to a later state, so they always terminate.
    always: rules
      .filter((rule) => rule.on === 'always' && rule.to !== undefined && rule.to > rule.in)
      .map(transitionOf),
  };
}

function transitionOf({ to, when, effects }: RuleSketch): object {
  return {
    ...(to !== undefined && { target: `s${to}` }),
    ...(when !== undefined && { guard: ({ context }: Arguments) => context.count === when }),
    actions: effects.map(effectOf),
  };
}

function effectOf(effect: EffectSketch) {
  switch (effect.kind) {
    case 'send':
      return emit(({ context: { ids, count } }: Arguments) => ({
        type: effect.type,
        ...(effect.carries && { count }),
        to: ids[effect.to % ids.length] as string,
      }));
    case 'reply':
      return enqueueActions(({ event, enqueue }) => {
        const { from } = event as Arguments['event'];
        if (from !== undefined) enqueue.emit({ type: effect.type, to: from } as never);
      });
    case 'count':
      return assign({ count: ({ context }: Arguments) => (context.count + 1) % 3 });
    case 'observe':
      return emit(({ context: { count } }: Arguments) => ({ type: 'seen', count }));
    case 'keepPeer':
      return assign({ peer: ({ context, event }: Arguments) => event.from ?? context.peer });
  }
}

type Predicate = (view: SketchView) => boolean;

/** A process, and whether its chart is parallel, which gives its states longer names. */
interface Player {
  readonly id: string;
  readonly hasLamp: boolean;
  /** Whether it has the timer `soon`. */
  readonly hasTimer: boolean;
}

function predicateOf({ join, literals }: FormulaSketch, players: readonly Player[]): Predicate {
  const tests = literals.map(({ atom, is }): Predicate => {
    const test = testOf(atom, players);
    return (view) => test(view) === is;
  });
  return (view) =>
    join === 'and' ? tests.every((test) => test(view)) : tests.some((test) => test(view));
}

function testOf(atom: AtomSketch, players: readonly Player[]): Predicate {
  switch (atom.kind) {
    case 'inFlight':
      return (view) => view.inFlight(atom.type as never).length >= atom.min;
    case 'messages':
      return (view) => view.messages.length >= atom.min;
    case 'crashes':
    case 'drops':
    case 'pauses':
    case 'partitions':
      // Faults without a limit aren't counted, and can't be read.
      return ({ faults }) => (atom.kind in { ...faults } ? faults[atom.kind] : 0) >= atom.min;
    case 'heard':
      return (view) => view.monitor('watch').matches(`h${atom.count}`);
    case 'reaches': {
      const [from, to] = [atom.from, atom.to].map((at) => playerAt(players, at).id);
      return (view) => view.reaches(from as never, to as never);
    }
    case 'soonWithin': {
      const { id, hasTimer } = playerAt(players, atom.process);
      return (view) =>
        hasTimer && (view.process(id as never).ticksUntil('10') ?? Infinity) <= atom.ticks;
    }
    default: {
      const { id, hasLamp } = playerAt(players, atom.process);
      return (view) => isTrueOf(atom, view.process(id as never), hasLamp);
    }
  }
}

function playerAt(players: readonly Player[], at: number): Player {
  return players[at % players.length] as Player;
}

function isTrueOf(atom: ProcessAtomSketch, process: SketchProcess, hasLamp: boolean): boolean {
  switch (atom.kind) {
    case 'in':
      return process.matches(hasLamp ? { main: `s${atom.state}` } : `s${atom.state}`);
    case 'tagged':
      return process.hasTag('middle');
    case 'alive':
    case 'done':
    case 'paused':
      return process[atom.kind];
    case 'counts':
      return (process.context as Context).count === atom.is;
  }
}

/**
 * A random protocol in which one role is a ready-made server that sends its messages `b` on a
 * stream of their own.
 */
export function withServer(protocol: Protocol, roleIndex: number): Protocol {
  const traits = {
    isOrdered: true,
    streams: [['b']],
    withRestarts: () => ({}),
    storesTimers: roleIndex % 3 > 0,
    ...(roleIndex % 4 > 1 && {
      connection: { watchEvents: ['b'], repeatsRequests: roleIndex % 4 === 2 },
    }),
    lateRequests: { types: ['a'], events: ['b'] },
    ...(roleIndex % 3 === 1 && { expiresOnRequest: () => true }),
    requests: { a: shape.any, b: shape.any },
  };
  const rolesFor: Protocol['rolesFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(parameters)).map(([name, one], at, { length }) => [
        name,
        at === roleIndex % length ? asServer(one, traits) : one,
      ]),
    );
  return { ...protocol, rolesFor };
}

/**
 * A random protocol in which two processes of the same role are declared symmetric. Most messages
 * go to the third process, because one that always goes to the same of the two is not symmetric.
 */
export function symmetricFromSketch(sketch: ProtocolSketch): Protocol {
  const roles = sketch.roles.slice(0, 2).map((each) => ({
    ...each,
    count: 2 as const,
    rules: each.rules.slice(0, 4).map((rule, at) => ({
      ...rule,
      effects: rule.effects.map((effect) =>
        effect.kind === 'send' && at > 0 ? { ...effect, to: 2 } : effect,
      ),
    })),
  }));
  const protocol = protocolFromSketch({ ...sketch, roles, messagesMax: undefined });
  const rolesFor: Protocol['rolesFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(parameters)).map(([name, one]) => [
        name,
        { ...one, symmetric: one.count === 2 },
      ]),
    );
  return { ...protocol, rolesFor };
}
