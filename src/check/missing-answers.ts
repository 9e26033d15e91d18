import { protocolAssuming } from '../machine/protocol-of-machine.ts';
import type { MachineNotes } from '../protocol/machine.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { CheckResult } from './check.ts';

/** How often a machine is checked again. An answer may lead to the next actor whose answer is missing. */
const roundsMax = 5;

/**
 * Checks a single machine again if it has read answers of actors that aren't declared, with examples of them.
 *
 * @param notes - What the user has declared.
 * @param check - Repeats the check with another protocol.
 */
export async function withMissingAnswers(
  checked: CheckResult,
  notes: MachineNotes | undefined,
  check: (protocol: Protocol) => Promise<CheckResult>,
): Promise<CheckResult> {
  let result = checked;
  for (let round = 0; round < roundsMax; round += 1) {
    const missing =
      result.machine?.findings.flatMap(({ answers }) => (answers ? [answers] : [])) ?? [];
    const { machine, title } = result.model.protocol;
    if (missing.length === 0 || machine === undefined || result.ending === 'interrupted') break;
    const known = { ...notes, name: title, unloaded: machine.unloaded };
    result = await check(protocolAssuming(machine, known, missing));
  }
  return result;
}
