import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { threePhaseCommit } from '../spec.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy, labelsOf } from '../../../model-tests/support/caught.ts';

const promises = [
  'agreement',
  'commitValidity',
  'abortValidity',
  'stability',
  'refinesAtomicCommit',
  'committedBesideWaiting',
  'abortedBesidePreCommitted',
  'termination',
  'neverBlocks',
  'commits',
];

const possibilities = [
  'canCommit',
  'canAbort',
  'canCommitWithout',
  'canAbortAfterYes',
  'canBeUncertain',
];

const allHold = Object.fromEntries([...promises, ...possibilities].map((name) => [name, 'holds']));

const withoutCrash = {
  canCommitWithout: 'violated',
  canAbortAfterYes: 'violated',
  canBeUncertain: 'violated',
};

/** The verdict on agreement, and the steps of a shortest counterexample. */
function agreementOf(choices: Parameters<typeof checkSync>[1]) {
  const { properties } = checkSync(threePhaseCommit, { keepGoing: true, ...choices });
  const agreement = properties.find(({ name }) => name === 'agreement');
  return [agreement?.verdict, agreement?.trace?.steps.length];
}
describe('Three-phase commit', () => {
  it('satisfies its properties without crashes', () => {
    const result = checkSync(threePhaseCommit, { size: 'tiny', parameters: { crashes: 0 } });
    expect(result.verdict).toBe('holds');
    expect(verdictsOf(result)).toEqual({ ...allHold, ...withoutCrash, logsPhase: 'holds' });
    expect(countsOf(result)).toEqual([81, 144, 14]);
  });

  it('terminates for live processes, however many crash', () => {
    const everybody = { participants: 2, crashes: 3 };
    const result = checkSync(threePhaseCommit, { parameters: everybody });
    expect(verdictsOf(result)).toEqual({ ...allHold, logsPhase: 'holds' });
    expect(countsOf(result)).toEqual([3_293, 8_433, 21]);
  });

  it('takes a process for crashed if its message is lost, and is unsafe then', () => {
    const result = checkSync(threePhaseCommit, {
      size: 'tiny',
      network: { loss: { max: 1 } },
      keepGoing: true,
    });
    expect(verdictsOf(result)).toMatchObject({ agreement: 'violated', stability: 'holds' });
  });
});

describe('A partition', () => {
  it.each([
    { participants: 2, crashes: 1 },
    { participants: 3, crashes: 0 },
  ])('violates no agreement with $participants participants and $crashes crashes either', (row) => {
    const parameters = { ...row, partitions: 1, variant: 'quorum' };
    expect(agreementOf({ parameters })).toEqual(['holds', undefined]);
  });

  it('happens after the votes: one side aborts, and the other commits', () => {
    const choices = { mutation: 'partition', parameters: { participants: 1 } };
    const { properties } = checkSync(threePhaseCommit, choices);
    expect(labelsOf(properties.find(({ name }) => name === 'agreement'))).toEqual([
      'stimulus begin at coordinator',
      'deliver canCommit coordinator → participant1',
      'stimulus chooseYes at participant1',
      'deliver yes participant1 → coordinator',
      'partition coordinator | participant1',
      'timeout ackTimeout at coordinator',
      'timeout leaderTimeout at participant1',
    ]);
  });

  it.each([
    { participants: 1, termination: 7, naive: 7 },
    { participants: 2, termination: 13, naive: 11 },
  ])('violates it with and without the termination protocol: $participants participants', (row) => {
    const { participants, termination, naive } = row;
    const parameters = { participants, crashes: 0 };
    const faults = { partition: { max: 1 } };
    expect(agreementOf({ parameters, faults })).toEqual(['violated', termination]);
    const mutation = 'naive-timeouts';
    expect(agreementOf({ mutation, parameters, faults })).toEqual(['violated', naive]);
  });
});

describe('A pause', () => {
  const parameters = { participants: 1, crashes: 0 };

  it('splits the decision, but blocks no process', () => {
    const faults = { pause: { max: 1 } };
    const result = checkSync(threePhaseCommit, { parameters, faults, keepGoing: true });
    expect(verdictsOf(result)).toMatchObject({
      agreement: 'violated',
      committedBesideWaiting: 'violated',
      neverBlocks: 'holds',
    });
    // Three steps up to the vote, the pause, the abort, the resume, the vote arrives, the ignored
    // preCommit, and the commit.
    expect(agreementOf({ parameters, faults })).toEqual(['violated', 9]);
  });
});

describe('The quorum-based protocol', () => {
  const quorum = { variant: 'quorum', participants: 2, crashes: 0 };

  it.each([
    { freezes: 1 },
    { asynchronous: true },
    { asynchronous: true, crashes: 2 },
    { participants: 3, freezes: 1 },
  ])('keeps agreement only if a majority prepares to abort: %j', (faults) => {
    const parameters = { ...quorum, ...faults };
    expect(agreementOf({ parameters })).toEqual(['holds', undefined]);
    expect(agreementOf({ parameters: { ...parameters, aborts: 'at-once' } })[0]).toBe('violated');
  });

  it.each([false, true])('does not block after one crash, with restarts: %s', (recovers) => {
    const result = checkSync(threePhaseCommit, { parameters: { ...quorum, crashes: 1, recovers } });
    expect(verdictsOf(result)).toMatchObject({ termination: 'holds', neverBlocks: 'holds' });
  });
});

describe('Processes that recover', () => {
  // Skeen 1981: no process blocks unless all fail.
  it('wait forever if each of them has crashed, but stay safe', () => {
    const parameters = { participants: 1, crashes: 2, variant: 'recovering' };
    const result = checkSync(threePhaseCommit, { parameters });
    expect(result.verdict).toBe('holds');
    const blocked = { termination: 'violated', neverBlocks: 'violated' };
    expect(verdictsOf(result)).toEqual({ ...allHold, ...blocked, canFailTotally: 'holds' });
    expect(countsOf(result)).toEqual([1_175, 2_345, 20]);
  });

  it('wait forever if they are partitioned from those that know the decision', () => {
    const parameters = { participants: 1, crashes: 1, partitions: 1, variant: 'recovering' };
    const result = checkSync(threePhaseCommit, { parameters });
    expect([result.verdict, verdictsOf(result).termination]).toEqual(['holds', 'violated']);
  });
});

describe('A mutation of three-phase commit', () => {
  // In a model written without charts, they take 12 and 17 steps. There, sending a message is a
  // separate step, a request and its vote are one step, a crash during a broadcast is an additional
  // step, and a backup starts, asks and decides in separate steps.
  it.each([
    // Two canCommit and a preCommit are sent, and a crash; two votes.
    { name: 'naive-timeouts', separate: 12, ours: 12 - 3 - 1 + 2 },
    // Two canCommit, a preCommit and a stateRequest are sent, and two crashes; two votes.
    { name: 'tr4-skip-precommit', separate: 17, ours: 17 - 4 - 2 + 2 },
  ])(
    'has the length of another model, after accounting for different steps: $name',
    ({ name, ours }) => {
      expect(threePhaseCommit.mutations[name]?.steps).toBe(ours);
    },
  );

  // Skeen 1981: the problem is a message that reaches only some of the participants. The naive
  // timeouts are safe as long as no crash cuts off a broadcast, or with a single participant.
  it.each([
    { participants: 2, cutsBroadcast: false, agreement: ['holds', undefined] },
    { participants: 3, cutsBroadcast: false, agreement: ['holds', undefined] },
    { participants: 1, cutsBroadcast: true, agreement: ['holds', undefined] },
    { participants: 3, cutsBroadcast: true, agreement: ['violated', 13] },
  ])('naive-timeouts: $participants participants, cut $cutsBroadcast', (row) => {
    const { participants, cutsBroadcast, agreement } = row;
    const faults = { crash: { cutsBroadcast } };
    const parameters = { participants };
    expect(agreementOf({ mutation: 'naive-timeouts', parameters, faults })).toEqual(agreement);
  });

  // Messages of a crashed process are still delivered before any process times out. So the last
  // leader has received the preCommit, although the coordinator has not waited for its ack.
  it.each([2, 3])(
    'is not caught if no message is lost: ack-any, %i participants',
    (participants) => {
      const network = { loss: { max: 0 } };
      const choices = { mutation: 'ack-any', parameters: { participants }, network };
      expect(agreementOf(choices)).toEqual(['holds', undefined]);
    },
  );

  it('is not caught with one crash: tr4-skip-precommit, answers-early', () => {
    const parameters = { crashes: 1 };
    for (const mutation of ['tr4-skip-precommit', 'answers-early']) {
      expect(caughtBy(threePhaseCommit, mutation, parameters)?.verdict).toBe('holds');
    }
  });
});

describe('Three-phase commit', () => {
  it('may block if a process crashes again while it recovers, and exercises all of its charts', () => {
    const parameters = { participants: 2, crashes: 2, variant: 'recovering' };
    const result = checkSync(threePhaseCommit, { parameters });
    const others = result.properties.filter(({ verdict }) => verdict !== 'holds');
    // It has told only one process to abort. The coordinator waits for the answer of that one,
    // which is up.
    expect(others.map(({ name }) => name)).toEqual(['neverBlocks', 'canFailTotally']);
    const never = result.coverage.items.filter(({ exercised }) => !exercised);
    expect(never.map(({ name }) => name)).toEqual(['canFailTotally']);
    expect(countsOf(result)).toEqual([245_421, 783_274, 34]);
  });

  it.each([
    { mutation: 'partition', steps: 19 },
    { mutation: 'tr4-skip-precommit', steps: 22 },
  ])('takes longer to violate with three participants: $mutation', ({ mutation, steps }) => {
    const result = checkSync(threePhaseCommit, { mutation, parameters: { participants: 3 } });
    const agreement = result.properties.find(({ name }) => name === 'agreement');
    expect(agreement?.trace?.steps).toHaveLength(steps);
  });
});
