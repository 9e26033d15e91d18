/**
 * Repeats the check of a single machine if the machine reads an actor's answer that the user hasn't
 * declared. The next check assumes examples of that answer.
 */
import { protocolAssuming } from './machine/protocol-of-machine.ts';
import type { MachineNotes } from '../protocol/machine.ts';
import { modelOf, type ModelChoices } from '../protocol/model.ts';
import type { Abilities } from './plan.ts';

/**
 * A machine is checked again at most this often. An assumed answer may lead to the next actor whose
 * answer is missing.
 */
const roundsMax = 5;

/**
 * Makes the `revise` function of a check. If a result shows that the machine reads undeclared
 * answers of its actors, that function returns a model with examples of these answers.
 *
 * @param notes - What the user has declared about the machine.
 */
export function assumingMissingAnswers(
  notes: MachineNotes | undefined,
  choices: ModelChoices,
): Abilities['revise'] {
  let rounds = 0;
  return ({ machine: found, model, ending }) => {
    const missing = found?.findings.flatMap(({ answers }) => (answers ? [answers] : [])) ?? [];
    const { machine, title } = model.protocol;
    if (missing.length === 0 || machine === undefined || ending === 'interrupted') return undefined;
    rounds += 1;
    if (rounds > roundsMax) return undefined;
    const known = { ...notes, name: title, unloaded: machine.unloaded };
    return modelOf(protocolAssuming(machine, known, missing), choices);
  };
}
