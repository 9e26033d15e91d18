import { broadcast, defineProtocol, integer, processIds, role, strong, weak } from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, emit, setup } from 'xstate';
import { monitors } from '../saga/properties.ts';
import { serving, type Comp, type Effect, type Entry, type Exec } from '../saga/spec.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/**
 * A service in a saga without an orchestrator. After its step, it asks the next service to execute
 * its own. If the step fails or is compensated, it asks the previous service to compensate.
 *
 * Source: Richardson 2018, §4.2 (choreography); Garcia-Molina & Salem 1987 (steps and their
 * compensation).
 */
const service = setup({
  types: {
    input: {} as {
      /** The previous service; empty for the first one. */
      readonly previous: readonly ProcessId[];
      readonly next: readonly ProcessId[];
      /** What a restarted service finds on disk. */
      readonly recovered?: { readonly entry: Entry | null };
    },
    context: {} as {
      readonly previous: readonly ProcessId[];
      readonly next: readonly ProcessId[];
      /** The state of its step; `null` before it is requested. It survives a crash. */
      readonly entry: Entry | null;
    },
    events: {} as Received<Exec | Comp> | { type: 'sellOut' | 'restock' },
    emitted: {} as Sent<Exec | Comp> | Effect,
  },
  guards: {
    isNew: ({ context }) => context.entry === null,
    isInEffect: ({ context }) => context.entry === 'executed',
    wasInEffect: ({ context }) => context.entry === 'executed' || context.entry === 'compensated',
  },
  actions: {
    record: assign({ entry: (_, entry: Entry) => entry }),
    observe: emit((_, type: Effect['type']) => ({ type, saga: 'saga' })),
    // The same replies as in the orchestrated saga, but sent to the neighbors.
    answerOk: broadcast(({ context }) => context.next, { type: 'exec' }),
    answerFail: broadcast(({ context }) => context.previous, { type: 'comp' }),
    answerCompOk: broadcast(({ context }) => context.previous, { type: 'comp' }),
  },
}).createMachine({
  id: 'service',
  meta: { faultline: { mainPath: [] } },
  context: ({ input: { previous, next, recovered } }) => ({
    previous,
    next,
    entry: recovered?.entry ?? null,
  }),
  ...serving(),
});

/** The size of the model, and its faults. */
const parameters = {
  services: integer({ min: 1, max: 6, default: 2, says: 'how many steps the saga has' }),
  crashes: integer({ min: 0, max: 3, default: 1, says: 'how many crashes in total' }),
};

/** One service for each step. A client sends requests to the first one, any number of times. */
export const roles = ({ services }: ValuesOf<typeof parameters>) => {
  const ids = processIds('service', services);
  return {
    service: role(service, {
      count: services,
      input: ({ index }) => ({
        previous: ids.slice(0, index).slice(-1),
        next: ids.slice(index + 1, index + 2),
      }),
      durable: ['entry'],
      stimuli: ({ index }) => [
        ...(index === 0 ? [{ type: 'exec' as const, from: 'client' }] : []),
        'sellOut',
        'restock',
      ],
    }),
  };
};

type View = ViewOf<typeof roles>;

/** Every message is eventually delivered, even if others are sent repeatedly, and pauses end. */
const fair = [
  ...(['exec', 'comp'] as const).map((message) => strong({ kind: 'deliver', message })),
  weak('resume'),
];

function isOver(view: View): boolean {
  return (
    all(view, 'executed') ||
    view.all('service').every(({ context }) => context.entry !== 'executed')
  );
}

function all(view: View, entry: Entry): boolean {
  return view.all('service').every(({ context }) => context.entry === entry);
}

/**
 * A saga without an orchestrator. The message broker loses nothing, but can deliver messages more
 * than once.
 */
export const choreographedSaga = defineProtocol({
  id: 'choreographed-saga',
  title: 'Choreographed saga',
  about:
    "A choreographed saga is a sequence of steps at several services without an orchestrator. A service that has executed its step notifies the next one. A service that can't execute its step notifies the previous one, which compensates its own step and notifies the one before it. In the end all steps are in effect or none are, although no process knows the state of the whole saga. In between, others see a saga that is half done: it is atomic, but not isolated.",
  source: 'Richardson 2018, §4.2; Garcia-Molina & Salem 1987',
  parameters,
  sizes: {
    tiny: { services: 2, crashes: 1 },
    small: { services: 3, crashes: 1 },
    medium: { services: 4, crashes: 1 },
    large: { services: 5, crashes: 1 },
  },
  roles,
  network: { order: 'set', duplication: { max: 'unbounded' } },
  faults: ({ crashes }) => ({ crash: { max: crashes, restart: true } }),
  // Properties of a saga without an orchestrator. GS is Garcia-Molina & Salem 1987.
  properties: ({ invariant, leadsTo, reachable }) => ({
    sagaAtomicity: invariant(
      'when no message is left to send, all steps are in effect or none are',
      isOver,
      {
        harm: 'a saga is left half done',
        when: (view) => view.messages.length === 0,
        source: 'GS',
      },
    ),

    finishes: leadsTo(
      'if some steps are in effect, eventually all or none are, if crashed services restart',
      { whenever: (view) => !isOver(view), eventually: isOver },
      { harm: 'a saga never finishes', source: 'GS', fairness: fair, assumes: ['restart'] },
    ),

    // Not guaranteed: each service commits its step on its own.
    isolation: invariant('the effects of a saga become visible all at once or not at all', isOver, {
      harm: 'a half-done saga is visible',
      source: 'against isolation, which GS gives up',
    }),

    canFinish: reachable('all steps are in effect', (view) => all(view, 'executed')),

    canAbort: reachable(
      'all steps before the last have been compensated because the last one failed',
      (view) => {
        const entries = view.all('service').map(({ context }) => context.entry);
        return (
          entries.at(-1) === 'failed' &&
          entries.slice(0, -1).every((entry) => entry === 'compensated')
        );
      },
      { source: 'GS' },
    ),
  }),
  monitors,
  expectations: ({ services }) => (services > 1 ? { isolation: 'violated' } : {}),
  promises: [
    {
      asLongAs: 'services keep their disks, crashed ones restart, and the broker loses no message',
      properties: ['sagaAtomicity', 'finishes', 'exactlyOnceEffect', 'reverseOrder'],
    },
  ],
  tradeOffs: ['isolation'],
  mutations,
  looks,
  sentences,
});
