import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import { startProcess, type RunOptions } from './run-process.ts';
import type { TransportFrame, Transport } from './transport.ts';

/** What a process tells the program that started it. */
export type FromChild =
  | { readonly kind: 'ready' }
  | { readonly kind: 'frame'; readonly frame: TransportFrame }
  | { readonly kind: 'event'; readonly event: LoggedEvent }
  | { readonly kind: 'failed'; readonly message: string };

/** What the program that started a process tells it. */
export type ToChild =
  | { readonly kind: 'frame'; readonly frame: TransportFrame }
  /**
   * Asks the process to take one of the stimuli that are possible at that step. `fraction` selects
   * it.
   */
  | { readonly kind: 'choice'; readonly fraction: number };

/**
 * Runs a process in this program, which `runProtocol` has started. Its messages go to that program,
 * which delivers them.
 *
 * @returns Never resolves: the program that started this one ends it.
 */
export async function runChildProcess(
  options: Omit<RunOptions, 'transport' | 'onEvent'>,
): Promise<void> {
  const tell = (message: FromChild) => {
    process.send?.(message);
  };
  // The program that started this one has ended, even if it was killed.
  process.on('disconnect', () => process.exit());
  try {
    const running = await startProcess({
      ...options,
      transport: parentTransport(tell),
      onEvent: (event) => {
        tell({ kind: 'event', event });
      },
    });
    process.on('message', (message: ToChild) => {
      // The rejection is ignored here, because `ended` reports the error.
      if (message.kind === 'choice') running.sendChoice(message.fraction).catch(() => undefined);
    });
    tell({ kind: 'ready' });
    await running.ended;
  } catch (error) {
    tell({ kind: 'failed', message: error instanceof Error ? error.message : String(error) });
  }
}

function parentTransport(tell: (message: FromChild) => void): Transport {
  return {
    start: (_, receive) => {
      process.on('message', (message: ToChild) => {
        if (message.kind === 'frame') receive(message.frame);
      });
      return Promise.resolve();
    },
    send: (frame) => {
      tell({ kind: 'frame', frame });
    },
    stop: () => Promise.resolve(),
  };
}
