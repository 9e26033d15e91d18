import { describe, expect, it } from 'vitest';
import { slideTexts } from '../../support/slide-texts.ts';
import { scratchProject } from './support/scratch-project.ts';

/** A protocol without looks, in which two withdrawals overdraw an account. */
const bank = (scenes: readonly (readonly string[])[], violates = 'covered') => `
import { assign, createMachine } from 'xstate';
import { defineProtocol, role } from 'faultline';
const add = (amount) => ({
  guard: ({ context }) => context.moves < 20,
  actions: assign(({ context }) => ({ balance: context.balance + amount, moves: context.moves + 1 })),
});
const chart = createMachine({ context: { balance: 1, moves: 0 }, on: { take: add(-1), pay: add(1) } });
export const bank = defineProtocol({
  id: 'bank',
  roles: () => ({ account: role(chart, { stimuli: ['take', 'pay'] }) }),
  properties: ({ invariant }) => ({
    covered: invariant('no debts', (view) => view.process('account').context.balance >= 0),
  }),
  textbookRuns: [{
    title: 'Nothing stops a withdrawal.',
    violates: '${violates}',
    scenes: ${JSON.stringify(scenes.map((steps) => ({ says: 'Money moves.', steps: steps.map((type) => `stimulus ${type} at account`) })))},
  }],
});`;

describe("a textbook run of the user's own", () => {
  const project = scratchProject({
    'fits.js': bank([['pay'], ['take', 'take'], ['take']]),
    'long.js': bank([...Array<string[]>(8).fill(['pay']), ...Array<string[]>(10).fill(['take'])]),
    'further.js': bank([['take', 'take'], ['take']]),
    'harmless.js': bank([['pay'], ['take']]),
    'impossible.js': bank([['borrow']]),
    'misspelled.js': bank([['take']], 'coverd'),
  });
  const draw = (file: string) => project.run('check', file, '--format', 'svg');

  it('is a slide with the data that the property reads, also when it is replayed', async () => {
    const { code, stdout } = await project.run(
      'check',
      'fits.js',
      '--format',
      'svg',
      '--save',
      '.',
    );
    expect([code, slideTexts(stdout)]).toEqual([
      1,
      {
        size: '1280 720',
        title: 'Nothing stops a withdrawal.',
        fontSizeMin: 18,
        scenes: [['balance = 2'], ['balance = 0'], ['balance = -1']],
        collisions: [],
      },
    ]);
    expect((await project.run('replay', 'bank.covered.json', '--format', 'svg')).stdout).toBe(
      stdout,
    );
  });

  it('names the step of the violation if it goes on after that', async () => {
    expect((await project.run('check', 'further.js')).stdout).toContain('violated after step 2');
    expect((await draw('further.js')).stdout).toContain('>Steps 1–2, violated<');
  });

  it('is a diagram of all its steps if it is too long for a slide', async () => {
    expect((await draw('long.js')).stdout).toMatch(/faultline-spacetime[^]*after step 18/);
  });

  it.each([
    ['harmless.js', 'The property "covered" is not violated after step 2'],
    ['impossible.js', 'Step 1 ("stimulus borrow at account")'],
  ])('gives way to the shortest run if it is no counterexample: %s', async (file, reason) => {
    const { code, stdout, stderr } = await draw(file);
    expect([code, stdout.match(/<g class="step"/g)?.length]).toEqual([1, 2]);
    expect(stderr).toContain(`doesn't fit this model. ${reason}`);
  });

  it('must name a property of the protocol', async () => {
    const { code, stderr } = await draw('misspelled.js');
    expect([code, stderr]).toEqual([2, expect.stringMatching(/FL105[^]*"coverd"[^]*"covered"/)]);
  });
});
