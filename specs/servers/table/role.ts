import { alterChart, reply, role, withEvent } from '#faultline';
import { asServer, requireShape, shape, tiesField, withTies } from '#faultline/internal';
import type { Received, Sent } from '#faultline';
import type { Role, ServerChart, Shape } from '#faultline/internal';
import { assign, enqueueActions, setup } from 'xstate';
import type {
  CallNumber,
  Cell,
  Changed,
  ChangedRows,
  ColumnTest,
  DeleteRow,
  Fields,
} from './messages.ts';
import type {
  Insert,
  Read,
  Row,
  RowId,
  SelectedRows,
  SelectRows,
  TableRequest,
} from './messages.ts';
import { changedRows, matchingRows, replied, selectedRows, storedFields } from './rows.ts';
import type { Assignments, RowChange, RowsById } from './rows.ts';
import { rowChangeTexts, statementText } from './texts.ts';

export type {
  Changed,
  ChangedRows,
  ColumnTest,
  DeleteRow,
  DeleteRows,
  Fields,
  Insert,
  Read,
  Row,
  RowCondition,
  SelectedRows,
  SelectRows,
  TableRequest,
  TableResponse,
  Update,
  UpdateRows,
} from './messages.ts';

/** How a table behaves in a model. */
export interface TableOptions<Name extends string = string> {
  /**
   * Its columns. With this list, each row has all of them, and naming any other is an error. `id`
   * can always be named.
   */
  readonly columns?: readonly Name[];
  /**
   * If true, each client has one connection, which keeps its order. If false, messages travel over
   * the protocol's network. By default, a client has a pool, so its concurrent statements and their
   * replies can overtake each other.
   */
  readonly ordered?: boolean;
  /**
   * Whether a client's library sends a request again if a crash has lost its reply; false by
   * default, as in `pg`.
   */
  readonly resends?: boolean;
}

/**
 * A table of a database, as a role of your protocol. Each statement is a message and takes effect
 * at once. What is written survives a crash.
 *
 * Properties see each column with the type of its initial values. To choose the types, write
 * `table<Job>(…)`.
 *
 * @param rows - The rows at the start, by their ids.
 * @throws FaultlineError `FL108` for an invalid row, or an unknown or invalid option.
 *
 * @example
 * defineProtocol({
 *   id: 'seats',
 *   title: 'One seat, two buyers',
 *   roles: () => ({ seats: table({ a1: { soldTo: null } }), buyer: role(buyer, { count: 2 }) }),
 * });
 */
export function table<
  Columns extends object = never,
  Given extends Readonly<Record<string, object>> = Readonly<Record<string, Partial<Columns>>>,
  const Name extends string = keyof Columns & string,
>(rows?: Given, options?: TableOptions<Name>): TableRole<RowOf<Columns, Given[keyof Given], Name>>;
/** A table whose columns have no types. `ReturnType<typeof table>` takes this last signature. */
export function table(rows?: RowsById, options?: TableOptions): TableRole<Fields>;
export function table(rows: RowsById = {}, options: TableOptions = {}): Role {
  const known = {
    columns: optional(shape.list(shape.text)),
    ordered: optional(shape.flag),
    resends: optional(shape.flag),
  };
  requireShape('table() is called', options, record(known));
  const { columns, ordered = true, resends = false } = options;
  requireShape('table() is called', rows, shape.dictionary(byColumn(columns, shape.any)));
  const nulls = Object.fromEntries((columns ?? []).map((column) => [column, null]));
  const filled = Object.entries(rows).map(
    ([row, fields]) => [row, { ...nulls, ...fields }] as const,
  );
  const input = { rows: Object.fromEntries(filled) };
  const anyOrder = {
    rows: ({ unordered }: SelectedRows) => (unordered === true ? 'rows' : undefined),
    changed: (answer: ChangedRows) => (answer.rows === undefined ? undefined : 'rows'),
  };
  return asServer(
    role(chartFor(nulls, input.rows), {
      input,
      durable: ['rows'],
      anyOrder,
      ghostFields: [tiesField],
    }),
    {
      isOrdered: ordered,
      // A pool runs each statement on any free connection.
      ...(options.ordered === undefined && { overtakes: () => true }),
      ...(Object.keys(options).length === 0 && { earlier: { beforeConnections: {} } }),
      chartBeforeLag: (chart: ReturnType<typeof chartFor>) => withoutTies(chart, input.rows),
      withRestarts: ({ chart }) => ({ chart: alterChart(chart, { on: { connectionClosed: {} } }) }),
      lateRequests: { types: ['insert', 'update', 'delete'], events: [] },
      connection: { repeatsRequests: resends },
      requests: statementsFor(columns),
      messageText: statementText,
      changeTexts: rowChangeTexts,
    },
  );
}

type TableRole<Columns> = Role<
  ServerChart<ReturnType<typeof chartFor>, Stored<Columns>, Sent<Reply>>,
  undefined
>;

/** The type of a row. */
type RowOf<Columns, Initial, Name extends string> = [Columns] extends [never]
  ? RowLike<Initial, Name>
  : Columns;

/**
 * The type of a row, from the initial rows and the listed columns. Any string can index it, as in a
 * loop over names.
 */
type RowLike<Initial, Name extends string> = Fields &
  ColumnsLike<Initial, string extends Name ? KeysOf<Initial> : Name>;

type ColumnsLike<Initial, Name extends string> = {
  readonly [Column in Name]: ColumnLike<CellsOf<Initial, Column>>;
};

type KeysOf<Initial> = Initial extends unknown ? keyof Initial & string : never;

type CellsOf<Initial, Name> = Initial extends unknown
  ? Name extends keyof Initial
    ? Initial[Name]
    : null
  : never;

/** A column that starts with only nulls can get any value. */
type ColumnLike<Cells> = [Cells] extends [null | undefined] ? Cell : Widened<Cells>;

type Widened<Value> = Value extends string
  ? string
  : Value extends number
    ? number
    : Value extends boolean
      ? boolean
      : Value extends undefined
        ? null
        : Value;

/** The context of a table. */
interface Stored<Columns = Fields> {
  readonly rows: Readonly<Record<string, Columns>>;
}

/** @param nulls - The columns that an insert leaves null unless it sets them. */
const chartFor = (nulls: Fields, initial: RowsById) =>
  setup({
    types: {
      input: {} as Stored & { readonly recovered?: Stored },
      context: {} as Stored,
      events: {} as Received<TableRequest>,
      emitted: {} as Sent<Reply<RowId>>,
    },
    guards: {
      isMissing: ({ context }, { row }: Insertion) => !Object.hasOwn(context.rows, row),
    },
    actions: {
      insert: assign({
        rows: ({ context: { rows } }, { row, fields }: Insertion) => ({
          ...rows,
          [row]: { ...nulls, ...storedFields({ rows, initial }, fields) },
        }),
      }),
      change: enqueueActions(({ context: { rows }, enqueue }, statement: Received<RowChange>) => {
        const found = changedRows({ rows, initial }, statement);
        enqueue.assign({ rows: rowsAfter(rows, statement, found) });
        const answer = changeAnswer(statement, replied({ rows, initial }, found));
        enqueue.emit(Object.assign(answer, { to: statement.from }));
      }),
      answerRow: reply(({ context: { rows } }, read: Read<RowId>) => {
        const [found] = replied({ rows, initial }, matchingRows({ rows, initial }, [read.row]));
        return { type: 'row', row: read.row, fields: found?.fields ?? null, ...callIn(read) };
      }),
      answerRows: reply(({ context: { rows } }, select: SelectRows) => {
        const found = selectedRows({ rows, initial }, select);
        return withTies(selectAnswer(select, found.rows), found.ties);
      }),
      answerChanged: reply((_, insert: Insertion) => ({
        type: 'changed',
        row: insert.row,
        count: 1,
        ...callIn(insert),
      })),
      answerUnchanged: reply((_, insert: Insertion) => ({
        type: 'changed',
        row: insert.row,
        count: 0,
        ...callIn(insert),
      })),
    },
  }).createMachine({
    id: 'table',
    context: ({ input: { rows, recovered } }) => recovered ?? { rows },
    on: {
      read: { actions: withEvent('answerRow') },
      select: { actions: withEvent('answerRows') },
      insert: [
        {
          guard: withEvent('isMissing'),
          actions: [withEvent('insert'), withEvent('answerChanged')],
        },
        { actions: withEvent('answerUnchanged') },
      ],
      update: { actions: withEvent('change') },
      delete: { actions: withEvent('change') },
    },
  });

type Reply<Id extends RowId = string> =
  Row<Fields, Id> | SelectedRows | Changed<Fields, Id> | ChangedRows;
type Insertion = Insert<Fields, RowId>;

function rowsAfter(rows: RowsById, { type }: RowChange, changed: SelectedRows['rows']): RowsById {
  const byId = Object.fromEntries(changed.map(({ row, fields }) => [row, fields]));
  if (type === 'update') return { ...rows, ...byId };
  return Object.fromEntries(Object.entries(rows).filter(([row]) => !Object.hasOwn(byId, row)));
}

function changeAnswer(statement: RowChange, rows: SelectedRows['rows']): Reply<RowId> {
  const isReturned = statement.type === 'update' && statement.returning === true;
  const type = 'changed';
  const call = callIn(statement);
  if (!('row' in statement))
    return { type, ...call, count: rows.length, ...(isReturned && { rows }) };
  const { row } = statement;
  if (rows[0] === undefined) return { type, ...call, row, count: 0 };
  return { type, ...call, row, count: 1, ...(isReturned && { fields: rows[0].fields }) };
}

function selectAnswer(select: SelectRows, rows: SelectedRows['rows']): SelectedRows {
  return {
    type: 'rows',
    rows,
    ...(select.orderBy === undefined && { unordered: true }),
    ...callIn(select),
  };
}

/** A table that sorts ties by id, for the links of earlier versions. */
function withoutTies(chart: ReturnType<typeof chartFor>, initial: RowsById) {
  return chart.provide({
    actions: {
      answerRows: reply(({ context: { rows } }, select: SelectRows) =>
        selectAnswer(select, selectedRows({ rows, initial }, select).rows),
      ),
    },
  });
}

function callIn({ call }: CallNumber): CallNumber {
  return call === undefined ? {} : { call };
}

const { optional, record } = shape;

/** A record with a value for some columns. */
function byColumn(columns: readonly string[] | undefined, value: Shape): Shape {
  if (columns === undefined) return shape.dictionary(value);
  return record(Object.fromEntries(columns.map((column) => [column, optional(value)])));
}

function statementsFor(columns: readonly string[] | undefined) {
  const number = shape.where('a number', Number.isFinite);
  const row = shape.either(shape.text, number);
  const bound = optional(row);
  const cell = shape.where(
    'a string, a number, true, false or null',
    (one) => one === null || typeof one !== 'object',
  );
  const test = shape.refined(
    record({ ne: optional(cell), lt: bound, lte: bound, gt: bound, gte: bound }),
    (given: ColumnTest, path) =>
      Object.keys(given).length > 0
        ? undefined
        : { problem: `no test in "${path}"`, fix: 'use ne, lt, lte, gt or gte.' },
  );
  const readable = columns && ['id', ...columns];
  const condition = byColumn(readable, shape.either(cell, test));
  const where = optional(shape.either(condition, shape.list(condition)));
  const call = optional(shape.any);
  const flag = optional(shape.flag);
  const fields = byColumn(columns, shape.any);
  const targeted = (inner: Shape) =>
    shape.refined(inner, (given: Partial<DeleteRow>) =>
      (given.row ?? given.where) === undefined
        ? {
            problem: 'neither "row" nor "where"',
            fix: 'give one of them. For all rows, write where: {}.',
          }
        : undefined,
    );
  const column =
    readable === undefined
      ? { ...shape.text, says: 'a column, or "id"' }
      : shape.oneOf(...readable);
  const select = record({
    call,
    where,
    orderBy: optional(shape.either(column, shape.list(column))),
    descending: flag,
    limit: optional(shape.whole(0)),
  });
  const update = record({
    call,
    row: optional(row),
    set: optional(fields),
    add: optional(byColumn(columns, number)),
    where,
    returning: flag,
  });
  return {
    read: record({ call, row }),
    select: shape.refined(select, ({ orderBy, limit, descending }: SelectRows) =>
      orderBy === undefined && (limit ?? descending) !== undefined
        ? {
            problem: `"${limit === undefined ? 'descending' : 'limit'}" but no "orderBy", which is not supported`,
            fix: "add orderBy: 'id'. To get any matching row, select all of them, and use the first.",
          }
        : undefined,
    ),
    insert: record({ call, row, fields }),
    update: shape.refined(targeted(update), ({ set, add }: Assignments) => {
      if ((set ?? add) === undefined) {
        return {
          problem: 'neither "set" nor "add"',
          fix: 'say what to write, as in set: { owner: null }.',
        };
      }
      const both = Object.keys(add ?? {}).find((column) => Object.hasOwn(set ?? {}, column));
      return both === undefined
        ? undefined
        : { problem: `"${both}" in "set" and in "add"`, fix: 'keep one of them.' };
    }),
    delete: targeted(record({ call, row: optional(row), where })),
  };
}
