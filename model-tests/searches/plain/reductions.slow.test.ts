import { FaultlineError, modelOf, type CheckOptions, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { obsoleteInHindsight, withObsolete } from '../../support/hindsight.ts';
import { expectSameFindings, searched } from '../../support/same-findings.ts';

const usualStatesMax = 150;
/**
 * A further model is compared if the plain search decides it within this many states. Raise it to
 * compare all of them.
 */
const statesMax = Number(process.env.FAULTLINE_COMPARED_STATES_MAX ?? usualStatesMax);

const reducible = everySpec.filter((protocol) => reducibleModels(protocol).length > 0);

describe('Symmetry, and dropping every message that never has an effect again,', () => {
  it('change no verdict of the bundled specs and their mutations', () => {
    const seen = { compared: 0, refused: 0, 'too large': 0 };
    for (const protocol of reducible) {
      for (const [index, choice] of reducibleModels(protocol).entries()) {
        const asked = choice.mutation ? withViolatedProperty(protocol, choice.mutation) : protocol;
        // The first model has no limit, so each spec is compared.
        const compare = () =>
          (seen[compareReductions(asked, index === 0 ? choice : { ...choice, statesMax })] += 1);
        expect(compare, `${protocol.id} ${JSON.stringify(choice)}`).not.toThrow();
      }
    }
    if (statesMax === usualStatesMax)
      expect(seen).toEqual({ compared: 99, refused: 0, 'too large': 144 });
  });

  it('apply to all specs but those with ordered messages and no symmetry', () => {
    const others = everySpec.filter((protocol) => !reducible.includes(protocol));
    expect(others.map(({ id }) => id).sort()).toEqual([
      'etcd-watch',
      'zookeeper',
      'zookeeper-configuration',
      'zookeeper-discovery',
      'zookeeper-election',
      'zookeeper-lock',
    ]);
  });
});

/** The size `tiny` and the mutations, as far as a reduction applies to them. */
function reducibleModels(protocol: Protocol): readonly CheckOptions[] {
  return [
    { size: 'tiny' },
    ...Object.keys(protocol.mutations).map((mutation) => ({ mutation, keepGoing: false })),
  ].filter((choice) => Object.values(reductionsOf(protocol, choice)).includes(true));
}

function withViolatedProperty(protocol: Protocol, mutation: string): Protocol {
  const { violates } = protocol.mutations[mutation]!;
  const properties = { [violates]: protocol.properties[violates]! };
  return { ...protocol, properties, expectationsFor: () => ({}) };
}

function reductionsOf(protocol: Protocol, options: CheckOptions) {
  const { parameters, network, time } = modelOf(protocol, options);
  const roles = Object.values(protocol.rolesFor(parameters));
  return {
    canDrop:
      network.order !== 'fifo' && time.delayMax === undefined && time.timeouts !== 'accurate',
    isSymmetric: roles.some(({ symmetric, count = 1 }) => symmetric && count > 1),
  };
}

function compareReductions(protocol: Protocol, options: CheckOptions) {
  const { canDrop, isSymmetric } = reductionsOf(protocol, options);
  const run = searched(protocol, options);
  const plain = run.result();
  if (plain.ending === 'statesMax') return 'too large';
  const reduced = canDrop ? withObsolete(protocol, obsoleteInHindsight(run)) : protocol;
  const unlimited = { ...options, statesMax: undefined };
  if (canDrop) expectSameFindings(searched(reduced, unlimited).result(), plain);
  if (!isSymmetric) return 'compared';
  try {
    expectSameFindings(searched(reduced, { ...unlimited, symmetry: true }).result(), plain);
    return 'compared';
  } catch (error) {
    // A mutation may tell processes apart, and hindsight may do so if the search has stopped.
    const isRefused = error instanceof FaultlineError && error.code === 'FL404';
    if (!isRefused || options.mutation === undefined) throw error;
    return 'refused';
  }
}
