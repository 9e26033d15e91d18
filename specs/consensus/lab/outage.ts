import type { ProcessId } from '#faultline';
import { isMajority } from '../majority.ts';

interface Member {
  readonly id: ProcessId;
  readonly role: string;
  readonly alive: boolean;
  readonly paused: boolean;
}

/** What needs a majority, and of which processes. */
interface Quorum {
  /** The subject of a sentence: `a lock`. */
  readonly purpose: string;
  readonly voters: readonly Member[];
  /** What the voters are, in the plural. */
  readonly noun: string;
  /** The processes that collect votes. By default, the voters themselves. */
  readonly askers?: readonly Member[];
}

/** Says why no process can collect a majority: too many voters are down or frozen, or a partition is in the way. */
export function missingMajority(
  view: { reaches(from: ProcessId, to: ProcessId): boolean },
  { purpose, voters, noun, askers = voters }: Quorum,
): string | undefined {
  const isRunning = ({ alive, paused }: Member) => alive && !paused;
  const running = voters.filter(isRunning);
  const need = `no majority: ${purpose} needs ${Math.floor(voters.length / 2) + 1} of ${voters.length} ${noun}`;
  if (!isMajority(running.length, voters.length)) {
    const count = running.length === 0 ? 'none' : `only ${running.length}`;
    return `${need}, but ${count} ${running.length > 1 ? 'are' : 'is'} running`;
  }
  const reached = askers
    .filter(isRunning)
    .map(({ id }) => running.filter((one) => view.reaches(id, one.id) && view.reaches(one.id, id)));
  const isEnough = ({ length }: readonly Member[]) => isMajority(length, voters.length);
  if (reached.length === 0 || reached.some(isEnough)) return undefined;
  return `${need}, but no ${askers[0]?.role} can reach that many`;
}
