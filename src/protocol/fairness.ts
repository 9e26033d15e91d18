/** The fairness assumptions of liveness properties: which actions aren't postponed forever. */
import { FaultlineError, requireKeys, type Keys } from '../base/errors.ts';
import type { RepairKind } from './faults.ts';
import type { ProcessId } from './role.ts';

/**
 * A class of actions: all actions of one kind, or only those of one process, message, timer or
 * stimulus.
 */
export type ActionClass =
  | {
      /** A message is delivered. */
      readonly kind: 'deliver';
      /** The receiver. */
      readonly process?: ProcessId;
      /** The sender. */
      readonly from?: ProcessId;
      /** The type of the message. */
      readonly message?: string;
    }
  | {
      /** A timer fires. */
      readonly kind: 'timeout';
      /** The process that has the timer. */
      readonly process?: ProcessId;
      /** The name of the timer. */
      readonly timer?: string;
    }
  | {
      /** A stimulus arrives. */
      readonly kind: 'stimulus';
      /** The process that receives the stimulus. */
      readonly process?: ProcessId;
      /** The type of the event. */
      readonly event?: string;
      /**
       * Makes each choice a class of its own, like `\A p : WF(Flush(p))` in TLA+. With `true`, a
       * choice is a stimulus with its whole payload. With a list of fields, stimuli of one type
       * that agree in these fields are one choice.
       */
      readonly each?: boolean | readonly string[];
    }
  | {
      /**
       * An invoked promise settles, or an invoked observable emits or ends. Fairness applies to
       * each of them separately.
       */
      readonly kind: 'answer';
      /** The process that has invoked the promise or observable. */
      readonly process?: ProcessId;
      /** The name of the promise or observable. */
      readonly actor?: string;
    }
  | {
      /** A process restarts after a crash, or continues after a pause. */
      readonly kind: 'restart' | 'resume';
      /** The name of the process. */
      readonly process?: ProcessId;
    }
  | {
      /** A partition heals. */
      readonly kind: 'heal';
    }
  | {
      /** Time passes. */
      readonly kind: 'tick';
    };

/** The kinds of actions that can be fair. Faults can't be: they may never occur. */
export type FairKind = ActionClass['kind'];

/**
 * A fairness assumption of a liveness property: some actions aren't postponed forever.
 *
 * For deliveries, each message is a class of its own, identified by sender, receiver and content.
 * With `weak` fairness, a message that can always be delivered from some point on is eventually
 * delivered. With `strong` fairness, a message that can be delivered infinitely often is delivered
 * infinitely often. In a `fifo` network this applies to the head of each channel. A process that is
 * down, paused or cut off can't receive messages.
 *
 * Each timer is a class of its own, too, from its start to its end. A step that starts the timer
 * anew interrupts the wait for it. With `weak` fairness, a watchdog that is always fed in time
 * never fires; with `strong`, it does.
 *
 * For the other kinds, the actions of one process form one class. If a process has several stimuli,
 * taking one of them is enough. To require a specific one, name the stimulus. To require each of
 * its payloads, add `each: true`.
 *
 * Source: Lamport, "The temporal logic of actions", TOPLAS 16(3), 1994, §5 (WF and SF).
 */
export interface Fairness {
  /**
   * `weak`: an action eventually occurs if it stays enabled. `strong`: also if it is enabled again
   * and again.
   */
  readonly kind: 'weak' | 'strong';
  /** The actions that the assumption is about. */
  readonly of: ActionClass;
}

/** The keys that each class of actions can have. */
const classKeys = {
  deliver: { kind: true, process: true, from: true, message: true },
  timeout: { kind: true, process: true, timer: true },
  stimulus: { kind: true, process: true, event: true, each: true },
  answer: { kind: true, process: true, actor: true },
  restart: { kind: true, process: true },
  resume: { kind: true, process: true },
  heal: { kind: true },
  tick: { kind: true },
} satisfies { [Kind in FairKind]: Keys<Extract<ActionClass, { readonly kind: Kind }>> };

/** Whether fairness can be assumed for this kind of action. It can't for faults. */
export function isFairKind(kind: string): kind is FairKind {
  return Object.hasOwn(classKeys, kind);
}

/**
 * The default assumptions: a message that can always be delivered is eventually delivered, timers
 * fire, promises and observables answer, and time passes. Stimuli and repairs may never occur.
 *
 * @example
 * const fairness = [...defaultFairness, weak('restart')];
 */
export const defaultFairness: readonly Fairness[] = [
  weak('deliver'),
  weak('timeout'),
  weak('answer'),
  weak('tick'),
];

/**
 * Assumes weak fairness: actions that are enabled in every state from some point on are taken
 * infinitely often.
 *
 * @throws FaultlineError `FL108` for an unknown key, `FL303` for a fault.
 *
 * @example
 * const { eventually } = propertiesFor<typeof roles>();
 * eventually('the coordinator decides', (view) => view.process('coordinator').hasTag('decided'), {
 *   fairness: [weak('deliver'), weak('timeout')],
 * });
 */
export function weak(of: FairKind | ActionClass): Fairness;
export function weak(of: FairKind | ActionClass, extra?: unknown): Fairness {
  return { kind: 'weak', of: classOf(of, extra) };
}

/**
 * Assumes strong fairness: actions that are enabled infinitely often are taken infinitely often.
 *
 * @throws FaultlineError `FL108` for an unknown key, `FL303` for a fault.
 *
 * @example
 * strong({ kind: 'deliver', process: 'coordinator', message: 'yes' });
 */
export function strong(of: FairKind | ActionClass): Fairness;
export function strong(of: FairKind | ActionClass, extra?: unknown): Fairness {
  return { kind: 'strong', of: classOf(of, extra) };
}

/** @param extra - A second argument, which only code without type checks can pass. */
function classOf(of: FairKind | ActionClass, extra?: unknown): ActionClass {
  const given = typeof of === 'string' ? { kind: of } : of;
  if (typeof extra === 'object' && extra !== null) {
    throw new FaultlineError(
      'FL303',
      `A fairness assumption of the kind "${given.kind}" has a second argument, but takes only one.`,
      `write one argument: ${JSON.stringify({ ...given, ...extra })}.`,
    );
  }
  if (!isFairKind(given.kind)) {
    throw new FaultlineError(
      'FL303',
      `A fairness assumption has the unsupported kind "${String(given.kind)}".`,
      `name one of ${Object.keys(classKeys).join(', ')}. Faults cannot be fair, because a protocol must not rely on a fault occurring.`,
    );
  }
  requireKeys(`A fairness assumption of the kind "${given.kind}"`, given, classKeys[given.kind]);
  const { each = false } = given as { readonly each?: unknown };
  const isFields = Array.isArray(each) && each.every((field) => typeof field === 'string');
  if (typeof each === 'boolean' || isFields) return given;
  throw new FaultlineError(
    'FL303',
    'The option "each" of a fairness assumption must be true or a list of fields.',
    typeof each === 'string' ? `write each: ['${each}'].` : 'write each: true.',
  );
}

/**
 * Adds the fairness assumption that these repairs (such as restarts) eventually occur, unless the
 * list already has it. @internal
 */
export function withFairRepairs(
  fairness: readonly Fairness[],
  repairs: readonly RepairKind[],
): readonly Fairness[] {
  const missing = repairs.filter(
    (kind) => !fairness.some(({ of }) => of.kind === kind && !('process' in of)),
  );
  return missing.length === 0 ? fairness : [...fairness, ...missing.map((kind) => weak(kind))];
}

/**
 * Checks a `fairness` list, because specs are loaded without type checks.
 *
 * @throws FaultlineError `FL303` unless it is a list made by `weak` and `strong`.
 */
export function requireFairness(says: string, fairness: unknown): void {
  const isFairness = (one: unknown) =>
    typeof one === 'object' && one !== null && 'of' in one && 'kind' in one;
  if (Array.isArray(fairness) && fairness.every(isFairness)) {
    for (const { of } of fairness as readonly Fairness[]) classOf(of);
    return;
  }
  throw new FaultlineError(
    'FL303',
    `The fairness of "${says}" is not a list made by "weak" and "strong".`,
    "write fairness: [weak('deliver'), weak('timeout')], for example.",
  );
}
