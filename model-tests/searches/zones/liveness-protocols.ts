/**
 * Random protocols with liveness properties. Their counters are bounded, so a search in ticks can
 * decide them too.
 */
import { defineProtocol, monitor, strong, weak, type Protocol } from '#faultline';
import { createMachine } from 'xstate';
import type { Faults, Network, Time } from '../../../src/protocol/faults.ts';
import { defaultFairness, type Fairness } from '../../../src/protocol/fairness.ts';
import type { View } from '../../../src/protocol/view.ts';
import { Random } from '../../../src/base/random.ts';
import {
  drawZoneSketch,
  pickerOf,
  zoneEnvironments,
  zoneRole,
  type ZoneSketch,
} from './random-protocols.ts';
import { comparisons } from './user-helpers.ts';

/** The feature that a series of protocols exercises. All of them have varied fairness. */
export type ZoneFeature = 'fairness' | 'drift' | 'sessions' | 'summaries';

type Picker = ReturnType<typeof pickerOf>;
type Environment = { readonly network?: Network; readonly faults?: Faults };

const max = 'unbounded';
const lostHeartbeats: readonly Environment[] = [
  { faults: { crash: { max: 1, roles: ['q'] } } },
  { faults: { crash: { max, roles: ['q'], restart: true } } },
  { faults: { pause: { max, roles: ['q'] } } },
  { faults: { pause: { max: 1 } } },
  { faults: { partition: { max: 1, heal: false } } },
  { faults: { partition: { max, mustHeal: true } } },
];
const allEnvironments: readonly Environment[] = [
  ...Object.values(zoneEnvironments),
  ...lostHeartbeats,
  { network: { order: 'unordered', loss: { max } } },
  { network: { order: 'fifo', loss: { max }, duplication: { max: 1 } } },
  { network: { order: 'set', duplication: { max } } },
];

/** These monitors get hot again with the next observation, at once, or never. */
const watchers = [{ on: { noted: 'hot' } }, { always: 'hot' }, {}].map((cold) =>
  createMachine({
    initial: 'hot',
    states: { hot: { tags: 'hot', on: { noted: 'cold' } }, cold },
  }),
);

/** Draws a protocol. Those with an even seed store times, and the others count. */
export function drawLivenessProtocol(feature: ZoneFeature, seed: number): Protocol {
  const pick = pickerOf(new Random(1_000_000 + seed));
  const sketch = drawSketch(feature, seed, pick);
  const environment = pick(...(feature === 'sessions' ? lostHeartbeats : allEnvironments));
  const drift = {
    ticks: pick(1, 1, 1, 2),
    roles: pick(['p'], ['p'], ['q'], ['p', 'q']),
    max: pick<1 | 'unbounded'>(1, max),
  };
  const drifts = feature === 'drift' || (feature === 'sessions' && seed % 10 === 0);
  const notes = () => ({ fairness: drawFairness(pick) });
  const test = () => drawPredicate(sketch, pick);
  const one = test();
  const other = test();
  const formula = pick('[] <> one -> [] <> other', '[] (one -> one U other)');
  return defineProtocol({
    id: 'random',
    roles: () => ({
      p: zoneRole(sketch, 'p', true),
      q: zoneRole(sketch, 'q', true),
    }),
    ...environment,
    faults: { ...environment.faults, ...(drifts && { drift }) },
    time: sketch.time,
    monitors: { monitor: monitor('an observation follows', pick(...watchers), notes()) },
    properties: (tools) => ({
      eventually: tools.eventually('a test passes once', test(), notes()),
      leadsTo: tools.leadsTo(
        'one test leads to another',
        { whenever: test(), eventually: test() },
        notes(),
      ),
      alwaysEventually: tools.alwaysEventually('a test passes again and again', test(), notes()),
      eventuallyAlways: tools.eventuallyAlways('a test passes from some point on', test(), notes()),
      ltl: tools.ltl('a formula is true', { formula, where: { one, other } }, notes()),
      invariant: tools.invariant(
        'one of two tests passes',
        (view: View) => one(view) || other(view),
      ),
      deadlock: tools.deadlockFree('a test passes at each end', { ends: test() }),
      trivial: tools.invariant('keeps each search going until its end', () => true),
    }),
  });
}

function drawSketch(feature: ZoneFeature, seed: number, pick: Picker): ZoneSketch {
  const drawn = drawZoneSketch(seed % 2 === 0 ? 'time' : 'counter', seed);
  const isTimed = drawn.kind === 'time' || feature === 'drift' || pick(true, false);
  const tick = feature === 'drift' ? pick(1, 10) : 1;
  const time: Time = isTimed
    ? { timeouts: 'timed', tick, ...pick({}, { delayMax: 1 }, { delayMax: 2 }) }
    : drawn.time;
  const opening = { ...drawn.opening, emits: true };
  const sketch: ZoneSketch = {
    ...drawn,
    time,
    opening,
    peer: 'chart',
    memory: 'text',
    creditsMax: feature === 'drift' ? 1 : 2,
    hasRemainder: false,
    hasSessions: feature === 'sessions',
  };
  if (feature !== 'summaries') return sketch;
  // A summary needs three messages in flight.
  const sending = { ...opening, sends: { source: 'latest', plus: 0 } } as const;
  const states = drawn.q.states.map(({ news }) => ({
    news,
    go: undefined,
    first: undefined,
    second: undefined,
  }));
  return {
    ...sketch,
    q: { ...drawn.q, states },
    creditsMax: 3,
    opening: sending,
    closing: { ...sending, to: 0 },
  };
}

function drawFairness(pick: Picker): readonly Fairness[] {
  const either = () => pick(weak, strong);
  const some = (['deliver', 'timeout', 'tick'] as const).flatMap((kind) =>
    pick(true, true, false) ? either()(kind) : [],
  );
  const stimuli = either()({ kind: 'stimulus', ...pick({}, { each: true }, { process: 'p' }) });
  const repairs = (['restart', 'resume', 'heal'] as const).map((kind) => either()(kind));
  return [
    ...pick(defaultFairness, some),
    ...pick([], [stimuli], [stimuli]),
    ...pick([], repairs, repairs),
  ];
}

function drawPredicate({ kind, tests, time }: ZoneSketch, pick: Picker): (view: View) => boolean {
  const id = pick('p', 'p', 'q');
  const state = pick('s0', 's1', 's2');
  const wanted = pick(true, false);
  // A test of the time could pass only between two long ticks.
  if (pick(true, true, false) || (time.tick ?? 1) > 1)
    return (view) => view.process(id).matches(state) === wanted;
  const { is, gap } = pick(...Object.values(tests));
  return (view) => {
    const latest = kind === 'time' ? view.now : (view.process('p').context.id as number);
    return comparisons[is](latest, view.process(id).context.kept as number, gap) === wanted;
  };
}
