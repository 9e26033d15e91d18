import type { AbstractState } from '#faultline';

/** The entries of a log, oldest first. */
export type Log = readonly string[];

/** Whether a log starts with another one. */
export function startsWith(log: Log, start: Log): boolean {
  return start.every((entry, index) => log[index] === entry);
}

/** All logs up to this length with these values. The first one is empty. */
export function logsOf(length: number, values: readonly string[]): readonly Log[] {
  if (length === 0) return [[]];
  const shorter = logsOf(length - 1, values);
  const longest = shorter.filter((log) => log.length === length - 1);
  return [...shorter, ...longest.flatMap((log) => values.map((value) => [...log, value]))];
}

/**
 * Maps a replicated log to a state of this spec, for protocols that refine it.
 *
 * @param log - The replicated log.
 * @param known - The log of the leader; undefined if there is none.
 */
export function groupState(log: Log, known: Log | undefined): AbstractState {
  return {
    processes: {
      group: {
        state: known === undefined ? 'leaderless' : 'led',
        context: { log, known: known ?? [] },
      },
    },
  };
}
