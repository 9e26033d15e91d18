import { alterChart } from '#faultline';
import { and, assertEvent, assign, cancel, raise } from 'xstate';
import { alsoDoing } from '../../helpers/transitions.ts';
import type { Given } from '../parameters.ts';
import type { FullChart } from './server.ts';
import { fullTypes, withoutStates } from './state.ts';

/**
 * A server that ignores candidates for the minimum election timeout after it has heard from a
 * leader. It also does so after a restart, because it may have confirmed a lease just before its
 * crash.
 *
 * Source: Ongaro 2014, §4.2.3.
 */
function withLeaderStickiness(chart: FullChart): FullChart {
  const on = chart.config.on ?? {};
  const hear = ['hearLeader', 'stopSilenceTimer', 'startSilenceTimer'];
  const fromLeader = (['appendEntries', 'installSnapshot', 'confirm'] as const)
    .filter((type) => type in on)
    .map((type) => [type, alsoDoing(on[type], hear, ['isNewer', 'isStale'])] as const);
  return alterChart(chart, {
    entry: [chart.config.entry ?? [], 'hearLeader', 'startSilenceTimer'].flat(),
    on: {
      ...Object.fromEntries(fromLeader),
      requestVote: [{ guard: and(['hearsLeader', 'isDisruptive']) }, on.requestVote].flat(),
      leaderSilence: { actions: 'missLeader' },
    },
  });
}

/** The new guards and actions. */
export const rules = fullTypes
  .extend({
    guards: {
      hearsLeader: ({ context }) => context.hearsLeader === true,
      isDisruptive: ({ context, event }) => {
        assertEvent(event, 'requestVote');
        return event.term >= context.currentTerm && event.transfer !== true;
      },
    },
    actions: {
      hearLeader: assign({ hearsLeader: true }),
      missLeader: assign({ hearsLeader: false }),
      startSilenceTimer: raise(
        { type: 'leaderSilence' },
        { id: 'leaderSilence', delay: 'electionMin' },
      ),
      stopSilenceTimer: cancel('leaderSilence'),
    },
  })
  .createMachine(withoutStates);

/** The new field of a server's context. */
export interface StickinessState {
  /** Whether it has heard from a leader within the minimum election timeout. */
  readonly hearsLeader?: boolean;
}

/**
 * The changes of the chart. The extension has no option of its own: check-quorum and leases need
 * it.
 */
export const changesFor = ({ checkQuorum, leases }: Given) => [
  (checkQuorum || leases) && withLeaderStickiness,
];
