import type { Model } from '../../protocol/model.ts';
import type { LiveMessage } from './live-network.ts';
import type { LiveRun, LiveStep } from './live-run.ts';
import { listCauses } from './shrink.ts';

/**
 * A condition that a failing run needs, and that the code's author may assume never happens, such
 * as message reordering.
 */
export interface BrokenAssumption {
  /** What happens in the run, as a sentence. */
  readonly says: string;
  /** A sentence that tells the user how to rule the condition out. */
  readonly advice: string;
  /**
   * The changes to the model that rule the condition out. Undefined if shrinking has already shown
   * that the failure needs the condition.
   */
  readonly stricter?: Partial<Model>;
}

/** The usual causes of false alarms that occur in a shrunk and recorded run. */
export function listBrokenAssumptions(run: LiveRun): readonly BrokenAssumption[] {
  const steps = listCauses(run);
  return [findEarlyTimer, findLoss, findOvertaking, findHeldMessage, findLostObservation].flatMap(
    (find) => find(run, steps) ?? [],
  );
}

function findEarlyTimer(
  { live }: LiveRun,
  steps: readonly LiveStep[],
): BrokenAssumption | undefined {
  const { time } = live.model;
  const overtaking = steps.findLastIndex(({ overtaken }) => overtaken !== undefined);
  const early = steps.findLastIndex(({ kind, amount }) => kind === 'timeout' && amount === 0);
  const { offer, overtaken, kind } = steps[overtaking] ?? steps[early] ?? {};
  if (offer === undefined) return undefined;
  const stricter = { time: { ...time, timeouts: 'timed', delayMax: 0 } } as const;
  const unit = time.tick === undefined ? 'ms' : 'ticks';
  const advice =
    time.delayMax !== undefined
      ? `Your time.delayMax allows that. Lower it if no message takes ${time.delayMax} ${unit}.`
      : `If your code may assume bounded delays, set time: { timeouts: 'timed', delayMax: 0 }, or the longest delay in ${unit} that it must tolerate.`;
  if (overtaken === undefined) {
    const says = `This run needs one clock to run ahead: in step ${early + 1}, the timer of ${offer.process} fires while the other clocks stand still.`;
    return { says, advice, stricter };
  }
  const { type, from, process } = overtaken;
  const [noun, waiting] =
    from === undefined
      ? ['call', `${process} waits for "${type}"`]
      : ['message', `"${type}" from ${from} to ${process} is in flight`];
  const [subject, event] =
    kind === 'timeout'
      ? ['a timer', `the timer of ${offer.process} fires`]
      : ['the clock', 'time passes'];
  const says = `This run needs ${subject} to overtake a ${noun}: in step ${overtaking + 1}, ${event} while ${waiting}.`;
  return { says, advice, stricter };
}

const adviseConnections = ({ network }: LiveRun) =>
  network.bound.length > 0
    ? "UDP allows that. Only network: { order: 'connections' } rules it out."
    : "If your code runs over TCP or WebSocket, set network: { order: 'connections' } and handle `connected` and `disconnected`.";

function findLoss(run: LiveRun, steps: readonly LiveStep[]): BrokenAssumption | undefined {
  const { live, snapshots } = run;
  if (live.model.network.order === 'connections') return undefined;
  const at = steps.findIndex(({ kind, offer }, index) => {
    const before = snapshots[index]!;
    const after = snapshots[index + 1]!;
    const isDropping = kind === 'partition' && after.inFlight.length < before.inFlight.length;
    return (
      (kind === 'drop' && offer.inCrash === undefined) || isDropping || after.cutOff.length > 0
    );
  });
  if (at < 0) return undefined;
  const says = `This run needs a loss without a reconnect: in step ${at + 1}, a message is lost and neither end notices.`;
  return { says, advice: adviseConnections(run) };
}

/**
 * Finds a message that overtakes an earlier one. This also covers most losses, which shrinking
 * turns into messages that are never delivered.
 */
function findOvertaking(run: LiveRun, steps: readonly LiveStep[]): BrokenAssumption | undefined {
  const { live, snapshots } = run;
  if (live.model.network.order !== 'unordered') return undefined;
  const at = steps.findLastIndex(({ kind, offer }, index) => {
    if (kind !== 'deliver' || (offer as LiveMessage).queue !== undefined) return false;
    const head = snapshots[index]!.inFlight.find(({ channel }) => channel === offer.channel);
    return head?.packet !== offer.packet;
  });
  if (at < 0) return undefined;
  const { type, from, process } = steps[at]!.offer;
  return {
    says: `This run needs a reordering, or a loss without a reconnect: in step ${at + 1}, "${type}" from ${from!} reaches ${process} before an earlier message.`,
    advice: adviseConnections(run),
    stricter: { network: { ...live.model.network, order: 'fifo' } },
  };
}

function findHeldMessage(
  { live, snapshots }: LiveRun,
  steps: readonly LiveStep[],
): BrokenAssumption | undefined {
  const { delayMax = Infinity, tick = 1 } = live.model.time;
  const delays = steps.map(({ kind, offer }, at) =>
    kind === 'deliver' && offer.packet!.kind !== 'notice'
      ? snapshots[at]!.elapsedMs - (offer as LiveMessage).sentMs
      : 0,
  );
  const at = delays.findLastIndex((ms) => ms > delayMax * tick);
  if (at < 0 || !steps.some(({ kind }) => kind === 'heal' || kind === 'restart')) return undefined;
  return {
    says: `In step ${at + 1}, a message arrives after ${delays[at]!} ms: delayMax doesn't count while its receiver is out of reach.`,
    advice: "With network: { order: 'connections' }, a crash or partition discards it instead.",
  };
}

function findLostObservation(_: LiveRun, steps: readonly LiveStep[]): BrokenAssumption | undefined {
  const at = steps.findIndex(({ interrupted }) =>
    interrupted?.all.some((one) => one.kind === 'observe' && !interrupted.done.includes(one)),
  );
  if (at < 0) return undefined;
  return {
    says: `In step ${at + 1}, the crash comes before an observation, so no monitor receives that observation.`,
    advice: 'If a monitor needs the observation, call `observe` before the step writes.',
  };
}
