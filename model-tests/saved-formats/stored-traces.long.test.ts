import { readdirSync, readFileSync } from 'node:fs';
import { checkSync, replayTrace, traceFromJson, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { earlierServerNotes } from '../../src/traces/files/earlier-servers.ts';
import { linkIn } from '../../src/traces/files/link.ts';
import { traceOfLink } from '../../src/traces/files/trace-link.ts';
import { marginLease, quorumLease } from '../semantics/failures/wrong-clocks.ts';
import { everySpec } from '../support/every-spec.ts';
import { inserts, rewatch } from './server-protocols.ts';

const folder = new URL('.', import.meta.url);
const read = (name: string) => traceFromJson(readFileSync(new URL(name, folder), 'utf8'));

describe('Traces stored by earlier versions', () => {
  it.each([
    ['redlock.json', 6],
    ['replicated-store.json', 14],
    // In this trace, a clock drifts in a step of its own. Now it drifts during a tick.
    ['leader-lease-drift.json', 4],
  ])('can still be replayed: %s', async (name, steps) => {
    const file = await read(name);
    const protocol = everySpec.find(({ id }) => id === file.protocol);
    expect(protocol && replayTrace(protocol, file).steps).toHaveLength(steps);
  });

  it.each([
    [
      'rewatch-remembered.json',
      '#rewatch/-?t=0.1.1.1.1&k=734a14',
      rewatch(),
      { steps: 4, notes: 1 },
    ],
    [
      'rewatch-forgotten.json',
      '#rewatch/-?t=0.1.1.1.1.1.1&k=f7b422',
      rewatch(),
      { steps: 6, notes: 1 },
    ],
    // A pool lets the second insert overtake the first, so today's rules have this run too.
    ['inserts-unordered.json', '#inserts/-?t=0.1&k=d1c182', inserts(), { steps: 1, notes: 0 }],
  ])(
    'replay with their version of a server: %s and %s',
    async (name, link, protocol, { steps, notes }) => {
      const linked = traceOfLink(protocol, linkIn(link)!);
      for (const trace of [replayTrace(protocol, await read(name)), linked.trace]) {
        expect(trace.steps).toHaveLength(steps);
        expect(earlierServerNotes(trace.model)).toHaveLength(notes);
      }
    },
  );

  it.each([
    ['rewatch-forgotten.json', rewatch({ remembersWatches: true })],
    ['inserts-unordered.json', inserts({ ordered: true })],
  ])('are rejected if the spec asks for the current behavior: %s', async (name, protocol) => {
    const file = await read(name);
    expect(() => replayTrace(protocol, file)).toThrow('FL503');
  });

  it.each([
    [
      'two-wrong-clocks.json',
      '#quorum-lease/-?t=1.0.0.0.1.0.5.1.1.2.1&k=de1f1b',
      quorumLease({ drift: { ticks: 1, max: 1, roles: ['node'] } }),
      10,
    ],
    [
      'clock-between-ticks.json',
      '#margin-lease/-?u=250&t=7.0.0.0.1.1.1.1.0&k=952911',
      marginLease(1700, { drift: { ticks: 2, max: 1 } }),
      8,
    ],
  ])(
    'replay with clocks that start wrong for free: %s and %s',
    async (name, link, protocol, steps) => {
      expect(replayTrace(protocol, await read(name)).steps).toHaveLength(steps);
      expect(traceOfLink(protocol, linkIn(link)!).trace.steps).toHaveLength(steps);
    },
  );

  it('find their example at its earlier path in the package', async () => {
    const file = await read('leader-election.json');
    const path = file.spec.replace('node_modules/faultline/', '');
    const root = new URL('../../', import.meta.url);
    const manifest = readFileSync(new URL('package.json', root), 'utf8');
    expect((JSON.parse(manifest) as { files: string[] }).files).toContain(path);
    const { leaderElection } = (await import(new URL(path, root).href)) as {
      leaderElection: Protocol;
    };
    expect(replayTrace(leaderElection, file).steps).toHaveLength(file.steps.length);
    const parameters = { fixed: true, renewDeadline: 13_999 };
    const { properties } = checkSync(leaderElection, {
      parameters,
      search: 'auto',
    });
    expect(properties[0]!.verdict).toBe('holds');
  });

  it('are rejected if they fit no version of a server', async () => {
    const file = await read('rewatch-forgotten.json');
    expect(() => replayTrace(rewatch(), { ...file, steps: file.steps.slice(0, -1) })).toThrow(
      'FL503',
    );
  });

  it('are all listed here', () => {
    const stored = readdirSync(folder).filter((name) => name.endsWith('.json'));
    expect(stored.sort()).toEqual([
      'clock-between-ticks.json',
      'inserts-unordered.json',
      'leader-election.json',
      'leader-lease-drift.json',
      'redlock.json',
      'replicated-store.json',
      'rewatch-forgotten.json',
      'rewatch-remembered.json',
      'two-wrong-clocks.json',
    ]);
  });
});
