import type { LookCells, LooksOf, ProcessLook, RunSoFar, SentencesOf } from '#faultline';
import type { roles } from './spec.ts';

/** The chosen values, slot by slot. */
export const looks: LooksOf<typeof roles> = {
  log: ({ context: { chosen } }) => ({
    shape: 'sheet',
    state: '',
    value: chosen.map((value, at) => ({
      text: value ?? 'open',
      note: `slot ${at + 1}`,
      color: valueColor(value ?? ''),
    })),
  }),
};

/** Each of the values `v1`, `v2`, … has its own hue. */
function valueColor(value: string): number {
  return Number(/\d+$/.exec(value)?.[0] ?? 0);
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
 * Why a process refuses the message that it has just received, if that is from an older term, ballot or epoch: `1 < 2`.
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
