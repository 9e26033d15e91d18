// @module-tag slow
import { FaultlineError, modelOf, type CheckOptions, type Protocol } from '#faultline';
import { describe, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { obsoleteInHindsight, withObsolete } from '../../support/hindsight.ts';
import { expectSameFindings, searched } from '../../support/same-findings.ts';

/**
 * A mutation is compared if the plain search finds it within this many states, and a size may have 20 times as many. Raise
 * it to compare all of them.
 */
const statesMax = Number(process.env.FAULTLINE_COMPARED_STATES_MAX ?? 150);

describe('Symmetry, and dropping every message that never has an effect again,', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'change no verdict of %s and its mutations',
    (_, protocol) => {
      compareReductions(protocol, { size: 'tiny', statesMax: 20 * statesMax });
      for (const [mutation, { violates }] of Object.entries(protocol.mutations)) {
        const properties = { [violates]: protocol.properties[violates]! };
        const asked = { ...protocol, properties, expectationsFor: () => ({}) };
        compareReductions(asked, { mutation, statesMax, keepGoing: false });
      }
    },
  );
});

function compareReductions(protocol: Protocol, options: CheckOptions): void {
  const { parameters, network, time } = modelOf(protocol, options);
  const canDrop =
    network.order !== 'fifo' && time.delayMax === undefined && time.timeouts !== 'accurate';
  const roles = Object.values(protocol.rolesFor(parameters));
  const isSymmetric = roles.some(({ symmetric, count = 1 }) => symmetric && count > 1);
  if (!canDrop && !isSymmetric) return;
  const run = searched(protocol, options);
  const plain = run.result();
  if (plain.ending === 'statesMax') return;
  const reduced = canDrop ? withObsolete(protocol, obsoleteInHindsight(run)) : protocol;
  const unlimited = { ...options, statesMax: undefined };
  if (canDrop) expectSameFindings(searched(reduced, unlimited).result(), plain);
  if (!isSymmetric) return;
  try {
    expectSameFindings(searched(reduced, { ...unlimited, symmetry: true }).result(), plain);
  } catch (error) {
    // A mutation may tell processes apart, and hindsight may do so if the search has stopped.
    const isRefused = error instanceof FaultlineError && error.code === 'FL404';
    if (!isRefused || options.mutation === undefined) throw error;
  }
}
