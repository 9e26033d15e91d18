import { defineProtocol, role, send } from 'faultline';
import { adapt, expectRunsConform } from 'faultline/testing';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';

const voter = createMachine({
  context: ({ input }) => ({
    hasVoted: Boolean(
      (input as { recovered?: { hasVoted: boolean } } | undefined)?.recovered?.hasVoted,
    ),
  }),
  initial: 'starting',
  states: {
    starting: { always: [{ guard: ({ context }) => context.hasVoted, target: 'waiting' }, 'idle'] },
    idle: { on: { vote: { target: 'waiting', actions: assign({ hasVoted: true }) } } },
    waiting: {
      after: {
        100: { target: 'waiting', reenter: true, actions: send('leader', { type: 'ask' }) },
      },
    },
  },
});

function failureOf(bug: 'unsaved' | 'gives up', crashes: number): Promise<string> {
  const protocol = defineProtocol({
    id: 'vote',
    roles: () => ({
      voter: role(voter, { stimuli: ['vote'], durable: ['hasVoted'] }),
      leader: role(createMachine({})),
    }),
    network: { order: 'set' },
    faults: { crash: { max: crashes, restart: true, roles: ['voter'] } },
  });
  const implementation = () =>
    adapt((_, host) => {
      let askCount = 0;
      let isWaiting = false;
      const wait = () => {
        isWaiting = true;
        host.startTimer('100', () => {
          askCount += 1;
          if (bug !== 'gives up' || askCount < 3) host.send({ type: 'ask', to: 'leader' });
          wait();
        });
      };
      if (host.disk?.hasVoted) wait();
      return {
        receive() {
          if (bug !== 'unsaved') host.save({ hasVoted: true });
          if (!isWaiting) wait();
        },
      };
    });
  return expectRunsConform(protocol, { role: 'voter', seed: 1, implementation }).then(
    () => 'passed',
    (error: Error) => error.message,
  );
}

it('names the disk first if a process differs when it restarts', async () => {
  expect((await failureOf('unsaved', 1)).split('\n')[1]).toContain(
    'It restarts from an empty disk, and the chart from its durable data {"hasVoted":true}.',
  );
});

it('draws each send, also of a message that is in flight already', async () => {
  expect((await failureOf('gives up', 0)).match(/sends ask/g)).toHaveLength(3);
});
