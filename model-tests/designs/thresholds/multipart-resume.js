// Bug: after a restart, the uploader rebuilds its manifest from only the first page of the part
// listing.
// Run: more than threshold parts of one backup are stored, the uploader crashes and resumes, and
// the source ends. The backup is published with parts missing. Fix: follow the listing to its last
// page.
import { boolean, defineProtocol, integer, reply, role, send } from 'faultline';
import { assign, createMachine, fromPromise } from 'xstate';

const ask = (type, fields) =>
  send('bucket', ({ context: c }) => ({ type, upload: `backup-${c.backup}`, ...fields(c) }));
const next = assign(({ context }) => ({ backup: context.backup + 1, offset: 0, manifest: 0 }));
const learn = assign({ manifest: ({ context, event }) => Math.min(context.offset, event.upTo) });
const uploader = createMachine(
  {
    context: ({ input }) => ({
      fixed: input.fixed,
      backup: 1,
      offset: 0,
      manifest: 0,
      ...input.recovered,
    }),
    initial: 'booting',
    states: {
      booting: {
        always: [{ guard: ({ context }) => context.offset > 0, target: 'listing' }, 'idle'],
      },
      idle: { on: { begin: 'reading' } },
      listing: {
        entry: ask('list', (c) => ({ marker: c.manifest })),
        on: {
          page: [
            {
              guard: ({ context, event }) => context.fixed && event.truncated,
              target: 'listing',
              reenter: true,
              actions: learn,
            },
            { target: 'reading', actions: learn },
          ],
        },
      },
      reading: {
        invoke: {
          src: 'readChunk',
          onDone: [
            { guard: ({ event }) => event.output === 'chunk', target: 'putting' },
            {
              target: 'idle',
              actions: [ask('complete', (c) => ({ parts: c.manifest, size: c.offset })), next],
            },
          ],
          onError: 'backoff',
        },
      },
      backoff: {
        after: { 1000: 'reading' },
        on: { giveUp: { target: 'idle', actions: [ask('abort', () => ({})), next] } },
      },
      putting: {
        entry: ask('put', (c) => ({ part: c.offset + 1 })),
        on: {
          stored: {
            guard: ({ context: c, event }) =>
              event.upload === `backup-${c.backup}` && event.part === c.offset + 1,
            target: 'reading',
            actions: assign(({ context: c }) => ({
              offset: c.offset + 1,
              manifest: c.manifest + 1,
            })),
          },
        },
      },
    },
  },
  { actors: { readChunk: fromPromise(async () => 'end') } },
);

const bucket = createMachine({
  context: ({ input }) => ({ pageSize: input.threshold, parts: 0 }),
  on: {
    put: {
      actions: [
        assign({ parts: ({ event }) => event.part }),
        reply(({ event: { upload, part } }) => ({ type: 'stored', upload, part })),
      ],
    },
    list: {
      actions: reply(({ context: c, event }) => {
        const upTo = Math.min(c.parts, event.marker + c.pageSize);
        return { type: 'page', upTo, truncated: upTo < c.parts };
      }),
    },
    abort: { actions: assign({ parts: 0 }) },
    complete: {
      actions: [
        assign({ parts: 0 }),
        send('catalog', ({ event: { upload, parts, size } }) => ({
          type: 'publish',
          upload,
          parts,
          size,
        })),
      ],
    },
  },
});

const catalog = createMachine({
  context: { upload: null, parts: 0, size: 0 },
  on: {
    publish: { actions: assign(({ event: { upload, parts, size } }) => ({ upload, parts, size })) },
  },
});

export const multipartResume = defineProtocol({
  id: 'multipart-resume',
  parameters: {
    fixed: boolean({ default: false }),
    threshold: integer({ min: 2, max: 1024, default: 250 }),
  },
  roles: (input) => ({
    uploader: role(uploader, {
      input,
      stimuli: ['begin', 'giveUp'],
      durable: ['backup', 'offset'],
      actors: { readChunk: { done: ['end', 'chunk'], error: ['EIO'] } },
    }),
    bucket: role(bucket, { input }),
    catalog: role(catalog),
  }),
  network: { order: 'fifo' },
  faults: { crash: { max: 1, roles: ['uploader'], restart: true } },
  depthMax: ({ fixed }) => (fixed ? 13 : undefined),
  properties: ({ invariant }) => ({
    whole: invariant(
      'a published backup has all its parts',
      (view) => view.process('catalog').context.parts === view.process('catalog').context.size,
    ),
  }),
});
