// An image registry collects garbage every 10 minutes. It deletes layers that have been unused for
// an hour, at most `limit` in a pass, and carries the other candidates over to the next pass.
//
// Bug: candidates that were carried over aren't checked again. Meanwhile, a push can find that such
// a layer already exists, skip the upload, and refer to it.
// Fix: check each candidate again in the pass that deletes it. Run (limit = deletions per pass =
// 100): push 101 images and untag them all. After an hour, the sixth pass deletes 100 layers and
// carries over layer 101. Image 101 is pushed again. The next pass deletes its layer. About 2 *
// limit + 17 steps, counting each wait as one, and 70 minutes.
import { boolean, defineProtocol, integer, role } from 'faultline';
import { assign, setup } from 'xstate';

const GC_INTERVAL = 10 * 60_000;
const GRACE_PERIOD = 60 * 60_000;

const isGarbage = (layer, now) =>
  layer !== undefined && layer.unusedSince !== null && now - layer.unusedSince >= GRACE_PERIOD;

function collect({ layers, backlog, limit, fixed }, now) {
  const candidates =
    backlog.length > 0
      ? backlog
      : Object.keys(layers).filter((digest) => isGarbage(layers[digest], now));
  const batch = candidates
    .slice(0, limit)
    .filter((digest) => !fixed || isGarbage(layers[digest], now));
  return {
    layers: Object.fromEntries(
      Object.entries(layers).filter(([digest]) => !batch.includes(digest)),
    ),
    backlog: candidates.slice(limit),
  };
}

const use = ({ layers, tagged }, digest) => ({
  layers: { ...layers, [digest]: { unusedSince: null } },
  tagged: [...tagged, digest],
});

const registry = setup({}).createMachine({
  context: ({ input }) => ({
    fixed: input.fixed,
    limit: input.limit,
    layers: {},
    tagged: [],
    backlog: [],
    nextLayer: 1,
  }),
  initial: 'serving',
  states: {
    serving: {
      after: {
        [GC_INTERVAL]: {
          target: 'serving',
          reenter: true,
          actions: assign(({ context }) => collect(context, Date.now())),
        },
      },
      on: {
        push: {
          actions: assign(({ context }) => ({
            ...use(context, `layer-${context.nextLayer}`),
            nextLayer: context.nextLayer + 1,
          })),
        },
        pushAgain: { actions: assign(({ context, event }) => use(context, event.digest)) },
        untag: {
          actions: assign(({ context, event }) => ({
            layers: { ...context.layers, [event.digest]: { unusedSince: Date.now() } },
            tagged: context.tagged.filter((digest) => digest !== event.digest),
          })),
        },
      },
    },
  },
});

export const registryGcBacklog = defineProtocol({
  id: 'registry-gc-backlog',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 1000, default: 100 }),
  },
  roles: ({ fixed, limit }) => ({
    registry: role(registry, {
      input: { fixed, limit },
      stimuli: ({ context }) => [
        { type: 'push' },
        ...Object.keys(context.layers).map((digest) => ({
          type: context.tagged.includes(digest) ? 'untag' : 'pushAgain',
          digest,
        })),
      ],
    }),
  }),
  time: { timeouts: 'timed', tick: 60_000 },
  budgets: ({ fixed }) => (fixed ? { registry: { push: 2 } } : undefined),
  properties: ({ invariant }) => ({
    imagesArePullable: invariant('the layer of every tagged image exists', (view) => {
      const { layers, tagged } = view.process('registry').context;
      return tagged.every((digest) => layers[digest] !== undefined);
    }),
  }),
});
