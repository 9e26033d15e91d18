import { checkSync } from '#faultline';
import { coreOf } from '#faultline/internal';
import { expect, it } from 'vitest';
import { mainSpecs } from '../support/every-spec.ts';
import { violates } from '../support/mutations.ts';
import { likeliestFirst, mutatedSize } from '../../src/docgen/catching-sizes.ts';

/** The mutations of the cores that size `full` can't show, and what it lacks for each. */
const beyondFull: Readonly<Record<string, string>> = {
  'two-phase-commit uncertain-peer-aborts': 'participants that ask each other',
  'raft votes-not-asked-again': 'liveness',
  'raft no-heartbeats': 'liveness',
};

/** The mutations that violate another property in size `full` than the one that they declare. */
const otherProperties: Readonly<Record<string, string>> = {
  'raft applied-at-once': 'stateMachineSafety',
  'raft sent-is-stored': 'leaderCompleteness',
  'redlock del-without-token': 'ownerOnlyRelease',
  'vector-clocks wrong-component': 'countsEvents',
};

/**
 * A search with fewer faults finds a counterexample sooner. The test then replays it in size
 * `full`.
 */
const fewerFaults: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  'two-phase-commit': { crashes: 1, partitioned: false },
  'three-phase-commit': { crashes: 2 },
};

/**
 * Without accurate timeouts, four participants have too many states: a search finds no
 * counterexample in a minute.
 */
const tooLarge = 'three-phase-commit inaccurate-timeouts';

const all = mainSpecs.flatMap((protocol) =>
  coreOf(protocol).mutations.map((mutation) => ({
    protocol,
    mutation,
    name: `${protocol.id} ${mutation}`,
  })),
);

it.each(all.filter(({ name }) => !(name in beyondFull) && name !== tooLarge))(
  'Size full catches $name',
  ({ protocol, mutation, name }) => {
    const declared = protocol.mutations[mutation]!;
    const mutations = {
      [mutation]: { ...declared, violates: otherProperties[name] ?? declared.violates },
    };
    const model = mutatedSize({ ...protocol, mutations }, mutation, 'full')!;
    const parameters = fewerFaults[protocol.id] ?? {};
    const [found] = checkSync(model.protocol, {
      size: 'full',
      mutation,
      parameters,
      statesMax: 20_000_000,
    }).properties;
    expect(found).toMatchObject({ verdict: 'violated' });
    expect(violates({ ...found!.trace!, model }, found!.name)).toBe(true);
  },
);

it.each(Object.entries(beyondFull))('%s needs %s, which size full lacks', (name) => {
  const { protocol, mutation } = all.find((one) => one.name === name)!;
  const [full] = likeliestFirst(protocol, mutation, [{ size: 'full', distinctStates: 0 }]);
  expect(full!.shortfall).toBeGreaterThan(0);
});
