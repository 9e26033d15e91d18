import type { PGlite } from '@electric-sql/pglite';

export const schema = `
  create table events (id text primary key);
  create table credits (customer text primary key, amount int not null);
`;

/** The message of a payment provider, which repeats it until it is answered. */
export interface Paid {
  readonly id: string;
  readonly customer: string;
  readonly amount: number;
}

type Connection = Pick<PGlite, 'query'>;

async function isNew(db: Connection, { id }: Paid): Promise<boolean> {
  const insert = 'insert into events (id) values ($1) on conflict do nothing';
  const { affectedRows = 0 } = await db.query(insert, [id]);
  return affectedRows === 1;
}

async function credit(db: Connection, { customer, amount }: Paid): Promise<void> {
  await db.query('update credits set amount = amount + $2 where customer = $1', [customer, amount]);
}

/** Credits a payment once, however often its message arrives. */
export async function handlePaid(db: PGlite, event: Paid): Promise<void> {
  if (await isNew(db, event)) await credit(db, event);
}

export async function handlePaidSafely(db: PGlite, event: Paid): Promise<void> {
  await db.transaction(async (tx) => {
    if (await isNew(tx, event)) await credit(tx, event);
  });
}
