import type { Pool } from 'pg';

export const schema = 'create table seats (number int primary key, passenger text)';

/** Reserves a seat. False if it is taken. */
export async function reserve(pool: Pool, number: number, passenger: string): Promise<boolean> {
  await pool.query('begin');
  const { rows } = await pool.query<{ passenger: string | null }>(
    'select passenger from seats where number = $1 for update',
    [number],
  );
  const isFree = rows[0]?.passenger === null;
  if (isFree) {
    await pool.query('update seats set passenger = $2 where number = $1', [number, passenger]);
  }
  await pool.query('commit');
  return isFree;
}

/** Locks the seat on the connection that changes it. A pool takes another one for each query. */
export async function reserveSafely(
  pool: Pool,
  number: number,
  passenger: string,
): Promise<boolean> {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const { rows } = await client.query<{ passenger: string | null }>(
      'select passenger from seats where number = $1 for update',
      [number],
    );
    const isFree = rows[0]?.passenger === null;
    if (isFree) {
      await client.query('update seats set passenger = $2 where number = $1', [number, passenger]);
    }
    await client.query('commit');
    return isFree;
  } finally {
    client.release();
  }
}
