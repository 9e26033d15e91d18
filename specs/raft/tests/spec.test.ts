import { describe, expect, it } from 'vitest';
import { transition } from 'xstate';
import { server } from '../spec.ts';
import { fullStartOf } from '../extensions/state.ts';

describe('Raft', () => {
  it.each([
    [2, 1],
    [1, 1],
  ])('moves nextIndex from %i to %i when a request of an old term is refused', (before, after) => {
    const ids = ['server1', 'server2'];
    const given = {
      id: 'server1',
      servers: ids,
      members: ids,
      answersStale: true,
      asksFirst: false,
    };
    const log = [{ term: 1, command: 'x' }];
    const context = { ...fullStartOf(given), currentTerm: 3, log, nextIndex: { server2: before } };
    const [next] = transition(server, server.resolveState({ value: 'leader', context }), {
      type: 'appended',
      from: 'server2',
      term: 3,
      success: false,
      index: before - 1,
    });
    expect(next.context.nextIndex).toEqual({ server2: after });
  });
});
