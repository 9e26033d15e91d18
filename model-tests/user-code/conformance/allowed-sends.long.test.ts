import { LogFollower, LogMerger, modelForLogs, modelOf } from '#faultline';
import { traceOfLog } from '#faultline/internal';
import type { LoggedEvent, ModelChoices, Protocol } from '#faultline';
import type { EventData } from '#faultline/internal';
import { describe, expect, it } from 'vitest';
import { paxos } from '../../../specs/paxos/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';

type Log = readonly LoggedEvent[];
type Cases = Readonly<Record<string, readonly Log[]>>;

const sends = (process: string, to: string, message: EventData): Log => [
  { process, kind: 'sent', message: { ...message, to } },
];
const arrives = (from: string, process: string, message: EventData): Log => [
  { process, kind: 'received', message: { ...message, from } },
];
const tells = (from: string, to: string, message: EventData): Log => [
  ...sends(from, to, message),
  ...arrives(from, to, message),
];
const gets = (process: string, event: EventData): Log => [{ process, kind: 'stimulus', event }];
const fires = (process: string, timer: string): Log => [{ process, kind: 'timer', timer }];
const starts = (process: string): Log => [{ process, kind: 'started' }];

/**
 * The first event without an explanation, and the violated properties. Kinds that never occur are
 * unlogged, as in `validate`.
 */
function follow(protocol: Protocol, log: Log, choices: ModelChoices = {}, isUnordered = false) {
  const model = modelForLogs(protocol, choices);
  const kinds = ['timer', 'stimulus', 'observed', 'received'] as const;
  const unlogged = kinds.filter((one) => log.every(({ kind }) => kind !== one));
  const follower = new LogFollower(model, { unlogged });
  const violated: string[] = [];
  const merger = new LogMerger(follower, () => violated.push(...follower.violations()), {
    isUnordered,
  });
  for (const event of [...model.processes.flatMap(({ id }) => starts(id)), ...log]) {
    const unexplained = merger.take(event);
    if (unexplained !== undefined) return { refused: unexplained.event, violated };
  }
  return { refused: merger.end()?.event, violated };
}

const passed = { refused: undefined, violated: [] };

/** Each wrong log is wrong only in its last event. */
function judges(protocol: Protocol, choices: ModelChoices, right: Cases, wrong: Cases) {
  it.each(Object.entries(right))('may have %s', (_, parts) => {
    expect(follow(protocol, parts.flat(), choices)).toEqual(passed);
  });
  it.each(Object.entries(wrong))('must not have %s', (_, parts) => {
    expect(follow(protocol, parts.flat(), choices).refused).toBe(parts.flat().at(-1));
  });
}

describe('A log of Raft', () => {
  const s1 = 'server1';
  const s2 = 'server2';
  const s3 = 'server3';
  const ask = (term: number, lastLogIndex = 0) => ({
    type: 'requestVote',
    term,
    lastLogIndex,
    lastLogTerm: Math.min(lastLogIndex, 1),
  });
  const vote = (term: number, voteGranted: boolean) => ({ type: 'vote', term, voteGranted });
  const append = (prevLogIndex: number, commands: readonly unknown[] = [], leaderCommit = 0) => ({
    type: 'appendEntries',
    term: 1,
    prevLogIndex,
    prevLogTerm: Math.min(prevLogIndex, 1),
    entries: commands.map((command) => ({ term: 1, command })),
    leaderCommit,
  });
  const reply = (success: boolean, more = {}) => ({ type: 'appended', term: 1, success, ...more });
  const timeout = (id: string) => fires(id, 'electionTimeout');
  const wins = (term: number, length = 0) =>
    [timeout(s1), tells(s1, s2, ask(term, length)), tells(s2, s1, vote(term, true))].flat();
  const a = 'a';
  const b = { set: 'x', to: [1] };
  const asked = [
    wins(1),
    ...[a, b].map((command) => gets(s1, { type: 'clientRequest', command })),
  ].flat();
  const stored = [asked, tells(s1, s2, append(0, [a, b]))].flat();
  const committed = [stored, tells(s2, s1, reply(true, { index: 2 }))].flat();
  const rival = [timeout(s3), timeout(s3)].flat();
  const withoutIndex = [
    asked,
    tells(s1, s2, append(0)),
    tells(s2, s1, reply(true)),
    tells(s1, s2, append(0, [a, b])),
    tells(s2, s1, reply(true)),
    sends(s1, s2, append(2, [], 2)),
  ];

  judges(
    raft,
    {},
    {
      'a reply to an empty heartbeat': [
        wins(1),
        tells(s1, s2, append(0)),
        tells(s2, s1, reply(true, { index: 0 })),
      ],
      'a refused vote': [
        wins(1),
        timeout(s3),
        tells(s3, s2, ask(1)),
        tells(s2, s3, vote(1, false)),
      ],
      'a reply to an old term': [
        wins(1),
        rival,
        tells(s1, s3, append(0)),
        tells(s3, s1, reply(false, { term: 2 })),
      ],
      'a retry to one server': [timeout(s1), sends(s1, s3, ask(1)), sends(s1, s3, ask(1))],
      'a batch': [committed, tells(s1, s3, append(0, [a, b], 2))],
      'pipelining and late replies': [
        asked,
        tells(s1, s2, append(0, [a])),
        tells(s1, s2, append(1, [b])),
        tells(s2, s1, reply(true, { index: 1 })),
        tells(s2, s1, reply(true, { index: 2 })),
      ],
      'a refusal with index 0': [
        asked,
        tells(s1, s3, append(2)),
        tells(s3, s1, reply(false, { index: 0 })),
      ],
      'replies without an index': withoutIndex,
      'a crash before a vote is stored': [
        timeout(s1),
        tells(s1, s2, ask(1)),
        starts(s2),
        timeout(s3),
        tells(s3, s2, ask(1)),
        sends(s2, s3, vote(1, true)),
      ],
      'a crash before entries are stored': [
        stored,
        starts(s2),
        tells(s1, s2, append(2)),
        sends(s2, s1, reply(false)),
      ],
      'a first election in term 2': [wins(2)],
      'a stored commitIndex': [
        committed,
        starts(s1),
        starts(s1),
        wins(2, 2),
        sends(s1, s2, { ...append(2, [], 2), term: 2 }),
      ],
      'no client requests': [wins(1), tells(s1, s2, append(0, [a, b]))],
      'no receipts': [
        timeout(s1),
        timeout(s2),
        sends(s1, s2, ask(1)),
        sends(s2, s1, vote(1, false)),
      ],
      'a no-op': [
        wins(1),
        tells(s1, s2, append(0, [null])),
        gets(s1, { type: 'clientRequest', command: a }),
        tells(s1, s2, append(1, [a])),
      ],
      'a timeout before the last vote is counted': [wins(1), timeout(s1), sends(s1, s2, ask(2))],
    },
    {
      'a double vote': [wins(1), timeout(s3), tells(s3, s2, ask(1)), sends(s2, s3, vote(1, true))],
      'a vote that a crash erases': [
        wins(1),
        starts(s2),
        timeout(s3),
        tells(s3, s2, ask(1)),
        sends(s2, s3, vote(1, true)),
      ],
      'a leader without votes, if receipts are unlogged': [
        sends(s1, s2, ask(1)),
        sends(s1, s2, append(0)),
      ],
      'a commit after an unsent reply, if receipts are unlogged': [
        sends(s1, s2, ask(1)),
        sends(s2, s1, vote(1, true)),
        sends(s1, s2, append(0, [a])),
        sends(s2, s1, vote(1, true)),
        sends(s1, s2, append(1, [], 1)),
      ],
      'a vote for a stale log': [
        stored,
        rival,
        tells(s3, s2, ask(2)),
        sends(s2, s3, vote(2, true)),
      ],
      'a vote refused without cause': [
        timeout(s1),
        tells(s1, s2, ask(1)),
        sends(s2, s1, vote(1, false)),
      ],
      'a success without a match': [
        asked,
        tells(s1, s3, append(1, [b])),
        sends(s3, s1, reply(true)),
      ],
      'a success with a wrong index': [stored, sends(s2, s1, reply(true, { index: 3 }))],
      'a second refusal, of entries that match': [
        asked,
        tells(s1, s3, append(2)),
        tells(s3, s1, reply(false)),
        tells(s1, s3, append(0, [a])),
        sends(s3, s1, reply(false)),
      ],
      'a reply to a request from before a crash': [stored, starts(s2), sends(s2, s1, reply(true))],
      'entries that the leader lacks': [asked, sends(s1, s2, append(2, ['c']))],
      'entries that are no list': [asked, sends(s1, s2, { ...append(0), entries: 7 })],
      'an early leaderCommit': [stored, sends(s1, s2, append(2, [], 1))],
      'a commit after the reply to a heartbeat': [
        asked,
        tells(s1, s2, append(0)),
        tells(s2, s1, reply(true)),
        sends(s1, s2, append(0, [a], 1)),
      ],
      'a heartbeat of a deposed leader': [
        wins(1),
        rival,
        tells(s3, s1, ask(2)),
        sends(s1, s2, append(0)),
      ],
      'the receipt of an omitted message': [wins(1), arrives(s1, s3, ask(1))],
      'a message to an unknown server': [wins(1), sends(s1, 'server9', append(0))],
      'a vote as a stimulus': [timeout(s1), gets(s1, { ...vote(1, true), from: s2 })],
    },
  );

  const transfer = (term: number) => ({ ...ask(term), transfer: true });
  const handedOver = [
    fires(s2, 'leaderSilence'),
    wins(1),
    gets(s1, { type: 'transferRequest', server: s2 }),
    tells(s1, s2, { type: 'timeoutNow', term: 1 }),
    sends(s2, s1, transfer(2)),
  ].flat();

  judges(
    raft,
    { parameters: { transfers: true, checkQuorum: true } },
    {
      'a repeated request of a transfer': [
        handedOver,
        tells(s2, s1, transfer(2)),
        sends(s1, s2, vote(2, true)),
      ],
    },
    {
      'a transfer that no leader has asked for': [timeout(s2), sends(s2, s1, transfer(1))],
      'a transfer of an earlier term': [handedOver, timeout(s2), sends(s2, s1, transfer(3))],
    },
  );

  it('may have replies without an index in separate files', () => {
    const files = withoutIndex
      .flat()
      .sort((one, other) => one.process.localeCompare(other.process));
    expect(follow(raft, files, {}, true)).toEqual(passed);
  });

  it('may have them from two leaders, in separate files', () => {
    const second = (entries: readonly object[], leaderCommit = 0) => ({
      ...append(0),
      term: 2,
      entries,
      leaderCommit,
    });
    const done = tells(s2, s3, reply(true, { term: 2 }));
    const log = [
      [wins(1), tells(s1, s2, append(0)), tells(s2, s1, reply(true))],
      [
        rival,
        tells(s3, s2, ask(2)),
        tells(s2, s3, vote(2, true)),
        tells(s3, s2, second([])),
        sends(s3, s2, second([{ term: 2, command: a }])),
        done,
      ],
      [
        tells(s1, s2, append(0, [b])),
        arrives(s3, s2, second([{ term: 2, command: a }])),
        done,
        sends(s3, s2, second([], 1)),
      ],
    ].flat(2);
    const files = log.sort((one, other) => other.process.localeCompare(one.process));
    expect(follow(raft, files, {}, true)).toEqual(passed);
  });

  it('has a trace, also with messages that the chart would not send', () => {
    const { steps } = traceOfLog(modelForLogs(raft), committed, ['observed']);
    expect(steps.at(-1)?.state.processes[0]?.context.commitIndex).toBe(2);
  });

  it('has its unknown and missing fields listed', () => {
    const follower = new LogFollower(modelForLogs(raft), { unlogged: ['stimulus', 'observed'] });
    const log = [
      wins(1),
      tells(s1, s2, { ...append(0), entries: [{ term: 1, value: a }] }),
      sends(s2, s1, reply(true, { matchIndex: 9 })),
    ];
    for (const event of log.flat()) follower.take(event);
    expect(follower.uncheckedFields).toEqual({
      ignored: ['appendEntries.entries.value', 'appended.matchIndex'],
      assumed: ['appendEntries.entries.command', 'appended.index'],
    });
  });

  it('has rules that a check never sees', () => {
    expect(modelOf(raft).processes[0]).not.toHaveProperty('logRules');
  });

  it('is not followed with rules for an unknown role', () => {
    expect(() => follow({ ...raft, logs: { roles: { sever: {} } } }, [])).toThrow('FL108');
  });
});

describe('A log of Paxos', () => {
  const p1 = 'proposer1';
  const p2 = 'proposer2';
  const a1 = 'acceptor1';
  const a2 = 'acceptor2';
  const a3 = 'acceptor3';
  const prepare = (ballot: number) => ({ type: 'prepare', ballot });
  const promise = (ballot: number, accepted: object | null = null) => ({
    type: 'promise',
    ballot,
    accepted,
  });
  const accept = (ballot: number, value: unknown) => ({ type: 'accept', ballot, value });
  const asks = (id: string, acceptor: string, ballot: number, accepted?: object) =>
    [tells(id, acceptor, prepare(ballot)), tells(acceptor, id, promise(ballot, accepted))].flat();
  const x = { key: 'x' };
  const first = { ballot: 10, value: x };
  const accepted = { type: 'accepted', ...first };
  const promised = [gets(p1, { type: 'propose' }), asks(p1, a1, 10), asks(p1, a2, 10)].flat();
  const votes = (id: string) =>
    [tells(p1, id, accept(10, x)), tells(id, 'learner1', accepted)].flat();
  const overtaken = [promised, votes(a3), asks(p2, a1, 701), asks(p2, a3, 701, first)].flat();

  judges(
    paxos,
    {},
    {
      'another majority in phase 2': [
        promised,
        votes(a2),
        votes(a3),
        tells('learner1', p1, { type: 'chosen', value: x }),
      ],
      'an adopted value': [overtaken, tells(p2, a1, accept(701, x))],
      'more promises than a majority': [
        promised,
        votes(a3),
        asks(p2, a1, 11),
        asks(p2, a2, 11),
        asks(p2, a3, 11, first),
        tells(p2, a1, accept(11, x)),
      ],
      'repeated messages': [
        promised,
        asks(p1, a1, 10),
        votes(a1),
        votes(a1),
        tells(a1, p1, accepted),
      ],
      rejections: [
        overtaken,
        tells(p1, a1, accept(10, x)),
        tells(a1, p1, { type: 'reject', ballot: 10, promised: 701 }),
        tells(p1, a1, prepare(20)),
        tells(a1, p1, { type: 'nack', ballot: 701 }),
      ],
      'a learner that restarts and asks': [
        promised,
        votes(a1),
        starts('learner1'),
        tells('learner1', a1, { type: 'query' }),
        tells(a1, 'learner1', accepted),
      ],
      'a promise that is repeated without a request': [promised, tells(a1, p1, promise(10))],
      'the same promise after a vote': [promised, votes(a1), asks(p1, a1, 10)],
      'an ignored request': [promised, tells(p2, a1, prepare(11)), votes(a1)],
    },
    {
      'a value that is not adopted': [overtaken, sends(p2, a1, accept(701, 'v2'))],
      'one promise to two proposers': [
        promised,
        tells(p2, a1, prepare(10)),
        sends(a1, p2, promise(10)),
      ],
      'a promise that a crash erases': [
        promised,
        starts(a1),
        tells(p2, a1, prepare(10)),
        sends(a1, p2, promise(10)),
      ],
      'two values in a ballot': [promised, votes(a1), sends(p1, a2, accept(10, 'v1'))],
      'a proposal after two promises of one acceptor': [
        asks(p1, a1, 1),
        asks(p1, a1, 1),
        sends(p1, a1, accept(1, 'v1')),
      ],
      'a proposal with the promises of an old ballot': [
        promised,
        sends(p1, a1, prepare(12)),
        sends(p1, a1, accept(12, x)),
      ],
      'a broken promise': [
        overtaken,
        tells(p1, a1, accept(10, x)),
        sends(a1, 'learner1', accepted),
      ],
      'a promise that hides a vote': [
        promised,
        votes(a1),
        tells(p2, a1, prepare(11)),
        sends(a1, p2, promise(11)),
      ],
      'a ballot that is used again after a crash': [
        promised,
        starts(p1),
        sends(p1, a1, prepare(10)),
      ],
      'a rejection without cause': [
        tells(p1, a1, prepare(1)),
        sends(a1, p1, { type: 'reject', ballot: 1 }),
      ],
      'a value that is learned too early': [
        promised,
        votes(a1),
        sends('learner1', p1, { type: 'chosen', value: x }),
      ],
    },
  );

  it('violates agreement with any values, if two proposers share a ballot', () => {
    const second = [a1, a2].flatMap((id) => [
      ...tells(p2, id, accept(10, 'y')),
      ...sends(id, p2, { ...accepted, value: 'y' }),
    ]);
    const log = [
      promised,
      starts(a1),
      asks(p2, a1, 10),
      asks(p2, a3, 10),
      votes(a1),
      votes(a2),
      second,
    ];
    const amnesic = { parameters: { crashes: 1, amnesias: 1 } };
    expect(new Set(follow(paxos, log.flat(), amnesic).violated)).toEqual(
      new Set(['safeProposals', 'agreement']),
    );
  });
});

describe.each(['nothing', 'abort', 'commit'])(
  'A log of two-phase commit that presumes %s',
  (presumes) => {
    const c = 'coordinator';
    const p1 = 'participant1';
    const p2 = 'participant2';
    const says = (from: string, to: string, type: string) => tells(from, to, { type });
    const tries = (from: string, to: string, type: string) => sends(from, to, { type });
    const begun = gets(c, { type: 'begin' });
    const yes = (id: string) =>
      [says(c, id, 'prepare'), gets(id, { type: 'chooseYes' }), says(id, c, 'yes')].flat();
    const agreed = [begun, yes(p1), yes(p2)].flat();
    const refused = [
      begun,
      yes(p1),
      says(c, p2, 'prepare'),
      gets(p2, { type: 'chooseNo' }),
      says(p2, c, 'no'),
    ].flat();

    judges(
      twoPhaseCommit,
      { parameters: { participants: 2, presumes } },
      {
        'repeated decisions and acknowledgments': [
          agreed,
          tries(c, p1, 'commit'),
          says(c, p1, 'commit'),
          says(p1, c, 'ack'),
          says(p1, c, 'ack'),
          says(c, p2, 'commit'),
        ],
        'repeated requests and votes': [begun, yes(p1), says(c, p1, 'prepare'), says(p1, c, 'yes')],
        'a no of an aborted participant': [
          fires(p1, 'prepareTimeout'),
          begun,
          says(c, p1, 'prepare'),
          says(p1, c, 'no'),
        ],
        'a no after a restart': [begun, starts(p1), says(c, p1, 'prepare'), says(p1, c, 'no')],
        'an abort only to those that voted yes': [
          refused,
          says(c, p1, 'abort'),
          says(p1, c, 'ack'),
        ],
        'a crash before the decision is stored': [
          agreed,
          says(c, p1, 'commit'),
          starts(p1),
          tries(p1, c, 'decisionRequest'),
        ],
        'more fields, and no stimuli': [
          tells(c, p1, { type: 'prepare', id: 1 }),
          tells(p1, c, { type: 'yes', id: 1 }),
        ],
        'a coordinator that votes no': [agreed, says(c, p1, 'abort')],
        'a question to a peer': [refused, says(p1, p2, 'decisionRequest'), says(p2, p1, 'abort')],
      },
      {
        'a commit after a no': [refused, tries(c, p1, 'commit')],
        'a commit before the last vote': [
          begun,
          yes(p1),
          says(p1, c, 'yes'),
          tries(c, p1, 'commit'),
        ],
        'an abort after a commit': [agreed, tries(c, p1, 'commit'), tries(c, p2, 'abort')],
        'a commit after an abort': [agreed, tries(c, p1, 'abort'), tries(c, p2, 'commit')],
        'a no after a yes': [agreed, says(c, p1, 'commit'), tries(p1, c, 'no')],
        'a commit without votes, if receipts are unlogged': [
          tries(c, p1, 'prepare'),
          tries(c, p2, 'prepare'),
          tries(c, p1, 'commit'),
        ],
        'a yes after a no': [refused, tries(p2, c, 'yes')],
        'an acknowledgment before the decision': [agreed, tries(p1, c, 'ack')],
        'a decision of an uncertain participant': [agreed, tries(p1, p2, 'commit')],
      },
    );
  },
);
