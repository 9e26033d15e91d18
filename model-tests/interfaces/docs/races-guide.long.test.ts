import { check } from '#faultline';
import pg, { Pool } from 'pg';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { pingPong } from '../../../specs/ping-pong/spec.ts';
import { postgres, startPostgres } from '../../user-code/races/postgres-server.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { testsIn } from './run-block.ts';
import { blockWith } from './spec-fragments.ts';

const guide = readPage('docs/guide/races.md');
const skill = readPage('docs/skills/find-races/SKILL.md');
const blockOf = (page: string, name: string) =>
  codeBlocksIn(page).find((block) => block.name === name)?.text ?? '';

/**
 * Runs the only test of a module, between its hooks. What it imports from its own folder is given.
 */
async function run(module: string, given: Record<string, unknown> = {}): Promise<void> {
  const code = module.replace(/^import .* from '\.\/.*$/gm, '').replace(/^export /gm, '');
  const hooks: Partial<Record<'before' | 'after', () => unknown>> = {};
  const [[, test] = expect.unreachable('there is no test')] = await testsIn(code, {
    ...given,
    beforeAll: (hook: () => unknown) => (hooks.before = hook),
    afterAll: (hook: () => unknown) => (hooks.after = hook),
  });
  await hooks.before?.();
  try {
    await test();
  } finally {
    await hooks.after?.();
  }
}

/** A diagram without the places of code, which runs from elsewhere here. */
function diagramIn(text: string): string {
  const [diagram] = /^ {5}ada +eve\n(?: [ \d]{2} {2}.*\n)+/m.exec(text) ?? [];
  return (diagram ?? expect.unreachable(text)).replace(/ +[\w./-]+\.ts:\d+.*$/gm, '');
}

describe.runIf(postgres)('With a real PostgreSQL', () => {
  let pool: Pool;
  let stop = () => Promise.resolve();
  beforeAll(async () => {
    // A check wraps `setTimeout`. The pool's timers still have to be recognized as its own.
    await check(pingPong);
    const server = await startPostgres(postgres ?? '');
    pool = new Pool(server.address);
    stop = () => pool.end().then(server.stop);
    vi.stubEnv('TICKETS_DATABASE', `postgres://postgres@127.0.0.1:${server.address.port}/postgres`);
    await pool.query('create table account (balance int)');
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    return stop();
  });

  const failureOf = (module: string, given: Record<string, unknown> = { pg }) =>
    run(module, given).then(
      () => expect.unreachable('no race was found'),
      ({ message }: Error) => message,
    );
  const code = blockOf(guide, 'tickets.ts');
  const test = blockOf(guide, 'db.ts') + blockOf(guide, 'tickets.test.ts');
  const fix = blockWith(guide, 'on conflict');

  it('the guide finds the race that it shows', async () => {
    const message = await failureOf(`${test}\n${code}`);
    expect(diagramIn(message)).toBe(diagramIn(guide));
    expect(guide).toContain(message.split('\n')[0]);
    expect(guide).toContain(/^To repeat it.*$/m.exec(message)?.[0]);
  });

  it('the guide rejects one repair, and accepts the other', async () => {
    const checked = 'insert into orders select $1 where not exists (select from orders)';
    expect(await failureOf(test + fix.replace(/insert.*nothing/, () => checked))).toContain(
      'not yet committed',
    );
    const report = vi.spyOn(console, 'info').mockReturnValue();
    await run(test.replace(/.*create table.*/, blockWith(guide, ' unique)')) + fix, { pg });
    const withoutTime = (text: string) => text.replace(/ in [\d.]+ s/g, '');
    expect(withoutTime(guide)).toContain(withoutTime(report.mock.calls.flat().join()));
    report.mockRestore();
  });

  it('the instructions for coding assistants find the race that they show', async () => {
    expect(diagramIn(await failureOf(blockOf(skill, 'race.test.ts'), { pool }))).toBe(
      diagramIn(skill),
    );
  });
});

describe('The reference on races', () => {
  it('runs its test of a wrapped client', () =>
    run(blockOf(readPage('docs/reference/races.md'), 'payment.test.ts')));
});

describe('The instructions for coding assistants', () => {
  it('have the front matter by which an assistant finds them', () => {
    expect(skill).toMatch(/^---\nname: find-races\ndescription: .+\n---\n/);
  });
});
