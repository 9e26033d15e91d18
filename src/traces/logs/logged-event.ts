/**
 * The events in the log of a real system, and the relaxed model that such a log is compared with.
 */
import {
  faultKindsOn,
  limitOf,
  networkKeyOf,
  type CrashFault,
  type FaultKindOn,
} from '../../protocol/faults.ts';
import { modelOf, withFlags, type Model, type ModelChoices } from '../../protocol/model.ts';
import { withoutConnections } from '../../protocol/server-crashes.ts';
import { mostOf, uncountedExcuses } from '../../protocol/premises.ts';
import { withChangedRoles, type Protocol } from '../../protocol/protocol.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { EventData } from '../../engine/system/action.ts';

/** Something that happened to a process, as a log records it. */
export type LoggedEvent = {
  readonly process: ProcessId;
  /** The number of the storage record that was written with this step. Absent if none was. */
  readonly record?: number;
  /**
   * What `Date.now()` gave in the step that the event starts. Needed if a chart or a property reads
   * the clock.
   */
  readonly now?: number;
} & (
  | {
      /** The process started, or started again after a crash. */
      readonly kind: 'started';
      /** The last steps that the process had stored. A crash may have kept them out of the log. */
      readonly stored?: readonly LoggedEvent[];
    }
  | { readonly kind: 'crashed' }
  | { readonly kind: 'received'; /** With `from`, the sender. */ readonly message: EventData }
  | { readonly kind: 'sent'; /** With `to`, the receiver. */ readonly message: EventData }
  | {
      readonly kind: 'stimulus';
      /** What a user or the environment did. */ readonly event: EventData;
    }
  | {
      readonly kind: 'observed';
      /** What the chart emitted for monitors. */ readonly event: EventData;
    }
  | { readonly kind: 'timer'; /** The name of the timer in the chart. */ readonly timer: string }
);

/** The kinds of events that a log may leave out. */
export type OptionalKind = Exclude<LoggedEvent['kind'], 'started' | 'crashed'>;

/**
 * The model that logs are compared with: the protocol with as many crashes, losses and duplicates
 * as happen, if it allows any, and with timers that fire at any time.
 */
export function modelForLogs(protocol: Protocol, choices: ModelChoices = {}): Model {
  const declared = modelOf(protocol, choices);
  const { network, faults, processes } = declared;
  const max = 'unbounded';
  // A message that a partition drops is lost.
  const isDropped = faults.partition?.messages === 'dropped' && limitOf(faults.partition) > 0;
  const loss = network.loss ?? (isDropped ? { max } : undefined);
  // `explain-event.ts` tries each of these faults.
  const budgets = {
    drop: loss,
    duplicate: network.duplication,
    reorder: network.reordering,
  } satisfies Record<FaultKindOn<'message'>, unknown>;
  const unlimited = faultKindsOn('message').flatMap((kind) => {
    const budget = budgets[kind];
    return budget ? [[networkKeyOf(kind), { ...withoutLimits(budget), max }] as const] : [];
  });
  // Only a process with a single input can restart.
  const mayRestart = processes.every(({ inputs }) => inputs.length === 1);
  const { amnesia } = faults.crash ?? {};
  const crash: Partial<CrashFault> = {
    ...faults.crash,
    max,
    restart: true,
    ...(amnesia !== undefined && amnesia !== 0 && { amnesia: max }),
  };
  const model = modelOf(withChangedRoles(protocol, withoutConnections), {
    ...choices,
    network: {
      ...choices.network,
      // A real network delivers a message twice if it is sent twice, so a `set` becomes
      // `unordered`.
      ...(network.order === 'set' && network.delivery !== 'keeps' && { order: 'unordered' }),
      ...Object.fromEntries(unlimited),
    },
    faults: { ...choices.faults, ...(mayRestart && { crash }) },
  });
  const { total: _, ...chosen } = model.faults;
  const real: Model = {
    ...model,
    faults: { ...chosen, ...(chosen.crash && { crash: withoutLimits(chosen.crash) }) },
    time: { timeouts: 'nondeterministic' },
    protocol,
    // No log has the event `connectionClosed`, and `run` delivers old replies to a restarted
    // process.
    processes: model.processes.map((one) =>
      one.server ? { ...one, server: { ...one.server, withRestarts: undefined } } : one,
    ),
  };
  // Skip a property if its `unlessFault` names an uncounted fault that the protocol allows, because
  // a log needn't show that fault. A fault that the protocol doesn't allow excuses a violation only
  // if the log shows it.
  const judged = Object.entries(model.properties).filter(([, one]) =>
    uncountedExcuses(real, one).every((kind) => mostOf(declared, kind) === 0),
  );
  return withFlags({ ...real, properties: Object.fromEntries(judged) });
}

/** A budget without the limits for each process and for faults at the same time. */
function withoutLimits<Budget extends { readonly maxEach?: number; readonly atOnce?: number }>(
  budget: Budget,
): Omit<Budget, 'maxEach' | 'atOnce'> {
  const { maxEach: _each, atOnce: _atOnce, ...rest } = budget;
  return rest;
}
