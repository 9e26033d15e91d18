import { FaultlineError } from '../../base/errors.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';

/**
 * A variable of the decision diagrams: a part of the state, such as one process or one channel. The
 * nodes for one variable form one *level* of a diagram.
 */
export interface Variable {
  /** The position of the variable in the diagrams, counting from 0 at the top. */
  readonly level: number;
  /** A `queue` is a fifo channel. A `bag` holds the messages from one sender in an inbox. */
  readonly kind: 'process' | 'environment' | 'monitor' | 'queue' | 'bag';
  /**
   * The index in the system's state array at which this variable is stored. The messages from one
   * sender (a `bag`) are stored with their receiver.
   */
  readonly slot: number;
  /**
   * For a variable that holds messages (a `queue` or a `bag`), the index of the sending process.
   * `to` is that of the receiver. Both are -1 for other variables.
   */
  readonly from: number;
  readonly to: number;
}

type Unordered = Omit<Variable, 'level'>;

/**
 * Puts variables into another order. The order changes the size of diagrams, but never a result.
 */
export type Reorder = <Item>(variables: readonly Item[]) => readonly Item[];

/**
 * Chooses the variables of the diagrams and their order, from the top. Channels get variables
 * according to the messages that have been sent so far.
 *
 * @param isSplit - Whether each inbox gets one variable per sender. Otherwise, they stay in the
 *   variables of their processes.
 * @throws FaultlineError `FL403` if there are too many variables.
 */
export function variablesOf(
  slots: StateSlots,
  isSplit: boolean,
  reorder: Reorder = (variables) => variables,
): readonly Variable[] {
  // Finds the pairs of processes without a fifo channel. For all other pairs, `channelsBetween`
  // creates the channels.
  const unordered = likelyPairs(slots).filter(
    (pair) => slots.channelsBetween(...pair).length === 0,
  );
  const bags = isSplit ? unordered : [];
  const channels = [
    ...slots.channels.map(({ slot, from, to }): Unordered => ({ kind: 'queue', slot, from, to })),
    ...bags.map(([from, to]): Unordered => ({ kind: 'bag', slot: to, from, to })),
  ];
  if (slots.processes.length + channels.length > levelsMax) {
    throw tooManyVariables(slots.processes.length, channels.length);
  }
  return reorder(ordered(slots, channels)).map((variable, level) => ({ ...variable, level }));
}

/**
 * The most variables that a diagram may have. Its operations recurse once for each variable, and
 * Node's call stack has room for about this many.
 */
const levelsMax = 1000;

/**
 * The processes of all but the largest roles, such as a coordinator, count as *hubs*, which go to
 * one end of the order of variables. In a role with at least this many processes, only those that
 * talk to many others count as hubs.
 */
const largeGroupMin = 4;

/**
 * A process counts as talking to few others if the model has at least this many processes for each
 * one that it talks to.
 */
const processesPerPeerMin = 4;

/**
 * A process is untypical of its role if it talks to over this many times as many processes as the
 * median process of the role.
 */
const outlierFactor = 2;

/** The error for a model whose diagrams are too deep for the call stack. */
export function tooManyVariables(processCount: number, pairCount: number): FaultlineError {
  return new FaultlineError(
    'FL403',
    `The model is too large for a symbolic search, which the call stack limits to at most ${levelsMax} variables. The search needs one for each of ${processCount} processes, and one for each of ${pairCount} pairs that send messages.`,
    'use fewer processes, or leave out symbolic.',
  );
}

/**
 * The pairs of a sender and a receiver that probably communicate. Each pair gets a diagram
 * variable, and a missing one makes the search start again. So if at least half of the pairs of two
 * roles have communicated, all of them are included.
 */
function likelyPairs({ model, messageTable }: StateSlots): readonly (readonly [number, number])[] {
  const { processes } = model;
  const known = new Set(messageTable.messages.map(({ from, to }) => `${from} ${to}`));
  const isKnown = ([from, to]: readonly [number, number]) => known.has(`${from} ${to}`);
  const byRoles = new Map<string, (readonly [number, number])[]>();
  for (const [from, sender] of processes.entries()) {
    for (const [to, receiver] of processes.entries()) {
      const roles = JSON.stringify(from === to ? [sender.role] : [sender.role, receiver.role]);
      byRoles.getOrInsertComputed(roles, () => []).push([from, to]);
    }
  }
  return [...byRoles.values()]
    .flatMap((pairs) => {
      const talking = pairs.filter(isKnown);
      return 2 * talking.length >= pairs.length ? pairs : talking;
    })
    .sort(([from, to], [otherFrom, otherTo]) => from - otherFrom || to - otherTo);
}

/**
 * Orders the variables. Diagrams stay small if variables that depend on each other are close. So
 * both channels between two processes lie next to the process whose role has more processes, such
 * as a participant. The *hubs* that these processes talk to, such as a coordinator, lie at the top
 * or the bottom. Among the other processes, those that talk to each other are neighbors.
 */
function ordered(slots: StateSlots, channels: readonly Unordered[]): readonly Unordered[] {
  const { processes, monitors, protocol } = slots.model;
  const ofSlot = (kind: Variable['kind'], slot: number) => ({ kind, slot, from: -1, to: -1 });
  const peers = peersOf(slots);
  const sizes = groupSizes(slots, peers);
  const homeOf = ({ from, to }: Unordered) => (sizes[to]! > sizes[from]! ? to : from);
  // A process of a large role that talks to few others isn't a hub like a coordinator. An example
  // is one of many primaries, each with its own backups.
  const isLocal = (process: number) =>
    sizes[process]! >= largeGroupMin &&
    processesPerPeerMin * peers[process]!.size <= processes.length;
  const isHub = (process: number) => sizes[process]! < Math.max(...sizes) && !isLocal(process);
  // Measured: with monitors and hubs (such as coordinators) at the top of the diagram, Paxos makes
  // 13 times fewer nodes, but Redlock takes over 5 times longer.
  const isObserved = monitors.length > 0 && protocol.constraint === undefined;
  // The variable of a coordinator that collects votes has exponentially many values. At the bottom
  // of the diagram, each union would copy them.
  const areHubsOnTop = isObserved || [...processes.keys()].filter(isHub).length === 1;
  const withChannels = (process: number) => {
    const own = channels
      .filter((channel) => homeOf(channel) === process)
      .sort((one, other) => one.from + one.to - other.from - other.to || one.from - other.from);
    const variable = ofSlot('process', process);
    const isAbove = ({ to }: Unordered) => isObserved || to === process;
    return [...own.filter(isAbove), variable, ...own.filter((channel) => !isAbove(channel))];
  };
  const hubs = [...processes.keys()].filter(isHub).flatMap(withChannels);
  const spokes = [...processes.keys()].filter((one) => !isHub(one));
  const others = withNeighbors(spokes, peers).flatMap(withChannels);
  const observers = monitors.map((_, index) => ofSlot('monitor', slots.monitorSlot(index)));
  return [
    ...(slots.environmentSlot < 0 ? [] : [ofSlot('environment', slots.environmentSlot)]),
    ...(areHubsOnTop ? [...observers, ...hubs, ...others] : [...others, ...hubs, ...observers]),
  ];
}

/** For each process, the indices of the processes with which it has exchanged a message. */
type Peers = readonly ReadonlySet<number>[];

function peersOf({ processes, messageTable }: StateSlots): Peers {
  const peers = processes.map(() => new Set<number>());
  for (const { from, to } of messageTable.messages) {
    peers[from]!.add(to);
    peers[to]!.add(from);
  }
  return peers;
}

/**
 * Orders processes by a depth-first search along their messages, so that processes that talk to
 * each other become neighbors. A chain, a ring or a complete graph keeps its order.
 */
function withNeighbors(processes: readonly number[], peers: Peers): readonly number[] {
  const left = new Set(processes);
  const from = (process: number): readonly number[] => {
    if (!left.delete(process)) return [];
    return [process, ...[...peers[process]!].sort((one, other) => one - other).flatMap(from)];
  };
  return processes.flatMap(from);
}

/**
 * For each process, the number of processes like it, which is usually the size of its role. A
 * process that talks to far more processes than is typical for its role, such as a backup
 * coordinator, gets 1.
 */
function groupSizes({ model: { processes } }: StateSlots, peers: Peers): readonly number[] {
  return processes.map(({ role }, index) => {
    const counts = peers.flatMap(({ size }, other) =>
      processes[other]!.role === role ? size : [],
    );
    const median = counts.sort((one, other) => one - other)[counts.length >> 1]!;
    return peers[index]!.size > outlierFactor * Math.max(1, median) ? 1 : counts.length;
  });
}
