/**
 * Converts a state of the reference interpreter to a text key for comparisons, or to plain data for
 * traces.
 */
import { canFail } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { vocabularyOf, type Vocabulary } from '../statechart/chart.ts';
import { canonical, jsonData } from '../../protocol/plain-data.ts';
import { queueIndex } from '../../protocol/server.ts';
import type { LocalState, Timer } from '../statechart/local-state.ts';
import { partitionText } from '../system/action.ts';
import { timeAfter } from '../system/time/horizon.ts';
import type { StateRecord } from '../system/state-record.ts';
import type { Context, ReferenceProcess, ReferenceState } from './reference-state.ts';
import { isStartedBefore } from './reference-timers.ts';

/**
 * Creates text keys for states: equal exactly for equal states.
 *
 * Local states and messages have long texts, so they are numbered in the order in which they are
 * found. Keys are therefore comparable only within one instance.
 */
export class StateKeys {
  readonly #model: Model;
  readonly #numbers = new Map<string | number, number>();

  constructor(model: Model) {
    this.#model = model;
  }

  of({ processes, inFlight, used, partition, monitors, phases, time }: ReferenceState): string {
    const numbered = inFlight.map(({ from, to, message, key, due, isReceived }) => {
      const queue = queueIndex(this.#model, { type: message.type, from, to });
      return {
        channel: queue === undefined ? -1 : this.#numberOf(`${from} ${to} ${queue}`),
        number: this.#numberOf(
          `${key}${due === Infinity ? '' : ` ${due}`}${isReceived ? ' received' : ''}`,
        ),
      };
    });
    // Sorting is stable, so the messages of a queue keep their order.
    const sorted = numbered.sort(
      (left, right) =>
        left.channel - right.channel || (left.channel >= 0 ? 0 : left.number - right.number),
    );
    const locals = processes.map((process) => {
      const { state, wake, paused, offsets, isWatched = false } = process;
      const text = wake === undefined ? state.key : `down ${diskText(wake.recovered)}`;
      const input = canFail(this.#model, 'crash', process.declaration) ? process.input : 0;
      return `${this.#numberOf(text)} ${input} ${paused} ${clockText(process)} ${offsets.join()} ${isWatched} ${suspectsText(process)} ${JSON.stringify(process.orphans)} ${process.isOverdue === true}`;
    });
    const world = `${canonical(used, 'budgets')} ${partition && partitionText(partition)} ${time}`;
    const watching = monitors.map(({ key }, index) => {
      return `${this.#numberOf(key)}${phases?.[index] === true ? '*' : ''}`;
    });
    return [locals, sorted.map(({ number }) => number), world, watching].join('|');
  }

  #numberOf(text: string | number): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#numbers.size);
    return this.#numbers.size - 1;
  }
}

/** A text key for a durable context: equal exactly for equal data. */
export function diskText(durable: Context): string {
  return durable === emptyDisk ? 'empty' : canonical(durable, 'what is durable');
}

/**
 * A text key for the running timers of a process. Among the timers that are due, only the order
 * matters.
 */
function clockText(process: ReferenceProcess): string {
  const { ticks, order } = process;
  const due = [...new Set(Object.values(ticks).filter((left) => left <= 0))].sort(
    (one, other) => other - one,
  );
  const times = Object.entries(ticks).map(([id, left]) => {
    const turn = order.filter((other) => isStartedBefore(process, other, id)).length;
    return [id, left > 0 ? left : -due.indexOf(left), turn, String(process.limits?.[id])];
  });
  return JSON.stringify(times.sort(([one = ''], [other = '']) => (one < other ? -1 : 1)));
}

function suspectsText({ suspects }: ReferenceProcess): string {
  const known = Object.entries(suspects).filter(([, others]) => others.length > 0);
  const sorted = known.map(([timer, others]) => `${timer}: ${others.toSorted().join()}`);
  return sorted.sort().join(' ');
}

/** Looks up the names of timers in their charts. */
export class TimerNames {
  readonly #words: Map<unknown, Vocabulary>;

  constructor({ processes }: Model) {
    this.#words = new Map(processes.map(({ chart }) => [chart, vocabularyOf(chart)]));
  }

  /** The name of a timer in the chart of a process. */
  nameOf({ declaration: { chart } }: ReferenceProcess, timer: Timer): string {
    // The rules for following a log can give a process another chart than the one in the model.
    if (!this.#words.has(chart)) this.#words.set(chart, vocabularyOf(chart));
    return (this.#words.get(chart) as Vocabulary).timerName(timer);
  }
}

/** The state as plain data, in the format of `stateRecord`. */
export function referenceRecord(
  { monitors, time }: Model,
  names: TimerNames,
  state: ReferenceState,
): StateRecord {
  const { inFlight, partition } = state;
  return {
    ...(state.time !== undefined && { now: timeAfter(state.time, time) }),
    processes: state.processes.map((process) => {
      const { declaration, wake, paused, offsets } = process;
      const ahead = offsets[0]! + (state.time === undefined ? offsets.at(-1)! : 0);
      const { value, context } = valueOf(process.state);
      const alive = wake === undefined;
      const running = alive ? process.state.timers : [];
      return {
        id: declaration.id,
        role: declaration.role,
        alive,
        state: alive ? value : null,
        context,
        timers: running.map((timer) => names.nameOf(process, timer)),
        ...(time.timeouts === 'timed' && {
          ticks: Object.fromEntries(
            running.map((timer) => {
              return [names.nameOf(process, timer), Math.max(0, process.ticks[timer.id] ?? 0)];
            }),
          ),
        }),
        ...(paused && { paused }),
        ...(ahead !== 0 && { ahead }),
      };
    }),
    messages: inFlight.map(({ from, to, message }) => ({ ...message, from, to })),
    ...(time.delayMax !== undefined && { due: inFlight.map(({ due }) => due) }),
    ...(monitors.length > 0 && {
      monitors: monitors.map(({ id }, index) => {
        const { value, context } = valueOf(state.monitors[index] as LocalState);
        return { id, state: value, context };
      }),
    }),
    ...(partition !== undefined && { partition: partitionText(partition) }),
  };
}

function valueOf({ snapshot }: LocalState): { readonly value: unknown; readonly context: Context } {
  const { value, context } = snapshot as { readonly value: unknown; readonly context: unknown };
  return { value, context: jsonData(context) as Context };
}
