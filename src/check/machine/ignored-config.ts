import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { nameOfInvoke } from '../../engine/statechart/environment.ts';
import { leftoverOptions, replacementOf } from '../../engine/statechart/xstate4.ts';
import type { MachineFinding } from './finding.ts';
import { about } from './finding-context.ts';
import { isLeftAtOnce, stateName } from './structure.ts';

type Config = Readonly<Record<string, unknown>>;

const ofState = `after always entry exit history id initial invoke on onDone order output route states tags target type`;

/** The keys that XState 5 reads in each part of a machine, besides `description` and `meta`. */
const knownKeys = {
  machine: `${ofState} context options schemas types version`,
  state: ofState,
  transition: 'actions guard reenter target',
  invoke: 'id input onDone onError onSnapshot src systemId',
} as const;

/**
 * The keys that are mistakes inside `on`, because they belong beside `on` or in an `invoke`, each
 * with its meaning in the right place.
 */
const misplacedInOn: ReadonlyMap<string, string> = new Map([
  ['onDone', 'the end of an actor or a state'],
  ['onError', 'the failure of an actor'],
  ['onSnapshot', 'a snapshot of an actor'],
  ['always', 'a transition without an event'],
]);

/**
 * Finds the parts of a machine's configuration that XState silently ignores, such as a misspelled
 * key.
 */
export function ignoredConfig(chart: AnyStateMachine): readonly MachineFinding[] {
  const leftovers = leftoverOptions(chart.config);
  return [
    ...nodesOf(chart).flatMap((node) => [
      ...unknownKeys(node).filter(({ names }) => !leftovers.includes(names[0]!)),
      ...misplacedHandlers(node),
      ...stoppedActors(node),
    ]),
    ...leftovers.map((name) => ({ ...about('ignoredOption', 'note', null), names: [name] })),
  ];
}

function unknownKeys(node: AnyStateNode): readonly MachineFinding[] {
  const config = node.config as Config;
  const state = stateName(node);
  const invocations = recordsIn(config.invoke);
  const transitions = [
    ...Object.entries((config.on ?? {}) as Config),
    ...Object.entries((config.after ?? {}) as Config).map(
      ([delay, one]) => [`after ${delay}`, one] as const,
    ),
    ...[config, ...invocations].flatMap((holder) =>
      Object.entries(holder).filter(([key]) => misplacedInOn.has(key)),
    ),
  ];
  const unknownIn = (kind: keyof typeof knownKeys, written: Config, place: string) => {
    const known = [...knownKeys[kind].split(' '), 'description', 'meta'];
    return Object.keys(written)
      .filter((key) => !known.includes(key) && written[key] !== undefined)
      .map((key) => {
        const now = replacementOf(kind === 'machine' ? 'state' : kind, key, written[key]);
        // The key `internal` of XState 4 only gets a note: `internal: true` keeps a transition from
        // entering its state again, which is the default in XState 5.
        const severity = now !== undefined || key === 'internal' ? 'note' : 'warning';
        const ignores = `XState ignores the key "${key}" of ${place}`;
        return {
          ...about('ignoredOption', severity, state),
          names: [key],
          detail:
            now === undefined
              ? ignores
              : `${ignores}: it is from XState 4, and XState 5 has ${now}`,
        };
      });
  };
  return [
    ...unknownIn(node.parent === undefined ? 'machine' : 'state', config, state),
    ...invocations.flatMap((one) => unknownIn('invoke', one, `the invoke in ${state}`)),
    ...transitions.flatMap(([event, written]) =>
      recordsIn(written).flatMap((one) => unknownIn('transition', one, `${event} in ${state}`)),
    ),
  ];
}

/**
 * The objects in a value of the configuration, which may be one object, a list, or just the name of
 * a target.
 */
function recordsIn(value: unknown): readonly Config[] {
  return [value].flat().filter((one): one is Config => typeof one === 'object' && one !== null);
}

function misplacedHandlers(node: AnyStateNode): readonly MachineFinding[] {
  const state = stateName(node);
  return [...misplacedInOn]
    .filter(([key]) => node.transitions.has(key))
    .map(([key, meaning]) => ({
      ...about('ignoredOption', 'warning', state),
      names: [key],
      detail: `"${key}" inside "on" of ${state} is an ordinary event, not ${meaning}`,
    }));
}

function stoppedActors(node: AnyStateNode): readonly MachineFinding[] {
  if (!isLeftAtOnce(node)) return [];
  const state = stateName(node);
  return node.invoke.map((invoked) => ({
    ...about('ignoredOption', 'warning', state),
    names: ['invoke'],
    detail: `${state} is a final state, so its actor (${nameOfInvoke(invoked, node)}) is stopped before it can answer`,
  }));
}
