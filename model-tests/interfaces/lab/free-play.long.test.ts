import { defineProtocol, integer, modelOf, propertiesFor, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { lamportClocks } from '../../../specs/lamport-clocks/spec.ts';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { vectorClocks } from '../../../specs/vector-clocks/spec.ts';
import { findAnswer } from '../../../src/lab/answer.ts';
import { furtherMoves, withFurtherMove } from '../../../src/lab/session/further-moves.ts';
import { playOf, type Play } from '../../../src/lab/session/play.ts';
import { runHeadline } from '../../../src/lab/state/run-headline.ts';
import { clockRun, pairText } from '../../../src/report/pictures/spacetime/clock-events.ts';
import { linkIn, linkText, settingsFor } from '../../../src/traces/files/link.ts';
import { replayTrace } from '../../../src/traces/files/replay.ts';
import { traceToJson } from '../../../src/traces/files/trace-file.ts';
import { linkToRun, openLink } from '../../../src/traces/files/trace-link.ts';
import { selectStep, tipOf, tipsOf, traceOf } from '../../../src/traces/simulation/run.ts';
import { fitsAction, follow } from '../../../src/traces/simulation/script.ts';
import type { Step } from '../../../src/traces/simulation/step.ts';

function opened(protocol: Protocol, query = ''): Play {
  const { settings, session } = openLink(protocol, linkIn(`#${protocol.id}/-?${query}`)!);
  return playOf(settings, session);
}

/** Takes moves as the lab does: in the open model if it has them, and otherwise in a larger one. */
function played(start: Play, labels: readonly string[]): Play {
  return labels.reduce((before, label) => {
    const further = furtherMoves(before).find(({ move }) => fitsAction(label, move.action));
    const play = further === undefined ? before : withFurtherMove(before, further).play;
    const { session, steps } = follow(play.session, { steps: [label] });
    expect(steps, label).toBe(1);
    return { ...play, session };
  }, start);
}

const times = (count: number, label: string) => Array<string>(count).fill(label);

/** Counters that take the next id, up to a limit. */
function counters(count: number, limit: number) {
  const chart = createMachine({
    context: { id: 0 },
    on: {
      next: {
        guard: ({ context }) => context.id < limit,
        actions: assign({ id: ({ context }) => context.id + 1 }),
      },
    },
  });
  return { counter: role(chart, { count, stimuli: ['next'] }) };
}

const { invariant } = propertiesFor<ReturnType<typeof counters>>();
const avoids = (id: number) =>
  invariant(
    `no id is ${id}`,
    (view) => view.all('counter').every(({ context }) => context.id !== id),
    { harm: `an id is ${id}` },
  );

const own = defineProtocol({
  id: 'own',
  parameters: { ids: integer({ min: 1, max: 1 }) },
  roles: ({ ids }) => counters(1, ids),
  properties: { two: avoids(2), four: avoids(4) },
  freePlay: { bounds: ['ids'] },
});

describe('moves beyond the model', () => {
  const printing = [
    'stimulus want at process1',
    'deliver request*',
    'deliver ack*',
    'stimulus exit*',
  ];
  const attempt = [
    'stimulus acquire at client1',
    'deliver set*',
    'deliver ok*',
    'stimulus release*',
    'deliver compare*',
  ];
  const cases: readonly (readonly [Protocol, string, readonly string[], object])[] = [
    [own, '', times(3, 'stimulus next*'), { ids: '3' }],
    [vectorClocks, '', times(6, 'stimulus act at process1'), { rounds: '6' }],
    [lamportClocks, '', [...printing, 'stimulus want at process1'], { rounds: '2' }],
    [
      paxos,
      '',
      ['stimulus propose at proposer2', ...times(3, 'stimulus retry at proposer2')],
      { ballots: '8' },
    ],
    [raft, 'f=c1', ['crash server1', 'restart server1 without*'], { amnesias: '1' }],
    [redlock, 'q=nodes:1', [...attempt, ...attempt, ...attempt], { nodes: '1', attempts: '3' }],
    [redlock, 'f=c1', ['crash node1', 'restart node1 without*'], { crashes: '1', amnesias: '1' }],
    [
      threePhaseCommit,
      '',
      ['stimulus begin*', 'crash coordinator', 'restart coordinator'],
      { variant: 'recovering' },
    ],
    [
      threePhaseCommit,
      'q=variant:quorum',
      ['crash participant1', 'restart participant1'],
      { variant: 'quorum', recovers: 'true' },
    ],
    [threePhaseCommit, 'q=partitions:1', ['partition*', 'heal'], { partitions: '1' }],
  ];
  for (const [protocol, query, labels, parameters] of cases) {
    it(`enlarges ${protocol.id} for "${labels.at(-1)}", and its link and its file open again`, () => {
      const { settings, session } = played(opened(protocol, query), labels);
      expect(settings.parameters).toEqual(parameters);
      const again = openLink(protocol, linkIn(linkText(linkToRun(settings, session)))!);
      expect(again.problems).toEqual([]);
      expect(tipOf(again.session).state).toEqual(tipOf(session).state);
      const file = traceToJson(traceOf(session), settings);
      expect(replayTrace(protocol, file).steps).toHaveLength(labels.length);
    });
  }

  it('keeps the other branches', () => {
    const first = played(opened(vectorClocks), ['stimulus act at process2']);
    const back = { ...first, session: selectStep(first.session, 0) };
    const { session } = played(back, times(3, 'stimulus act at process1'));
    expect(tipsOf(session).map(({ depth }) => depth)).toEqual([1, 3]);
  });

  const noticeOf = (play: Play, label: string) =>
    withFurtherMove(
      play,
      furtherMoves(play).find(({ move }) => fitsAction(label, move.action))!,
    ).notice;

  it('announces another assumption and a branch that it cuts, but not one more request', () => {
    const first = played(opened(paxos, 'f=c2'), ['crash proposer1']);
    const second = played({ ...first, session: selectStep(first.session, 0) }, ['crash acceptor1']);
    expect(noticeOf(second, 'restart acceptor1*')).toBe(
      'For this move, the model now has amnesias = 1. 1 other branch is cut short.',
    );
    expect(noticeOf(played(opened(own), ['stimulus next*']), 'stimulus next*')).toBe('');
  });

  it('goes on without a restart if the recovery gives no values', () => {
    const lost = { ...own, freePlay: { recovery: () => undefined as never } };
    expect(furtherMoves(played(opened(lost, 'f=c1'), ['crash *']))).toEqual([]);
  });

  it('offers no restart if the model with restarts lacks a step of the run', () => {
    const overtaking = [
      'stimulus begin*',
      'deliver canCommit*participant1',
      'stimulus chooseNo*',
      'deliver no*',
      'deliver abort*participant2',
      'crash coordinator',
    ];
    expect(furtherMoves(played(opened(threePhaseCommit), overtaking))).toEqual([]);
    expect(furtherMoves(played(opened(redlock, 'f=c1'), ['crash client1']))).toEqual([]);
  });

  it('keeps the maximum for checks, for other parameters, and for absurd links', () => {
    expect(() => modelOf(own, { parameters: { ids: 2 } })).toThrow('FL102');
    for (const query of ['processes:5', 'rounds:1001']) {
      expect(openLink(vectorClocks, linkIn(`#vector-clocks?q=${query}`)!).problems).toHaveLength(1);
    }
  });

  it.each([
    [{ bounds: ['idz'] }, 'FL105'],
    [{ recovery: { ids: 1 } }, 'FL108'],
  ])('rejects %j', (freePlay, code) => {
    const declared = { id: 'own', roles: () => counters(1, 1), properties: { two: avoids(2) } };
    expect(() => defineProtocol({ ...declared, freePlay: freePlay as never })).toThrow(code);
  });
});

describe('the headline', () => {
  it('says what holds in the run, and then what has broken last', () => {
    const { path } = tipOf(played(opened(own), times(4, 'stimulus next*')).session);
    const headlines = path.slice(1).map((step) => runHeadline(step));
    expect(
      headlines.map(({ tone, word, claim, harmful }) => [tone, word, claim, harmful?.depth]),
    ).toEqual([
      ['good', 'Safe so far', 'No id is 2.', undefined],
      ['bad', 'Broken at step 2', 'An id is 2.', 2],
      ['bad', 'Broken at step 2', 'An id is 2.', 2],
      ['bad', 'Broken at step 4', 'An id is 4.', 4],
    ]);
  });

  it('names the property that a removed rule protects, whatever else breaks later', () => {
    const mutations = { bug: { says: 'nothing changes', violates: 'two' } } as const;
    const aimed = defineProtocol({
      id: 'aimed',
      roles: () => counters(1, 4),
      properties: { two: avoids(2), four: avoids(4) },
      mutations,
    });
    const end = tipOf(played(opened(aimed, 'm=bug'), times(4, 'stimulus next*')).session);
    expect(runHeadline(end)).toMatchObject({ word: 'Broken at step 2', claim: 'An id is 2.' });
  });

  it('calls no run safe without a safety property, or in a cycle that starves', () => {
    const start = (protocol: Protocol) => tipOf(opened(protocol).session);
    expect(runHeadline(start({ ...own, properties: {} })).word).toBe('Not judged');
    expect(runHeadline(start(lamportClocks), { starved: ['noStarvation'] }).tone).toBe('bad');
  });

  it("calls no run safe after a step that couldn't be judged", () => {
    const shaky = defineProtocol({
      id: 'shaky',
      roles: () => counters(1, 2),
      properties: ({ invariant }) => ({
        fine: invariant('it is fine', ({ processes }) => {
          if (processes[0]!.context.id === 1) throw new Error('unreadable');
          return true;
        }),
      }),
    });
    const next = (step: Step) => step.after(0, step.enabled[0]!);
    expect(runHeadline(next(next(tipOf(opened(shaky).session)))).word).toBe('Stopped');
  });

  const growing = (count: number, eventsMax?: number) => {
    const declared = {
      id: 'ids',
      roles: () => counters(count, Infinity),
      properties: { positive: avoids(-1) },
    };
    const protocol = defineProtocol({ ...declared, ...(eventsMax && { eventsMax }) });
    return findAnswer(protocol, settingsFor('ids', undefined), { statesMax: 300 });
  };

  // With n counters, k events lead to (n + k choose n) states.
  it.each([
    [1, '100 timeouts and stimuli (101 states)'],
    [5, '5 timeouts and stimuli (252 states)'],
  ])('names the complete bound for %i growing ids', async (count, bound) => {
    expect(await growing(count)).toMatchObject({
      word: 'Not known yet',
      line: `No violation in all runs with up to ${bound}, without failures.`,
    });
  });

  it('says No for code that reads the clock only with the line that it offers', async () => {
    const chart = createMachine({
      types: { context: {} as { until: number } },
      context: () => ({ until: Date.now() }),
      on: {
        renew: {
          guard: ({ context }) => Date.now() >= context.until,
          actions: assign({ until: () => Date.now() + 2000 }),
        },
      },
    });
    const answerWith = (horizon?: number) => {
      const protocol = defineProtocol({
        id: 'lease',
        roles: () => ({ holder: role(chart, { stimuli: ['renew'] }) }),
        time: { timeouts: 'timed', tick: 1000, ...(horizon && { horizon }) },
        properties: ({ invariant }) => ({
          set: invariant(
            'the lease has an end',
            (view) => 'until' in view.process('holder').context,
          ),
        }),
      });
      return findAnswer(protocol, settingsFor('lease', undefined), { statesMax: 100_000 });
    };
    expect(await answerWith()).toMatchObject({
      word: 'Not known yet',
      line: 'No violation at sampled times: at every second of the first 64 seconds, without failures.',
      leftOut: 'times',
      accept: {
        line: "time: { timeouts: 'timed', tick: 1000, horizon: 64 },",
        acceptWith: ['--horizon', '64'],
      },
    });
    const { word, accept, line } = await answerWith(64);
    expect([word, accept]).toEqual(['No', undefined]);
    // The further searches have tried a pause, a crash and a partition.
    expect(line).toMatch(
      / Not tried: dropped messages, duplicated messages, (?!.*(crashes|pauses))/,
    );
  });

  it('limits a No to the bound of its check', async () => {
    expect(await growing(2, 3)).toMatchObject({
      word: 'No',
      scope: 'up to a bound',
      line: expect.stringContaining('Every run with up to 3 timeouts and stimuli (10 states)'),
    });
  });
});

it('compares two events by their messages, not by their numbers', () => {
  const labels = [
    'stimulus want at process1',
    'deliver request*',
    'stimulus want at process2',
    'deliver ack*',
  ];
  const run = clockRun(tipOf(played(opened(lamportClocks), labels).session), {}, 3);
  expect(pairText({ ...run, compared: run.events[0] })).toBe(
    '1 at process1 happened before 3 at process2.',
  );
  expect(pairText({ ...run, compared: run.events[3] })).toContain('are concurrent');
});
