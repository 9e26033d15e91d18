import type { Protocol } from '#faultline';
import { findAnswer } from '../../src/lab/answer.ts';
import { usualSearch } from '../../src/lab/state/worker-messages.ts';
import { settingsFor } from '../../src/traces/files/link.ts';

/** With their default parameters, these protocols take too long for the tests. Their pages say which size was checked. */
const sizes: Readonly<Record<string, string>> = {
  'etcd-kv': 'tiny',
  'multi-paxos': 'tiny',
  'replicated-store': 'tiny',
  'two-phase-commit': 'tiny',
};

/** Checks whether a bundled protocol can go wrong, as the lab does. Its page opens with this answer. */
export async function openingOf(protocol: Protocol) {
  const size = sizes[protocol.id];
  const question = { statesMax: usualSearch.statesMax };
  // A link with the name of a size would open the task about that size, too.
  const values = Object.entries(protocol.sizes[size ?? ''] ?? {});
  const parameters = Object.fromEntries(values.map(([name, value]) => [name, String(value)]));
  const settings = { ...settingsFor(protocol.id, undefined), parameters };
  const headline = await findAnswer(protocol, settings, question);
  return { size, headline };
}
