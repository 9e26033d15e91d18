import {
  checkSync,
  defineProtocol,
  role,
  send,
  stateGraph,
  walkSync,
  type Faults,
  type Received,
  type Sent,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { createMachine, setup, type AnyStateMachine } from 'xstate';

const worker = createMachine({
  initial: 'waits',
  states: { waits: { on: { job: 'done' } }, done: {} },
});

/** Two workers that never receive a job. */
function jobless(faults: Faults) {
  return defineProtocol({
    id: 'jobless',
    title: 'Workers without a job',
    faults,
    roles: () => ({ worker: role(worker, { count: 2, symmetric: true }) }),
    properties: ({ deadlockFree }) => ({
      ends: deadlockFree('the job is done', {
        ends: (view) => view.process('worker1').matches('done'),
      }),
    }),
  });
}

const max = 'unbounded';

describe('A state in which only faults and repairs are enabled', () => {
  it.each<{ readonly faults: Faults; readonly states: number }>([
    { faults: {}, states: 1 },
    { faults: { pause: { max } }, states: 4 },
    { faults: { crash: { max, restart: true } }, states: 4 },
    { faults: { crash: { max: 1 } }, states: 3 },
    { faults: { partition: { max } }, states: 2 },
    { faults: { pause: { max }, partition: { max }, crash: { max, restart: true } }, states: 18 },
  ])('is a deadlock in every kind of search: $faults', ({ faults, states }) => {
    const protocol = jobless(faults);
    for (const options of [{}, { search: 'depth-first' }, { symmetry: true }] as const) {
      const [ends] = checkSync(protocol, options).properties;
      expect([ends?.verdict, ends?.trace?.steps.length]).toEqual(['violated', 0]);
    }
    expect(walkSync(protocol).properties[0]?.trace?.steps).toEqual([]);
    expect(checkSync(protocol, { keepGoing: true }).endStates).toBe(states);
    const marked = stateGraph(protocol, { judge: true }).states;
    expect(marked.map(({ violates }) => violates)).toEqual(marked.map(() => ['ends']));
    expect(marked).toHaveLength(states);
  });

  it('is not a deadlock if a repair enables another action', () => {
    const starter = createMachine({
      initial: 'up',
      states: { up: { after: { 1: 'tired' } }, tired: {} },
    });
    const protocol = defineProtocol({
      id: 'starter',
      title: 'A process that sets a timer when it starts',
      faults: { crash: { max, restart: true } },
      roles: () => ({ starter: role(starter) }),
      properties: ({ deadlockFree }) => ({ ends: deadlockFree('never', { ends: () => false }) }),
    });
    const { properties, endStates, distinctStates } = checkSync(protocol, { keepGoing: true });
    // Up, tired, down. A crash and a restart would lead on from "tired", but a crash is never
    // guaranteed.
    expect([distinctStates, endStates]).toEqual([3, 1]);
    expect(properties[0]?.trace?.steps.map(({ label }) => label)).toEqual(['timeout 1 at starter']);
  });

  it.each([
    { search: 'breadth-first' },
    { search: 'depth-first' },
    { search: 'depth-first', faults: { crash: { max: 1 } } },
  ] as const)('is shown with the fewest faults on a shortest path: %o', (options) => {
    const asker = setup({
      types: { emitted: {} as Sent<{ type: 'question' }> },
      actions: { ask: send('answerer', { type: 'question' }) },
    }).createMachine({ entry: 'ask' });
    const answerer = setup({
      types: { events: {} as Received<{ type: 'question' }> },
    }).createMachine({
      initial: 'here',
      states: { here: { on: { question: 'bored' } }, bored: {} },
    });
    const protocol = defineProtocol({
      id: 'question',
      title: 'A question without an answer',
      network: { order: 'fifo', loss: { max } },
      roles: () => ({ answerer: role(answerer), asker: role(asker) }),
      properties: ({ deadlockFree }) => ({ ends: deadlockFree('never', { ends: () => false }) }),
    });
    const [ends] = checkSync(protocol, options).properties;
    expect(ends?.trace?.steps.map(({ label }) => label)).toEqual([
      'deliver question asker → answerer',
    ]);
  });
});

describe('A deadlock at the bounds of a search', () => {
  /** Gets stuck after two steps, or after four by a detour. */
  const job = createMachine({
    initial: 'queued',
    states: {
      queued: { on: { next: 'running', wait: 'slow' } },
      running: { on: { next: 'stuck' } },
      slow: { on: { next: 'far' } },
      far: { on: { next: 'farther' } },
      farther: { on: { next: 'lost' } },
      stuck: {},
      lost: {},
    },
  });
  const bounded = (outside: readonly string[], chart: AnyStateMachine = job) =>
    defineProtocol({
      id: 'job',
      roles: () => ({ job: role(chart, { stimuli: ['next', 'wait'] }) }),
      constraint: (view) => !outside.some((state) => view.processes[0]!.matches(state)),
      properties: ({ deadlockFree }) => ({ free: deadlockFree('it never gets stuck') }),
    });
  const outcome = (...given: Parameters<typeof checkSync>) => {
    const [free] = checkSync(...given).properties;
    return [free?.verdict, free?.trace?.steps.length];
  };

  it.each([{}, { search: 'depth-first' }] as const)('is found: %o', (options) => {
    expect(outcome(bounded([]), { ...options, depthMax: 3 })).toEqual(['violated', 2]);
    expect(outcome(bounded(['stuck', 'slow']), options)).toEqual(['violated', 2]);
  });

  it('is found with symmetry', () => {
    const protocol = defineProtocol({
      id: 'jobs',
      roles: () => ({ job: role(job, { count: 2, symmetric: true, stimuli: ['next'] }) }),
      constraint: (view) => !view.all('job').every((one) => one.matches('stuck')),
      properties: ({ deadlockFree }) => ({ free: deadlockFree('they never get stuck') }),
    });
    expect(outcome(protocol, { symmetry: true })).toEqual(['violated', 4]);
  });

  it.each([0, 1])('is found after many batches of independent steps, with %i crashes', (max) => {
    const protocol = defineProtocol({
      id: 'jobs',
      roles: () => ({ job: role(job, { count: 8, stimuli: ['next'] }) }),
      faults: { crash: { max, processes: ['job1'] } },
      constraint: (view) => !view.all('job').every((one) => one.matches('stuck')),
      properties: ({ deadlockFree }) => ({
        free: deadlockFree('they never all get stuck', {
          ends: (view) => !view.all('job').every((one) => one.matches('stuck')),
        }),
      }),
    });
    expect(outcome(protocol, { search: 'breadth-first' })).toEqual(['violated', 16]);
  });

  it('is shown if it is nearer than one within them', () => {
    expect(outcome(bounded(['stuck']))).toEqual(['violated', 2]);
  });

  it('is none if a step leads on', () => {
    expect(outcome(bounded([]), { depthMax: 2 })).toEqual(['holds in bounds', undefined]);
    expect(outcome(bounded(['running', 'far']))).toEqual(['holds in bounds', undefined]);
  });

  it('is none if a step beyond them throws an error', () => {
    const guard = () => {
      throw new Error('too far');
    };
    const chart = createMachine({
      initial: 'near',
      states: { near: { on: { next: 'far', wait: 'far' } }, far: { on: { next: { guard } } } },
    });
    expect(outcome(bounded(['far'], chart))).toEqual(['holds in bounds', undefined]);
  });
});
