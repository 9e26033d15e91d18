import { describe, expect, it } from 'vitest';
import type { Model } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import { readCauses, readsOf } from './property-reads.ts';

interface Server {
  readonly id: string;
  readonly context: { readonly term: number; readonly log: readonly { readonly at: number }[] };
  readonly matches: (state: string) => boolean;
}
interface Seen {
  readonly parameters: { readonly max: number };
  readonly all: (role: string) => readonly Server[];
}

/** Two servers, the second of which leads in the term that is the state. */
function viewOf(term: number): Seen {
  const server = (id: string, leads: boolean): Server =>
    Object.freeze({
      id,
      context: Object.freeze({ term, log: Object.freeze([Object.freeze({ at: 7 })]) }),
      matches: (state: string) => leads && state === 'leader',
    });
  return Object.freeze({
    parameters: Object.freeze({ max: 3 }),
    all: () => Object.freeze([server('a', false), server('b', true)]),
  });
}

const seen = (term: number) => viewOf(term) as unknown as View;
const asked = (kind: string, holds: unknown) =>
  readsOf({ kind, holds } as Property, seen(5), seen(4));

describe('readsOf', () => {
  it('lists the values that the test of view.count read', () => {
    const holds = (view: View) => view.count('server', (one) => one.matches('leader')) === 0;
    expect(asked('invariant', holds)?.here).toEqual([
      { path: 'a.matches(leader)', value: false },
      { path: 'b.matches(leader)', value: true },
    ]);
  });

  it('lists the values that an invariant read, by process', () => {
    const reads = asked('invariant', (view: Seen) => {
      const leaders = view.all('server').filter((one) => one.matches('leader'));
      return leaders.every(({ context }) => context.term <= view.parameters.max);
    });
    expect(reads?.here).toEqual([
      { path: 'a.matches(leader)', value: false },
      { path: 'b.matches(leader)', value: true },
      { path: 'b.context.term', value: 5 },
      { path: 'parameters.max', value: 3 },
    ]);
    const inside = asked(
      'invariant',
      (view: Seen) => view.all('server')[0]?.context.log[0]?.at === 1,
    );
    expect(inside?.here).toEqual([{ path: 'a.context.log.at', value: 7 }]);
  });

  it('lists the values that a step invariant read before and after the step', () => {
    const reads = asked(
      'stepInvariant',
      (before: Seen, after: Seen) =>
        before.all('server')[0]!.context.term > after.all('server')[0]!.context.term,
    );
    expect(reads).toEqual({
      before: [{ path: 'a.context.term', value: 4 }],
      here: [{ path: 'a.context.term', value: 5 }],
    });
    expect(asked('eventually', () => true)).toBeUndefined();
    const errs = () => {
      throw new Error('no');
    };
    expect(asked('invariant', errs)).toBeUndefined();
  });
});

describe('readCauses', () => {
  it.each([
    ['an empty Set', new Set()],
    ['a Map of records', new Map([['first', { at: 1 }]])],
  ])('names %s', (_, votes) => {
    const holds = (view: View) =>
      (view.process('a').context as { votes: Set<string> }).votes.has('b');
    const process = { id: 'a', context: { votes }, matches: () => false };
    const causes = readCauses({
      model: {
        protocol: { properties: { voted: { kind: 'invariant', holds } } },
      } as unknown as Model,
      state: { processes: [process] as unknown as StateRecord['processes'], messages: [] },
      view: { process: () => process } as unknown as View,
      before: undefined,
      violated: ['voted'],
    });
    expect([...causes]).toEqual([['a votes', ['voted']]]);
  });

  it('names the values that the violated properties read, but no inactive states', () => {
    const holds = (view: Seen) =>
      view
        .all('server')
        .filter((one) => one.matches('leader'))
        .every(({ context }) => context.term < 5);
    const bounded = { kind: 'invariant', holds } as unknown as Property;
    const processes = [{ id: 'a' }, { id: 'b' }] as unknown as StateRecord['processes'];
    const causes = readCauses({
      model: { protocol: { properties: { bounded } } } as unknown as Model,
      state: { processes, messages: [] },
      view: seen(5),
      before: undefined,
      violated: ['bounded'],
    });
    expect([...causes]).toEqual([
      ['b state', ['bounded']],
      ['b term', ['bounded']],
    ]);
  });
});
