import type { ProcessId } from '#faultline';
import { isMajority } from '../../helpers/majority.ts';

interface Member {
  readonly id: ProcessId;
  readonly role: string;
  readonly alive: boolean;
  readonly paused: boolean;
}

/** What needs a majority, and of which processes. */
interface Quorum {
  /** What collects votes, as a noun: `election`. */
  readonly purpose: string;
  readonly voters: readonly Member[];
  /** What the voters are, in the plural. */
  readonly noun: string;
  /** The processes that collect votes. By default, the voters themselves. */
  readonly askers?: readonly Member[];
}

/**
 * Says why no process can collect a new majority: too many voters are down or frozen, or a
 * partition is in the way. The words stay true if earlier votes still complete an attempt, or if a
 * mutation gets along without a majority.
 */
export function missingMajority(
  view: { reaches(from: ProcessId, to: ProcessId): boolean },
  { purpose, voters, noun, askers = voters }: Quorum,
): string | undefined {
  const isRunning = ({ alive, paused }: Member) => alive && !paused;
  const running = voters.filter(isRunning);
  const lack = `no majority for a new ${purpose}`;
  const majority = `${Math.floor(voters.length / 2) + 1} of ${voters.length} ${noun}`;
  if (!isMajority(running.length, voters.length)) {
    const count = running.length === 0 ? 'none' : `only ${running.length}`;
    return `${lack}: a majority is ${majority}, but ${count} ${running.length > 1 ? 'are' : 'is'} running`;
  }
  const reached = askers
    .filter(isRunning)
    .map(({ id }) => running.filter((one) => view.reaches(id, one.id) && view.reaches(one.id, id)));
  const isEnough = ({ length }: readonly Member[]) => isMajority(length, voters.length);
  if (reached.length === 0 || reached.some(isEnough)) return undefined;
  return `${lack}: no ${askers[0]?.role} can reach ${majority}`;
}
