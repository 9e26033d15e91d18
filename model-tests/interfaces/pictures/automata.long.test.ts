import { defineProtocol, reply, role, send, type Protocol } from '#faultline';
import { exploredSteps, type ExploredStepsOptions } from '#faultline/internal';
import { describe, expect, it } from 'vitest';
import {
  and,
  assign,
  createMachine,
  emit,
  enqueueActions,
  not,
  type AnyStateMachine,
} from 'xstate';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { vectorClocks } from '../../../specs/vector-clocks/spec.ts';
import {
  outlineWithCode,
  type ChartOutline,
} from '../../../src/engine/statechart/chart-outline.ts';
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
  const automaton = automatonOf(explored, name, outlineWithCode(chart), withRestarts);
  const { outline, caption, parts } = automaton;
  return { ...inWords(outline), caption, outline, parts };
}

function inWords(outline: ChartOutline) {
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
  return { states: outline.states.slice(1).map(({ key }) => key), arrows };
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
        'candidate → follower: appendEntries [from the current leader or higher term] / (appended)',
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
      'leading → aborted: answerTimeout [in collecting and allAnswered and (one has aborted or all are uncertain)] / abort',
    );
  });

  it('of three-phase commit has the normal case first, and the termination protocol on its own', () => {
    const { parts } = drawn(threePhaseCommit, 'participant', { size: 'small' });
    expect(parts.map(({ id }) => id)).toEqual(['participant: normal case', 'termination protocol']);
    const [normal, termination] = parts.map(inWords);
    expect(normal!.states).toEqual(['initial', 'aborted', 'waiting', 'preCommitted', 'committed']);
    expect(normal!.arrows.filter((arrow) => arrow.includes('['))).toEqual([]);
    expect(termination!.arrows).toContain(
      'counting → committed: ack or answerTimeout [all acked or are down] / commit',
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
      // The termination protocol of three-phase commit takes a second slide.
      const slides = `${id}/${path}`.match(/^three.*participant/) ? 2 : 1;
      expect([path, Number(width) <= 1280, Number(height) <= 720 * slides]).toEqual([
        path,
        true,
        true,
      ]);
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
      ['b: go [big or odd]', 'c: go [not big and not odd]'],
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
      'a guard and its negation',
      [
        { guard: 'odd', target: 'b' },
        { guard: not('odd'), target: 'c' },
      ],
      ['b: go [odd]', 'c: go [not odd]'],
    ],
    [
      'code inside a negation',
      [{ guard: not(({ context }) => context.count < 1 || context.count > 1), target: 'b' }],
      ['b: go [not (context.count < 1 || context.count > 1)]'],
    ],
    [
      'one guard twice, with different computed parameters',
      {
        guard: and([not({ type: 'is', params: () => 0 }), { type: 'is', params: () => 1 }]),
        target: 'b',
      },
      ['b: go [not is#1 and is#2]'],
    ],
    [
      'computed parameters in two transitions',
      [
        { guard: not({ type: 'is', params: () => 0 }), target: 'b' },
        { guard: not({ type: 'is', params: () => 1 }), target: 'c' },
      ],
      ['b: go [not is#1]', 'c: go [is#1 and not is#2]'],
    ],
    [
      'two ways to one state',
      [{ guard: 'odd', target: 'choice' }, 'c'],
      ['b: go [odd and big]', 'c: go [not odd or not big]'],
    ],
    [
      'a guard before and after an assignment',
      {
        guard: 'big',
        target: 'choice',
        actions: assign({ count: ({ context }) => context.count - 1 }),
      },
      ['b: go [big and big afterwards]', 'c: go [big and not big afterwards]'],
    ],
    [
      'a condition in an action',
      {
        target: 'b',
        actions: enqueueActions(({ enqueue, check }) => {
          if (check('odd')) enqueue.raise({ type: 'skip' });
        }),
      },
      ['b: go (depends on the data)', 'd: go (depends on the data)'],
    ],
    [
      'one guard with different computed parameters',
      [1, 2].map((count) => ({
        guard: { type: 'is', params: () => count },
        target: count === 1 ? 'b' : 'c',
      })),
      ['b: go (depends on the data)', 'c: go (depends on the data)'],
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
          b: { on: { skip: 'd' } },
          c: {},
          d: {},
        },
      },
      {
        guards: {
          never: () => false,
          is: ({ context }, count) => context.count === count,
          odd: ({ context }) => context.count % 2 === 1,
          big: ({ context }) => context.count > 1,
        },
      },
    );
    expect(drawn(protocolOf(chart), 'own').arrows.toSorted()).toEqual(
      expected.map((arrow) => `a → ${arrow}`),
    );
  });

  it('tells two timers with the same delay apart', () => {
    const region = { initial: 'on', states: { on: { after: { 5: 'off' } }, off: {} } };
    const chart = createMachine({
      type: 'parallel',
      on: { go: {} },
      states: { a: region, b: region },
    });
    expect(drawn(protocolOf(chart), 'own').arrows).toContain(
      'a.on, b.on → a.off, b.on: after 5 [timer of a.on]',
    );
  });

  it('has the guards of a timer, and of a child that ignores the event', () => {
    const chart = createMachine(
      {
        context: { isOn: false },
        initial: 'parent',
        states: {
          parent: {
            initial: 'child',
            on: { go: 'out' },
            after: { 5: { guard: 'isOn', target: 'late' } },
            states: {
              child: {
                on: { go: { guard: 'isOn' } },
                after: { 1: { actions: assign({ isOn: true }) } },
              },
            },
          },
          out: {},
          late: {},
        },
      },
      { guards: { isOn: ({ context }) => context.isOn } },
    );
    expect(drawn(protocolOf(chart), 'own').arrows.toSorted()).toEqual([
      'parent → late: after 5 [isOn]',
      'parent → out: go [not isOn]',
    ]);
  });

  it.each([
    [1000, true],
    [1, false],
  ])('says whether ticks of %d ms may hide steps', (tick, mayHide) => {
    const chart = createMachine({
      initial: 'a',
      states: { a: { after: { [2 * tick]: 'b' } }, b: {} },
    });
    const timed = defineProtocol({
      id: 'timed',
      roles: () => ({ own: role(chart) }),
      time: { timeouts: 'timed', tick },
    });
    expect(drawn(timed, 'own').caption.includes('may lack steps between two ticks')).toBe(mayHide);
  });

  it('has a part for each subprotocol whose events occur', () => {
    const chart = createMachine(
      {
        meta: { faultline: { subprotocols: { recovery: 'retry', unused: ['never'] } } },
        initial: 'a',
        states: { a: { on: { go: 'b' } }, b: { after: { retry: 'a' } } },
      },
      { delays: { retry: 10 } },
    );
    const { parts } = drawn(protocolOf(chart), 'own');
    expect(parts.map((part) => [part.id, ...inWords(part).arrows])).toEqual([
      ['own: normal case', 'a → b: go'],
      ['recovery', 'b → a: after retry'],
    ]);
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
