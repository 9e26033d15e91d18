import { boolean, defineProtocol, integer, role, type Protocol } from '#faultline';
import { expect, it } from 'vitest';
import { assign, setup } from 'xstate';
import { mutatedSize } from './catching-sizes.ts';
import { catchingSection } from './page.ts';
import { withSections } from './sections.ts';
import { inOrder, study, type StudyOptions } from './study.ts';

const door = setup({
  types: {
    input: {} as { readonly guests: number; readonly seats: number },
    context: {} as { readonly guests: number; readonly seats: number; readonly inside: number },
  },
  guards: { admits: ({ context }) => context.inside < Math.min(context.guests, context.seats) },
}).createMachine({
  context: ({ input }) => ({ ...input, inside: 0 }),
  on: {
    knock: { guard: 'admits', actions: assign({ inside: ({ context }) => context.inside + 1 }) },
  },
});

/** Its bug shows only with three guests. */
const hallWith = (
  sizes: Record<string, { guests?: number; overbooks?: boolean; counts?: boolean }>,
) =>
  defineProtocol({
    id: 'hall',
    parameters: {
      guests: integer({ min: 1, max: 4, default: 1 }),
      overbooks: boolean({ default: false }),
      counts: boolean({ default: true }),
    },
    sizes,
    roles: ({ guests, overbooks }) => ({
      door: role(door, { input: { guests, seats: overbooks ? 3 : 2 }, stimuli: ['knock'] }),
    }),
    properties: ({ invariant }) => ({
      fits: invariant(
        'all are seated',
        (view) => view.all('door').every(({ context }) => context.inside <= 2),
        {
          asked: ({ counts }) => counts,
        },
      ),
      fine: invariant('all is fine', () => true),
    }),
    expectations: ({ overbooks, guests }) => (overbooks && guests > 2 ? { fits: 'violated' } : {}),
    promises: [{ asLongAs: 'the hall is not overbooked', properties: ['fits'] }],
    mutations: {
      open: {
        says: 'the door admits every guest',
        violates: 'fits',
        parameters: { guests: 3 },
        charts: { door: { guards: { admits: ({ context }) => context.inside < context.guests } } },
      },
    },
  });

const limits = { spec: 'hall', statesMax: 100, mutationStatesMax: 100 };
const hall: Protocol = hallWith({ one: {}, three: { guests: 3 } });

async function evidenceOf(protocol: Protocol, options: Partial<StudyOptions> = {}) {
  const found = await study(protocol, { ...limits, ...options });
  return catchingSection(protocol, inOrder(protocol, found, options.selection));
}

it('cites the size that catches the mutations of a property', async () => {
  const text = await evidenceOf(hall);
  expect(text).toContain('| `fits` | `three` |');
  expect(text).toContain('| `fine` | it has no mutation |');
});

it.each([
  ['relies on a default that the mutation would replace', hallWith({ one: {} }), {}],
  [
    'fails without the mutation, too',
    hallWith({ one: {}, full: { guests: 3, overbooks: true } }),
    {},
  ],
  ['does not ask for the property', hallWith({ one: {}, lax: { guests: 3, counts: false } }), {}],
  ['does not exist', hallWith({}), {}],
  ['is not on the page', hall, { selection: { sizes: ['one'], mutations: ['open'] } }],
])('cites no size that %s', async (_, protocol, options) => {
  const text = await evidenceOf(protocol, options);
  expect(text).toContain('| mutations that no size catches |\n');
  expect(text).toContain('| `fits` | none | `open` |');
});

it('says so if the page leaves out a mutation', async () => {
  expect(await evidenceOf(hall, { selection: { sizes: ['three'], mutations: [] } })).toContain(
    '| mutations not tried |\n| --- | --- | --- |\n| `fits` | none | `open` |',
  );
});

it('reuses finished trials, and is partial if one is interrupted', async () => {
  const found = await study(hall, limits);
  const signal = AbortSignal.abort();
  const again = await study(hall, { ...limits, signal, known: found });
  expect(inOrder(hall, again)).toMatchObject({ isPartial: false, caughtIn: { open: 'three' } });
  const cut = await study(hall, { ...limits, signal, known: { ...found, trials: new Map() } });
  expect(inOrder(hall, cut).isPartial).toBe(true);
});

it('keeps the faults of a mutation only if they are all that it changes', () => {
  const faults = { crash: { max: 1 } };
  const mutations = {
    both: { ...hall.mutations.open!, faults },
    crashing: { says: 'the door crashes', violates: 'fits', faults },
  };
  const crashes = (name: string) =>
    mutatedSize({ ...hall, mutations }, name, 'one')!.faults.crash?.max;
  expect([crashes('both'), crashes('crashing')]).toEqual([undefined, 1]);
});

it('admits random runs in the table of mutations', () => {
  const page = '<!-- generated: mutations -->\n<!-- end -->';
  const mutated = { caughtIn: { open: null }, byRandomRuns: ['open'] };
  expect(withSections(page, hall, [], mutated)).toContain('only random runs catch this mutation');
});

it('tries the mutations in a selected size, and says if it catches none', async () => {
  expect(await evidenceOf(hall, { selection: { sizes: ['one'] } })).toContain(
    '| mutations that no size catches |',
  );
});
