import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role, type Sent } from '../../protocol/role.ts';
import { send } from '../../protocol/send.ts';
import { linkIn, linkText, settingsFor } from '../files/link.ts';
import { linkToRun, openLink, type OpenedLink } from '../files/trace-link.ts';
import type { Enabled, ModelStepper } from './stepper.ts';
import {
  begin,
  branchOf,
  comparisonOf,
  deletedTips,
  stepsTo,
  restored,
  select,
  selectedNode,
  selectStep,
  shownTips,
  take,
  takeAll,
  tipsOf,
  withBranchName,
  withCycle,
  withoutBranch,
  type Run,
} from './run.ts';
import { sessionChooser } from '../../searches/walks/choosers.ts';
import { follow } from './script.ts';

/** Counts to two, and tells the other one of each step. */
const teller = setup({
  types: {
    input: {} as { readonly other: string },
    context: {} as { readonly other: string; readonly count: number; readonly heard: number },
    events: {} as { readonly type: 'step' | 'hello' },
    emitted: {} as Sent<{ readonly type: 'hello' }>,
  },
  guards: { isLow: ({ context }) => context.count < 2 },
  actions: {
    count: assign({ count: ({ context }) => context.count + 1 }),
    hear: assign({ heard: ({ context }) => Math.min(2, context.heard + 1) }),
    tell: send(({ context }) => context.other, { type: 'hello' }),
  },
}).createMachine({
  id: 'teller',
  context: ({ input }) => ({ other: input.other, count: 0, heard: 0 }),
  on: { step: { guard: 'isLow', actions: ['count', 'tell'] }, hello: { actions: 'hear' } },
});

const roles = () => ({
  left: role(teller, { input: { other: 'right' }, stimuli: [{ type: 'step' }] }),
  right: role(teller, { input: { other: 'left' }, stimuli: [{ type: 'step' }] }),
});

const tellers = defineProtocol({
  id: 'tellers',
  title: 'Tellers',
  roles,
  network: { order: 'unordered', loss: { max: 1 } },
  sizes: { tiny: {}, other: {} },
});

function opened(hash = '#tellers/tiny') {
  const link = linkIn(hash);
  if (link === undefined) throw new Error(`There is no link in ${hash}.`);
  return openLink(tellers, link);
}

/** Does at random what can be done, goes back at random, and so leaves a tree. */
function playedAt(random: readonly number[]) {
  let play = opened();
  for (const number of random) {
    const { session } = play;
    const enabled = selectedNode(session).enabled;
    const choice = number % (enabled.length + 1);
    const taken = enabled[choice];
    const next =
      taken === undefined
        ? select(session, number % session.nodes.length)
        : take(session, choice, taken);
    play = { ...play, session: next };
  }
  return play;
}

const childrenOf = ({ nodes }: Run, id: number) => nodes.filter(({ before }) => before?.id === id);

const numbers = fc.array(fc.nat(1000), { maxLength: 25 });

describe('a session', () => {
  it('keeps every step', async () => {
    await fc.assert(
      fc.property(numbers, fc.nat(1000), (random, then) => {
        const { session } = playedAt(random);
        const enabled = selectedNode(session).enabled;
        const taken = enabled[then % Math.max(1, enabled.length)];
        if (taken === undefined) return;
        const next = take(session, enabled.indexOf(taken), taken);
        expect(next.nodes.slice(0, session.nodes.length)).toEqual(session.nodes);
        expect(branchOf(next).at(-1)).toBe(next.nodes[next.tip]);
        expect(branchOf(next)).toContain(selectedNode(next));
      }),
      { numRuns: 25 },
    );
  });

  it('takes several steps like single ones', async () => {
    await fc.assert(
      fc.property(numbers, fc.nat(1000), (random, from) => {
        const { session } = playedAt(random);
        const steps = branchOf(session).flatMap(({ choice, before }) =>
          before === undefined ? [] : [{ choice, taken: before.enabled[choice]! }],
        );
        const before = select(session, from % session.nodes.length);
        const after = steps.reduce((now, { choice, taken }) => take(now, choice, taken), before);
        expect(takeAll(before, steps)).toEqual(after);
      }),
      { numRuns: 25 },
    );
  });

  it('is a tree of steps that lead from each state to the next', async () => {
    await fc.assert(
      fc.property(numbers, (random) => {
        const { session } = playedAt(random);
        for (const { before, choice, taken, depth } of session.nodes.slice(1)) {
          expect(depth).toBe((before?.depth as number) + 1);
          const again = before?.enabled[choice];
          expect(again?.label).toBe(taken?.label);
        }
        const children = session.nodes.flatMap(({ id }) => childrenOf(session, id));
        expect(children).toHaveLength(session.nodes.length - 1);
        expect(tipsOf(session).every(({ id }) => childrenOf(session, id).length === 0)).toBe(true);
      }),
      { numRuns: 25 },
    );
  });

  it('starts a branch from an earlier state, and reuses known steps', () => {
    const { stepper } = selectedNode(opened().session);
    const steps = ['stimulus step at left', 'stimulus step at right'];
    const both = follow(begin(stepper), { steps }).session;
    const past = selectStep(both, 0);
    expect(follow(past, { steps }).session.nodes).toHaveLength(3);
    const other = follow(past, { steps: ['stimulus step at right'] }).session;
    expect(other.nodes).toHaveLength(4);
    expect(tipsOf(other).map(({ id }) => stepsTo(other, id).length)).toEqual([3, 2]);
    expect(select(other, 2)).toMatchObject({ tip: 2, selected: 2 });
    expect(select(other, 99)).toBe(other);
  });
});

describe('a link', () => {
  it('leads to the same steps and the same selected state', async () => {
    await fc.assert(
      fc.property(numbers, fc.nat(30), (random, step) => {
        const play = playedAt(random);
        const shown = { ...play, session: selectStep(play.session, step) };
        const again = opened(linkText(linkToRun(shown.settings, shown.session)));
        expect(again.problems).toEqual([]);
        const labels = ({ session }: OpenedLink) =>
          branchOf(session).map(({ taken }) => taken?.label);
        expect(labels(again)).toEqual(labels(shown));
        const here = ({ session }: OpenedLink) => selectedNode(session).state;
        expect(here(again)).toEqual(here(shown));
      }),
      { numRuns: 30 },
    );
  });

  it('keeps every choice', () => {
    const link = {
      settings: {
        ...settingsFor('a-spec', 'small'),
        parameters: { count: '3', cooperative: 'true' },
        budgets: { crash: 1, loss: 2 },
        mutation: 'forgets',
      },
      initial: 1,
      choices: [0, 35, 36, 1295],
      selected: 2,
      cycleStart: 3,
      check: '00ff00',
      lesson: { id: '4-blocking', stage: 2 },
    };
    expect(linkText(link)).toBe(
      '#a-spec/small?q=count:3,cooperative:true&f=l2,c1&m=forgets&t=1.0.z.10.zz&s=2&c=3&k=00ff00&n=4-blocking.2',
    );
    expect(linkIn(linkText(link))).toEqual(link);
  });

  it('reports how many steps are possible after the protocol has changed', () => {
    const { problems, session } = opened('#tellers/tiny?t=0.0.0.zz.0');
    expect(session.nodes).toHaveLength(3);
    expect(problems.map(({ problem }) => problem)).toEqual([
      expect.stringContaining('only 2 of its 4 steps can be replayed'),
    ]);
  });

  it('reports if its steps now lead to other states', () => {
    const { problems } = opened('#tellers/tiny?t=0.0&k=123456');
    expect(problems.map(({ problem }) => problem)).toEqual([
      expect.stringContaining('its steps lead to other states'),
    ]);
  });

  it('marks the end of a branch as a cycle', () => {
    const play = opened('#tellers/tiny?t=0.0&c=1');
    expect(play.session.cycles.get(play.session.tip)).toEqual({ start: 1, fairBecause: [] });
    const cycled = withCycle(play.session, { start: 0, fairBecause: ['x'] });
    expect(linkText(linkToRun(play.settings, cycled))).toContain('&c=0');
  });

  it.each([
    ['#tellers/huge', 'The settings in the link are not valid. '],
    ['#tellers/tiny?m=none', 'The settings in the link are not valid. '],
    ['#tellers/tiny?q=width:3', 'The settings in the link are not valid. '],
  ])('is opened with fewer choices: %s', (hash, notice) => {
    const { problems, settings } = opened(hash);
    expect(problems.map(({ problem }) => problem)).toEqual([expect.stringContaining(notice)]);
    expect(settings).toEqual(settingsFor('tellers', 'tiny'));
  });

  it('ignores malformed addresses', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.string(), fc.string({ unit: 'binary' })), (garbage) => {
        linkIn(garbage);
        expect(() => opened(`#tellers/tiny?t=${garbage}`)).not.toThrow();
        expect(() => opened(`#tellers/${garbage.replaceAll('#', '')}`)).not.toThrow();
      }),
      { numRuns: 15 },
    );
    expect(linkIn('')).toBeUndefined();
    expect(linkIn('#raft?n=two-candidates')?.lesson).toEqual({ id: 'two-candidates', stage: 0 });
    expect(linkIn('#%E0%A4%A')).toBeUndefined();
    expect(opened(`#tellers/tiny?t=${'0.'.repeat(20_000)}`).session.nodes.length).toBeLessThan(20);
  });
});

/** The state after a step is the text of all steps before it. */
function stepTo(label: string, kind: 'stimulus' | 'crash' = 'stimulus'): Enabled {
  return {
    label,
    action: { kind, process: 'p', event: { type: label } },
    changes: [{ kind: 'monitor', monitor: 'm', before: '', after: label }],
    isIdle: false,
    state: { processes: [], messages: [] },
    slots: Int32Array.from([...label].map((letter) => letter.charCodeAt(0))),
  };
}

function takenFrom(session: Run, id: number, ...labels: readonly string[]): Run {
  return labels.reduce(
    (at, label) => take(at, label.charCodeAt(0), stepTo(label)),
    select(session, id),
  );
}

/** a b c, and from a on d e, and from the beginning f: tips 3, 5 and 6. */
function three(): Run {
  const start = begin({ starts: [Int32Array.of(0)] } as unknown as ModelStepper);
  const first = takenFrom(start, 0, 'a', 'b', 'c');
  return takenFrom(takenFrom(first, 1, 'd', 'e'), 0, 'f');
}

const idsOf = (nodes: readonly { readonly id: number }[]) => nodes.map(({ id }) => id);

describe('branches', () => {
  it('keep their names when they grow', () => {
    const named = withBranchName(three(), 3, '  the long one ');
    expect([...named.names]).toEqual([[3, 'the long one']]);
    const grown = takenFrom(named, 3, 'g');
    expect([...grown.names]).toEqual([[7, 'the long one']]);
    expect([...takenFrom(grown, 3, 'h').names]).toEqual([[7, 'the long one']]);
    expect(withBranchName(grown, 7, ' ').names.size).toBe(0);
  });

  it('can be deleted and restored completely', () => {
    const session = select(three(), 5);
    const without = withoutBranch(session, 5);
    // The nearest other branch is selected, at the last common step.
    expect([without.tip, without.selected]).toEqual([3, 1]);
    expect(idsOf(shownTips(without))).toEqual([3, 6]);
    expect(idsOf(deletedTips(without))).toEqual([5]);
    expect(without.nodes).toBe(session.nodes);
    expect(restored(without, 5).deleted.size).toBe(0);
    // Selecting a deleted branch restores it. Deleting another branch keeps the selection.
    expect(select(without, 4)).toMatchObject({ tip: 5, selected: 4, deleted: new Set() });
    expect(withoutBranch(session, 6)).toMatchObject({ tip: 5, selected: 5 });
    const last = withoutBranch(withoutBranch(session, 6), 3);
    expect(withoutBranch(last, 5)).toBe(last);
  });

  it('keep a shared step selected, and switch to a branch that is not deleted', () => {
    const session = selectStep(select(three(), 5), 0);
    const without = withoutBranch(session, 5);
    expect([without.tip, without.selected]).toEqual([3, 0]);
    const gone = withoutBranch(select(three(), 6), 5);
    expect(select(gone, 1)).toMatchObject({ tip: 3, selected: 1 });
  });

  it('are compared from their last common step on', () => {
    const session = takenFrom(three(), 1, 'c', 'x');
    const { shared, rows } = comparisonOf(session, 3, session.tip);
    expect(idsOf(shared)).toEqual([0, 1]);
    const cellOf = (cell: (typeof rows)[number]['left']) =>
      cell && [cell.node.taken?.label, cell.alsoAt];
    expect(rows.map(({ depth, left, right }) => [depth, cellOf(left), cellOf(right)])).toEqual([
      [2, ['b', undefined], ['c', 3]],
      [3, ['c', 2], ['x', undefined]],
    ]);
  });
});

describe('a walk', () => {
  const session = three();
  const enabled = [
    stepTo('a'),
    stepTo('z'),
    stepTo('crash', 'crash'),
    { ...stepTo('idle'), isIdle: true },
  ];

  it('takes any step that changes the state, at random', () => {
    const choices = [0, 0.34, 0.67, 0.99].map((number) =>
      sessionChooser(session, { strategy: 'random', fraction: () => number })(enabled),
    );
    expect(choices).toEqual([0, 1, 2, 2]);
    const nothing = enabled.slice(3);
    expect(
      sessionChooser(session, { strategy: 'random', fraction: () => 0 })(nothing),
    ).toBeUndefined();
  });

  it('prefers failures and rarely visited states', () => {
    const choiceAt = (number: number) =>
      sessionChooser(session, { strategy: 'adversarial', fraction: () => number })(enabled);
    expect(choiceAt(0.1)).toBe(2);
    // Of the others, the state after "a" is known.
    expect(choiceAt(0.6)).toBe(1);
    expect(stepsTo(session, 1).at(-1)?.taken?.label).toBe('a');
    expect(selectedNode(session).depth).toBe(1);
  });
});
