import { expect } from 'vitest';
import { jsonOf, says, type Rows } from './row.ts';

const abstract = 'two-phase-commit-abstract --size tiny';

/** The rows about `check` of a protocol. */
export const checkRows: Rows = {
  check: {
    'every state was visited': async () => {
      expect(await jsonOf(`check ${abstract}`)).toMatchObject({
        verdict: 'holds',
        ending: 'complete',
        distinctStates: 288,
      });
      return says(`check ${abstract}`, '288 states');
    },
    'a limit on states or memory was reached': () =>
      says(`check ${abstract} --states-max 10`, 'Unknown.'),
  },
};
