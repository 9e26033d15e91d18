import { boolean, choice, integer, type ValuesOf } from '#faultline';

/** The options of Raft, its faults, and the bounds of a search. */
export const parameters = {
  servers: integer({ min: 1, max: 5, default: 3, says: 'how many servers' }),
  members: integer({
    min: 0,
    max: 5,
    says: 'how many servers are members at first; 0 means all',
    group: 'Membership changes',
  }),
  candidates: integer({ min: 1, max: 5, default: 3, says: 'how many servers start elections' }),
  terms: integer({ min: 1, max: 6, default: 2, says: 'the highest term explored' }),
  entries: integer({ min: 0, max: 4, default: 1, says: 'the maximum length of a log' }),
  stale: boolean({ says: 'whether servers reply to requests of old terms' }),
  prevote: boolean({
    says: 'whether servers request pre-votes before an election',
    group: 'Pre-votes',
  }),
  once: boolean({ says: 'whether each message is received at most once and may be lost' }),
  changes: boolean({
    says: 'whether servers are added and removed, one at a time',
    group: 'Membership changes',
  }),
  joint: boolean({
    says: 'whether any number of members can be replaced at once, by joint consensus',
    group: 'Membership changes',
  }),
  compacts: boolean({
    says: 'whether servers replace applied entries with a snapshot',
    group: 'Snapshots',
  }),
  reads: integer({
    min: 0,
    max: 3,
    says: 'how many reads a leader gets in a term',
    group: 'Reads and clients',
  }),
  clients: boolean({
    says: 'whether clients get a reply when their command is committed',
    group: 'Reads and clients',
  }),
  fsyncs: choice(['at-once', 'before-sending', 'while-sending'], {
    says: "when a leader's entries reach its disk",
    group: 'Fsync',
  }),
  crashes: integer({ min: 0, max: 3, says: 'how many crashes in total' }),
  amnesias: integer({ min: 0, max: 2, says: 'how many restarts lose the data on stable storage' }),
  noop: boolean({ says: 'whether a new leader appends an empty entry', group: 'Leadership' }),
  checkQuorum: boolean({
    says: 'whether a leader steps down when no majority replies',
    group: 'Leadership',
  }),
  transfers: boolean({
    says: 'whether a leader can hand over to another server',
    group: 'Leadership',
  }),
  leases: boolean({
    says: 'whether a leader with a lease answers reads alone; includes noop',
    group: 'Leases',
  }),
  timed: boolean({
    says: 'whether timers fire when they are due, and messages arrive in time',
    group: 'Timing',
  }),
  latency: integer({
    min: 0,
    max: 1,
    says: 'with timed: how many ticks a message may take',
    group: 'Timing',
  }),
  restarts: boolean({ default: true, says: 'whether a crashed server can restart' }),
  isolations: integer({
    min: 0,
    max: 2,
    says: 'how often a server is cut off from the others',
    group: 'Timing',
  }),
  prunes: boolean({
    says: 'whether the search drops obsolete messages, as it does with five servers',
  }),
  rules: choice(['current', 'earlier'], {
    says: 'earlier, for old traces: non-members start elections, and pre-votes are requested twice',
    legacy: 'earlier',
    group: 'Earlier rules',
  }),
};

/** The values of the parameters. */
export type Given = ValuesOf<typeof parameters>;

/** Whether leaders append a no-op. Without one, a lease could seem safe only because no successor has room to commit. */
export function hasNoop({ noop, leases }: Given): boolean {
  return noop || leases;
}

/** How many reads of a term need a confirmation. A lease begins with such a read. */
export function readsMax({ reads, leases }: Given): number {
  return Math.max(reads, leases ? 1 : 0);
}

/** The named models. Each mutation is caught in one of them. */
export const sizes = {
  tiny: { candidates: 2, terms: 1 },
  deposing: { candidates: 2 },
  small: { candidates: 2, crashes: 1 },
  medium: { candidates: 2, terms: 3 },
  prevote: { candidates: 2, entries: 0, prevote: true },
  live: { candidates: 1, terms: 1, once: true },
  stale: { candidates: 2, stale: true },
  compacting: { candidates: 2, compacts: true },
  reading: { candidates: 2, reads: 1 },
  changing: { members: 2, candidates: 3, entries: 2, changes: true },
  joint: { candidates: 2, joint: true },
  amnesic: { candidates: 2, terms: 1, crashes: 1, amnesias: 1 },
  answering: { candidates: 2, entries: 2, clients: true },
  fsyncing: { candidates: 2, fsyncs: 'while-sending', crashes: 1 },
  large: { candidates: 2, terms: 3, crashes: 1 },
  five: { servers: 5, candidates: 2 },
  'figure-8': { candidates: 2, terms: 4, prunes: true },
  four: { servers: 4, candidates: 2, terms: 3, changes: true, prunes: true },
  'reading-deposed': { candidates: 2, entries: 2, reads: 1, prunes: true },
  'fsyncing-first': { candidates: 1, terms: 1, fsyncs: 'before-sending', crashes: 1 },
  'compacting-crash': {
    candidates: 1,
    terms: 1,
    entries: 2,
    compacts: true,
    crashes: 1,
    prunes: true,
  },
  'compacting-live': {
    servers: 2,
    candidates: 1,
    terms: 1,
    entries: 2,
    once: true,
    compacts: true,
  },
  'compacting-changes': {
    members: 2,
    candidates: 2,
    entries: 2,
    changes: true,
    compacts: true,
    prunes: true,
  },
  'compacting-joint': { members: 1, candidates: 2, joint: true, compacts: true, prunes: true },
  'prevote-logs': { candidates: 2, prevote: true },
  'prevote-crash': { servers: 2, candidates: 2, prevote: true, crashes: 1 },
  recovering: {
    terms: 6,
    entries: 0,
    noop: true,
    timed: true,
    latency: 1,
    crashes: 1,
    restarts: false,
  },
  restarting: { servers: 2, terms: 4, noop: true, timed: true, crashes: 1 },
  rejoining: {
    candidates: 1,
    terms: 4,
    entries: 0,
    prevote: true,
    timed: true,
    crashes: 1,
    restarts: false,
    isolations: 1,
  },
  isolated: {
    candidates: 1,
    terms: 3,
    entries: 0,
    prevote: true,
    checkQuorum: true,
    timed: true,
    isolations: 1,
  },
  transferring: {
    servers: 2,
    terms: 3,
    entries: 0,
    prevote: true,
    checkQuorum: true,
    transfers: true,
    timed: true,
    crashes: 1,
    restarts: false,
    isolations: 1,
  },
  leasing: { candidates: 2, entries: 0, noop: true, leases: true, transfers: true },
  full: { candidates: 3, terms: 3, entries: 2, prunes: true },
} satisfies Record<string, Partial<Given>>;

/** What each size is for. */
export const sizeDescriptions = {
  tiny: 'one election',
  deposing: 'a second election deposes the leader',
  small: 'two elections and a crash',
  medium: 'three elections',
  prevote: 'servers ask for pre-votes before an election',
  live: 'one candidate, and each message arrives at most once',
  stale: 'servers reply to requests of old terms',
  compacting: 'snapshots replace applied entries',
  reading: 'a leader answers reads',
  changing: 'servers join and leave, one at a time',
  joint: 'joint consensus replaces several members at once',
  amnesic: 'a server restarts with an empty disk',
  answering: 'clients get replies to their commands',
  fsyncing: 'a leader sends entries before they reach its disk',
  large: 'three elections and a crash',
  five: 'five servers',
  'figure-8': 'four elections, as figure 8 of the paper needs',
  four: 'four servers, whose leaders must commit an entry before a change',
  'reading-deposed': 'a deposed leader reads while its successor commits',
  'fsyncing-first': 'a leader sends entries only after they reach its disk',
  'compacting-crash': 'snapshots, a longer log and a crash',
  'compacting-live': 'entries follow a snapshot, and messages are lost',
  'compacting-changes': 'snapshots while servers join and leave',
  'compacting-joint': 'snapshots with joint consensus',
  'prevote-logs': 'pre-votes between servers whose logs differ',
  'prevote-crash': 'pre-votes after a leader has restarted',
  recovering: 'votes split, any server crashes, and a new leader commits',
  restarting: 'a no-op commits the command of an earlier term',
  rejoining: 'pre-votes need a server that has missed a term',
  isolated: 'a leader that is cut off steps down',
  transferring: 'a transfer whose target can fail, with pre-votes and check-quorum',
  leasing: 'lease reads and transfers, with any delay of messages',
  full: '3 servers that all start elections, 3 terms, 2 entries, and any loss or duplication of messages',
} satisfies Record<keyof typeof sizes, string>;
