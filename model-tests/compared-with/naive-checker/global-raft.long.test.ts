import { checkSync, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { findingsOf } from './comparison.ts';
import { globalRaft } from './global-raft.ts';
import { naiveSearch } from './naive-search.ts';

/** Two leaders remove different servers, so that their quorums no longer overlap. */
const bug = [
  { type: 'elect', i: 0, quorum: [0, 1, 2] },
  { type: 'remove', i: 0, j: 1 },
  { type: 'elect', i: 1, quorum: [1, 2, 3] },
  { type: 'remove', i: 1, j: 0 },
  { type: 'copy', i: 1, j: 2 },
  { type: 'commit', i: 1 },
  { type: 'copy', i: 2, j: 0 },
  { type: 'elect', i: 0, quorum: [0, 3] },
] as const;

describe('Raft with one global state', () => {
  const raft: Protocol = globalRaft;

  it('has the first states of the reference semantics', () => {
    const result = checkSync(raft, { depthMax: 3, keepGoing: true });
    expect(findingsOf(result)).toEqual(naiveSearch(raft, 3));
  });

  // The whole search is a row of `npm run bench`.
  it.each([
    [false, 'violated'],
    [true, 'holds'],
  ])('along the steps of its bug, with fixed: %s, is %s', (fixed, verdict) => {
    const steps = new Set(bug.map((event) => JSON.stringify(event)));
    const rolesFor: Protocol['rolesFor'] = (parameters) => {
      const world = raft.rolesFor(parameters).world!;
      const chooseStimuli: typeof world.chooseStimuli = (process) =>
        (world.chooseStimuli!(process) as object[]).filter((event) =>
          steps.has(JSON.stringify(event)),
        );
      return { world: { ...world, chooseStimuli } };
    };
    const [complete] = checkSync({ ...raft, rolesFor }, { parameters: { fixed } }).properties;
    expect([complete?.verdict, complete?.trace?.steps.length]).toEqual([
      verdict,
      fixed ? undefined : 8,
    ]);
  });
});
