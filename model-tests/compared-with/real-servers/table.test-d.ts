import {
  defaultFairness,
  defineProtocol,
  role,
  send,
  weak,
  type Received,
  type Sent,
  type ViewOf,
} from 'faultline';
import { caller } from 'faultline/specs/caller';
import { table } from 'faultline/specs/table';
import type { Fields, Row, TableRequest, TableResponse, Update } from 'faultline/specs/table';
import type { ColumnTest, RowCondition, UpdateRows } from 'faultline/specs/table';
import { assign, setup } from 'xstate';

interface Job {
  status: 'free' | 'taken';
  owner: string | null;
  until: number;
}

const worker = setup({
  types: {
    context: {} as { id: string; job: number; until: number },
    events: {} as Received<TableResponse<Job, number>> | { type: 'take'; until: number },
    emitted: {} as Sent<TableRequest<Job>>,
  },
  actions: {
    claim: send('db', ({ context }) => ({
      type: 'update',
      row: context.job,
      set: context.until > 0 ? { status: 'taken', owner: context.id } : { until: 1 },
      where: [{ owner: null }, { status: 'free', until: { lt: 5 } }, { id: { gt: 1 } }],
    })),
    extend: send('db', { type: 'update', where: { id: 1 }, add: { until: 1 } }),
    list: send('db', () => ({ type: 'select', orderBy: 'until', limit: 1 })),
    create: send('db', () => ({ type: 'insert', row: 2, fields: { status: 'free' } })),
    // @ts-expect-error -- There is no such column.
    misspelledSet: send('db', () => ({ type: 'update', row: 1, set: { ownr: 'a' } })),
    // @ts-expect-error -- There is no such column.
    misspelledWhere: send('db', { type: 'delete', where: [{ owner: null, untl: 1 }] }),
    // @ts-expect-error -- There is no such column.
    misspelledOrder: send('db', () => ({ type: 'select', orderBy: 'untl' })),
    // @ts-expect-error -- The column is numeric.
    mixed: send('db', () => ({ type: 'select', where: { until: { lt: 'noon' } } })),
    // @ts-expect-error -- The column isn't numeric.
    addsToText: send('db', { type: 'update', row: 1, add: { owner: 1 } }),
  },
}).createMachine({
  context: { id: 'a', job: 1, until: 0 },
  on: {
    row: {
      actions: assign({
        job: ({ event }) => event.row,
        until: ({ event }) => event.fields?.until ?? 0,
      }),
    },
    rows: { actions: assign({ job: ({ event }) => Number(event.rows[0]?.row) }) },
    changed: { guard: ({ event }) => event.count === 1 && (event.fields?.until ?? 0) < 3 },
  },
});

setup({ types: { events: {} as Received<Row<Job>>, emitted: {} as Sent<Update> } }).createMachine({
  entry: [
    send('db', () => ({
      type: 'update',
      row: 'a',
      set: {},
      where: [{ x: null }, { y: { lt: 5 } }],
    })),
    send('db', { type: 'update', row: 'a', add: { x: 1 } }),
    send('db', ({ event: { row } }) =>
      row === 'a' ? { type: 'update', row, add: { x: 1 } } : { type: 'update', row, set: { x: 1 } },
    ),
    // @ts-expect-error -- A bound is a number or text.
    send('db', { type: 'update', row: 'a', set: {}, where: { x: { lt: true } } }),
  ],
});

// Programs read statements, as an adapter to a real database does.
type Cell = Fields[string];
interface Audited extends Update {
  readonly user: string;
}
export const written = ({ set = {} }: Audited | UpdateRows): Fields => set;
export const pairs = ({ set = {} }: Update): (readonly [string, Cell])[] =>
  Object.entries(set).map(([name, cell]) => [name, cell]);
export const conditions = ({ where = [] }: Update): RowCondition[] => [where].flat();
// oxlint-disable-next-line typescript/no-unsafe-return -- An untyped condition holds `any`.
export const tests = (condition: RowCondition): (Cell | ColumnTest)[] => Object.values(condition);
const alternatives = [{ owner: null }, { until: { lt: 5 } }];
export const either: RowCondition[] = alternatives;
export const seed = (rows: Parameters<typeof table>[0] = {}): Fields[] => Object.values(rows);
export const optional = (set?: Fields): TableRequest => ({
  type: 'update',
  row: 1,
  set,
  add: { n: 1 },
});
export const increment: Update = { type: 'update', row: 'a', add: { n: 1 } };

export const cellOf = (view: ViewOf<{ db: ReturnType<typeof table> }>) =>
  view.process('db').context.rows.a?.n;

const names: string[] = ['owner'];
const loose: Record<string, Fields> = {};
const takes = [1, 2].map((until) => ({ type: 'take', until }));

defineProtocol({
  id: 'jobs',
  roles: () => ({
    open: table({
      a: { owner: null, until: 0, status: 'free' },
      b: { until: 1, done: false },
    } as const),
    listed: table({ 1: { owner: null, until: 0 } }, { columns: ['owner', 'until', 'note'] }),
    typed: table<Job>(
      { 1: { status: 'free', owner: null } },
      { columns: ['status', 'owner', 'until'] },
    ),
    empty: table(),
    computed: table(loose, { columns: names }),
    app: caller({ to: 'open', request: { type: 'read', row: 'a' }, answers: ['row'] }),
    inline: role(worker, { stimuli: [1, 2].map((until) => ({ type: 'take', until })) }),
    apart: role(worker, { count: 2, stimuli: takes }),
    chosen: role(worker, {
      stimuli: ({ context }) => takes.filter(({ until }) => until > context.until),
    }),
    // @ts-expect-error -- The chart has no such event.
    misspelled: role(worker, { stimuli: [1, 2].map((until) => ({ type: 'tkae', until })) }),
    // @ts-expect-error -- The event has a field.
    bare: role(worker, { stimuli: ['take'] }),
    // @ts-expect-error -- The event has a field.
    incomplete: role(worker, { stimuli: takes.map(({ type }) => ({ type })) }),
  }),
  properties: ({ eventually }) => ({
    typed: eventually(
      'columns have types',
      (view) => {
        const open = view.process('open').context.rows.a!;
        const listed = view.process('listed').context.rows[1]!;
        const typed = view.process('typed').context.rows[1]!;
        const all: readonly Fields[] = [open, listed];
        return [
          all.length > 0,
          open.until < 3 && open.status !== 'taken' && open.owner === 'a' && open.done === true,
          open.addedLater === 1,
          listed.until < 3 && listed.note === 'x',
          names.every((name) => listed[name] !== null),
          // @ts-expect-error -- There is no such column.
          typed.untl === 1,
          typed.owner?.startsWith('a'),
          // @ts-expect-error -- There is no such status.
          typed.status === 'fre',
          view.process('empty').context.rows.a?.any === 1,
          view.process('computed').context.rows.a?.any === 1,
          view.process('app').context.answer === 'row',
          view.process('apart1').alive,
          // @ts-expect-error -- A table is one process.
          view.process('open1').alive,
        ].includes(true);
      },
      { fairness: [...defaultFairness, weak('restart')] },
    ),
  }),
});
