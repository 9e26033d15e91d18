import type { Envelope } from '../../../protocol/role.ts';
import { fitsLabel } from '../../../traces/simulation/script.ts';
import type { Step } from '../../../traces/simulation/step.ts';
import type { Action, EventData } from '../../../engine/system/action.ts';
import type { StateRecord } from '../../../engine/system/state-record.ts';
import { changesBetween } from '../../../engine/verdict/trace.ts';
import { isSetApart } from './process-look.ts';
import { fillOf } from '../../../protocol/valid-look.ts';
import { channelText, envelopeOf } from '../../step-words.ts';

/**
 * A phase of a step's animation: the triggering message travels (`cause`), the state changes
 * (`change`), and new messages leave (`sending`).
 */
export type Beat = 'cause' | 'change' | 'sending';

/** A step, divided into the phases of its animation. */
export interface StagedStep {
  /** The phases of the animation, in order. A step without a visible change has fewer. */
  readonly beats: readonly Beat[];
  /** The ids of the processes that the step changes. */
  readonly changed: ReadonlySet<string>;
  /** The messages that it sends, by their indices in the state after it. */
  readonly sent: ReadonlySet<number>;
}

/** Divides a step into the phases of its animation. Undefined for an initial state. */
export function stagedStepTo({ before, taken, state }: Step): StagedStep | undefined {
  return before && taken && stagedStep(taken.action, before.state, state);
}

/** Divides the step between two states into the phases of its animation. */
export function stagedStep(action: Action, before: StateRecord, after: StateRecord): StagedStep {
  const changes = changesBetween(before, after);
  const changed = new Set(
    changes.flatMap((change) => {
      // A process doesn't count as changed if only its timers have advanced.
      return change.kind === 'process' && change.field !== 'ticks' ? change.process : [];
    }),
  );
  const sent = new Set<number>();
  for (const change of changes) {
    if (change.kind !== 'sent') continue;
    const text = JSON.stringify(change.message);
    const index = after.messages.findLastIndex(
      (message, at) => !sent.has(at) && JSON.stringify(message) === text,
    );
    sent.add(index);
  }
  const isOfNetwork = action.kind === 'partition' || action.kind === 'heal';
  return {
    changed,
    sent,
    beats: [
      ...(stepCause(action) === undefined ? [] : ['cause' as const]),
      ...(changed.size === 0 && !isOfNetwork ? [] : ['change' as const]),
      ...(sent.size === 0 ? [] : ['sending' as const]),
    ],
  };
}

/** The message or event that triggers a step. Undefined for other actions. */
export function stepCause(action: Action): EventData | undefined {
  switch (action.kind) {
    case 'deliver':
    case 'drop':
      return action.message;
    case 'timeout':
      return { type: /timeout/i.test(action.timer) ? action.timer : `timeout ${action.timer}` };
    case 'stimulus':
      return action.event;
    case 'answer':
      return { type: 'answer' };
    default:
      return undefined;
  }
}

/** The message that a step delivers, drops or copies. */
export function stepMessage({ taken }: Step): Envelope | undefined {
  const action = taken?.action;
  if (action === undefined || !('message' in action)) return undefined;
  return envelopeOf(action);
}

/** The requests and replies between a process and a user, who is not part of the protocol. */
export interface UserWords {
  readonly request?: { readonly to: string; readonly text: string } | undefined;
  readonly reply?: { readonly from: string; readonly text: string } | undefined;
}

/**
 * The messages in flight that the rest of a run neither delivers nor loses. Pictures leave them
 * out, because they say nothing about the run.
 *
 * @param messages - The messages in flight, in the order of the state.
 * @param rest - The actions that follow.
 * @param kept - Messages to show anyway, such as `vote* server2 → *`.
 * @returns Their indices.
 */
export function unusedMessages(
  messages: readonly Envelope[],
  rest: readonly Action[],
  kept: readonly string[] = [],
): ReadonlySet<number> {
  const uses = rest.flatMap((action) =>
    'message' in action ? channelText(envelopeOf(action)) : [],
  );
  return new Set(
    messages.flatMap((message, index) => {
      const use = uses.indexOf(channelText(message));
      if (use < 0) {
        return kept.some((written) => fitsLabel(written, channelText(message))) ? [] : index;
      }
      // If equal messages are in flight, each later delivery or loss accounts for only one of them.
      uses.splice(use, 1);
      return [];
    }),
  );
}

/**
 * The processes that violate a property after a step.
 *
 * A monitor doesn't name processes. For its violation, these are the process that caused it and
 * those that are drawn the same, such as a second leader of a term.
 *
 * @param names - The violated properties to consider.
 */
export function violatorsIn(step: Step, names: readonly string[]): ReadonlySet<string> {
  const { processes } = step.state;
  const causes = new Set(
    [...step.causes].flatMap(([part, readers]) =>
      readers.some((name) => names.includes(name)) ? part : [],
    ),
  );
  // Fields that are still null, such as a missing decision, can't conflict with those of another
  // process.
  const own = processes.flatMap(({ id, context }) => {
    const fields = Object.keys(context).filter((field) => context[field] !== null);
    return ['state', ...fields].some((field) => causes.has(`${id} ${field}`)) ? id : [];
  });
  // Prefer the processes that are drawn filled, since they are the ones in conflict: two leaders,
  // or a commit and an abort.
  const apart = own.filter((id) => isSetApart(step.looks.processes[id] ?? {}));
  const last = step.taken?.action;
  const actors = own.filter((id) => last !== undefined && 'process' in last && id === last.process);
  if (apart.length > 1) return new Set([...apart, ...actors]);
  if (own.length > 0 || causes.size === 0) return new Set(own);
  const first = step.path.find(({ violated }) => violated.some((name) => names.includes(name)));
  const action = first?.taken?.action;
  if (first === undefined || action === undefined || !('process' in action)) return new Set();
  const looks = first.looks.processes;
  const look = looks[action.process] ?? {};
  const isSame = (id: string) =>
    isSetApart(look) && fillOf(looks[id] ?? {}) === fillOf(look) && looks[id]?.color === look.color;
  return new Set(processes.flatMap(({ id }) => (id === action.process || isSame(id) ? id : [])));
}
