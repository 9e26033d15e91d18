import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import * as xstate from 'xstate';

const { observeFakes, observeGlobals, runEachKind } = createRequire(import.meta.url)(
  './observe-globals.fixture.cjs',
) as Record<'observeFakes' | 'observeGlobals' | 'runEachKind', (...given: unknown[]) => unknown>;

function observeSystemTime(): unknown {
  vi.setSystemTime(0);
  const during = observeGlobals();
  vi.useRealTimers();
  const after = observeGlobals();
  vi.setSystemTime(0);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const isConstructor = new Date().constructor === Date;
  vi.useRealTimers();
  return [during, after, isConstructor];
}

// Only a long test has a process of its own, in which Faultline isn't loaded yet.
const without = { fakes: await observeFakes(vi, expect), systemTime: observeSystemTime() };
const testing = await import('faultline/testing');
const faultline = await import('#faultline');
const SavedDate = Date;

describe('dates, timers and random numbers are the same with and without faultline/testing', () => {
  it.each(['real', 'faked'])('in a script whose Date is %s during the import', (start) => {
    const script = fileURLToPath(new URL('node-globals.fixture.mjs', import.meta.url));
    const observe = (entry: string): unknown => {
      const argv = ['--no-warnings', script, entry, start];
      const output = execFileSync(process.execPath, argv, { encoding: 'utf8', stdio: 'pipe' });
      return JSON.parse(output.split('seen: ')[1]!);
    };
    expect(observe('import')).toEqual(observe('none'));
  });

  it('with the fake timers and spies of Vitest', async () => {
    const run = () => runEachKind(testing, faultline, xstate);
    expect(await observeFakes(vi, expect, run)).toEqual(without.fakes);
  });

  it('with vi.setSystemTime', () => {
    expect(observeSystemTime()).toEqual(without.systemTime);
  });
});

it('gives the time of a program to a library that has saved Date', async () => {
  const node = faultline.program(() => {
    const begunAt = new SavedDate();
    setTimeout(() => {
      expect(Number(new SavedDate()) - Number(begunAt)).toBeGreaterThanOrEqual(3_600_000);
      expect(begunAt.constructor).toBe(SavedDate);
    }, 3_600_000);
    return {};
  });
  const protocol = faultline.defineProtocol({ id: 'saved', roles: () => ({ node }) });
  await testing.expectNoViolation(protocol, { runs: 2, seed: 1 });
});
