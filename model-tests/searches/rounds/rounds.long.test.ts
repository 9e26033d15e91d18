import {
  check,
  checkSync,
  program,
  role,
  defineProtocol,
  modelOf,
  pairwise,
  propertiesFor,
  type Protocol,
} from 'faultline';
import { expectNoViolation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { model as raft } from '../../../specs/raft/model.ts';
import { raft as raftSpec } from '../../../specs/raft/spec.ts';
import { roundsParts } from '../../../src/report/text/rounds-text.ts';
import { RoundRun } from '../../../src/searches/rounds/round-run.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { scratchProject } from '../../interfaces/cli/support/scratch-project.ts';
import { election, oneLeader, type Elected } from './protocols.ts';

const file = 'model-tests/searches/rounds/protocols.ts';
const fixed = { parameters: { fixed: true } };
const onOneLine = (text: string) => text.replaceAll(/\s+/g, ' ');

function finished(protocol: Protocol, choices: object, roundsMax?: number): RoundRun {
  const run = new RoundRun(modelOf(protocol, choices), { roundsMax });
  while (run.advance());
  return run;
}

describe('The search by rounds', () => {
  it('names the field and the rounds that it has covered', async () => {
    const { code, stdout } = await faultline(['check', file, '--fixed', '--rounds-max', '6']);
    expect(code).toBe(0);
    expect(onOneLine(stdout)).toContain('for terms up to 6, with any number of crashes');
    expect(onOneLine(stdout)).toContain('by term of voter');
  });

  it('offers a bound that gives a pass, if the terms have none', async () => {
    const { code, stdout } = await faultline(['check', file, '--fixed', '--json']);
    const { acceptWith } = JSON.parse(stdout) as { acceptWith: string[] };
    expect([code, acceptWith[0]]).toEqual([3, '--rounds-max']);
    expect(await faultline(['check', file, '--fixed', ...acceptWith])).toMatchObject({ code: 0 });
  });

  it('only finds a bug within the bound', () => {
    const { invariant } = propertiesFor();
    const isLow = ({ context }: { context: unknown }) => (context as Elected).term < 5;
    const low = invariant('terms stay below 5', (view) => view.processes.every(isLow));
    const protocol = { ...election, properties: { ...election.properties, low } } as Protocol;
    const found = [4, 5].map((roundsMax) => [
      ...finished(protocol, fixed, roundsMax).traces.keys(),
    ]);
    expect(found).toEqual([[], ['low']]);
  });

  it('leaves an invariant that reads the messages in flight to other searches', () => {
    const { invariant } = propertiesFor();
    const few = invariant('few messages are in flight', (view) => view.messages.length < 9);
    const protocol = { ...election, properties: { ...election.properties, few } } as Protocol;
    expect([...finished(protocol, fixed, 6).claims.open]).toEqual(['oneLeader']);
    expect(checkSync(protocol, { ...fixed, roundsMax: 6 }).verdict).toBe('violated');
  });

  it('proves nothing if a process starts beyond the bound', () => {
    const { claims, obstacle } = finished(election, fixed, -1);
    expect([claims.open.size, obstacle]).toEqual([0, 'a process already starts in round 0']);
  });

  it('names each field in the verdict, unless all have the same word', () => {
    const textOf = (fields: Record<string, string>) =>
      roundsParts({ rounds: { fields, max: 2, proved: [], hasAnyCrashes: false }, properties: [] });
    expect(textOf({ voter: 'term', leader: 'currentTerm' })).toEqual(['for terms up to 2']);
    expect(textOf({ client: 'seq', voter: 'term' })).toEqual([
      'for seq of client and term of voter up to 2',
    ]);
  });

  it('decides nothing by an alarm without a run', () => {
    const { invariant } = propertiesFor();
    const isUp = ({ alive }: { alive: boolean }) => alive;
    const up = invariant('a majority is up', (view) => view.processes.filter(isUp).length > 1);
    const protocol = { ...election, properties: { ...election.properties, up } } as Protocol;
    const { claims, traces } = finished(protocol, fixed, 3);
    expect([[...claims.open], traces.size]).toEqual([['oneLeader'], 0]);
  });

  it('drops its unions if they join votes that exclude each other', () => {
    const { claims, search } = finished(
      election,
      { parameters: { fixed: true, anonymous: true } },
      4,
    );
    expect([[...claims.open], search!.hasUnions]).toEqual([['oneLeader'], false]);
  });

  it('reports the completed terms if the check is stopped', async () => {
    const controller = new AbortController();
    const { searches } = await check(raft, {
      signal: controller.signal,
      onProgress: ({ round = 0 }) => void (round > 2 && controller.abort()),
    });
    expect(searches!.find(({ name }) => name === 'rounds')!.completed).toMatchObject({ max: 2 });
  });

  it('says that its bound has no effect on a timed model', async () => {
    const options = ['--size', 'real', '--rounds-max', '2', '--states-max', '100'];
    const { code, stdout } = await faultline(['check', 'leader-lease', ...options]);
    expect([code, onOneLine(stdout)]).toEqual([3, expect.stringContaining('only checks untimed')]);
  });

  it("proves Raft's five guarantees for four terms", () => {
    const { verdict, rounds } = checkSync(raft);
    expect(verdict).toBe('holds in bounds');
    expect(rounds).toMatchObject({
      fields: { server: 'currentTerm' },
      max: 4,
      hasAnyCrashes: true,
    });
    expect(rounds!.proved).toHaveLength(5);
  });

  it('finds the bug of figure 8', () => {
    const mutations = { bug: { ...raftSpec.mutations['figure-8']!, parameters: {} } };
    const run = new RoundRun(modelOf({ ...raft, mutations }, { mutation: 'bug' }));
    while (run.traces.size === 0 && run.advance());
    expect([...run.traces.keys()]).toContain('leaderCompleteness');
  });
});

describe('A property of pairs', () => {
  const budgets = { voter: { election: 1 } };

  it.each([
    { search: 'breadth-first' },
    { search: 'depth-first' },
    { symbolic: true },
    { symmetry: true },
    {},
  ] as const)('is decided with %j', async (options) => {
    const verdictWith = async (choices: object) =>
      (await check(election, { ...choices, ...options, budgets })).verdict;
    expect(await verdictWith({})).toBe('violated');
    expect(await verdictWith(fixed)).toBe('holds in bounds');
  });

  it.each([
    [[1, 1], 'violated'],
    [[1, 2], 'proved'],
  ])('of two timed leaders with the terms %j is %s in zones', (terms, expected) => {
    const roles = terms.map((term, at) => {
      const actions = emit({ type: 'elected', term });
      const states = { waiting: { after: { 1000: { target: 'leading', actions } } }, leading: {} };
      return [`leader${at}`, role(createMachine({ initial: 'waiting', states }))] as const;
    });
    const time = { timeouts: 'timed' } as const;
    const protocol = defineProtocol({
      id: 'timed',
      roles: () => Object.fromEntries(roles),
      time,
      monitors: { oneLeader },
    });
    const run = new ZoneRun(modelOf(protocol), ['exact']);
    while (run.advance(Infinity));
    expect(expected === 'proved' ? [...run.proved] : [...run.traces.keys()]).toEqual(['oneLeader']);
  });

  it('marks the two observations that conflict', async () => {
    const { code, stdout } = await faultline(['check', file]);
    const steps = [...stdout.matchAll(/conflicts with step (\d+)/g)].map(([, step]) => step);
    expect([code, new Set(steps).size]).toEqual([1, 2]);
  });

  it('is violated by programs', async () => {
    const member = program(({ observe }) => (observe({ type: 'elected', term: 1 }), {}), {
      count: 2,
    });
    const protocol = defineProtocol({
      id: 'two',
      roles: () => ({ member }),
      monitors: { oneLeader },
    });
    await expect(expectNoViolation(protocol, { seed: 1, runs: 5 })).rejects.toThrow('oneLeader');
  });

  it('is violated by a log', async () => {
    const electing = (process: string) => [
      { process, kind: 'timer', timer: 'election' },
      { process: 'voter2', kind: 'started' },
      { process: 'voter2', kind: 'received', message: { type: 'ask', term: 1, from: process } },
      { process, kind: 'received', message: { type: 'yes', term: 1, from: 'voter2' } },
      { process, kind: 'observed', event: { type: 'elected', term: 1 } },
    ];
    const events = ['voter1', 'voter3'].flatMap((process) => [
      { process, kind: 'started' },
      ...electing(process),
    ]);
    const { at } = scratchProject({
      'log.ndjson': events.map((event) => `${JSON.stringify(event)}\n`).join(''),
    });
    const { code, stdout } = await faultline(['validate', at('log.ndjson'), '--spec', file]);
    expect([code, stdout]).toEqual([1, expect.stringContaining('oneLeader')]);
  });

  it.each([
    ['a wildcard', () => pairwise('no pair', 'elected.*', () => true)],
    ['three types', () => pairwise('no pair', ['a', 'b', 'c'] as never, () => true)],
    ['no function', () => pairwise('no pair', 'elected', true as never)],
  ])('refuses %s', (_, declare) => expect(declare).toThrow('FL108'));

  it('must return a boolean', () => {
    const monitorsFor = () => ({ oneLeader: pairwise('no pair', 'elected', (() => 1) as never) });
    expect(() => checkSync({ ...election, monitorsFor }, { budgets })).toThrow('not a boolean');
  });
});

it("opens a link to the earlier model of Raft's size full", async () => {
  const link = '#raft/full?m=vote-not-persisted&t=0.0.3.0.2.0.5.0.5&k=dad6f4';
  const { code, stdout } = await faultline(['replay', link]);
  expect([code, stdout]).toEqual([1, expect.stringContaining('electionSafety')]);
});
