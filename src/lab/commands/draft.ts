import type { TraceFile } from '../../traces/files/trace-file.ts';
import { actionSentence } from '../../report/step-words.ts';
import { settingsFor } from '../../traces/files/link.ts';
import { lineOfProperty } from '../session/spec-text.ts';
import type { LineMessage } from '../state/code-editor.ts';
import type { DraftProblem } from '../session/served-specs.ts';
import { askServer } from '../state/own-file.ts';
import { problemOf } from '../state/page.ts';
import type { SpecEntry } from '../state/spec-files.ts';
import {
  unviolatedText,
  usualSearch,
  type CheckedModel,
  type CheckedProperty,
  type Checking,
} from '../state/worker-messages.ts';
import { startCheck } from './check.ts';

/** The text in the editor, which may differ from the saved file. */
export interface Draft {
  readonly text: string;
  /** The name of the file, without its folder. */
  readonly file: string;
  readonly entry: SpecEntry;
}

/** The result of checking a draft. */
export type DraftResult =
  | { readonly kind: 'checking' }
  | { readonly kind: 'good'; readonly says: string }
  /** The draft has no violation so far, but some states are unchecked. */
  | {
      readonly kind: 'open';
      readonly says: string;
      /** Whether a check without the draft's limits would reach more states. */
      readonly canContinue: boolean;
    }
  | {
      readonly kind: 'bad';
      readonly says: string;
      /** The lines at fault; none if they are in another file. */
      readonly messages: readonly LineMessage[];
      /** The counterexample to the first violated property. */
      readonly trace?: TraceFile | undefined;
    };

/** How far a draft is checked. */
export interface DraftLimits {
  readonly statesMax: number | undefined;
  readonly timeMaxMs: number;
}

/** A check while typing should take about a second. */
const whileTyping: DraftLimits = { statesMax: 10_000, timeMaxMs: 5000 };

/**
 * Compiles a draft, and checks its first size.
 *
 * @param tell - Receives the result, unless the check is stopped first.
 * @returns Stops the check.
 */
export function checkDraft(
  draft: Draft,
  tell: (result: DraftResult) => void,
  limits = whileTyping,
): () => void {
  let isOver = false;
  let stopWorker = () => {};
  const run = async (): Promise<DraftResult | undefined> => {
    const answer = await askServer('draft', { text: draft.text });
    if (isOver) return undefined;
    if ('problems' in answer) return problemAt(draft, answer.problems[0]);
    const entry = { ...draft.entry, module: answer.module };
    const options = { ...usualSearch, statesMax: limits.statesMax };
    const checking = await new Promise<Checking>((resolve) => {
      let limit: ReturnType<typeof setTimeout> | undefined;
      const subject = { entry, settings: settingsFor(entry.name, undefined) };
      stopWorker = startCheck(subject, { kind: 'check', options, isDraft: true }, (now) => {
        if (now.kind !== 'running') resolve(now);
        else if (limits.timeMaxMs < Infinity) limit ??= setTimeout(now.stop, limits.timeMaxMs);
      });
    });
    stopWorker();
    return resultOf(draft, checking, limits === whileTyping);
  };
  void run()
    .catch((error: unknown) => problemAt(draft, { says: problemOf(error) }))
    .then((result) => {
      if (!isOver && result !== undefined) tell(result);
    });
  return () => {
    isOver = true;
    stopWorker();
  };
}

async function resultOf(
  draft: Draft,
  checking: Checking,
  canContinue: boolean,
): Promise<DraftResult> {
  switch (checking.kind) {
    case 'done':
      return checkedResult(draft, checking.checked, canContinue);
    case 'failed': {
      const { problem: says, place } = checking;
      return problemAt(draft, { says, ...(place && (await askServer('place', place))) });
    }
    default:
      return {
        kind: 'open',
        canContinue,
        says: `Not checked yet: this takes more than ${whileTyping.timeMaxMs / 1000} seconds.`,
      };
  }
}

/** An error in the draft, or in a file that it imports. */
function problemAt(
  { file: own }: Draft,
  { says, file, line, column }: Partial<DraftProblem> = {},
): DraftResult {
  const text = says ?? 'The text cannot be compiled.';
  if (file === undefined || line === undefined) return { kind: 'bad', says: text, messages: [] };
  if (file !== own) return { kind: 'bad', says: `${file}:${line}: ${text}`, messages: [] };
  const message = { line, says: text, ...(column !== undefined && { column }) };
  return { kind: 'bad', says: text, messages: [message] };
}

function checkedResult({ text }: Draft, checked: CheckedModel, canContinue: boolean): DraftResult {
  const broken = checked.properties.filter(
    ({ verdict, expected }) => verdict === 'violated' && expected === 'holds',
  );
  if (broken.length === 0) {
    const says = unviolatedText(checked);
    if (checked.chosen !== undefined) return { kind: 'open', says, canContinue: false };
    if (checked.ending !== 'complete') return { kind: 'open', says, canContinue };
    return checked.verdict === 'unknown'
      ? { kind: 'open', says: `${says} Some properties are undecided.`, canContinue: false }
      : { kind: 'good', says };
  }
  return {
    kind: 'bad',
    says: `${broken.map(({ name }) => name).join(', ')} ${broken.length === 1 ? 'is' : 'are'} violated.`,
    trace: broken[0]?.trace,
    messages: broken.flatMap((property) => {
      const line = lineOfProperty(text, property.name);
      return line === undefined ? [] : [{ line, says: violationText(property) }];
    }),
  };
}

/** The number of steps of a counterexample that fit a message. */
const shownSteps = 12;

function violationText({ name, says, trace }: CheckedProperty): string {
  const steps = (trace?.steps ?? []).map((step, index) => `${index + 1}. ${actionSentence(step)}`);
  const left = steps.length - shownSteps;
  return [
    `${name} is violated: ${says}`,
    ...steps.slice(0, shownSteps),
    ...(left > 0 ? [`… and ${left} more steps`] : []),
  ].join('\n');
}
