import { after, test } from 'node:test';
import express from 'express';
import pg from 'pg';
import request from 'supertest';
import { DATABASE_URL, expectLostUpdate } from './expectations.js';

const pool = new pg.Pool({ connectionString: DATABASE_URL });
await pool.query('drop table if exists likes; create table likes (n int)');
after(() => pool.end());

const reset = () => pool.query('delete from likes; insert into likes values (0)');
const read = async () => (await pool.query('select n from likes')).rows[0].n;

const app = express().use(express.json());
app.post('/racy', async ({ body }, response) => {
  await pool.query('update likes set n = $1', [(await read()) + body.by]);
  response.json({});
});
app.post('/safe', async ({ body }, response) => {
  await pool.query('update likes set n = n + $1', [body.by]);
  response.json({});
});
app.use((_error, _request, response, _next) => response.sendStatus(500));

test('Express with supertest', async () => {
  const post = (path) => () => request(app).post(path).send({ by: 1 }).expect(200);
  await expectLostUpdate({ reset, read, racy: post('/racy'), safe: post('/safe') });
});
