import { defineProtocol, program, type Protocol } from 'faultline';
import type { ProgramHost, ProgramOptions, ProgramHandlers } from 'faultline';
import { expectNoViolation, ViolationError, type RunsOptions } from 'faultline/testing';
import { vi } from 'vitest';

/** What `expectNoViolation` prints or throws, on one line. */
export async function reportOn(protocol: Protocol, options: RunsOptions = {}): Promise<string> {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  try {
    await expectNoViolation(protocol, { seed: 1, runs: 50, ...options });
    return String(log.mock.lastCall).replaceAll(/\s+/g, ' ');
  } catch (error) {
    return (error as Error).message.replaceAll(/\s+/g, ' ');
  } finally {
    log.mockRestore();
  }
}

/** The violation that `expectNoViolation` finds. */
export async function findViolation(protocol: Protocol, options: RunsOptions = {}) {
  const error = await expectNoViolation(protocol, { seed: 1, runs: 5000, ...options }).catch(
    (thrown: unknown) => thrown,
  );
  if (error instanceof ViolationError) return error;
  throw new Error('There is no violation.', { cause: error });
}

/** Starts a process whose state has flags. */
export type StartNode = (
  host: ProgramHost,
) => ProgramHandlers<Flags> | void | Promise<ProgramHandlers<Flags>>;
type Flags = { readonly isBad?: boolean; readonly isDone?: boolean };

/** A state may leave out the flags that it never sets. */
const flagsOf = (context: Flags) => ({ isBad: false, isDone: false, ...context });

/**
 * Two processes, `node1` and `node2`. No state may have `isBad`. With `isLive`, both must end with
 * `isDone`.
 */
export function twoNodes(start: StartNode, options: ProgramOptions & { isLive?: boolean } = {}) {
  const { isLive = false, ...own } = options;
  return defineProtocol({
    id: 'nodes',
    roles: () => ({ node: program(start, { count: 2, ...own }) }),
    properties: ({ invariant, eventuallyAlways }) => ({
      safe: invariant(
        'no node is bad',
        (view) => !view.all('node').some(({ context }) => flagsOf(context).isBad),
      ),
      live: eventuallyAlways(
        'all are done',
        (view) => view.all('node').every(({ context }) => flagsOf(context).isDone),
        { asked: () => isLive },
      ),
    }),
  });
}
