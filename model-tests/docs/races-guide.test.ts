import { check } from '#faultline';
import { Pool } from 'pg';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { pingPong } from '../../specs/ping-pong/spec.ts';
import { postgres, startPostgres } from '../races/postgres-server.ts';
import { codeBlocksIn } from './code-blocks.ts';
import { readPage } from './page-files.ts';
import { testsIn } from './run-block.ts';

const guide = readPage('docs/guide/races.md');
const skill = readPage('docs/skills/find-races/SKILL.md');
const blockOf = (page: string, name: string) =>
  codeBlocksIn(page).find((block) => block.name === name)?.text ?? '';

/** Runs the only test of a module. What it imports from its own folder is given. */
async function run(module: string, given: Record<string, unknown> = {}): Promise<void> {
  const code = module.replace(/^import .* from '\.\/.*$/gm, '').replace(/^export /gm, '');
  const [[, test] = expect.unreachable('there is no test')] = await testsIn(code, given);
  await test();
}

/** A diagram without the places of code, which runs from elsewhere here. */
function diagramIn(text: string): string {
  const [diagram] = /^ {5}ada +eve\n(?: [ \d]{2} {2}.*\n)+/m.exec(text) ?? [];
  return (diagram ?? expect.unreachable(text)).replace(/ +[\w./-]+\.ts:\d+.*$/gm, '');
}

it('The README shows the code, the test and the diagram of the guide', () => {
  const readme = readPage('README.md');
  expect(readme).toContain(blockOf(guide, 'tickets.ts').replace(/^.*\n/, ''));
  expect(readme).toContain(blockOf(guide, 'tickets.test.ts').replace(/^[^]*\n\n/, ''));
  expect(diagramIn(readme)).toBe(diagramIn(guide));
});

describe.runIf(postgres)('With a real PostgreSQL', () => {
  let pool: Pool;
  let stop = () => Promise.resolve();
  beforeAll(async () => {
    // A check wraps `setTimeout`. The pool's timers still have to be recognized as its own.
    await check(pingPong);
    const server = await startPostgres(postgres ?? '');
    pool = new Pool(server.address);
    stop = () => pool.end().then(server.stop);
    await pool.query('create table orders (buyer text); create table account (balance int)');
  });
  afterAll(() => stop());

  const failureOf = (module: string) =>
    run(module, { pool }).then(
      () => expect.unreachable('no race was found'),
      ({ message }: Error) => message,
    );
  const code = blockOf(guide, 'tickets.ts');
  const test = blockOf(guide, 'tickets.test.ts');
  const withBody = (sql: string) =>
    `${test}\nconst buy = (buyer: string) => pool.query(${JSON.stringify(sql)}, [buyer]);`;

  it('the guide finds the race that it shows', async () => {
    const message = await failureOf(`${test}\n${code}`);
    expect(diagramIn(message)).toBe(diagramIn(guide));
    expect(guide).toContain(message.split('\n')[0]);
    expect(guide).toContain(/^To repeat it.*$/m.exec(message)?.[0]);
  });

  it('the guide rejects one repair, and accepts the other', async () => {
    const checked = 'insert into orders select $1 where not exists (select from orders)';
    expect(await failureOf(withBody(checked))).toContain('not yet committed');
    await pool.query('delete from orders; create unique index one on orders ((true))');
    const report = vi.spyOn(console, 'info').mockReturnValue();
    await run(withBody('insert into orders values ($1) on conflict do nothing'), { pool });
    const withoutTime = (text: string) => text.replace(/ in [\d.]+ s/g, '');
    expect(withoutTime(guide)).toContain(withoutTime(report.mock.calls.flat().join()));
    report.mockRestore();
    await pool.query('drop index one');
  });

  it('the instructions for coding assistants find the race that they show', async () => {
    expect(diagramIn(await failureOf(blockOf(skill, 'race.test.ts')))).toBe(diagramIn(skill));
  });
});

describe('The guide to races', () => {
  it('runs its test of a wrapped client', () => run(blockOf(guide, 'payment.test.ts')));
});

describe('The instructions for coding assistants', () => {
  it('fit on a screen or two', () => {
    expect(skill.split('\n').length).toBeLessThanOrEqual(120);
    expect(skill).toMatch(/^---\nname: find-races\ndescription: .+\n---\n/);
  });
});
