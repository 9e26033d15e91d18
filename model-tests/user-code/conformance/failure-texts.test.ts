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

function failureOf(bug: 'unsaved' | 'gives up' | 'no timer', crashes: number): Promise<string> {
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
      if (host.disk?.hasVoted && bug !== 'no timer') wait();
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
    'It has restarted from an empty disk, and the chart from its durable data {"hasVoted":true}.',
  );
});

it('draws each send, also of a message that is in flight already', async () => {
  expect((await failureOf('gives up', 0)).match(/sends ask/g)).toHaveLength(3);
});

it("doesn't blame a disk that has the chart's durable data", async () => {
  const failure = await failureOf('no timer', 1);
  expect(failure.split('\n')[1]).toBe('It doesn\'t run the timer "100". The chart runs "100".');
});

/**
 * Tests a process that counts requests, and answers each with a fixed `ack` and an `ack` of the
 * count.
 */
function counterFailureOf(bug: 'unsaved' | 'one ack' | 'deaf after a restart'): Promise<string> {
  const counter = createMachine({
    context: ({ input }) => ({
      count: (input as { recovered?: { count: number } } | undefined)?.recovered?.count ?? 0,
    }),
    on: {
      ask: {
        actions: [
          assign({ count: ({ context }) => context.count + 1 }),
          send('leader', { type: 'ack', count: 0 }),
          send('leader', ({ context }) => ({ type: 'ack', count: context.count })),
        ],
      },
    },
  });
  const protocol = defineProtocol({
    id: 'count',
    roles: () => ({
      counter: role(counter, { stimuli: ['ask'], durable: ['count'] }),
      leader: role(createMachine({})),
    }),
    network: { order: 'set' },
    faults: { crash: { max: 1, restart: true, roles: ['counter'] } },
  });
  const implementation = () =>
    adapt((input, host) => {
      let count: number = host.disk?.count ?? 0;
      return {
        receive() {
          if (bug === 'deaf after a restart' && input?.recovered !== undefined) return;
          count += 1;
          if (bug !== 'unsaved') host.save({ count });
          if (bug !== 'one ack' || count < 2) host.send({ type: 'ack', count: 0, to: 'leader' });
          host.send({ type: 'ack', count, to: 'leader' });
        },
      };
    });
  return expectRunsConform(protocol, { role: 'counter', seed: 1, implementation }).then(
    () => 'passed',
    (error: Error) => error.message,
  );
}

it('names the disk if the difference shows only after the restart', async () => {
  expect(await counterFailureOf('unsaved')).toContain(
    'It has restarted from an empty disk, and the chart from its durable data {"count":1}.',
  );
});

it("doesn't blame an empty disk if the chart had nothing to save", async () => {
  const failure = await counterFailureOf('deaf after a restart');
  expect(failure).toContain('differs from its chart in step 3');
  expect(failure).not.toContain('disk');
});

it('draws a repeated message beside a new one of its type', async () => {
  expect((await counterFailureOf('one ack')).match(/sends ack \(2 times\)/g)).toHaveLength(2);
});
