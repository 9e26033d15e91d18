import { defineProtocol, role } from '#faultline';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { findAnswer } from '../../../src/lab/answer.ts';
import { settingsFor } from '../../../src/traces/files/link.ts';

it('says No for a growing list only with the line that it offers', async () => {
  const chart = createMachine({
    types: { context: {} as { jobs: readonly number[] } },
    context: { jobs: [] },
    on: { add: { actions: assign(({ context }) => ({ jobs: [...context.jobs, 1] })) } },
  });
  const answerWith = (bounds: { readonly budgets?: { queue: { add: number } } }) => {
    const protocol = defineProtocol({
      id: 'jobs',
      roles: () => ({ queue: role(chart, { stimuli: ['add'] }) }),
      properties: ({ invariant }) => ({
        fine: invariant('no job is 0', (view) => !view.process('queue').context.jobs.includes(0)),
      }),
      ...bounds,
    });
    return findAnswer(protocol, settingsFor('jobs', undefined), { statesMax: 100_000 });
  };
  const { word, line, accept } = await answerWith({});
  const add = Number(accept?.acceptWith[1]?.split('=')[1]);
  expect(word).toBe('Not known yet');
  expect(line).toContain(
    `× add for each queue, without failures. There is no proof, because “jobs” of queue keeps growing.`,
  );
  expect(accept).toEqual({
    line: `budgets: { queue: { add: ${add} } },`,
    acceptWith: ['--budget', `queue.add=${add}`],
  });
  const accepted = await answerWith({ budgets: { queue: { add } } });
  expect([accepted.word, accepted.accept]).toEqual(['No', undefined]);
  // The further searches have tried a pause, a crash and a partition.
  expect(accepted.line).toMatch(
    / Not tried: dropped messages, duplicated messages, losses of durable data, restarts\.$/,
  );
});
