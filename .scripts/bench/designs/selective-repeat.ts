import type { Protocol } from 'faultline';
import { selectiveRepeat } from '../../../model-tests/designs/growing/selective-repeat.ts';

/** Selective repeat with at most six messages in flight. */
export const boundedSelectiveRepeat = {
  ...selectiveRepeat,
  budgetsFor: () => undefined,
  constraint: (view) => view.messages.length <= 6,
} satisfies Protocol;
