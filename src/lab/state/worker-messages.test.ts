import { afterEach, describe, expect, it } from 'vitest';
import { settingsFor } from '../../traces/files/link.ts';
import {
  commandFor,
  searchOptions,
  setSearchOptions,
  unviolatedText,
  verdictText,
} from './worker-messages.ts';

const usual = searchOptions.value;

describe('searchOptions', () => {
  afterEach(() => {
    searchOptions.value = usual;
  });

  it('ignores invalid values', () => {
    setSearchOptions({ statesMax: 500, depthMax: 7 });
    for (const impossible of [0, -1, 1.5, NaN, Infinity])
      setSearchOptions({ statesMax: impossible });
    setSearchOptions({ depthMax: 0 });
    expect(searchOptions.value).toMatchObject({
      search: 'breadth-first',
      statesMax: 500,
      depthMax: 7,
    });
  });

  it('appear in the command, except the state limit of the browser', () => {
    const settings = {
      ...settingsFor('raft', 'tiny'),
      parameters: { terms: '3' },
      budgets: { loss: 1, partition: 0 },
      mutation: 'vote-twice',
    };
    expect(commandFor(settings, { ...usual, symmetry: true, depthMax: 9 })).toBe(
      'npx faultline check raft --size tiny --mutation vote-twice --terms=3 --loss=1 --partitions=0 --symmetry --depth-max=9',
    );
    expect(commandFor(settingsFor('x', undefined), { ...usual, search: 'depth-first' })).toBe(
      'npx faultline check x --low-memory',
    );
    expect(commandFor(settingsFor('x', undefined), usual, 'my specs/x.ts')).toBe(
      'npx faultline check "my specs/x.ts"',
    );
  });
});

describe('The command for a check', () => {
  const settings = { ...settingsFor('x', undefined), budgets: { loss: 1, duplication: 2 } };

  it('names the faults as the help does', () => {
    expect(commandFor(settings, usual)).toBe('npx faultline check x --loss=1 --duplication=2');
  });

  it('sets the fault, not a parameter with the same name', () => {
    expect(commandFor(settings, usual, 'x', { loss: {} })).toBe(
      'npx faultline check x --option:loss=1 --duplication=2',
    );
  });
});

describe('verdict', () => {
  it('mentions expected violations, which do not change the verdict', () => {
    const good = { verdict: 'holds' } as const;
    const bad = { verdict: 'violated' } as const;
    expect(verdictText({ verdict: 'holds', properties: [good] })).toBe('holds');
    expect(verdictText({ verdict: 'holds', properties: [good, bad] })).toBe(
      'holds, except for expected violations',
    );
    expect(verdictText({ verdict: 'violated', properties: [good, bad] })).toBe('violated');
  });

  it("doesn't call an unreached goal a violation", () => {
    const goal = { verdict: 'violated', kind: 'reachable' } as const;
    expect(verdictText(goal)).toBe('not reached in this model');
    expect(verdictText({ verdict: 'holds', properties: [goal] })).toBe('holds');
  });
});

it('guarantees nothing about unchecked states', () => {
  expect(unviolatedText({ distinct: 4, ending: 'complete' })).toBe('No violation in 4 states.');
  expect(unviolatedText({ distinct: 10_000, ending: 'statesMax' })).toBe(
    'No violation in the first 10,000 states. The others are not checked yet.',
  );
});
