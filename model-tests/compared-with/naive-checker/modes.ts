import {
  checkFaultLevels,
  checkSync,
  FaultlineError,
  walkSync,
  type CheckResult,
  type PropertyResult,
  type Protocol,
} from '#faultline';
import { checkWithThree } from '../../searches/cluster/three-processes.ts';
import { eagerWorkers } from '../../support/eager-workers.ts';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';

type Results = { readonly properties: readonly PropertyResult[] };

/** A way of checking a protocol. */
interface Mode {
  readonly check: (protocol: Protocol, plain: CheckResult) => Results | Promise<Results>;
  /**
   * Whether it looks at only a part of the behaviors. The others have to decide every safety
   * property.
   */
  readonly isPartial?: true;
  /** The code of the error with which it may refuse a protocol. */
  readonly refusal?: string;
}

const keepGoing = true;

/** Every way of checking. A new one is a row here. */
export const modes: Readonly<Record<string, Mode>> = {
  'obsolete messages': {
    check: (protocol) => checkSync(protocol, { keepGoing }),
    refusal: 'FL409',
  },
  'low memory': {
    check: (protocol) => checkSync(plainly(protocol), { keepGoing, search: 'depth-first' }),
  },
  threads: {
    check: (protocol) => checkSync(plainly(protocol), { keepGoing, workers: eagerWorkers(2) }),
  },
  symmetry: {
    check: (protocol) => checkSync(plainly(protocol), { keepGoing, symmetry: true }),
    refusal: 'FL404',
  },
  symbolic: { check: (protocol) => withDiagrams(protocol, { keepGoing }) },
  cluster: { check: async (protocol) => (await checkWithThree(protocol, { keepGoing }))[0]! },
  'first violation': { check: (protocol) => checkSync(plainly(protocol)), isPartial: true },
  'half the depth': {
    check: (protocol, { depth }) =>
      checkSync(plainly(protocol), { keepGoing, depthMax: Math.ceil(depth / 2) }),
    isPartial: true,
  },
  'half the states': {
    check: (protocol, { distinctStates }) =>
      checkSync(plainly(protocol), { keepGoing, statesMax: Math.ceil(distinctStates / 2) }),
    isPartial: true,
  },
  'level without faults': {
    check: (protocol) => checkFaultLevels(plainly(protocol), { keepGoing, faultsMax: 0 }),
    isPartial: true,
  },
  walk: {
    check: (protocol) => walkSync(protocol, { keepGoing, walks: 20, depth: 30, shorten: false }),
    isPartial: true,
  },
};

/**
 * The search without any reduction, which all modes are compared with. Undefined if the protocol
 * has more states.
 */
export function plainCheck(protocol: Protocol, statesMax: number): CheckResult | undefined {
  const result = checkSync(plainly(protocol), {
    keepGoing,
    compareAll: true,
    search: 'breadth-first',
    statesMax,
  });
  return result.ending === 'complete' ? result : undefined;
}

function plainly(protocol: Protocol): Protocol {
  const rolesFor: Protocol['rolesFor'] = (parameters) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(parameters)).map(([name, role]) => [
        name,
        { ...role, obsolete: undefined },
      ]),
    );
  return { ...protocol, rolesFor };
}

/**
 * Checks in one mode. Returns the verdicts that contradict the plain search, or undefined if the
 * mode refuses the protocol.
 */
export async function contradictions(
  { check, isPartial, refusal }: Mode,
  protocol: Protocol,
  plain: CheckResult,
): Promise<readonly string[] | undefined> {
  try {
    const { properties } = await check(protocol, plain);
    return plain.properties.flatMap(({ name, kind, verdict: right }) => {
      const { verdict } = properties.find((one) => one.name === name)!;
      const isSafety = ['invariant', 'stepInvariant', 'reachable', 'deadlockFree'].includes(kind);
      const isOpen = ['unknown', 'no violation found', 'holds in bounds'].includes(verdict);
      const mayBeOpen = isPartial ? isOpen : verdict === 'unknown' && !isSafety;
      // A counterexample or witness stands, even where the plain search can't decide.
      const isNews =
        right === 'unknown' && verdict === (kind === 'reachable' ? 'holds' : 'violated');
      return verdict === right || mayBeOpen || isNews ? [] : `${name}: ${verdict}, not ${right}`;
    });
  } catch (error) {
    if (error instanceof FaultlineError && error.code === refusal) return undefined;
    throw error;
  }
}
