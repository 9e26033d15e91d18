import { checkSync, monitor, weak, type Fairness } from '#faultline';
import { describe, expect, it } from 'vitest';
import { setup, type AnyStateMachine } from 'xstate';
import { watchedPeterson } from './peterson.ts';

interface Heard {
  readonly type: 'wants' | 'enters' | 'leaves';
  readonly by: 1 | 2;
}

const { createMachine: createWatch } = setup({
  types: { events: {} as Heard },
  guards: { isFirst: ({ event }) => event.by === 1 },
});

/** Mutual exclusion: at most one process is in its critical section. */
const occupied = createWatch({
  id: 'occupied',
  initial: 'free',
  states: {
    free: { on: { enters: 'taken' } },
    taken: { on: { leaves: 'free', enters: 'crowded' } },
    crowded: { tags: 'violation' },
  },
});

/** The first process enters eventually after each request. */
const waiting = createWatch({
  id: 'waiting',
  initial: 'content',
  states: {
    content: { on: { wants: { guard: 'isFirst', target: 'waiting' } } },
    waiting: { tags: 'hot', on: { enters: { guard: 'isFirst', target: 'content' } } },
  },
});

/** The second process enters at most twice while the first waits. */
const overtaking = createWatch({
  id: 'overtaking',
  initial: 'content',
  states: {
    content: { on: { wants: { guard: 'isFirst', target: 'waiting' } } },
    waiting: {
      on: { enters: [{ guard: 'isFirst', target: 'content' }, { target: 'overtaken' }] },
    },
    overtaken: {
      on: { enters: [{ guard: 'isFirst', target: 'content' }, { target: 'overtakenTwice' }] },
    },
    overtakenTwice: {
      on: { enters: [{ guard: 'isFirst', target: 'content' }, { target: 'overtakenThrice' }] },
    },
    overtakenThrice: { tags: 'violation' },
  },
});

function verdictOf(chart: AnyStateMachine, fairness?: readonly Fairness[]) {
  const notes = fairness === undefined ? {} : { fairness };
  const result = checkSync(watchedPeterson({ watch: monitor('it goes well', chart, notes) }));
  return result.properties.map(({ verdict }) => verdict);
}

describe("A monitor of Peterson's algorithm", () => {
  const bothGoOn = [
    weak({ kind: 'stimulus', event: 'p1' }),
    weak({ kind: 'stimulus', event: 'p2' }),
  ];

  // Peterson 1981: mutual exclusion.
  it('sees one process at a time in its critical section', () => {
    expect(verdictOf(occupied)).toEqual(['holds']);
  });

  // Peterson 1981: no process is locked out while both keep running.
  it('sees a waiting process enter if both keep running, but not if they may stop', () => {
    expect(verdictOf(waiting, bothGoOn)).toEqual(['holds']);
    expect(verdictOf(waiting, [])).toEqual(['violated']);
  });

  // In Peterson 1981, a process sets the turn after it has claimed its interest. From then on it is
  // overtaken at most once. Between wanting to enter and claiming, it can be overtaken any number
  // of times.
  it('sees a process overtaken repeatedly before it has claimed its interest', () => {
    expect(verdictOf(overtaking)).toEqual(['violated']);
  });
});
