import type { PGlite } from '@electric-sql/pglite';

export const schema = 'create table accounts (owner text primary key, balance int not null)';

type Connection = Pick<PGlite, 'query'>;

async function withdraw(db: Connection, owner: string, amount: number): Promise<void> {
  const { affectedRows = 0 } = await db.query(
    'update accounts set balance = balance - $2 where owner = $1 and balance >= $2',
    [owner, amount],
  );
  if (affectedRows === 0) throw new Error(`${owner} can't pay ${amount}.`);
}

async function deposit(db: Connection, owner: string, amount: number): Promise<void> {
  await db.query('update accounts set balance = balance + $2 where owner = $1', [owner, amount]);
}

/** Moves money between two accounts. */
export async function transfer(
  db: PGlite,
  { from, to, amount }: { from: string; to: string; amount: number },
): Promise<void> {
  await withdraw(db, from, amount);
  await deposit(db, to, amount);
}

export async function transferSafely(
  db: PGlite,
  { from, to, amount }: { from: string; to: string; amount: number },
): Promise<void> {
  await db.transaction(async (tx) => {
    await withdraw(tx, from, amount);
    await deposit(tx, to, amount);
  });
}
