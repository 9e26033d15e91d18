import type { LoggedProcess, SendVerdict } from '../../protocol/log-rules.ts';
import type { Model } from '../../protocol/model.ts';
import { isObject } from '../../protocol/records.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { networkBetween } from '../../protocol/server.ts';
import { messageKey } from '../../engine/reference/reference-network.ts';
import type {
  Context,
  ReferenceMessage,
  ReferenceProcess,
} from '../../engine/reference/reference-state.ts';
import type { EventData } from '../../engine/system/action.ts';
import type { Explanation, OpenReceipt } from './explanation.ts';

/** The number of most recently received messages that a process can still reply to. */
const receiptsMax = 256;

/**
 * Extends an explanation of the log by a message that the sender's chart hasn't emitted, if its log
 * rules allow the message.
 *
 * @returns If the rules refuse the message, their reason, which may be empty.
 */
export function sendByRules(
  model: Model,
  explanation: Explanation,
  process: ReferenceProcess,
  logged: EventData,
): Explanation | string {
  const { id, logRules: rules } = process.declaration;
  const isAddressed = model.processes.some((other) => other.id === logged.to && other.id !== id);
  if (rules === undefined || !isAddressed || (logged.from ?? id) !== id) return '';
  const now = asRulesSee(process);
  let verdict = rules.sends?.(logged, now) ?? false;
  let answered = explanation;
  for (const receipt of explanation.receipts.get(id) ?? []) {
    if (isAllowed(verdict)) break;
    if (receipt.replies.includes(addressOf(logged))) continue;
    const reply = rules.replies?.(logged, receipt, now) ?? false;
    if (reply !== false) verdict = reply;
    if (isAllowed(reply)) answered = withReply(explanation, id, receipt, logged);
  }
  if (!isAllowed(verdict)) return typeof verdict === 'string' ? verdict : '';
  const rest = withoutUnsent(answered, id, (one) => addressOf(one) === addressOf(logged));
  const understood = typeof verdict === 'object' ? verdict : logged;
  const { ignored, assumed } = explanation.uncheckedFields;
  const given = contentOf(logged);
  const known = contentOf(understood);
  const uncheckedFields = {
    ignored: [...new Set([...ignored, ...extraFields(given, known, logged.type)])],
    assumed: [...new Set([...assumed, ...extraFields(known, given, logged.type)])],
  };
  return withInFlight(model, { ...rest, uncheckedFields }, id, { logged, understood });
}

/**
 * The paths of the fields that `data` has and `other` lacks. The items of a list share the path of
 * the list.
 */
function extraFields(data: unknown, other: unknown, path: string): readonly string[] {
  if (other === undefined) return data === undefined ? [] : [path];
  if (!isObject(data) || !isObject(other)) return [];
  const others = new Map<string, unknown>(Object.entries(other));
  return Object.entries(data).flatMap(([name, value]) =>
    extraFields(value, others.get(name), Array.isArray(data) ? path : `${path}.${name}`),
  );
}

/**
 * Extends an explanation of the log by a logged message that the sender's chart has just emitted.
 * For senders with log rules.
 */
export function sendByChart(
  model: Model,
  explanation: Explanation,
  id: ProcessId,
  logged: EventData,
): Explanation {
  const to = String(logged.to);
  const key = messageKey(id, to, contentOf(logged));
  const sent = explanation.unsent.find((one) => one.key === key);
  const receipt = explanation.receipts.get(id)?.at(-1);
  const answered = receipt ? withReply(explanation, id, receipt, logged) : explanation;
  const next = { ...answered, unsent: explanation.unsent.filter((one) => one !== sent) };
  const isKept = networkBetween(model, { from: id, to }).delivery === 'keeps';
  return isKept ? withInFlight(model, next, id, { logged }) : next;
}

/**
 * Removes from the network the messages that a process's chart has emitted, but that the real
 * process hasn't logged as sent.
 */
export function withoutUnsent(
  explanation: Explanation,
  id: ProcessId,
  isMeant: (message: EventData) => boolean = () => true,
): Explanation {
  const { state, owed, unsent } = explanation;
  const all = owed.get(id) ?? [];
  const left = all.filter((one) => !('to' in one && isMeant(one)));
  if (left.length === all.length) return explanation;
  const gone = unsent.filter(({ from, to, message }) => from === id && isMeant({ ...message, to }));
  return {
    ...explanation,
    state: { ...state, inFlight: state.inFlight.filter((one) => !gone.includes(one)) },
    owed: new Map([...owed, [id, left]]),
    unsent: unsent.filter((one) => !gone.includes(one)),
  };
}

/**
 * Records a received message in an explanation of the log, so that the receiver can reply later.
 */
export function withReceipt(
  explanation: Explanation,
  receiver: ReferenceProcess,
  request: EventData,
): Explanation {
  const { id, logRules } = receiver.declaration;
  if (logRules?.replies === undefined) return explanation;
  const after = explanation.state.processes.find(({ declaration }) => declaration.id === id)!;
  const receipt = { request, before: contextOf(receiver), after: contextOf(after), replies: [] };
  const receipts = [...(explanation.receipts.get(id) ?? []), receipt].slice(-receiptsMax);
  return { ...explanation, receipts: new Map([...explanation.receipts, [id, receipts]]) };
}

/** A process as log rules see it. */
export function asRulesSee(process: ReferenceProcess): LoggedProcess {
  const { snapshot } = process.state;
  return {
    id: process.declaration.id,
    index: process.declaration.index,
    context: contextOf(process),
    matches: (state) => snapshot.matches(state),
    hasTag: (tag) => snapshot.hasTag(tag),
  };
}

/**
 * A copy of logged data in which the objects and lists in opaque fields are JSON texts, so that
 * `===` compares them.
 */
export function withOpaqueTexts<Data>(data: Data, opaque: readonly string[]): Data {
  if (opaque.length === 0 || !isObject(data)) return data;
  if (Array.isArray(data))
    return data.map((item: unknown) => withOpaqueTexts(item, opaque)) as Data;
  const fields = Object.entries(data).map(([name, value]) => {
    const isText = opaque.includes(name) && isObject(value);
    return [name, isText ? JSON.stringify(value, sortKeys) : withOpaqueTexts(value, opaque)];
  });
  return Object.fromEntries(fields) as Data;
}

function sortKeys(_: string, value: unknown): unknown {
  if (!isObject(value) || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
}

/**
 * Puts a logged message in flight. It is keyed by its form in the log, so that the later `received`
 * event matches it, but its content is the form that the chart understands.
 */
function withInFlight(
  model: Model,
  explanation: Explanation,
  from: ProcessId,
  { logged, understood = logged }: { readonly logged: EventData; readonly understood?: EventData },
): Explanation {
  const { state } = explanation;
  const to = String(logged.to);
  const key = messageKey(from, to, contentOf(logged));
  const message = contentOf(understood);
  const sent: ReferenceMessage = { from, to, message, key, due: Infinity, isReceived: false };
  // The oldest messages are forgotten first, so a repeated one moves to the end.
  const isKept = networkBetween(model, sent).delivery === 'keeps';
  const others = isKept ? state.inFlight.filter((one) => one.key !== key) : state.inFlight;
  return { ...explanation, state: { ...state, inFlight: [...others, sent] } };
}

function withReply(
  explanation: Explanation,
  id: ProcessId,
  receipt: OpenReceipt,
  reply: EventData,
): Explanation {
  if (receipt.replies.includes(addressOf(reply))) return explanation;
  const answered = { ...receipt, replies: [...receipt.replies, addressOf(reply)] };
  const receipts = explanation.receipts.get(id)!.map((one) => (one === receipt ? answered : one));
  return { ...explanation, receipts: new Map([...explanation.receipts, [id, receipts]]) };
}

const isAllowed = (verdict: SendVerdict) =>
  verdict === true || (isObject(verdict) && typeof verdict.type === 'string');

const addressOf = ({ type, to }: EventData) => `${type} ${String(to)}`;

const contentOf = ({ to: _to, from: _from, ...content }: EventData): EventData => content;

const contextOf = ({ state }: ReferenceProcess) => state.snapshot.context as Context;
