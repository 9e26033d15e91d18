import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { replicatedService } from '../spec.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { naiveSearch } from '../../../model-tests/compared-with/published-models/naive-search.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';

const promises = [
  'refinesLeadership',
  'fencingSafety',
  'stability',
  'newLeader',
  'electionSafety',
  'leaderCompleteness',
  'stateMachineSafety',
];
describe('A replicated service', () => {
  it('satisfies its properties if the network does not preserve order', () => {
    const parameters = { replicas: 2, entries: 2, ordered: false };
    const verdicts = verdictsOf(checkSync(replicatedService, { parameters }));
    expect(promises.map((name) => verdicts[name])).toEqual(promises.map(() => 'holds in bounds'));
  });

  it('has the counts of a naive search', () => {
    const parameters = { replicas: 2, candidates: 2, epochs: 2, entries: 1, crashes: 0 };
    const { counts } = naiveSearch(replicatedService, { ...parameters, ordered: false });
    const choices = { parameters: { ...parameters, ordered: false } };
    expect(counts).toEqual(countsOf(checkSync(replicatedService, choices)));
  });
});

// With a single election, a property holds that is violated in size small. A mutation can violate
// it.
describe('A replicated service with a single election', () => {
  const leadersOf = (mutation?: string) => {
    const parameters = { epochs: 1 };
    const choices = mutation === undefined ? { parameters } : { parameters, mutation };
    return verdictsOf(checkSync(replicatedService, choices)).singleLeader;
  };

  it('has at most one leader', () => {
    expect(leadersOf()).toBe('holds in bounds');
  });

  it('has two leaders if the election repeats an epoch', () => {
    expect(leadersOf('epoch-not-incremented')).toBe('violated');
  });
});

describe('A mutation of the replicated service', () => {
  it.each([
    { name: 'no-fence', parameters: { epochs: 1 }, why: 'there is a single election' },
    { name: 'commits-alone', parameters: { epochs: 1 }, why: 'there is a single election' },
    { name: 'writes-in-front', parameters: { entries: 1 }, why: 'the log has one entry' },
    { name: 'overtaken', parameters: { ordered: true }, why: 'the network preserves order' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(replicatedService, name, parameters)?.verdict).toBe('holds in bounds');
  });
});
