// Two workers share a recurring job. A worker locks the job's row with a timestamp, and refreshes
// the timestamp every minute. After five minutes without a refresh, the other worker may take over.
// Bug: a worker resumes after a long pause, and refreshes or releases its successor's lock.
// Fix: each update requires the timestamp that the worker wrote last, as a fencing token.
// Report: the review of #917 in the lion-reader project.
import { boolean, defaultFairness, defineProtocol, role, send, weak } from 'faultline';
import type { Received, Sent } from 'faultline';
import { table, type TableRequest, type TableResponse } from 'faultline/specs/table';
import { assign, setup } from 'xstate';

/** Only the invariant reads `lockedBy` and `updatedBy`. */
type Job = { lockedAt: number | null; dueAt: number; lockedBy: string; updatedBy: string };
type Input = { id: string; fixed: boolean };

/** The durations of the design. A tick is as long as a poll. */
interface Settings {
  readonly pollMs: number;
  readonly expiryMs: number;
  readonly periodMs: number;
  readonly delayMax: number;
  /** Whether a worker clears its timestamp before it locks again, which leaves fewer states. */
  readonly forgets: boolean;
}

const REFRESH_MS = 60_000;
const row = 'job';

/** The transitions on the reply to an update, which matches either the job's row or no row. */
function branchOnLock(held: string, missed: string) {
  return [
    { guard: 'holdsLock', target: held, actions: 'saveTimestamp' },
    { target: missed },
  ] as const;
}

const workerWith = ({ pollMs, expiryMs, periodMs, forgets }: Settings) =>
  setup({
    types: {
      input: {} as Input,
      context: {} as Input & Pick<Job, 'lockedAt'>,
      events: {} as Received<TableResponse<Job>> | { type: 'complete' },
      emitted: {} as Sent<TableRequest<Job>>,
    },
    delays: { poll: pollMs, refresh: REFRESH_MS },
    guards: { holdsLock: ({ event }) => event.type === 'changed' && event.count > 0 },
    actions: {
      lock: send('database', ({ context }) => {
        const now = Date.now();
        const freeOrExpired = [null, { lt: now - expiryMs }];
        return {
          type: 'update',
          row,
          where: freeOrExpired.map((lockedAt) => ({ dueAt: { lte: now }, lockedAt })),
          set: { lockedAt: now, lockedBy: context.id, updatedBy: context.id },
          returning: true,
        };
      }),
      refresh: send('database', ({ context }) => ({
        type: 'update',
        row,
        where: { lockedAt: context.fixed ? context.lockedAt : { ne: null } },
        set: { lockedAt: Date.now(), updatedBy: context.id },
        returning: true,
      })),
      release: send('database', ({ context }) => ({
        type: 'update',
        row,
        where: context.fixed ? { lockedAt: context.lockedAt } : {},
        set: { lockedAt: null, dueAt: Date.now() + periodMs, updatedBy: context.id },
      })),
      forget: assign({ lockedAt: null }),
      saveTimestamp: assign(({ event }) =>
        event.type === 'changed' ? { lockedAt: event.fields!.lockedAt } : {},
      ),
    },
  }).createMachine({
    context: ({ input }) => ({ ...input, lockedAt: null }),
    initial: 'locking',
    states: {
      locking: {
        entry: forgets ? ['forget', 'lock'] : 'lock',
        on: { changed: branchOnLock('working', 'idle') },
      },
      idle: { after: { poll: 'locking' } },
      working: { after: { refresh: 'refreshing' }, on: { complete: 'releasing' } },
      refreshing: {
        entry: 'refresh',
        on: { changed: branchOnLock('working', 'superseded'), complete: 'awaitingRefresh' },
      },
      // The release needs the timestamp of the refresh that is still in flight.
      awaitingRefresh: { on: { changed: branchOnLock('releasing', 'locking') } },
      superseded: { on: { complete: 'locking' } },
      releasing: { entry: 'release', on: { changed: 'locking' } },
    },
  });

/** A recurring job whose timestamps keep growing. It has the bug unless you set `fixed`. */
export function recurringJobWith(settings: Settings) {
  const worker = workerWith(settings);
  return defineProtocol({
    id: 'jobs',
    parameters: { fixed: boolean() },
    roles: ({ fixed }) => ({
      database: table<Job>({ [row]: { lockedAt: null, dueAt: 0, lockedBy: '', updatedBy: '' } }),
      worker: role(worker, { count: 2, input: ({ id }) => ({ id, fixed }), stimuli: ['complete'] }),
    }),
    time: { timeouts: 'timed', tick: settings.pollMs, delayMax: settings.delayMax },
    faults: { pause: { max: 1, roles: ['worker'] } },
    properties: ({ invariant, alwaysEventually }) => ({
      noStaleUpdate: invariant('a superseded worker never updates the row', (view) => {
        const { lockedBy, updatedBy } = view.process('database').context.rows[row]!;
        return updatedBy === lockedBy;
      }),
      unlocks: alwaysEventually(
        'the row never stays locked forever',
        (view) => view.process('database').context.rows[row]!.lockedAt === null,
        { fairness: [...defaultFairness, weak({ kind: 'stimulus', event: 'complete' })] },
      ),
    }),
  });
}

/** The job with the durations of the report. */
export const recurringJob = recurringJobWith({
  pollMs: 5000,
  expiryMs: 5 * 60_000,
  periodMs: 10 * 60_000,
  delayMax: 1,
  forgets: false,
});
