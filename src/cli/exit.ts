import { setImmediate } from 'node:timers/promises';
import { FaultlineError } from '../base/errors.ts';

/** The exit codes of `faultline`. The help and the reference list the same ones. */
export const exitCodes = {
  /**
   * Every property has its expected verdict, possibly in bounds, or walks found no unexpected
   * violation.
   */
  holds: 0,
  /** A property is violated. */
  violated: 1,
  /** The command line, the spec or a file is invalid, or Faultline has a bug. */
  refused: 2,
  /** A limit was reached before every verdict was known. */
  unknown: 3,
  /** Ctrl-C. The results so far have been printed. */
  interrupted: 130,
  /** The reader closed the pipe. Shells use this code for a program ended by SIGPIPE. */
  closedPipe: 141,
} as const;

/** One of {@link exitCodes}. */
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/**
 * The signals that end a command. Windows has SIGINT for Ctrl-C and SIGHUP for a closed console,
 * and never sends SIGTERM.
 */
export const endingSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

let hasResult = false;

/** Whether the command has ended or is about to. */
export function isEnding(): boolean {
  return hasResult;
}

/**
 * Exits the program once everything is printed, even if a spec has left a timer, a server or an
 * actor running. Exit handlers of a spec can't change the exit code.
 */
export async function endWhenPrinted(code: ExitCode): Promise<never> {
  // A promise rejected in the meantime is reported now, and exits the program with an error.
  await setImmediate();
  hasResult = true;
  for (const stream of [process.stdout, process.stderr]) {
    await new Promise<void>((resolve) => stream.write('', () => resolve()));
  }
  return endAtOnce(code);
}

/** Exits the program without waiting for buffered output to a pipe. */
export function endAtOnce(code: ExitCode): never {
  hasResult = true;
  const exit = process.exit.bind(process);
  process.exit = () => undefined as never;
  // The last listener determines the exit code.
  process.on('exit', () => (process.exitCode = code));
  return exit(code);
}

/**
 * From now on, ends the program when its output cannot be written: silently if the reader has
 * closed the pipe, with an error if, for example, the disk is full.
 */
export function endOnLostOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      // Windows also reports a closed pipe as `EOF`.
      if (code === 'EPIPE' || code === 'EOF') endAtOnce(exitCodes.closedPipe);
      if (stream === process.stdout) {
        const problem = `The output cannot be written: ${message}.`;
        const error = new FaultlineError(
          'FL604',
          problem,
          'free some disk space, or send the output elsewhere.',
        );
        process.stderr.write(`${error.message}\n`);
      }
      endAtOnce(exitCodes.refused);
    });
  }
}
