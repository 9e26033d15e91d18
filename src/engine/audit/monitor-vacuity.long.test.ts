import { expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { checkSync, defineProtocol, monitor, observer, role } from '../../index.ts';
import { mistakesIn } from './mistakes.fixture.ts';

type Untyped = Readonly<Record<string, number | undefined>>;

const counter = createMachine({
  context: { count: 0 },
  on: {
    add: {
      guard: ({ context }) => context.count < 900,
      actions: [
        assign({ count: ({ context }) => context.count + 1 }),
        emit(({ context }) => ({ type: 'added', count: context.count })),
      ],
    },
  },
});

/** Reads a misspelled field for one of the 900 values. */
const isTooLarge = (data: Untyped) => data.count === 898 && data.cuont! > 0;

it.each([
  ['an observer', observer({}, { added: (_, event: Untyped) => !isTooLarge(event) && {} })],
  [
    'a chart',
    createMachine({
      initial: 'fine',
      states: {
        fine: { on: { added: { guard: ({ event }) => isTooLarge(event), target: 'bad' } } },
        bad: { tags: 'violation' },
      },
    }),
  ],
])('finds a missing field that %s reads in a single step', (_, chart) => {
  const roles = () => ({ counter: role(counter, { stimuli: ['add'] }) });
  const monitors = { small: monitor('it stays small', chart) };
  expect(mistakesIn(checkSync(defineProtocol({ id: 'a', roles, monitors })))).toContain(
    '[FL310] The monitor small reads "cuont", which no observation "added" ever has. Fix: write "count".',
  );
});

it('finds a missing key that a function stimuli reads in a single state', () => {
  const stimuli = ({ context }: { context: Untyped }) => (isTooLarge(context) ? [] : ['add']);
  const roles = () => ({ counter: role(counter, { stimuli }) });
  expect(mistakesIn(checkSync(defineProtocol({ id: 'a', roles })))).toMatch(/FL310.*reads "cuont"/);
});
