import { check, type CheckOptions } from '#faultline';
import { describe, expect, it } from 'vitest';
import { warmFaultline } from '../cli/support/warm.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { blockWith, protocolIn, visitorsWith } from './spec-fragments.ts';
import { traceText } from '../../../src/api/reports.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';

const guide = readPage('docs/guide/failures.md');
const commands = codeBlocksIn(guide).flatMap(({ language, text }) =>
  language === 'sh' ? text.trim().split('\n') : [],
);

/**
 * Three honest replicas vote on a liar's proposal. The lies are stimuli, as the guide recommends.
 */
const votingSpec = `import { broadcast, defineProtocol, integer, processIds, role } from 'faultline';
import type { Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

type Value = 'A' | 'B';
type Message = { type: 'propose' | 'vote'; value: Value };

const replica = setup({
  types: {
    input: {} as { quorum: number },
    context: {} as { quorum: number; value?: Value; voters: Record<string, true> },
    events: {} as Received<Message>,
    emitted: {} as Sent<Message>,
  },
}).createMachine({
  context: ({ input }) => ({ ...input, voters: {} }),
  initial: 'waiting',
  states: {
    waiting: {
      on: { propose: { target: 'voting', actions: assign({ value: ({ event }) => event.value }) } },
    },
    voting: {
      entry: broadcast(processIds('replica', 3), ({ context }) => ({
        type: 'vote',
        value: context.value!,
      })),
      on: {
        vote: {
          guard: ({ context, event }) => event.value === context.value,
          actions: assign({
            voters: ({ context, event }) => ({ ...context.voters, [event.from]: true }),
          }),
        },
      },
      always: {
        guard: ({ context }) => Object.keys(context.voters).length >= context.quorum,
        target: 'decided',
        actions: assign({ voters: {} }),
      },
    },
    decided: {},
  },
});

const lies = (['propose', 'vote'] as const).flatMap((type) =>
  (['A', 'B'] as const).map((value) => ({ type, value, from: 'liar' })),
);

export const voting = defineProtocol({
  id: 'voting',
  parameters: { quorum: integer({ min: 2, max: 3, default: 3 }) },
  roles: ({ quorum }) => ({
    replica: role(replica, { count: 3, input: { quorum }, stimuli: lies }),
  }),
  properties: ({ invariant }) => ({
    agreement: invariant('no two replicas decide differently', (view) =>
      ['A', 'B'].some(
        (value) =>
          view.count(
            'replica',
            (replica) => replica.matches('decided') && replica.context.value === value,
          ) === 0,
      ),
    ),
  }),
});
`;

describe('The guide to failures', () => {
  it('declares failures and time in a valid form', async () => {
    const protocol = await protocolIn(visitorsWith(blockWith(guide, 'network:')));
    expect((await check(protocol)).verdict).toBe('holds');
  });

  it('finds the lies that break small quorums', async () => {
    const voting = await protocolIn(votingSpec);
    const [agreement] = (await check(voting, { parameters: { quorum: 2 } })).properties;
    expect(agreement?.trace?.steps).toHaveLength(6);
    expect(agreement?.trace?.steps.filter(({ action }) => action.kind === 'stimulus')).toHaveLength(
      4,
    );
    expect((await check(voting)).verdict).toBe('holds');
  });

  it.each(commands)('shows a command with the documented result: %s', async (command) => {
    const { code, stdout } = await warmFaultline([...command.split(' ').slice(2), '--verbose']);
    expect(code).toBe(1);
    expect(stdout).toMatch(/✗ neverBlocks +violated/);
    expect(stdout).toMatch(/✓ agreement +holds/);
  });
});

describe('The guide to clocks', () => {
  it('finds the late unlock, verifies its fix, and breaks the fix with drift', async () => {
    const lock = await protocolIn(
      blockWith(readPage('docs/guide/clocks.md'), 'Date.now()').replace(/^import .*$/gm, ''),
    );
    const labelsOf = async (options: CheckOptions) =>
      (await check(lock, options)).properties[0]?.trace?.steps.map(({ label }) => label);
    expect((await labelsOf({}))?.filter((label) => label.includes('free'))).toHaveLength(1);
    const fixed = { parameters: { checksOwner: true } };
    expect(await check(lock, fixed)).toMatchObject({
      verdict: 'holds',
      zones: { proved: ['alone'] },
      distinctStates: 43_856,
      aging: { verdict: 'holds', states: 6408 },
    });
    const { trace } = (
      await check(lock, { ...fixed, search: 'breadth-first', faults: { drift: { ticks: 1 } } })
    ).properties[0]!;
    const property = { name: 'alone', kind: 'invariant', says: '' } as const;
    const text = traceText(trace!, {
      columns: 120,
      unicode: true,
      palette: plainPalette,
      property,
    });
    expect(text).toContain('the clock of node3 starts 1000 ms behind');
    expect(text).toContain('node2 now=T+2000, until=T+5000; node3 now=T+0, until=T+2000');
  });
});
