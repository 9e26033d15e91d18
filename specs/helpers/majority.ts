/**
 * Whether a number of processes is a majority. Any two majorities share a member, so they can't
 * make different decisions.
 *
 * @param count - The number of processes in question.
 * @param all - The number of all processes.
 */
export function isMajority(count: number, all: number): boolean {
  return 2 * count > all;
}
