import { expect, it } from 'vitest';
import { agreedAtRandom, comparedAtRandom } from './random-protocols.ts';

/** `SYMBOLIC_SAMPLES=5000` compares more. */
const samples = Number(process.env.SYMBOLIC_SAMPLES ?? 100);

it('agrees with the plain search on random protocols', { timeout: 3000 * samples }, async () => {
  let compared = 0;
  for await (const { sketch, plain, symbolic } of comparedAtRandom(20_261_226, samples)) {
    expect(agreedAtRandom(symbolic), JSON.stringify(sketch)).toEqual(agreedAtRandom(plain));
    if (symbolic.symbolic !== undefined) compared += 1;
  }
  expect(compared).toBeGreaterThan(samples / 3);
});
