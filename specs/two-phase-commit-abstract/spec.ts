import {
  broadcast,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  withEvent,
  type ProcessId,
  type Received,
  type Sent,
} from '#faultline';
import { assign, setup } from 'xstate';
import { looks, sentences } from './lab/looks.ts';

/** Resource manager to transaction manager: I am prepared. (`[type |-> "Prepared", rm |-> r]`) */
type Prepared = { readonly type: 'prepared' };

/** The transaction manager's decision to commit, to every resource manager. */
type Commit = { readonly type: 'commit' };

/** The transaction manager's decision to abort, to every resource manager. */
type Abort = { readonly type: 'abort' };

/**
 * A resource manager. It prepares or aborts on its own, and follows the decision in every state.
 *
 * Source: Lamport, TwoPhase.tla, actions RMPrepare, RMChooseToAbort, RMRcvCommitMsg, RMRcvAbortMsg.
 */
export const resourceManager = setup({
  types: {
    input: {} as { readonly transactionManager: ProcessId },
    context: {} as { readonly transactionManager: ProcessId },
    events: {} as Received<Commit | Abort> | { type: 'prepare' | 'chooseToAbort' },
    emitted: {} as Sent<Prepared>,
  },
  actions: {
    sendPrepared: send(({ context }) => context.transactionManager, { type: 'prepared' }),
  },
}).createMachine({
  id: 'resourceManager',
  meta: { faultline: { mainPath: ['prepared'] } },
  context: ({ input }) => ({ transactionManager: input.transactionManager }),
  initial: 'working',
  // Messages stay in the network forever, so a decision can be received repeatedly.
  on: { commit: '.committed', abort: '.aborted' },
  states: {
    // Before it is prepared, it can abort on its own, without telling other processes.
    working: {
      on: { prepare: { target: 'prepared', actions: 'sendPrepared' }, chooseToAbort: 'aborted' },
    },
    // From here, it can only follow the decision.
    prepared: {},
    committed: {},
    aborted: {},
  },
});

/**
 * The transaction manager. It records which resource managers are prepared. It can commit when all
 * are, and abort at any time.
 *
 * Source: Lamport, TwoPhase.tla, actions TMRcvPrepared, TMCommit and TMAbort.
 */
const transactionManager = setup({
  types: {
    input: {} as { readonly resourceManagers: readonly ProcessId[] },
    context: {} as {
      readonly resourceManagers: readonly ProcessId[];
      /** The variable tmPrepared, in the order of `resourceManagers`. It is a set. */
      readonly prepared: readonly ProcessId[];
    },
    events: {} as Received<Prepared> | { type: 'decideCommit' | 'decideAbort' },
    emitted: {} as Sent<Commit | Abort>,
  },
  guards: {
    allPrepared: ({ context }) => context.prepared.length === context.resourceManagers.length,
  },
  actions: {
    recordPrepared: assign({
      prepared: ({ context }, { from }: Received<Prepared>) =>
        context.resourceManagers.filter((id) => id === from || context.prepared.includes(id)),
    }),
    commit: broadcast(({ context }) => context.resourceManagers, { type: 'commit' }),
    abort: broadcast(({ context }) => context.resourceManagers, { type: 'abort' }),
  },
}).createMachine({
  id: 'transactionManager',
  meta: { faultline: { mainPath: ['committed'] } },
  context: ({ input }) => ({ resourceManagers: input.resourceManagers, prepared: [] }),
  initial: 'init',
  states: {
    init: {
      on: {
        prepared: { actions: withEvent('recordPrepared') },
        decideCommit: { guard: 'allPrepared', target: 'committed' },
        decideAbort: 'aborted',
      },
    },
    // The decision stays in the network forever, so nothing is left to do.
    committed: { entry: 'commit' },
    aborted: { entry: 'abort' },
  },
});

/** One transaction manager and its resource managers. */
export const roles = ({ resourceManagers }: { readonly resourceManagers: number }) => ({
  transactionManager: role(transactionManager, {
    input: { resourceManagers: processIds('resourceManager', resourceManagers) },
    stimuli: ['decideCommit', 'decideAbort'],
  }),
  resourceManager: role(resourceManager, {
    count: resourceManagers,
    input: { transactionManager: 'transactionManager' },
    stimuli: ['prepare', 'chooseToAbort'],
    symmetric: true,
  }),
});

/**
 * Two-phase commit as Lamport specifies it for TLC: no failures, and a network that is the set of
 * all messages ever sent.
 *
 * Left out: vote requests, logs, timeouts and crashes, which `two-phase-commit` has. This spec
 * exists because its state counts are published.
 */
export const twoPhaseCommitAbstract = defineProtocol({
  id: 'two-phase-commit-abstract',
  title: 'Two-phase commit (TwoPhase.tla)',
  about:
    "Two-phase commit ends a transaction at several resource managers: all of them commit, or all abort. This is Lamport's specification of it, TwoPhase.tla, as statecharts. A transaction manager commits a transaction when all resource managers are prepared, and can abort it at any time before that. There are no vote requests, logs, timeouts or crashes.",
  source: 'Lamport, TwoPhase.tla; Gray & Lamport 2006, §3',
  parameters: {
    resourceManagers: integer({ min: 1, max: 13, default: 3, says: 'how many resource managers' }),
  },
  sizes: {
    tiny: { resourceManagers: 3 },
    small: { resourceManagers: 7 },
    medium: { resourceManagers: 8 },
    large: { resourceManagers: 9 },
  },
  roles,
  network: { order: 'set', delivery: 'keeps' },
  // Gray and Lamport keep each state on stable storage, so a crash is the same as a pause.
  faults: { crash: { roles: [], max: 0 } },
  faultNote: (_, { faults }) =>
    faults.crash?.max
      ? 'Every state is on stable storage, so a crash is only a delay, which the model includes. For logs and recovery, check two-phase-commit.'
      : undefined,
  properties: ({ invariant, reachable }) => ({
    consistent: invariant(
      'no resource manager commits while another aborts',
      (view) => {
        const managers = view.all('resourceManager');
        return !(
          managers.some((manager) => manager.matches('committed')) &&
          managers.some((manager) => manager.matches('aborted'))
        );
      },
      { harm: 'one commits, another aborts', source: 'Lamport, TCommit.tla, TCConsistent' },
    ),
    canCommit: reachable('every resource manager commits', (view) =>
      view.all('resourceManager').every((manager) => manager.matches('committed')),
    ),
    canAbort: reachable('every resource manager aborts', (view) =>
      view.all('resourceManager').every((manager) => manager.matches('aborted')),
    ),
  }),
  promises: [{ properties: ['consistent'] }],
  mutations: {
    'hasty-commit': {
      says: 'the transaction manager commits without waiting until all are prepared',
      violates: 'consistent',
      steps: 3,
      parameters: { resourceManagers: 2 },
      charts: {
        transactionManager: { guards: { allPrepared: () => true } },
      },
    },
    'abort-when-prepared': {
      says: 'a resource manager that is prepared may still abort on its own',
      violates: 'consistent',
      steps: 7,
      parameters: { resourceManagers: 2 },
      charts: {
        resourceManager: { states: { prepared: { on: { chooseToAbort: 'aborted' } } } },
      },
    },
  },
  looks,
  sentences,
});
