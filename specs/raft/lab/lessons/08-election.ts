import { lesson, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';

/** server1 leads term 1, and doesn't know that server2 leads term 2. */
const twoLeaders = [
  'timeout electionTimeout at server1',
  'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
  'deliver vote(term=1, voteGranted=true) server2 → server1',
  'timeout electionTimeout at server2',
  'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server3',
  'deliver vote(term=2, voteGranted=true) server3 → server2',
];
const commandsForBoth = [
  ...twoLeaders,
  'stimulus clientRequest(command=v1) at server1',
  'stimulus clientRequest(command=v2) at server2',
];

const staleEntry = { message: 'appendEntries*v1* server1 → server3', reason: 'term 1 < 2' };

/** Both candidates of term 1 ask server3, and server1 gets its vote. */
const firstVote = [
  'timeout electionTimeout at server1',
  'timeout electionTimeout at server2',
  'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server3',
  'deliver vote(term=1, voteGranted=true) server3 → server1',
];
const secondRequest = { message: 'requestVote* server2 → server3', reason: 'voted for server1' };
/** server2 gets server3's vote, too. */
const secondVote = [
  'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server2 → server3',
  'deliver vote(term=1, voteGranted=true) server3 → server2',
];

/** In a small picture, the crown, the hue and the log say enough. */
const plain = { badge: undefined, bar: undefined };
const closeUp = { server1: plain, server2: plain };

/** How a leader is elected, what a split vote is, and why a stale leader does no harm. */
export const election = lesson<typeof roles>({
  id: 'two-candidates',
  number: 8,
  title: 'Two candidates, no leader',
  about:
    'Elect a leader, split the vote, create two leaders at once, and find out when that is a problem.',
  outcome: 'explain how Raft elects a leader, and why two leaders at once do no harm',
  panes: ['network', 'actions'],
  size: 'deposing',
  stages: [
    {
      kind: 'do',
      say: 'One server leads and decides what the others store. When a server times out, it starts an election for the next term. Make server1 the leader of term 1.',
      goal: ({ view }) => leadsTerm(view, 1),
      formerGoal: ({ view }) => view.process('server1').matches('leader'),
      hints: [
        'Let server1 time out. It becomes a candidate, votes for itself, and asks the others for their votes.',
        'It needs 2 of 3 votes. Deliver its request to a server that has not voted yet, and then the vote that comes back.',
      ],
      because: "Two of three votes are a majority, so server1 didn't have to wait for the third.",
      solution: [
        'timeout electionTimeout at server1',
        'deliver requestVote(term=1, lastLogIndex=0, lastLogTerm=0) server1 → server2',
        'deliver vote(term=1, voteGranted=true) server2 → server1',
      ],
    },
    {
      kind: 'do',
      say: 'Now split the vote: create two candidates in term 1.',
      afresh: true,
      goal: ({ view }) => candidatesIn(view, 1) === 2,
      hints: [
        'server2 has to start its election before it hears from server1.',
        'Let both server1 and server2 time out.',
      ],
      because:
        "Each candidate has voted for itself, and has no vote left for its rival. To win term 1, a candidate needs the remaining server's vote.",
      solution: ['timeout electionTimeout at server1', 'timeout electionTimeout at server2'],
    },
    {
      kind: 'ask',
      say: 'server1 and server2 have both asked server3 for its vote in term 1. Can server3 vote for both candidates?',
      keeps: ['requestVote* → server3'],
      choices: ['Yes', 'No: a server has one vote per term', 'Yes, if it crashes in between'],
      answer: 1,
      refutations: {
        0: {
          says: "Here, server3 has voted for server1, so it ignores server2's request.",
          steps: firstVote.slice(0, -1),
          ignored: secondRequest,
        },
        2: {
          says: "Here, server3 voted for server1, crashed and restarted. Its vote is on disk, so it still ignores server2's request.",
          size: 'small',
          steps: [...firstVote.slice(0, -1), 'crash server3', 'restart server3'],
          ignored: secondRequest,
        },
      },
      because:
        "A server writes its vote to disk before it replies, so it still knows the vote after a crash. If it didn't, there could be two leaders in one term.",
      claims: [
        {
          property: 'electionSafety',
          verdict: 'violated',
          steps: 8,
          size: 'small',
          mutation: 'vote-not-persisted',
        },
      ],
    },
    {
      kind: 'do',
      say: 'If server3 is too slow to vote, no leader is elected in term 1. Make server1 the leader of term 2.',
      keeps: ['requestVote* → server3'],
      goal: ({ view }) => leadsTerm(view, 2),
      hints: [
        "A candidate that doesn't win starts a new election in the next term when it times out.",
        'In the new term, every server has a new vote. Ask server3 for its vote in term 2.',
      ],
      because:
        'In practice, election timeouts are random, so usually one server is first and the vote is not split again.',
      solution: [
        'timeout electionTimeout at server1',
        'deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server1 → server3',
        'deliver vote(term=2, voteGranted=true) server3 → server1',
      ],
    },
    {
      kind: 'do',
      say: "A leader doesn't notice when it is replaced. Create two leaders at once, in different terms.",
      afresh: true,
      goal: ({ view }) =>
        view.all('server').filter((server) => server.matches('leader')).length === 2,
      hints: [
        "Make server1 the leader of term 1, with server2's vote.",
        "Then let server2 time out and get server3's vote. Deliver no message of term 2 to server1.",
      ],
      because:
        'The leader of the older term is stale: it has been replaced, and will notice it when it receives a message of the newer term.',
      solution: twoLeaders,
    },
    {
      kind: 'ask',
      say: 'A client sends a command to each leader. Two leaders, in terms 1 and 2: who can get a majority?',
      start: twoLeaders,
      choices: ['The leader of term 2', 'The leader of term 1', 'Both'],
      answer: 0,
      formerAnswers: ['Only server2'],
      refutations: {
        2: {
          says: 'Here, each leader has a command. server2 and server3 are in term 2, so they ignore what server1 sends in term 1.',
          steps: commandsForBoth,
          ignored: staleEntry,
        },
        1: {
          says: 'Here, server1 has received its command. But server2 and server3 are in term 2, so they ignore what server1 sends in term 1.',
          steps: commandsForBoth.slice(0, -1),
          ignored: staleEntry,
        },
      },
      because:
        "A majority has moved on to term 2 and ignores older terms. So a stale leader can change nothing. Raft doesn't guarantee one leader at a time: it guarantees at most one leader per term.",
    },
    {
      kind: 'foresee',
      panes: ['charts'],
      say: "server1 still leads term 1 when server2's request for votes arrives. Which state is server1 in after it hears of term 2?",
      process: 'server1',
      then: ['deliver requestVote(term=2, lastLogIndex=0, lastLogTerm=0) server2 → server1'],
      answer: 'follower',
      because:
        'A server that receives a newer term adopts it and becomes a follower, even if it was the leader. Only a timeout makes it a candidate. Now there is only one leader, and server1 has done no harm.',
    },
    {
      kind: 'do',
      aim: 'break',
      say: 'This version has a bug: a server votes for every candidate. Create two leaders in the same term.',
      mutate: 'vote-twice',
      goal: violates('electionSafety'),
      hints: [
        'First, create two candidates in term 1.',
        'Then one server can vote for both: server3, or each candidate for the other.',
      ],
      endsBadly: true,
      because:
        'Two leaders of one term can write different commands to the same place. So all of Raft relies on this rule: one vote per term.',
      claims: [
        { property: 'electionSafety', verdict: 'violated', mutation: 'vote-twice', steps: 6 },
      ],
      solution: [...firstVote, ...secondVote],
      comparison: {
        title: 'A server has voted twice',
        property: 'logMatching',
        shows: ['server1', 'server2'],
        endings: [
          {
            title: 'If server1 and server2 lead',
            says: 'The logs disagree',
            looks: closeUp,
            steps: [
              ...firstVote,
              ...secondVote,
              'stimulus clientRequest(command=v1) at server1',
              'stimulus clientRequest(command=v2) at server2',
            ],
          },
          {
            title: 'With one vote per term',
            says: 'One leader, one log',
            looks: closeUp,
            mutate: null,
            steps: [
              ...firstVote,
              'stimulus clientRequest(command=v1) at server1',
              'deliver appendEntries*v1* server1 → server2',
            ],
          },
        ],
      },
    },
  ],
});

function leadsTerm(view: ViewOf<typeof roles>, term: number): boolean {
  const server1 = view.process('server1');
  return server1.matches('leader') && server1.context.currentTerm === term;
}

function candidatesIn(view: ViewOf<typeof roles>, term: number): number {
  return view
    .all('server')
    .filter((server) => server.matches('candidate') && server.context.currentTerm === term).length;
}
