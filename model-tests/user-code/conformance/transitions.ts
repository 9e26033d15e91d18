import { checkSync, type Protocol } from '#faultline';
import { expectConforms, liveActor } from '../../../src/testing/index.ts';
import { everySpec } from '../../support/every-spec.ts';

/**
 * The roles whose live actors take fewer transitions than the search. They may take more, because
 * each event also arrives twice.
 */
export async function rolesThatTakeFewer(protocol: Protocol): Promise<readonly string[]> {
  const taken = await transitionsTaken(protocol);
  return [...transitionsExercised(protocol)].flatMap(([role, count]) =>
    (taken.get(role) ?? 0) < count ? [role] : [],
  );
}

/** The number of transitions that live actors take, by role. */
async function transitionsTaken(protocol: Protocol): Promise<ReadonlyMap<string, number>> {
  const taken = new Map<string, Set<unknown>>();
  await expectConforms(protocol, {
    size: 'tiny',
    stepsMax: 400,
    implementation: ({ role, chart }) => {
      const transitions = taken.get(role) ?? new Set();
      taken.set(role, transitions);
      return liveActor(chart, (event) => {
        if (event.type !== '@xstate.microstep') return;
        for (const transition of event._transitions) {
          if (transition.eventType !== 'xstate.init') transitions.add(transition);
        }
      });
    },
  });
  return new Map([...taken].map(([role, { size }]) => [role, size]));
}

/** The number of transitions in the whole state space, by role. */
function transitionsExercised(protocol: Protocol): ReadonlyMap<string, number> {
  // Properties don't affect the steps, so they are not checked.
  const silent = { ...protocol, properties: {}, expectationsFor: () => ({}), mutations: {} };
  const { coverage, model } = checkSync(silent, { size: 'tiny' });
  const taken = coverage.items.filter(({ kind, exercised }) => kind === 'transition' && exercised);
  return new Map(
    model.processes.map(({ role }) => [role, taken.filter((item) => item.role === role).length]),
  );
}

/** The specs whose charts run as live actors in the quick tests. */
const quickIds = ['redis-lock', 'two-phase-commit', 'zookeeper-configuration'];

/** The specs that run as live actors in the quick tests, or all others, with their names. */
export function specsToRun(which: 'quick' | 'others'): readonly (readonly [string, Protocol])[] {
  return everySpec
    .filter(({ id }) => quickIds.includes(id) === (which === 'quick'))
    .map((protocol) => [protocol.id, protocol]);
}
