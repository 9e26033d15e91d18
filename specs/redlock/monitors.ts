import { monitor, observer, type ProcessId, type Received } from '#faultline';
import { shape } from '#faultline/internal';
import { fieldChecker } from '../helpers/observations.ts';

interface Named {
  /** The name of the lock, if there are several. */
  readonly lock?: string;
}

type Released = Received<Named & { readonly type: 'released' }>;
type Acquired = Received<Named & { readonly type: 'acquired' }> & (Times | NoTimes);
type Times = { readonly at: number; readonly until: number };
type NoTimes = { readonly at?: undefined; readonly until?: undefined };

/** A client that believes that it holds a lock. */
interface Claim {
  readonly lock: string;
  readonly holder: ProcessId;
  /** Null if the lock doesn't expire. */
  readonly until: number | null;
}

const time = shape.where('a time in milliseconds, such as Date.now()', Number.isFinite);
const checkName = fieldChecker({ lock: shape.optional(shape.text) });
const checkTimes = fieldChecker({ at: time, until: time });

/** Whether the client may still rely on the lock that it gets. */
function isValid(observation: Acquired): boolean {
  checkName(observation);
  const { at, until } = observation;
  if (until === undefined) return true;
  checkTimes(observation);
  return at < until;
}

const without = (claims: readonly Claim[], { from, lock = '' }: Acquired | Released) =>
  claims.filter((claim) => claim.holder !== from || claim.lock !== lock);

const holders = observer<{ readonly claims: readonly Claim[] }>(
  { claims: [] },
  {
    acquired: ({ claims }, observation: Acquired) => {
      const others = without(claims, observation);
      if (!isValid(observation)) return { claims: others };
      const { from: holder, lock = '', at = -Infinity, until = null } = observation;
      const isHeld = others.some((other) => other.lock === lock && at < (other.until ?? Infinity));
      return !isHeld && { claims: [...others, { lock, holder, until }] };
    },
    released: ({ claims }, observation: Released) => {
      checkName(observation);
      return { claims: without(claims, observation) };
    },
  },
);

/**
 * The safety properties of a lock, for any implementation. Its clients observe:
 *
 * - `{ type: 'acquired', at: Date.now(), until }`, when they get or extend the lock. A client
 *   relies on the lock before the time `until`. For a lock that doesn't expire, leave out both
 *   times.
 * - `{ type: 'released' }`, before they give the lock back.
 *
 * Both can name one of several locks in the field `lock`. The times of different clients are
 * compared, so declare `timed` timeouts. A crash doesn't release a lock.
 */
export const lockMonitors = {
  mutualExclusion: monitor('no client acquires a lock on which another client relies', holders, {
    harm: 'two clients hold the lock',
    source: 'Redis 2024, "Safety and Liveness Guarantees", property 1',
  }),
  acquiredInTime: monitor(
    'a lock has validity time left when a client acquires it',
    observer({}, { acquired: (_, observation: Acquired) => isValid(observation) && {} }),
    {
      harm: 'a client gets an expired lock',
      source: 'Redis 2024, "The Redlock Algorithm", step 3',
    },
  ),
};
