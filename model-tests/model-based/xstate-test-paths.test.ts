// Model-based testing with @xstate/test alone: the library finds paths through a chart, and each
// path tests a class.
import { createTestModel } from '@xstate/test';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';

/**
 * A participant of two-phase commit. The library can't run timers and actions, so this chart has
 * only the states.
 */
const chart = createMachine({
  initial: 'idle',
  states: {
    idle: { on: { prepare: 'voting', abort: 'aborted', decisionRequest: 'aborted' } },
    voting: {
      on: {
        chooseYes: 'prepared',
        chooseNo: 'aborted',
        abort: 'aborted',
        decisionRequest: 'aborted',
      },
    },
    // After its yes vote, it has to wait for the decision, and can't help a peer.
    prepared: { on: { commit: 'committed', abort: 'aborted', decisionRequest: 'prepared' } },
    committed: {},
    aborted: {},
  },
});

/** The system under test. */
class Participant {
  status: 'idle' | 'voting' | 'uncertain' | 'committed' | 'aborted' = 'idle';

  prepare() {
    if (this.status === 'idle') this.status = 'voting';
  }
  vote(canCommit: boolean) {
    if (this.status === 'voting') this.status = canCommit ? 'uncertain' : 'aborted';
  }
  commit() {
    if (this.status === 'uncertain') this.status = 'committed';
  }
  abort() {
    if (this.status !== 'committed') this.status = 'aborted';
  }
  /** A peer asks for the decision. A participant that hasn't voted yet can abort on its own. */
  answerPeer() {
    if (this.status === 'idle' || this.status === 'voting') this.status = 'aborted';
  }
}

/**
 * The planted bug: it also aborts after its yes vote, although the coordinator may have committed.
 */
class HastyParticipant extends Participant {
  override answerPeer() {
    this.abort();
  }
}

// By default, the paths skip a transition that stays in its state. With the event in the key, they
// take it.
const paths = createTestModel(chart, {
  serializeTransition: (_, event, before) =>
    ` via ${event?.type} from ${JSON.stringify(before?.value)}`,
}).getShortestPaths();

/**
 * How to perform each event on the class, and what to expect of the class in each state of the
 * chart.
 */
function testOf(real: Participant) {
  const expectStatus = (status: Participant['status']) => () => expect(real.status).toBe(status);
  return {
    events: {
      prepare: () => real.prepare(),
      chooseYes: () => real.vote(true),
      chooseNo: () => real.vote(false),
      commit: () => real.commit(),
      abort: () => real.abort(),
      decisionRequest: () => real.answerPeer(),
    },
    states: {
      idle: expectStatus('idle'),
      voting: expectStatus('voting'),
      prepared: expectStatus('uncertain'),
      committed: expectStatus('committed'),
      aborted: expectStatus('aborted'),
    },
  };
}

it.each(paths)('passes the correct participant: $description', (path) => {
  path.testSync(testOf(new Participant()));
});

it('catches a participant that aborts when a peer asks after its yes vote', () => {
  const testAll = () => paths.forEach((path) => path.testSync(testOf(new HastyParticipant())));
  expect(testAll).toThrow("expected 'aborted' to be 'uncertain'");
});
