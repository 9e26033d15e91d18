import { jsonData } from '../../protocol/plain-data.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { Effects } from '../../traces/simulation/step.ts';
import { valueText } from '../../report/value-text.ts';
import { effectTexts } from '../../report/step-description.ts';
import {
  actionSentence,
  briefActionSentence,
  eventOf,
  withCapital,
  withOtherEvent,
} from '../../report/step-words.ts';
import { stateText } from '../../engine/statechart/chart.ts';
import { eventText, type EventData } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { Lesson } from '../../traces/lessons/lesson.ts';
import type { Judgement } from '../../traces/simulation/stepper.ts';

/** The changes of a step, as phrases; empty if its sentence already says everything. */
export function effectsOf(step: Effects): readonly string[] {
  const texts = effectTexts(step);
  return texts.length === 0 && step.action.kind === 'deliver' ? ['ignored'] : texts;
}

/** A step and its changes, as a sentence. */
export function wholeSentence(step: Effects): string {
  const effects = effectsOf(step);
  const first = withCapital(actionSentence(step), step.action);
  return effects.length === 0 ? `${first}.` : `${first}: ${effects.join('; ')}.`;
}

/**
 * Short names for the actions of a state. Of a message or an event, a name has only the fields that
 * distinguish the action from others: `server2 receives requestVote(term=1) from server1`.
 */
export function shortNames(actions: readonly Effects[]): readonly string[] {
  const alike = new Map<string, EventData[]>();
  for (const step of actions) {
    const brief = briefActionSentence(step);
    alike.set(brief, [...(alike.get(brief) ?? []), eventOf(step.action) ?? { type: '' }]);
  }
  return actions.map((step) => {
    const brief = briefActionSentence(step);
    const own = eventOf(step.action);
    const others = alike.get(brief) ?? [];
    if (own === undefined || others.length < 2) return brief;
    const told: Record<string, unknown> & EventData = { type: own.type };
    let rivals = others;
    // Fields that are lists come first, because a reader recognizes a message by the entries that
    // it carries.
    const lists = Object.entries(own).filter(([, value]) => Array.isArray(value));
    for (const [name, value] of [...lists, ...Object.entries(own)]) {
      const same = rivals.filter((other) => toJson(other[name]) === toJson(value));
      if (same.length === rivals.length) continue;
      const values = carriedValues(value);
      told[name] = values.length === 0 ? value : values.join(' ');
      rivals = same;
    }
    if (step.says !== undefined) return `${brief}: ${differenceOf(step, told, rivals.length > 1)}`;
    return actionSentence({ action: withOtherEvent(step.action, told) });
  });
}

function toJson(value: unknown): string {
  return JSON.stringify(jsonData(value));
}

/**
 * The text that tells apart steps with the same sentence: the fields of their events, or else the
 * process that takes them.
 */
function differenceOf({ action }: Effects, told: EventData, areFieldsAlike: boolean): string {
  const sender = 'from' in action ? ` from ${action.from}` : '';
  const route = areFieldsAlike && 'process' in action ? `${sender} to ${action.process}` : '';
  return eventText(told) + route;
}

/** What repeats in an infinite run whose cycle begins after the step `start`. */
export function repeatedText(start: number, end: number): string {
  if (start === end) return `After step ${end}, nothing more happens.`;
  const isOne = start + 1 === end;
  return `${isOne ? `Step ${end} repeats` : `Steps ${start + 1} to ${end} repeat`} forever.`;
}

/** How to show the result of a property, never by color alone. */
export interface JudgementWords {
  readonly sign: '✓' | '✗' | '·' | '?';
  readonly tone: 'good' | 'bad' | 'quiet';
  readonly text: string;
}

/**
 * Describes the result of a property.
 *
 * @param judgement - Undefined if the spec throws an error.
 */
export function judgementWords(judgement: Judgement | undefined): JudgementWords {
  if (judgement === undefined) return { sign: '?', tone: 'quiet', text: 'unknown' };
  const { property, is } = judgement;
  const { kind } = property;
  if (is === 'not judged') {
    return { sign: '?', tone: 'quiet', text: 'needs the checker' };
  }
  if (is === 'no step') return { sign: '·', tone: 'quiet', text: 'no step to judge yet' };
  if (showsWitness(kind)) {
    return is
      ? { sign: '✓', tone: 'good', text: 'true here' }
      : { sign: '·', tone: 'quiet', text: 'not true here' };
  }
  if (is) return { sign: '✓', tone: 'good', text: 'holds here' };
  const text = hasTrait(property, 'readsDeadlocks') ? 'violated: deadlock' : 'violated here';
  return { sign: '✗', tone: 'bad', text };
}

/** The names of the kinds of properties. */
export const kindWords: Readonly<Record<Judgement['property']['kind'], string>> = {
  invariant: 'invariant',
  stepInvariant: 'step invariant',
  reachable: 'reachable',
  deadlockFree: 'deadlock freedom',
  refines: 'refinement',
  eventually: 'eventually',
  leadsTo: 'leads to',
  alwaysEventually: 'always eventually',
  eventuallyAlways: 'eventually always',
  alwaysReachable: 'always reachable',
  ltl: 'LTL',
};

/** The name shown in place of a process for values that are derived from the whole state. */
export const derived = 'derived';

/**
 * A value of a state, in words.
 *
 * @param path - The owner and the name: `server1 state` or `server1 term`. The owner may be a
 *   monitor or `derived`.
 * @param follows - The derived values, by name.
 * @returns undefined if the model has no such value.
 */
export function watchedValue(
  { processes, monitors = [] }: StateRecord,
  path: string,
  follows: Readonly<Record<string, unknown>> = {},
): string | undefined {
  const all = [...processes, ...monitors, { id: derived, state: undefined, context: follows }];
  const owner = all.find(({ id }) => path.startsWith(`${id} `));
  if (owner === undefined) return undefined;
  const key = path.slice(owner.id.length + 1);
  if (key === 'state' && owner.state !== undefined) return stateText(owner.state);
  const context = owner.context as Readonly<Record<string, unknown>> | undefined;
  return context !== undefined && Object.hasOwn(context, key) ? valueText(context[key]) : undefined;
}

/** The words of the glossary that lessons explain when they first use them. */
export const explainedWords = [
  ...['action', 'ballot', 'counterexample', 'enabled', 'fairness', 'fence', 'fencing token'],
  ...['in flight', 'invariant', 'lasso', 'lease', 'prepared', 'property', 'quorum', 'state'],
  ...['term', 'trace'],
] as const;

/** A piece of text; words from the glossary are separate pieces. */
interface Piece {
  readonly text: string;
  /** The word in the glossary; undefined for other text. */
  readonly word?: string;
}

const plurals: Readonly<Record<string, string>> = { property: 'properties', lasso: 'lassos' };
const forms = explainedWords.flatMap((word) =>
  [word, plurals[word] ?? `${word}s`].map((form) => [form, word] as const),
);
const words = new Map(forms);
const anyWord = new RegExp(`\\b(?:${[...words.keys()].join('|')})\\b`, 'gi');

/** Splits a text of a lesson at the glossary words that the lesson has not used before. */
export function withGlossaryWords(lesson: Lesson, text: string): readonly Piece[] {
  const known = new Set(textsBefore(lesson, text).flatMap(wordsIn));
  const pieces: Piece[] = [];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(anyWord)) {
    const word = words.get(found.toLowerCase()) as string;
    if (known.has(word)) continue;
    known.add(word);
    pieces.push({ text: text.slice(end, index) }, { text: found, word });
    end = index + found.length;
  }
  return [...pieces, { text: text.slice(end) }].filter((piece) => piece.text !== '');
}

function textsBefore({ stages }: Lesson, text: string): readonly string[] {
  const texts = stages.flatMap((stage) => {
    const parts = stage.kind === 'tell' ? stage.parts.map(({ say }) => say) : [];
    return [stage.say, ...parts, stage.because];
  });
  const index = texts.findIndex((one) => one.startsWith(text) || one.endsWith(text));
  return texts.slice(0, Math.max(0, index));
}

function wordsIn(text: string): readonly string[] {
  return [...text.matchAll(anyWord)].map(([found]) => words.get(found.toLowerCase()) as string);
}

/**
 * The texts in a list of records, such as the commands in the entries of a log. None for other
 * values.
 */
function carriedValues(field: unknown): readonly string[] {
  if (!Array.isArray(field)) return [];
  return field
    .flatMap((entry: unknown): unknown[] => (entry instanceof Object ? Object.values(entry) : []))
    .filter((value) => typeof value === 'string');
}
