import { boolean } from '#faultline';
import { assertEvent, enqueueActions } from 'xstate';
import { rulesOf } from '../../helpers/rules-of.ts';
import type { Given, Sizes } from '../parameters.ts';
import type { FullChart } from './server.ts';
import { ready } from './state.ts';

/**
 * A server that sends fewer replies than figure 2.
 *
 * It acknowledges only entries that it has stored, which matters with delayed writes. The leader
 * sends the others again. It also leaves out replies without information, which would multiply the
 * states: refusals of old terms, unless it `answersStale`, and the acknowledgment of index 0,
 * unless its leader checks its quorum.
 */
function withFewerReplies(chart: FullChart): FullChart {
  const core = rulesOf(chart);
  return chart.provide({
    guards: { isStale: (step) => core.holds('isStale', step) && step.context.answersStale },
    actions: {
      answerAppended: enqueueActions(({ context, event, enqueue }) => {
        for (const answer of core.sent('answerAppended', { context, event })) {
          assertEvent(answer, 'appended');
          const isNews = answer.index > 0 || context.repliedBy !== undefined;
          if (isNews && answer.index <= ready(context, 'toAnswer')) enqueue.emit(answer);
        }
      }),
    },
  });
}

/** Every model of the spec has this extension, except that of the paper. */
export const changes = [withFewerReplies];

/** The options. */
export const parameters = {
  paper: boolean({ says: 'whether to check figure 2 with every reply, and only figure 3' }),
  stale: boolean({ says: 'whether servers reply to requests of old terms' }),
};

/**
 * Whether servers refuse old terms. A leader that ignores candidates learns of a newer term only
 * from these refusals.
 */
export const answersStale = ({ paper, stale, checkQuorum }: Given) => paper || stale || checkQuorum;

/** The rules of figure 2 that a model leaves out. */
export const differencesFor = (given: Given) => [
  !answersStale(given) &&
    'requests of old terms get no refusal (rule 1 of both RPCs; --stale sends it)',
  !given.checkQuorum && !given.paper && 'a heartbeat for an empty log gets no reply',
];

/** The named models. */
export const sizes = {
  stale: { candidates: 2, stale: true },
  full: { paper: true, candidates: 3, terms: 4, entries: 2, crashes: 3 },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  stale: 'servers reply to requests of old terms',
  full: 'the unaltered chart, with 3 servers that all start elections, 4 terms, 2 entries, and any number of crashes',
} satisfies Record<keyof typeof sizes, string>;
