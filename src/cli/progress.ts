import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { signalScript } from '../base/embedded-scripts.ts';
import { grouped, memoryText, onOneLine } from '../report/text-layout.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import { guard } from './load/guard.ts';
import { signalFields, signalStages } from './signal-state.ts';
import type { Output } from './terminal.ts';
import { endingSignals } from './exit.ts';

const redrawMs = 200;
/**
 * The interval of progress lines in a log: often enough for CI services that cancel silent jobs,
 * and rare enough for their logs.
 */
const logEveryMs = 60_000;

/** The progress line of a check. */
export interface ProgressLine<Shown> {
  /** Redraws the line, unless it was drawn recently. */
  readonly update: (progress: Shown) => void;
  /** Clears the line on a terminal. */
  readonly erase: () => void;
}

/**
 * A progress line: on a terminal it is redrawn in place; anything else gets a new line once a
 * minute.
 *
 * @param textOf - Formats the progress after this many seconds. A terminal shows several lines
 *   below each other.
 */
export function progressLine<Shown>(
  stream: Output,
  textOf: (progress: Shown, seconds: number) => string,
): ProgressLine<Shown> {
  const isTerminal = stream.isTTY === true;
  const started = performance.now();
  let drawn = started;
  let rowCount = 0;
  // After drawing, the cursor is in the last row, so erase the rows from there upward.
  const erasedRows = () => `\r${'\u001B[K\u001B[A'.repeat(Math.max(0, rowCount - 1))}`;
  return {
    update: (progress) => {
      const now = performance.now();
      if (now - drawn < (isTerminal ? redrawMs : logEveryMs)) return;
      drawn = now;
      const lines = textOf(progress, (now - started) / 1000).split('\n');
      if (!isTerminal) {
        // In a log file, a progress line can't be erased, so word it so that it doesn't look like
        // part of the result.
        const minutes = Math.floor((now - started) / 60_000);
        stream.write(`Still running after ${minutes} min: ${lines.join(' | ')}\n`);
        return;
      }
      // A row that has scrolled away can't be redrawn.
      const rows = lines
        .slice(0, Math.max(1, (stream.rows ?? 24) - 1))
        .map((line) => `${line.slice(0, (stream.columns ?? 80) - 1)}\u001B[K`);
      stream.write(erasedRows() + rows.join('\n'));
      rowCount = rows.length;
    },
    erase: () => {
      if (rowCount > 0) stream.write(`${erasedRows()}\u001B[K`);
      rowCount = 0;
    },
  };
}

/** One line of progress, without colors. */
export function progressText(progress: CheckProgress, seconds: number): string {
  const { budget } = progress;
  return `${budget === undefined ? '' : `budget ${budget}, `}${searchText(progress, seconds)}`;
}

function searchText(progress: CheckProgress, seconds: number): string {
  const { search, generated, timing = 'declared' } = progress;
  const time = timing === 'declared' || timing === 'endless' ? '' : `, ${timing}`;
  if (search === 'walks') return `random walks${time}: ${grouped(generated)} steps`;
  if (search === 'climb') return `random runs beyond the bound${time}: ${grouped(generated)} steps`;
  if (search === 'zones')
    return `zones: ${grouped(progress.distinct)} found, ${grouped(progress.frontier)} to do`;
  if (progress.round !== undefined)
    return `round ${grouped(progress.round)}: ${grouped(progress.distinct)} nodes`;
  const counts = countsText(progress, seconds);
  const name = progress.bound === undefined ? search : `bound ${grouped(progress.bound)}`;
  return name === undefined ? counts : `${name}${time}: ${counts}`;
}

function countsText(progress: CheckProgress, seconds: number): string {
  const { distinct, generated, frontier, depth, bytes, liveness, comparing, remaining } = progress;
  if (comparing !== undefined) {
    const { made, needed } = comparing;
    const compared = `${grouped(made)} of ${grouped(Math.max(made, needed))}`;
    return [
      `comparing merged states: ${compared}`,
      `${grouped(distinct)} distinct`,
      memoryText(bytes),
    ].join('  ');
  }
  if (progress.symbolic !== undefined) {
    const { task, property, round, nodes, localSteps } = progress.symbolic;
    const count = distinct < 1e9 ? grouped(distinct) : distinct.toExponential(1);
    const doing =
      property === undefined
        ? `finding ${task}`
        : `deciding ${onOneLine(property)}${round === undefined ? '' : `, round ${round}`}`;
    const states = `${task === 'states' ? 'at least ' : ''}${count} states`;
    const sizes = [
      `${grouped(nodes)} nodes`,
      memoryText(bytes),
      `${grouped(localSteps)} local steps`,
    ];
    return [doing, states, ...sizes].join('  ');
  }
  if (liveness !== undefined) {
    const parts = [`liveness: ${onOneLine(liveness)}`, `${grouped(distinct)} distinct`];
    return [...parts, `${grouped(generated)} generated`, memoryText(bytes)].join('  ');
  }
  return [
    `${grouped(distinct)} distinct`,
    ...(remaining !== undefined && Number.isFinite(remaining.min)
      ? [remainingText(remaining)]
      : []),
    `${grouped(generated)} generated`,
    `${grouped(frontier)} frontier`,
    `depth ${grouped(depth)}`,
    `${grouped(distinct / seconds)} states/s`,
    memoryText(bytes),
  ].join('  ');
}

/** The estimated remaining time, as a range that reflects its uncertainty. */
function remainingText({ min, max }: NonNullable<CheckProgress['remaining']>): string {
  const rounded = (count: number) => grouped(Number(count.toPrecision(1)));
  return max === Infinity ? `over ${rounded(min)} left` : `${rounded(min)} to ${rounded(max)} left`;
}

/** The callbacks of a long-running command. */
export interface Visible<Progress> extends Pick<Interruption, 'signal'> {
  readonly onProgress: (progress: Progress) => void;
  readonly isPauseDue: () => boolean;
  readonly pause: () => Promise<void>;
}

/** How often a command can react to a signal. */
const pauseEveryMs = 50;

/**
 * A command only listens for signals after this time. Before that, little work is lost if a signal
 * simply ends the process, and small checks save the cost of listening.
 */
const listenAfterMs = 300;

/** Runs a function with a progress line, until it ends or a signal such as Ctrl-C arrives. */
export async function withProgress<Progress, Result>(
  line: ProgressLine<Progress>,
  act: (visible: Visible<Progress>) => Promise<Result>,
): Promise<Result> {
  const started = performance.now();
  let paused = started;
  const isPauseDue = () => performance.now() - paused >= pauseEveryMs;
  const { signal, listen, stop } = interruption();
  try {
    return await act({
      signal,
      onProgress: line.update,
      isPauseDue,
      pause: async () => {
        if (!isPauseDue()) return;
        if (performance.now() - started >= listenAfterMs) listen();
        await setImmediate();
        paused = performance.now();
      },
    });
  } finally {
    line.erase();
    await stop();
  }
}

/** Lets a signal end a long command early, with the results so far. */
export interface Interruption {
  /**
   * Aborted by the first SIGINT, SIGTERM or SIGHUP after `listen`. A later one exits the process
   * immediately.
   */
  readonly signal: { readonly aborted: boolean };
  /**
   * Call this regularly while the main thread is responsive. Until the first call, signals exit the
   * process.
   */
  readonly listen: () => void;
  /** Restores the default handling of signals. Resolves when nothing watches them any more. */
  readonly stop: () => Promise<void>;
}

/**
 * Creates an {@link Interruption} that works even if a chart's guard never returns and blocks the
 * main thread.
 *
 * A listener on a blocked main thread never runs, and would keep even a second Ctrl-C from exiting
 * the process. Therefore a worker waits for SIGINT, which `node:vm` allows in any thread.
 *
 * Cost: 20 ms of processor time in the first call of `listen` (2 cores).
 */
function interruption(): Interruption {
  const state = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const { stage, heartbeats, hasInspected } = signalFields;
  let isListening = false;
  let worker: Worker | undefined;
  let ended: Promise<unknown> | undefined;
  const abort = () => {
    Atomics.store(state, stage, signalStages.aborted);
    void stop();
  };
  const stop = async () => {
    for (const name of endingSignals) process.removeListener(name, abort);
    // The worker ends by itself. V8 can crash if a thread is terminated while it waits.
    Atomics.compareExchange(state, stage, signalStages.running, signalStages.over);
    Atomics.notify(state, stage);
    if (Atomics.load(state, hasInspected) === 0) return;
    worker?.ref();
    await ended;
  };
  return {
    signal: {
      get aborted() {
        const isAborted = Atomics.load(state, stage) === signalStages.aborted;
        if (isAborted) void stop();
        return isAborted;
      },
    },
    listen: () => {
      Atomics.add(state, heartbeats, 1);
      if (isListening) return;
      isListening = true;
      for (const name of endingSignals) process.once(name, abort);
      // A sandboxed process can't start a thread. Its parent kills it if it doesn't react to a
      // signal.
      if (guard.isOn) return;
      worker = new Worker(signalScript(), { eval: true, workerData: state, execArgv: [], env: {} });
      ended = once(worker, 'exit').catch(() => undefined);
      worker.unref();
    },
    stop,
  };
}
