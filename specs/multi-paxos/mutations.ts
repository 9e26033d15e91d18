import { alterChart, type MutationsOf } from '#faultline';
import { assign, emit, type ContextFrom } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { executedOf, lastFilled } from './properties.ts';
import type { replica, roles } from './spec.ts';

type Replica = ContextFrom<typeof replica>;

/**
 * A leader that answers a read immediately if it is allowed to, and otherwise puts it into the log.
 */
const readingWhere = (mayRead: (context: Replica) => boolean) => (chart: typeof replica) => {
  const read = {
    guard: ({ context }: { readonly context: Replica }) =>
      context.command !== context.written && mayRead(context),
    actions: [
      'observeCall',
      emit(({ context: { log, written } }: { readonly context: Replica }) => {
        return { type: 'answered', answer: executedOf(log).includes(written) };
      }),
    ],
  };
  const command = [read, chart.config.states?.leader?.on?.command];
  return alterChart(chart, { states: { leader: { on: { command } } } });
};

/**
 * Bugs in Multi-Paxos.
 *
 * The parameters are the smallest that show each bug. `steps` is the length of a shortest
 * counterexample: a stimulus and a delivery are one step each.
 */
export const mutations = {
  'own-log-end': {
    says: 'a new leader starts after its own accepted proposals and ignores those in the promises',
    violates: 'agreement',
    steps: 10,
    parameters: { slots: 1 },
    charts: {
      replica: {
        actions: {
          proposeAccepted: assign({
            next: ({ context: { accepted } }) => lastFilled(accepted) + 1,
          }),
        },
      },
    },
  },
  'gaps-left': {
    says: 'a new leader proposes values that may be chosen again, but leaves the gaps before them open',
    violates: 'termination',
    steps: 15,
    parameters: { slots: 2 },
    charts: {
      replica: {
        actions: {
          proposeAccepted: assign(({ context: { accepted, adopted, ballot, self } }) => ({
            accepted: accepted.map((entry, index) => {
              const adoptedEntry = adopted[index];
              return adoptedEntry ? { ballot, value: adoptedEntry.value } : entry;
            }),
            votes: adopted.map((entry) => (entry === null ? null : [self])),
            next: lastFilled(adopted) + 1,
          })),
        },
      },
    },
  },
  'accept-below-promise': {
    says: 'a replica accepts a proposal that it promised not to accept',
    violates: 'agreement',
    steps: 10,
    parameters: { slots: 1 },
    charts: {
      replica: {
        guards: {
          keepsPromise: ({ context: { accepted } }, { ballot, slot }) =>
            accepted[slot - 1]?.ballot !== ballot,
        },
      },
    },
  },
  'volatile-accepted': {
    says: 'a replica that restarts remembers its promise, but not the proposals it accepted',
    violates: 'agreement',
    steps: 12,
    parameters: { slots: 1, crashes: 1 },
    charts: {
      replica: {
        context: ({ input: { recovered, ...situation } }) => {
          const none = Array.from({ length: situation.slots }, () => null);
          return {
            ...situation,
            promised: recovered?.promised ?? 0,
            accepted: none,
            ballot: 0,
            granted: [],
            adopted: none,
            next: 1,
            votes: none,
            log: none,
          };
        },
      },
    },
  },
  'accept-replies-dropped': {
    says: 'a replica accepts a proposal without telling the leader',
    violates: 'termination',
    steps: 6,
    parameters: { slots: 1, ballots: 1 },
    charts: { replica: { actions: { answer: assign({}) } } },
  },
  'order-of-arrival': {
    says: 'a replica appends chosen commands to its log, whatever their slots are',
    violates: 'prefixes',
    steps: 13,
    parameters: { slots: 2 },
    charts: {
      replica: {
        actions: {
          recordChosen: assign({
            log: ({ context: { log } }, { value }) =>
              log.map((present, index) => (index === lastFilled(log) ? value : present)),
          }),
        },
      },
    },
  },
  'quorum-minus-one': {
    says: 'a replica leads with one promise fewer than a majority',
    violates: 'linearizable',
    steps: 8,
    parameters: { slots: 1, clients: true },
    charts: {
      replica: {
        guards: {
          hasMajority: ({ context: { granted, replicas } }) =>
            isMajority(granted.length + 1, replicas.length),
        },
      },
    },
  },
  'read-at-once': {
    says: 'a leader answers a read immediately, even if it has not executed the commands it took over',
    violates: 'linearizable',
    steps: 10,
    parameters: { slots: 1, clients: true },
    charts: { replica: readingWhere(() => true) },
  },
  'lease-read': {
    says: 'a leader that is up to date answers a read without confirming that it still leads',
    violates: 'linearizable',
    steps: 10,
    parameters: { slots: 1, ballots: 3, clients: true },
    charts: {
      replica: readingWhere(({ log, accepted }) => executedOf(log).length === lastFilled(accepted)),
    },
  },
  'first-value-wins': {
    says: 'a new leader keeps the first accepted value that it sees, instead of the one with the highest ballot',
    violates: 'agreement',
    steps: 14,
    parameters: { slots: 1, ballots: 3 },
    charts: {
      replica: {
        actions: {
          recordGrant: assign(
            ({ context: { replicas, granted, adopted } }, { from, accepted }) => ({
              granted: replicas.filter((id) => id === from || granted.includes(id)),
              adopted: adopted.map((entry, index) => entry ?? accepted[index] ?? null),
            }),
          ),
        },
      },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
