import type { Action } from '../engine/system/action.ts';
import type { StateLooks, Step, TakenStep } from '../traces/simulation/step.ts';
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

/** How a page sees the steps of a run. */
interface MarkOptions {
  /** Whether the page points out a violation at a step. By default, it points out none. */
  readonly isViolated?: (step: Step) => boolean;
  /** By default, the looks that the protocol declares. */
  readonly looksAt?: (step: Step) => StateLooks;
}

/** A timeline names at most this many moments. */
const marksMax = 6;

/**
 * The moments of a run that are worth a name, in order: the first violation, then faults, new leaders and holders, repairs,
 * and timeouts. Of equally important ones, the latest are kept.
 *
 * @param path - Consecutive steps. The first one gets no mark.
 */
export function timelineMarks(
  path: readonly Step[],
  { isViolated = () => false, looksAt = ({ looks }) => looks }: MarkOptions = {},
): readonly TimelineMark[] {
  const violation = path.find(isViolated);
  const marks = path.slice(1).flatMap((step) => {
    if (!step.isTaken()) return [];
    const mark = step === violation ? violationMark : markOf(step, looksAt);
    return mark === undefined ? [] : { ...mark, step: step.depth };
  });
  return byImportance(marks)
    .slice(0, marksMax)
    .sort((one, other) => one.step - other.step);
}

/**
 * The marks that have room, if each needs a part of the timeline for itself.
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

function byImportance(marks: readonly TimelineMark[]): TimelineMark[] {
  return [...marks].sort((one, other) => one.rank - other.rank || other.step - one.step);
}

type Unplaced = Omit<TimelineMark, 'step'>;

const violationMark: Unplaced = { icon: 'cross', text: 'Violation', isBad: true, rank: 0 };

/** `$` stands for the name of the process. */
const actionMarks: Partial<Record<Action['kind'], Unplaced>> = {
  crash: { icon: 'power', text: '$ crashes', isBad: true, rank: 1 },
  pause: { icon: 'snow', text: '$ freezes', isBad: false, rank: 1 },
  partition: { icon: 'split', text: 'Network splits', isBad: true, rank: 1 },
  drop: { icon: 'cross', text: 'Message lost', isBad: true, rank: 3 },
  heal: { icon: 'heal', text: 'Network heals', isBad: false, rank: 3 },
  restart: { icon: 'replay', text: '$ restarts', isBad: false, rank: 3 },
  resume: { icon: 'play', text: '$ wakes', isBad: false, rank: 3 },
  timeout: { icon: 'clock', text: '$ times out', isBad: false, rank: 5 },
};

function markOf(step: TakenStep, looksAt: (step: Step) => StateLooks): Unplaced | undefined {
  const { action } = step.taken;
  const usual = actionMarks[action.kind];
  if (!('process' in action)) return usual;
  const { process } = action;
  const [before, after] = [step.before, step].map((one) => looksAt(one).processes[process]);
  const own = usual === undefined || action.kind === 'timeout' ? gain(before, after) : undefined;
  const mark = own ?? usual;
  return mark && { ...mark, text: mark.text.replace('$', () => after?.name ?? process) };
}

type Look = StateLooks['processes'][string] | undefined;

/** What a process has achieved in a step, according to its looks. */
function gain(before: Look, after: Look): Unplaced | undefined {
  const icon = after?.icon === before?.icon ? undefined : after?.icon;
  if (icon === 'crown') return { icon, text: '$ elected', isBad: false, rank: 2 };
  if (icon === 'padlock') return { icon, text: '$ locks', isBad: false, rank: 2 };
  if (icon === 'check' || icon === 'cross') {
    return { icon, text: `$ ${after?.state ?? 'decides'}`, isBad: false, rank: 4 };
  }
  const [known, now] = [before, after].map((look) => look?.log?.filter((one) => one.isCommitted));
  const entry = now?.slice(known?.length).at(-1);
  // Followers only learn what their leader has committed.
  if (entry === undefined || after?.icon !== 'crown') return undefined;
  return { icon: 'check', text: `${entry.text} committed`, isBad: false, rank: 4 };
}
