import type {
  Cell,
  ColumnTest,
  Conditional,
  Fields,
  TableRequest,
  TableResponse,
} from './messages.ts';
import { testsIn, type Assignments, type RowsById } from './rows.ts';

type Message = TableRequest | TableResponse;

/**
 * A message as a statement, with its result if it is being executed:
 * `update c1 set owner=a: 1 row`.
 */
export function statementText(message: Message, [answer]: readonly Message[]): string {
  const result = answer === undefined ? '' : `: ${statementText(answer, [])}`;
  const target = 'row' in message ? ` ${message.row}` : '';
  switch (message.type) {
    case 'read':
      return `read ${message.row}${result}`;
    case 'select':
      return `select${whereText(message)}${result}`;
    case 'insert':
      return `insert ${message.row}${result}`;
    case 'update':
      return `update${target} set ${assignmentsText(message)}${whereText(message)}${result}`;
    case 'delete':
      return `delete${target}${whereText(message)}${result}`;
    case 'row':
      return message.fields === null ? 'no row' : cellTexts(message.fields).join(', ') || '1 row';
    case 'rows':
      return message.rows.length === 0
        ? '0 rows'
        : `${rowsText(message.rows.length)} (${message.rows.map(({ row }) => row).join(', ')})`;
    case 'changed':
      return rowsText(message.count);
  }
}

function assignmentsText({ set = {}, add = {} }: Assignments): string {
  return [...cellTexts(set), ...Object.entries(add).map((pair) => pair.join('+='))].join(', ');
}

const signs = { ne: '<>', lt: '<', lte: '<=', gt: '>', gte: '>=' };

function whereText({ where = {} }: Conditional): string {
  const alternatives = [where]
    .flat()
    .map((condition) => Object.entries(condition).flatMap(testTexts).join(' and '));
  return alternatives.includes('') ? '' : ` where ${alternatives.join(' or ') || 'false'}`;
}

function testTexts([column, wanted]: readonly [string, Cell | ColumnTest]): readonly string[] {
  if (typeof wanted !== 'object' || wanted === null) return [`${column}=${wanted}`];
  return testsIn(wanted).map(([name, operand]) => `${column}${signs[name]}${operand}`);
}

function rowsText(count: number): string {
  return `${count} ${count === 1 ? 'row' : 'rows'}`;
}

function cellTexts(fields: Fields): readonly string[] {
  return Object.entries(fields).map(
    ([column, cell]) => `${column}=${typeof cell === 'string' ? cell : JSON.stringify(cell)}`,
  );
}

/** The changed columns of each row: `c1.owner=ada`. */
export function rowChangeTexts(
  _: string,
  before: RowsById = {},
  after: RowsById = {},
): readonly string[] {
  const deleted = Object.keys(before).filter((row) => !Object.hasOwn(after, row));
  const written = Object.entries(after).flatMap(([row, fields]) => {
    const old = cellTexts((Object.hasOwn(before, row) ? before[row] : undefined) ?? {});
    return cellTexts(fields)
      .filter((text) => !old.includes(text))
      .map((text) => `${row}.${text}`);
  });
  return [...deleted.map((row) => `${row} deleted`), ...written];
}
