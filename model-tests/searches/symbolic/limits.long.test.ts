import { defineProtocol, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { agreedIn, withPlainSearch, harshTuning, withDiagrams } from './comparison.ts';

interface Seat {
  readonly context: { readonly next: string; readonly isFirst: boolean };
}

/** Each seat sends the token to its successor. */
function ring(count: number): Protocol {
  const seat = createMachine({
    context: ({ input }: { input: Seat['context'] }) => input,
    initial: 'new',
    states: {
      new: { always: [{ guard: ({ context }: Seat) => context.isFirst, target: 'has' }, 'lacks'] },
      has: {
        on: {
          pass: {
            target: 'lacks',
            actions: emit(({ context }) => ({
              type: 'token',
              to: (context as Seat['context']).next,
            })),
          },
        },
      },
      lacks: { on: { token: 'has' } },
    },
  } as never);
  const input = ({ index }: { index: number }) => ({
    isFirst: index === 0,
    next: `seat${((index + 1) % count) + 1}`,
  });
  return defineProtocol({
    id: 'ring',
    roles: () => ({ seat: role(seat, { count, input, stimuli: ['pass'] } as never) }),
    properties: ({ invariant }) => ({
      one: invariant('one token', (view) => view.count('seat', (one) => one.matches('has')) < 2),
    }),
  });
}

describe('The levels of the diagrams', () => {
  it('are only those of pairs that talk', async () => {
    let levelCount = 0;
    const reorder = <Item>(variables: readonly Item[]) => {
      levelCount = variables.length;
      return variables;
    };
    const { verdict, distinctStates } = await withDiagrams(ring(30), {}, { reorder });
    expect([verdict, distinctStates, levelCount]).toEqual(['holds', 60, 60]);
  });

  it.each([1, 2])('keep each primary beside its %i backups', async (backups) => {
    const primary = createMachine({
      context: ({ input }: { input: { index: number } }) => ({ first: input.index * backups + 1 }),
      initial: 'idle',
      states: {
        idle: { on: { write: 'copying' } },
        copying: {
          entry: Array.from({ length: backups }, (_, at) =>
            emit(({ context }) => ({
              type: 'copy',
              to: `backup${(context as { first: number }).first + at}`,
            })),
          ),
        },
      },
    } as never);
    const backup = createMachine({
      initial: 'empty',
      states: { empty: { on: { copy: 'full' } }, full: {} },
    });
    const protocol = defineProtocol({
      id: 'pairs',
      roles: () => ({
        primary: role(primary, {
          count: 20,
          input: ({ index }: { index: number }) => ({ index }),
          stimuli: ['write'],
        } as never),
        backup: role(backup, { count: 20 * backups }),
      }),
      properties: ({ invariant }) => ({ any: invariant('anything', () => true) }),
    });
    const { symbolic } = await withDiagrams(protocol, { bytesMax: 2 ** 26 });
    expect(symbolic?.states).toBe(String(BigInt(1 + 2 ** backups) ** 20n));
  });

  it('are refused if they are too many for the stack', async () => {
    const ids = Array.from({ length: 32 }, (_, index) => `peer${index + 1}`);
    const peer = createMachine({ entry: ids.map((to) => emit({ type: 'hello', to })) });
    const protocol = defineProtocol({
      id: 'crowd',
      roles: () => ({ peer: role(peer, { count: ids.length }) }),
      properties: ({ invariant }) => ({ any: invariant('anything', () => true) }),
    });
    await expect(withDiagrams(protocol)).rejects.toThrow(/FL403.*32 processes.*1024 pairs/);
  });
});

describe('A property in a symbolic search', () => {
  /** The follower has 0, or the value that the leader has announced. So it is never ahead. */
  const leader = createMachine({
    context: { value: 0 },
    on: {
      up: {
        guard: ({ context }) => context.value < 3,
        actions: [
          assign({ value: ({ context }) => context.value + 1 }),
          emit(({ context }) => ({ type: 'at', to: 'follower1', value: context.value })),
          emit(({ context }) => ({ type: 'at', to: 'follower2', value: context.value })),
        ],
      },
    },
  });
  const follower = createMachine({
    context: { value: 0 },
    on: { at: { actions: assign({ value: ({ event }) => (event as { value?: number }).value! }) } },
  });
  interface Valued {
    readonly context: { readonly value: number };
  }
  interface Seen {
    process(id: string): Valued;
    count(role: string, test: (one: Valued) => boolean): number;
  }
  let impossibleCount = 0;
  const lag = (ahead: number, behind: number) => {
    if (behind > ahead) impossibleCount += 1;
    return ahead - behind;
  };
  const at = (view: Seen, id: string) => view.process(id).context.value;

  it.each<[string, (view: Seen) => boolean]>([
    [
      'reads a process for the first time',
      (view) => at(view, 'follower1') < 2 || lag(at(view, 'leader'), at(view, 'follower1')) < 2,
    ],
    [
      'counts with a value from outside the test',
      (view) => {
        const ahead = at(view, 'leader');
        return view.count('follower', ({ context }) => lag(ahead, context.value) === 1) < 2;
      },
    ],
    [
      'counts with a test that only sometimes reads another process',
      (view) =>
        view.count(
          'follower',
          ({ context: { value } }) => value > 0 && lag(at(view, 'leader'), value) === 1,
        ) < 2,
    ],
    [
      'catches all errors',
      (view) =>
        view.count('follower', ({ context: { value } }) => {
          try {
            return value > 0 && lag(at(view, 'leader'), value) === 1;
          } catch {
            return true;
          }
        }) < 2,
    ],
  ])('sees only states that occur if it %s', async (_, holds) => {
    const protocol = defineProtocol({
      id: 'followers',
      roles: () => ({
        leader: role(leader, { stimuli: ['up'] }),
        follower: role(follower, { count: 2 }),
      }),
      properties: ({ invariant }) => ({ asked: invariant('it is so', holds as never) }),
    });
    const expected = agreedIn(withPlainSearch(protocol));
    for (const tuning of [{}, harshTuning(1), harshTuning(2)]) {
      expect(agreedIn(await withDiagrams(protocol, { keepGoing: true }, tuning))).toEqual(expected);
    }
    expect(impossibleCount).toBe(0);
  });
});

describe('The limit on memory of a symbolic search', () => {
  const endless = (grow: (text: string) => string) => {
    const actions = assign({ text: ({ context }) => grow((context as { text: string }).text) });
    const chart = createMachine({ context: { text: '0' }, on: { more: { actions } } } as never);
    return defineProtocol({
      id: 'endless',
      roles: () => ({ writer: role(chart, { count: 2, stimuli: ['more'] } as never) }),
      properties: ({ invariant }) => ({ any: invariant('anything', () => true) }),
    });
  };

  it.each([
    ['local steps', (text: string) => String(Number(text) + 1), 4000],
    ['the data in local states', (text: string) => text + 'x'.repeat(100), 600],
  ])('counts %s', async (_, grow, stepsMax) => {
    const result = await withDiagrams(endless(grow), { bytesMax: 2 ** 22 });
    expect(result).toMatchObject({ ending: 'bytesMax', verdict: 'unknown' });
    expect(result.localSteps).toBeLessThan(stepsMax);
  });
});
