// A scheduler takes a backup every night. It keeps the newest `limit` backups, and all of the last
// week.
//
// Bug: failed backups count among the newest. A long series of failures pushes out the last good
// backup.
// Fix: retention never deletes the newest completed backup. Run (limit = backups kept = 20): the
// first backup completes. The agent's disk fills up, and the next 20 backups fail (a wait, the
// timer, the request and the answer for each). Retention then deletes the only completed backup.
// About 4 * limit + 5 steps, and 21 days. With a limit under 7, it takes 7 or 8 failures, until the
// good backup is over a week old. A lost message also makes a backup fail, but the bug needs none.
import { boolean, defineProtocol, integer, role, send } from 'faultline';
import { assign, emit, setup } from 'xstate';

const HOUR = 60 * 60_000;
const BACKUP_INTERVAL = 24 * HOUR;
const BACKUP_TIMEOUT = 2 * HOUR;
const MIN_AGE = 7 * 24 * HOUR;

// Adds the current backup to the catalog, which has the newest first, and applies the retention
// policy.
function finish(context, status, now) {
  const all = [{ id: context.current, finishedAt: now, status }, ...context.catalog];
  const newestGood = all.findIndex((backup) => backup.status === 'completed');
  return {
    catalog: all.filter(
      (backup, index) =>
        index < context.limit ||
        now - backup.finishedAt <= MIN_AGE ||
        (context.fixed && index === newestGood),
    ),
    everCompleted: context.everCompleted || status === 'completed',
  };
}

const scheduler = setup({
  guards: { isCurrent: ({ context, event }) => event.backup === context.current },
  actions: {
    complete: assign(({ context }) => finish(context, 'completed', Date.now())),
    fail: assign(({ context }) => finish(context, 'failed', Date.now())),
  },
}).createMachine({
  context: ({ input }) => ({
    fixed: input.fixed,
    limit: input.limit,
    catalog: [],
    current: 0,
    everCompleted: false,
  }),
  initial: 'sleeping',
  states: {
    sleeping: { after: { [BACKUP_INTERVAL]: 'backingUp' } },
    backingUp: {
      entry: [
        assign({ current: ({ context }) => context.current + 1 }),
        send('agent', ({ context }) => ({ type: 'dump', backup: context.current })),
      ],
      on: {
        dumped: { guard: 'isCurrent', target: 'sleeping', actions: 'complete' },
        dumpFailed: { guard: 'isCurrent', target: 'sleeping', actions: 'fail' },
      },
      after: { [BACKUP_TIMEOUT]: { target: 'sleeping', actions: 'fail' } },
    },
  },
});

const agent = setup({}).createMachine({
  initial: 'healthy',
  states: {
    healthy: {
      on: {
        dump: {
          actions: emit(({ event }) => ({ type: 'dumped', to: 'scheduler', backup: event.backup })),
        },
        diskFills: 'diskFull',
      },
    },
    diskFull: {
      on: {
        dump: {
          actions: emit(({ event }) => ({
            type: 'dumpFailed',
            to: 'scheduler',
            backup: event.backup,
          })),
        },
        diskCleaned: 'healthy',
      },
    },
  },
});

export const backupRetention = defineProtocol({
  id: 'backup-retention',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 365, default: 20 }),
  },
  roles: ({ fixed, limit }) => ({
    scheduler: role(scheduler, { input: { fixed, limit } }),
    agent: role(agent, { stimuli: ['diskFills', 'diskCleaned'] }),
  }),
  network: { loss: { max: 1 } },
  time: { timeouts: 'timed', tick: 60_000, delayMax: 5 },
  budgets: ({ fixed }) => (fixed ? { scheduler: { [BACKUP_INTERVAL]: 3 } } : undefined),
  properties: ({ invariant }) => ({
    canRestore: invariant(
      'once a backup has completed, the catalog always has a completed backup',
      (view) => {
        const { catalog, everCompleted } = view.process('scheduler').context;
        return !everCompleted || catalog.some((backup) => backup.status === 'completed');
      },
    ),
  }),
});
