import type { LookCells, LooksOf, ProcessId, ProcessLook, RunSoFar, SentencesOf } from '#faultline';
import type { roles } from '../spec.ts';

/** The servers as one group, with the chosen values slot by slot. The model has no leader. */
export const looks: LooksOf<typeof roles> = {
  log: ({ context: { chosen } }) => ({
    state: 'the same on all servers',
    group: { leader: 0 },
    cells: {
      kind: 'log',
      label: 'one value for each slot',
      items: chosen.map((value) => valueCell(value ?? '', value !== null)),
    },
  }),
};

/** Each of the values `v1`, `v2`, … has its own hue. */
export function valueCell(text: string, isSettled: boolean): LookCells['items'][number] {
  return { text, color: Number(/\d+$/.exec(text)?.[0] ?? 0), isSettled };
}

/**
 * Names the commands of a run a, b, c, … in the order in which leaders got them. A model names a
 * command after the server that gets it, to keep the state space small, so different entries would
 * look alike.
 *
 * @param request - The type of the stimulus with which a client sends a command.
 * @param logOf - The log of a process. Entries are the same command if they are equal and have the
 *   same index.
 * @returns The name of an entry at an index; undefined if no client has sent it.
 */
export function commandNames<View, Entry>(
  run: RunSoFar<View>,
  request: string,
  logOf: (view: View, id: ProcessId) => readonly Entry[] | undefined,
): (entry: Entry, at: number) => string | undefined {
  const keyOf = (entry: Entry, at: number) => JSON.stringify([at, entry]);
  const names = new Map<string, string>();
  for (const { process, event, before, after } of run.steps) {
    if (process === undefined || event?.type !== request) continue;
    const earlier = logOf(before, process)?.map(keyOf);
    const key = logOf(after, process)
      ?.map(keyOf)
      .findLast((one, at) => one !== earlier?.[at]);
    if (key !== undefined && !names.has(key)) names.set(key, lettersOf(names.size));
  }
  return (entry, at) => names.get(keyOf(entry, at));
}

/** a to z, then aa, ab, … */
function lettersOf(index: number): string {
  const letter = String.fromCharCode(97 + (index % 26));
  return index < 26 ? letter : lettersOf(Math.floor(index / 26) - 1) + letter;
}

/**
 * The replies that a process has collected.
 *
 * @param label - What they are, in the plural.
 */
export function votesOf(count: number, of: number, label: string): LookCells {
  const items = Array.from({ length: of }, (_, at) => ({ isSettled: at < count }));
  return { kind: 'votes', label, items };
}

/**
 * Whatever belongs to the same term, ballot or epoch has the same badge and hue.
 *
 * @param number - 0 for none.
 */
export function numberLook(name: string, number: number): ProcessLook {
  return { color: number, badge: number > 0 ? `${name} ${number}` : undefined };
}

/**
 * Why a process refuses the message that it has just received, if that is from an older term,
 * ballot or epoch: `1 < 2`.
 *
 * @param field - The field of the message with its number.
 * @param own - The number that the process has reached.
 */
export function outdated(
  { last }: RunSoFar<unknown>,
  field: string,
  own: number,
): string | undefined {
  const number = last?.event?.[field];
  return typeof number === 'number' && number < own ? `${number} < ${own}` : undefined;
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  log: {
    choose: ({ event: { values } }) => {
      const chosen = values.flatMap((value, at) => (value ? `${value} in slot ${at + 1}` : []));
      return `the log gets ${chosen.join(' and ')}`;
    },
  },
};
