// A calendar marks an edited entry as dirty. Every minute, it uploads the entry if it is dirty.
// Bug: the user edits during an upload. The uploader marks the entry as clean, so the edit stays
// local.
// Fix: the uploader marks the entry as clean only if it still has the revision from before the
// upload.
// Report: issue 92 of the chroncal project, fixed by #160.
import { boolean, defineProtocol, role, send, type Received, type Sent } from 'faultline';
import { table, type TableRequest, type TableResponse } from 'faultline/specs/table';
import { assign, enqueueActions, setup } from 'xstate';

type Entry = { text: string; isDirty: boolean; revision: number; etag: number };
type Edit = { type: 'edit'; text: string };
type Upload = { type: 'upload'; text: string; etag: number };
type UploadReply = { type: 'uploaded'; etag: number } | { type: 'refused' };

const row = 'entry';
const edits = ['a', 'b'].map((text): Edit => ({ type: 'edit', text }));

const user = setup({
  types: {
    events: {} as Edit | Received<TableResponse<Entry>>,
    emitted: {} as Sent<TableRequest<Entry>>,
  },
}).createMachine({
  initial: 'viewing',
  states: {
    viewing: {
      on: {
        edit: {
          target: 'writing',
          actions: send('database', ({ event: { text } }) => ({
            type: 'update',
            row,
            set: { text, isDirty: true },
            add: { revision: 1 },
          })),
        },
      },
    },
    writing: { on: { changed: 'viewing' } },
  },
});

const uploader = setup({
  types: {
    input: {} as { fixed: boolean },
    context: {} as { fixed: boolean; revision: number; etag: number },
    events: {} as Received<TableResponse<Entry> | UploadReply>,
    emitted: {} as Sent<TableRequest<Entry> | Upload>,
  },
  actions: {
    readEntry: send('database', { type: 'read', row }),
    // The application does the next two updates in one SQL statement.
    writeEtag: send('database', ({ context: { etag } }) => ({
      type: 'update',
      row,
      set: { etag },
    })),
    markClean: send('database', ({ context: { fixed, revision } }) => ({
      type: 'update',
      row,
      set: { isDirty: false },
      where: fixed ? { revision } : {},
    })),
  },
}).createMachine({
  context: ({ input }) => ({ fixed: input.fixed, revision: 0, etag: 0 }),
  initial: 'idle',
  states: {
    idle: { after: { 60_000: 'readingFlag' } },
    readingFlag: {
      entry: 'readEntry',
      on: {
        row: [
          { guard: ({ event }) => !event.fields!.isDirty, target: 'idle' },
          {
            target: 'readingText',
            actions: assign(({ event: { fields } }) => ({
              revision: fields!.revision,
              etag: fields!.etag,
            })),
          },
        ],
      },
    },
    readingText: {
      entry: 'readEntry',
      on: {
        row: {
          target: 'uploading',
          actions: send('remote', ({ context: { etag }, event }) => ({
            type: 'upload',
            text: event.fields!.text,
            etag,
          })),
        },
      },
    },
    uploading: {
      on: {
        refused: 'idle',
        uploaded: { target: 'writingEtag', actions: assign(({ event: { etag } }) => ({ etag })) },
      },
    },
    writingEtag: { entry: 'writeEtag', on: { changed: 'markingClean' } },
    markingClean: { entry: 'markClean', on: { changed: 'idle' } },
  },
});

const remote = setup({
  types: {
    context: {} as { text: string; etag: number },
    events: {} as Received<Upload>,
    emitted: {} as Sent<UploadReply>,
  },
  actions: {
    storeIfCurrent: enqueueActions(({ context, event, enqueue }) => {
      if (event.etag === context.etag) {
        const etag = context.etag + 1;
        enqueue.assign({ text: event.text, etag });
        enqueue.emit({ type: 'uploaded', to: event.from, etag });
      } else {
        enqueue.emit({ type: 'refused', to: event.from });
      }
    }),
  },
}).createMachine({
  context: { text: 'a', etag: 0 },
  on: { upload: { actions: 'storeIfCurrent' } },
});

/** A calendar whose revisions and ETags keep growing. It has the bug unless you set `fixed`. */
export const calendarSync = defineProtocol({
  id: 'sync',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    user: role(user, { stimuli: edits }),
    database: table<Entry>({ [row]: { text: 'a', isDirty: false, revision: 0, etag: 0 } }),
    uploader: role(uploader, { input: { fixed } }),
    remote: role(remote),
  }),
  properties: ({ invariant, alwaysEventually }) => ({
    noLostEdit: invariant('an entry that differs from the remote one is dirty', (view) => {
      const { text, isDirty } = view.process('database').context.rows[row]!;
      return isDirty || text === view.process('remote').context.text;
    }),
    catchesUp: alwaysEventually('the entry is eventually clean if the edits stop', (view) => {
      const { isDirty } = view.process('database').context.rows[row]!;
      return !isDirty || view.process('user').matches('writing');
    }),
  }),
});
