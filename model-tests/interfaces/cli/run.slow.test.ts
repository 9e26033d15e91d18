import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { top } from './support/built.ts';
import { faultline, program } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-run-test-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe('faultline run', () => {
  it('runs a protocol with crashes, and writes a log that validate explains', async () => {
    const log = join(folder, 'events.ndjson');
    const model = ['--size', 'tiny'];
    const plan = ['--seconds', '6', '--speed', '10', '--seed', '1', '--log', log];
    const chaos = ['--chaos', 'crash 2, partition 1, pause 1'];
    const ran = await faultline(['run', 'raft', ...model, ...plan, ...chaos]);
    expect(ran.stderr).toBe('');
    expect(ran.stdout).toMatch(/^Ran Raft with 3 processes: .*, 2 crashes \(--seed 1\)\.\n/);
    expect(ran.stdout).toContain('✓ Every step is a behavior of the protocol.\n');
    expect(ran.code).toBe(0);

    const explained = await faultline(['validate', log, '--spec', 'raft', ...model]);
    expect(explained.stdout).toMatch(/^✓ A behavior of Raft explains all [\d ]+ events\.$/m);
    expect(explained.code).toBe(0);

    const forged = join(folder, 'forged.ndjson');
    const text = readFileSync(log, 'utf8');
    writeFileSync(
      forged,
      text.replace(/"type":"requestVote","term":\d+/, '"type":"requestVote","term":77'),
    );
    const refused = await faultline(['validate', forged, '--spec', 'raft', ...model]);
    expect(refused.stdout).toMatch(
      /"term":77.*\n.* emits "requestVote" to server\d with .*, and its chart emits "requestVote"/,
    );
    expect(refused.code).toBe(1);
  });

  it('ends with a counterexample that can be replayed', async () => {
    const spec = 'model-tests/sample-specs/full-box.ts';
    const words = ['run', spec, '--speed', '10', '--seconds', '60', '--save', folder];
    const { code, stdout } = await faultline(words);
    expect(stdout).toMatch(/✗ violated after step \d+: the box has at most two balls/);
    expect(code).toBe(1);
    const replayed = await faultline(['replay', join(folder, 'full-box.hasRoom.json')]);
    expect(replayed.code).toBe(1);
  });

  it('keeps the log of a violation if the chart reads the clock', async () => {
    const spec = 'model-tests/sample-specs/stamped.ts';
    const ran = await faultline(['run', spec, '--seconds', '60', '--save', folder]);
    const command = /npx faultline (validate .*)/.exec(ran.stdout)![1]!;
    const again = await faultline(command.split(' '));
    expect(again.stdout).toContain('(unstamped): violated');
    expect([ran.code, again.code]).toEqual([1, 1]);
  });

  it('reports the counterexample also where it cannot be saved', async () => {
    const spec = join(top, 'model-tests/sample-specs/full-box.ts');
    writeFileSync(join(folder, 'traces'), 'not a folder');
    const words = ['run', spec, '--speed', '10', '--seconds', '60'];
    const { code, stdout, stderr } = await faultline(words, { cwd: folder });
    expect(stdout).toMatch(/✗ violated after step \d+: the box has at most two balls/);
    expect(stderr).toContain(
      'The counterexample is not saved:\n[FL604] "traces" cannot be written',
    );
    expect(code).toBe(1);
  });

  it('keeps the timing assumptions of the protocol if no fault is asked for', async () => {
    // A participant would time out at once, because nobody has asked the coordinator to begin.
    const words = ['run', 'three-phase-commit', '--seconds', '4', '--speed', '10'];
    const { code, stdout } = await faultline(words);
    expect(stdout).toContain(' 0 timeouts, 0 crashes ');
    expect(code).toBe(0);
  });

  it('leaves no process behind when it is killed during a pause', async () => {
    const words = ['run', 'ping-pong', '--seconds', '60', '--speed', '100', '--chaos', 'pause 9'];
    const parent = spawn(process.execPath, [program[1], ...words], { stdio: 'ignore' });
    const childrenIn = (state: RegExp): readonly number[] =>
      execFileSync('ps', ['-eo', 'pid=,ppid=,stat='], { encoding: 'utf8' })
        .split('\n')
        .map((line) => line.trim().split(/\s+/))
        .filter(([, ppid, stat = '']) => Number(ppid) === parent.pid && state.test(stat))
        .map(([pid]) => Number(pid));
    await vi.waitUntil(() => childrenIn(/^T/).length > 0, { timeout: 60_000, interval: 200 });
    const children = childrenIn(/./);
    parent.kill('SIGKILL');
    const isThere = (pid: number) => existsSync(`/proc/${pid}`);
    await expect.poll(() => children.filter(isThere)).toEqual([]);
  });

  it('ends with the error of a process that fails', async () => {
    const { code, stderr } = await faultline(['run', 'model-tests/sample-specs/broken-box.ts']);
    expect(stderr).toMatch(/FL704.*The process "box" failed: .*no room/s);
    expect(code).toBe(2);
  });

  it('names mistakes', async () => {
    const unknown = await faultline(['run', 'raft', '--chaos', 'meteor']);
    expect(unknown.stderr).toMatch(/FL601.*--chaos.*meteor/);
    writeFileSync(
      join(folder, 'bad.ndjson'),
      '{"kind":"started","process":"server1"}\n{"kind":"sent"}\n',
    );
    const bad = await faultline(['validate', join(folder, 'bad.ndjson'), '--spec', 'raft']);
    expect(bad.stderr).toMatch(/FL705.*bad\.ndjson:2: the event has no "process"/);
    expect([unknown.code, bad.code]).toEqual([2, 2]);
    writeFileSync(join(folder, 'empty.log'), '\n');
    const empty = await faultline(['validate', join(folder, 'empty.log'), '--spec', 'raft']);
    expect(empty.stderr).toMatch(/FL705.*empty\.log" has no events/);
    expect(empty.code).toBe(2);
  });
});
