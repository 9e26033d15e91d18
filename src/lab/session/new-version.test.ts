import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role, type Sent } from '../../protocol/role.ts';
import { send } from '../../protocol/send.ts';
import { linkIn } from '../../traces/files/link.ts';
import { inNewVersion } from './new-version.ts';
import { openLink } from '../../traces/files/trace-link.ts';
import {
  branchOf,
  select,
  selectedNode,
  selectStep,
  shownTips,
  withBranchName,
  withCycle,
  type Run,
} from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';

interface Version {
  readonly caller?: string;
  readonly answer?: 'pong' | 'nothing';
  readonly callsMax?: number;
  readonly isBroken?: boolean;
}

/** A caller asks, and the other process answers. */
function version({
  caller = 'caller',
  answer = 'pong',
  callsMax = 9,
  isBroken = false,
}: Version = {}): Protocol {
  const asking = setup({
    types: {
      context: {} as { readonly calls: number },
      events: {} as { readonly type: 'call' | 'pong' },
      emitted: {} as Sent<{ readonly type: 'ping' }>,
    },
    guards: { mayCall: ({ context }) => context.calls < callsMax },
    actions: {
      count: assign({ calls: ({ context }) => context.calls + 1 }),
      ping: send('answerer', { type: 'ping' }),
    },
  }).createMachine({
    id: 'caller',
    context: { calls: 0 },
    initial: 'idle',
    states: {
      idle: { on: { call: { guard: 'mayCall', target: 'waiting', actions: ['count', 'ping'] } } },
      waiting: { on: { pong: 'idle' } },
    },
  });
  const answering = setup({
    types: {
      events: {} as { readonly type: 'ping' },
      emitted: {} as Sent<{ readonly type: 'pong' }>,
    },
    actions: {
      answer: send(caller, { type: 'pong' }),
      fail: assign(() => {
        throw new Error('broken');
      }),
    },
  }).createMachine({
    id: 'answerer',
    on: { ping: { actions: isBroken ? 'fail' : answer === 'pong' ? 'answer' : [] } },
  });
  return defineProtocol({
    id: 'calls',
    title: 'Calls',
    roles: () => ({
      [caller]: role(asking, { stimuli: [{ type: 'call' }] }),
      answerer: role(answering),
    }),
  });
}

const round = [
  'stimulus call at caller',
  'deliver ping caller → answerer',
  'deliver pong answerer → caller',
];

function played(...labels: readonly string[]) {
  const { settings, session } = openLink(version(), linkIn('#calls')!);
  const followed = follow(session, { steps: labels });
  expect(followed.steps).toBe(labels.length);
  return { settings, session: followed.session };
}

const labelsOf = (session: Run) => branchOf(session).flatMap(({ taken }) => taken?.label ?? []);

describe('inNewVersion', () => {
  it('keeps all branches with their names, cycles and the selected step', () => {
    const play = played(...round, ...round);
    const named = withBranchName(play.session, play.session.tip, 'two rounds');
    const other = follow(select(named, 3), { steps: ['stimulus call at caller'] }).session;
    const session = selectStep(withCycle(other, { start: 1, fairBecause: [] }), 2);
    const next = inNewVersion(version(), { ...play, session });
    expect(next.notices).toEqual([]);
    expect(labelsOf(next.session)).toEqual(labelsOf(session));
    expect(selectedNode(next.session).depth).toBe(2);
    expect(shownTips(next.session).map(({ depth }) => depth)).toEqual(
      shownTips(session).map(({ depth }) => depth),
    );
    expect([...next.session.names.values()]).toEqual(['two rounds']);
    // Counting the calls makes each round a new state, so this is no cycle.
    expect(next.session.cycles.size).toBe(0);
  });

  it.each([
    [{ answer: 'nothing' }, 2, 'no pong is in flight to caller'],
    [{ callsMax: 1 }, 3, '[mayCall] is false: calls = 1'],
    [{ caller: 'client' }, 0, 'there is no process caller'],
    [{ isBroken: true }, 1, 'the spec throws an error'],
  ] as const)('says where and why the steps stop: %o', (changed, kept, why) => {
    const next = inNewVersion(version(changed), played(...round, ...round));
    expect(labelsOf(next.session)).toEqual([...round, ...round].slice(0, kept));
    const allowed = kept === 0 ? 'none' : `only ${kept}`;
    expect(next.notices).toEqual([
      expect.stringMatching(
        `^The new version allows ${allowed} of the 6 steps. Step ${kept + 1} was`,
      ),
      'To get these steps back, undo your edit and save the file.',
    ]);
    expect(next.notices[0]).toContain(`", but ${why}.`);
  });

  it('restores a branch that several versions have cut short', () => {
    const shorter = inNewVersion(version({ callsMax: 1 }), played(...round, ...round));
    const empty = inNewVersion(version({ caller: 'client' }), shorter, shorter.cut);
    const next = inNewVersion(version(), empty, empty.cut);
    expect(labelsOf(next.session)).toEqual([...round, ...round]);
    expect([selectedNode(next.session).depth, shownTips(next.session).length]).toEqual([6, 1]);
    expect(next.cut).toEqual([]);
  });
});
