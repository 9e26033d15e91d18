import { alterChart, choice, type MutationsOf } from '#faultline';
import { assign } from 'xstate';
import type { Given, Sizes } from '../parameters.ts';
import type { roles } from '../spec.ts';
import type { FullChart } from './server.ts';
import {
  fullStartOf,
  fullTypes,
  stored,
  withoutStates,
  type FullInput,
  type Waits,
} from './state.ts';

/**
 * A server whose writes reach the disk with a delay. Its input says what has to wait for the disk.
 * The waits to send and to count are in `full-log.ts`, and the wait to acknowledge is in
 * `fewer-replies.ts`.
 *
 * Source: Vanlightly, RaftFsync.tla; Ongaro 2014, §10.2.1.
 */
function withFsync(chart: FullChart): FullChart {
  return alterChart(chart, {
    on: { fsync: { guard: 'isUnwritten', actions: 'fsync' } },
    states: {
      leader: { on: { fsync: { guard: 'isUnwritten', actions: ['fsync', 'replicate'] } } },
    },
  });
}

/** The new guard and action. */
export const rules = fullTypes
  .extend({
    guards: {
      isUnwritten: ({ context }) => stored(context) < context.log.length,
    },
    actions: {
      fsync: assign({ fsyncIndex: ({ context }) => context.log.length }),
    },
  })
  .createMachine(withoutStates);

/** The option. */
export const parameters = {
  fsyncs: choice(['at-once', 'before-sending', 'while-sending'], {
    says: "when a leader's entries reach its disk",
    group: 'Fsync',
  }),
};

/** Whether writes reach the disk in a step of their own. */
export const writesLate = ({ fsyncs }: Given) => fsyncs !== 'at-once';

/** The changes of the chart. */
export const changesFor = (given: Given) => [writesLate(given) && withFsync];

/** The rules of figure 2 that a model changes. */
export const differencesFor = (given: Given) => [
  writesLate(given) && 'a follower replies to entries only when they arrive again after its fsync',
];

/**
 * Two safe ways to write to disk. A leader that sends only entries on its disk can count its own
 * copy immediately. A leader that sends entries immediately, so that all disks work in parallel,
 * has to wait before it counts its own copy.
 */
const waitsWhere = {
  'before-sending': { toAnswer: true, toSend: true, toCount: false },
  'while-sending': { toAnswer: true, toSend: false, toCount: true },
};

/** What a server waits for. */
export const inputFor = ({ fsyncs }: Given) =>
  fsyncs !== 'at-once' && { waits: waitsWhere[fsyncs] };

/** All writes of a server can reach its disk at any time. */
export const stimuliFor = (given: Given) => (writesLate(given) ? [{ type: 'fsync' }] : []);

/** The named models. */
export const sizes = {
  fsyncing: { candidates: 2, fsyncs: 'while-sending', crashes: 1 },
  'fsyncing-first': { candidates: 1, terms: 1, fsyncs: 'before-sending', crashes: 1 },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  fsyncing: 'a leader sends entries before they reach its disk',
  'fsyncing-first': 'a leader sends entries only after they reach its disk',
} satisfies Record<keyof typeof sizes, string>;

/** A server that doesn't wait for its disk in one case. */
const hasty = (not: Partial<Waits>) => ({
  context: ({ input }: { readonly input: FullInput }) =>
    fullStartOf({ ...input, ...(input.waits && { waits: { ...input.waits, ...not } }) }),
});

/** Bugs that lose entries which are not on disk yet. */
export const mutations = {
  'answers-before-fsync': {
    says: 'a follower acknowledges an entry before the entry is on its disk',
    group: 'Fsync',
    violates: 'committedIsStored',
    steps: 9,
    parameters: { terms: 1, candidates: 1, fsyncs: 'while-sending', crashes: 1 },
    charts: { server: hasty({ toAnswer: false }) },
  },
  'sends-before-fsync': {
    says: 'a leader that counts its own copy immediately sends an entry before it is on its disk',
    group: 'Fsync',
    violates: 'committedIsStored',
    steps: 11,
    parameters: { terms: 1, candidates: 1, fsyncs: 'before-sending', crashes: 1 },
    charts: { server: hasty({ toSend: false }) },
  },
  'counts-before-fsync': {
    says: 'a leader that sends entries immediately counts its own copy before it is on its disk',
    group: 'Fsync',
    violates: 'committedIsStored',
    steps: 11,
    parameters: { terms: 1, candidates: 1, fsyncs: 'while-sending', crashes: 1 },
    charts: { server: hasty({ toCount: false }) },
  },
} as const satisfies MutationsOf<typeof roles>;
