import { checkSync, checkText, defineProtocol, plainPalette, role } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { verdictOrOffer } from '../../support/established.ts';

interface Journal {
  /** When each entry was written. */
  readonly entries: readonly number[];
  readonly flushes: number;
}

/**
 * A journal that never forgets, and is flushed every ten minutes. With `pollMs`, a second timer
 * keeps firing.
 */
function chartOf(pollMs?: number) {
  const polling = pollMs && { after: { [pollMs]: { target: 'polling', reenter: true } } };
  return createMachine({
    types: { context: {} as Journal },
    context: { entries: [], flushes: 0 },
    type: 'parallel',
    on: {
      write: { actions: assign({ entries: ({ context }) => [...context.entries, Date.now()] }) },
    },
    states: {
      flushing: {
        initial: 'waiting',
        states: {
          waiting: {
            after: {
              600_000: {
                target: 'waiting',
                reenter: true,
                actions: assign({ flushes: ({ context }) => context.flushes + 1 }),
              },
            },
          },
        },
      },
      beside: { initial: 'polling', states: { polling: { ...polling } } },
    },
  });
}

const time = { timeouts: 'timed', tick: 1000 } as const;

function journal(isBad: (state: Journal) => boolean, pollMs?: number) {
  return defineProtocol({
    id: 'journal',
    roles: () => ({ node: role(chartOf(pollMs), { stimuli: ['write'] }) }),
    time,
    properties: ({ invariant }) => ({
      safe: invariant('nothing bad happens', (view) => !isBad(view.process('node').context)),
    }),
  });
}

/** Two entries are 7 ms apart, and the journal has been flushed. */
function isCloseAfter(writes: number, flushes: number) {
  return ({ entries, flushes: count }: Journal) =>
    count >= flushes &&
    entries.length >= writes &&
    entries[writes - 1]! - entries[writes - 2]! === 7;
}

describe('Zones in a timed model whose list grows', () => {
  it.each([
    [2, 0],
    [2, 3],
    [4, 2],
  ])('cover exactly the budgets below a bug of %i writes and %i timeouts', (writes, flushes) => {
    const verdictWith = (write: number) =>
      checkSync(journal(isCloseAfter(writes, flushes)), {
        budgets: { node: { write } },
      }).verdict;
    expect([verdictWith(writes - 1), verdictWith(writes)]).toEqual(['holds in bounds', 'violated']);
  });

  it('find a shallow bug behind a long timer', () => {
    const { verdict, searches } = checkSync(journal(isCloseAfter(3, 2)));
    expect(verdict).toBe('violated');
    expect(searches?.find(({ name }) => name === 'zones')?.decided).toEqual(['safe']);
  });

  it('get an offer of a budget, at every millisecond', () => {
    const result = checkSync(journal(({ flushes }) => flushes < 0));
    expect(verdictOrOffer(result)).toBe('offered');
    expect(result.properties[0]!.scope).toEqual({
      budgets: { node: { write: expect.any(Number) } },
    });
    expect(result.zones!.proved).toEqual([]);
    const text = checkText(result, {
      columns: 500,
      unicode: true,
      palette: plainPalette,
      seconds: 1,
    });
    expect(text).toContain('at every millisecond, with up to');
    expect(text).not.toContain('--events-max');
  });

  it('find a finite run that violates a temporal formula', () => {
    const protocol = defineProtocol({
      id: 'journal',
      roles: () => ({ node: role(chartOf(), { stimuli: ['write'] }) }),
      time,
      properties: ({ ltl }) => ({
        calm: ltl('no two entries are close', {
          formula: '[] calm',
          where: { calm: (view) => !isCloseAfter(2, 1)(view.process('node').context) },
        }),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('pass nothing if a delay rules out the random runs beyond the bound', () => {
    const protocol = journal(({ flushes }) => flushes < 0, 150);
    expect(() => checkSync(protocol)).toThrow('FL213');
  });

  it('find a bug that needs two writes and 600 polls', () => {
    expect(checkSync(journal(isCloseAfter(2, 1), 1000)).verdict).toBe('violated');
  });
});
