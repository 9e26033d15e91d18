import { expectTypeOf, it } from 'vitest';
import type { CheckInput } from '../commands/check-options.ts';
import type { WalkInput } from '../commands/walk-options.ts';

it('lets only the declared options of a command compile, each with its type', () => {
  type Options = CheckInput['options'];
  expectTypeOf<Options['keepGoing']>().toEqualTypeOf<boolean | undefined>();
  expectTypeOf<Options['statesMax']>().toEqualTypeOf<number | undefined>();
  expectTypeOf<Options['loss']>().toEqualTypeOf<number | 'unbounded' | undefined>();
  expectTypeOf<Options['stuck']>().toEqualTypeOf<'warning' | 'error' | undefined>();
  expectTypeOf<Options>().not.toHaveProperty('keepGoin');
  expectTypeOf<CheckInput['written']>().not.toHaveProperty('keepGoin');
  expectTypeOf<WalkInput['options']>().not.toHaveProperty('statesMax');
});
