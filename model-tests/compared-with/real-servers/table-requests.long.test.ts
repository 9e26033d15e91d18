import type { EventData } from '#faultline';
import fc from 'fast-check';
import {
  table,
  type DeleteRow,
  type DeleteRows,
  type Insert,
  type Read,
  type RowCondition,
  type SelectRows,
  type Update,
  type UpdateRows,
} from 'faultline/specs/table';
import { Client, escapeLiteral } from 'pg';
import { expect, it } from 'vitest';
import { postgres, startPostgres } from '../../user-code/races/postgres-server.ts';
import { RoleRunner } from './role-runner.ts';

/** `TABLE_RUNS=1000` compares more. */
const numRuns = Number(process.env.TABLE_RUNS ?? 15);

type Statement = Read | SelectRows | Insert | Update | DeleteRow | UpdateRows | DeleteRows;

const values = {
  owner: fc.constantFrom('ada', 'Bob', ''),
  due: fc.constantFrom(-1, 2, 10),
  done: fc.boolean(),
};
const cells = {
  owner: fc.option(values.owner),
  due: fc.option(values.due),
  done: fc.option(values.done),
};
const partial = <Model extends object>(model: Model, ...requiredKeys: (keyof Model)[]) =>
  fc.record(model, {
    requiredKeys: requiredKeys as never[],
    noNullPrototype: true,
  }) as fc.Arbitrary<object>;
const isFilled = (record: object) => Object.keys(record).length > 0;
const testOf = (value: fc.Arbitrary<unknown>) =>
  fc.oneof(
    fc.option(value),
    partial({ ne: fc.option(value) }, 'ne'),
    fc.dictionary(fc.constantFrom('lt', 'lte', 'gt', 'gte'), value, { minKeys: 1, maxKeys: 2 }),
  );
const row = fc.constantFrom('a', 'b', '10', '9');
const condition = fc.oneof(
  partial({ owner: testOf(values.owner), due: testOf(values.due) }),
  partial({ done: cells.done, id: testOf(row) }),
);
const where = fc.oneof(condition, fc.array(condition, { maxLength: 2 }));
const [call, is] = [fc.nat(3), fc.constant];

const statement = fc.oneof(
  partial({ type: is('read'), row, call }, 'type', 'row'),
  partial({ type: is('insert'), row, fields: partial(cells), call }, 'type', 'row', 'fields'),
  partial(
    {
      type: is('update'),
      row,
      set: partial(cells).filter(isFilled),
      where,
      returning: fc.boolean(),
      call,
    },
    'type',
    'row',
    'set',
  ),
  partial(
    {
      type: is('update'),
      row,
      set: partial({ owner: cells.owner }),
      add: partial({ due: values.due }, 'due'),
      where,
    },
    'type',
    'row',
    'set',
    'add',
  ),
  partial(
    {
      type: is('update'),
      set: partial({ owner: cells.owner }, 'owner'),
      add: partial({ due: values.due }),
      where,
      returning: fc.boolean(),
      call,
    },
    'type',
    'set',
    'where',
  ),
  partial({ type: is('delete'), where, call }, 'type', 'where'),
  partial({ type: is('select'), where, call }, 'type'),
  partial({ type: is('delete'), row, where, call }, 'type', 'row', 'where'),
  partial(
    {
      type: is('select'),
      where,
      orderBy: fc.constantFrom('id', 'owner', 'due', 'done'),
      descending: fc.boolean(),
      limit: fc.nat(2),
      call,
    },
    'type',
    'orderBy',
  ),
) as fc.Arbitrary<Statement>;

const literal = (cell: unknown) => (typeof cell === 'string' ? escapeLiteral(cell) : String(cell));
const signs: Readonly<Record<string, string>> = {
  eq: '=',
  ne: '<>',
  lt: '<',
  lte: '<=',
  gt: '>',
  gte: '>=',
};

function conditionSql(given: RowCondition): string {
  const tests = Object.entries(given).flatMap(([column, wanted]) =>
    Object.entries(typeof wanted === 'object' && wanted !== null ? wanted : { eq: wanted }).map(
      ([name, operand]) =>
        operand === null
          ? `${column} is ${name === 'ne' ? 'not ' : ''}null`
          : `${column} ${signs[name]} ${literal(operand)}`,
    ),
  );
  return ['true', ...tests].join(' and ');
}

function sqlFor(given: Statement): string {
  const conditions = ['where' in given ? (given.where ?? {}) : {}].flat();
  const any = ['false', ...conditions.map(conditionSql)].join(' or ');
  const filter = `where (${any})${'row' in given ? ` and id = ${literal(given.row)}` : ''}`;
  switch (given.type) {
    case 'read':
      return `select * from t ${filter}`;
    case 'select':
      if (given.orderBy === undefined) return `select * from t ${filter}`;
      return `select * from t ${filter} order by ${given.orderBy} ${given.descending === true ? 'desc' : ''}, id limit ${given.limit ?? 'all'}`;
    case 'insert': {
      const fields = { id: given.row, ...given.fields };
      return `insert into t (${Object.keys(fields).join()}) values (${Object.values(fields).map(literal).join()}) on conflict do nothing`;
    }
    case 'update': {
      const set = Object.entries(given.set).map(([column, cell]) => `${column} = ${literal(cell)}`);
      const add = Object.entries(given.add ?? {}).map(
        ([column, by]) => `${column} = ${column} + ${by}`,
      );
      return `update t set ${[...set, ...add].join()} ${filter} ${given.returning === true ? 'returning *' : ''}`;
    }
    case 'delete':
      return `delete from t ${filter}`;
  }
}

/** PostgreSQL's answer as a message of the role. */
async function answerTo(client: Client, given: Statement): Promise<object> {
  const { rows, rowCount } = await client.query<{ id: string }>(sqlFor(given));
  const found = rows.map(({ id, ...fields }) => ({ row: id, fields }));
  const common = { to: 'client', ...('call' in given && { call: given.call }) };
  // The role sends unordered rows by id, and a check delivers them in every order.
  const byId = found.toSorted((one, other) => (one.row < other.row ? -1 : 1));
  if (given.type === 'select' && given.orderBy === undefined)
    return { type: 'rows', rows: byId, unordered: true, ...common };
  if (given.type === 'select') return { type: 'rows', rows: found, ...common };
  if (given.type === 'read')
    return { type: 'row', row: given.row, fields: null, ...found[0], ...common };
  if (!('row' in given)) {
    const isReturned = given.type === 'update' && given.returning === true;
    return { type: 'changed', count: rowCount, ...(isReturned && { rows: byId }), ...common };
  }
  return { type: 'changed', row: given.row, count: rowCount, ...found[0], ...common };
}

it('The role of a table answers random statements like PostgreSQL', async ({ skip }) => {
  skip(postgres === undefined, 'PostgreSQL is not installed');
  const server = await startPostgres(postgres!);
  const client = new Client(server.address);
  const isAlike = fc.asyncProperty(
    fc.array(statement, { maxLength: 60, size: 'max' }),
    async (statements) => {
      await client.query('delete from t');
      const model = new RoleRunner(table({}, { columns: Object.keys(cells) }));
      for (const given of statements) {
        expect(model.request('client', given as unknown as EventData)).toEqual([
          await answerTo(client, given),
        ]);
      }
    },
  );
  try {
    await client.connect();
    await client.query(
      'create table t (id text collate "C" primary key, owner text collate "C", due int, done boolean)',
    );
    await fc.assert(isAlike, { seed: 20_261_228, numRuns, unbiased: true });
  } finally {
    await client.end();
    await server.stop();
  }
});
