import { FaultlineError } from '#faultline';
import { byteOrder } from '../etcd/store.ts';
import type { Cell, ColumnTest, Conditional, Fields, RowId } from './messages.ts';
import type { SelectedRows, SelectRows, TableRequest, Update } from './messages.ts';

/** The rows of a table, by their ids. */
export type RowsById = Readonly<Record<string, Fields>>;

/** The rows of a table, with the type of the column `id`. */
export interface Relation {
  readonly rows: RowsById;
  /** Undefined if the table has started empty, and all its ids so far are numeric. */
  readonly idType: 'number' | 'string' | undefined;
}

/** An `update` or a `delete`. */
export type RowChange = Extract<TableRequest, { readonly type: 'update' | 'delete' }>;

type Found = SelectedRows['rows'];

/** The rows of a `select`, in order. */
export function selectedRows(relation: Relation, select: SelectRows): Found {
  const { orderBy, descending = false, limit } = select;
  const found = Object.keys(relation.rows)
    .sort()
    .map((row) => ({ row, fields: relation.rows[row]! }))
    .filter((one) => matches(relation, one, select));
  if (orderBy === undefined) return found;
  const orderOn = (column: string, one: Found[number], other: Found[number]) =>
    orderIn(column, cellAt(relation, one, column), cellAt(relation, other, column));
  return found
    .sort(
      (one, other) =>
        (descending ? -1 : 1) * orderOn(orderBy, one, other) || orderOn('id', one, other),
    )
    .slice(0, limit);
}

/** The rows that a statement changes. Those of an update have their new fields. */
export function changedRows(relation: Relation, statement: RowChange): Found {
  const ids = 'row' in statement ? [statement.row] : Object.keys(relation.rows).sort();
  return ids.flatMap((id) => {
    const [row, fields] = [String(id), fieldsAt(relation, id)];
    if (fields === null || !matches(relation, { row, fields }, statement)) return [];
    return { row, fields: statement.type === 'update' ? updated(fields, statement) : fields };
  });
}

/**
 * The row with an id, or null.
 *
 * @throws FaultlineError `FL203` for a missing id of another type than the table's.
 */
export function fieldsAt({ rows, idType }: Relation, id: RowId): Fields | null {
  if (Object.hasOwn(rows, id)) return rows[id] ?? null;
  if (idType === undefined || (idType === 'number' ? isNumeric(id) : typeof id === 'string')) {
    return null;
  }
  throw new FaultlineError(
    'FL203',
    `The ids of the table are ${idType}s, so it can't have the row ${JSON.stringify(id)}.`,
    `give "row" a ${idType}.`,
  );
}

/** Whether an id is a number, or the text that JavaScript makes of a number. */
export function isNumeric(id: RowId): boolean {
  return Number.isFinite(Number(id)) && String(Number(id)) === String(id);
}

/** The tests of a column, with their operands. */
export function testsIn(test: ColumnTest) {
  return (['ne', 'lt', 'lte', 'gt', 'gte'] as const).flatMap((name) => {
    const operand = test[name];
    return operand === undefined ? [] : [[name, operand] as const];
  });
}

/** @param operand - What the cell is compared with. Text shows that ids of an unknown type are text. */
function cellAt(
  { idType }: Relation,
  { row, fields }: Found[number],
  column: string,
  operand?: Cell,
): Cell {
  if (Object.hasOwn(fields, column)) return fields[column] ?? null;
  if (column !== 'id') return null;
  const isText = typeof operand === 'string' && !isNumeric(operand);
  return idType === 'string' || (idType === undefined && isText) ? row : Number(row);
}

/** Every comparison is made, so that a wrong type is an error whatever the other conditions give. */
function matches(relation: Relation, found: Found[number], { where = {} }: Conditional): boolean {
  const results = [where].flat().map((condition) =>
    Object.entries(condition).flatMap(([column, wanted = null]) => {
      if (wanted === null) return cellAt(relation, found, column) === null;
      const tests = typeof wanted === 'object' ? testsIn(wanted) : [['eq', wanted] as const];
      return tests.map(([name, operand]) =>
        passes(column, cellAt(relation, found, column, operand), name, operand),
      );
    }),
  );
  return results.some((passed) => !passed.includes(false));
}

function passes(column: string, cell: Cell, test: keyof ColumnTest | 'eq', operand: Cell): boolean {
  if (cell === null || operand === null) return cell !== null;
  // SQL reads a quoted literal as a value of the column's type.
  const isQuoted = typeof cell === 'number' && typeof operand === 'string' && isNumeric(operand);
  const order = orderIn(column, cell, isQuoted ? Number(operand) : operand);
  const [eq, lt, gt] = [order === 0, order < 0, order > 0];
  return { eq, ne: !eq, lt, lte: !gt, gt, gte: !lt }[test];
}

/** Negative if the first value is less. Strings are compared by their code points, as with `collate "C"`. */
function orderIn(column: string, one: Cell, other: Cell): number {
  if (one === null || other === null) return Number(one === null) - Number(other === null);
  if (typeof one !== typeof other) throw mixedTypes(column, one, other);
  if (one === other) return 0;
  if (typeof one !== 'string' || typeof other !== 'string') return one < other ? -1 : 1;
  return byteOrder(one, other);
}

function mixedTypes(column: string, ...values: readonly Cell[]): FaultlineError {
  return new FaultlineError(
    'FL203',
    `The table can't compare or add ${values.map((one) => JSON.stringify(one)).join(' and ')} in the column "${column}".`,
    'use values of one type in a column.',
  );
}

function updated(fields: Fields, { set, add = {} }: Pick<Update, 'set' | 'add'>): Fields {
  const sums = Object.entries(add).flatMap(([column, amount]) => {
    const cell = Object.hasOwn(fields, column) ? (fields[column] ?? null) : null;
    if (cell !== null && typeof cell !== 'number') throw mixedTypes(column, cell, amount);
    return cell === null ? [] : [[column, cell + amount] as const];
  });
  return { ...fields, ...(set as Fields | undefined), ...Object.fromEntries(sums) };
}
