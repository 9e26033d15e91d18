import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import { startProcess, type RunOptions } from './run-process.ts';
import type { TransportFrame, Transport } from './transport.ts';

/** A message from a child process to its parent, the program that called `runProtocol`. */
export type FromChild =
  | { readonly kind: 'ready' }
  | { readonly kind: 'frame'; readonly frame: TransportFrame }
  | { readonly kind: 'event'; readonly event: LoggedEvent }
  | { readonly kind: 'failed'; readonly message: string };

/** A message from the parent, the program that called `runProtocol`, to a child process. */
export type ToChild =
  | { readonly kind: 'frame'; readonly frame: TransportFrame }
  /**
   * Asks the process to take one of its currently possible stimuli. `fraction`, from 0 to 1, is the
   * position in their list.
   */
  | { readonly kind: 'choice'; readonly fraction: number };

/**
 * Runs one process of a protocol inside a child process of `runProtocol`. Messages go to the
 * parent, which delivers them.
 *
 * @returns Never resolves, because the parent kills the child.
 */
export async function runChildProcess(
  options: Omit<RunOptions, 'transport' | 'onEvent'>,
): Promise<void> {
  const tell = (message: FromChild) => {
    process.send?.(message);
  };
  // Exit with the parent. `disconnect` fires even if the parent was killed.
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
