import type { ProcessDeclaration } from '../protocol/model.ts';
import { nearest } from '../protocol/nearest.ts';
import { isObject } from '../protocol/records.ts';
import { callStimuli } from '../engine/statechart/stimuli.ts';
import type { ProcessTable } from '../engine/system/process-table.ts';
import type { System } from '../engine/system/system.ts';

/** A role whose function `stimuli` may offer less than its author thinks. */
export interface UnofferedStimuli {
  readonly role: string;
  /** Whether it has returned any event. */
  readonly hasOffered: boolean;
  /** The keys that it reads and that never exist. */
  readonly missing: readonly MissingKey[];
}

/** A key that the context, or the argument of the function, never has. */
interface MissingKey {
  readonly of: 'context' | 'argument';
  readonly name: string;
  /** A similar key that exists. */
  readonly nearest: string | null;
}

/** The number of local states of a process in which the function is watched. */
const watchedStatesMax = 200;

/**
 * Finds the functions `stimuli` that read the local state and never offered an event, and those that read a key that never
 * exists. Without types, a misspelled key is just undefined, and a search skips the choices that depend on it.
 */
export function findUnofferedStimuli({ stateSlots }: System): readonly UnofferedStimuli[] {
  const { protocol, parameters } = stateSlots.model;
  return Object.entries(protocol.rolesFor(parameters)).flatMap(([role, { chooseStimuli }]) => {
    if (chooseStimuli === undefined) return [];
    const processes = stateSlots.processes.filter(({ declaration }) => declaration.role === role);
    const hasOffered = processes.some(({ stimuli }) => stimuli.length > 0);
    const missing = findMissingKeys(processes, chooseStimuli);
    // A function that doesn't read the state may be switched off by a parameter.
    const readsState = processes.some(({ declaration }) => declaration.chooseStimuli !== undefined);
    return missing.length > 0 || (readsState && !hasOffered) ? { role, hasOffered, missing } : [];
  });
}

function findMissingKeys(
  processes: readonly ProcessTable[],
  choose: NonNullable<ProcessDeclaration['chooseStimuli']>,
): readonly MissingKey[] {
  const found = new Map<string, MissingKey>();
  const watch = <Data extends object>(data: Data, of: MissingKey['of']) =>
    new Proxy(data, {
      get: (target, name) => {
        if (typeof name === 'string' && !(name in target) && name !== 'toJSON') {
          found.set(`${of} ${name}`, {
            of,
            name,
            nearest: nearest(name, Object.keys(data)) ?? null,
          });
        }
        return Reflect.get(target, name);
      },
    });
  const chooseStimuli: typeof choose = (given) => {
    const context = isObject(given.context) ? watch(given.context, 'context') : given.context;
    return choose(watch({ ...given, context }, 'argument'));
  };
  for (const process of processes) {
    const watched = { ...process.declaration, chooseStimuli };
    const count = process.declaration.chooseStimuli === undefined ? 1 : watchedStatesMax;
    for (let local = 0; local < Math.min(process.localCount, count); local += 1) {
      try {
        callStimuli(watched, process.local(local).state.snapshot);
      } catch {
        // The error is due to the proxies, or to a state that the search has not expanded.
      }
    }
  }
  return [...found.values()].filter(
    ({ of, name }) => of === 'argument' || !processes.some((process) => process.hasEverKey(name)),
  );
}
