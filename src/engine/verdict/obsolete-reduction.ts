import { FaultlineError } from '../../base/errors.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { BreadthFirst } from '../explore/breadth-first.ts';
import type { Finding } from '../explore/checks.ts';
import { budgetOf, faultKinds, faultKindsOn, isCounted, limitOf } from '../../protocol/faults.ts';
import type { LtlFormula } from '../../protocol/ltl.ts';
import type { Model } from '../../protocol/model.ts';
import type { Property, SafetyProperty } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { hasConnections } from '../../protocol/server.ts';
import type { Inference } from '../system/live-messages.ts';
import type { System } from '../system/system.ts';
import { safetyOf } from './property-kinds.ts';
import { wrongDeclaration } from './wrong-obsolete.ts';

/**
 * Whether a search dropped or kept obsolete messages, which can no longer affect their receiver.
 */
export type ObsoleteUse =
  | {
      /** The search dropped the messages, and verified that they are obsolete. */
      readonly kind: 'dropped';
      /** The number of different messages that were dropped. */
      readonly messages: number;
      /** Present if Faultline has detected the obsolete messages itself. */
      readonly isInferred?: true;
    }
  | {
      /** The search kept the messages in flight, because dropping them could change the result. */
      readonly kind: 'kept';
      /** Why the messages were kept. */
      readonly because: string;
    };

/**
 * After wrongly inferring that a message is obsolete, a search continues in order to learn more. It
 * stops at this many times the states of the largest earlier search.
 */
const roundGrowth = 2;

/**
 * Decides whether the searches of a check drop obsolete messages, which can no longer affect their
 * receiver.
 *
 * Dropping them only leaves out steps that deliver, lose or duplicate such a message and change
 * nothing else. So no verdict changes, unless a property or the model can notice these steps. For
 * some models, that is known in advance. For others it shows during the search, which is then
 * repeated with all messages.
 *
 * If obsolete messages are inferred, a wrong inference isn't an error. The search is repeated with
 * what it has learned, until the inference is right.
 */
export class ObsoleteReduction {
  /** The property that keeps the searches from dropping messages, if a property is the reason. */
  noticedBy: string | undefined;
  readonly #model: Model;
  readonly #isDeclared: boolean;
  readonly #inference: Inference | undefined;
  #keptBecause: string | undefined;
  /** The most states that a search with a wrong inference has found. */
  #roundStatesMax = 1000;

  /**
   * @param keptBecause - Why the caller needs all messages, if it does.
   * @param inference - If given, obsolete messages are inferred, and the roles' `obsolete`
   * functions are ignored.
   */
  constructor(model: Model, keptBecause?: string, inference?: Inference) {
    this.#model = model;
    this.#inference = inference;
    this.#isDeclared = model.processes.some(({ obsolete }) => obsolete !== undefined);
    this.#keptBecause = keptBecause ?? needsAllMessages(model);
    if ((keptBecause ?? whyModelNotices(model)) === undefined)
      this.noticedBy = noticingProperty(model)?.name;
  }

  /** Whether a new search drops obsolete messages. */
  get isOn(): boolean {
    return (this.#isDeclared || this.isInferred) && this.#keptBecause === undefined;
  }

  /** Whether obsolete messages are inferred instead of declared by the roles. */
  get isInferred(): boolean {
    return this.#inference !== undefined;
  }

  /** The argument `dropsObsolete` for a new `System`. */
  get dropping(): boolean | Inference {
    return this.isOn && (this.#inference ?? true);
  }

  /**
   * Extra invariants that a search must check for the reduction to be sound. Dropping messages
   * leaves out steps that a step invariant would see as stuttering, so each step invariant must
   * hold for a stuttering step.
   */
  get conditions(): readonly (readonly [name: string, condition: SafetyProperty])[] {
    if (!this.isOn) return [];
    return safetyOf(this.#model).flatMap(([name, property]) => {
      if (!hasTrait(property, 'readsStep')) return [];
      const holds = (view: View) => {
        try {
          return property.holds(view, view);
        } catch {
          // The search with all messages reports the error if the protocol has such a step.
          return false;
        }
      };
      return [[name, { kind: 'invariant', says: property.says, holds }] as const];
    });
  }

  /** Makes all later searches keep obsolete messages in flight. */
  keep(because: string): void {
    this.#keptBecause ??= because;
  }

  /**
   * Why the results of a search that drops messages can't be trusted: a reason to keep all
   * messages, or the error in a role's `obsolete` function. Undefined if they can be trusted.
   */
  objection(system: System, findings: readonly Finding[]): string | FaultlineError | undefined {
    const { obsolete } = system.stateSlots;
    if (obsolete === undefined) return undefined;
    const { mutation } = this.#model;
    if (this.isInferred) {
      const read = droppedAndRead(system);
      if (read === undefined) return this.#countsFaults(system) ?? this.#brokenCondition(findings);
      this.noticedBy = read.reader;
      return `${readerText(read.reader).replace('The', 'the')} reads all messages in flight`;
    }
    if (obsolete.wrong !== undefined) {
      // A role's `obsolete` function describes the unmutated charts, so this isn't an error.
      if (mutation !== undefined) return `they have an effect in the mutation "${mutation}"`;
      return wrongDeclaration(system, obsolete.wrong);
    }
    return readsDropped(system) ?? this.#countsFaults(system) ?? this.#brokenCondition(findings);
  }

  /**
   * Whether to restart the search with what has been learned about obsolete messages. A path to a
   * violation is a real behavior in any case, but a deadlock or a cycle may only exist because a
   * message was wrongly dropped.
   */
  needsNewRound(system: System, { store, ending, findings }: BreadthFirst): boolean {
    if (this.#inference === undefined) return false;
    const read = droppedAndRead(system);
    if (read?.isByType === true) {
      this.#inference.keptTypes.add(read.type);
      return true;
    }
    if (system.stateSlots.obsolete?.wrong === undefined) return false;
    const properties = safetyOf(this.#model);
    const isDue =
      ending === 'complete' ||
      findings.some(({ check }) => hasTrait(properties[check]?.[1], 'readsDeadlocks')) ||
      (ending === undefined && store.count > roundGrowth * this.#roundStatesMax);
    if (isDue) this.#roundStatesMax = Math.max(this.#roundStatesMax, store.count);
    return isDue;
  }

  /**
   * A reason to keep all messages if a property or a constraint reads the fault counts, which would
   * show that an obsolete message was lost or duplicated.
   */
  #countsFaults({ stateSlots: { model, queries, environmentSlot } }: System): string | undefined {
    if (!countsMessageFaults(model)) return undefined;
    const reader = queries.find(({ asked }) => asked.has(`${environmentSlot} faults`));
    if (reader === undefined) return undefined;
    this.noticedBy = reader.name;
    return `their faults count in "view.faults", which "${reader.name}" reads`;
  }

  #brokenCondition(findings: readonly Finding[]): string | undefined {
    const { length } = safetyOf(this.#model);
    const found = findings.find(({ check }) => check >= length);
    if (found === undefined) return undefined;
    const [name] = this.conditions[found.check - length]!;
    this.noticedBy = name;
    return `the step invariant "${name}" rejects a step that only concerns such a message`;
  }

  /**
   * What a search did with obsolete messages. Undefined if it kept all messages and no role
   * declares obsolete ones.
   */
  useIn({ stateSlots: { obsolete } }: System): ObsoleteUse | undefined {
    if (obsolete !== undefined) {
      const messages = obsolete.dropped.size;
      return { kind: 'dropped', messages, ...(this.isInferred && { isInferred: true }) };
    }
    return this.#isDeclared ? { kind: 'kept', because: this.#keptBecause! } : undefined;
  }
}

/** Whether losing or duplicating an obsolete message would change a fault count. */
function countsMessageFaults(model: Model): boolean {
  return faultKindsOn('message').some(
    (kind) =>
      limitOf(budgetOf(model, kind)) > 0 &&
      (isCounted(model, kind) || model.flagged?.includes(kind)),
  );
}

/**
 * Why a message without an effect on its receiver still matters in a model. Undefined if it
 * doesn't.
 */
export function needsAllMessages(model: Model): string | undefined {
  return whyModelNotices(model) ?? noticingProperty(model)?.because;
}

/** Why such a message matters in a model, whatever its properties are. Undefined if it doesn't. */
export function whyModelNotices(model: Model): string | undefined {
  const { network, time, faults } = model;
  if (network.order === 'fifo') return 'in a "fifo" network they hold up the messages behind them';
  if (hasConnections(model)) return 'on a connection they hold up the messages behind them';
  if (time.delayMax !== undefined) return 'with "delayMax" time waits for them';
  if (model.clocks?.ages !== undefined) return 'the times in them age';
  if (time.timeouts === 'accurate') return '"accurate" timeouts wait for them';
  // If a process fault can end a deadlock, it matters whether faults of obsolete messages have used
  // up the total budget.
  const canRescue = faultKindsOn('process').some(
    (kind) => faultKinds[kind].mayEndDeadlock && limitOf(budgetOf(model, kind)) > 0,
  );
  if (faults.total !== undefined && canRescue && countsMessageFaults(model)) {
    return 'their faults count toward the total of all faults';
  }
  return undefined;
}

/** The first property whose kind lets it notice such a message. */
function noticingProperty(model: Model) {
  for (const [name, property] of Object.entries(model.properties)) {
    if (hasTrait(property, 'needsGoalSearch') && countsMessageFaults(model))
      return { name, because: `their faults use up a budget that the goal of "${name}" may need` };
    if (countsSteps(property))
      return { name, because: `the property "${name}" counts steps with "next"` };
  }
  return undefined;
}

/** Whether a property has the operator `next`. */
export function countsSteps(property: Property): boolean {
  const hasNext = (formula: LtlFormula): boolean => {
    if ('operand' in formula) return formula.kind === 'next' || hasNext(formula.operand);
    return 'left' in formula && (hasNext(formula.left) || hasNext(formula.right));
  };
  return 'formula' in property && hasNext(property.formula);
}

/** A dropped message that a property or the constraint would have seen. */
interface DroppedAndRead {
  readonly reader: string;
  readonly type: string;
  /** The role of the receiver. */
  readonly role: string;
  /**
   * Whether the property or constraint reads messages of this type specifically, rather than all
   * messages.
   */
  readonly isByType: boolean;
}

function droppedAndRead({ stateSlots }: System): DroppedAndRead | undefined {
  const { queries, obsolete, messageTable, processes } = stateSlots;
  for (const { name, asked } of queries) {
    for (const { subject } of asked.values()) {
      if (subject?.kind !== 'messages') continue;
      for (const { process, message } of obsolete!.dropped.values()) {
        const { type } = messageTable.message(message).event;
        if (subject.name !== undefined && subject.name !== type) continue;
        const { role } = processes[process]!.declaration;
        return { reader: name, type, role, isByType: subject.name !== undefined };
      }
    }
  }
  return undefined;
}

/**
 * The error for a property or a constraint that has read messages of a type that the search drops.
 * Undefined if none has.
 */
function readsDropped(system: System): FaultlineError | undefined {
  const found = droppedAndRead(system);
  if (found === undefined) return undefined;
  const { reader, type, role, isByType } = found;
  const read = isByType ? `"${type}" messages` : 'all messages';
  const other = isByType ? '' : 'read other types with view.inFlight(type), or ';
  return new FaultlineError(
    'FL409',
    `${readerText(reader)} reads ${read} in flight, but the search drops some "${type}" messages, because the role "${role}" declares them obsolete.`,
    `${other}let "obsolete" return false for the messages that it reads.`,
  );
}

function readerText(name: string): string {
  return name === 'constraint' ? 'The constraint' : `The property "${name}"`;
}
