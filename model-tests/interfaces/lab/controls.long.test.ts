import type { Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { lamportClocks } from '../../../specs/lamport-clocks/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { redisLock } from '../../../specs/redis-lock/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { lessonsOf } from '../../../src/cli/lessons.ts';
import { furtherMoves, withAllRepairs } from '../../../src/lab/session/further-moves.ts';
import { linkToKnownBug } from '../../../src/lab/session/known-bug.ts';
import { faultMove, mainMoves, type MainMove } from '../../../src/lab/session/main-moves.ts';
import { actionsOn, failuresNotAllowed } from '../../../src/lab/session/messages.ts';
import { playOf, withFailure, type Play } from '../../../src/lab/session/play.ts';
import { writtenArrows } from '../../../src/lab/session/written-arrows.ts';
import { runHeadline } from '../../../src/lab/state/run-headline.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { openLink } from '../../../src/traces/files/trace-link.ts';
import { selectedNode, tipOf } from '../../../src/traces/simulation/run.ts';
import { follow } from '../../../src/traces/simulation/script.ts';
import { everySpec } from '../../support/every-spec.ts';

function opened(protocol: Protocol, query = '', steps: readonly string[] = []): Play {
  const { settings, session } = openLink(protocol, linkIn(`#${protocol.id}/-?${query}`)!);
  const followed = follow(session, { steps });
  expect(followed.steps).toBe(steps.length);
  return playOf(settings, followed.session);
}

function buttonsOf(play: Play) {
  const step = selectedNode(play.session);
  return mainMoves(step, [...step.enabled, ...furtherMoves(play).map(({ move }) => move)]);
}

function afterChoice({ settings, session }: Play, choice: number): Play {
  return playOf(settings, follow(session, { steps: [choice] }).session);
}

/** Presses a button, and expects a step unless the button is disabled with a reason. */
function pressed(play: Play, move: MainMove): Play {
  if (move.kind === 'disabled') {
    expect(move.title).toMatch(/^[A-Z].+\.$/);
    return play;
  }
  let next = play;
  if (move.kind === 'step') next = afterChoice(play, move.choice);
  if (move.kind === 'repair') next = withAllRepairs(play).play;
  if (move.kind === 'fault') {
    const allowed = withFailure(play, move.name, move);
    if (allowed !== undefined) next = afterChoice(allowed.play, allowed.choice);
  }
  expect.soft(tipOf(next.session).depth, move.title).toBeGreaterThan(tipOf(play.session).depth);
  return next;
}

describe('each button of free play works, or is disabled with a reason', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))('in %s', (_, protocol) => {
    const start = opened(protocol);
    expect(runHeadline(tipOf(start.session)).word).not.toMatch(/blocked/i);
    const [request, ...faults] = buttonsOf(start);
    for (const { move } of faults) {
      const failed = pressed(start, move);
      if (failed !== start) pressed(failed, buttonsOf(failed)[3].move);
    }
    const busy = pressed(start, request.move);
    const step = tipOf(busy.session);
    for (const [process] of Map.groupBy(step.model.processes, ({ role }) => role).values()) {
      for (const name of ['crash', 'pause', 'partition'] as const) {
        pressed(busy, faultMove(step, name, process!.id));
      }
    }
    for (const message of step.state.messages.slice(0, 1)) {
      const actions = actionsOn(message, step.enabled);
      for (const { move } of failuresNotAllowed(step.model, { message, actions })) {
        pressed(busy, move);
      }
    }
  });

  it('offers no Drop that the run would not record', () => {
    const dropIn = ({ session, model }: Play) => {
      const [message] = tipOf(session).state.messages;
      return failuresNotAllowed(model, { message: message!, actions: [] })[0]?.move.kind;
    };
    expect(dropIn(opened(raft, '', ['timeout*']))).toBe('disabled');
    expect(dropIn(opened(twoPhaseCommit, '', ['stimulus begin*']))).toBe('fault');
  });
});

describe('a known bug', () => {
  it.each([
    ['with a textbook run', 'figure-8', false],
    ['with a lesson', 'vote-twice', true],
  ])('can be watched without a search: %s', async (_, mutation, hasLessons) => {
    const { model, settings } = opened(raft, `m=${mutation}`);
    const link = linkToKnownBug(model, settings, hasLessons ? await lessonsOf('raft') : []);
    const { session, problems } = openLink(raft, linkIn(link!)!);
    expect(problems).toEqual([]);
    expect(tipOf(session).path.flatMap(({ violated }) => violated)).toContain(
      raft.mutations[mutation]!.violates,
    );
  });

  it('has no run if the spec has none', () => {
    const { model, settings } = opened(raft, 'm=vote-twice');
    expect(linkToKnownBug(model, settings, [])).toBeUndefined();
  });
});

describe('the source of a chart with a removed rule', () => {
  it('lacks a transition whose guard has other code, and keeps the others', () => {
    const written = writtenArrows(opened(raft, 'm=vote-twice').model, 'server')!;
    const { outline } = tipOf(opened(raft, 'm=vote-twice').session).charts[0]!;
    const changed = outline.arrows.filter(({ name }) => !written.has(name));
    expect(changed.map(({ guard }) => guard)).toEqual(['mayVote']);
  });

  it('lacks a transition with another target, and is whole for another role', () => {
    const { model, session } = opened(twoPhaseCommit, 'm=unilateral-abort-after-yes');
    const written = writtenArrows(model, 'participant')!;
    const { outline } = tipOf(session).charts.find(({ role }) => role === 'participant')!;
    expect(outline.arrows.flatMap(({ name }) => (written.has(name) ? [] : name))).toEqual([
      'prepared.after.decisionTimeout',
    ]);
    expect(writtenArrows(model, 'coordinator')).toBeUndefined();
  });
});

describe('the headline of a blocked run', () => {
  const headlineOf = ({ session }: Play) => runHeadline(tipOf(session));

  it('is not green while prepared participants wait for a crashed coordinator', () => {
    const votes = ['participant1', 'participant2', 'participant3'].flatMap((id) => [
      `deliver prepare* ${id}`,
      `stimulus chooseYes at ${id}`,
    ]);
    const after = (...more: string[]) =>
      headlineOf(opened(twoPhaseCommit, '', ['stimulus begin*', ...votes, ...more]));
    expect(after().tone).toBe('good');
    expect(after('crash coordinator')).toMatchObject({
      tone: undefined,
      word: 'Safe, but blocked',
      claim: 'As things stand, a process blocks forever.',
    });
    // Participants that haven't voted can abort, and the coordinator is assumed to restart.
    const early = opened(twoPhaseCommit, '', ['stimulus begin*', 'crash coordinator']);
    expect(headlineOf(early).tone).toBe('good');
    expect(after('crash coordinator', 'restart coordinator').tone).toBe('good');
  });

  it('stays green if a run without faults fails what the protocol never promises', () => {
    expect(headlineOf(opened(redisLock, 't=0.1.0.0.0')).word).toBe('Safe so far');
  });

  it('is not green while a request waits behind a partition', () => {
    const play = opened(lamportClocks, '', ['stimulus want at process1']);
    const split = pressed(play, faultMove(tipOf(play.session), 'partition', 'process2'));
    expect(headlineOf(play).tone).toBe('good');
    expect(headlineOf(split).word).toBe('Safe, but blocked');
  });
});
