/** Faulty protocols whose violations lie beyond the first bound that a check chooses. */
import { defineProtocol, reply, role, send, type Protocol, type ViewOf } from '#faultline';
import type { Role } from '#faultline/internal';
import { assign, createMachine } from 'xstate';
import { hoarder, lateServer, protocolOf } from '../searches/covering/protocols.ts';

type View = ViewOf<Record<string, Role>>;
type Given = { context: Record<string, number>; event: Record<string, number> };

const isBroken = (view: View) => view.process('p').matches('broken');
const ageOf = ({ context }: Given) => Date.now() - context.since!;

/**
 * Single processes with ticks of a second. They get the stimulus `look`, and `p` must never be
 * `broken`.
 */
export function timed(charts: Readonly<Record<string, object>>, isBad = isBroken): Protocol {
  const roles = Object.entries(charts).map(([id, config]) => {
    const chart = createMachine(config as never);
    const stimuli = chart.events.filter((type) => type === 'look');
    return [id, role(chart, { stimuli } as never)] as const;
  });
  return defineProtocol({
    id: 'late',
    roles: () => Object.fromEntries(roles),
    time: { timeouts: 'timed', tick: 1000 },
    properties: ({ invariant }) => ({ fine: invariant('fine', (view) => !isBad(view as never)) }),
  });
}

/** A chart that stores the time of its start, and goes through these states. */
export function stamped(states: object): object {
  const context = () => ({ since: Date.now(), count: 0 });
  return { context, initial: 'first', states: { ...states, broken: {} } };
}

/** Breaks if a guard on the milliseconds since its start is true. */
export function breakingIf(isDue: (ageMs: number) => boolean): object {
  const guard = (given: Given) => isDue(ageOf(given));
  return stamped({ first: { on: { look: { guard, target: 'broken' } } } });
}

/** Keeps times from aging, because an id contains one. */
export const namedByTime = {
  context: { id: '' },
  on: { look: { actions: assign({ id: () => `job-${Date.now()}` }) } },
};

function retrying(triesMax: number, last: string, entry: readonly unknown[] = []): object {
  const guard = ({ context }: Given) => context.count! < triesMax;
  const counting = assign({ count: ({ context }: Given) => context.count! + 1 });
  const after = { 1000: [{ guard, target: 'first', reenter: true }, { target: last }] };
  return stamped({ first: { entry: [counting, ...entry], after }, done: {} });
}

/**
 * A sender gives up after some tries. The receiver answers each, and breaks if one is very late.
 */
export function lateRetry(triesMax: number, ticks: number): Protocol {
  const guard = (given: Given) => ageOf(given) >= 1000 * ticks;
  const order = [{ guard, target: 'broken' }, { actions: reply({ type: 'taken' } as never) }];
  return timed({
    p: stamped({ first: { on: { order } } }),
    sender: retrying(triesMax, 'done', [send('p', { type: 'order' } as never)]),
  });
}

/** By what the violation needs. */
export const lateBugs: Readonly<Record<string, Protocol>> = {
  'a long wait': timed({ p: breakingIf((ms) => ms >= 110_000) }),
  'many short waits': timed({ p: retrying(60, 'broken') }),
  'half a tick': timed({ p: breakingIf((ms) => ms > 12_000 && ms < 13_000) }),
  'a doubled horizon': timed({ p: retrying(20, 'broken'), other: namedByTime }),
  'six copies of a message': protocolOf(
    { client: hoarder, server: lateServer(6) },
    {
      network: { order: 'unordered', ignored: 'deferred' },
      properties: ({ alwaysReachable }: Record<string, (...given: unknown[]) => unknown>) => ({
        few: alwaysReachable!('few', (view: View) => view.process('server').context.count !== 6),
      }),
    },
  ),
};
