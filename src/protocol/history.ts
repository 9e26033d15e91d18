import { FaultlineError } from '../base/errors.ts';
import { jsonData } from './plain-data.ts';
import { isObject } from './records.ts';

/**
 * An operation of a client on a shared object.
 *
 * Source: Herlihy & Wing 1990, §2.
 */
export interface Operation<Call = unknown, Answer = unknown> {
  /** The request. */
  readonly call: Call;
  /**
   * The response. Missing while the operation is pending. A pending operation may already have
   * taken effect.
   */
  readonly answer?: Answer;
  /**
   * For each other client, how many of its operations had completed when this one was called. Zero
   * if left out.
   */
  readonly after: Readonly<Record<string, number>>;
}

/**
 * The operations of each client, in order. An operation counts as abandoned if it is still pending
 * when its client calls the next one, for example after a crash.
 *
 * Two runs have the same history if every operation follows the same completed operations. This is
 * all that `linearization` needs to know about real time, and it keeps the number of monitor states
 * small.
 */
export type History<Call = unknown, Answer = unknown> = Readonly<
  Record<string, readonly Operation<Call, Answer>[]>
>;

/**
 * The history after a client calls an operation.
 *
 * If the client has a pending operation, it is abandoned: it can still take effect at any time, or
 * never.
 */
export function withCall<Call, Answer>(
  history: History<Call, Answer>,
  client: string,
  call: Call,
): History<Call, Answer> {
  const others = Object.entries(history).filter(([other]) => other !== client);
  const answered = others
    .map(([other, operations]) => [other, answeredOf(operations).length] as const)
    .filter(([, count]) => count > 0);
  const operation = { call, after: Object.fromEntries(answered) };
  return { ...history, [client]: [...(history[client] ?? []), operation] };
}

/**
 * The history after a client receives the response to its pending operation. Unchanged if it
 * receives its last response again.
 *
 * @throws FaultlineError `FL107` for any other response to a client without a pending operation.
 */
export function withAnswer<Call, Answer>(
  history: History<Call, Answer>,
  client: string,
  answer: Answer,
): History<Call, Answer> {
  const operations = history[client] ?? [];
  const last = operations.at(-1);
  if (last === undefined || isSecondAnswer(history, client, answer)) {
    const callers = Object.keys(history).join(', ') || 'none';
    throw new FaultlineError(
      'FL107',
      `The client "${client}" gets the answer ${JSON.stringify(jsonData(answer))}, but has no open call. Clients that have called: ${callers}.`,
      'report each call before its answer, and both with the same "client".',
    );
  }
  if ('answer' in last) return history;
  return { ...history, [client]: [...operations.slice(0, -1), { ...last, answer }] };
}

/** Whether the last operation of a client already has another response. */
export function isSecondAnswer(history: History, client: string, answer: unknown): boolean {
  const last = history[client]?.at(-1);
  return last !== undefined && 'answer' in last && answerKey(last.answer) !== answerKey(answer);
}

/** The completed operations of a client. */
function answeredOf<Call, Answer>(
  operations: readonly Operation<Call, Answer>[],
): readonly Operation<Call, Answer>[] {
  return operations.filter((operation) => 'answer' in operation);
}

/** The sequential specification of an object. Its values are plain data. */
export interface SequentialObject<State, Call, Answer> {
  readonly initial: State;
  /** The new state and the response after a call. */
  readonly invoke: (state: State, call: Call) => { readonly state: State; readonly answer: Answer };
}

/**
 * A text that is the same for responses that are equal as data, regardless of the order of keys.
 */
export function answerKey(answer: unknown): string {
  const data = jsonData(answer);
  // A replacer makes `stringify` several times slower.
  const hasKeys = Array.isArray(data) ? data.some(isObject) : isObject(data);
  return JSON.stringify(data, hasKeys ? inOrder : undefined) ?? 'undefined';
}

function inOrder(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
}
