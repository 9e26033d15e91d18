import type { Action } from '../../engine/system/action.ts';
import type { StateLooks, Step, TakenStep } from '../../traces/simulation/step.ts';
import { drawingOf, type DrawnThing } from './network/process-look.ts';
import { capitalized } from '../text-layout.ts';
import type { IconName } from './theme.ts';

/** A named moment of a run, for its timeline. */
export interface TimelineMark {
  /** The number of steps up to it. */
  readonly step: number;
  readonly icon: IconName;
  /** Two or three words: `server1 elected`. */
  readonly text: string;
  /** Whether it is a fault or a violation. */
  readonly isBad: boolean;
  /** Marks with a lower rank are kept first. */
  readonly rank: number;
}

/** Options for marking the steps of a run on a timeline. */
interface MarkOptions {
  /** The violated properties that the page points out at a step. By default, it points out none. */
  readonly violatedAt?: (step: Step) => readonly string[];
  /** The number of the step with a mutation's first mistake. */
  readonly mistakeStep?: number | undefined;
  /**
   * Returns how the processes are drawn after a step. By default, as the protocol's `looks`
   * declare.
   */
  readonly looksAt?: (step: Step) => StateLooks;
}

/** Caches what is drawn for each state, because a growing run is marked again after every step. */
const knownThings = new WeakMap<StateLooks, readonly DrawnThing[]>();

/** A timeline names at most this many moments. */
const marksMax = 6;

/**
 * Chooses the steps of a run to label on its timeline, in order. Most important are the first
 * violation, visible damage and a mutation's mistake, then faults, new leaders and lock holders,
 * repairs, and timeouts. Of equally important steps, the latest are kept.
 *
 * Cost: evaluates the protocol's `looks` for every step that is new since the last call.
 *
 * @param path - Consecutive steps. The first one gets no mark.
 */
export function timelineMarks(
  path: readonly Step[],
  { violatedAt = () => [], looksAt = ({ looks }) => looks, mistakeStep }: MarkOptions = {},
): readonly TimelineMark[] {
  const violation = path.find((step) => violatedAt(step).length > 0);
  const thingsAt = (step: Step) => {
    const looks = looksAt(step);
    const things = knownThings.get(looks) ?? drawingOf(step, looks).things;
    knownThings.set(looks, things);
    return things;
  };
  const marks = path.slice(1).flatMap((step) => {
    if (!step.isTaken()) return [];
    const own = markOf(step, thingsAt);
    // If the step already has a mark for the damage that its picture shows, keep that mark, whose
    // text is shorter.
    const mark = step === violation && own?.rank !== 0 ? harmMark(step, violatedAt(step)) : own;
    if (step.depth === mistakeStep && mark?.rank !== 0) return { ...mistakeMark, step: step.depth };
    return mark === undefined ? [] : { ...mark, step: step.depth };
  });
  // A timer that fires again and again is named once.
  const isRepeated = ({ icon, text, step }: TimelineMark) =>
    icon === 'clock' && marks.some((other) => other.text === text && other.step > step);
  return byImportance(marks.filter((mark) => !isRepeated(mark)))
    .slice(0, marksMax)
    .sort((one, other) => one.step - other.step);
}

/**
 * Selects the marks that fit on the timeline without overlapping.
 *
 * @param stepsOf - The width of a mark, in steps.
 */
export function marksWithRoom(
  marks: readonly TimelineMark[],
  stepsOf: (mark: TimelineMark) => number,
): readonly TimelineMark[] {
  const kept: TimelineMark[] = [];
  for (const mark of byImportance(marks)) {
    const isApart = (other: TimelineMark) =>
      2 * Math.abs(mark.step - other.step) >= stepsOf(mark) + stepsOf(other);
    if (kept.every(isApart)) kept.push(mark);
  }
  return marks.filter((mark) => kept.includes(mark));
}

/** The marks by their rank. Of equally important ones, the latest comes first. */
export function byImportance(marks: readonly TimelineMark[]): TimelineMark[] {
  return marks.toSorted((one, other) => one.rank - other.rank || other.step - one.step);
}

type Unplaced = Omit<TimelineMark, 'step'>;

const mistakeMark: Unplaced = { icon: 'alert', text: 'Mistake', isBad: true, rank: 0 };
const violationMark: Unplaced = { icon: 'cross', text: 'Violation', isBad: true, rank: 0 };

/**
 * The timeline mark of a violation. Its text is the short description that a violated property
 * declares as `harm`, if that has at most 34 characters.
 */
function harmMark({ model }: Step, names: readonly string[]): Unplaced {
  const harms = names.flatMap((name) => model.properties[name]?.harm ?? []);
  const harm = harms.find(({ length }) => length <= 34);
  return harm === undefined ? violationMark : { ...violationMark, text: capitalized(harm) };
}

type UnmarkedKind = 'deliver' | 'duplicate' | 'reorder' | 'stimulus' | 'answer' | 'tick';

/**
 * The timeline mark of each kind of action. In its text, `$` stands for the name of the process.
 */
const actionMarks: Partial<Record<Action['kind'], Unplaced>> = {
  crash: { icon: 'power', text: '$ crashes', isBad: true, rank: 1 },
  pause: { icon: 'snow', text: '$ freezes', isBad: false, rank: 1 },
  partition: { icon: 'split', text: 'Network splits', isBad: true, rank: 1 },
  drop: { icon: 'cross', text: 'Message lost', isBad: true, rank: 3 },
  heal: { icon: 'heal', text: 'Network heals', isBad: false, rank: 3 },
  restart: { icon: 'replay', text: '$ restarts', isBad: false, rank: 3 },
  resume: { icon: 'play', text: '$ wakes', isBad: false, rank: 3 },
  timeout: { icon: 'clock', text: '$ times out', isBad: false, rank: 5 },
} satisfies Record<Exclude<Action['kind'], UnmarkedKind>, Unplaced>;

function markOf(
  step: TakenStep,
  thingsAt: (step: Step) => readonly DrawnThing[],
): Unplaced | undefined {
  const { action } = step.taken;
  const earlier = thingsAt(step.before);
  const later = thingsAt(step);
  const harm = later.find((thing, index) => thing.harm !== '' && earlier[index]?.harm === '')?.harm;
  if (harm !== undefined) return { ...violationMark, text: harm };
  const usual = actionMarks[action.kind];
  if (!('process' in action)) return usual;
  const [before, after] = [earlier, later].map((all) =>
    all.find(({ id }) => id === action.process),
  );
  if (before === undefined || after === undefined) return undefined;
  const own = usual === undefined || action.kind === 'timeout' ? gain(before, after) : undefined;
  const { says = '' } = step.taken;
  const isSaid = own === undefined && action.kind === 'timeout' && says !== '' && says.length < 28;
  if (isSaid) return usual && { ...usual, text: says.replace(after.id, () => after.name) };
  const mark = own ?? usual;
  return mark && { ...mark, text: mark.text.replace('$', () => after.name) };
}

/**
 * The timeline mark for a notable change in a process's drawing, such as being elected or
 * committing an entry. Undefined if there is none.
 */
function gain(before: DrawnThing, after: DrawnThing): Unplaced | undefined {
  if (after.refusal !== '') return { icon: 'check', text: '$ refuses', isBad: false, rank: 2 };
  const icon = after.icon === before.icon ? undefined : after.icon;
  if (icon === 'crown') return { icon, text: '$ elected', isBad: false, rank: 2 };
  if (icon === 'padlock') return { icon, text: `$ ${after.state}`, isBad: false, rank: 2 };
  if (icon === 'check' || icon === 'cross') {
    return { icon, text: `$ ${after.state}`, isBad: false, rank: 4 };
  }
  const entry = committedAt(after).slice(committedAt(before).length).at(-1);
  // Mark a commit only at the leader, because followers merely learn of it.
  if (entry === undefined || after.icon !== 'crown') return undefined;
  return { icon: 'check', text: `${entry.text} committed`, isBad: false, rank: 4 };
}

function committedAt({ cells }: DrawnThing) {
  return cells.find(({ kind }) => kind === 'log')?.items.filter((one) => one.isSettled) ?? [];
}
