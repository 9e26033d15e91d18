import { describe, expect, it } from 'vitest';
import { slideMessages, slideTexts } from '../../support/slide-texts.ts';
import { scratchProject } from './support/scratch-project.ts';

/** A protocol without looks, in which two withdrawals overdraw an account. */
const bank = (scenes: readonly (readonly string[])[], violates = 'covered', looks = '{}') => `
import { assign, createMachine } from 'xstate';
import { defineProtocol, role } from 'faultline';
const add = (amount) => ({
  guard: ({ context }) => context.moves < 20,
  actions: assign(({ context }) => ({ balance: context.balance + amount, moves: context.moves + 1 })),
});
const chart = createMachine({ context: { balance: 1, moves: 0 }, on: { take: add(-1), pay: add(1) } });
export const bank = defineProtocol({
  id: 'bank',
  looks: ${looks},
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

/** A counter with 5000 states. A mutation lets it jump below 0, which rings a bell. */
const alarm = (steps: readonly string[], constraint = 'undefined') => `
import { assign, createMachine } from 'xstate';
import { defineProtocol, role, send } from 'faultline';
const counter = createMachine({
  context: { count: 0 },
  on: {
    add: { guard: ({ context }) => context.count < 5000, actions: assign({ count: ({ context }) => context.count + 1 }) },
    jump: { guard: 'mayJump', actions: [assign({ count: -1 }), send('bell', { type: 'ring' })] },
  },
}, { guards: { mayJump: () => false } });
export const alarm = defineProtocol({
  id: 'alarm',
  roles: () => ({
    counter: role(counter, { stimuli: ['add', 'jump'] }),
    bell: role(createMachine({ on: { ring: {} } })),
  }),
  constraint: ${constraint},
  properties: ({ invariant }) => ({
    positive: invariant('never below 0', (view) => view.process('counter').context.count >= 0),
  }),
  mutations: {
    jumps: { says: 'the counter can jump', violates: 'positive', charts: { counter: { guards: { mayJump: ({ context }) => context.count === 2 } } } },
    harmless: { says: 'nothing changes', violates: 'positive', charts: { counter: { guards: { mayJump: () => false } } } },
  },
  textbookRuns: ['jumps', 'harmless'].map((mutation) => ({
    title: 'The counter jumps.',
    violates: 'positive',
    mutation,
    scenes: [{ says: 'It counts.', steps: ${JSON.stringify(steps.map((type) => `stimulus ${type} at counter`))} }],
  })),
});`;

describe('a textbook run for a mutation', () => {
  const steps = ['add', 'add', 'jump'];
  const project = scratchProject({
    'alarm.js': alarm(steps),
    'bounded.js': alarm(steps, "(view) => view.process('counter').context.count < 1"),
    'short.js': alarm(steps, 'undefined, eventsMax: 2'),
  });

  it('is a slide with the words of the mutation, and with a message that stays in flight', async () => {
    const { code, stdout } = await project.run(
      'check',
      'alarm.js',
      '--mutation',
      'jumps',
      '--format',
      'svg',
    );
    expect([code, slideMessages(stdout)]).toEqual([1, [['ring: inFlight']]]);
    expect(stdout).toContain('is violated if the counter can jump.');
  });

  it.each([
    ['is no counterexample', 'alarm.js', 'harmless'],
    ['leaves the constraint', 'bounded.js', 'jumps'],
    ['has more events than the protocol allows', 'short.js', 'jumps'],
  ])('decides nothing if it %s', async (_, file, mutation) => {
    const words = ['check', file, '--mutation', mutation];
    const told = await project.run(...words);
    const searched = await project.run(...words, '--verbose');
    expect(told.code).toBe(searched.code);
    expect(told.stdout).not.toContain('The counter jumps.');
  });
});

describe("a textbook run of the user's own", () => {
  const clock = '{ account: ({ context }) => ({ clock: [context.moves] }) }';
  const project = scratchProject({
    'clock.js': bank([['take'], ['take']], 'covered', clock),
    'crowded.js': bank(
      [Array<string>(6).fill('pay'), Array<string>(8).fill('take')],
      'covered',
      clock,
    ),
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

  it.each([
    ['clock.js', 'storyboard-clocks', 2],
    ['crowded.js', 'storyboard', 0],
  ])('has a dot for each event with a clock, if they fit: %s', async (file, kind, dots) => {
    const { stdout } = await draw(file);
    expect(stdout).toContain(`class="faultline-${kind}"`);
    expect(stdout.split('class="dot"').length - 1).toBe(dots);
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
