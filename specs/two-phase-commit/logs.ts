import type { LogRules } from '#faultline';
import { assign } from 'xstate';
import type { roles } from './spec.ts';

/**
 * What the sources allow real processes to send, for `faultline validate`. A process may repeat
 * what its log says at any time, to those that it chooses.
 *
 * Source: Bernstein, Hadzilacos & Goodman 1987, §7.4; Mohan, Lindsay & Obermarck 1986.
 */
export const logs: LogRules<typeof roles> = {
  roles: {
    coordinator: {
      sends: ({ type }, { context, matches }) => {
        const outcome = 'outcome' in context ? context.outcome : null;
        // A slow request can leave after the first no has arrived.
        const isAllowed =
          type === 'prepare' ? matches('waiting') || outcome === 'abort' : type === outcome;
        return isAllowed && { type };
      },
      // About a transaction that it has forgotten, it answers with the presumed outcome. That is
      // abort by default.
      replies: ({ type, to }, { request, after }) => {
        const isForgotten =
          after.forgotten || after.acknowledged.length === after.participants.length;
        const isAsked =
          request.type === 'decisionRequest' || (request.type === 'yes' && type === 'abort');
        const isPresumed = type === (after.presumption ?? 'abort');
        return isForgotten && isAsked && to === request.from && isPresumed && { type };
      },
      // In the book, it waits for all votes even after a no. It has a vote, too, and its no is like
      // a timeout before the last yes.
      ignores: ({ type }, { context: { yes, participants }, matches }) =>
        matches('waiting') &&
        (type === 'no' || (type === 'yes' && yes.length === participants.length - 1)),
      implies: ({ type }, _, isLogged) => {
        if (type === 'abort') return ['voteTimeout'];
        return type === 'prepare' && !isLogged('stimulus') ? [{ type: 'begin' }] : [];
      },
      // With a presumption, the chart can forget its decision in the step that makes it.
      chart: (chart) =>
        chart.provide({
          actions: {
            logCommit: assign(() => ({ decision: 'commit', outcome: 'commit', yes: [] }) as const),
            logAbort: assign(() => ({ decision: 'abort', outcome: 'abort', yes: [] }) as const),
          },
        }),
    },
    participant: {
      sends: ({ type, to }, { context: { coordinator, vote, decision }, hasTag }) => {
        if (type === 'decisionRequest') return hasTag('uncertain') && { type };
        if (to !== coordinator) return type === decision && { type };
        if (type === 'ack') return decision !== null && { type };
        if (type === 'no') return decision === 'abort' && vote !== 'yes' && { type };
        return type === 'yes' && vote === 'yes' && { type };
      },
      // After an abort, it may have forgotten its yes.
      replies: ({ type, to }, { request, after }) =>
        type === 'no' &&
        request.type === 'prepare' &&
        to === request.from &&
        after.decision === 'abort' && { type },
      implies: ({ type }, _, isLogged) => {
        if (isLogged('stimulus') || (type !== 'yes' && type !== 'no')) return [];
        return [{ type: type === 'yes' ? 'chooseYes' : 'chooseNo' }];
      },
    },
  },
};
