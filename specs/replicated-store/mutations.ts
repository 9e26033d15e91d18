import { reply, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import { dataAfter, executed, invoke, recentData } from './data.ts';
import { confirmations, onRequest, replyFrom, requests } from './server.ts';
import { compacted } from './snapshots.ts';
import type { Request, roles } from './spec.ts';

const answerFromLog = onRequest.createAction(
  reply(({ context: { log, archive }, event: { from } }) =>
    replyFrom(executed(log, archive), from),
  ),
);

/** Answers a read from the data of the leader. */
const answerFromData = onRequest.createAction(
  reply(({ context: { log, commitIndex, archive }, event }) => {
    const { answer } = invoke(dataAfter(log.slice(0, commitIndex), archive).keys, event);
    return { type: 'reply', number: event.number, ...answer };
  }),
);

const { recount, confirmed, refused } = confirmations;

/** A leader with other transitions for requests. */
const handling = (request: readonly object[]) => ({ states: { leader: { on: { request } } } });

/** Bugs in the store. Raft has its own. */
export const mutations = {
  'answers-before-commit': {
    says: 'a leader replies as soon as the command is in its own log',
    violates: 'linearizable',
    steps: 13,
    parameters: { candidates: 2, clients: 2 },
    charts: {
      server: handling([
        { guard: requests.isInLog, actions: answerFromLog },
        { actions: [requests.append, answerFromLog, 'replicate'] },
      ]),
    },
  },
  'reads-without-log': {
    says: 'a leader answers reads from its own data, although it may have been deposed',
    violates: 'linearizable',
    steps: 15,
    parameters: { candidates: 2, clients: 2 },
    charts: {
      server: handling([
        {
          guard: ({ event }: { readonly event: Request }) => event.value === undefined,
          actions: answerFromData,
        },
        { actions: [requests.append, 'replicate'] },
      ]),
    },
  },
  'repeats-as-new-call': {
    says: 'a client repeats a call under a new number',
    violates: 'linearizable',
    steps: 11,
    parameters: { candidates: 1, terms: 1, calls: 2 },
    charts: {
      client: { actions: { chooseNext: assign({ number: ({ context }) => context.number + 1 }) } },
    },
  },
  'number-not-persisted': {
    says: 'a client loses the number of its last call when it restarts',
    violates: 'linearizable',
    steps: 11,
    parameters: { candidates: 1, terms: 1, calls: 2, crashes: 1 },
    charts: {
      client: { context: ({ input: { servers } }) => ({ servers, number: 0, call: null }) },
    },
  },
  'snapshot-without-clients': {
    says: 'a snapshot has the keys, but not the last calls of the clients',
    violates: 'linearizable',
    steps: 16,
    parameters: { candidates: 1, terms: 1, calls: 2, kept: 1 },
    charts: {
      server: {
        always: {
          actions: onRequest.createAction(
            assign(({ context }) =>
              compacted(context, (log, archive) => ({ ...recentData(log, archive), last: {} })),
            ),
          ),
        },
      },
    },
  },
  'snapshot-without-parts': {
    says: 'a follower installs a snapshot without asking for the parts that belong to it',
    violates: 'agreement',
    steps: 14,
    parameters: { candidates: 1, terms: 1, calls: 2, kept: 1, partSize: 200 },
    charts: {
      server: {
        on: {
          installSnapshot: [
            recount,
            { guard: 'isCurrent', actions: ['install', 'answerInstalled'] },
          ],
        },
      },
    },
  },
  'answers-every-confirmation': {
    says: 'a leader answers a repeated confirmation with the next entries again',
    violates: 'noStorm',
    steps: 8,
    parameters: { candidates: 1, terms: 1 },
    charts: { server: { states: { leader: { on: { appended: [recount, confirmed, refused] } } } } },
  },
} as const satisfies MutationsOf<typeof roles>;
