import {
  broadcast,
  check,
  defineProtocol,
  integer,
  linearizable,
  monitor,
  observer,
  processIds,
  role,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, setup } from 'xstate';
import { warmFaultline } from '../cli/support/warm.ts';
import { codeBlocksIn } from './code-blocks.ts';
import { readPage } from './page-files.ts';
import { runBlock } from './run-block.ts';

const blocks = codeBlocksIn(readPage('docs/guide/failures.md'));
const [declared = '', monitored = '', remembered = '', judged = '', lying = ''] = blocks.flatMap(
  ({ language, text }) => (language === 'ts' ? [text] : []),
);
const commands = blocks.flatMap(({ language, text }) =>
  language === 'sh' ? text.trim().split('\n') : [],
);

/** A protocol with two visitors that enter, and a passive coordinator. */
const around = (lines: string) => `
const looksOn = createMachine({ id: 'looksOn' });
const enters = createMachine({
  id: 'enters',
  initial: 'out',
  states: { out: { on: { go: 'in' } }, in: { entry: emit({ type: 'entered' }) } },
});
await see(defineProtocol({
  id: 'guide',
  title: 'Guide',
  roles: () => ({
    coordinator: role(looksOn),
    visitor: role(enters, { count: 2, stimuli: [{ type: 'go' }] }),
  }),
  ${lines}
}));`;

describe('The guide to failures', () => {
  it('declares failures and time in a valid form', async () => {
    let verdict = '';
    await runBlock(around(declared), await given((found) => (verdict = found)));
    expect(verdict).toBe('holds');
  });

  it('declares a monitor that rejects two holders at a time', async () => {
    const [chart = '', monitors = ''] = monitored.split(/\n(?=monitors: )/);
    let verdict = '';
    await runBlock(chart + around(monitors), await given((found) => (verdict = found)));
    expect(verdict).toBe('violated');
  });

  it('declares an observer that rejects two leaders in a term', async () => {
    const monitors = "monitors: { elections: monitor('a term has one leader', elections) },";
    const elected = "emit({ type: 'elected', term: 1 })";
    let verdict = '';
    await runBlock(
      remembered + around(monitors).replace("emit({ type: 'entered' })", elected),
      await given((found) => (verdict = found)),
    );
    expect(verdict).toBe('violated');
  });

  it('declares a monitor that rejects a ticket issued twice', async () => {
    const [object = '', monitors = ''] = judged.split(/\n(?=monitors: )/);
    const sameForAll = "[emit({ type: 'called' }), emit({ type: 'given', ticket: 1 })]";
    const protocol = around(monitors).replace("emit({ type: 'entered' })", sameForAll);
    let verdict = '';
    await runBlock(object + protocol, await given((found) => (verdict = found)));
    expect(verdict).toBe('violated');
  });

  it('finds the lies that break small quorums', async () => {
    let voting!: Protocol;
    const see = (protocol: Protocol) => void (voting = protocol);
    const module = `${lying.replace('export const', 'const')}\nsee(voting);`;
    await runBlock(module, {
      assign,
      broadcast,
      defineProtocol,
      integer,
      processIds,
      role,
      setup,
      see,
    });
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
    expect(stdout).toMatch(/✗ decides +violated/);
    expect(stdout).toMatch(/✓ agreement +holds/);
  });
});

/** The names that the blocks use, and a check that reports its verdict. */
async function given(tell: (verdict: string) => void) {
  const { emit } = await import('xstate');
  const see = async (protocol: Parameters<typeof check>[0]) =>
    tell((await check(protocol)).verdict);
  return { createMachine, defineProtocol, emit, linearizable, monitor, observer, role, see };
}
