import { defineProtocol, modelOf, role, send, type Trace } from '#faultline';
import { assign, createMachine } from 'xstate';
import { redis } from '../../specs/servers/redis/role.ts';
import type { Action } from '../../src/engine/system/action.ts';
import { initialStates, stepFor, stepsFrom } from '../../src/engine/system/steps.ts';
import { System } from '../../src/engine/system/system.ts';
import { withTick } from '../../src/engine/system/time/tick-length.ts';
import { traceAlong } from '../../src/engine/verdict/trace.ts';
import type { Model } from '../../src/protocol/model.ts';
import { fitsAction } from '../../src/traces/simulation/script.ts';

const worker = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { start: 'asking' } },
    asking: {
      entry: send('redis', { type: 'command', args: ['SET', 'lock', 'x', 'NX', 'PX', 45_000] }),
      on: {
        reply: [
          { guard: ({ event }) => event.value === 'OK', target: 'working' },
          { target: 'sleeping' },
        ],
      },
    },
    sleeping: { after: { 5000: 'asking' } },
    working: { after: { 86_400_000: 'idle' } },
  },
});

/** A lock that expires while its holder works. */
export const lock = defineProtocol({
  id: 'lock',
  roles: () => ({ worker: role(worker, { count: 2, stimuli: ['start'] }), redis: redis({}) }),
  time: { timeouts: 'timed', tick: 1000, delayMax: 60 },
  faults: {
    pause: { max: 1, roles: ['worker'] },
    crash: { max: 1, restart: true, roles: ['worker'] },
  },
  properties: ({ invariant }) => ({
    alone: invariant(
      'at most one worker works',
      (view) => view.count('worker', (one) => one.matches('working')) <= 1,
    ),
  }),
});

const store = createMachine({
  context: { grantedAt: 0 },
  initial: 'booting',
  states: {
    booting: { after: { 600_000: 'granted' } },
    granted: {
      entry: assign({ grantedAt: () => Date.now() }),
      on: {
        renew: {
          guard: ({ context }) => Math.abs(Date.now() - context.grantedAt - 14_000) < 2000,
          target: 'renewed',
        },
      },
    },
    renewed: {},
  },
});

/**
 * A lease that can be renewed only between 12 s and 16 s. The first read of the clock comes after
 * ten minutes.
 */
export const lease = defineProtocol({
  id: 'lease',
  roles: () => ({ store: role(store, { stimuli: ['renew'] }) }),
  time: { timeouts: 'timed', tick: 100 },
  properties: ({ deadlockFree, reachable, stepInvariant }) => ({
    live: deadlockFree('the lease can be renewed', {
      ends: (view) => view.process('store').matches('renewed'),
    }),
    renews: reachable('the lease is renewed', (view) => view.process('store').matches('renewed')),
    stays: stepInvariant(
      'no step renews the lease',
      (_, after) => !after.process('store').matches('renewed'),
    ),
  }),
});

/** The model with clocks and this tick. */
export function fineModel(protocol: Model['protocol'], tick = 1): Model {
  return { ...withTick(modelOf(protocol), tick), clocks: {} };
}

/**
 * Takes some steps: labels, or the milliseconds of stretches. Undefined if a step isn't enabled.
 */
export function traceOfSteps(model: Model, steps: readonly (string | number)[]): Trace | undefined {
  const system = new System(model);
  const path = [initialStates(system)[0]!];
  const actions: Action[] = [];
  for (const written of steps) {
    const step =
      typeof written === 'number'
        ? stepFor(system, path.at(-1)!, { kind: 'tick', ms: written })
        : stepsFrom(system, path.at(-1)!).find(({ action }) => fitsAction(written, action));
    if (step === undefined) return undefined;
    path.push(step.slots);
    actions.push(step.action);
  }
  return traceAlong(model, system, path, actions);
}
