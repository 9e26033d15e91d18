import { FaultlineError } from '../../base/errors.ts';
import { neighborsOf } from '../../protocol/model-variants.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { didYouMean, nearest } from '../../protocol/nearest.ts';
import { withClocksReplaced } from '../../protocol/without-clock.ts';
import { mixBits } from '../../base/random.ts';
import { withContext } from '../xstate.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { callStimuli } from '../statechart/stimuli.ts';
import type { ProcessTable } from '../system/process-table.ts';
import type { StateSlots } from '../system/state-slots.ts';
import { confirmAbsent, isProbe, keyKindsIn } from './absent-keys.ts';
import { contextOfState, contextsIn } from './found-values.ts';
import { requireKnownNames, requirePossible } from './impossible-keys.ts';
import { callAgain, MissedKeys } from './known-calls.ts';
import { Spelling } from './spelling.ts';

/** A role whose function `stimuli` may offer less than its author thinks. */
export interface UnofferedStimuli {
  /** The name of the role. */
  readonly role: string;
  /** Whether the role's `stimuli` function has ever returned an event. */
  readonly hasOffered: boolean;
  /** The keys that the function reads but that never exist. */
  readonly missing: readonly MissingKey[];
}

/** A key that the context, or the argument of the function, never has. */
interface MissingKey {
  /** Where the function looks for the key. */
  readonly of: 'context' | 'argument';
  /** The name of the key, with its path: `disk.term`. */
  readonly name: string;
  /** A similar key that exists. */
  readonly nearest: string | null;
}

/**
 * Finds the functions `stimuli` that never offered an event, and those that read a key that never
 * exists. Without types, a misspelled key is just undefined, and a search skips the choices that
 * depend on it.
 *
 * @param refuses - Whether to throw FaultlineError `FL310` for a key that can never exist.
 *
 * Cost: one more call of the function in each local state, or in a sample of them: see
 * {@link statesToRead}.
 */
export function findUnofferedStimuli(
  stateSlots: StateSlots,
  refuses = false,
): readonly UnofferedStimuli[] {
  // Cache the result, because both the audit and the coverage report ask for it.
  const counts = stateSlots.processes
    .map(({ localCount, stimuli }) => `${localCount} ${stimuli.length}`)
    .join();
  if (refuses || lastFound.get(stateSlots)?.counts !== counts)
    lastFound.set(stateSlots, { counts, found: findNow(stateSlots, refuses) });
  return lastFound.get(stateSlots)!.found;
}

const lastFound = new WeakMap<StateSlots, { counts: string; found: readonly UnofferedStimuli[] }>();

function findNow(stateSlots: StateSlots, refuses: boolean): readonly UnofferedStimuli[] {
  const { model } = stateSlots;
  const roles = Object.entries(model.protocol.rolesFor(model.parameters));
  return roles.flatMap(([role, { chooseStimuli }]) => {
    const processes = stateSlots.processes.filter(({ declaration }) => declaration.role === role);
    if (chooseStimuli === undefined || processes.length === 0) return [];
    const hasOffered = processes.some(({ stimuli }) => stimuli.length > 0);
    const missing = findMissingKeys(stateSlots, processes, chooseStimuli, refuses);
    const readsState = processes.some(({ declaration }) => declaration.chooseStimuli !== undefined);
    const isFine =
      missing.length === 0 && (hasOffered || (!readsState && isTurnedOff(model, role)));
    return isFine ? [] : { role, hasOffered, missing };
  });
}

/** Whether a role can get stimuli with another value of a parameter. */
function isTurnedOff(model: Model, role: string): boolean {
  return [...neighborsOf(model)]
    .flatMap(({ processes }) => processes)
    .some(
      (one) => one.role === role && (one.stimuli.length > 0 || one.chooseStimuli !== undefined),
    );
}

function findMissingKeys(
  stateSlots: StateSlots,
  processes: readonly ProcessTable[],
  choose: NonNullable<ProcessDeclaration['chooseStimuli']>,
  refuses: boolean,
): readonly MissingKey[] {
  const copies = new MissedKeys();
  const chooseStimuli: typeof choose = (argument) => choose(copies.read({ argument }).argument);
  const callInAll = (process: ProcessTable) => {
    const watched = { ...process.declaration, chooseStimuli };
    const states = statesToRead(process);
    // A function that doesn't read the state was called once, before the search.
    for (const state of states.length === 0 ? [0] : states) {
      const places = process.states.placesAt(state) as LocalState['snapshot'];
      const context = contextOfState(stateSlots, process, state);
      callAgain(() => callStimuli(watched, withContext(places, context)));
    }
  };
  const callAll = () => withClocksReplaced(() => processes.forEach(callInAll));
  callAll();
  function* contexts() {
    for (const process of processes)
      yield* contextsIn(stateSlots, stateSlots.processes.indexOf(process));
  }
  const kinds = keyKindsIn(choose, () => [
    stateSlots.model.processes.map(({ id }) => id),
    [...contexts()],
  ]);
  const spelling = Spelling.of(stateSlots);
  const { role } = processes[0]!.declaration;
  const reader = `The function "stimuli" of role "${role}"`;
  const missing = [...copies.paths].flatMap(([, ...missed]): readonly MissingKey[] => {
    const name = missed.at(-1)!;
    if (isProbe(name)) return [];
    if (missed.length === 1 && refuses) {
      throw new FaultlineError(
        'FL310',
        `${reader} reads "${name}" of its argument, which has no such field.`,
        didYouMean(name, argumentKeys, `read one of ${argumentKeys.join(', ')}.`),
      );
    }
    if (missed.length === 1)
      return [{ of: 'argument', name, nearest: nearest(name, argumentKeys) ?? null }];
    const absent = confirmAbsent(missed, contexts, { ...kinds, spelling });
    if (absent === undefined) return [];
    const { path, beside: known, similar = null } = absent;
    const place = { holder: `no context of ${role}`, owners: [role] };
    if (refuses && !absent.mayBeOptional)
      requirePossible(stateSlots.model, spelling, {
        ...place,
        reader,
        path,
        known,
        nearest: similar,
      });
    return [{ of: 'context', name: absent.name, nearest: similar }];
  });
  if (refuses)
    requireKnownNames(stateSlots.model, spelling, { reader, declaration: choose, call: callAll });
  return missing;
}

/**
 * If a process has at most this many local states, its `stimuli` function is audited in all of
 * them.
 */
const statesInFull = 2 ** 14;
/** The size of each part of the sample. */
const sampleSize = 2 ** 12;

/**
 * The states in which to call a role's `stimuli` function again. If there are many, a sample: the
 * first state with each list of stimuli, and others spread over the whole search.
 */
function statesToRead({ states, steps, declaration }: ProcessTable): readonly number[] {
  if (declaration.chooseStimuli === undefined) return [];
  const stride = states.count <= statesInFull ? 1 : Math.ceil(states.count / sampleSize);
  const lists = new Set<number>();
  const found: number[] = [];
  for (let state = 0; state < states.count; state += 1) {
    if (!steps.hasStimuli(state)) continue;
    const isNovel =
      lists.size < sampleSize && lists.size < lists.add(steps.listNumberIn(state)).size;
    // Sample by hash, because taking every nth state could line up with a period of the model.
    if (isNovel || mixBits(state) % stride === 0) found.push(state);
  }
  return found;
}

const argumentKeys = ['id', 'index', 'context', 'matches', 'hasTag'];
