import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findViolation, reportOn } from './outcomes.ts';
import { raftBugs, raftPrograms, registerBugs, registerPrograms } from './planted-bugs.ts';

it.each([
  ...raftBugs.map((bug) => [bug, raftPrograms(bug), /Safety|Completeness/] as const),
  ...registerBugs.map((bug) => [bug, registerPrograms(bug), /linearizable/] as const),
])('finds, draws and repeats %s', async (_bug, protocol, property) => {
  const found = await findViolation(protocol);
  expect(found.property).toMatch(property);
  expect(found.trace.steps.length).toBeLessThan(80);
  const path = /path: '(.*)'/.exec(found.message)![1]!;
  expect(readFileSync(found.file, 'utf8')).toContain(path);
  expect((await findViolation(protocol, { path })).trace.steps).toEqual(found.trace.steps);
});

it('shrinks a lost vote to 7 steps, in the same way for the same seed', async () => {
  const first = await findViolation(raftPrograms('vote-not-saved'));
  // Two timeouts, two requests, two votes and a restart. The crash is part of a step.
  expect(first.trace.steps).toHaveLength(7);
  expect((await findViolation(raftPrograms('vote-not-saved'))).message).toBe(first.message);
});

it.each([raftPrograms(), registerPrograms()])(
  'says what the runs of $id have covered',
  async (protocol) => {
    const report = await reportOn(protocol, { runs: 200 });
    expect(report).toMatch(
      /in 200 runs .* faults: .* crashes.* of virtual time .* Goals reached: can/,
    );
    expect(report).not.toContain('holds');
  },
);
