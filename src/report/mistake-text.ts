import { exactDurationText } from '../protocol/clock-time.ts';
import type { Model } from '../protocol/model.ts';
import { isSameData } from '../protocol/plain-data.ts';
import { isObject } from '../protocol/records.ts';
import { stateText } from '../engine/statechart/chart.ts';
import { eventText, type Action, type EventData } from '../engine/system/action.ts';
import type { Conduct, Mistake } from '../traces/simulation/mistake.ts';
import { lookTexts } from './reasons.ts';
import { briefActionSentence, stateLabel } from './step-words.ts';
import { counted, onOneLine } from './text-layout.ts';
import { changesInside, fittedValueText, unquoted, valueText } from './value-text.ts';

/**
 * Options for describing a mistake, which is the first step in which a mutation departs from the
 * correct protocol.
 */
interface MistakeWording {
  /**
   * Whether to use the state names and data that pictures show, from the protocol's `looks`,
   * instead of the raw fields.
   */
  readonly isPictured?: boolean | undefined;
  /** Names only the first difference. */
  readonly isBrief?: boolean;
}

/** A mistake with its place and its {@link correctionText}, without a capital and a period. */
export function mistakeText(mistake: Mistake, model: Model, wording?: MistakeWording): string {
  return `${mistakeTitle(mistake)}: ${correctionText(mistake, model, wording)}`;
}

/** Where a mistake is: `mistake in step 5`. */
export function mistakeTitle({ kind, step }: Mistake): string {
  if (step === 0) return 'mistake at the start';
  return `mistake ${kind === 'omitted' ? 'after' : 'in'} step ${step}`;
}

/**
 * What should have happened instead of a mistake, without a period:
 * `a correct server1 would have commitIndex=0, not 1`.
 */
export function correctionText(
  mistake: Mistake,
  model: Model,
  { isPictured = false, isBrief = false }: MistakeWording = {},
): string {
  switch (mistake.kind) {
    case 'excluded':
      return excludedText(mistake);
    case 'impossible':
      return onOneLine(impossibleText(mistake.action));
    case 'omitted':
      return onOneLine(`the correct chart could go on: ${briefActionSentence(mistake.next)}`);
    case 'differs': {
      const { actual, correct } = mistake;
      const phrases = differencePhrases(actual, correct, model, isPictured).slice(
        0,
        isBrief ? 1 : undefined,
      );
      const rest = phrases.length - phrasesMax;
      const more = rest > 0 ? ` (and ${counted(rest, 'more difference')})` : '';
      const text = `a correct ${actual.process.id} would ${phrases.slice(0, phrasesMax).join('. It would ')}${more}`;
      return onOneLine(text);
    }
  }
}

/**
 * The maximum number of differences to name. Further differences mostly follow from the first ones.
 */
const phrasesMax = 3;

/** A value or message that is wider than this many columns is shortened in the middle. */
const valueWidthMax = 60;

function excludedText({ action, overtaken }: Extract<Mistake, { kind: 'excluded' }>): string {
  if (action.kind !== 'deliver' || overtaken === undefined) {
    return `the protocol isn't designed for this ${excludedNoun(action)}`;
  }
  const overtaking = `${action.from}'s ${action.message.type} overtakes its ${overtaken}`;
  return onOneLine(`${overtaking}, but the protocol needs FIFO order`);
}

function excludedNoun(action: Action): string {
  if ('amnesia' in action) return 'loss of durable data';
  if ('drift' in action) return 'drift of a clock';
  return nouns[action.kind] ?? action.kind;
}

/** The nouns for the kinds of actions whose own names would read badly in a sentence. */
const nouns: Partial<Record<Action['kind'], string>> = {
  deliver: 'delivery at this point',
  timeout: 'timeout at this point',
  tick: 'delay',
  drop: 'loss of a message',
  reorder: 'reordering',
  heal: 'repair',
};

function impossibleText(action: Action): string {
  if (!('process' in action)) return 'a correct process would have to act first';
  const subject = `a correct ${action.process}`;
  if (action.kind === 'timeout') return `${subject} wouldn't time out here`;
  if (action.kind === 'deliver')
    return `${subject} wouldn't act on this ${action.message.type} message`;
  if (action.kind === 'crash')
    return `${subject} writes and sends in another order, so no crash has this result`;
  return `${subject} wouldn't take this step here`;
}

/**
 * Phrases for how a step differs from the correct step. Timers and observations are only named if
 * nothing else differs.
 */
function differencePhrases(actual: Conduct, correct: Conduct, model: Model, isPictured: boolean) {
  const isMessage = (event: EventData) => 'to' in event;
  const data = dataPhrases(actual, correct, isPictured);
  const main = [
    ...statePhrases(actual, correct, isPictured),
    ...data.slice(0, 1),
    ...eventPhrases('send', actual.emitted.filter(isMessage), correct.emitted.filter(isMessage)),
    ...data.slice(1),
  ];
  if (main.length > 0) return main;
  return [
    ...timerPhrases(actual, correct, model),
    ...eventPhrases('observe', actual.emitted, correct.emitted),
  ];
}

function statePhrases(actual: Conduct, correct: Conduct, isPictured: boolean): readonly string[] {
  if (isSameData(actual.process.state, correct.process.state)) return [];
  const own = [actual, correct].map(({ process }) => stateText(process.state));
  const shown = [actual, correct].map(({ process, looks }) =>
    stateLabel(looks, process.id, process.state),
  );
  const [is, should] = isPictured && shown[0] !== shown[1] && !shown.includes('') ? shown : own;
  return [`be in the state ${should}, not ${is}`];
}

function dataPhrases(actual: Conduct, correct: Conduct, isPictured: boolean): readonly string[] {
  const { id, alive, context } = actual.process;
  const values = Object.entries(correct.process.context)
    .map(([path, after]) => ({ path, before: context[path], after }))
    .filter(({ before, after }) => !isSameData(before, after));
  const plain = values.filter(({ before, after }) => !isObject(before) && !isObject(after));
  const phrase = (should: string, is: string) =>
    `${alive ? 'have' : 'restart with'} ${should}${is && `, not ${is}`}`;
  const phrasesOf = (some: typeof values) =>
    some.map(({ path, before, after }) => {
      // The short forms can hide the difference, such as that between 1 and "1".
      const textOf = brief(before) === brief(after) ? JSON.stringify : brief;
      return phrase(`${path}=${textOf(after)}`, textOf(before));
    });
  const [is = [], should = []] = [actual, correct].map(({ looks }) => lookTexts(looks, id));
  const only = (lines: typeof is, others: typeof is) =>
    lines.filter((line) => !others.includes(line)).join(' and ');
  const nested = values.filter((value) => !plain.includes(value));
  // In a picture, omit the JSON of a list or record if the protocol's `looks` already show the
  // difference.
  if (isPictured && nested.length > 0 && only(should, is) !== '') {
    return plain.length > 0 ? phrasesOf(plain) : [phrase(only(should, is), only(is, should))];
  }
  const parts = nested.flatMap((value) => {
    const { path, before, after } = value;
    const isShort = (valueText(before) + valueText(after)).length <= valueWidthMax;
    const inside = isShort ? [] : (changesInside(before, after) ?? []);
    return inside.length === 0
      ? [value]
      : inside.map((one) => ({ ...one, path: `${path}.${one.path}` }));
  });
  return phrasesOf([...plain, ...parts]);
}

function brief(value: unknown): string {
  return fittedValueText(unquoted(valueText(value)), valueWidthMax, '...') || '""';
}

/**
 * Phrases for the extra and the missing events of a step. Each event shows only the fields that
 * distinguish it from others of its type.
 */
function eventPhrases(verb: string, extra: readonly EventData[], missing: readonly EventData[]) {
  const all = [...extra, ...missing];
  const textOf = (event: EventData) => {
    const alike = all.filter(({ type, to }) => type === event.type && to === event.to);
    const fields = differingFields(event, alike).slice(0, phrasesMax);
    return brief(eventText({ ...Object.fromEntries(fields), type: event.type }));
  };
  const receiversOf = (events: readonly EventData[]) =>
    [...new Set(events.map(({ to }) => to as string | undefined))].join(', ');
  const listOf = (events: readonly EventData[], hasReceivers: boolean) =>
    [...Map.groupBy(events, textOf)]
      .map(([text, same]) => {
        const { length } = same.filter(({ to }) => to === same[0]!.to);
        return `${text}${length > 1 ? ` ${length} times` : ''}${hasReceivers ? ` to ${receiversOf(same)}` : ''}`;
      })
      .join(' and then ');
  const isTelling =
    receiversOf(extra) !== receiversOf(missing) || listOf(extra, false) === listOf(missing, false);
  const [is, should] = [extra, missing].map((some) => listOf(some, verb === 'send' && isTelling));
  if (should) return [`${verb} ${should}${is && ` instead of ${is}`}`];
  return is ? [`not ${verb} ${is}`] : [];
}

/**
 * The innermost fields in which a value differs from `others`, with their paths. For lists, the
 * length comes first.
 */
function differingFields(
  value: unknown,
  others: readonly unknown[],
  path = '',
): [string, unknown][] {
  if (others.every((other) => isSameData(other, value))) return [];
  const all = [value, ...others] as readonly Readonly<Record<string, unknown>>[];
  if (!all.every((one) => isObject(one))) return value === undefined ? [] : [[path, value]];
  const isResized = Array.isArray(value) && all.some(({ length }) => length !== value.length);
  return (isResized ? ['length'] : Object.keys(all[0]!)).flatMap((key) => {
    const [part, ...parts] = all.map((one) => one[key]);
    return differingFields(part, parts, path === '' ? key : `${path}.${key}`);
  });
}

function timerPhrases({ process: actual }: Conduct, { process: correct }: Conduct, model: Model) {
  const durationOf = (ticks: number) => exactDurationText(ticks * (model.time.tick ?? 1));
  return correct.timers.flatMap((name) => {
    if (!actual.timers.includes(name)) return `have the timer ${name} running`;
    const is = actual.ticks?.[name] ?? 0;
    const should = correct.ticks?.[name] ?? 0;
    return is === should
      ? []
      : `have ${durationOf(should)} left on the timer ${name}, not ${durationOf(is)}`;
  });
}
