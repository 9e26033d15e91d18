import { expectNoViolation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { redlockPackage } from './redlock-package.ts';

describe('redlock 5.0.0-beta.2', () => {
  const options = { seed: 1, runs: 40 };

  it('is safe and live with three servers and no retries', async () => {
    await expect(expectNoViolation(redlockPackage(3, 0), options)).resolves.toBeUndefined();
  }, 30_000);

  it('hangs after a vote of 2 to 2', async () => {
    await expect(expectNoViolation(redlockPackage(4, 0), options)).rejects.toThrow('(answers)');
  }, 30_000);

  it('returns an expired lock after retries', async () => {
    const runs = expectNoViolation(redlockPackage(3, 10), options);
    await expect(runs).rejects.toThrow('(acquiredInTime)');
  }, 30_000);
});
