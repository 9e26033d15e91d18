import { memoize } from '../../../base/maps.ts';
import { isSameData } from '../../../protocol/plain-data.ts';
import { partitionText } from '../../../engine/system/action.ts';
import { saysOf, type Trace } from '../../../engine/verdict/trace.ts';
import { showsWitness } from '../../../protocol/property-scopes.ts';
import { withPrimitives } from '../../../protocol/valid-look.ts';
import type { TraceExplanation, TraceProperty } from '../../../traces/simulation/explain-trace.ts';
import { endOf, stepsOf, type Step, type TakenStep } from '../../../traces/simulation/step.ts';
import { foldsOf, type Fold } from '../../idle-rounds.ts';
import { correctionText } from '../../mistake-text.ts';
import {
  isNarrated,
  isNested,
  lookTexts,
  reasonsOf,
  wordedText,
  type Reasons,
} from '../../reasons.ts';
import { describeStep, isReason, saysSame } from '../../step-description.ts';
import { actionSentence, briefActionSentence, withNames } from '../../step-words.ts';
import { capitalized, onOneLine } from '../../text-layout.ts';
import { readSentence } from '../../text/trace-text.ts';
import { unquoted } from '../../value-text.ts';
import { textWidth } from '../geometry.ts';
import { logOf } from '../network/log-grid.ts';
import { drawingOf } from '../network/process-look.ts';
import { measureLabel, movedBy, type Chip, type Remark } from './diagram.ts';
import { foldToPage, minorWeights, type Weight } from './folding.ts';
import {
  chipsHeight,
  chipsInRows,
  chipsOf,
  fitChip,
  logChips,
  wholeChips,
  type ChipText,
  type StepShapes,
} from './lanes.ts';

/** The measured texts of a diagram. */
export interface DiagramTexts {
  /** The distance between lanes. */
  readonly gap: number;
  readonly shapes: readonly StepShapes[];
  readonly folds: readonly Fold[];
  /** Lines for the heading. */
  readonly notes: readonly string[];
}

/** The room for the sentence of a step. */
export const captionLimits = { widthMax: 320, linesMax: 10 };

/**
 * The width that the lanes share. With the sentences, the picture then fits a column of 880 px at
 * nearly its full size.
 */
const lanesWidth = 540;

/**
 * Makes the texts of a diagram for readers who don't know the code. Each step has a sentence beside
 * the lanes, and the lanes have the names and data that the protocol's `looks` show. Timers are
 * left out, and minor steps are folded.
 */
export function illustratedTexts(
  trace: Trace,
  property: TraceProperty | undefined,
  given: TraceExplanation,
): DiagramTexts {
  const end = endOf(trace);
  const hasData = trace.start.processes.some(({ id }) => lookTexts(end.looks, id).length > 0);
  // A witness doesn't highlight the data that its goal read, which can be any field, such as a
  // counter. Only a violation has data to blame.
  const isGoal = hasData && isNarrated(end.model) && showsWitness(property?.kind);
  const explanation = isGoal ? { ...given, reads: [], paths: [], observations: [] } : given;
  const reasons = reasonsOf(explanation);
  const count = trace.start.processes.length;
  const names = thingsOf(end).map(({ name }) => textWidth(name, { size: 13, bold: true }));
  const gap = Math.ceil(Math.min(190, Math.max(96, lanesWidth / count, 18 + Math.max(...names))));
  const rows = stepsOf(trace).map((step) => {
    const remarks = remarksOn(
      step,
      explanation,
      step === end && !trace.cycle ? property : undefined,
    );
    return illustrateStep(step, { gap, reasons, remarks });
  });
  const read = readSentence(trace, property, explanation);
  const hasHarm = end.model.properties[property?.name ?? '']?.harm !== undefined;
  const isTold = hasData && isNarrated(end.model) && (isNested(read) || hasHarm);
  return {
    gap,
    shapes: rows,
    folds: foldToPage(trace, rows, foldsOf(trace, reasons)),
    notes: [isTold ? '' : withNames(read, end.looks), logNote(end)],
  };
}

const thingsOf = memoize((step: Step) => drawingOf(step).things);

/**
 * How to read the logs of a run. Empty if it has none.
 *
 * @param place - Where the picture has the note of an entry, such as its term.
 */
export function logNote({ path }: Step, place = 'on top'): string {
  const [owned] = path
    .flatMap(({ looks }) => Object.values(looks.processes))
    .flatMap((look) => [withPrimitives(look).cells ?? []].flat().map((log) => ({ look, log })))
    .filter(({ log }) => log.kind === 'log' && log.items.length > 0);
  if (owned === undefined) return '';
  const { look, log } = owned;
  const note = log.noteLabel === undefined ? '' : `, with its ${log.noteLabel} ${place}`;
  // The log of a group stands for the logs of all its replicas.
  const filled = look.group === undefined ? 'its process knows that it is' : 'it is';
  return `A box is a log entry${note}. It is filled if ${filled} committed.`;
}

/** A remark without a position. */
interface RemarkText {
  readonly kind: Remark['kind'];
  readonly text: string;
}

/** @param shown - The property, if this step violates or witnesses it. */
function remarksOn(
  { model, depth, looks, before }: TakenStep,
  { mistake }: TraceExplanation,
  shown: TraceProperty | undefined,
): readonly RemarkText[] {
  const [known = [], harms = []] = [before.looks, looks].map(({ processes, resource }) =>
    [...Object.values(processes), resource].flatMap((look) => look?.harm ?? []).filter(Boolean),
  );
  const declared = shown && !showsWitness(shown.kind) && model.properties[shown.name]?.harm;
  const harm = harms.find((one) => !known.includes(one)) ?? declared;
  const correction =
    mistake?.step === depth && correctionText(mistake, model, { isPictured: true });
  return [
    ...(correction
      ? [{ kind: 'mistake' as const, text: `Mistake: ${withNames(correction, looks)}.` }]
      : []),
    ...(harm ? [{ kind: 'harm' as const, text: `Damage: ${withNames(harm, looks)}.` }] : []),
  ];
}

interface StepSetting {
  readonly gap: number;
  readonly reasons: Reasons;
  readonly remarks: readonly RemarkText[];
}

function illustrateStep(
  step: TakenStep,
  { gap, reasons, remarks }: StepSetting,
): StepShapes & { readonly weight: Weight } {
  const { action } = step.taken;
  const sentence = unquoted(wordedText(sentenceOf(step), reasons));
  const outcomes = outcomesOf(step);
  const says = withNames(onOneLine([sentence, ...outcomes].join('. ')), step.looks);
  const effects = chipsOf(describeStep(step, { detail: 'chips', reasons }).effects).filter(
    // Omit the monitor's new state if another remark on this step already explains it.
    ({ kind }) =>
      kind !== 'monitor' ||
      (outcomes.length === 0 && !remarks.some((remark) => remark.kind === 'harm')),
  );
  const texts =
    'process' in action
      ? processChips(step, action.process, effects)
      : effects.filter(({ kind }) => kind === 'monitor');
  const chips = chipsInRows(
    texts.flatMap((text) => wholeChips({ ...text, full: withNames(text.full, step.looks) }, gap)),
    1.6 * gap,
  );
  const logs = movedBy(changedLogs(step, gap), { x: 0, y: chipsHeight(chips) });
  const isMajor =
    remarks.length + logs.length + outcomes.length > 0 ||
    texts.some((text) => isReason(text) || text.kind === 'monitor') ||
    hasNewData(step);
  return {
    says,
    label: measureLabel(says, captionLimits),
    chips: [...chips, ...logs],
    remarks: remarks.map(({ kind, text }) => ({
      kind,
      label: measureLabel(text, { ...captionLimits, bold: true }),
    })),
    weight: isMajor
      ? 'major'
      : (minorWeights.findLast((one) => texts.some(({ kind }) => kind === one)) ?? 'none'),
  };
}

/**
 * The sentence for a step. A lost or duplicated message is named without its fields if the protocol
 * has a sentence for it.
 */
function sentenceOf({ model, taken }: TakenStep): string {
  const { action } = taken;
  const isWorded = 'from' in action && saysOf(model, { ...action, kind: 'deliver' });
  const sentence = isWorded ? briefActionSentence(taken) : actionSentence(taken);
  return action.kind === 'partition' ? `the network splits: ${partitionText(action)}` : sentence;
}

/**
 * Sentences for the outcomes of a step that its picture shows: a refused message, a majority, and a
 * missed deadline.
 */
function outcomesOf(step: TakenStep): readonly string[] {
  const {
    taken: { action },
    looks,
    before,
  } = step;
  const overslept = thingsOf(step).filter(
    ({ isFrozen, bar }, at) => isFrozen && bar?.left === 0 && thingsOf(before)[at]?.bar?.left !== 0,
  );
  const refusal = action.kind === 'deliver' ? looks.processes[action.process]?.refusal : undefined;
  const [known = [], labels = []] = [before.looks, looks].map(({ processes }) =>
    Object.values(processes).flatMap(({ loops = [], badge }) =>
      loops.flatMap(({ label, isDotted }) => (isDotted || label === badge ? [] : label)),
    ),
  );
  return [
    ...(refusal ? [`Refused: ${refusal}`] : []),
    ...labels.filter((label) => !known.includes(label)).map(capitalized),
    ...overslept.map(
      ({ id, bar }) =>
        `The ${bar!.label} of ${id} runs out, but ${id} is frozen and doesn't notice`,
    ),
  ];
}

/**
 * Whether a step changes a value or a fill in the drawing of any process, such as a decision or a
 * leader's crown.
 */
function hasNewData({ looks, before }: TakenStep): boolean {
  const [earlier, later] = [before.looks, looks].map(({ processes, resource }) =>
    JSON.stringify([resource?.value, Object.values(processes).map((one) => [one.value, one.fill])]),
  );
  return earlier !== later;
}

/**
 * The chips, small boxes on a lane, for the new state and data of a process. They include the
 * values that explain the verdict, unless the protocol's `looks` already show them.
 */
function processChips(step: TakenStep, id: string, effects: readonly ChipText[]) {
  const { kind: actionKind } = step.taken.action;
  const [before, after] = [step.before, step].map((one) =>
    thingsOf(one).find((thing) => thing.id === id)!,
  );
  const { state, badge, cells } = after!;
  const repeated = [badge?.text, ...cells.map(({ label }) => label)];
  const isNew = actionKind !== 'crash' && state !== before!.state && state !== '';
  const hasData =
    isNarrated(step.model) &&
    [step.before, step].some(({ looks }) => lookTexts(looks, id).length > 0);
  const isTold = hasData && (hasNewData(step) || !isSameData(logOf(before!), logOf(after!)));
  const causes = effects.filter(({ kind, full }) => {
    if (kind === 'memory') return !hasData;
    if (kind === 'observation') return !isTold && !(hasData && isNested(full));
    return kind === 'read' && !(isTold && isNested(full)) && !(isNew && saysSame(full, state));
  });
  // After a restart, show all data that has survived the crash. After a change of state, repeat the
  // badge and the votes, because the steps that changed them may be folded.
  const known = dataTexts(step.before, id).filter(
    (line) => actionKind !== 'restart' || isOfResource(step, line),
  );
  const changed = dataTexts(step, id)
    .filter((line) => !known.includes(line) || (isNew && repeated.includes(line)))
    .filter((line) => !causes.some(({ full }) => saysSame(full, line)));
  return [
    ...(isNew ? [{ kind: 'state' as const, full: state }] : []),
    ...causes,
    ...changed.map((full) => ({ kind: 'look' as const, full })),
    ...effects.filter(({ kind }) => kind === 'monitor' || (kind === 'context' && !hasData)),
  ];
}

/**
 * The data that the protocol's `looks` show for a process, as texts. It omits the log, which is
 * drawn separately, and counts that are still 0.
 */
function dataTexts({ looks }: Step, id: string): readonly string[] {
  const { badge, value, cells = [], group } = withPrimitives(looks.processes[id] ?? {});
  const rows = [cells].flat();
  const log = group ? undefined : rows.find(({ kind }) => kind === 'log');
  const told = rows.filter(
    (row) => row !== log && (row.kind !== 'votes' || row.items.some(({ isSettled }) => isSettled)),
  );
  const processes = { ...looks.processes, [id]: { badge, value, cells: told } };
  return lookTexts({ ...looks, processes }, id);
}

function isOfResource({ looks }: Step, line: string): boolean {
  return line.startsWith(`${looks.resource?.name}: `);
}

/** If a step changes any log, all logs side by side, so that you can compare them. */
function changedLogs(step: TakenStep, gap: number): readonly Chip[] {
  const { action } = step.taken;
  const { processes } = step.state;
  const [earlier = [], logs = []] = [step.before, step].map((one) =>
    processes.map((_, index) => logOf(thingsOf(one)[index]!)?.items ?? []),
  );
  if (!('process' in action) || isSameData(earlier, logs)) return [];
  const own = processes.findIndex(({ id }) => id === action.process);
  return logs.flatMap((log, index) => {
    const isEmptied = log.length === 0 && earlier[index]!.length > 0;
    const chips = isEmptied
      ? chipsInRows([fitChip({ kind: 'look', full: 'empty log' }, gap)])
      : logChips(log, gap);
    return movedBy(chips, { x: (index - own) * gap, y: 0 });
  });
}

/**
 * The data and the log of the process with an index after a step, centered on x = 0 from y = 0
 * down.
 */
export function laneData(step: Step, index: number, gap: number): readonly Chip[] {
  const thing = thingsOf(step)[index]!;
  const lines = dataTexts(step, thing.id).filter((line) => !isOfResource(step, line));
  const chips = chipsInRows(lines.map((full) => fitChip({ kind: 'look', full }, gap + 12)));
  const log = logChips(logOf(thing)?.items ?? [], gap);
  return [...chips, ...movedBy(log, { x: 0, y: chipsHeight(chips) })];
}
