import type { EventData } from '#faultline/internal';
import * as fc from 'fast-check';
import { table, type Fields, type RowCondition, type TableRequest } from 'faultline/specs/table';
import { Client, escapeLiteral } from 'pg';
import { beforeAll, describe, expect, it } from 'vitest';
import { postgres, startPostgres } from '../../user-code/races/postgres-server.ts';
import { outcomeOf, RoleRunner } from './role-runner.ts';

/** `TABLE_RUNS=1000` compares more. */
const numRuns = Number(process.env.TABLE_RUNS ?? 15);

type Statement = TableRequest;

const values = {
  owner: fc.constantFrom('ada', 'Bob', '', '\uff5e', '😀'),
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
/**
 * @param mayQuote - Whether numbers may be written as text. That needs an initial value, which
 *   shows the column's type.
 */
function statementsFor(row: fc.Arbitrary<string | number>, mayQuote: boolean) {
  const written = {
    ...cells,
    due: mayQuote ? fc.oneof(cells.due, values.due.map(String)) : cells.due,
  };
  const condition = fc.oneof(
    partial({ owner: testOf(values.owner), due: testOf(values.due) }),
    partial({ done: cells.done, id: testOf(row) }),
    // SQL reads a quoted number as a number.
    partial({ due: testOf(values.due.map(String)) }),
  );
  const where = fc.oneof(condition, fc.array(condition, { maxLength: 2 }));
  const call = fc.nat(3);
  const is = fc.constant;

  return fc.oneof(
    partial({ type: is('read'), row, call }, 'type', 'row'),
    partial({ type: is('insert'), row, fields: partial(written), call }, 'type', 'row', 'fields'),
    partial(
      {
        type: is('update'),
        row,
        set: partial(written).filter(isFilled),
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
}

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
  const tests = Object.entries<unknown>(given).flatMap(([column, wanted]) =>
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
      return `select * from t ${filter} order by ${String(given.orderBy)} ${given.descending === true ? 'desc' : ''}, id limit ${given.limit ?? 'all'}`;
    case 'insert': {
      const fields = { id: given.row, ...given.fields };
      return `insert into t (${Object.keys(fields).join()}) values (${Object.values(fields).map(literal).join()}) on conflict do nothing`;
    }
    case 'update': {
      const set = Object.entries((given.set ?? {}) as object).map(
        ([column, cell]) => `${column} = ${literal(cell)}`,
      );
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
  const { rows, rowCount } = await client.query<{ id: string | number }>(sqlFor(given));
  const found = rows.map(({ id, ...fields }) => ({ row: String(id), fields }));
  const common = { to: 'client', ...('call' in given && { call: given.call }) };
  // The role sends unordered rows by id, and a check delivers them in every order.
  const byId = found.toSorted((one, other) => (one.row < other.row ? -1 : 1));
  if (given.type === 'select' && given.orderBy === undefined)
    return { type: 'rows', rows: byId, unordered: true, ...common };
  if (given.type === 'select') return { type: 'rows', rows: found, ...common };
  if (given.type === 'read')
    return { type: 'row', fields: null, ...found[0], row: given.row, ...common };
  if (!('row' in given)) {
    const isReturned = given.type === 'update' && given.returning === true;
    return { type: 'changed', count: rowCount, ...(isReturned && { rows: byId }), ...common };
  }
  return { type: 'changed', count: rowCount, ...found[0], row: given.row, ...common };
}

describe.skipIf(postgres === undefined)('The role of a table, compared with PostgreSQL,', () => {
  let client: Client;
  beforeAll(async () => {
    const server = await startPostgres(postgres!);
    client = new Client(server.address);
    await client.connect();
    return async () => {
      await client.end();
      await server.stop();
    };
  });

  /** Fills the real table with rows, and returns a model of it. */
  async function bothWith(idType: string, rows: Readonly<Record<string, Fields>>) {
    await client.query(`drop table if exists t;
      create temporary table t (id ${idType} primary key, owner text collate "C", due int, done boolean)`);
    for (const [row, fields] of Object.entries(rows)) {
      await client.query(sqlFor({ type: 'insert', row, fields }));
    }
    return new RoleRunner(table(rows, { columns: Object.keys(cells) }));
  }

  it.each<[string, Record<string, Fields>, (string | number)[]]>([
    ['text collate "C"', { a: { due: 2 } }, ['a', 'b', '10', '9']],
    ['int', { 9: { due: 2 } }, [-1, 9, 10, '9', '100']],
    ['int', {}, [-1, 9, 10, 100]],
  ])(
    'answers random statements alike, with ids of the type %s and the rows %j',
    async (idType, rows, ids) => {
      const isAlike = fc.property(
        fc.array(statementsFor(fc.constantFrom(...ids), isFilled(rows)), {
          maxLength: 60,
          size: 'max',
        }),
        async (statements) => {
          const model = await bothWith(idType, rows);
          for (const given of statements) {
            expect(model.request('client', given as unknown as EventData)).toEqual([
              await answerTo(client, given),
            ]);
          }
        },
      );
      await fc.assert(isAlike, { seed: 20_261_228, numRuns, plugins: [fc.unbiased()] });
    },
  );

  it.each([
    ['text', 'a'],
    ['int', '1'],
  ])(
    'rejects the same comparisons for their types, with ids of the type %s',
    async (idType, id) => {
      const model = await bothWith(idType, { [id]: { owner: 'ada', due: 1, done: true } });
      const statements = ['ada', 7, true].flatMap((operand): Statement[] => [
        ...(typeof operand === 'boolean' ? [] : [{ type: 'read', row: operand } as const]),
        ...['id', ...Object.keys(cells)].flatMap((column) =>
          [operand, { ne: operand }].map((wanted): Statement => {
            return { type: 'select', where: { due: { gt: 5 }, [column]: wanted } };
          }),
        ),
      ]);
      for (const given of statements) {
        const real = await outcomeOf(async () => [await answerTo(client, given)]);
        const modeled = await outcomeOf(() =>
          model.request('client', given as unknown as EventData),
        );
        expect([given, modeled]).toEqual([given, real]);
      }
    },
  );
});
