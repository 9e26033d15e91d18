import { boolean, checkSync, defineProtocol, role, type Protocol } from '#faultline';
import { beforeAll, describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { findingsOf } from '../oracle/comparison.ts';
import { naiveSearch } from '../oracle/naive-search.ts';
import { codeBlocksIn } from './code-blocks.ts';
import { readPage } from './page-files.ts';
import { runBlock } from './run-block.ts';

const { text } = codeBlocksIn(readPage('docs/reference/other-tools.md')).find((block) =>
  block.text.includes('export const raft'),
)!;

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
  let raft!: Protocol;
  beforeAll(async () => {
    const module = text.replaceAll(/^import .*$/gm, '').replace('export const', 'const');
    const see = (protocol: Protocol) => void (raft = protocol);
    await runBlock(`${module}\nsee(raft);`, { assign, boolean, defineProtocol, role, setup, see });
  });

  it('has at most 55 lines', () => {
    expect(text.trim().split('\n').length).toBeLessThanOrEqual(55);
  });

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
