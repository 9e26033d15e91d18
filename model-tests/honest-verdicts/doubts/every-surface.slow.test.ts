import { it } from 'vitest';
import { expectSameDoubts, otherSpecs } from './surfaces.ts';

for (const { title, spec, isSeenInLab } of otherSpecs) {
  it(`every surface has the same doubts about ${title}`, () => expectSameDoubts(spec, isSeenInLab));
}
