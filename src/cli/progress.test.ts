import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { progressLine, progressText } from './progress.ts';

const progress = {
  distinct: 12_345,
  generated: 67_890,
  frontier: 42,
  depth: 7,
  bytes: 1_572_864,
  liveness: undefined,
};

beforeEach(() => vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** The output to a terminal of this width, or to a pipe. */
function streamOf(columns: number | undefined) {
  const written: string[] = [];
  const write = (text: string) => written.push(text) > 0;
  return { written, stream: { write, isTTY: columns !== undefined, columns: columns ?? 0 } };
}

it('reports progress five times a second', () => {
  const { written, stream } = streamOf(100);
  const line = progressLine(stream, progressText);
  for (let step = 0; step < 10; step += 1) {
    vi.advanceTimersByTime(100);
    line.update(progress);
  }
  expect(written).toHaveLength(5);
  // 12 345 states in 0.2 s.
  expect(written[0]).toBe(
    '\r12 345 distinct  67 890 generated  42 frontier  depth 7  61 725 states/s  1.5 MiB\u001B[K',
  );
});

it('names the temporal property being checked', () => {
  const { written, stream } = streamOf(100);
  const line = progressLine(stream, progressText);
  vi.advanceTimersByTime(200);
  line.update({ ...progress, frontier: 0, liveness: 'termination' });
  expect(written).toEqual([
    '\rliveness: termination  12 345 distinct  67 890 generated  1.5 MiB\u001B[K',
  ]);
});

it('shows how many merged states are compared', () => {
  const comparing = { made: 1200, needed: 56_000 };
  expect(progressText({ ...progress, comparing }, 60)).toBe(
    'comparing merged states: 1 200 of 56 000  12 345 distinct  1.5 MiB',
  );
});

it('is truncated one column before the edge of the terminal, to avoid wrapping', () => {
  const { written, stream } = streamOf(30);
  const line = progressLine(stream, progressText);
  vi.advanceTimersByTime(200);
  line.update(progress);
  expect(written).toEqual(['\r12 345 distinct  67 890 gener\u001B[K']);
});

it('is cleared at the end, if shown', () => {
  const { written, stream } = streamOf(80);
  const line = progressLine(stream, progressText);
  line.erase();
  expect(written).toEqual([]);
  vi.advanceTimersByTime(200);
  line.update(progress);
  line.erase();
  line.erase();
  expect(written.slice(1)).toEqual(['\r\u001B[K']);
});

it('says what the climb does, instead of its name', () => {
  expect(progressText({ ...progress, search: 'climb' }, 60)).toBe(
    'random runs beyond the bound: 67 890 steps',
  );
});

it("is a new line once a minute if stderr isn't a terminal", () => {
  const { written, stream } = streamOf(undefined);
  const line = progressLine(stream, progressText);
  for (let second = 1; second < 180; second += 1) {
    vi.advanceTimersByTime(1000);
    line.update(progress);
  }
  line.erase();
  expect(written).toEqual([
    'Still running after 1 min: 12 345 distinct  67 890 generated  42 frontier  depth 7  206 states/s  1.5 MiB\n',
    'Still running after 2 min: 12 345 distinct  67 890 generated  42 frontier  depth 7  103 states/s  1.5 MiB\n',
  ]);
});

it('estimates the remaining states', () => {
  const remaining = { min: 23_456, max: 98_765 };
  expect(progressText({ ...progress, remaining }, 60)).toContain('  20 000 to 100 000 left  ');
  const growing = { min: 23_456, max: Infinity };
  expect(progressText({ ...progress, remaining: growing }, 60)).toContain('  over 20 000 left  ');
  const endless = { min: Infinity, max: Infinity };
  expect(progressText({ ...progress, remaining: endless }, 60)).toBe(progressText(progress, 60));
});
