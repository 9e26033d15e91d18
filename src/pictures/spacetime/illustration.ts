import type { Step, TakenStep } from '../../traces/simulation/step.ts';
import { drawingOf, type DrawnThing } from '../network/process-look.ts';
import { eventOf, withNames } from '../../report/step-words.ts';
import { fitting, valueText } from '../../report/value-text.ts';
import type { Chip } from './diagram.ts';

/** The label of a step, and the chips below it. */
interface StepWords {
  readonly label: string;
  readonly chips: readonly Pick<Chip, 'kind' | 'full'>[];
}

/** What an illustration says about a process at an end of its lane. */
export interface LaneTexts {
  readonly name: string;
  readonly state: string;
  /** The state with the logs and values: `leader, log: a (1)`. */
  readonly summary: string;
}

/** The fields of a message are named while they take at most this many characters. */
const fieldsLengthMax = 24;

/**
 * Words a step for a diagram that illustrates a text: with the names and data that the protocol's `looks` show, and
 * without timers. If the looks of a process show no data, the changes of its context stay.
 *
 * @param plain - How any other diagram words the step.
 */
export function illustrateStep(step: TakenStep, plain: StepWords): StepWords {
  const { action } = step.taken;
  const label = withNames(plain.label, step.looks);
  const ofKind = (wanted: Chip['kind']) => plain.chips.filter(({ kind }) => kind === wanted);
  if (!('process' in action)) return { label, chips: ofKind('monitor') };
  const before = visibleThings(step.before, action.process);
  const after = visibleThings(step, action.process);
  const [known, data] = [before.flatMap(dataTexts), after.flatMap(dataTexts)];
  // A restart shows what has survived the crash.
  const changed = data.filter((text) => action.kind === 'restart' || !known.includes(text));
  const state =
    action.kind === 'crash' || after[0]!.state === before[0]!.state ? '' : after[0]!.state;
  const hasLook = Object.keys(step.looks.processes[action.process] ?? {}).length > 0;
  const hasData = known.length + data.length > 0;
  return {
    label: action.kind === 'deliver' && hasLook ? withNames(messageText(step), step.looks) : label,
    chips: [
      ...(state === '' ? [] : [{ kind: 'state' as const, full: state }]),
      ...(hasData
        ? changed.map((full) => ({ kind: 'context' as const, full }))
        : ofKind('context')),
      ...ofKind('monitor'),
    ],
  };
}

/** Words the process with an index after a step. */
export function illustrateLane(step: Step, index: number): LaneTexts {
  const thing = drawingOf(step).things[index]!;
  const cells = thing.cells.filter(({ kind, items }) => kind !== 'votes' && items.length > 0);
  const data = dataTexts({ ...thing, cells, badge: undefined, refusal: '' });
  const { name, state } = thing;
  return { name, state, summary: [state, ...data].filter(Boolean).join(', ') };
}

/** A process, and then the shared resource if it has no lane of its own. */
function visibleThings(step: Step, process: string): readonly DrawnThing[] {
  return drawingOf(step).things.filter(({ id, role }) => id === process || role === undefined);
}

/** `term 2`, `log: a (1) ✓, b (2)`. */
function dataTexts({ name, role, badge, cells, values, refusal }: DrawnThing): readonly string[] {
  const noted = (text: string, note: string) => (note === '' ? text : `${text} (${note})`);
  const rows = cells.map(({ kind, label, items }) => {
    if (kind === 'votes') return label;
    const texts = items.map(
      ({ text, note, isSettled }) =>
        `${noted(text, note)}${kind === 'log' && isSettled ? ' ✓' : ''}`,
    );
    return `${label}: ${texts.join(', ') || 'empty'}`;
  });
  const lines = values.map(({ text, note }) => noted(text, note));
  const texts = [badge?.text ?? '', ...rows, ...lines, refusal && `refused: ${refusal}`];
  return texts.filter(Boolean).map((text) => (role === undefined ? `${name}: ${text}` : text));
}

/** The type of a received message with the fields that fit: `requestVote(term=2, …)`. */
function messageText({ taken }: TakenStep): string {
  const { type, ...fields } = eventOf(taken.action)!;
  const all = Object.entries(fields)
    .filter(([key]) => key !== 'from' && key !== 'to')
    .map(([key, value]) => ({ text: `${key}=${valueText(value)}`, rank: 0 }));
  const shown = fitting(all, fieldsLengthMax).map(({ text }) => text);
  if (shown.length === 0) return type;
  return `${type}(${[...shown, ...(shown.length < all.length ? ['…'] : [])].join(', ')})`;
}
