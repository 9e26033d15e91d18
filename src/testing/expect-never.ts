import type { AnyStateMachine } from 'xstate';
import type { MachineNotes } from '../protocol/machine.ts';
import { propertiesFor } from '../protocol/property.ts';
import type { ProcessView } from '../protocol/view.ts';
import { traceHtml } from '../report/pictures/network/network-player.ts';
import { nodesOf, stateText, unnamed } from '../engine/statechart/chart.ts';
import { protocolOfMachine } from '../check/machine/protocol-of-machine.ts';
import { checkSync } from '../check/check.ts';
import { doubtsAbout } from '../check/doubts.ts';
import { machineEventText } from '../check/machine/finding-context.ts';
import type { MachineFinding } from '../check/machine/finding.ts';
import { eventTypesOf } from '../engine/functions/event-types.ts';
import { isUntried } from '../check/machine/findings.ts';
import { conditionText, doubtsOf, doubtText } from '../report/text/doubts.ts';
import { counted } from '../report/text-layout.ts';
import { CheckDeadline } from './check-deadline.ts';
import { shareText } from './share-text.ts';
import type { CheckOptions } from '../searches/options.ts';
import type { CheckResult } from '../check/result.ts';

/** What to assume about a machine, and how many of its states to try. */
export interface NeverOptions extends Omit<MachineNotes, 'name'>, Pick<CheckOptions, 'statesMax'> {}

/**
 * Fails the test if an XState machine can get into a state that it must never reach. The message
 * has a shortest list of events that lead there.
 *
 * It tries every event in every state, and generates the payloads that you don't declare. Unlike
 * `faultline check`, it can't fit them to your types, which are gone when a test runs. If the
 * machine has too many states, it tries every list of events up to a length. If it passes, it warns
 * on the console about what it generated or didn't reach.
 *
 * @param machine - A machine made by XState's `createMachine`. No protocol is needed.
 * @param isWrong - Whether a state is forbidden. It must depend on nothing but the state.
 * @returns The result of the check, for more assertions.
 * @throws Error if the machine gets there, or if that isn't known: a part of it can't be explored,
 *   no event left its initial state, or `isWrong` asks for a state that other payloads or a higher
 *   limit may reach, or the test has too little time. FaultlineError like `checkSync`.
 *
 * @example
 * const cart = createMachine({
 *   context: { items: 0 },
 *   on: {
 *     add: {
 *       guard: ({ context }) => context.items < 3,
 *       actions: assign({ items: ({ context }) => context.items + 1 }),
 *     },
 *   },
 * });
 * it('never holds more than three items', () => {
 *   expectNever(cart, ({ context }) => context.items > 3);
 * });
 */
export function expectNever<Machine extends AnyStateMachine>(
  machine: Machine,
  isWrong: (state: ProcessView<Machine>) => boolean,
  { statesMax, ...notes }: NeverOptions = {},
): CheckResult {
  const deadline = new CheckDeadline();
  const protocol = protocolOfMachine(machine, notes);
  const { invariant } = propertiesFor();
  const asked = { states: new Set<string>(), tags: new Set<string>() };
  const never = invariant(
    'the machine never gets there',
    ({ processes }) =>
      !isWrong(recordingQueries(processes[0] as unknown as ProcessView<Machine>, asked)),
  );
  const result = checkSync(
    { ...protocol, properties: { never } },
    deadline.limiting({ statesMax }),
  );
  const name = machine.id === unnamed ? 'The machine' : `The machine "${machine.id}"`;
  const property = result.properties[0]!;
  const { trace } = property;
  const { guessedTypes, chart } = protocol.machine!;
  const given = (notes.events ?? []).map(({ type }) => type);
  const guessed = guessedTypes.filter((type) => !given.includes(type));
  if (trace !== undefined) {
    const isSent = (type: string) =>
      trace.steps.some(({ action }) => 'event' in action && action.event.type === type);
    const events = trace.steps.map(({ action }) => machineEventText(action));
    const way =
      events.length === 0
        ? 'It starts there.'
        : `These events lead there:\n  ${events.join(' → ')}`;
    const page = () => traceHtml(trace, { spec: protocol.id, property });
    const lines = [
      way,
      ...generatedValueTexts(result),
      ...guessedTexts(guessed.filter(isSent)),
      shareText(protocol.id, page),
    ];
    throw failure(`${name} gets into such a state. ${lines.join('\n')}`);
  }
  if (result.ending === 'interrupted') {
    const open = `${name} may get into such a state after its first ${counted(result.distinctStates, 'state')}.`;
    throw failure([open, ...deadline.explainTimeout(result)].join(' '));
  }
  const tagged = nodesOf(machine).filter(({ tags }) => tags.some((tag) => asked.tags.has(tag)));
  const doubt = unansweredText(result, [
    ...asked.states,
    ...tagged.map(({ path }) => path.join('.')),
  ]);
  if (doubt !== undefined) throw failure(`${name} may get into such a state: ${doubt}`);
  // A wildcard needs no warning once the test passes events for it.
  const open = eventTypesOf(
    chart,
    given.filter((type) => !chart.events.includes(type)),
  ).guessed;
  const gaps = [...gapTexts(result), ...guessedTexts(open)];
  const where = result.ending === 'statesMax' ? ' as far as it was searched' : '';
  if (gaps.length > 0)
    console.warn([`${name} didn't get into such a state${where}, but:`, ...gaps].join('\n  '));
  return result;
}

/** Wraps a state so that the arguments of its `matches` and `hasTag` are recorded in `asked`. */
function recordingQueries<Machine extends AnyStateMachine>(
  state: ProcessView<Machine>,
  asked: { readonly states: Set<string>; readonly tags: Set<string> },
): ProcessView<Machine> {
  const matches: typeof state.matches = (value) => {
    for (const path of stateText(value).split(', ')) asked.states.add(path);
    return state.matches(value);
  };
  const hasTag: typeof state.hasTag = (tag) => {
    asked.tags.add(String(tag));
    return state.hasTag(tag);
  };
  // The other fields are getters, which must be called only if the test reads them.
  return Object.create(Object.getPrototypeOf(state) as object, {
    ...Object.getOwnPropertyDescriptors(state),
    ...Object.getOwnPropertyDescriptors({ matches, hasTag }),
  }) as ProcessView<Machine>;
}

/**
 * Why a search without a violation doesn't answer the question, with a fix. Undefined if it does.
 *
 * @param asked - The paths of the states that the test asks for.
 */
function unansweredText(result: CheckResult, asked: readonly string[]): string | undefined {
  const { findings = [] } = result.machine ?? {};
  const open = findings.find(({ kind }) => kind === 'notExplored');
  if (open !== undefined) {
    const { names, state, detail, fix } = open;
    return `${names.join()} in ${state} was not explored, because it ${detail}.\nFix: ${fix}`;
  }
  const unreached = findings.filter(({ kind }) => kind === 'notReached');
  const missed = unreached.find(({ state }) =>
    asked.some((path) => `${path}.`.startsWith(`${state}.`)),
  );
  if (missed !== undefined) return `${unreachedText(missed)}\nFix: ${fixOf(result, missed)}`;
  if (!isUntried(result)) return undefined;
  return `nothing was checked, because no event left its initial state.\nFix: ${fixOf(result, unreached[0])}`;
}

function unreachedText({ state, detail }: MachineFinding): string {
  return `${state} was not reached ${detail}.`;
}

function fixOf({ ending, machine }: CheckResult, unreached: MachineFinding | undefined): string {
  if (ending === 'statesMax') return 'raise the option "statesMax".';
  const notes = JSON.stringify(unreached?.line ?? machine?.assumed ?? {});
  return notes === '{}'
    ? (unreached?.fix ?? 'see what `faultline check` says about the machine.')
    : `pass ${notes} as the options, with the values that occur in your program.`;
}

/**
 * Warnings about what a search without a violation has skipped, such as states that it never
 * reached.
 */
function gapTexts(result: CheckResult): readonly string[] {
  const { machine, ending, distinctStates } = result;
  const lines = (machine?.findings ?? []).flatMap((finding) => {
    const { kind, severity, state, names, detail } = finding;
    if (kind === 'notReached') return unreachedText(finding);
    if (kind === 'neverTaken' && severity === 'note')
      return `${names.join()} was never taken ${detail}.`;
    const fails = kind === 'throws' || kind === 'mayThrow' || kind === 'loops';
    return fails
      ? `Nothing was tried after ${names.join()} in ${state}, which fails: ${detail}`
      : [];
  });
  const cut = `Only its first ${counted(distinctStates, 'state')} were visited. The option "statesMax" sets this limit.`;
  const doubts = doubtsAbout(result);
  const condition = conditionText({ verdict: 'holds', doubts });
  return [
    ...(ending === 'statesMax' ? [cut] : []),
    ...lines,
    ...generatedValueTexts(result),
    ...doubtsOf({ doubts }, 'constant sources').map(doubtText),
    ...(condition === '' ? [] : [`It never does${condition}.`]),
  ];
}

/**
 * A warning that lists the generated payloads and inputs. They may lie outside the declared types,
 * or miss members of a union.
 */
function generatedValueTexts({ model }: CheckResult): readonly string[] {
  const { events = [], input, actors = {} } = model.protocol.machine!.assumed;
  const names = [
    ...new Set(events.filter((event) => Object.keys(event).length > 1).map(({ type }) => type)),
    ...(input === undefined ? [] : ['the input']),
    ...Object.keys(actors),
  ];
  if (names.length === 0) return [];
  return [
    `Values for ${names.join(', ')} were generated without reading your types. Pass your own as "events", "input" or "actors".`,
  ];
}

function guessedTexts(types: readonly string[]): readonly string[] {
  if (types.length === 0) return [];
  return [
    `For wildcards, the test guessed ${types.join(', ')} without reading your types. Add your own events with the option "events".`,
  ];
}

function failure(message: string): Error {
  const error = new Error(message);
  Error.captureStackTrace(error, expectNever);
  return error;
}
