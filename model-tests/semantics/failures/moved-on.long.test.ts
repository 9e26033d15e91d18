import {
  alterChart,
  check,
  checkSync,
  defineProtocol,
  modelOf,
  role,
  type CheckOptions,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { countsOf } from '../../compared-with/published-models/counts.ts';
import { naiveCounts } from '../../compared-with/published-models/naive-search.ts';

const client = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { ask: { target: 'waiting', actions: emit({ type: 'request', to: 'server' }) } } },
    waiting: { on: { reply: 'done' }, after: { 10: 'done' } },
    done: {},
  },
});

/** It closes the session of a client that seems dead, and then ignores that client. */
const server = createMachine({
  initial: 'open',
  states: {
    open: {
      on: { request: { actions: emit({ type: 'reply', to: 'client' }) } },
      after: { 20: 'closed' },
    },
    closed: { tags: 'closed' },
  },
});

const session = (givesUpOn: Readonly<Record<string, readonly string[]>>, chart = server) =>
  defineProtocol({
    id: 'session',
    time: { timeouts: 'accurate' },
    faults: { pause: { roles: ['client'], max: 1 } },
    roles: () => ({
      client: role(client, { stimuli: ['ask'], awaits: { 10: () => ['server'] }, givesUpOn }),
      server: role(chart, { awaits: { 20: () => ['client'] }, suspectsPaused: true }),
    }),
    properties: ({ deadlockFree }) => ({
      ends: deadlockFree('the wait ends', {
        ends: (view) => view.process('client').matches('done'),
      }),
    }),
  });

describe('An accurate timer with givesUpOn', () => {
  it('ends the wait for a process that has moved on', () => {
    expect(checkSync(session({})).verdict).toBe('violated');
    expect(checkSync(session({ 10: ['closed'] })).verdict).toBe('holds');
  });

  it('hides no missing answer in a run without faults', () => {
    const forgetful = alterChart(server, {
      states: { open: { on: { request: { target: 'closed', actions: [] } } } },
    });
    expect(checkSync(session({ 10: ['closed'] }, forgetful)).verdict).toBe('violated');
  });

  it('rejects an unknown tag or timer', () => {
    expect(() => modelOf(session({ 10: ['close'] }))).toThrow('FL106');
    expect(() => modelOf(session({ 11: ['closed'] }))).toThrow('FL108');
  });

  it.each<CheckOptions>([
    { network: { loss: { max: 1 } } },
    { network: { order: 'fifo', loss: { max: 1 } } },
    { network: { loss: { max: 'unbounded' } } },
    { faults: { pause: { max: 1 } } },
    { faults: { partition: { max: 1, mustHeal: true } } },
  ])(
    'lets three-phase commit terminate, in the same states in every search: %j',
    async (faults) => {
      const options = { ...faults, parameters: { participants: 2, crashes: 0 } };
      const result = checkSync(threePhaseCommit, { ...options, keepGoing: true });
      const holding = result.properties
        .filter(({ verdict }) => verdict === 'holds')
        .map(({ name }) => name);
      expect(holding).toEqual(
        expect.arrayContaining(['termination', 'neverBlocks', 'abortValidity', 'commits']),
      );
      expect(countsOf(result)).toEqual(naiveCounts(threePhaseCommit, options));
      const symbolic = await check(threePhaseCommit, {
        ...options,
        keepGoing: true,
        symbolic: true,
      });
      expect(symbolic.distinctStates).toBe(result.distinctStates);
    },
  );
});
