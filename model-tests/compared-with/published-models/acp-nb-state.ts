/** A participant's vote. */
export type Vote = 'yes' | 'no';
/** The outcome of the transaction. */
export type Decision = 'undecided' | 'commit' | 'abort';
/** A decision sent to one participant. */
export type Sent = 'notsent' | 'commit' | 'abort';

/** A participant. Fields are named as in the source. */
export interface Participant {
  readonly vote: Vote;
  readonly alive: boolean;
  readonly decision: Decision;
  readonly faulty: boolean;
  readonly voteSent: boolean;
  /** The decision forwarded to each participant; at its own index, the decision it has received. */
  readonly forward: readonly Sent[];
}

/** The coordinator. Fields are named as in the source; each list has one item per participant. */
export interface Coordinator {
  readonly request: readonly boolean[];
  readonly vote: readonly (Vote | 'waiting')[];
  readonly broadcast: readonly Sent[];
  readonly decision: Decision;
  readonly alive: boolean;
  readonly faulty: boolean;
}

/** Every variable of ACP_NB.tla. Participants are indices, counted from 0. */
export interface State {
  readonly participants: readonly Participant[];
  readonly coordinator: Coordinator;
}

/** The initial state: no votes are requested yet. */
export function initialState(votes: readonly Vote[]): State {
  const everywhere = <Value>(value: Value) => votes.map(() => value);
  return {
    participants: votes.map((vote) => ({
      vote,
      alive: true,
      decision: 'undecided',
      faulty: false,
      voteSent: false,
      forward: everywhere('notsent'),
    })),
    coordinator: {
      request: everywhere(false),
      vote: everywhere('waiting'),
      broadcast: everywhere('notsent'),
      decision: 'undecided',
      alive: true,
      faulty: false,
    },
  };
}

/** The participant with this index. */
export function participantOf({ participants }: State, index: number): Participant {
  return participants[index] as Participant;
}

/** The state after a participant changes. */
export function withParticipant(state: State, index: number, news: Partial<Participant>): State {
  const participant = { ...participantOf(state, index), ...news };
  return { ...state, participants: replaced(state.participants, index, participant) };
}

/** The state after the coordinator changes. */
export function withCoordinator(state: State, news: Partial<Coordinator>): State {
  return { ...state, coordinator: { ...state.coordinator, ...news } };
}

/** The list with one item replaced. */
export function replaced<Item>(items: readonly Item[], index: number, item: Item): readonly Item[] {
  return items.map((old, at) => (at === index ? item : old));
}
