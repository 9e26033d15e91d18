import { defineProtocol, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { agreedIn, withPlainSearch, withDiagrams } from './comparison.ts';

interface Dial {
  readonly context: { readonly value: number; readonly marks: ReadonlySet<string> };
}
interface Seen {
  count(role: string, test: (one: Dial) => boolean): number;
}

const dial = createMachine({
  context: { value: 0 },
  on: { turn: { actions: assign({ value: ({ context }) => (context.value + 1) % 4 }) } },
});

function dials(count: number, holds: (view: Seen) => boolean, more: object = {}): Protocol {
  return defineProtocol({
    id: 'dials',
    roles: () => ({ dial: role(dial, { count, stimuli: ['turn'] }) }),
    properties: ({ invariant }) => ({ asked: invariant('it is so', holds as never) }),
    ...more,
  });
}

describe('A symbolic search', () => {
  it.each<[string, (view: Seen) => boolean]>([
    [
      'assigns a variable',
      (view) => {
        let last = 0;
        view.count('dial', ({ context }) => (last = context.value) >= 0);
        return last !== 2;
      },
    ],
    [
      'fills a list',
      (view) => {
        const values: number[] = [];
        view.count('dial', ({ context }) => values.push(context.value) > 0);
        return values.at(-1) !== 2;
      },
    ],
    [
      'calls a function of the property that does',
      (view) => {
        const seen = { last: 0 };
        const note = (value: number) => (seen.last = value) >= 0;
        view.count('dial', ({ context }) => note(context.value));
        return seen.last !== 2;
      },
    ],
  ])('is exact if the test of view.count %s', async (_, holds) => {
    const protocol = dials(2, holds);
    const result = await withDiagrams(protocol, { keepGoing: true });
    expect(result.verdict).toBe('violated');
    expect(agreedIn(result)).toEqual(agreedIn(withPlainSearch(protocol)));
  });

  it('is exact if the test of view.count sees one order of a Set among many', async () => {
    const add = (mark: string) => ({
      actions: assign({
        marks: ({ context }) => new Set([...(context as Dial['context']).marks, mark]),
      }),
    });
    const chart = createMachine({
      context: { marks: new Set() },
      on: { a: add('a'), b: add('b'), c: add('c') },
    } as never);
    const isOdd = ({ context }: Dial) => [...context.marks].join('') === 'bca';
    const roles = () => ({ dial: role(chart, { count: 2, stimuli: ['a', 'b', 'c'] } as never) });
    const result = await withDiagrams(dials(2, (view) => view.count('dial', isOdd) < 2, { roles }));
    expect([result.verdict, result.properties[0]?.trace?.steps.length]).toEqual(['violated', 6]);
  });

  it('says unknown if no property is asked for these parameters', async () => {
    const protocol = dials(2, () => false);
    const properties = { asked: { ...protocol.properties.asked!, asked: () => false } };
    expect((await withDiagrams({ ...protocol, properties })).verdict).toBe('unknown');
  });

  it('reports a lower bound that no number can hold', async () => {
    let isLarge = false;
    const result = await withDiagrams(
      dials(520, () => true),
      {
        onProgress: ({ distinct }) => (isLarge = distinct >= Number.MAX_VALUE),
        isOutOfTime: () => isLarge,
      },
      { lookupsPerSlice: 1000 },
    );
    expect([result.verdict, result.symbolic?.states.length]).toEqual(['unknown', 309]);
  });
});
