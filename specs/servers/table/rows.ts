import { FaultlineError } from '#faultline';
import { tiesIn, type Tie } from '#faultline/internal';
import { byteOrder } from '../etcd/store.ts';
import type { Cell, ColumnTest, Conditional, Fields, RowCondition, RowId } from './messages.ts';
import type { SelectedRows, SelectRows, TableRequest } from './messages.ts';

/** The rows of a table, by their ids. */
export type RowsById = Readonly<Record<string, Fields>>;

/** The rows of a table. Together with its initial rows, they show the types of its columns. */
export interface Relation {
  readonly rows: RowsById;
  readonly initial: RowsById;
}

/** An `update` or a `delete`. */
export type RowChange = Extract<TableRequest, { readonly type: 'update' | 'delete' }>;

/** What an `update` writes. */
export interface Assignments {
  readonly set?: Fields | undefined;
  readonly add?: Readonly<Record<string, number>>;
}

type Found = SelectedRows['rows'];

/**
 * The rows of a `select` as its reply has them, and their ties. PostgreSQL returns tied rows in any
 * order.
 */
export function selectedRows(
  relation: Relation,
  select: SelectRows,
): { readonly rows: Found; readonly ties: readonly Tie[] } {
  const { orderBy, descending = false, limit } = select;
  const found = matchingRows(relation, Object.keys(relation.rows).sort(), select);
  if (orderBy === undefined) return { rows: replied(relation, found), ties: [] };
  const orderOn = (column: string, one: Found[number], other: Found[number]) =>
    orderIn(column, cellAt(relation, one, column), cellAt(relation, other, column));
  const compare = (one: Found[number], other: Found[number]) =>
    [orderBy].flat().reduce((order, column) => order || orderOn(column, one, other), 0);
  const sorted = replied(
    relation,
    found.toSorted(
      (one, other) => (descending ? -1 : 1) * compare(one, other) || orderOn('id', one, other),
    ),
  );
  const rows = sorted.slice(0, limit);
  if (orderBy === 'id') return { rows, ties: [] };
  return {
    rows,
    ties: tiesIn(['rows'], sorted, rows.length, (one, other) => compare(one, other) === 0),
  };
}

/** The rows that a statement changes. Those of an update have their new fields. */
export function changedRows(relation: Relation, statement: RowChange): Found {
  const ids = 'row' in statement ? [statement.row] : Object.keys(relation.rows).sort();
  const found = matchingRows(relation, ids, statement);
  if (statement.type === 'delete') return found;
  return found.map(({ row, fields }) => ({ row, fields: updated(relation, fields, statement) }));
}

/**
 * The rows with these ids that satisfy a `where` clause.
 *
 * @throws FaultlineError `FL203` for a comparison of different types.
 */
export function matchingRows(
  relation: Relation,
  ids: readonly RowId[],
  { where = {} }: Conditional = {},
): Found {
  return ids.flatMap((id) => {
    const fields = Object.hasOwn(relation.rows, id) ? relation.rows[id] : undefined;
    if (fields === undefined) return requireIdType(relation, id);
    const found = { row: String(id), fields };
    // Every comparison is made, so that a wrong type is an error whatever the other conditions
    // give.
    const results = [where].flat().map((condition) => resultsOf(relation, found, condition));
    return results.some((passed) => !passed.includes(false)) ? found : [];
  });
}

/** Rows as a reply has them. A listed column `id` is null in a stored row. */
export function replied(relation: Relation, found: Found): Found {
  return found.map(({ row, fields }) => ({
    row,
    fields:
      fields.id === null ? { ...fields, id: cellAt(relation, { row, fields }, 'id') } : fields,
  }));
}

/** The fields to store. SQL reads a quoted number as a number if the column is numeric. */
export function storedFields(relation: Relation, fields: Fields): Fields {
  const stored = Object.entries(fields).map(([column, cell]) => {
    const cells = cellsIn(relation, column);
    const isNumber = cells.length > 0 && cells.every((one) => typeof one === 'number');
    return [column, isNumber ? unquoted(cell) : cell] as const;
  });
  return Object.fromEntries(stored);
}

/** A table that has started empty may still get ids of any type. */
function requireIdType(relation: Relation, id: RowId): readonly never[] {
  const type = hasNumericIds(relation) ? 'number' : 'string';
  const isOpen = type === 'number' && Object.keys(relation.initial).length === 0;
  if (isOpen || typeof (type === 'number' ? unquoted(id) : id) === type) return [];
  throw new FaultlineError(
    'FL203',
    `The ids of the table are ${type}s, so it can't have the row ${JSON.stringify(id)}.`,
    `give "row" a ${type}.`,
  );
}

function hasNumericIds({ rows, initial }: Relation): boolean {
  return Object.keys({ ...initial, ...rows }).every(isNumeric);
}

/** The values that a column has now or had at the start, without nulls. */
function cellsIn({ rows, initial }: Relation, column: string): readonly Cell[] {
  return [...Object.values(rows), ...Object.values(initial)]
    .map((fields) => ownCell(fields, column))
    .filter((cell) => cell !== null);
}

function unquoted(cell: Cell): Cell {
  return typeof cell === 'string' && isNumeric(cell) ? Number(cell) : cell;
}

/** Whether a value is a number, or the text that JavaScript makes of a number. */
function isNumeric(id: RowId): boolean {
  return Number.isFinite(Number(id)) && String(Number(id)) === String(id);
}

/** The tests of a column, with their operands. */
export function testsIn(test: ColumnTest) {
  return (['ne', 'lt', 'lte', 'gt', 'gte'] as const).flatMap((name) => {
    const operand = test[name];
    return operand === undefined ? [] : [[name, operand] as const];
  });
}

function ownCell(fields: Fields, column: string): Cell {
  return (Object.hasOwn(fields, column) ? fields[column] : null) ?? null;
}

function cellAt(relation: Relation, { row, fields }: Found[number], column: string): Cell {
  const cell = ownCell(fields, column);
  if (cell !== null || column !== 'id') return cell;
  return hasNumericIds(relation) ? Number(row) : row;
}

/** The result of each test in a condition. */
function resultsOf(
  relation: Relation,
  found: Found[number],
  condition: RowCondition,
): readonly boolean[] {
  return Object.entries<Cell | ColumnTest>(condition).flatMap(([column, wanted = null]) => {
    const cell = cellAt(relation, found, column);
    if (wanted === null) return cell === null;
    const tests = typeof wanted === 'object' ? testsIn(wanted) : [['eq', wanted] as const];
    return tests.map(([name, operand]) => {
      if (operand === null) return cell !== null;
      // A null has the type of the other values in its column.
      const cells = cell === null ? cellsIn(relation, column) : [cell];
      const sample = cells.find((one) => typeof one === typeof operand) ?? cells[0] ?? null;
      const order = orderIn(
        column,
        sample,
        typeof sample === 'number' ? unquoted(operand) : operand,
      );
      const eq = order === 0;
      const lt = order < 0;
      const gt = order > 0;
      return cell !== null && { eq, ne: !eq, lt, lte: !gt, gt, gte: !lt }[name];
    });
  });
}

/**
 * Negative if the first value is less. Strings are compared by their code points, as with
 * `collate "C"`.
 */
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

function updated(relation: Relation, fields: Fields, { set = {}, add = {} }: Assignments): Fields {
  const sums = Object.entries(add).flatMap(([column, amount]) => {
    const cell = ownCell(fields, column);
    if (cell !== null && typeof cell !== 'number') throw mixedTypes(column, cell, amount);
    return cell === null ? [] : [[column, cell + amount] as const];
  });
  return { ...fields, ...storedFields(relation, set), ...Object.fromEntries(sums) };
}
