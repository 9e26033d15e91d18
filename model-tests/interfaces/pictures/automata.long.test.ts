import { defineProtocol, reply, role, send, type Protocol } from '#faultline';
import { exploredSteps, type ExploredStepsOptions } from '#faultline/internal';
import { describe, expect, it } from 'vitest';
import { and, assign, createMachine, emit, type AnyStateMachine } from 'xstate';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { vectorClocks } from '../../../specs/vector-clocks/spec.ts';
import { outlineWithCode } from '../../../src/engine/statechart/chart-outline.ts';
import { automatonOf } from '../../../src/report/pictures/chart/automaton.ts';
import { mainSpecs } from '../../support/every-spec.ts';
import { readPage } from '../../support/page-files.ts';
import { faultline } from '../cli/support/faultline.ts';

/** The names of the states, and each arrow as `from → to: trigger [guard] / effects`. */
function drawn(
  protocol: Protocol,
  name: string,
  options: ExploredStepsOptions = {},
  withRestarts = false,
) {
  const explored = exploredSteps(protocol, options);
  const { chart } = explored.model.processes.find((one) => one.role === name)!;
  const { outline, caption } = automatonOf(explored, name, outlineWithCode(chart), withRestarts);
  const keyOf = (path: string) => outline.states.find((state) => state.path === path)!.key;
  const arrows = outline.arrows.map(
    ({ source, targets: [target = source], trigger, guard, effects }) =>
      [
        `${keyOf(source)} → ${keyOf(target)}: ${trigger}`,
        guard && `[${guard}]`,
        effects.length > 0 && `/ ${effects.join(', ')}`,
      ]
        .filter(Boolean)
        .join(' '),
  );
  return { states: outline.states.slice(1).map(({ key }) => key), arrows, caption, outline };
}

describe('The automaton', () => {
  it("of Raft has the arrows of the paper's figure 4", () => {
    const { states, arrows } = drawn(raft, 'server', { size: 'deposing' });
    expect(states).toEqual(['follower', 'candidate', 'leader']);
    expect(arrows).toEqual(
      expect.arrayContaining([
        'follower → candidate: electionTimeout / requestVote',
        'candidate → candidate: electionTimeout or after retry / requestVote',
        'candidate → leader: vote [majority of votes] / appendEntries',
        'candidate → follower: requestVote [higher term] / vote',
        'candidate → follower: appendEntries [from the current leader] / (appended)',
        'leader → follower: appendEntries [higher term] / (appended)',
      ]),
    );
    expect(arrows.filter((arrow) => /^(follower → leader|leader → candidate)/.test(arrow))).toEqual(
      [],
    );
  });

  it('of three-phase commit keeps its precommit when it closes compound states', () => {
    const { states, arrows } = drawn(threePhaseCommit, 'participant', { size: 'small' });
    expect(states.toSorted()).toEqual([
      'aborted',
      'committed',
      'initial',
      'leading',
      'preCommitted',
      'waiting',
    ]);
    expect(arrows).toContain('waiting → preCommitted: preCommit / ack');
    expect(arrows).toContain(
      'leading → aborted: stateReport or answerTimeout [one has aborted or all are uncertain] / abort',
    );
  });

  it('has restarts only on request', () => {
    const restart =
      '(crashed) → prepared: restart [not hasLoggedCommit and not hasLoggedAbort and hasLoggedYes]';
    const without = drawn(twoPhaseCommit, 'participant', { size: 'tiny' });
    expect([without.arrows.includes(restart), without.caption]).toEqual([
      false,
      expect.stringContaining('Restarts are left out.'),
    ]);
    expect(drawn(twoPhaseCommit, 'participant', { size: 'tiny' }, true).arrows).toContain(restart);
  });

  it('states the rule of a clock by its description', () => {
    expect(drawn(vectorClocks, 'process', { size: 'tiny' }).arrows).toContain(
      'process → process: message / take the maximum of both clocks in each component, then add 1 to its own',
    );
  });

  it('of a role with one state has the guards of its steps', () => {
    expect(drawn(paxos, 'acceptor', { size: 'tiny' }).arrows).toEqual([
      'listening → listening: prepare [isAbovePromise] / look up the last accepted proposal, send promise',
      'listening → listening: accept [keepsPromise] / accepted',
    ]);
  });

  it('names the parameters that differ from those of its size', () => {
    const options = { size: 'tiny', parameters: { crashes: 0 } };
    expect(drawn(twoPhaseCommit, 'coordinator', options).caption).toContain(
      'participants, size tiny, crashes = 0)',
    );
  });

  it.each(mainSpecs.map(({ id }) => id))('of each role of %s fits a slide', (id) => {
    const paths = readPage(`specs/${id}/README.md`).match(/pictures\/automaton-\w+\.svg/g)!;
    for (const path of paths) {
      const [, width, height] = /width="(\d+).*?height="(\d+)/.exec(
        readPage(`specs/${id}/${path}`),
      )!;
      expect([path, Number(width) <= 1280, Number(height) <= 720]).toEqual([path, true, true]);
    }
  });

  it('says whether its search has ended', () => {
    const captionWith = (statesMax: number) =>
      drawn(twoPhaseCommit, 'coordinator', { size: 'tiny', statesMax }).caption;
    expect(captionWith(100)).toContain('may lack steps');
    expect(captionWith(100_000)).toMatch(
      /From all 8\s041 states of Two-phase commit \(1 coordinator, 2 participants, size tiny\)\./,
    );
  });
});

describe("The automaton of a user's chart", () => {
  const echo = createMachine({ on: { ping: { actions: reply({ type: 'pong' }) } } });
  const protocolOf = (chart: AnyStateMachine) =>
    defineProtocol({
      id: 'own',
      roles: () => ({ own: role(chart, { stimuli: ['go'] }), echo: role(echo) }),
    });

  it('has no transient state, no observation and no unused transition, and shows what the start sends', () => {
    const chart = createMachine({
      initial: 'asking',
      states: {
        asking: {
          description: 'waits for the echo',
          entry: send('echo', { type: 'ping' }),
          on: { pong: 'noting', never: 'lost' },
        },
        noting: { entry: emit({ type: 'noted' }), always: 'done' },
        done: { on: { go: {} } },
        lost: {},
      },
    });
    const { arrows, outline } = drawn(protocolOf(chart), 'own');
    expect(arrows).toEqual(['waits for the echo → done: pong']);
    expect(outline.states[1]!.description).toBe('at the start / ping');
  });

  it.each([
    [
      'a compound guard',
      [{ guard: and(['odd', 'big']), target: 'b' }, 'c'],
      ['b: go [odd and big]', 'c: go [not (odd and big)]'],
    ],
    [
      'two guards for one state',
      [{ guard: 'big', target: 'b' }, { guard: 'odd', target: 'b' }, 'c'],
      ['b: go [odd or big]', 'c: go [not big and not odd]'],
    ],
    [
      'an alternative that stays',
      [{ guard: 'big' }, { guard: 'odd', target: 'b' }],
      ['b: go [not big and odd]'],
    ],
    [
      'another state between two guards for one state',
      [
        { guard: 'never', target: 'b' },
        { guard: 'big', target: 'c' },
        { guard: 'odd', target: 'b' },
        { target: 'd', description: 'small and even' },
      ],
      ['b: go [not big and odd]', 'c: go [big]', 'd: go [small and even]'],
    ],
    [
      'a guard before a transient state',
      { guard: 'odd', target: 'choice' },
      ['b: go [odd and big]', 'c: go [odd and not big]'],
    ],
    [
      'two functions without names',
      [1, 2].map((count) => ({
        guard: ({ context }: { context: { count: number } }) => {
          if (context.count > count) return false;
          return context.count === count;
        },
        target: count === 1 ? 'b' : 'c',
      })),
      ['b: go [guard1]', 'c: go [not guard1 and guard2]'],
    ],
    [
      'a transient state',
      [{ guard: 'odd', target: 'choice' }, 'd'],
      ['b: go [odd and big]', 'c: go [odd and not big]', 'd: go [not odd]'],
    ],
  ])('has true conditions with %s', (_, go, expected) => {
    const chart = createMachine(
      {
        context: { count: 0 },
        initial: 'a',
        states: {
          a: {
            on: { go: go as never },
            after: {
              1: {
                target: 'a',
                reenter: true,
                actions: assign({ count: ({ context }) => (context.count + 1) % 4 }),
              },
            },
          },
          choice: { always: [{ guard: 'big', target: 'b' }, { target: 'c' }] },
          b: {},
          c: {},
          d: {},
        },
      },
      {
        guards: {
          never: () => false,
          odd: ({ context }) => context.count % 2 === 1,
          big: ({ context }) => context.count > 1,
        },
      },
    );
    expect(drawn(protocolOf(chart), 'own').arrows.toSorted()).toEqual(
      expected.map((arrow) => `a → ${arrow}`),
    );
  });

  it('tells states with the same key apart', () => {
    const inner = (next: string) => ({
      initial: 'first',
      states: { first: { on: { go: 'second' } }, second: { on: { go: next } } },
    });
    const chart = createMachine({
      id: 'own',
      initial: 'left',
      states: { left: inner('#own.right'), right: inner('#own.left') },
    });
    expect(drawn(protocolOf(chart), 'own').states).toEqual([
      'left.first',
      'left.second',
      'right.first',
      'right.second',
    ]);
  });
});

it.each([
  ['--automaton', 'use --chart with one of coordinator, participant'],
  ['--automaton --chart participant --coverage', 'remove it, or remove --automaton'],
  ['--chart participant --with-restarts', 'add --automaton'],
])('`draw two-phase-commit %s` is refused with a fix', async (words, fix) => {
  const { code, stderr } = await faultline(['draw', 'two-phase-commit', ...words.split(' ')]);
  expect([code, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(fix)]);
});
