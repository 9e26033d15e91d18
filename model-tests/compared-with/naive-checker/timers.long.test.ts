import { checkSync, defineProtocol, role, strong, weak } from '#faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';

/**
 * A transition of a part: to another part, to itself, or to the whole state, which starts its long
 * timer anew.
 */
interface Move {
  readonly to: number | 'whole';
  readonly reenter: boolean;
}

/**
 * A state with a long timer and three parts. Each part has a transition on an event, and perhaps a
 * short timer.
 */
interface Clock {
  readonly parts: readonly { readonly onGo: Move | null; readonly onTimeout: Move | null }[];
  readonly kind: 'weak' | 'strong';
  /** Whether the short timers have the same delay, and so the same name. */
  readonly areAlike: boolean;
}

const move = fc.option(
  fc.record({ to: fc.constantFrom(0, 1, 2, 'whole' as const), reenter: fc.boolean() }),
  { freq: 3 },
);
const clock: fc.Arbitrary<Clock> = fc.record({
  parts: fc.array(fc.record({ onGo: move, onTimeout: move }), { minLength: 3, maxLength: 3 }),
  kind: fc.constantFrom('weak', 'weak', 'strong'),
  areAlike: fc.boolean(),
});

const delayOf = ({ areAlike }: Clock, part: number) => (areAlike ? 10 : 10 + part);

function protocolOf(sketch: Clock) {
  const transition = (found: Move | null) =>
    found && {
      target: found.to === 'whole' ? '#whole' : `#p${found.to}`,
      reenter: found.to === 'whole' || found.reenter,
    };
  const states = sketch.parts.map(({ onGo, onTimeout }, part) => [
    `p${part}`,
    {
      id: `p${part}`,
      on: onGo ? { go: transition(onGo) } : {},
      after: onTimeout ? { [delayOf(sketch, part)]: transition(onTimeout) } : {},
    },
  ]);
  const whole = { id: 'whole', initial: 'p0', states: Object.fromEntries(states) as object };
  const chart = createMachine({
    initial: 'whole',
    states: { whole: { ...whole, after: { 5000: 'rings' } }, rings: {} },
  } as never);
  const stimuli = sketch.parts.some(({ onGo }) => onGo) ? [{ type: 'go' }] : [];
  return defineProtocol({
    id: 'clock',
    title: 'A random clock',
    roles: () => ({ clock: role(chart, { stimuli }) }),
    properties: ({ eventually }) => ({
      rings: eventually('it rings', (view) => view.process('clock').matches('rings'), {
        fairness: [sketch.kind === 'weak' ? weak('timeout') : strong('timeout')],
      }),
    }),
  });
}

interface Step {
  readonly from: number;
  readonly to: number;
  readonly fires: boolean;
  /** Whether it starts the long timer anew. */
  readonly restartsLong: boolean;
  /** Whether it starts the timer of its part anew, or ends it. */
  readonly endsShort: boolean;
}

function stepsOf({ parts }: Clock): readonly Step[] {
  return parts.flatMap(({ onGo, onTimeout }, from) =>
    [onGo, onTimeout].flatMap((found, at) => {
      if (found === null) return [];
      const to = found.to === 'whole' ? 0 : found.to;
      const restartsLong = found.to === 'whole';
      const endsShort = restartsLong || found.reenter || to !== from;
      return [{ from, to, fires: at === 1, restartsLong, endsShort }];
    }),
  );
}

function reached(steps: readonly Step[], start: number): ReadonlySet<number> {
  const found = new Set([start]);
  for (const state of found) for (const { from, to } of steps) if (from === state) found.add(to);
  return found;
}

/**
 * Whether the clock can run forever without ringing. Every set of steps is tried as what it
 * repeats.
 */
function mayNeverRing(sketch: Clock): boolean {
  const steps = stepsOf(sketch);
  // Under strong fairness, the long timer fires, as it is always running.
  if (sketch.kind === 'strong') return false;
  return Array.from({ length: 2 ** steps.length - 1 }, (_, set) =>
    steps.filter((__, at) => ((set + 1) >> at) % 2 === 1),
  ).some((loop) => {
    const states = new Set(loop.flatMap(({ from, to }) => [from, to]));
    const isLoop = [...states].every((state) => reached(loop, state).size === states.size);
    if (!isLoop || ![...states].some((state) => reached(steps, 0).has(state))) return false;
    const [only] = states;
    const hasShort = states.size === 1 && sketch.parts[only as number]?.onTimeout !== null;
    const waitsForever = hasShort && !loop.some(({ fires, endsShort }) => fires || endsShort);
    return loop.some(({ restartsLong }) => restartsLong) && !waitsForever;
  });
}

describe('Fairness of timers', () => {
  it('has the same verdict as a naive search that knows each timer', async () => {
    const seen = { holds: 0, violated: 0 };
    await fc.assert(
      fc.property(clock, (sketch) => {
        const verdict = mayNeverRing(sketch) ? 'violated' : 'holds';
        expect(checkSync(protocolOf(sketch)).verdict).toBe(verdict);
        seen[verdict] += 1;
      }),
      { seed: 20_261_222, numRuns: 200 },
    );
    expect(Math.min(seen.holds, seen.violated)).toBeGreaterThan(40);
  });
});
