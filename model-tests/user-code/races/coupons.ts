import type { PGlite } from '@electric-sql/pglite';

export const schema = `
  create table coupons (code text primary key, uses_left int not null);
  create table redemptions (code text not null, customer text not null);
`;

/** Uses up a coupon. False if nothing is left of it. */
export async function redeem(db: PGlite, code: string, customer: string): Promise<boolean> {
  const { rows } = await db.query<{ uses_left: number }>(
    'select uses_left from coupons where code = $1',
    [code],
  );
  const [coupon] = rows;
  if (coupon === undefined || coupon.uses_left === 0) return false;
  await db.query('insert into redemptions (code, customer) values ($1, $2)', [code, customer]);
  await db.query('update coupons set uses_left = uses_left - 1 where code = $1', [code]);
  return true;
}

export async function redeemSafely(db: PGlite, code: string, customer: string): Promise<boolean> {
  return db.transaction(async (tx) => {
    const { affectedRows = 0 } = await tx.query(
      'update coupons set uses_left = uses_left - 1 where code = $1 and uses_left > 0',
      [code],
    );
    if (affectedRows === 0) return false;
    await tx.query('insert into redemptions (code, customer) values ($1, $2)', [code, customer]);
    return true;
  });
}
