import { describe, expect, it } from 'vitest';
import type { Moment } from '../../../src/traces/lessons/lesson.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import { listSolutions } from '../../support/task-solutions.ts';

type Fact = (end: Moment) => boolean;

/** The number of states that are searched for the solutions of one task. */
const statesMax = 2500;

/** The words only repeat what the goal of the task tests. */
const byGoal: Fact = () => true;

/** By lesson and stage: words of the closing text, and what they claim about the student's run. */
const facts: Readonly<Record<string, readonly [string, Fact]>> = {
  'all-or-nothing.1': ['The outcome is now abort', endsWith(/outcome=abort/)],
  'two-holders-one-writer.2': ["client2's change is lost", endsWith(/txn.* client1 → server/)],
  'take-a-number.2': ['A comes before B', isIn('process1', 'critical')],
  'no-fifo.0': ['a process enters before it knows of an older request', byGoal],
  'a-new-leader-finishes.1': [
    'only one replica had command a',
    (end) =>
      !hasStep(/^deliver accept\(.*v1/)(end) ||
      !contexts(end, 'replica')
        .slice(1)
        .some((one) => one.includes('"value":"v1"')),
  ],
  'split-vote.0': [
    'A split vote',
    (end) =>
      new Set(contexts(end, 'server').map((one) => /"currentTerm":\d+/.exec(one)![0])).size === 1,
  ],
  'redlock-pause.0': ['A frozen client', hasStep(/^pause/)],
  'never-forgets.1': ["doesn't know v1", endsWith(/elect\((?!.*v1)/)],
  'newest-leader-writes.1': ["a majority has replica1's command", byGoal],
  'no-read-from-the-past.1': ['The reader was told that there is no x', endsWith(/value=null/)],
  'undo-the-first-step.2': [
    'after its cancellation',
    ({ steps }) => /comp \S+ → service2.*exec \S+ → service2/.test(steps.join()),
  ],
  'partition.0': ['each side decides alone', hasSplitDecision],
  'a-clock-at-every-event.3': [
    'C has received no message from A',
    (end) => !hasStep(/^deliver.* process1 → process3/)(end),
  ],
  'only-one-wakes-up.2': [
    'client1 and client3 both hold',
    ({ view }) => ['client1', 'client3'].every((id) => view.process(id).hasTag('holding')),
  ],
  'lost-vote.0': ['write its vote to disk', hasStep(/^restart/)],
  'a-write-is-lost.1': [
    'no two clients ever held the lock at once',
    ({ wereViolated }) => !wereViolated.includes('mutualExclusion'),
  ],
  'you-are-the-network.0': ['ponger1 was up when it replied', endsWith(/^deliver pong/)],
  'you-are-the-network.1': ['The ping is gone', endsWith(/^drop ping/)],
  'you-are-the-network.3': ['Sending again', hasStep(/^timeout/)],
  'you-are-the-network.4': ['an old reply', endsWith(/^deliver pong\(round=1/)],
  'state-action-trace.4': ['ponger1 is up', ({ view }) => view.process('ponger1').alive],
  'interleaving.0': ['two pongs are in flight', ({ view }) => view.inFlight('pong').length === 2],
  'a-lock-that-breaks.0': ['client1 now believes that it holds the lock', byGoal],
  'a-lock-that-breaks.4': ['refuses token 1', endsWith(/write\(fence=1/)],
  'two-phase-commit-blocks.0': ['Bank A is prepared', byGoal],
  'two-phase-commit-blocks.2': [
    'Both banks are blocked',
    ({ view }) => view.inFlight('commit').length + view.inFlight('abort').length === 0,
  ],
  'two-phase-commit-blocks.4': [
    'the decision is commit',
    (end) => contexts(end, 'coordinator').join().includes('"decision":"commit"'),
  ],
  'timeouts-guess.0': ['ponger1 is really down', byGoal],
  'timeouts-guess.1': ['Nothing has failed', (end) => !hasStep(/^(drop|crash)/)(end)],
  'quorums-intersect.3': [
    'had not accepted v1',
    hasStep(/^deliver promise\(ballot=2, accepted=null/),
  ],
  'ask-before-you-propose.2': ['The acceptor reported v1', endsWith(/promise.*v1/)],
  'ask-before-you-propose.4': ['every accept of ballot 1 is refused', byGoal],
  'two-candidates.0': [
    "server1 didn't have to wait for the third",
    ({ steps }) => steps.filter((step) => /voteGranted=true.* → server1/.test(step)).length === 1,
  ],
  'committed-or-not.1': [
    'server1 and server2 have different entries',
    (end) => contexts(end, 'server')[0]!.includes('"log":[{"term":1'),
  ],
  'committed-or-not.2': [
    'never told that entry a was safe',
    ({ wereViolated }) => !wereViolated.includes('leaderCompleteness'),
  ],
  'committed-or-not.3': [
    'A majority of the servers has entry a',
    (end) => contexts(end, 'server').filter((one) => one.includes('"log":[{"term":1')).length >= 2,
  ],
  'broken-or-not-yet.2': ['Asking again changes nothing', endsWith(/^timeout decisionTimeout/)],
  'never-blocked.1': [
    'No one has to wait for the coordinator',
    (end) => !hasStep(/^restart coordinator/)(end),
  ],
  'never-blocked.3': [
    'One side has committed the transfer, and the other has aborted it',
    hasSplitDecision,
  ],
  'never-blocked.4': [
    'bank B is blocked until the network heals',
    ({ view }) => !['coordinator', 'participant1'].some((id) => view.reaches(id, 'participant2')),
  ],
  'redlock-and-fencing.1': ["client2's change is lost", endsWith(/write.* client1 →/)],
  'redlock-and-fencing.3': [
    'the file is safe',
    ({ wereViolated }) => !wereViolated.includes('fencingSafety'),
  ],
};

const tasks = everyLesson.flatMap((owner) =>
  owner.lesson.stages.flatMap((stage, index) =>
    stage.kind === 'do' ? { name: `${owner.lesson.id}.${index}`, owner, index, stage } : [],
  ),
);

describe('the closing text of a task', () => {
  it('has a fact to test if it names a process', () => {
    const naming = tasks.filter(({ stage }) => /[a-z]{2}\d|[Bb]ank [AB]/.test(stage.because));
    expect(naming.map(({ name }) => name).filter((name) => !(name in facts))).toEqual([]);
  });

  it.each(Object.entries(facts))('is true of other solutions: %s', (name, [words, fact]) => {
    const { owner, index, stage } = tasks.find((task) => task.name === name)!;
    expect(stage.because).toContain(words);
    if (fact === byGoal) return;
    const solutions = [...listSolutions(owner, index, statesMax / stage.solution.length)];
    expect(solutions.length).toBeGreaterThan(0);
    expect(solutions.find((end) => !fact(end))?.steps).toBeUndefined();
  });
});

function endsWith(label: RegExp): Fact {
  return ({ steps }) => label.test(steps.at(-1) ?? '');
}

function hasStep(label: RegExp): Fact {
  return ({ steps }) => steps.some((step) => label.test(step));
}

function isIn(id: string, state: string): Fact {
  return ({ view }) => view.process(id).matches(state);
}

/** The contexts of the processes of a role, as JSON. */
function contexts({ view }: Moment, role: string): readonly string[] {
  return view.all(role).map(({ context }) => JSON.stringify(context));
}

/** Whether a partition separates a process that has committed from one that has aborted. */
function hasSplitDecision({ view }: Moment): boolean {
  const inState = (state: string) => view.processes.filter((one) => one.matches(state));
  return inState('committed').some((one) =>
    inState('aborted').some((other) => !view.reaches(one.id, other.id)),
  );
}
