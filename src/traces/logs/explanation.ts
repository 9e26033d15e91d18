/** A behavior of a protocol that explains the events of a log so far. */
import type { LoggedReceipt } from '../../protocol/log-rules.ts';
import { canonical, jsonData } from '../../protocol/plain-data.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { Action, EventData } from '../../engine/system/action.ts';
import type {
  ReferenceMessage,
  ReferenceProcess,
  ReferenceState,
} from '../../engine/reference/reference-state.ts';
import type { LoggedEvent } from './logged-event.ts';

/** A step of the protocol that explains an event, or that the log leaves out. */
export interface FollowedStep {
  readonly action: Action;
  readonly before: ReferenceState;
  readonly after: ReferenceState;
}

/** One behavior of the protocol that explains the events so far. */
export interface Explanation {
  readonly state: ReferenceState;
  /** The state before the last event. */
  readonly before: ReferenceState;
  /**
   * For each process, the messages and observations that its chart has emitted and that the log
   * hasn't shown yet.
   */
  readonly owed: ReadonlyMap<ProcessId, readonly EventData[]>;
  /** The messages in flight that processes with log rules have not logged yet, and may omit. */
  readonly unsent: readonly ReferenceMessage[];
  /** For each process with log rules, the last messages that it has received since it started. */
  readonly receipts: ReadonlyMap<ProcessId, readonly OpenReceipt[]>;
  readonly uncheckedFields: UncheckedFields;
  /** The processes that have started. */
  readonly started: ReadonlySet<ProcessId>;
  /** The state of each crashed process before its crash. */
  readonly beforeCrash: ReadonlyMap<ProcessId, ReferenceProcess>;
  /** The steps that explain the last event, preceded by the unlogged steps assumed before it. */
  readonly steps: readonly FollowedStep[];
  /** The unlogged steps that are assumed since the last event. */
  readonly missing: readonly FollowedStep[];
  /**
   * The number of steps and faults that this explanation assumes although the log doesn't show
   * them.
   */
  readonly unlogged: number;
  /** The safety properties that a step on the way has violated. */
  readonly violated: readonly string[];
  /**
   * The safety properties violated by the steps of the last event, or by the unlogged steps just
   * before it.
   */
  readonly violatedNow: readonly string[];
  /** The index of each process's input. */
  readonly inputs: readonly number[];
  /** The steps of the events so far, the last one first. */
  readonly path: Path | undefined;
}

/** A received message, with the type and receiver of each reply to it so far. */
export interface OpenReceipt extends LoggedReceipt {
  readonly replies: readonly string[];
}

/** The fields of messages that log rules have not compared, as paths such as `appended.index`. */
export interface UncheckedFields {
  /** The fields that logged messages have, but the protocol's messages don't. */
  readonly ignored: readonly string[];
  /** The fields that the protocol's messages have, but logged messages don't. */
  readonly assumed: readonly string[];
}

/** The steps of an event, and those before it. */
export interface Path {
  readonly steps: readonly FollowedStep[];
  /** The number of events up to this one. */
  readonly events: number;
  /** Undefined for the first event, and for old ones that are no longer needed. */
  before: Path | undefined;
}

/**
 * Sets the clocks of an explanation to the time of a logged event. Unlogged steps keep the time of
 * the previous event.
 */
export function atTimeOf({ now }: LoggedEvent, explanation: Explanation): Explanation {
  if (typeof now !== 'number') return explanation;
  const { state } = explanation;
  const loggedNowMax = Math.max(now, state.loggedNowMax ?? now);
  return { ...explanation, state: { ...state, loggedNow: now, loggedNowMax } };
}

/** A process in a state. */
export function processIn(state: ReferenceState, id: ProcessId): ReferenceProcess {
  return state.processes.find(({ declaration }) => declaration.id === id) as ReferenceProcess;
}

/** Whether two messages or observations are equal. */
export function isSameEvent(left: EventData, right: EventData): boolean {
  return left.type === right.type && canonical(left, 'a message') === canonical(right, 'a message');
}

/**
 * Names a message or an observation, as in `"vote" to server1`.
 *
 * @param hasFields - Whether to add the fields of the message, as JSON.
 */
export function emissionText({ type, to, ...fields }: EventData, hasFields = false): string {
  const receiver = typeof to === 'string' ? ` to ${to}` : '';
  const content = hasFields ? ` with ${JSON.stringify(jsonData(fields))}` : '';
  return `"${type}"${receiver}${content}`;
}
