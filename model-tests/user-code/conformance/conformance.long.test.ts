import { describe, expect, it } from 'vitest';
import { rolesThatTakeFewer, specsToRun } from './transitions.ts';

describe('The charts as live actors', () => {
  it.each(specsToRun('quick'))(
    'behave as explored, and take every transition: %s',
    async (_, protocol) => {
      expect(await rolesThatTakeFewer(protocol)).toEqual([]);
    },
  );
});
