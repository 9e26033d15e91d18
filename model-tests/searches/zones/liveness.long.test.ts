import { it } from 'vitest';
import { expectSameLiveness } from './liveness-comparison.ts';

it('Zones agree with the plain search on liveness, in 3 protocols for each feature', () => {
  expectSameLiveness(3);
});
