import { lastingProcessView } from '../system/chart-views.ts';
import type { Seen } from '../system/questions.ts';
import type { Query, StateSlots } from '../system/state-slots.ts';
import { frozenCopy } from '../../protocol/values/copies.ts';
import { isConstant, noteOf } from '../../protocol/values/notes.ts';
import type { FoundContext } from './found-values.ts';

/**
 * `runsMax` is the number of evaluations that are repeated for each property. `formsMax` is the
 * number of variants tried for a state that merges contexts with equal data but different key order
 * or object identity.
 */
const runsMax = 100;
const formsMax = 3;

/**
 * Finds the properties that compare two equal objects of one context by identity. A property sees
 * them as one object, but a guard would distinguish them. Some evaluations are repeated twice: with
 * the chart's own objects, and with equal objects unified.
 */
export function findEqualPartReaders(stateSlots: StateSlots): ReadonlySet<string> {
  return new Set(stateSlots.queries.filter(tellsEqualPartsApart).map(({ name }) => name));
}

function tellsEqualPartsApart(query: Query): boolean {
  let count = 0;
  for (const call of query.knownCalls()) {
    if ((count += 1) > runsMax) break;
    const met = { formCount: 1, hasEqualParts: false };
    for (let form = 0; form < Math.min(met.formCount, formsMax); form += 1) {
      const resultOf = (joins: boolean) => {
        const processView: Seen['processView'] = (seen, slot) =>
          lastingProcessView(seen, slot, copyOf(contextIn(seen, slot, form, met), joins, met));
        try {
          return call({ processView });
        } catch {
          return undefined;
        }
      };
      met.hasEqualParts = false;
      const joined = resultOf(true);
      if (met.hasEqualParts && joined !== resultOf(false)) return true;
    }
  }
  return false;
}

/**
 * The context of a process. A state can merge contexts with equal data but different key order or
 * object identity; `form` selects one of them, or the last if there are fewer.
 */
function contextIn(
  { stateSlots, slots }: Seen,
  slot: number,
  form: number,
  met: { formCount: number },
): FoundContext {
  const table = stateSlots.processes[slot]!;
  const { local } = stateSlots.pair(slot, slots[slot]!);
  const forms = table.states.formsOf(table.locals.chartStateOf(local));
  met.formCount = Math.max(met.formCount, forms?.length ?? 1);
  const state =
    forms === undefined
      ? table.local(local).state
      : table.states.stateAt(forms[form] ?? forms.at(-1)!);
  return state.snapshot.context as FoundContext;
}

/**
 * A deep copy of a context that keeps its constants. With `joinsEqual`, equal objects in it become
 * one object.
 */
function copyOf(
  context: FoundContext,
  joinsEqual: boolean,
  met: { hasEqualParts: boolean },
): FoundContext {
  const copies = new Map<unknown, { readonly original: object; readonly copy: object }>();
  const keyOf = (object: object) => (joinsEqual ? (noteOf(object)?.number ?? object) : object);
  return frozenCopy(context, {
    get: (object) => {
      if (isConstant(object)) return object;
      const known = copies.get(keyOf(object));
      met.hasEqualParts ||= known !== undefined && known.original !== object;
      return known?.copy;
    },
    set: (original, copy) => copies.set(keyOf(original), { original, copy }),
  });
}
