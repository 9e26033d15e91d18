import { alterChart, boolean, type MutationsOf, type ValuesOf } from '#faultline';
import type { roles } from '../spec.ts';
import type { Charts } from './base.ts';

/** The charts without the timeouts that cause an abort. */
function withoutSuspicion(charts: Charts): Charts {
  return {
    coordinator: alterChart(charts.coordinator, { states: { waiting: { after: undefined } } }),
    participant: alterChart(charts.participant, {
      states: { 'working.waiting': { after: undefined } },
    }),
  };
}

/** The option. */
export const parameters = {
  patient: boolean({
    says: 'whether no process mistakes a slow reply for a failure before the decision',
    group: 'Patient processes',
  }),
};

/** The charts for the value of the option. */
export const extend = (charts: Charts, { patient }: ValuesOf<typeof parameters>) =>
  patient ? withoutSuspicion(charts) : charts;

/** The named models. */
export const sizes = {
  patient: { participants: 2, crashes: 0, patient: true },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  patient: 'no process mistakes a slow reply for a failure',
} satisfies Record<keyof typeof sizes, string>;

/** What goes wrong if no process mistakes a slow reply for a failure. */
export function expectedIfPatient({
  participants,
  crashes,
  cooperative,
  presumes,
}: {
  readonly participants: number;
  readonly crashes: number;
  readonly cooperative: boolean;
  readonly presumes: string;
}) {
  const violated = 'violated' as const;
  return {
    // The coordinator commits if all votes are yes. But it waits forever for a crashed participant.
    canAbortAfterYes: violated,
    ...(crashes > 0 && { decides: violated }),
    // A restarted coordinator with an empty log doesn't start the transaction again, so
    // participants wait for it forever. The coordinator also waits forever if no participant is
    // left that asks.
    ...(crashes > 0 &&
      (presumes !== 'nothing' || crashes >= participants) && { termination: violated }),
    // A participant that is asked for the decision before its vote aborts. Then the coordinator
    // waits forever for its vote.
    ...(cooperative &&
      participants > 1 && { termination: violated, decides: violated, neverBlocks: violated }),
  };
}

/** A bug that only patient processes show: otherwise, any abort could be due to a timeout. */
export const mutations = {
  'never-commits': {
    says: 'the coordinator aborts when it has all votes, even if all are yes',
    group: 'Patient processes',
    violates: 'commits',
    steps: 5,
    parameters: { participants: 1, crashes: 0, patient: true },
    charts: {
      coordinator: { states: { waiting: { always: { target: 'aborted' } } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
