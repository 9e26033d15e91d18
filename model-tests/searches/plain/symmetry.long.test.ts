import { CheckRun, checkSync, modelOf, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { lamportClocks } from '../../../specs/lamport-clocks/spec.ts';
import { paxos } from '../../../specs/paxos/spec.ts';
import { twoPhaseCommitAbstract } from '../../../specs/two-phase-commit-abstract/spec.ts';
import { countsOf } from '../../compared-with/published-models/counts.ts';
import { everySpec } from '../../support/every-spec.ts';
import { orbitCount } from '../../support/orbits.ts';

/** The verdicts on states and steps, with the lengths of the traces. */
function found({ properties }: ReturnType<typeof checkSync>) {
  const decided = properties.filter(({ verdict }) => verdict !== 'unknown');
  return Object.fromEntries(
    decided.map(({ name, verdict, trace }) => [name, [verdict, trace?.steps.length]]),
  );
}

const claims = everySpec.filter((protocol) => {
  const { parameters } = checkSync(protocol, { size: 'tiny', statesMax: 1 }).model;
  const roles = Object.values(protocol.rolesFor(parameters));
  return roles.some(({ symmetric, count = 1 }) => symmetric && count > 1);
});

/** The only such list is the queue for the lock of etcd. */
const queues = new Set(['.queue']);

describe('A check with symmetry', () => {
  // The orbits of TwoPhase.tla under permutations of resource managers, counted with an exact
  // canonical form.
  it.each([
    [2, 34, 94],
    [3, 80, 318],
    [4, 166, 869],
    [5, 314, 2_048],
    [7, 920, 8_410],
  ])('has one state for each orbit of two-phase commit: %i managers', (...row) => {
    const [resourceManagers, distinct, generated] = row;
    const options = { parameters: { resourceManagers }, symmetry: true };
    expect(countsOf(checkSync(twoPhaseCommitAbstract, options)).slice(0, 2)).toEqual([
      ...[distinct, generated],
    ]);
  });

  for (const protocol of claims) {
    const title = `has the same verdicts and trace lengths, in one state of each class: ${protocol.id}`;
    it(title, () => {
      const searched = (symmetry: boolean) => {
        const run = new CheckRun(modelOf(protocol, { size: 'tiny' }), {
          keepGoing: true,
          symmetry,
        });
        while (run.advance(1_000));
        return run;
      };
      const plain = searched(false);
      const result = searched(true).result();
      expect(found(plain.result())).toMatchObject(found(result));
      expect(result.distinctStates).toBe(orbitCount(plain, queues));
    });
  }

  it('catches a mutation with a genuine trace of the same length', () => {
    const property = (symmetry: boolean) =>
      checkSync(paxos, { mutation: 'no-adopt', symmetry }).properties.find(
        ({ name }) => name === 'agreement',
      );
    expect(property(true)?.trace?.steps).toHaveLength(property(false)?.trace?.steps.length ?? 0);
  });

  it('is rejected without symmetric processes', () => {
    const parameters = { resourceManagers: 1 };
    expect(() => checkSync(twoPhaseCommitAbstract, { parameters, symmetry: true })).toThrow(
      expect.objectContaining({
        code: 'FL404',
        message: expect.stringContaining('no two processes are declared interchangeable') as string,
      }),
    );
  });

  it('rejects processes that are not interchangeable, and names the step that shows it', () => {
    // For two requests with the same timestamp, the process with the smaller name has priority.
    const { rolesFor } = lamportClocks;
    const claimed: Protocol = {
      ...lamportClocks,
      rolesFor: (parameters) =>
        Object.fromEntries(
          Object.entries(rolesFor(parameters)).map(([name, one]) => [
            name,
            { ...one, symmetric: true },
          ]),
        ),
    };
    expect(() => checkSync(claimed, { size: 'tiny', symmetry: true })).toThrow(
      'are not interchangeable: "deliver acknowledgement(clock=2) process1 → process2"',
    );
  });
});

it('A check with symmetry has one state for each orbit of 9 resource managers', () => {
  const options = { parameters: { resourceManagers: 9 }, symmetry: true };
  expect(checkSync(twoPhaseCommitAbstract, options).distinctStates).toBe(2_232);
});
