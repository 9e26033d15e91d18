import { describe, expect, it } from 'vitest';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { designPath } from '../../support/design-path.ts';

async function check(line: string) {
  const [file, ...options] = line.split(' ');
  const { code, stdout } = await faultline(['check', designPath(`thresholds/${file}`), ...options]);
  return { code, lines: stdout.split('\n'), text: stdout.replaceAll(/\s+/g, ' ') };
}

describe('A result beyond the bound', { timeout: 300_000 }, () => {
  it('shows 100 entries and a crash on one screen', async () => {
    const { code, lines, text } = await check('counts.js#snapshot --every 100');
    expect(text).toMatch(/steps repeat, until .* log=99 items .* violated after step 300/);
    expect(lines.findIndex((line) => line.includes('violated after'))).toBeLessThan(40);
    expect(code).toBe(1);
  });

  it('shows one round of a livelock, and the number that rises', async () => {
    const { code, text } = await check('elections.js#refused-votes --events-max 4');
    const [, first, last] = /Steps (\d+) to (\d+) are one round\. .* took `term` of node to/.exec(
      text,
    )!;
    // Each node times out, asks, and is refused.
    expect([code, Number(last) - Number(first) + 1]).toEqual([3, 6]);
  });

  it('takes no long job for a livelock', async () => {
    expect((await check('counts.js#upload --fixed --events-max 4')).code).toBe(0);
    expect((await check('counts.js#upload --events-max 4')).code).toBe(3);
  });

  it('calls nothing unused that a longer run may use', async () => {
    const { text } = await check('counts.js#give-up --events-max 4');
    expect(text).toMatch(/unused within the bound|Unexercised so far/);
  });

  it('keeps a cycle that closes only if equal data is merged', async () => {
    expect((await check('lock-escalation.js --threshold 2 --events-max 6')).code).toBe(1);
  });
});

describe('A design with a threshold', () => {
  it.each([
    ['counts.js#give-up', 1],
    ['counts.js#snapshot', 1],
    ['counts.js#outbox', 1],
    ['counts.js#upload', 1],
    ['elections.js#old-term', 1],
    ['elections.js#split-votes', 1],
    ['elections.js#refused-votes', 1],
    ['elections.js#dueling-proposers', 3],
    ['circuit-breaker.js', 1],
    ['credit-window.js', 1],
    ['lock-escalation.js', 1],
    ['log-shipper.js', 1],
    ['multipart-resume.js', 1],
    ['order-saga.js', 1],
    ['payment-dedup.js', 1],
    ['replica-snapshot.js', 1],
    ['usage-meter.js', 1],
    ['wal-segments.js', 1],
  ])('%s exits with %i, and passes once it is fixed', async (spec, code) => {
    expect([(await check(spec)).code, (await check(`${spec} --fixed`)).code]).toEqual([code, 0]);
  });
});

describe('A bug in the last attempt, beside a list that keeps growing,', () => {
  it.each([13, 20])('is found with %i attempts', async (attempts) => {
    expect((await check(`counts.js#outbox --attempts ${attempts}`)).code).toBe(1);
  });
});

describe('A design with batches', () => {
  it.each([
    'backup-retention',
    'changelog-gap',
    'directory-offset-paging',
    'reassembly-buffer-full',
    'registry-gc-backlog',
    'session-denylist-eviction',
    'write-behind-overtake',
  ])('%s is refuted at its real threshold', async (name) => {
    expect((await check(`${name}.js`)).code).toBe(1);
  });
});
