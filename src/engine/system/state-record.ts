import { hasClocks } from '../../protocol/model.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import type { Envelope } from '../../protocol/role.ts';
import { partitionText } from './action.ts';
import { aheadOf } from './time/clock.ts';
import { ticksUntil } from './time/timer-table.ts';
import type { Seen } from './questions.ts';
import type { StateSlots } from './state-slots.ts';
import type { System } from './system.ts';
import { inFlight, messageSlots } from './in-flight.ts';
import { viewOf } from './view.ts';

/** One process in a state record. */
export interface ProcessRecord {
  /** The name of the process, such as `participant1`. */
  readonly id: string;
  /** The name of the process's role, such as `participant`. */
  readonly role: string;
  /** False while the process is down. */
  readonly alive: boolean;
  /** XState's state value; null for a crashed process. */
  readonly state: unknown;
  /**
   * The context as JSON. For a crashed process: the context after a restart, with the durable part
   * as the crash left it.
   */
  readonly context: Readonly<Record<string, unknown>>;
  /** The names of the running timers. */
  readonly timers: readonly string[];
  /** The ticks until each running timer fires, by name. Present only when timeouts are timed. */
  readonly ticks?: Readonly<Record<string, number>>;
  /** Present while the process is paused. */
  readonly paused?: true;
  /**
   * The ticks that the process's clock has gained since its timers started; negative when it has
   * lost some. If the model reads the clock, the ticks by which the clock is ahead of the true
   * time. Omitted when 0.
   */
  readonly ahead?: number;
}

/** The state of a monitor as plain data. */
export interface MonitorRecord {
  /** The name of the monitor. */
  readonly id: string;
  /** XState's state value. */
  readonly state: unknown;
  /** The context as JSON. */
  readonly context: unknown;
}

/** A state of the whole system as plain data. */
export interface StateRecord {
  /** The true time, in milliseconds since 1970. Present only if the model reads the clock. */
  readonly now?: number;
  /** The state of each process. */
  readonly processes: readonly ProcessRecord[];
  /** The messages in flight, by receiver. In a fifo network, each queue starts with its head. */
  readonly messages: readonly Envelope[];
  /** The ticks until each message is due. Present only when delays are limited. */
  readonly due?: readonly number[];
  /** The state of each monitor. Omitted when the model has no monitors. */
  readonly monitors?: readonly MonitorRecord[];
  /** The active partition as text: see `partitionText`. Omitted when there is none. */
  readonly partition?: string;
}

/**
 * Converts a state of a compiled system to plain data. Slots may have been added since it was
 * found.
 */
export function stateRecord(system: System, found: Int32Array): StateRecord {
  const { stateSlots } = system;
  const slots = new Int32Array(system.layout.slotCount);
  slots.set(found);
  const processes = stateSlots.processes.map((process, slot): ProcessRecord => {
    const { id, role } = process.declaration;
    const local = process.local(stateSlots.pair(slot, slots[slot] as number).local);
    const { alive, state, paused, clock } = local;
    const running = alive ? state.timers : [];
    const ahead = aheadOf(clock);
    const nameOf = (timer: (typeof running)[number]) => process.vocabulary.timerName(timer);
    const { value, context } = state.snapshot as {
      value: unknown;
      context: Record<string, unknown>;
    };
    return {
      id,
      role,
      alive,
      state: alive ? value : null,
      context: jsonData(context) as typeof context,
      timers: running.map(nameOf),
      ...(stateSlots.isTimed && {
        ticks: Object.fromEntries(
          running.map((timer) => [nameOf(timer), ticksUntil(local, timer) as number]),
        ),
      }),
      ...(paused && { paused }),
      ...(ahead !== 0 && { ahead }),
    };
  });
  const due = ticksLeft(stateSlots, slots);
  const monitors = monitorRecords(system, slots);
  const partition =
    stateSlots.environmentSlot < 0
      ? 0
      : stateSlots.faults.partition(slots[stateSlots.environmentSlot] as number);
  const inForce = stateSlots.partitions[partition - 1];
  const seen: Seen = { stateSlots, slots, side: 0, ask: () => undefined };
  return {
    ...(hasClocks(stateSlots.model) && { now: viewOf(seen).now }),
    processes,
    messages: inFlight(seen, undefined),
    ...(stateSlots.model.time.delayMax !== undefined && { due }),
    ...(monitors.length > 0 && { monitors }),
    ...(inForce !== undefined && { partition: partitionText(inForce) }),
  };
}

function monitorRecords({ stateSlots }: System, slots: Int32Array): readonly MonitorRecord[] {
  return stateSlots.monitors.map((monitor, index) => {
    const { value, context } = monitor.state(slots[stateSlots.monitorSlot(index)] as number)
      .snapshot as { value: unknown; context: unknown };
    return { id: monitor.declaration.id, state: value, context: jsonData(context) };
  });
}

/**
 * The ticks until each message in flight is due, in the order of `messages`. Empty when delays are
 * unlimited.
 */
function ticksLeft(stateSlots: StateSlots, slots: Int32Array): readonly number[] {
  return messageSlots(stateSlots).flatMap(({ slot, itemsAt }) =>
    itemsAt(slots[slot] as number).flatMap((item) => stateSlots.messageTable.ticksLeft(item) ?? []),
  );
}
