import { FaultlineError } from '../../base/errors.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { isObject } from '../../protocol/records.ts';
import type { Asymmetry } from '../../protocol/server.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { renamed } from './permutation.ts';
import type { Exchange, Exchanges } from './process-exchange.ts';

/** The error for processes that are declared interchangeable and aren't. */
export function notInterchangeable(
  because: string,
  fix = 'make the charts compare the names of processes only for equality, without sorting them or singling one out',
): FaultlineError {
  return new FaultlineError(
    'FL404',
    `Processes that are declared "symmetric" are not interchangeable: ${because}.`,
    `${fix}; or check without symmetry.`,
  );
}

/**
 * The error for a step that changes when processes are exchanged. The user hasn't written the chart
 * of a ready-made server, so the fix is then about the request.
 *
 * @param request - The type of the message that the step handles, if any.
 */
export function differentStep(
  { id, server }: ProcessDeclaration,
  label: string,
  request: string | undefined,
): FaultlineError {
  const because = `"${label}" is different when the processes are exchanged`;
  if (server === undefined) return notInterchangeable(because);
  const known = request === undefined ? undefined : server.asymmetricRequests?.[request];
  if (known !== undefined) return notInterchangeable(`${because}. ${known.because}`, known.fix);
  return notInterchangeable(
    because,
    `keep the names of these processes out of the keys and values that ${id} sorts, lets expire or builds text from`,
  );
}

/**
 * The error for initial states that change when processes are exchanged. It names every option that
 * is a cause.
 */
export function differentStart(
  stateSlots: StateSlots,
  exchanges: Exchanges,
  starts: readonly Int32Array[],
): FaultlineError {
  const { processes } = stateSlots.model;
  const locals = processes.map(
    (_, slot) => new Set(starts.map((slots) => stateSlots.pair(slot, slots[slot]!).local)),
  );
  const causes = new Map<string, string>();
  for (const group of exchanges.groups) {
    const ids = group.map((index) => processes[index]!.id);
    for (const [at, member] of group.slice(1).entries()) {
      const exchange = exchanges.between(group[at]!, member);
      for (const [index, process] of processes.entries()) {
        const there = exchange.permutation.places[index]!;
        const isAlike = (local: number) => locals[there]!.has(exchange.local(index, local));
        if ([...locals[index]!].every(isAlike)) continue;
        const found = asymmetriesOf(process, processes[there]!, exchange, ids);
        for (const { because, fix } of found) causes.set(because, fix);
      }
    }
  }
  if (causes.size === 0) return notInterchangeable('they start in different states');
  return notInterchangeable([...causes.keys()].join(', and '), [...causes.values()].join('; and '));
}

/**
 * The options of a process that tell symmetric processes apart.
 *
 * @param image - The process that takes the place of `process` when two processes are swapped.
 * @param ids - The symmetric processes, of which two are exchanged.
 */
function asymmetriesOf(
  process: ProcessDeclaration,
  image: ProcessDeclaration,
  { permutation: { names } }: Exchange,
  ids: readonly string[],
): readonly Asymmetry[] {
  const { role, server, inputs } = process;
  const all = ids.join(', ');
  // `renamed` swaps two processes, and also sorts lists of processes. Both sides of the comparison
  // need sorted lists, so `other` is renamed twice: the second swap undoes the first, and only the
  // sorting remains.
  const isImage = (one: unknown, other: unknown) =>
    isSameData(renamed(one, names), renamed(renamed(other, names), names));
  if (server === undefined) {
    if (inputs.every((one) => image.inputs.some((other) => isImage(one, other)))) return [];
    const because = `the option "input" of the role "${role}" tells ${all} apart`;
    return [
      {
        because,
        fix: `let the "input" of "${role}" be the same for all of them, apart from their own names`,
      },
    ];
  }
  return Object.entries(server.options ?? inputs[0] ?? {}).flatMap(([option, value]) => {
    const subject = `the option "${option}" of the role "${role}"`;
    const named = ids.filter((id) => mentions(value, id)).join(', ');
    const known = server.asymmetricOptions?.[option];
    if (named === '' || (known === undefined && isImage(value, value))) return [];
    return {
      because: `${subject} ${known === undefined ? `tells ${all} apart` : `names ${named}, ${known.because}`}`,
      fix: known?.fix ?? `name all of them in "${option}" in the same way, or none`,
    };
  });
}

/** Whether data contains a name, as a value or as a key. */
function mentions(data: unknown, id: string): boolean {
  if (!isObject(data)) return data === id;
  return Object.entries(data).some(([key, value]) => key === id || mentions(value, id));
}
