import { notAskedIn } from '../../protocol/model.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { CheckResult } from '../../check/check.ts';
import { premisesOf } from '../../engine/verdict/property-kinds.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { counted, grouped, onOneLine, wrap, type TextOptions } from '../text-layout.ts';
import { auditText } from './audit-text.ts';
import { mergingText } from './machine-text.ts';
import { traceText, type TraceTextOptions } from './trace-text.ts';
import { horizonFor } from '../../engine/system/horizon.ts';

/** A reason to trust a verdict less than it sounds. */
export interface Doubt {
  readonly kind: keyof typeof doubtKinds;
  /** One or more sentences. */
  readonly text: string;
}

/** Each kind of doubt, in the order in which they are told. */
const doubtKinds = {
  /** A property or monitor may not have been able to fail, a role got no stimuli, or a chart misreads a reply. */
  vacuous: (result) => [
    ...(result.audited ?? []).map(auditText),
    ...premiseTexts(result),
    ...endlessWaitTexts(result),
    ...realDateTexts(result),
    ...betweenTicksTexts(result),
  ],
  /** The verdict doesn't rest on something that its reader takes for granted. */
  empty: emptyTexts,
  /** The verdict assumes something, or a mutation isn't caught. */
  condition: (result) => {
    const condition = conditionText(result);
    return condition === '' || result.verdict === 'violated' ? [] : [`It holds${condition}.`];
  },
  /** The search left out some behaviors. */
  unexplored: (result) => [
    ...lateTimeTexts(result),
    ...cutOffTexts(result.properties),
    ...failureTexts(result),
  ],
} satisfies Record<string, (result: CheckResult) => readonly string[]>;

/**
 * All that qualifies the verdict of a check. The command line, its JSON, the lab and `expectHolds` tell this one list.
 *
 * @param kinds - By default, all.
 */
export function doubtsAbout(
  result: CheckResult,
  kinds = Object.keys(doubtKinds) as readonly Doubt['kind'][],
): readonly Doubt[] {
  return kinds.flatMap((kind) =>
    [...new Set(doubtKinds[kind](result))].map((text) => ({ kind, text: onOneLine(text) })),
  );
}

/** Some doubts as lines of a report. */
export function doubtLines(
  doubts: readonly Doubt[],
  { columns, palette }: Pick<TextOptions, 'columns' | 'palette'>,
): readonly string[] {
  return doubts.flatMap(({ text }) => wrap(text, columns).map(palette.warn));
}

/**
 * Ends the sentence of a verdict. If that verdict may be vacuous, the same sentence says why.
 *
 * @param verdict - Without a period: `Holds in bounds`.
 */
export function withVacuityText(verdict: string, result: CheckResult | undefined): string {
  const texts =
    result === undefined ? [] : doubtsAbout(result, ['vacuous']).map(({ text }) => text);
  if (texts.length === 0 || !verdict.startsWith('Holds'))
    return [`${verdict}.`, ...texts].join(' ');
  return `${verdict}, but ${texts.join(' ').replace(/^The/, 'the')}`;
}

function premiseTexts(result: CheckResult): readonly string[] {
  const { properties, model, isExplored, ending } = result;
  const held = properties.filter(
    ({ name, kind, verdict }) =>
      verdict.startsWith('holds') &&
      !showsWitness(kind) &&
      model.properties[name] !== undefined &&
      premisesOf(model.properties[name]).length > 0,
  );
  // Coverage takes time.
  if (held.length === 0 || !isExplored || ending !== 'complete') return [];
  const never = result.coverage.items.filter((one) => one.kind === 'premise' && !one.exercised);
  const names = held
    .flatMap(({ name }) => premisesOf(model.properties[name]!).map(({ part }) => name + part))
    .filter((name) => never.some((one) => one.name === name));
  return names.map((name) => `The premise of ${name} is never true, so it holds vacuously.`);
}

function emptyTexts(result: CheckResult): readonly string[] {
  const { model, properties, endStates, isExplored, distinctStates, generatedStates } = result;
  if (model.protocol.machine !== undefined) return [];
  if (properties.length === 0) {
    const which = notAskedIn(model).length === 0 ? '' : ' for these parameters';
    return [`Nothing was checked: there are no properties${which}.`];
  }
  const isStill = isExplored && generatedStates === distinctStates && result.depth === 1;
  const named = (which: (property: PropertyResult) => boolean) =>
    onOneLine(
      properties
        .filter(which)
        .map(({ name }) => name)
        .join(', '),
    );
  const isHeld = ({ verdict }: PropertyResult) => verdict.startsWith('holds');
  const kept =
    model.mutation === undefined
      ? named((property) => property.expected === 'violated' && isHeld(property))
      : '';
  const endless =
    isExplored && endStates === 0
      ? named((property) => hasTrait(property, 'readsDeadlocks') && isHeld(property))
      : '';
  return [
    ...(isStill && result.frontier === 0 ? ['No step is possible: nothing ever happens.'] : []),
    ...(kept === '' ? [] : [`A violation was expected and did not happen: ${kept}.`]),
    ...(endless === ''
      ? []
      : [`The protocol never stops, so there was no final state to check: ${endless}.`]),
  ];
}

/** The property that has to catch the mutation of a check, and doesn't. */
export function missedBy({ properties, model }: CheckResult): PropertyResult | undefined {
  const { mutation, protocol } = model;
  const target = mutation === undefined ? undefined : protocol.mutations[mutation]?.violates;
  return properties.find(({ name, verdict }) => name === target && verdict !== 'violated');
}

/** What qualifies a verdict: a mutation that is not caught, and what was assumed. Empty if nothing does. @internal */
export function conditionText(result: CheckResult, verdict = result.verdict): string {
  const { assumed } = result;
  const missed = missedBy(result) === undefined ? '' : ': the mutation is not caught';
  const merging = mergingText(result);
  const conditions = [
    ...(assumed.length === 0 ? [] : [`these do nothing to the protocol: ${assumed.join(', ')}`]),
    ...(merging === undefined ? [] : [merging]),
  ];
  const isUsed = verdict.startsWith('holds') && conditions.length > 0;
  return isUsed ? `${missed}${onOneLine(`, if ${conditions.join('; and if ')}`)}` : missed;
}

/** A wait that is too long to end within the horizon, so that nothing after it was checked. */
function endlessWaitTexts({ model, waits, verdict }: CheckResult): readonly string[] {
  const { horizon = Infinity, tick = 1 } = model.time;
  const wait = waits?.longest;
  if (wait === undefined || wait.ticks < horizon || verdict === 'violated') return [];
  const ticks = Math.ceil(wait.ticks);
  const fix =
    ticks > manyTicks
      ? `If that duration is right, make the ticks longer than ${tick} ms, with time.tick`
      : `Set time.horizon or --horizon to ${horizonFor(model, ticks)}`;
  const subject = wait.what.replace(/^the/, 'The');
  return [
    `${subject} waits for ${counted(ticks, 'tick')}, so nothing after that was checked. ${fix}.`,
  ];
}

/** With a longer wait, longer ticks are the likely fix. */
const manyTicks = 500;

function realDateTexts({ waits }: CheckResult): readonly string[] {
  if (waits?.realDate === undefined) return [];
  const subject = waits.realDate.what.replace(/^the/, 'The');
  return [
    `${subject} is a real date, which the clocks of a check never reach. Call Date.now() in a step, as in context: () => ({ since: Date.now() }).`,
  ];
}

function betweenTicksTexts({ model, waits, verdict }: CheckResult): readonly string[] {
  if (waits?.between === undefined || verdict === 'violated') return [];
  const subject = waits.between.what.replace(/^the/, 'The');
  return [
    `${subject} lies between two ticks of ${model.time.tick ?? 1} ms, where nothing is checked. Let time.tick divide all durations.`,
  ];
}

function lateTimeTexts(result: CheckResult): readonly string[] {
  const { horizon = Infinity } = result.model.time;
  const latest = result.waits?.latest;
  if (latest === undefined || latest.ticks <= horizon || result.verdict === 'violated') return [];
  if (endlessWaitTexts(result).length > 0) return [];
  const subject = latest.what.replace(/^the/, 'The');
  return [
    `${subject} lies up to ${counted(latest.ticks - horizon, 'tick')} beyond the horizon if it is set late. Those behaviors end before it comes.`,
  ];
}

function failureTexts({ unfailing }: CheckResult): readonly string[] {
  if (unfailing.length === 0) return [];
  return [
    `Not explored: failures of ${unfailing.join(', ')}, because there is no onError. Declare an error in the role's actors to see what they do.`,
  ];
}

function cutOffTexts(properties: readonly PropertyResult[]): readonly string[] {
  const cut = properties.filter(({ cutOff }) => cutOff !== undefined);
  if (cut.length === 0) return [];
  const names = cut.map(({ name }) => name).join(', ');
  return [
    `The bounds cut off behaviors that were still waiting for the goal of ${names}, so a livelock isn't ruled out.`,
    ...cut.flatMap(({ name, cutOff: { trace, stepsToBounds } = {} }) => {
      if (trace === undefined) return [];
      const { length } = trace.steps;
      const when = length === 0 ? 'From the start' : `After ${counted(length, 'step')}`;
      return `${when}, the goal of ${name} can no longer be reached within the bounds.${distanceText(stepsToBounds)}`;
    }),
  ];
}

/** Helps to tell a livelock from a correct protocol that has used up its bounds, which also ends in such a state. */
function distanceText(stepsToBounds: number | undefined): string {
  if (stepsToBounds === undefined) return '';
  const distance =
    stepsToBounds === 1
      ? 'The next step can leave them, so they may just be used up.'
      : `They are still ${grouped(stepsToBounds)} steps away.`;
  return ` ${distance} If larger bounds don't make this path longer, suspect a livelock.`;
}

/** The property whose goal gets out of reach in the fewest steps, if that takes any. */
export function shortestTrap(properties: readonly PropertyResult[]): PropertyResult | undefined {
  const stepsOf = ({ cutOff }: PropertyResult) => cutOff?.trace?.steps.length ?? 0;
  return properties
    .filter((property) => stepsOf(property) > 0)
    .sort((one, other) => stepsOf(one) - stepsOf(other))[0];
}

/** The path after which the goal of a liveness property can't be reached within the bounds. No lines without one. */
export function trapLines(
  { name, cutOff }: PropertyResult,
  options: Omit<TraceTextOptions, 'property'>,
): readonly string[] {
  if (cutOff?.trace === undefined || cutOff.trace.steps.length === 0) return [];
  const title = onOneLine(`How the goal of ${name} gets out of reach:`);
  return [
    ...wrap(title, options.columns).map(options.palette.strong),
    traceText(cutOff.trace, options),
  ];
}
