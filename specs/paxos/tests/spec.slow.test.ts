import { checkSync, modelOf, Simulation } from '#faultline';
import { describe, expect, it } from 'vitest';
import { paxos } from '../spec.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { naiveSearch } from '../../../model-tests/compared-with/published-models/naive-search.ts';

const promises = [
  'validity',
  'learnsChosen',
  'learnsOnce',
  'refinesConsensus',
  'progress',
  'termination',
  'agreement',
  'safeProposals',
];

/** A ballot. The two proposers take turns. */
interface Tried {
  readonly ballot: number;
  readonly promising: readonly number[];
  readonly accepting: number;
}

function takeBallot(run: Simulation, { ballot, promising, accepting }: Tried): void {
  const take = (start: string) => {
    const found = run.choices().findIndex(({ label }) => label.startsWith(start));
    run.take(found);
  };
  const proposer = `proposer${ballot % 2 === 1 ? 1 : 2}`;
  take(`stimulus ${ballot <= 2 ? 'propose' : 'retry'} at ${proposer}`);
  for (const id of promising) {
    take(`deliver prepare(ballot=${ballot}) ${proposer} → acceptor${id}`);
    take(`deliver promise(ballot=${ballot},`);
  }
  take(
    `deliver accept(ballot=${ballot}, value=v${ballot % 2 === 1 ? 1 : 2}) ${proposer} → acceptor${accepting}`,
  );
  take(`deliver accepted(ballot=${ballot},`);
}

/** The violated properties, with the steps of a shortest counterexample if there is one. */
function violatedIn({ properties }: ReturnType<typeof checkSync>) {
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  return Object.fromEntries(violated.map(({ name, trace }) => [name, trace?.steps.length]));
}
describe('Paxos', () => {
  it('has the counts of a search that takes one step at a time', () => {
    const parameters = { acceptors: 2 };
    const counts = [324, 997, 19];
    expect(countsOf(checkSync(paxos, { parameters }))).toEqual(counts);
    expect(naiveSearch(paxos, parameters).counts).toEqual(counts);
  });

  it('exercises every part for a single proposer with two ballots', () => {
    const result = checkSync(paxos, { parameters: { proposers: 1 } });
    expect(result.verdict).toBe('holds');
    const missed = result.coverage.items.filter(({ exercised }) => !exercised);
    expect(missed.map(({ name }) => name)).toEqual(['canAdopt', 'canSplit', 'canRecover']);
  });

  it('stays safe if a message is lost, but can wait for it forever', () => {
    const network = { order: 'unordered', delivery: 'consumes', loss: { max: 1 } } as const;
    const parameters = { proposers: 1, acceptors: 1, ballots: 1 };
    const verdicts = verdictsOf(checkSync(paxos, { parameters, network, keepGoing: true }));
    expect(promises.filter((name) => verdicts[name] !== 'holds')).toEqual(['termination']);
  });

  // No process restarts.
  it.each([
    { acceptors: 2, crashes: 1, verdict: 'violated' },
    { acceptors: 3, crashes: 1, verdict: 'holds' },
    { acceptors: 3, crashes: 2, verdict: 'violated' },
  ])('terminates as long as a majority is up: $crashes of $acceptors down', (row) => {
    const { verdict, ...parameters } = row;
    const faults = { crash: { roles: ['acceptor'], restart: false } };
    const options = { parameters: { proposers: 1, ballots: 1, ...parameters }, faults };
    expect(verdictsOf(checkSync(paxos, { ...options, keepGoing: true }))).toMatchObject({
      agreement: 'holds',
      termination: verdict,
    });
  });
});

describe('A mutation of Paxos', () => {
  // In another model, these mutations take 20, 20, 21, 21 and 16 steps. There, broadcasting a
  // proposal is a step, a crash and its restart are one step, and a violation requires that two
  // values are learned, which takes two messages each. In a model with a single step for all
  // promises and a step for each proposal, adopt-lowest takes 17.
  it.each([
    { name: 'no-adopt', steps: 20 - 2 - 2 * 2 },
    { name: 'accept-below-promise', steps: 20 - 2 - 2 * 2 },
    { name: 'volatile-promise', steps: 21 - 2 - 2 * 2 + 1 },
    { name: 'volatile-accepted', steps: 21 - 2 - 2 * 2 + 1 },
    { name: 'minority-accept', steps: 16 - 2 },
    { name: 'adopt-lowest', steps: 17 + 3 * 2 - 3 },
  ])(
    'has the length of another model, after accounting for different steps: $name',
    ({ name, steps }) => {
      expect(paxos.mutations[name]?.steps).toBe(steps);
    },
  );

  it('violates safeProposals earlier than agreement: no-adopt', () => {
    const { properties } = checkSync(paxos, { mutation: 'no-adopt', keepGoing: true });
    const steps = properties.map(({ name, trace }) => [name, trace?.steps.length] as const);
    // Two values are chosen after 14 steps. The second is proposed before two acceptors have
    // accepted it.
    expect(Object.fromEntries(steps)).toMatchObject({ agreement: 14, safeProposals: 12 });
  });

  it('lets a learner learn two values in four ballots: count-across-ballots', () => {
    const parameters = { ballots: 4 };
    const run = new Simulation(modelOf(paxos, { mutation: 'count-across-ballots', parameters }));
    // Two of three acceptors promise, one of them accepts, and the learner receives its vote.
    takeBallot(run, { ballot: 1, promising: [1, 2], accepting: 1 });
    takeBallot(run, { ballot: 2, promising: [2, 3], accepting: 2 });
    takeBallot(run, { ballot: 3, promising: [1, 3], accepting: 3 });
    takeBallot(run, { ballot: 4, promising: [1, 2], accepting: 1 });
    const says = Object.fromEntries(run.judge().map(({ name, is }) => [name, is]));
    // The learner has two votes for v1 in ballots 1 and 3, and two for v2 in ballots 2 and 4.
    expect(says).toMatchObject({ learnsOnce: false, learnsChosen: false, agreement: true });
    expect(run.length).toBe(4 * (1 + 2 * 2 + 2));
  });
});

describe('Paxos', () => {
  it.each([
    { proposers: 1, acceptors: 2, ballots: 2, crashes: 1 },
    { proposers: 2, acceptors: 1, ballots: 3, crashes: 1 },
  ])('has the counts of a search that takes one step at a time: %o', (parameters) => {
    const { counts } = naiveSearch(paxos, parameters);
    expect(countsOf(checkSync(paxos, { parameters }))).toEqual(counts);
  });

  it('satisfies its properties if each message is delivered once', () => {
    const network = { order: 'unordered', delivery: 'consumes' } as const;
    const result = checkSync(paxos, { size: 'tiny', network });
    expect(violatedIn(result)).toEqual({ canRecover: undefined });
    expect(countsOf(result)).toEqual([103_676, 526_675, 25]);
  });

  it('satisfies its properties with five acceptors, any three of which are a quorum', () => {
    const result = checkSync(paxos, { parameters: { proposers: 1, acceptors: 5, ballots: 1 } });
    expect(result.verdict).toBe('holds');
    const witness = result.properties.find(({ name }) => name === 'canLearn')?.trace;
    expect(witness?.steps).toHaveLength(1 + 4 * 3);
  });
});

describe('A mutation of Paxos', () => {
  it('is not caught with two ballots: adopt-lowest', () => {
    const result = checkSync(paxos, {
      mutation: 'adopt-lowest',
      parameters: { ballots: 2 },
      keepGoing: true,
    });
    expect(violatedIn(result)).toEqual({ canRecover: undefined });
  });

  it.each(['volatile-promise', 'volatile-accepted', 'ballot-reuse'])(
    'is not caught without a crash: %s',
    (mutation) => {
      const options = { mutation, parameters: { crashes: 0 }, keepGoing: true };
      expect(verdictsOf(checkSync(paxos, options)).agreement).toBe('holds');
    },
  );
});
