import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkSync, defineProtocol, linearizable, role, traceToJson, type Trace } from '#faultline';
import { beforeAll, describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { shell } from '../cli/support/faultline.ts';
import { warmFaultline } from '../cli/support/warm.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { tracesOfFailures } from './everything-fails.ts';
import { readPage } from '../../support/page-files.ts';

const guide = readPage('docs/reference/formats.md');
const hasJq = spawnSync('jq', ['--version']).status === 0;

type Json = Readonly<Record<string, unknown>>;

/** The names in the first column of the tables below a heading. A row can have several. */
function namesUnder(heading: string): readonly string[] {
  const [, after] = guide.split(`\n${heading}\n`);
  const section = after?.split(/\n#+ /)[0] ?? '';
  const rows = section.split('\n').filter((line) => line.startsWith('| '));
  const cells = rows.map((row) => row.split(' | ')[0] ?? '');
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => name ?? ''));
}

/** The keys of any of these objects, in order. */
function keysOf(objects: readonly object[]): readonly string[] {
  return [...new Set(objects.flatMap((object) => Object.keys(object)))].sort();
}

/** Objects whose keys are the kinds of some items. */
function kindsOf(items: readonly Json[]): readonly object[] {
  return items.map(({ kind }) => ({ [String(kind)]: true }));
}

function statesOf(shown: readonly Trace[]) {
  return shown.flatMap(({ start, steps }) => [start, ...steps.map(({ state }) => state)]);
}

/** The abstract levels of the traces that have one. */
function abstracts(): readonly { readonly steps: readonly Json[] }[] {
  return traces.flatMap(({ abstract }) => (abstract === undefined ? [] : [abstract as never]));
}

/** A counterexample to `linearizable` whose process has two inputs. */
function traceWithHistory(): object {
  const reader = createMachine({ on: { read: { actions: emit({ type: 'got' }) } } });
  const zero = { initial: 0, invoke: (state: number) => ({ state, answer: state }) };
  const { properties } = checkSync(
    defineProtocol({
      id: 'reader',
      roles: () => ({ reader: role(reader, { inputs: [1, 2], stimuli: [{ type: 'read' }] }) }),
      monitors: {
        atomic: linearizable('it reads zero', zero, {
          got: () => ({ client: 'reader', call: 'get', answer: 1 }),
        }),
      },
    }),
  );
  return traceToJson(properties[0]!.trace!, { spec: 'reader', property: properties[0]! });
}

async function jsonOf(...words: readonly string[]): Promise<unknown> {
  return JSON.parse((await warmFaultline(words)).stdout);
}

const spec = 'two-phase-commit';
const small = ['--participants', '1', '--crashes', '1', '--drops', '1', '--duplicates', '1'];
let check: Json & {
  readonly properties: readonly Json[];
  readonly coverage: Json & { readonly items: readonly Json[] };
};
let graph: Json & { readonly states: readonly Json[]; readonly edges: readonly Json[] };
let listed: readonly (Json & Readonly<Record<'properties' | 'mutations', readonly Json[]>>)[];
let traces: readonly (Json & { readonly start: Json; readonly steps: readonly Json[] })[];
let failures: readonly Trace[];
let ofMutation: Json;
let walk: typeof check;
let mutants: Json & { readonly mutants: readonly Json[] };
let machine: Json & { readonly machine: { readonly findings: readonly Json[] } };
let levels: Json & { readonly levels: readonly Json[] };

beforeAll(async () => {
  const mutated = ['--mutation', 'send-before-log', '--json'];
  const unrefined = ['--mutation', 'unilateral-commit-after-yes', '--json'];
  const folder = mkdtempSync(join(tmpdir(), 'faultline-json-'));
  const file = join(folder, 'machine.json');
  writeFileSync(file, '{ "initial": "a", "states": { "a": { "on": { "go": "b" } }, "b": {} } }');
  const [first, second, third, fourth, fifth, sixth, seventh, eighth] = await Promise.all([
    jsonOf('check', spec, ...small, '--json'),
    jsonOf('graph', spec, '--participants', '1', '--crashes', '0', '--format', 'json'),
    jsonOf('list', '--json'),
    jsonOf('check', spec, ...mutated),
    jsonOf('walk', spec, ...small, '--json'),
    jsonOf('check', spec, ...unrefined),
    jsonOf('check', spec, ...mutated, '--faults-up-to', '2'),
    jsonOf('check', file, '--json'),
  ]);
  const one = ['--mutant', 'participant:durable.vote:forgotten'];
  mutants = (await jsonOf('mutate', spec, ...small, ...one, '--json')) as typeof mutants;
  rmSync(folder, { recursive: true });
  machine = eighth as typeof machine;
  check = first as typeof check;
  graph = second as typeof graph;
  listed = third as typeof listed;
  ofMutation = fourth as typeof check;
  walk = fifth as typeof check;
  const all = [first, fourth, sixth].flatMap((one) => (one as typeof check).properties);
  levels = seventh as typeof levels;
  failures = tracesOfFailures();
  traces = [
    ...all.flatMap(({ trace }) => (trace === null ? [] : [trace as (typeof traces)[number]])),
    ...failures.map(
      (trace) => traceToJson(trace, { spec: '' }) as unknown as (typeof traces)[number],
    ),
  ];
});

describe('the reference of the JSON output', () => {
  it.each<[heading: string, objects: () => readonly object[]]>([
    [
      '## `check --json`',
      () => [
        check,
        ofMutation,
        machine,
        { symbolic: {}, covering: {}, zones: {}, aging: {}, bound: {}, obsolete: {}, searches: [] },
        { climbed: [], isTimeUp: true, notes: [] },
      ],
    ],
    ['### A property of a check', () => check.properties],
    ['## `check --faults-up-to --json`', () => [levels, { notes: [] }]],
    ['### A level', () => levels.levels],
    ['## `walk --json`', () => [walk, { live: {}, doubts: [], notes: [] }]],
    ['### A property of a walk', () => walk.properties],
    ['## `mutate --json`', () => [mutants]],
    ['### A mutant', () => mutants.mutants],
    ['### Coverage', () => [check.coverage]],
    ['### An item of the coverage', () => check.coverage.items],
    [
      '### The kinds of items',
      () => kindsOf([...check.coverage.items, { kind: 'durable' }, { kind: 'observation' }]),
    ],
    ['## The trace file', () => [...traces, traceWithHistory()]],
    ['### The abstract level', abstracts],
    ['### An abstract step', () => abstracts().flatMap(({ steps }) => steps)],
    ['### A state', () => statesOf(failures)],
    ['### A process', () => statesOf(failures).flatMap(({ processes }) => processes)],
    ['## `graph --format json`', () => [graph]],
    ['### A state of a graph', () => graph.states],
    ['### An edge of a graph', () => graph.edges],
    ['## `list --json`', () => listed],
  ])('names existing fields: %s', (heading, objects) => {
    expect([...namesUnder(heading)].sort()).toEqual(keysOf(objects()));
  });

  it.each(['properties', 'mutations'] as const)('names the fields of listed %s', (list) => {
    const row = guide.split('\n').findLast((line) => line.startsWith(`| \`${list}\``)) ?? '';
    const names = /\{.+\}/.exec(row)?.[0].match(/\w+/g) ?? [];
    expect([...names].sort()).toEqual(keysOf(listed.flatMap((one) => one[list])));
  });

  it('names the fields of a finding, of which the last four are optional', () => {
    const names = namesUnder('### A finding about a machine').filter((name) =>
      /^[a-z]+$/.test(name),
    );
    const [found = {}] = machine.machine.findings;
    expect(Object.keys(found)).toEqual(expect.arrayContaining(names.slice(0, 1)));
    expect(names).toEqual(expect.arrayContaining(Object.keys(found)));
  });

  it('names the fields of a step and the kinds of actions', () => {
    const steps = traces.flatMap(({ steps: taken }) => taken);
    const names = namesUnder('### A step');
    expect(names.slice(0, 3)).toEqual(['label', 'action', 'changes']);
    expect(keysOf(steps)).toEqual(['action', 'changes', 'label']);
    const kinds = new Set(steps.map(({ action }) => (action as Json).kind));
    expect(names.slice(3)).toEqual(expect.arrayContaining([...kinds]));
    expect([...kinds]).toEqual(
      expect.arrayContaining(['pause', 'partition', 'tick', 'crash', 'timeout']),
    );
    expect(names.slice(3)).toEqual([
      'deliver',
      'drop',
      'duplicate',
      'reorder',
      'timeout',
      'stimulus',
      'crash',
      'restart',
      'pause',
      'resume',
      'partition',
      'heal',
      'tick',
    ]);
  });

  it('names the kinds of changes', () => {
    const changes = traces.flatMap(({ steps }) =>
      steps.flatMap(({ changes: all }) => all as readonly Json[]),
    );
    const kinds = [...new Set(changes.map(({ kind }) => String(kind)))].sort();
    expect(kinds).toEqual(['gone', 'monitor', 'process', 'sent']);
    expect([...namesUnder('### A change')].sort()).toEqual(kinds);
  });

  it.runIf(hasJq)('shows jq commands that work', async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-json-'));
    const [verdicts = '', never = '', ...more] = codeBlocksIn(guide)
      .filter(({ language, text }) => language === 'sh' && text.includes('jq '))
      .map(({ text }) => text);
    expect(more).toEqual([]);
    expect((await shell(verdicts, { cwd })).stdout).toContain('holds\tagreement\n');
    expect((await shell(never, { cwd })).stdout).toContain('message participant decisionRequest\n');
    rmSync(cwd, { recursive: true });
  });

  it('links to headings that exist', () => {
    const slugs = [...guide.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
      heading
        .toLowerCase()
        .replace(/[^a-z -]/g, '')
        .replaceAll(' ', '-'),
    );
    const links = [...guide.matchAll(/\]\(#([^)]+)\)/g)].map(([, link]) => link);
    expect(links.filter((link) => !slugs.includes(link ?? ''))).toEqual([]);
  });
});
