import { checkSync, defineProtocol, monitor, role, type CheckOptions } from '#faultline';
import { assign, emit, setup } from 'xstate';
import { describe, expect, it } from 'vitest';
import { enabledAfter } from './enabled-after.ts';

type Order = readonly ('process' | 'write')[];

/** Accepts a job until its context records that the job is done. */
const consumerDoing = (order: Order) =>
  setup({
    types: {
      context: {} as { readonly done: boolean },
      input: {} as { readonly recovered: { readonly done: boolean } | undefined },
      emitted: {} as { readonly type: 'processed' },
    },
    actions: { process: emit({ type: 'processed' }), write: assign({ done: true }) },
    guards: { isNew: ({ context }) => !context.done },
  }).createMachine({
    id: 'consumer',
    context: ({ input }) => ({ done: input.recovered?.done ?? false }),
    on: { job: { guard: 'isNew', actions: order } },
  });

const counter = setup({}).createMachine({
  id: 'counter',
  initial: 'never',
  states: {
    never: { on: { processed: 'once' } },
    once: { on: { processed: 'twice' } },
    twice: { tags: 'violation' },
  },
});

/** A consumer that may crash once, and a monitor that counts how often it processes the job. */
const consuming = (order: Order) =>
  defineProtocol({
    id: 'consuming',
    title: 'Consuming',
    roles: () => ({
      consumer: role(consumerDoing(order), {
        input: {},
        durable: ['done'],
        stimuli: [{ type: 'job' }],
      }),
    }),
    faults: { crash: { max: 1, restart: true, cutsBroadcast: true } },
    monitors: { atMostOnce: monitor('the job is processed at most once', counter) },
    properties: ({ invariant }) => ({
      atLeastOnce: invariant(
        'a job marked as done has been processed',
        (view) =>
          !view.process('consumer').context.done || !view.monitor('atMostOnce').matches('never'),
      ),
    }),
  });

function resultsOf(order: Order, options: CheckOptions = {}) {
  const { properties } = checkSync(consuming(order), { keepGoing: true, ...options });
  return Object.fromEntries(
    properties.map(({ name, trace }) => [name, trace?.steps.map(({ label }) => label) ?? 'holds']),
  );
}

const cut = 'crash consumer during stimulus job at consumer, nothing sent';

describe('A crash between an observation and a durable write', () => {
  it('makes a consumer process the job twice if it processes before it writes', () => {
    expect(resultsOf(['process', 'write'])).toEqual({
      atMostOnce: [
        `${cut}, processed heard, nothing written`,
        'restart consumer',
        'stimulus job at consumer',
      ],
      atLeastOnce: 'holds',
    });
  });

  it('makes a consumer never process the job if it writes first', () => {
    expect(resultsOf(['write', 'process'])).toEqual({
      atMostOnce: 'holds',
      atLeastOnce: [`${cut}, 1 write made`],
    });
  });

  it('is impossible if processes crash only between steps', () => {
    const faults = { crash: { cutsBroadcast: false } };
    for (const order of [
      ['process', 'write'],
      ['write', 'process'],
    ] as const) {
      expect(resultsOf(order, { faults })).toEqual({ atMostOnce: 'holds', atLeastOnce: 'holds' });
    }
  });

  it('can follow each observation', () => {
    const job = ['process', 'process', 'write', 'process'] as const;
    const cuts = enabledAfter(consuming(job)).filter((label) => label.startsWith(cut));
    expect(cuts).toEqual([
      cut,
      `${cut}, 1 write made`,
      `${cut}, processed and processed heard, nothing written`,
      `${cut}, processed heard, nothing written`,
    ]);
  });
});
