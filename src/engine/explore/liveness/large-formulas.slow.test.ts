import { describe, expect, it } from 'vitest';
import { atomsOf, mapAtoms, parseLtl } from '../../../protocol/ltl.ts';
import { buchiOf } from './buchi.ts';

/** Numbers propositions in the order of the text. */
function automatonOf(text: string) {
  const formula = parseLtl(text);
  const atoms = atomsOf(formula);
  return buchiOf(mapAtoms(formula, (atom) => atoms.indexOf(atom)));
}

describe('A large formula', () => {
  const names = (count: number) => Array.from({ length: count }, (_, at) => `p${at}`);
  const withPremises = (count: number) =>
    `!((${names(count)
      .map((name) => `[] <> ${name}`)
      .join(' && ')}) -> [] <> q)`;

  it('can have ten premises', () => {
    expect(automatonOf(withPremises(10)).stateCount).toBe(12);
  });

  // Without a limit, these take minutes and gigabytes.
  it.each([
    ['12 premises', withPremises(12)],
    ['29 premises', withPremises(29)],
    ['25 equivalences', names(26).join(' <-> ')],
    ['12 promises', names(12).join(' && ').replaceAll('p', '<> p')],
  ])('of %s is refused immediately', (_, text) => {
    expect(() => automatonOf(text)).toThrow('[FL305] A temporal formula is too large');
  });
});
