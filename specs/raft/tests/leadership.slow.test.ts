import { checkSync, propertiesFor, walkSync, type ViewOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy, counterexampleOf, withOnly } from '../../../model-tests/support/caught.ts';
import { membersOf } from '../extensions/members.ts';
import { raft, type roles } from '../spec.ts';

describe('Recovery', () => {
  it('ends a split vote, unless a retry restarts the election timer', () => {
    const { parameters } = raft.mutations['retry-restarts-timer']!;
    expect(verdictsOf(checkSync(raft, { parameters })).recovers).toBe('holds');
    const timeouts = counterexampleOf(raft, 'retry-restarts-timer').labels.filter((label) =>
      label.startsWith('timeout'),
    );
    expect(timeouts).toEqual([
      'timeout electionTimeout at server1',
      'timeout electionTimeout at server2',
      'timeout retry at server1',
      'timeout retry at server2',
    ]);
  });

  // A behavior that the bound on terms cuts off could be a livelock.
  it.each(['recovering', 'rejoining'])('holds without reaching a bound: %s', (size) => {
    const result = checkSync(withOnly(['recovers'], raft), { size });
    expect([result.verdict, result.constrainedStates]).toEqual(['holds', 0]);
  });
});

describe('A server that knows that it is not a member', () => {
  it.each([
    { why: 'it was removed', candidates: 1, entries: 2, changes: true },
    { why: 'it was replaced', candidates: 1, joint: true },
    {
      why: 'it asks for pre-votes',
      servers: 3,
      members: 2,
      terms: 1,
      changes: true,
      prevote: true,
    },
    { why: 'it was never added', members: 1, terms: 1, changes: true },
  ])('leads only under the earlier rules if $why', ({ why: _, ...given }) => {
    const verdicts = ['current', 'earlier'].map((rules) => {
      const parameters = { servers: 2, ...given, rules };
      return checkSync(withOnly(['leadersBelong'], raft), { parameters }).verdict;
    });
    expect(verdicts).toEqual(['holds in bounds', 'violated']);
  });
});

it.each([{ joint: true }, { changes: true, entries: 2 }])(
  'lets a server that has forgotten its removal lead only until its next commit: %j',
  (given) => {
    const { invariant, reachable } = propertiesFor<typeof roles>();
    const removedLeaders = (view: ViewOf<typeof roles>) =>
      view
        .all('server')
        .filter((one) => one.matches('leader') && !membersOf(one.context).includes(one.id));
    const properties = {
      isLeaving: invariant('it has an entry that it can commit', (view) =>
        removedLeaders(view).every(
          ({ context: { log, commitIndex, currentTerm } }) =>
            commitIndex < log.length && log.at(-1)?.term === currentTerm,
        ),
      ),
      isElectedAgain: reachable('it leads after a restart', (view) =>
        removedLeaders(view).some(({ context }) => context.commitIndex === 0),
      ),
    };
    const parameters = { servers: 2, candidates: 1, crashes: 1, ...given };
    const result = checkSync({ ...raft, properties }, { parameters });
    expect(verdictsOf(result)).toEqual({ isLeaving: 'holds in bounds', isElectedAgain: 'holds' });
  },
);

it("explores the last leader's reads with leases, too", () => {
  expect(
    caughtBy(raft, 'reads-before-own-commit', { servers: 2, entries: 0, leases: true })?.verdict,
  ).toBe('violated');
});

describe('A lease', () => {
  const parameters = { candidates: 2, entries: 0, noop: true, leases: true };

  it.each([{ drift: { ticks: 1, processes: ['server1'] } }, { pause: { max: 1 } }])(
    'gives a stale read with %j',
    (faults) => {
      expect(checkSync(withOnly(['freshReads'], raft), { parameters, faults }).verdict).toBe(
        'violated',
      );
    },
  );
});

it('violates nothing in random runs with the options together', () => {
  const options = [
    'noop',
    'checkQuorum',
    'transfers',
    'leases',
    'prevote',
    'changes',
    'compacts',
    'timed',
  ];
  const bounds = { terms: 6, entries: 3, reads: 3, crashes: 1 };
  const parameters = { ...bounds, ...Object.fromEntries(options.map((name) => [name, true])) };
  const { properties } = walkSync(raft, { parameters, walks: 40, depth: 150 });
  expect(
    properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name),
  ).toEqual([]);
  expect(properties.find(({ name }) => name === 'canRead')?.verdict).toBe('holds');
});
