import type { Protocol } from '#faultline';
import { findAnswer } from '../../src/lab/answer.ts';
import { usualSearch } from '../../src/lab/state/worker-messages.ts';
import { settingsFor, type Settings } from '../../src/traces/files/link.ts';

/**
 * With their default parameters, these protocols take too long for the tests. Their pages say which
 * size was checked.
 */
const sizes: Readonly<Record<string, string>> = {
  'etcd-kv': 'tiny',
  'multi-paxos': 'tiny',
  'replicated-store': 'tiny',
  'two-phase-commit': 'tiny',
};

/**
 * The pages of these protocols open with a variant. The first question about blocking is why
 * participants don't ask each other.
 */
const variants: Readonly<Record<string, Settings['parameters']>> = {
  'two-phase-commit': { cooperative: 'true' },
};

/**
 * Checks whether a bundled protocol can go wrong, as the lab does. Its page opens with this answer.
 */
export async function openingOf(protocol: Protocol) {
  const size = sizes[protocol.id];
  const question = { statesMax: usualSearch.statesMax };
  // A link with the name of a size would open the task about that size, too.
  const values = Object.entries(protocol.sizes[size ?? ''] ?? {});
  const parameters = Object.fromEntries(values.map(([name, value]) => [name, String(value)]));
  const variant = variants[protocol.id];
  const settings = {
    ...settingsFor(protocol.id, undefined),
    parameters: { ...parameters, ...variant },
  };
  const headline = await findAnswer(protocol, settings, question);
  return { size, variant, headline };
}
