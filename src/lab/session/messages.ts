import type { MessageActionKind } from '../../engine/system/action-table.ts';
import { isLossReport } from '../../protocol/loss-reports.ts';
import type { Model } from '../../protocol/model.ts';
import type { Envelope } from '../../protocol/role.ts';
import { networkBetween, shareQueue } from '../../protocol/server.ts';
import { eventText } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/state-record.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { trafficKey } from '../../traces/simulation/traffic.ts';
import { whyOutOfScope } from './faults.ts';
import type { MainMove } from './main-moves.ts';
import { effectsOf } from './wording.ts';

const messageActions = Object.values({
  deliver: { kind: 'deliver', word: 'Deliver', key: undefined, budget: undefined },
  drop: { kind: 'drop', word: 'Drop', key: 'd', budget: 'loss' },
  duplicate: { kind: 'duplicate', word: 'Duplicate', key: 'u', budget: 'duplication' },
  reorder: { kind: 'reorder', word: 'Reorder', key: undefined, budget: undefined },
} as const satisfies Record<MessageActionKind, object>);

/** One message in flight. */
export interface EnvelopeInFlight {
  readonly message: Envelope;
  /** The step that sent it; 0 stands for the initial state. */
  readonly sentIn: number;
  /** The number of steps since then. */
  readonly age: number;
  /** The ticks until it must be delivered, if delivery time is limited. */
  readonly ticks: number | undefined;
  readonly actions: readonly MessageAction[];
  /** Why it cannot be delivered now; undefined if it can. */
  readonly blocked: string | undefined;
}

/** An action on a message. */
export interface MessageAction {
  readonly word: string;
  readonly key: string | undefined;
  readonly step: Enabled;
  /** The index of the enabled action. */
  readonly choice: number;
}

/** The enabled actions on a message. */
export function actionsOn(
  message: Envelope,
  enabled: readonly Enabled[],
): readonly MessageAction[] {
  return messageActions.flatMap(({ kind, word, key }) => {
    const choice = enabled.findIndex((one) => one.action.kind === kind && isAbout(one, message));
    const step = enabled[choice];
    return step === undefined ? [] : [{ word, key, step, choice }];
  });
}

/**
 * The failures of a message that aren't enabled. Each one either enlarges the model, or is disabled
 * with a reason.
 */
export function failuresNotAllowed(
  model: Model,
  { message, actions }: Pick<EnvelopeInFlight, 'message' | 'actions'>,
) {
  return messageActions.flatMap(({ kind, word, key, budget }) => {
    if (budget === undefined || actions.some((one) => one.word === word)) return [];
    const whyNot = whyNeverFails(model, message, budget);
    const isWanted = (step: Enabled) => step.action.kind === kind && isAbout(step, message);
    const move: MainMove =
      whyNot === undefined
        ? { kind: 'fault', title: `${word} the message`, name: budget, isWanted }
        : { kind: 'disabled', title: whyNot };
    return [{ word, key, budget, move }];
  });
}

function whyNeverFails(model: Model, message: Envelope, budget: 'loss' | 'duplication') {
  if (networkBetween(model, message).delivery === 'keeps') {
    return budget === 'loss'
      ? 'In this model, a lost message is one that is never delivered. Delay it instead.'
      : 'In this model, any message can be delivered again.';
  }
  if (isLossReport(model, message)) return 'The report of a lost connection always arrives once.';
  return whyOutOfScope(model, budget, message.to);
}

/** The effect of a step, in one line. */
export function stepEffectText(step: Enabled): string {
  const effects = effectsOf(step);
  return `${effects.join('; ') || 'nothing else changes'}.`;
}

/** Whether a step delivers this message, or lets something happen to it. */
function isAbout({ action }: Enabled, message: Envelope): boolean {
  return (
    'message' in action &&
    action.process === message.to &&
    action.from === message.from &&
    eventText(action.message) === eventText({ ...message })
  );
}

/**
 * Finds the steps that sent the messages in flight; 0 stands for the initial state.
 *
 * @returns For a message, the steps that sent it and its equal copies, in order.
 */
export function sentStepsAt({ traffic }: Step): (message: Envelope) => readonly number[] {
  return (message) => {
    const key = trafficKey(message);
    const equal = traffic.inFlight.filter((other) => other.key === key);
    return equal.map(({ sentIn }) => sentIn).sort((one, other) => one - other);
  };
}

/** Explains why a message in flight cannot be delivered now. */
export function whyNotDeliverable(model: Model, record: StateRecord, message: Envelope): string {
  const { to } = message;
  const receiver = record.processes.find(({ id }) => id === to);
  if (receiver?.alive === false) return `${to} is down`;
  if (receiver?.paused === true) return `${to} is frozen`;
  const queue = record.messages.filter((one) => shareQueue(model, one, message));
  const [first] = queue;
  const isFirst = first === undefined || JSON.stringify(first) === JSON.stringify(message);
  if (!isFirst) return `${eventText({ ...first })} is ahead of it in the queue`;
  if (record.partition !== undefined) return 'the network is partitioned';
  return `${to} does not accept it now`;
}
