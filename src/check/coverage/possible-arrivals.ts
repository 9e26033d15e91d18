import { LiveMessages } from '../../engine/system/live-messages.ts';
import { ObsoleteMessages } from '../../engine/system/obsolete-messages.ts';
import { ProcessMoves } from '../../engine/system/process-moves.ts';
import type { Move } from '../../engine/system/move-arena.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { initialStates } from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { ArrivalWhileUp } from './obsolete-condition.ts';

/**
 * `possibleArrivals` gives up on a process with more local states than `localsMax`, or more pairs
 * of a state and a message than `pairsMax`, or if the whole system exceeds `bytesMax`. Reaching
 * these limits takes a few seconds.
 */
const localsMax = 10_000;
const pairsMax = 200_000;
const bytesMax = 2 ** 25;

/**
 * The local states of one process that `possibleArrivals` has found so far, and the messages that
 * have an effect in them.
 */
interface Receiver {
  readonly index: number;
  readonly live: LiveMessages;
  /**
   * For each local state of the process, how many of the known messages have been tried on it so
   * far. -1 until the steps that need no message, such as timeouts, have been tried there.
   */
  readonly tried: Map<number, number>;
}

/**
 * Pairs each local state that a process may reach with each message that it may be sent. Every
 * message that is ever sent may arrive at any time and any number of times, so a longer search
 * finds no other pairs.
 *
 * @returns The arrivals of each process, without `after` and `later`. A process with too many has
 *   no entry. The list is empty if such a process sends messages, or if time passes in ticks.
 *
 * Cost: one local step for each pair.
 * Source: Flanagan & Qadeer, "Thread-Modular Model Checking", 2003.
 */
export function possibleArrivals({
  model,
  merging,
  isTimed,
}: StateSlots): readonly (readonly ArrivalWhileUp[] | undefined)[] {
  if (isTimed) return [];
  const system = new System(model, undefined, merging);
  const { stateSlots } = system;
  const starts = initialStates(system);
  const receivers = model.processes.map((_, index): Receiver => {
    const tried = new Map(starts.map((slots) => [stateSlots.pair(index, slots[index]!).local, -1]));
    return { index, live: new LiveMessages(), tried };
  });
  const { messages } = stateSlots.messageTable;
  const isTooLarge = ({ tried: { size } }: Receiver) =>
    size > localsMax || size * messages.length > pairsMax || system.bytes > bytesMax;
  for (let count = -1; count < messages.length;) {
    count = messages.length;
    for (const receiver of receivers) {
      addLocals(system, receiver, isTooLarge);
      // If a process with too many states sends messages, give up on all processes, since the
      // others may get further messages from it. A process that only listens, such as a learner,
      // doesn't affect them.
      if (isTooLarge(receiver) && messages.some(({ from }) => from === receiver.index)) return [];
    }
  }
  return receivers.map((one) => (isTooLarge(one) ? undefined : arrivalsOf(stateSlots, one)));
}

/**
 * Adds the local states that a process can reach by its own steps, and by receiving any message
 * that is known so far.
 */
function addLocals(
  { stateSlots, moves: { steps } }: System,
  receiver: Receiver,
  isTooLarge: (receiver: Receiver) => boolean,
): void {
  const { index, live, tried } = receiver;
  const { messages } = stateSlots.messageTable;
  const ownMoves = new ProcessMoves(steps);
  const effects = new ObsoleteMessages(stateSlots);
  // The loop also visits the local states that it adds to `tried`.
  for (const [local, count] of tried) {
    if (isTooLarge(receiver)) return;
    const follow = (find: () => readonly Move[]) => {
      for (const { own } of movesOrNone(find)) {
        const next = stateSlots.pair(index, own).local;
        live.addStep(local, next);
        if (!tried.has(next)) tried.set(next, -1);
      }
    };
    if (count < 0) follow(() => ownMoves.moves(index, { local, inbox: 0 }));
    const end = messages.length;
    for (let message = Math.max(count, 0); message < end; message += 1) {
      const { to, key } = messages[message]!;
      if (to !== index || !effects.hasEffect({ process: index, local, message })) continue;
      live.add(local, key);
      const action = steps.actions.message('deliver', message);
      follow(() => steps.deliveries({ index, local, inbox: 0, action }, message, false));
    }
    tried.set(local, end);
  }
}

function arrivalsOf(
  { processes, messageTable }: StateSlots,
  { index, live, tried }: Receiver,
): readonly ArrivalWhileUp[] {
  const messages = messageTable.messages.filter(({ to }) => to === index);
  return [...tried.keys()].flatMap((local) => {
    const {
      alive,
      state: { snapshot },
    } = processes[index]!.local(local);
    return (alive ? messages : []).map(({ event, key }) => {
      const matters = live.has(local, key);
      return { event, snapshot, after: undefined, isSeen: false, matters, later: [] };
    });
  });
}

/**
 * Calls `find`, and returns no moves if the chart throws. A chart may fail on a message that can't
 * really arrive in this state. If the message can arrive, the check reports that error anyway.
 */
function movesOrNone(find: () => readonly Move[]): readonly Move[] {
  try {
    return find();
  } catch (error) {
    if (error instanceof FaultlineError) return [];
    throw error;
  }
}
