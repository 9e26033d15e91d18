import {
  changed,
  lastTerm,
  received,
  sent,
  serverOf,
  type Content,
  type Message,
  type RaftState,
} from './raft-state.ts';

type MessageOf<Type extends Message['type']> = Extract<Message, { readonly type: Type }>;

/**
 * The state after the message at this index is received, or undefined if its receiver cannot handle
 * it.
 */
export function afterReceiving(state: RaftState, place: number): RaftState | undefined {
  const { message, count = 0 } = state.letters[place] ?? {};
  if (message === undefined) return undefined;
  const { term, to } = message;
  const { term: current } = serverOf(state, to);
  // UpdateTerm: the message stays in the network, to be handled in a later step.
  if (term > current) return changed(state, to, { term, role: 'follower', votedFor: null });
  if (count === 0) return undefined;
  switch (message.type) {
    case 'requestVote':
      return afterRequestVote(state, message);
    case 'vote':
      return term === current ? afterVote(state, message) : undefined;
    case 'appendEntries':
      return afterAppendEntries(state, message);
    case 'appended':
      return term === current ? afterAppended(state, message) : undefined;
  }
}

/** HandleRequestVoteRequest. */
function afterRequestVote(state: RaftState, message: MessageOf<'requestVote'>): RaftState {
  const { term, from, to, lastLogTerm, lastLogIndex } = message;
  const { term: current, log, votedFor } = serverOf(state, to);
  const isLonger = lastLogTerm === lastTerm(log) && lastLogIndex >= log.length;
  const isUpToDate = lastLogTerm > lastTerm(log) || isLonger;
  const mayVote = votedFor === null || votedFor === from;
  const isGranted = term === current && isUpToDate && mayVote;
  const next = isGranted ? changed(state, to, { votedFor: from }) : state;
  return answered(next, message, { type: 'vote', isGranted });
}

/** HandleRequestVoteResponse. It counts votes even if the receiver is no longer a candidate. */
function afterVote(state: RaftState, message: MessageOf<'vote'>): RaftState {
  const { from, to, isGranted } = message;
  const votesGranted = [...new Set([...serverOf(state, to).votesGranted, from])].sort();
  const next = isGranted ? changed(state, to, { votesGranted }) : state;
  return received(next, message);
}

/** RejectAppendEntriesRequest and AcceptAppendEntriesRequest. */
function afterAppendEntries(
  state: RaftState,
  message: MessageOf<'appendEntries'>,
): RaftState | undefined {
  const { term, to, previousIndex, previousTerm, entries, commitIndex } = message;
  const { term: current, role, log } = serverOf(state, to);
  const isSame = previousIndex <= log.length && log[previousIndex - 1] === previousTerm;
  const agrees = previousIndex === 0 || isSame;
  if (term < current || (role === 'follower' && !agrees)) {
    return answered(state, message, { type: 'appended', isSuccess: false, matchIndex: 0 });
  }
  if (role === 'leader' || !agrees) return undefined;
  const [entry] = entries;
  const isConflict = entry !== undefined && (log[previousIndex] ?? entry) !== entry;
  const isNext = entry !== undefined && log.length === previousIndex;
  const next = isConflict || isNext ? [...log.slice(0, previousIndex), entry] : log;
  const accepted = changed(state, to, { role: 'follower', commitIndex, log: next });
  const matchIndex = previousIndex + entries.length;
  return answered(accepted, message, { type: 'appended', isSuccess: true, matchIndex });
}

/** HandleAppendEntriesResponse. */
function afterAppended(state: RaftState, message: MessageOf<'appended'>): RaftState {
  const { from, to, isSuccess, matchIndex: match } = message;
  const { nextIndex, matchIndex, awaits: before } = serverOf(state, to);
  const awaits = before.with(from, false);
  const lower = Math.max((nextIndex[from] ?? 1) - 1, 1);
  const changes = isSuccess
    ? {
        awaits,
        nextIndex: nextIndex.with(from, match + 1),
        matchIndex: matchIndex.with(from, match),
      }
    : { awaits, nextIndex: nextIndex.with(from, lower) };
  return received(changed(state, to, changes), message);
}

/** `Reply`. */
function answered(state: RaftState, request: Message, content: Content): RaftState {
  const { from, to } = request;
  const answer = { ...content, term: serverOf(state, to).term, from: to, to: from };
  return sent(received(state, request), answer);
}
