import { abstractTrace, checkSync, propertiesFor, stateGraph, strong, weak } from '#faultline';
import { describe, expect, it } from 'vitest';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { blockedStates, hasDecided } from '../../../model-tests/support/blocked-states.ts';
import { caughtBy, labelsOf } from '../../../model-tests/support/caught.ts';
import { cutOff } from '../../../model-tests/support/cut-off.ts';
import { twoPhaseCommit, type roles } from '../spec.ts';

const promises = [
  'agreement',
  'commitValidity',
  'abortValidity',
  'stability',
  'commits',
  'refinesAtomicCommit',
  'termination',
  'decides',
  'settles',
];

const possibilities = [
  'canCommit',
  'canAbort',
  'canForget',
  'canAbortAfterYes',
  'canBlock',
  'canRecover',
  'canRecoverUndecided',
];

const allHold = {
  ...Object.fromEntries([...promises, ...possibilities].map((name) => [name, 'holds'])),
  // Blocking is the known weakness of the protocol: see 'Termination'.
  neverBlocks: 'violated',
};
describe('Two-phase commit', () => {
  it.each([
    ['unilateral-abort-after-yes', 5],
    ['vote-not-logged', 6],
    ['send-before-log', 7],
    ['uncertain-peer-aborts', 10],
    ['log-not-read', 6],
  ])('violates the refinement of atomic commit with a mutation: %s', (mutation, steps) => {
    const { properties } = checkSync(twoPhaseCommit, { mutation, keepGoing: true });
    const refined = properties.find(({ name }) => name === 'refinesAtomicCommit');
    expect([refined?.verdict, refined?.trace?.steps.length]).toEqual(['violated', steps]);
    const seen = refined?.trace && abstractTrace(refined.trace, 'refinesAtomicCommit');
    expect(seen?.steps.map(({ kind }) => kind).indexOf('breaks')).toBe(steps - 1);
  });

  it('cannot block, and need not recover, without crashes', () => {
    const result = checkSync(twoPhaseCommit, { size: 'tiny', parameters: { crashes: 0 } });
    const never = { canBlock: 'violated', canRecover: 'violated', canRecoverUndecided: 'violated' };
    expect(result.verdict).toBe('holds');
    expect(verdictsOf(result)).toEqual({
      ...allHold,
      ...never,
      neverBlocks: 'holds',
      forgetsLast: 'holds',
    });
    const expected = result.properties.filter((property) => property.expected === 'violated');
    expect(expected.map(({ name }) => name)).toEqual(Object.keys(never));
    expect(countsOf(result)).toEqual([1_186, 4_080, 19]);
  });
});

describe('Presumed abort and presumed commit', () => {
  it.each([
    { presumes: 'abort', counts: [3_218, 12_322, 20] },
    { presumes: 'commit', counts: [8_215, 32_641, 21] },
  ])('satisfy the same properties, and can block as well: $presumes', ({ presumes, counts }) => {
    const result = checkSync(twoPhaseCommit, { size: 'tiny', parameters: { presumes } });
    expect(result.verdict).toBe('holds');
    expect(verdictsOf(result)).toEqual(allHold);
    expect(countsOf(result)).toEqual(counts);
  });

  // Mohan, Lindsay & Obermarck 1986: the presumed outcome need not be acknowledged.
  it.each([
    { presumes: 'nothing', acknowledged: ['abort', 'commit'] },
    { presumes: 'abort', acknowledged: ['commit'] },
    { presumes: 'commit', acknowledged: ['abort'] },
  ])('need no acknowledgement of the presumed outcome: $presumes', ({ presumes, acknowledged }) => {
    const { reachable } = propertiesFor<typeof roles>();
    const acknowledges = (state: 'committed' | 'aborted') =>
      reachable(
        'the outcome is acknowledged',
        (view) => view.inFlight('ack').length > 0 && view.process('participant1').matches(state),
      );
    const properties = { abort: acknowledges('aborted'), commit: acknowledges('committed') };
    const protocol = { ...twoPhaseCommit, properties, expectationsFor: () => ({}) };
    const parameters = { participants: 1, crashes: 0, presumes };
    const verdicts = Object.entries(verdictsOf(checkSync(protocol, { parameters })));
    expect(verdicts.flatMap(([name, verdict]) => (verdict === 'holds' ? [name] : []))).toEqual(
      acknowledged,
    );
  });
});

describe('Blocking', () => {
  it.each([
    { participants: 1, cooperative: false },
    { participants: 2, cooperative: false },
    { participants: 2, cooperative: true },
    { participants: 3, cooperative: true },
  ])('is 2n + 2 steps away: $participants participants, cooperative $cooperative', (row) => {
    const steps = 2 * row.participants + 2;
    const { properties } = checkSync(twoPhaseCommit, { parameters: row, depthMax: steps + 1 });
    const witness = properties.find(({ name }) => name === 'canBlock')?.trace;
    // Begin; each participant receives its prepare and votes; the coordinator crashes at some
    // point.
    expect(witness?.steps.map(({ action }) => action.kind).sort()).toEqual([
      'crash',
      ...Array.from({ length: row.participants }, () => 'deliver'),
      ...Array.from({ length: row.participants + 1 }, () => 'stimulus'),
    ]);
  });

  it('ends if the coordinator restarts: from every state, all can still decide', () => {
    const graph = stateGraph(twoPhaseCommit, { size: 'tiny' });
    expect(graph.states).toHaveLength(8_041);
    expect(cutOff(graph, ({ processes }) => processes.every(hasDecided))).toEqual([]);
  });

  it('persists if the coordinator stays down, even if others have decided', () => {
    expect(blockedStates({ cooperative: false })).toEqual({
      'down prepared prepared': 12,
      'down prepared aborted': 12,
      'down aborted prepared': 12,
      'down prepared working.waiting': 4,
      'down working.waiting prepared': 4,
      'down prepared working.voting': 4,
      'down working.voting prepared': 4,
    });
  });
});

// AC5 in Bernstein, Hadzilacos & Goodman 1987, §7.4, and Babaoglu & Toueg 1993: every process, or
// every live process, decides eventually.
describe('Termination', () => {
  const { leadsTo } = propertiesFor<typeof roles>();

  type Predicate = Parameters<typeof leadsTo>[1]['whenever'];

  const isUnderWay: Predicate = (view) => !view.process('coordinator').matches('init');

  const allDecide: Predicate = (view) =>
    view.processes.every((process) => process.hasTag('decided'));

  const allUpDecide: Predicate = (view) =>
    view.processes.every((process) => !process.alive || process.hasTag('decided'));

  const types = ['prepare', 'yes', 'no', 'commit', 'abort', 'decisionRequest'];

  const others = [weak('timeout'), weak('stimulus')];

  const perMessage = (of: typeof weak) => types.map((message) => of({ kind: 'deliver', message }));

  /** The verdict on termination under these fairness assumptions. */
  function verdictUnder(
    fairness: readonly ReturnType<typeof weak>[],
    choices: Parameters<typeof checkSync>[1],
    eventually = allDecide,
  ) {
    const decides = leadsTo('all decide', { whenever: isUnderWay, eventually }, { fairness });
    const protocol = { ...twoPhaseCommit, properties: { decides }, expectationsFor: () => ({}) };
    const result = checkSync(protocol, choices);
    return [result.verdict, result.properties[0]?.trace?.steps.length];
  }

  const withoutCrash = { parameters: { participants: 2, crashes: 0 } };

  const losing = { network: { loss: { max: 'unbounded' } } } as const;

  it.each(['weak', 'strong'] as const)(
    'is guaranteed without a crash, under %s fairness',
    (kind) => {
      const of = kind === 'weak' ? weak : strong;
      expect(verdictUnder([of('deliver'), ...others], withoutCrash)).toEqual(['holds', undefined]);
      expect(verdictUnder([...perMessage(of), ...others], withoutCrash)).toEqual([
        'holds',
        undefined,
      ]);
    },
  );

  it('is not guaranteed if timers may never fire, or messages may never be delivered', () => {
    const votes = weak('stimulus');
    expect(verdictUnder([weak('deliver'), votes], withoutCrash)[0]).toBe('violated');
    expect(verdictUnder([weak('timeout'), votes], withoutCrash)[0]).toBe('violated');
    // But participants don't have to vote: the coordinator doesn't wait for them forever.
    const noVotes = [weak('deliver'), weak('timeout')];
    expect(verdictUnder(noVotes, withoutCrash)[0]).toBe('holds');
    expect(verdictUnder([], withoutCrash)).toEqual(['violated', 1]);
  });

  it('is not guaranteed for live processes if the coordinator crashes forever, because they are blocked', () => {
    const crash = { parameters: { participants: 2, crashes: 1 } };
    const fairness = [...perMessage(strong), strong('timeout'), strong('stimulus')];
    expect(verdictUnder(fairness, crash, allUpDecide)).toEqual(['violated', 8]);
    expect(verdictUnder([...fairness, weak('restart')], crash)).toEqual(['holds', undefined]);
  });

  it('needs strong fairness for repeated messages if the network can lose them', () => {
    const choices = { ...withoutCrash, ...losing };
    expect(verdictUnder([...perMessage(weak), ...others], choices)[0]).toBe('violated');
    expect(verdictUnder([...perMessage(strong), ...others], choices)[0]).toBe('holds');
  });

  it('is guaranteed even if peers ask each other repeatedly, because every message is delivered', () => {
    const choices = { parameters: { participants: 2, crashes: 0, cooperative: true } };
    expect(verdictUnder([weak('deliver'), ...others], choices)[0]).toBe('holds');
    expect(verdictUnder([...perMessage(weak), ...others], choices)[0]).toBe('holds');
  });
});

describe('If no slow reply is mistaken for a failure', () => {
  it('all wait forever for a presuming coordinator that restarts without a log', () => {
    const parameters = { participants: 1, crashes: 1, patient: true, presumes: 'commit' };
    const result = checkSync(twoPhaseCommit, { parameters });
    expect([result.verdict, verdictsOf(result).termination]).toEqual(['holds', 'violated']);
  });

  const abortNeedsNo = propertiesFor<typeof roles>().invariant(
    'a process aborts only if a participant has voted no',
    (view) =>
      view.processes.every(({ context }) => context.decision !== 'abort') ||
      view.all('participant').some(({ context }) => context.vote === 'no'),
    { source: 'BHG AC4' },
  );

  const protocol = {
    ...twoPhaseCommit,
    properties: { abortNeedsNo },
    expectationsFor: () => ({}),
  };

  it.each([
    { crashes: 0, verdict: 'holds' },
    { crashes: 1, verdict: 'violated' },
  ])(
    'an abort needs a no vote or a crash, with up to $crashes crashes: $verdict',
    ({ crashes, verdict }) => {
      const parameters = { participants: 2, crashes, patient: true };
      expect(verdictsOf(checkSync(protocol, { parameters }))).toEqual({ abortNeedsNo: verdict });
    },
  );
});

describe('A mutation of two-phase commit', () => {
  // Here, a participant receives the prepare in one step and votes in another. The other lengths
  // come from a model written without charts, where these are one step, and so are a question and
  // its answer between peers.
  it.each([
    { name: 'unilateral-abort-after-yes', participants: 1, steps: 5, coarse: 4 },
    { name: 'unilateral-abort-after-yes', participants: 2, steps: 8, coarse: 6 },
    { name: 'vote-not-logged', participants: 1, steps: 6, coarse: 5 },
    { name: 'vote-not-logged', participants: 2, steps: 9, coarse: 7 },
    { name: 'send-before-log', participants: 1, steps: 7, coarse: 6 },
    { name: 'send-before-log', participants: 2, steps: 10, coarse: 8 },
    { name: 'majority-commit', participants: 3, steps: 7, coarse: 5 },
    { name: 'count-duplicates', participants: 2, steps: 5, coarse: 4 },
    { name: 'uncertain-peer-aborts', participants: 2, steps: 10, coarse: 6 },
  ])('takes $steps steps, or $coarse coarser ones: $name, $participants participants', (row) => {
    const { name, participants, steps, coarse } = row;
    const labels = labelsOf(caughtBy(twoPhaseCommit, name, { participants })) ?? [];
    expect(labels).toHaveLength(steps);
    const asks = labels.includes('deliver decisionRequest participant1 → participant2');
    const isHalf = (label: string) =>
      label.startsWith('deliver prepare') ||
      label.startsWith('deliver decisionRequest') ||
      (asks && label.startsWith('timeout decisionTimeout'));
    expect(labels.filter((label) => !isHalf(label))).toHaveLength(coarse);
  });

  it.each([
    { name: 'majority-commit', parameters: { participants: 2 }, why: 'a majority of two is both' },
    { name: 'count-duplicates', parameters: { participants: 1 }, why: 'one voter is enough' },
    { name: 'uncertain-peer-aborts', parameters: { participants: 1 }, why: 'there is no peer' },
    { name: 'vote-not-logged', parameters: { crashes: 0 }, why: 'no process reads the log' },
    { name: 'send-before-log', parameters: { crashes: 0 }, why: 'no process reads the log' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(twoPhaseCommit, name, parameters)?.verdict).toBe('holds');
  });
});

describe('Two-phase commit', () => {
  it.each([
    { lost: 1, twice: 0, counts: [21_779, 110_987, 21] },
    { lost: 0, twice: 1, counts: [34_975, 178_450, 20] },
    // For `commits` and `settles`, these states also record whether each of the two faults has
    // occurred.
    { lost: 'unbounded', twice: 'unbounded', counts: [196_395, 2_586_810, 21] },
  ] as const)('satisfies its properties with $lost lost and $twice duplicated messages', (row) => {
    const network = { loss: { max: row.lost }, duplication: { max: row.twice } };
    const result = checkSync(twoPhaseCommit, { size: 'tiny', network });
    expect(result.verdict).toBe('holds');
    expect(countsOf(result)).toEqual(row.counts);
  });

  // Bernstein, Hadzilacos & Goodman 1987, §7.4: the cooperative termination protocol reduces
  // blocking to the case that all live processes are uncertain.
  it('blocks only while all live processes are uncertain, if participants ask each other', () => {
    expect(blockedStates({ cooperative: true })).toEqual({ 'down prepared prepared': 48 });
  });
});
