import { checkSync, propertiesFor, strong, weak, type Fairness } from '#faultline';
import { describe, expect, it } from 'vitest';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy, labelsOf, replayedLabels } from '../../../model-tests/support/caught.ts';
import { saga, type roles } from '../spec.ts';

const promises = [
  'sagaAtomicity',
  'writesAhead',
  'stability',
  'finishes',
  'exactlyOnceEffect',
  'reverseOrder',
] as const;

const possibilities = [
  'canFinish',
  'canAbort',
  'canUndoUnknown',
  'canUndoNothing',
  'canRecover',
] as const;

const notPromised = ['isolation', 'noDirtyRead', 'noLostUpdate'] as const;

const allHold = Object.fromEntries(
  [...promises, ...possibilities, ...notPromised].map((name) => [name, 'holds']),
);

/** A network that delivers in any order, without loss or duplication. */
const lossless = { loss: { max: 0 }, duplication: { max: 0 } } as const;
describe('A saga', () => {
  const crashing = checkSync(saga, { parameters: { services: 2, sagas: 1, crashes: 1 } });

  it('satisfies its properties if a process crashes, and exercises all charts, messages and faults', () => {
    expect(verdictsOf(crashing)).toEqual({ ...allHold, isolation: 'violated' });
    expect(countsOf(crashing)).toEqual([37_360, 488_233, 15]);
    expect(crashing.coverage.complete).toBe(true);
    expect(crashing.coverage.items.filter(({ exercised }) => !exercised)).toEqual([]);
  });

  it('has witnesses of the expected lengths', async () => {
    const witnesses = crashing.properties.filter(({ kind }) => kind === 'reachable');
    const steps = witnesses.map(({ name, trace }) => [name, trace?.steps.length]);
    expect(Object.fromEntries(steps)).toEqual({
      // Begin; exec and ok for each step.
      canFinish: 1 + 2 * 2,
      // Begin; exec and ok for the first step; the second service sells out; exec and fail; comp
      // and its answer.
      canAbort: 1 + 2 + 1 + 2 + 2,
      // Begin; exec and ok for the first step; exec for the second; a timeout; comp and its answer
      // for each.
      canUndoUnknown: 1 + 2 + 1 + 1 + 2 * 2,
      // Begin; a timeout; comp and its answer, while the exec is in flight.
      canUndoNothing: 1 + 1 + 2,
      // As canFinish; a crash and a restart.
      canRecover: 1 + 2 * 2 + 2,
    });
    for (const property of witnesses) {
      expect(await replayedLabels(saga, property)).toEqual(labelsOf(property));
    }
  });

  it('is isolated with a single step, and has no dirty reads as the only saga', () => {
    const result = checkSync(saga, { parameters: { services: 1, sagas: 1, crashes: 1 } });
    expect(verdictsOf(result)).toEqual(allHold);
    expect(countsOf(result)).toEqual([861, 5_992, 10]);
  });

  it.each([
    { crashes: 1, counts: [12_496, 73_887, 22] },
    { crashes: 0, counts: [3_124, 17_593, 21] },
  ])('satisfies its properties without message loss: $crashes crashes', (row) => {
    const parameters = { services: 2, sagas: 1, crashes: row.crashes };
    const result = checkSync(saga, { parameters, network: lossless });
    const seen = { isolation: 'violated', canRecover: row.crashes === 0 ? 'violated' : 'holds' };
    expect(verdictsOf(result)).toEqual({ ...allHold, ...seen });
    expect(countsOf(result)).toEqual(row.counts);
  });

  it('satisfies its properties if an orchestrator crashes between its log write and its message', () => {
    const crash = { roles: ['orchestrator'], max: 2, restart: true, cutsBroadcast: true };
    const parameters = { services: 2, sagas: 1, crashes: 1 };
    const result = checkSync(saga, { parameters, faults: { crash } });
    expect(verdictsOf(result)).toEqual({ ...allHold, isolation: 'violated' });
    expect(result.coverage.items.filter(({ exercised }) => !exercised)).toEqual([]);
  });

  it('does not tolerate the loss of a ledger', () => {
    const crash = { roles: ['service'], max: 1, restart: true, amnesia: 1 } as const;
    const parameters = { services: 1, sagas: 1, crashes: 1 };
    const result = checkSync(saga, { parameters, faults: { crash }, keepGoing: true });
    expect(verdictsOf(result)).toMatchObject({
      sagaAtomicity: 'violated',
      exactlyOnceEffect: 'violated',
    });
  });
});

describe('Two sagas at the same service', () => {
  const twoSagas = { services: 1, sagas: 2, crashes: 0 };

  it('lose an update if the first is compensated after the second has written', () => {
    const { properties } = checkSync(saga, { parameters: twoSagas, network: lossless });
    expect(labelsOf(properties.find(({ name }) => name === 'noLostUpdate'))).toEqual([
      'stimulus begin at orchestrator1',
      'timeout stepTimeout at orchestrator1',
      'stimulus begin at orchestrator2',
      'deliver exec orchestrator1 → service1',
      'deliver exec orchestrator2 → service1',
      'deliver comp orchestrator1 → service1',
    ]);
  });
});

describe('A saga with a pivot', () => {
  it('ends eventually next to another saga with a lock, if each message is delivered eventually', () => {
    const parameters = { services: 1, sagas: 2, crashes: 0, locks: true, pivot: 1 };
    const result = checkSync(saga, { parameters });
    expect([result.verdict, verdictsOf(result).finishesForward]).toEqual(['holds', 'holds']);
  });
});

// Garcia-Molina & Salem 1987: a saga that cannot go forward can always go back.
describe('The end of a saga', () => {
  const { leadsTo } = propertiesFor<typeof roles>();

  type Predicate = Parameters<typeof leadsTo>[1]['whenever'];

  const isOver: Predicate = (view) =>
    view.process('orchestrator1').context.mode === 'done' ||
    view.process('orchestrator1').context.mode === 'aborted';

  const hasBegun: Predicate = (view) => view.process('orchestrator1').context.mode !== 'idle';

  /** The verdict on whether a saga with one step ends, under these fairness assumptions. */
  function verdictUnder(fairness: readonly Fairness[], network = {}) {
    const finishes = leadsTo(
      'it finishes',
      { whenever: hasBegun, eventually: isOver },
      { fairness },
    );
    const protocol = { ...saga, properties: { finishes }, monitorsFor: () => ({}) };
    const result = checkSync(
      { ...protocol, expectationsFor: () => ({}) },
      { parameters: { services: 1, sagas: 1, crashes: 1 }, network },
    );
    return result.verdict;
  }

  const compensations = (of: typeof weak) =>
    (['comp', 'compOk'] as const).map((message) => of({ kind: 'deliver', message }));

  const retries = weak({ kind: 'timeout', timer: 'retryTimeout' });

  const givesUp = weak({ kind: 'timeout', timer: 'stepTimeout' });

  const restarts = weak('restart');

  it('needs strong fairness for compensations, which are sent repeatedly, if messages can be lost', () => {
    const others = [retries, givesUp, restarts];
    expect(verdictUnder([...compensations(strong), ...others])).toBe('holds');
    expect(verdictUnder([...compensations(weak), ...others])).toBe('violated');
    expect(verdictUnder([...compensations(weak), ...others], lossless)).toBe('holds');
  });

  it('needs an orchestrator that restarts, retries, and times out', () => {
    const fair = compensations(strong);
    expect(verdictUnder([...fair, retries, givesUp])).toBe('violated');
    expect(verdictUnder([...fair, givesUp, restarts])).toBe('violated');
    expect(verdictUnder([...fair, retries, restarts])).toBe('violated');
    // Without the timeout, a saga ends if its steps are executed and answered.
    const steps = ['exec', 'ok', 'fail'].map((message) => strong({ kind: 'deliver', message }));
    expect(verdictUnder([...fair, ...steps, retries, restarts])).toBe('holds');
  });
});

describe('A mutation of the saga', () => {
  // The other lengths come from a model written without charts. There, answering a message and
  // aborting are separate steps, and whether a step fails is decided when its request is delivered.
  it.each([
    { name: 'exec-not-idempotent', steps: 4, finer: 4 },
    { name: 'comp-not-idempotent', steps: 6, finer: 7 },
    { name: 'blind-compensation', steps: 3, finer: 4 },
    { name: 'no-tombstone', steps: 5, finer: 7 },
    { name: 'skip-unknown', steps: 3, finer: 4 },
    { name: 'forward-order', steps: 8, finer: 11 },
    { name: 'fail-not-recorded', steps: 7, finer: 6 },
  ])('takes $steps steps, or $finer finer ones, without duplicates: $name', (row) => {
    const { properties } = checkSync(saga, { mutation: row.name, network: lossless });
    const violates = saga.mutations[row.name]?.violates;
    const labels = labelsOf(properties.find(({ name }) => name === violates)) ?? [];
    expect(labels).toHaveLength(row.steps);
    const sends = labels.filter((label) => /^deliver (ok|fail|compOk)|stepTimeout/.test(label));
    const choices = labels.filter((label) => /sellOut|restock/.test(label));
    expect(labels.length + sends.length - choices.length).toBe(row.finer);
  });

  it.each([
    { name: 'forward-order', parameters: { services: 1 }, why: 'there is one step' },
    { name: 'send-before-log', parameters: { services: 1 }, why: 'there is no next step' },
    { name: 'restart-from-zero', parameters: { crashes: 0 }, why: 'no process restarts' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(saga, name, parameters)?.verdict).toBe('holds');
  });

  it('is not caught if no message is lost: compensation-not-retried', () => {
    const choices = { mutation: 'compensation-not-retried', network: lossless } as const;
    expect(verdictsOf(checkSync(saga, choices))).toMatchObject({ finishes: 'holds' });
  });
});

it('satisfies the properties of two sagas that share two services, with locks and a pivot', () => {
  const network = { loss: { max: 0 }, duplication: { max: 0 } } as const;
  const parameters = { services: 2, sagas: 2, crashes: 0, locks: true, pivot: 1 };
  const result = checkSync(saga, { parameters, network });
  const verdicts = Object.entries(verdictsOf(result));
  expect(verdicts.filter(([, verdict]) => verdict !== 'holds')).toEqual([
    ['isolation', 'violated'],
    // No step is compensated, because the first one is the pivot.
    ['canUndoUnknown', 'violated'],
    ['canUndoNothing', 'violated'],
    ['canRecover', 'violated'],
  ]);
  expect(countsOf(result)).toEqual([21_992, 165_469, 26]);
});
