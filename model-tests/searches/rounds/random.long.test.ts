import { afterEach, describe, expect, it, vi } from 'vitest';
import { LocalBounds } from '../../../src/searches/rounds/local-bounds.ts';
import { LocalSteps } from '../../../src/searches/rounds/local-steps.ts';
import { OldMessages } from '../../../src/searches/rounds/old-messages.ts';
import { RoundMoves } from '../../../src/searches/rounds/round-moves.ts';
import { RoundNodes } from '../../../src/searches/rounds/round-nodes.ts';
import { RoundSearch } from '../../../src/searches/rounds/round-search.ts';
import {
  byRounds,
  features,
  violatedFor,
  wrongProofsFor,
  type Feature,
} from './random-protocols.ts';

/** `ROUNDS_SAMPLES=500` compares more protocols with each feature. */
const samples = Number(process.env.ROUNDS_SAMPLES ?? 18);

function seedsWith(feature: Feature): readonly number[] {
  const offset = features.indexOf(feature);
  return Array.from({ length: samples }, (_, at) => (at + 1) * features.length + offset);
}

describe('The search by rounds proves nothing that the plain search violates', () => {
  it.each(features)('in random protocols with %s', (feature) => {
    const counts = { proved: 0, found: 0, violated: 0 };
    for (const seed of seedsWith(feature)) {
      const { proved, found } = byRounds(seed);
      const violated = violatedFor(seed);
      expect([...proved.intersection(violated)], `seed ${seed}`).toEqual([]);
      counts.proved += proved.size;
      counts.found += violated.intersection(new Set(found.keys())).size;
      counts.violated += violated.size;
    }
    expect(counts.proved).toBeGreaterThan(samples);
    expect(counts.found).toBeGreaterThan(counts.violated / 3);
  });

  it('in a search without unions', () => {
    const seeds = features.flatMap((feature) => seedsWith(feature).slice(0, samples / 3));
    const proofs = seeds.map((seed) => ({ seed, ...byRounds(seed, false) }));
    expect(proofs.filter(({ seed, proved }) => !proved.isDisjointFrom(violatedFor(seed)))).toEqual(
      [],
    );
    expect(proofs.filter(({ proved }) => proved.size > 0).length).toBeGreaterThan(samples);
  });
});

describe('The comparison fails for a planted mistake', () => {
  afterEach(() => void vi.restoreAllMocks());

  const { reach } = RoundNodes.prototype;
  const { membersOf } = RoundMoves.prototype;
  const { ownSteps } = LocalSteps.prototype;
  const nothing = () => undefined;

  const mistakes: readonly (readonly [string, Feature, () => unknown])[] = [
    [
      'step 1: a step into a later round is dropped, instead of waiting',
      'nothing',
      () => vi.spyOn(RoundSearch.prototype, 'postpone').mockImplementation(nothing),
    ],
    [
      'step 2: a crash is no step',
      'lost disks',
      () =>
        vi.spyOn(LocalSteps.prototype, 'ownSteps').mockImplementation(function (
          this: LocalSteps,
          local,
        ) {
          return ownSteps.call(this, local).filter(({ isCrash }) => !isCrash);
        }),
    ],
    [
      'step 2: a crash never interrupts a step',
      'crashes within steps',
      () => vi.spyOn(LocalSteps.prototype, 'mayBeCut').mockReturnValue(false),
    ],
    [
      'step 3: a step that only sends is left out',
      'nothing',
      () => vi.spyOn(RoundNodes.prototype, 'saturate').mockImplementation(nothing),
    ],
    [
      'step 4: a node keeps the messages of its first path',
      'nothing',
      () =>
        vi.spyOn(RoundNodes.prototype, 'reach').mockImplementation(function (
          this: RoundNodes,
          places,
          ...sets
        ) {
          const known = this.table.find(places);
          return known < 0 ? reach.call(this, places, ...sets) : known;
        }),
    ],
    [
      'step 5: an old message is never delivered',
      'nothing',
      () => vi.spyOn(OldMessages.prototype, 'forEachStep').mockImplementation(nothing),
    ],
    [
      'step 5: an old observation is never compared',
      'nothing',
      () => vi.spyOn(RoundSearch.prototype, 'compareWithOld').mockImplementation(nothing),
    ],
    [
      'step 6: a class has the steps of one member',
      'a symmetric role',
      () =>
        vi.spyOn(RoundMoves.prototype, 'membersOf').mockImplementation(function (
          this: RoundMoves,
          place,
        ) {
          return membersOf.call(this, place).slice(0, 1);
        }),
    ],
    [
      'a constraint only sees the states found so far',
      'a constraint that compares processes',
      () => vi.spyOn(LocalBounds.prototype, 'confirm').mockReturnValue(true),
    ],
  ];

  it.each(mistakes)('%s', (_, feature, plant) => {
    plant();
    const seed = seedsWith(feature).find((one) => wrongProofsFor(one).length > 0);
    expect(seed).toBeDefined();
  });
});
