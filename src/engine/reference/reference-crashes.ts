/**
 * The rules of the reference interpreter for the connections of a server that has crashed: see
 * `server-crashes.ts`.
 */
import type { Model } from '../../protocol/model.ts';
import {
  lossReport,
  lostReplies,
  requestLosses,
  requestOf,
  resendIndex,
  restoreWatches,
  type CrashLoss,
} from '../../protocol/server-crashes.ts';
import { serverTraits } from '../../protocol/server.ts';
import { networkLossReport } from '../../protocol/loss-reports.ts';
import type { EventData } from '../system/action.ts';
import { isClosed, isClosing } from './reference-servers.ts';
import {
  inFlightAfterLoss,
  lostInNetwork,
  newMessage,
  queuedMessageOf,
  queueFor,
  type ActionOnMessage,
} from './reference-network.ts';
import {
  addressed,
  isCut,
  type ReferenceMessage,
  type ReferenceProcess,
  type ReferenceState,
} from './reference-state.ts';
import { suspecting } from './reference-timers.ts';

/** The state after client libraries have reacted to the crash of a process. */
export function withResends(
  model: Model,
  state: ReferenceState,
  { declaration: { id, server }, state: { snapshot } }: ReferenceProcess,
): ReferenceState {
  const resends = server?.connection?.resends;
  if (resends === undefined || model.faults.crash?.restart !== true) return state;
  return resends(snapshot.context as never).reduce(
    (before, { from, ...request }) => withResent(model, before, from, { ...request, to: id }),
    state,
  );
}

/** The ways in which a broken connection could lose a message, whatever the state is. */
export function candidateLosses(
  model: Model,
  { from, to }: ReferenceMessage,
): readonly CrashLoss[] {
  return [from, to].some((id) => serverTraits(model, id)?.connection)
    ? ['lost', 'resent', 'cutOff']
    : [];
}

/** The ways in which a message can be lost now, because a server is down. */
function crashLossesOf(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): readonly CrashLoss[] {
  const { from, to } = queued;
  const isDown = (id: string) =>
    state.processes.some(({ declaration, wake }) => declaration.id === id && wake !== undefined);
  const mayRestart = model.faults.crash?.restart === true;
  const ofSender = serverTraits(model, from)?.connection;
  const queue = queueFor(model, state, queued);
  const messages = queue.map(({ message }) => message);
  if (ofSender === undefined) {
    const ofReceiver = serverTraits(model, to)?.connection;
    if (!ofReceiver || !isDown(to) || isClosing(model, queued)) return [];
    if (!mayRestart && reportOf(model, queued) === undefined) return [];
    const losses = requestLosses(ofReceiver, messages, queue.indexOf(queued));
    return losses.filter((loss) => loss === 'lost' || !isDown(from));
  }
  if (!isDown(from)) return [];
  const isRestored = state.inFlight.some(
    (one) => one.from === to && one.to === from && one.message.type === restoreWatches,
  );
  return lostReplies(ofSender, messages, mayRestart && !isDown(to))
    .filter(({ at, endsWatches }) => queue[at] === queued && !(endsWatches && isRestored))
    .map(({ loss }) => loss);
}

/** The state after a crash or a partition has lost a message. Undefined if it can't. */
export function lostInCrash(
  model: Model,
  state: ReferenceState,
  action: ActionOnMessage,
): ReferenceState | undefined {
  const queued = queuedMessageOf(model, state, action);
  if (queued === undefined) return undefined;
  if (action.inCrash === 'cutOff') return lostInPartition(model, state, queued);
  if (!crashLossesOf(model, state, queued).includes(action.inCrash!)) return undefined;
  const { from, to, message } = queued;
  const rest = { ...state, inFlight: state.inFlight.filter((other) => other !== queued) };
  const isReply = serverTraits(model, from)?.connection !== undefined;
  if (action.inCrash === 'lost') {
    const report = reportOf(model, queued);
    if (isReply) {
      const replace = (one: ReferenceMessage) =>
        one === queued ? { ...one, message: report!.message, key: report!.key } : one;
      const inFlight = report ? state.inFlight.map(replace) : rest.inFlight;
      return suspecting(model, { ...state, inFlight }, to, from);
    }
    const reports = report && !isClosed(model, state, to, from) ? [report] : [];
    const inFlight = [...inFlightAfterLoss(model, state, queued), ...reports];
    return suspecting(model, { ...state, inFlight }, from, to);
  }
  if (isReply) return withResent(model, rest, to, { ...requestOf(message)!, to: from });
  return { ...rest, inFlight: [...rest.inFlight, newMessage(model, from, { ...message, to })] };
}

function lostInPartition(
  model: Model,
  state: ReferenceState,
  queued: ReferenceMessage,
): ReferenceState | undefined {
  const report = networkLossReport(model, addressed(queued));
  if (report === undefined) return undefined;
  const { from: server, to: client } = report;
  if (!isCut(state, client, server) && !isCut(state, server, client)) return undefined;
  return suspecting(model, lostInNetwork(model, state, queued), client, server);
}

/** The message that tells a client that a crash has lost this request or reply, if it gets one. */
function reportOf(
  model: Model,
  { from, to, message }: ReferenceMessage,
): ReferenceMessage | undefined {
  const isReply = serverTraits(model, from)?.connection !== undefined;
  const [server, client] = isReply ? [from, to] : [to, from];
  const report = lossReport(
    serverTraits(model, server)!.connection!,
    model.processes.find(({ id }) => id === client)!,
    isReply ? requestOf(message) : message,
  );
  return report && newMessage(model, server, { ...report });
}

/**
 * The state after inserting a resent request ahead of the requests that its client has sent since.
 */
function withResent(
  model: Model,
  state: ReferenceState,
  client: string,
  request: EventData,
): ReferenceState {
  const resent = newMessage(model, client, request);
  const queue = queueFor(model, state, resent);
  const ahead = queue[resendIndex(queue.map(({ message }) => message)) - 1];
  const at = ahead === undefined ? 0 : state.inFlight.indexOf(ahead) + 1;
  return { ...state, inFlight: state.inFlight.toSpliced(at, 0, resent) };
}
