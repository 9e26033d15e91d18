import { actingTask, type Decision, type Candidate, type ScheduleAction } from './choices.ts';
import type { TaskOperation } from './task.ts';
import { randomInteger } from '../../base/random.ts';
import type { Access } from './access.ts';

/**
 * The first choices of a schedule: it repeats an earlier schedule up to the choice `at`, and takes
 * another candidate there.
 */
interface SchedulePrefix {
  readonly earlier: readonly number[];
  readonly at: number;
  readonly candidate: number;
  readonly preemptions: number;
  /**
   * A hash of the candidates that the earlier schedule had up to `at`. It shows whether the
   * repetition was deterministic.
   */
  readonly hash: number;
  /** If the new candidate keeps running a loop instead of yielding, the name of that loop. */
  readonly loop?: string | undefined;
}

/**
 * Runs one schedule that begins with the given choices, and then always takes the first candidate.
 */
export type RunSchedule = (prefix: readonly number[]) => Promise<readonly Decision[]>;

/**
 * Runs every schedule with a bounded number of preemptions once. Those with few interruptions come
 * first, and among them those that interrupt a task just before an operation that conflicts with
 * another task's. This ranking skips no schedule. The one exception is an endless loop: once a
 * schedule has kept running it, other schedules that would do the same are dropped.
 *
 * Source: Musuvathi & Qadeer, "Iterative context bounding for systematic testing of multithreaded
 * programs", PLDI 2007.
 */
export class SystematicSearch {
  /** The number of schedules that have run. */
  count = 0;
  /** The number of schedules that are known, but haven't run. */
  pendingCount = 1;
  /** Whether a schedule was left out because it has too many preemptions. */
  isBounded = false;
  /** Whether the same choices have always led to the same candidates. */
  isRepeatable = true;
  readonly #preemptionsMax: number;
  readonly #run: RunSchedule;
  /** A queue for each rank, the most promising first. */
  readonly #queues: { next: number; readonly prefixes: SchedulePrefix[] }[] = [];
  readonly #endlessLoops = new Set<string | undefined>();

  constructor(run: RunSchedule, preemptionsMax: number) {
    this.#run = run;
    this.#preemptionsMax = preemptionsMax;
    this.#add(0, { earlier: [], at: -1, candidate: 0, preemptions: 0, hash: 0 });
  }

  /** Runs the next schedule. There must be a pending one. */
  async runNext(): Promise<void> {
    const rank = this.#queues.findIndex(
      (one) => one !== undefined && one.next < one.prefixes.length,
    );
    const queue = this.#queues[rank] ?? { next: 0, prefixes: [] };
    const { earlier, at, candidate, preemptions, hash, loop } = queue.prefixes[
      queue.next
    ] as SchedulePrefix;
    queue.next += 1;
    if (this.#endlessLoops.has(loop)) return void (this.pendingCount -= 1);
    const choices = at < 0 ? [] : [...earlier.slice(0, at), candidate];
    const isRepeated = (made: readonly Decision[]) => at < 0 || hashesOf(made)[at] === hash;
    let made = await this.#run(choices);
    // Retry once if the steps differed: a driver may have sent extra requests on a new connection.
    if (!isRepeated(made)) made = await this.#run(choices);
    this.isRepeatable &&= isRepeated(made);
    this.count += 1;
    this.pendingCount -= 1;
    const continued = made[at]?.candidates[candidate]?.loop;
    if (continued?.state === 'endless') return void this.#endlessLoops.add(continued.name);
    const taken = made.map((decision) => decision.taken);
    const hashes = hashesOf(made);
    const delays = new Delays(made);
    for (let index = at + 1; index < made.length; index += 1) {
      made[index]?.candidates.forEach((other, candidate) => {
        if (candidate === 0 || other.isRedundant === true) return;
        const spent = preemptions + other.preemptions;
        if (spent > this.#preemptionsMax) return void (this.isBounded = true);
        const hash = hashes[index] ?? 0;
        this.pendingCount += 1;
        const prefix = {
          earlier: taken,
          at: index,
          candidate,
          preemptions: spent,
          hash,
          loop: other.loop?.name,
        };
        this.#add(rank + delays.of(other, index), prefix);
      });
    }
  }

  #add(rank: number, prefix: SchedulePrefix): void {
    (this.#queues[rank] ??= { next: 0, prefixes: [] }).prefixes.push(prefix);
  }
}

/**
 * How many ranks later a preemption is tried, depending on how closely the interrupted operation
 * conflicts with another task's operations.
 */
const delayFor = { sameRow: 1, sameTarget: 2, noConflict: 3 };

/** Ranks the alternatives to the choices of one schedule. */
class Delays {
  readonly #actions: readonly ScheduleAction[];
  readonly #operations: readonly TaskOperation[];
  readonly #known = new Map<TaskOperation, number>();

  constructor(made: readonly Decision[]) {
    this.#actions = made.map(({ candidates, taken }) => (candidates[taken] as Candidate).action);
    this.#operations = this.#actions.flatMap((action) => effectOf(action) ?? []);
  }

  of({ action, preemptions, isFailure }: Candidate, index: number): number {
    if (isFailure) return 1 + preemptions;
    if (preemptions === 0) return 0;
    if (action.kind === 'send' && action.variant !== 'plain') {
      return 1 + this.#conflictOf(action.operation);
    }
    const interrupted = this.#actions[index] as ScheduleAction;
    // A task can be preempted after its previous call returns or just before this call begins. The
    // first nearly always suffices, so the second comes last.
    if (interrupted.kind === 'begin') return 1 + delayFor.noConflict;
    const task = actingTask(interrupted);
    const next = this.#actions.find(
      (later, at) => at >= index && actingTask(later) === task && effectOf(later) !== undefined,
    );
    const operation = next && effectOf(next);
    return operation === undefined ? delayFor.noConflict : this.#conflictOf(operation);
  }

  #conflictOf(operation: TaskOperation): number {
    const delay =
      this.#known.get(operation) ??
      this.#operations.reduce(
        (least, other) => Math.min(least, delayBetween(operation, other)),
        delayFor.noConflict,
      );
    this.#known.set(operation, delay);
    return delay;
  }
}

/** The call or request that takes effect in an action, if any. */
export function effectOf(action: ScheduleAction): TaskOperation | undefined {
  return action.kind === 'begin' || action.kind === 'send' ? action.operation : undefined;
}

/** Whether two operations may use the same data, and one of them may write. */
export function mayConflict(one: Access | undefined, other: Access | undefined): boolean {
  if (one === undefined || other === undefined || (one.isRead && other.isRead)) return false;
  return one.target === other.target || one.target === '*' || other.target === '*';
}

function delayBetween(
  { task, access: one }: TaskOperation,
  { task: its, access: other }: TaskOperation,
): number {
  if (task === its || !mayConflict(one, other)) return delayFor.noConflict;
  const rows = one?.rows ?? [];
  const others = other?.rows ?? [];
  const mayMeet =
    rows.length === 0 || others.length === 0 || rows.some((row) => others.includes(row));
  return mayMeet ? delayFor.sameRow : delayFor.sameTarget;
}

/**
 * For each choice, a hash of the tasks that had candidates in all choices up to and including that
 * choice.
 */
function hashesOf(made: readonly Decision[]): readonly number[] {
  let hash = 0;
  return made.map(({ candidates }) => {
    for (const { action } of candidates)
      hash = (Math.imul(hash, 31) + actingTask(action).index + 1) | 0;
    return hash;
  });
}

/** Chooses at random, mostly the first candidate. The same seed leads to the same choices. */
export function randomChoice(
  seed: number,
): (candidates: readonly Candidate[], choice: number) => number {
  return (candidates, choice) => {
    const random = randomInteger(randomInteger(seed) + choice);
    const count = candidates.at(-1)?.loop === undefined ? candidates.length : candidates.length - 1;
    return random % 2 === 0 ? 0 : (random >>> 1) % count;
  };
}
