import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { raft } from '../spec.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { naiveSearch } from '../../../model-tests/compared-with/published-models/naive-search.ts';
import {
  caughtBy,
  counterexampleOf,
  labelsOf,
  replayedLabels,
} from '../../../model-tests/support/caught.ts';

/** The properties that must hold with any parameters. */
const promises = [
  'leaderAppendOnly',
  'logMatching',
  'committedIsStored',
  'matchesAcknowledged',
  'refinesConsensus',
  'electionSafety',
  'leaderCompleteness',
  'stateMachineSafety',
];

/** The verdicts if these witnesses exist and are checked. */
function allHoldAnd(...possibilities: readonly string[]) {
  return {
    ...Object.fromEntries(promises.map((name) => [name, 'holds in bounds'])),
    ...Object.fromEntries(possibilities.map((name) => [name, 'holds'])),
  };
}

describe('Raft', () => {
  it('can check every property with the maximum number of servers', () => {
    const { ending } = checkSync(raft, { parameters: { servers: 5, changes: true }, statesMax: 5 });
    expect(ending).toBe('statesMax');
  });

  it.each([
    { servers: 3, candidates: 1, terms: 1 },
    { servers: 2, candidates: 2, terms: 1, crashes: 1 },
    { servers: 2, candidates: 2, terms: 2, stale: true },
    { servers: 2, candidates: 1, terms: 1, once: true },
    { servers: 2, candidates: 1, terms: 1, entries: 2, crashes: 1, compacts: true },
    { servers: 2, candidates: 2, terms: 2, entries: 0, prevote: true },
    { servers: 2, candidates: 2, terms: 2, reads: 1 },
    { servers: 2, members: 1, candidates: 2, terms: 1, joint: true },
    { servers: 2, candidates: 2, terms: 2, clients: true },
    { servers: 2, candidates: 1, terms: 1, fsyncs: 'while-sending', crashes: 1 },
  ])('has the counts of a search that takes one local step at a time: %j', (parameters) => {
    const { counts } = naiveSearch(raft, parameters);
    expect(countsOf(checkSync(raft, { parameters }))).toEqual(counts);
  });
});

describe('An election', () => {
  // Ongaro & Ousterhout 2014, §5.2: split votes may repeat indefinitely.
  it('may never end if several servers are candidates', () => {
    const parameters = { servers: 2, candidates: 2, terms: 1, once: true };
    const result = checkSync(raft, { parameters });
    const elects = result.properties.find(({ name }) => name === 'elects');
    expect([elects?.verdict, elects?.expected]).toEqual(['violated', 'violated']);
    // Each votes for itself, and learns that the other has done so.
    expect(labelsOf(elects)?.slice(0, 2)).toEqual([
      'timeout electionTimeout at server1',
      'timeout electionTimeout at server2',
    ]);
  });

  it('ends if one server is a candidate, whichever messages are lost', () => {
    const parameters = { servers: 2, candidates: 1, terms: 1, once: true };
    expect(verdictsOf(checkSync(raft, { parameters }))).toMatchObject({
      elects: 'holds in bounds',
      commits: 'holds in bounds',
    });
  });

  it('ends if one server is a candidate, unless it crashes', () => {
    const parameters = { servers: 2, candidates: 1, terms: 1, once: true, crashes: 1 };
    const result = checkSync(raft, { parameters });
    expect(verdictsOf(result)).toMatchObject({
      elects: 'holds in bounds',
      commits: 'holds in bounds',
      canRecover: 'holds',
    });
    expect(countsOf(result)).toEqual([640, 4_563, 16]);
  });

  // No process restarts.
  it.each([
    { servers: 2, crashes: 1, verdict: 'violated' },
    { servers: 3, crashes: 1, verdict: 'holds in bounds' },
    { servers: 3, crashes: 2, verdict: 'violated' },
  ])('is won as long as a majority is up: $crashes of $servers down', ({ verdict, ...given }) => {
    const parameters = { ...given, candidates: 1, terms: 1, entries: 0, once: true };
    const faults = { crash: { restart: false } };
    const result = checkSync(raft, { parameters, faults, keepGoing: true });
    expect(verdictsOf(result)).toMatchObject({ elects: verdict });
  });
});

describe('A change of membership', () => {
  const parameters = { servers: 3, members: 2, candidates: 2, entries: 2, changes: true };

  it('violates no property, and is possible', () => {
    const result = checkSync(raft, { parameters });
    expect(verdictsOf(result)).toEqual({
      ...allHoldAnd('canCommit', 'canChange', 'canDepose'),
      leadersBelong: 'holds in bounds',
    });
    expect(countsOf(result)).toEqual([4_085, 48_536, 26]);
    const change = result.properties.find(({ name }) => name === 'canChange');
    const labels = labelsOf(change) ?? [];
    // An election; the leader leaves; an entry and its answer; the commit to the remaining member.
    expect(labels).toHaveLength(7);
    expect(labels.filter((label) => label.startsWith('stimulus changeMember'))).toHaveLength(1);
  });
});

describe('A joint membership', () => {
  const parameters = { servers: 2, members: 1, candidates: 2, joint: true };

  const result = checkSync(raft, { parameters });

  it('violates no property, and can replace all members of a cluster', async () => {
    const can = ['canCommit', 'canChange', 'canOverlap', 'canElectJointly', 'canDepose'];
    expect(verdictsOf(result)).toEqual({ ...allHoldAnd(...can), leadersBelong: 'holds in bounds' });
    expect(countsOf(result)).toEqual([53, 312, 13]);
    const change = result.properties.find(({ name }) => name === 'canChange');
    const labels = labelsOf(change) ?? [];
    // An election with one member; the change; two entries and one answer; the new member elects
    // itself, and commits.
    expect(labels).toHaveLength(1 + 1 + 3 + 2);
    expect(await replayedLabels(raft, change)).toEqual(labels);
  });

  it('elects a candidate only with the votes of both memberships', () => {
    const election = result.properties.find(({ name }) => name === 'canElectJointly');
    const labels = labelsOf(election) ?? [];
    // An election with one member; the change; its first entry; an election with two members.
    expect(labels).toHaveLength(1 + 1 + 1 + 3);
    expect(labels.filter((label) => label.startsWith('deliver vote'))).toHaveLength(1);
  });
});

describe('A snapshot', () => {
  const parameters = { candidates: 1, terms: 1, compacts: true };

  const result = checkSync(raft, { parameters });

  it('violates no property, and gives a follower its missing entries', () => {
    expect(verdictsOf(result)).toEqual(allHoldAnd('canCommit', 'canInstall'));
    expect(countsOf(result)).toEqual([584, 7_810, 15]);
    const install = result.properties.find(({ name }) => name === 'canInstall');
    const labels = labelsOf(install) ?? [];
    // An election; a command; an entry and its answer; the snapshot, a heartbeat with it, and its
    // delivery.
    expect(labels).toHaveLength(3 + 1 + 2 + 3);
    expect(labels.at(-1)).toMatch(/^deliver installSnapshot/);
    expect(labels.filter((label) => label.startsWith('stimulus takeSnapshot'))).toHaveLength(1);
  });
});

describe('Raft with an option', () => {
  const parameters = { servers: 2, candidates: 2, terms: 2 };

  it('gives pre-votes only to servers whose logs are up-to-date', () => {
    const given = { ...parameters, prevote: true, crashes: 1 };
    const result = checkSync(raft, { parameters: given });
    expect(verdictsOf(result)).toMatchObject({ preVotesForElectable: 'holds in bounds' });
    expect(countsOf(result)).toEqual([3_158, 17_267, 24]);
  });

  it('gives clients a linearizable history', () => {
    const given = { ...parameters, entries: 2, clients: true };
    const result = checkSync(raft, { parameters: given });
    expect(verdictsOf(result)).toMatchObject({ linearizable: 'holds in bounds', canTell: 'holds' });
    expect(countsOf(result)).toEqual([399, 2_715, 16]);
  });
});

describe('A disk with delayed writes', () => {
  it.each(['before-sending', 'while-sending'] as const)(
    'never loses a committed entry, if a leader writes entries %s',
    (fsyncs) => {
      const parameters = { candidates: 1, terms: 1, crashes: 1, fsyncs };
      const result = checkSync(raft, { parameters });
      expect(verdictsOf(result)).toEqual(allHoldAnd('canCommit', 'canRecover'));
    },
  );

  it('does not prevent a leader from committing forever', () => {
    const parameters = { servers: 2, candidates: 1, terms: 1, once: true, fsyncs: 'while-sending' };
    const { properties } = checkSync(raft, { parameters });
    const commits = properties.find(({ name }) => name === 'commits');
    expect(commits?.verdict).toBe('holds in bounds');
  });
});

describe('Raft', () => {
  it('keeps the entries after a snapshot that arrives late', () => {
    const parameters = { candidates: 1, terms: 1, entries: 2, compacts: true };
    const result = checkSync(raft, { parameters });
    expect(result.verdict).toBe('holds in bounds');
    expect(countsOf(result)).toEqual([33_996, 677_442, 25]);
  });

  it('restores the membership from snapshots', () => {
    const parameters = { servers: 2, members: 1, candidates: 2, joint: true, compacts: true };
    const result = checkSync(raft, { parameters });
    expect(result.verdict).toBe('holds in bounds');
    expect(countsOf(result)).toEqual([206, 1_540, 15]);
    expect(verdictsOf(result)).toMatchObject({
      membersAgree: 'holds in bounds',
      canElectJointly: 'holds',
    });
  });

  it('has the counts of a search that takes one local step at a time', () => {
    const parameters = { candidates: 1, terms: 1, crashes: 1 };
    const { counts } = naiveSearch(raft, parameters);
    const result = checkSync(raft, { parameters });
    expect(countsOf(result)).toEqual(counts);
  });

  it('has the counts of that search if servers take snapshots', () => {
    const parameters = { candidates: 1, terms: 1, compacts: true };
    const { counts } = naiveSearch(raft, parameters);
    expect(countsOf(checkSync(raft, { parameters }))).toEqual(counts);
  });
});

// In a model where a request, its handling and the answer are one step, this takes 16.
describe('The original algorithm for single-server membership changes', () => {
  it('loses committed entries with four or more servers', () => {
    const labels = counterexampleOf(raft, 'single-server-2015').labels;
    expect(labels.filter((label) => label.startsWith('stimulus'))).toEqual([
      'stimulus changeMember(server=server2, command=v1) at server1',
      'stimulus changeMember(server=server1, command=v2) at server2',
    ]);
  });
});

it('loses committed entries if the longer log counts as the newer one', () => {
  expect(counterexampleOf(raft, 'up-to-date-by-length').labels).toHaveLength(14);
});

it('returns stale reads if a confirmation is used for a later read', () => {
  const labels = counterexampleOf(raft, 'round-reused').labels;
  // The confirmation of the first read is delivered again, after another leader has committed an
  // entry.
  const read = [
    'stimulus readRequest at server1',
    'deliver confirmed(term=1, round=1) server2 → server1',
  ];
  const ofReads = labels.filter((label) => /readRequest|confirmed/.test(label));
  expect(ofReads).toEqual([...read, ...read]);
});

describe('Figure 8 of the paper', () => {
  it('is reached if a leader counts replicas of entries from older terms', () => {
    const labels = counterexampleOf(raft, 'figure-8').labels;
    const isElection = (label: string) => label.startsWith('timeout electionTimeout');
    expect(labels.filter(isElection)).toEqual([
      'timeout electionTimeout at server1',
      'timeout electionTimeout at server2',
      'timeout electionTimeout at server1',
      'timeout electionTimeout at server2',
    ]);
    const isRequest = (label: string) => label.startsWith('stimulus clientRequest');
    expect(labels.filter(isRequest)).toHaveLength(2);
  });
});

describe('A mutation of Raft', () => {
  // The other lengths come from a model written without charts. There, a request, its handling and
  // the delivery of the answer are one step, and so are a crash and its restart.
  it.each([
    { name: 'vote-twice', steps: 6, known: 6 },
    { name: 'vote-not-persisted', steps: 8, known: 7 },
    { name: 'log-not-persisted', steps: 11, known: 10 },
    { name: 'no-up-to-date-check', steps: 9, known: 9 },
  ])('takes $steps steps, or $known without restarts: $name', ({ name, steps, known }) => {
    const labels = counterexampleOf(raft, name).labels;
    expect(labels).toHaveLength(steps);
    expect(labels.filter((label) => !label.startsWith('restart'))).toHaveLength(known);
  });

  it.each([
    { name: 'log-not-persisted', parameters: { crashes: 0 }, why: 'no process restarts' },
    { name: 'vote-not-persisted', parameters: { crashes: 0 }, why: 'no process restarts' },
    { name: 'leader-tidies', parameters: { terms: 1 }, why: 'there is one term' },
    { name: 'figure-8', parameters: { terms: 2, candidates: 2 }, why: 'there are two terms' },
    { name: 'no-joint-membership', parameters: { servers: 2 }, why: 'there are two servers' },
    { name: 'joint-commit-by-new', parameters: { servers: 2 }, why: 'there are two servers' },
    { name: 'joint-vote-by-former', parameters: { servers: 2 }, why: 'there are two servers' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(raft, name, parameters)?.verdict).toBe('holds in bounds');
  });
});
