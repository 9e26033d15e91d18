import type { Received, Sent } from '#faultline';
import type { ContextFrom, InputFrom } from 'xstate';
import type { Vote } from '../../atomic-commit/decision.ts';
import { extendChart } from '../../helpers/extend-chart.ts';
import type { Ack, No, Yes } from '../../two-phase-commit/chart.ts';
import * as core from '../chart.ts';

/**
 * The phase of a process: q, w, p, c and a in the sources. Only the variant with quorums has
 * `preAborted`.
 */
export type Phase = core.Phase | 'preAborted';

/** The reply to a stateRequest. */
export type StateReport = { readonly type: 'stateReport'; readonly phase: Phase };

/**
 * The coordinator of `chart.ts`, with what extensions need: it reads its log after a restart, and
 * has more phases.
 */
export const coordinator = extendChart(
  core.coordinator,
  {
    input: {} as InputFrom<typeof core.coordinator> & {
      /** The log that a restarted coordinator finds. */
      readonly recovered?: { readonly phase: Phase };
    },
    context: {} as Omit<ContextFrom<typeof core.coordinator>, 'phase'> & { readonly phase: Phase },
    actions: {} as { type: 'log'; params: Phase },
    tags: {} as 'recovering',
  },
  (context, { recovered }) =>
    recovered ? { ...context, phase: phaseAfterCrash(recovered) } : context,
);

/**
 * The participant of `chart.ts`, with what extensions need: it reads its log after a restart, and
 * has more phases.
 */
export const participant = extendChart(
  core.participant,
  {
    input: {} as InputFrom<typeof core.participant> & {
      /** The log that a restarted participant finds. */
      readonly recovered?: { readonly phase: Phase; readonly vote: Vote };
    },
    context: {} as Omit<ContextFrom<typeof core.participant>, 'phase' | 'seen'> & {
      readonly seen: readonly Phase[];
      readonly phase: Phase;
    },
    events: {} as
      | Received<core.CanCommit | core.Command | StateReport | Ack>
      | { type: 'chooseYes' }
      | { type: 'chooseNo' },
    emitted: {} as Sent<Yes | No | Ack | StateReport | core.Command>,
    actions: {} as
      | { type: 'log'; params: Phase }
      | { type: 'recordState'; params: Phase }
      | { type: 'recordReply'; params: Received<StateReport | Ack> },
    guards: {} as { type: 'hasSeen'; params: Phase },
    tags: {} as 'recovering',
  },
  (context, { recovered }) =>
    recovered ? { ...context, phase: phaseAfterCrash(recovered), vote: recovered.vote } : context,
);

/**
 * The phase of a restarted process, according to its log. If it had not voted or requested votes
 * yet, no other process can rely on it, so it aborts.
 */
function phaseAfterCrash(log: { readonly phase: Phase }): Phase {
  return log.phase === 'initial' ? 'aborted' : log.phase;
}

/** A guard: whether the log has this phase. */
export const isIn =
  (phase: Phase) =>
  ({ context }: { readonly context: { readonly phase: Phase } }) =>
    context.phase === phase;

/** The message that announces the decision in the log. */
export const decisionIn = ({ context }: { readonly context: { readonly phase: Phase } }) =>
  ({ type: context.phase === 'committed' ? 'commit' : 'abort' }) as const;
