import { defineProtocol, role, type Protocol } from '#faultline';
import { assign, createMachine, emit } from 'xstate';
import { sorted } from './search.ts';
import type { Action, BudgetSketch, ProcessSketch, Sketch } from './sketch.ts';

interface Context {
  readonly count: number;
  readonly hasRecovered: boolean;
}

interface Input {
  readonly recovered?: { readonly count?: number };
}

/** One tick in the unit of the delays. */
const tick = 10;

/**
 * The protocol of a sketch, as a user would write it. `saw` is called with all that a property can
 * see in a state.
 */
export function protocolOf(
  sketch: Sketch,
  saw: (observation: string) => void,
  targets: readonly string[],
): Protocol {
  const ids = sketch.processes.map((_, at) => `p${at}`);
  const see = observer(sketch, ids);
  const scoped = <Budget extends { readonly processes?: readonly number[] }>(budget: Budget) => ({
    ...budget,
    ...(budget.processes && { processes: budget.processes.map((at) => `p${at}`) }),
  });
  const budgeted = (name: string, budget: BudgetSketch | undefined) =>
    budget && { [name]: scoped(budget) };
  const { partition, drift, crash, goal } = sketch;
  return defineProtocol({
    id: 'random',
    roles: () =>
      Object.fromEntries(
        sketch.processes.map((each, at) => [
          `p${at}`,
          role(chartOf(each), {
            durable: each.isDurable ? ['count'] : [],
            stimuli: each.rules.some(({ on }) => on === 'go') ? [{ type: 'go' }] : [],
            awaits: each.rules.some(({ on }) => on === 'soon')
              ? { soon: () => each.awaits.map((awaited) => `p${awaited}`) }
              : {},
          } as object),
        ]),
      ),
    network: {
      order: sketch.order,
      ...(sketch.delivery && { delivery: sketch.delivery }),
      ...(sketch.ignored && { ignored: sketch.ignored }),
      ...budgeted('loss', sketch.drop),
      ...budgeted('duplication', sketch.duplicate),
      ...budgeted('reordering', sketch.reorder),
    },
    faults: {
      ...(crash && { crash: scoped(crash) }),
      ...budgeted('pause', sketch.pause),
      ...(partition && {
        partition: {
          ...scoped(partition),
          shapes: partition.shapes.map((shape) =>
            typeof shape === 'string' ? shape : shape.map((group) => group.map((at) => `p${at}`)),
          ),
        },
      }),
      ...(drift && { drift: scoped(drift) }),
      ...(sketch.total !== undefined && { total: sketch.total }),
    },
    time: {
      timeouts: sketch.timeouts,
      ...(sketch.timeouts === 'timed' && { tick }),
      ...(sketch.delayMax !== undefined && { delayMax: sketch.delayMax }),
    },
    constraint: (view) => view.messages.length <= sketch.messagesMax,
    properties: ({ invariant, deadlockFree, eventually }) => ({
      seen: invariant('every state is seen', (view) => {
        saw(see(view));
        return true;
      }),
      goesOn: deadlockFree('nothing ends', { ends: () => false }),
      arrives: eventually('a process reaches a state', (view) =>
        (view.processes[goal.process] as View['processes'][number]).matches(`s${goal.at}` as never),
      ),
      ...Object.fromEntries(
        targets.map((target, at) => [
          `target${at}`,
          invariant(target, (view) => see(view) !== target),
        ]),
      ),
    }),
  });
}

type View = Parameters<NonNullable<Protocol['constraint']>>[0];

function observer(sketch: Sketch, ids: readonly string[]) {
  const timers = sketch.processes.map(({ rules, whole }) => [
    ...(['soon', 'late'] as const).filter((name) => rules.some(({ on }) => on === name)),
    ...(whole ? ['whole'] : []),
  ]);
  return (view: View): string => {
    const seen = view.processes.map(({ alive, paused, done, context, matches, ticksUntil }, at) => {
      if (!alive) return 'down';
      const { count, hasRecovered } = context as Context;
      const running = (timers[at] ?? []).flatMap((name) => {
        const left = ticksUntil(name);
        return left === undefined ? [] : [`${name}${left}`];
      });
      const state = ['s0', 's1', 's2'].findIndex((name) => matches(name));
      const flags = `${paused ? 'z' : ''}${done ? 'f' : ''}`;
      return `${state}.${count}${hasRecovered ? 'r' : ''}${flags}[${running.toSorted().join(' ')}]`;
    });
    const messages = view.messages.map(
      ({ from, to, type }: { from: string; to: string; type: string }) => `${from}>${to}${type}`,
    );
    const blocked = ids.flatMap((from, at) =>
      ids.flatMap((to, other) => (view.reaches(from, to) ? [] : [`${at}>${other}`])),
    );
    return [seen.join(' '), sorted(messages, sketch.order), blocked.join(' ')].join(' | ');
  };
}

function chartOf({ rules, opening, whole, ends }: ProcessSketch) {
  const state = (at: number) => {
    const own = rules.filter((rule) => rule.in === at);
    const transitions = (names: readonly string[]) =>
      Object.fromEntries(
        own
          .filter(({ on }) => names.includes(on))
          .map(({ on, to, actions }) => [
            on,
            {
              actions: actions.map(actionOf),
              ...(to !== undefined && { target: `s${to}`, reenter: true }),
            },
          ]),
      );
    return { on: transitions(['a', 'b', 'go']), after: transitions(['soon', 'late']) };
  };
  return createMachine(
    {
      context: ({ input }: { input?: Input }): Context => ({
        count: input?.recovered?.count ?? 0,
        hasRecovered: input?.recovered !== undefined,
      }),
      entry: opening.map(actionOf),
      ...(whole && { after: { whole: { actions: whole.actions.map(actionOf) } } }),
      initial: 's0',
      states: { s0: state(0), s1: state(1), s2: ends ? { type: 'final' } : state(2) },
    } as never,
    { delays: { soon: 2 * tick, late: 3 * tick, whole: (whole?.delay ?? 0) * tick } },
  );
}

function actionOf(action: Action) {
  return action.kind === 'send'
    ? emit({ type: action.type, to: `p${action.to}` })
    : assign({ count: ({ context }: { context: Context }) => (context.count + 1) % 3 });
}
