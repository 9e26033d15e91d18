import type { LookCells, LookValue } from '../protocol/looks.ts';
import type { Model } from '../protocol/model.ts';
import { isSameData } from '../protocol/plain-data.ts';
import { isObject, isRecord } from '../protocol/records.ts';
import { withPrimitives } from '../protocol/valid-look.ts';
import type { KeyPath } from '../engine/audit/recorder.ts';
import { stimulusText } from '../engine/system/action.ts';
import type { TraceExplanation } from '../traces/simulation/explain-trace.ts';
import type { StateLooks, TakenStep } from '../traces/simulation/step.ts';
import { onOneLine } from './text-layout.ts';
import type { ChangedValue } from './value-text.ts';

/**
 * The parts of a trace that explain its verdict, and the protocol's own words for them. Every
 * format shows these first.
 */
export interface Reasons {
  /** False for a trace that neither violates nor witnesses a property. */
  readonly hasProperty: boolean;
  /**
   * If the trace ends with one iteration of a livelock, the number of steps before that iteration.
   */
  readonly roundStart: number | undefined;
  /** Whether the first mistake of a mutation is among the steps from one number to another. */
  readonly hasMistake: (from: number, until?: number) => boolean;
  /**
   * The paths that the property read inside a key of a context. An empty path is the whole value.
   * None if it didn't read the key.
   */
  readonly pathsIn: (owner: string, key: string) => readonly KeyPath[];
  /**
   * The observations that a step passes to the monitors that the property has read, such as
   * `observes applied(index=7)`. Step 0 is the start.
   */
  readonly observedIn: (step: number) => readonly string[];
  /** Whether the property read neither the chart state of a process nor any message. */
  readonly readsOnlyDataOf: (process: string) => boolean;
  /**
   * The lines of data that a step changes in the drawing of its process. See {@link lookChanges}.
   */
  readonly lookChangesIn: (step: TakenStep) => readonly string[];
  /**
   * The name that pictures show for the state of a process after a step, if the protocol's `looks`
   * declare one.
   */
  readonly lookStateOf: (process: string, step: number) => string | undefined;
  /**
   * If the trace is a run that the protocol declares with scenes, the sentence of the scene that
   * begins at this step.
   */
  readonly sceneAt: (step: number) => string | undefined;
  /**
   * The short names that the protocol's `looks` declare for lists and records, keyed by the JSON of
   * the value.
   */
  readonly words: ReadonlyMap<string, string>;
}

/**
 * The maximum number of observations to show for one step. A step of a program can have thousands.
 */
const observationsMax = 40;

/** Prepares the explanation of a trace for questions about single steps. */
export function reasonsOf(explanation: TraceExplanation = {}): Reasons {
  const { reads = [], paths = [], observations = [], stateLooks = [], mistake } = explanation;
  const observed = Map.groupBy(observations, ({ step }) => step);
  const parents = new Set(
    paths.flatMap((path) => path.map((_, at) => path.slice(0, at).join('\n'))),
  );
  const innermost = Map.groupBy(
    paths.filter((path) => !parents.has(path.join('\n'))),
    (path) => path.slice(0, 3).join('\n'),
  );
  return {
    hasProperty: (explanation.paths ?? explanation.roundStart) !== undefined,
    roundStart: explanation.roundStart,
    hasMistake: (from, until = from) =>
      mistake !== undefined && from <= mistake.step && mistake.step <= until,
    pathsIn: (owner, key) => {
      const inside = innermost.get([owner, 'context', key].join('\n'));
      if (inside !== undefined) return inside.map((path) => path.slice(3));
      const isRead = reads.some(
        ({ kind, of, name = key }) => kind === 'context' && of === owner && name === key,
      );
      return isRead ? [[]] : [];
    },
    observedIn: (step) => {
      const all = observed.get(step) ?? [];
      const texts = all
        .slice(-observationsMax)
        .map(({ event: { from, ...event }, conflictsWith }) => {
          const mark =
            conflictsWith === undefined ? '' : `conflicts with ${placeText(conflictsWith, step)}: `;
          return `${mark}${step === 0 ? `${String(from)} ` : ''}observes ${stimulusText(event)}`;
        });
      return all.length > texts.length
        ? [`${all.length} observations, ending with:`, ...texts]
        : texts;
    },
    lookChangesIn: (step) =>
      stateLooks.length === 0
        ? []
        : lookChanges(step, stateLooks[step.depth - 1]!, stateLooks[step.depth]!),
    lookStateOf: (process, step) =>
      stateLooks[step]?.processes[process]?.state ?? stateLooks[step]?.stateNames?.[process],
    sceneAt: (step) => explanation.told?.scenes.find(({ from }) => from === step)?.says,
    readsOnlyDataOf: (process) =>
      !reads.some(({ kind }) => kind === 'messages') &&
      paths.every(([of, field]) => of !== process || ['context', 'id', 'role'].includes(field!)),
    words: wordsIn(stateLooks),
  };
}

function placeText(other: number, step: number): string {
  if (other === 0) return 'the start';
  return other === step ? 'this step' : `step ${other}`;
}

/**
 * Collects the short names (`words`) that the protocol's `looks` declare for lists and records.
 * Empty values are left out because they are ambiguous, and so are values whose word changes along
 * the trace.
 */
function wordsIn(stateLooks: readonly StateLooks[]): Reasons['words'] {
  const words = stateLooks
    .flatMap(({ processes }) => Object.values(processes))
    .flatMap((look) => Object.entries(look.words ?? {}))
    .filter(([usual]) => /^(?:\[.+\]|\{.+\})$/.test(usual));
  const lasting = new Map(words);
  for (const [usual, own] of words) if (lasting.get(usual) !== own) lasting.delete(usual);
  return lasting;
}

/** The changes of a step in the memories of monitors, as far as the property read them. */
export function memoryChanges({ before, state }: TakenStep, { pathsIn }: Reasons) {
  return (state.monitors ?? []).flatMap(({ id, context }, index) => {
    const earlier = before.state.monitors![index]!.context;
    if (!isRecord(context) || !isRecord(earlier)) return [];
    return Object.entries(context)
      .filter(([key, after]) => pathsIn(id, key).length > 0 && !isSameData(earlier[key], after))
      .map(([path, after]) => ({
        monitor: id,
        value: { path, before: earlier[path], after } satisfies ChangedValue,
      }));
  });
}

/**
 * The lines of data that a step changes in the drawing of its process. After a restart, these are
 * all lines that survived the crash.
 */
export function lookChanges(
  { taken: { action } }: TakenStep,
  before: StateLooks,
  after: StateLooks,
): readonly string[] {
  if (!('process' in action)) return [];
  const known = action.kind === 'restart' ? [] : lookTexts(before, action.process);
  return lookTexts(after, action.process).filter((text) => !known.includes(text));
}

/**
 * Whether a report can show the data that pictures show (`looks`) instead of the raw context
 * fields. That data may be incomplete, so the protocol must also declare `sentences`.
 */
export function isNarrated({ protocol }: Model): boolean {
  return Object.keys(protocol.sentences).length > 0;
}

/**
 * Whether a text contains the JSON of a record or a path into a list. The protocol's `looks` show
 * such data more readably.
 */
export function isNested(text: string): boolean {
  return /\{|\.\d+\./.test(text);
}

/**
 * The data that pictures show for a process and for the shared resource, as texts such as `term 2`
 * or `log: a (1) ✓, b (2)`.
 */
export function lookTexts({ processes, resource }: StateLooks, process: string): readonly string[] {
  const { badge, cells, value } = withPrimitives(processes[process] ?? {});
  const lineText = (line: string | LookValue) => {
    if (typeof line === 'string') return line;
    const { text, note, isLost, by } = line;
    return noted(text, note ?? (isLost ? 'lost' : by && (processes[by]?.name ?? by)));
  };
  const linesOf = (lines: typeof value) => [lines ?? []].flat().map(lineText);
  const isApart = resource !== undefined && !Object.hasOwn(processes, resource.name);
  return [
    typeof badge === 'object' ? badge.text : (badge ?? ''),
    ...[cells ?? []].flat().map(cellsText),
    ...linesOf(value ?? (resource?.name === process ? resource.value : undefined)),
    ...(isApart ? linesOf(resource.value).map((text) => `${resource.name}: ${text}`) : []),
  ]
    .filter(Boolean)
    .map(onOneLine);
}

function cellsText({ kind, label = kind, items }: LookCells): string {
  if (kind === 'votes')
    return `${items.filter(({ isSettled }) => isSettled).length} of ${items.length} ${label}`;
  const texts = items.map(
    ({ text = '', note, isSettled }) =>
      noted(text, note) + (kind === 'log' && isSettled ? ' ✓' : ''),
  );
  return `${label}: ${texts.join(', ') || 'empty'}`;
}

function noted(text: string, note: string | undefined): string {
  return note ? `${text} (${note})` : text;
}

/**
 * Replaces the lists and records in a value by the short names that the protocol's `looks` declare
 * for them.
 */
export function wordedValue(value: unknown, reasons: Reasons): unknown {
  if (reasons.words.size === 0 || !isObject(value)) return value;
  return JSON.parse(
    JSON.stringify(value, (_, part: unknown) => reasons.words.get(JSON.stringify(part)) ?? part),
  );
}

/**
 * Replaces the JSON of lists and records in a text by the short names that the protocol's `looks`
 * declare. The words from {@link wordedValue} lose their quotes.
 */
export function wordedText(text: string, { words }: Reasons): string {
  return [...words].reduce(
    (said, [usual, own]) =>
      said.replaceAll(usual, () => own).replaceAll(JSON.stringify(own), () => own),
    text,
  );
}
