import { describe, expect, it } from 'vitest';
import { commentViolations } from '../support/comment-habits.ts';
import { repeatedExports, undocumentedExports } from '../support/export-habits.ts';
import { leaks } from '../support/leaks.ts';
import { badNames, specLayoutViolations, strayTopLevel } from '../support/places.ts';
import { readTree, repositoryRoot } from '../support/read-tree.ts';
import type { SourceText } from '../support/source-text.ts';

type Check = (files: readonly SourceText[], root: string) => readonly string[];

describe('the repository', () => {
  const files = readTree(repositoryRoot);
  const checks: readonly (readonly [title: string, check: Check])[] = [
    ['has a summary on every export', undocumentedExports],
    ['defines each exported name once', repeatedExports],
    ['has issue numbers for planned work, and names only existing pages', commentViolations],
    ['has descriptive file names', badNames],
    ['keeps the top level tidy', strayTopLevel],
    ['has one layout for all specs', specLayoutViolations],
    ['contains no trace of the machine it was written on', leaks],
    ['names the inside of XState in one module', insideOfXState],
    ['has an engine that treats a single machine like any other process', asksForKindOfCheck],
  ];

  it.each(checks)('%s', (_title, check) => {
    expect(check(files, repositoryRoot)).toEqual([]);
  });
});

/**
 * The files that name XState's own events or actions, which any version may change, or import a
 * function of XState by its name: if a version lacks it, the program would end before it can say
 * so.
 */
function insideOfXState(files: readonly SourceText[]): readonly string[] {
  return files
    .filter(({ path }) => path.startsWith('src/') && !/\.(test|test-d|fixture)\.tsx?$/.test(path))
    .filter(({ path }) => path !== 'src/engine/xstate.ts')
    .filter(({ text }) => /['"`]xstate\.|xstate\\\.|^import \{[^}]*\} from 'xstate'/m.test(text))
    .map(({ path }) => path);
}

/**
 * The lines of the engine that ask whether a check is that of a single machine. They must ask the
 * policy of the process what to do instead, and may not compare that policy with another or ask for
 * its class.
 */
function asksForKindOfCheck(files: readonly SourceText[]): readonly string[] {
  const searching = /^src\/(?:engine\/(?!audit\/)|searches\/(?:symmetry|symbolic|covering)\/)/;
  const questions = [
    /\bprotocol[!?]?\.machine\b|\bmachine\b[^;]*\} = (?:\w+\.)*protocol\b|\bprotocol: \{[^}]*\bmachine\b/,
    /\b(?:isSingle|isOfMachine|isLenient|SingleMachine|MachinePolicy|makePolicy|clocksStandStill)\b/,
    /\bpolicy\s*(?:instanceof|[!=]==\s*strict|\.constructor)/,
  ];
  return files
    .filter(({ path }) => searching.test(path) && !/\.test\.ts$|\/adapter\.ts$/.test(path))
    .flatMap(({ path, text }) =>
      text
        .split('\n')
        .flatMap((line, at) =>
          questions.some((one) => one.test(line)) ? `${path}:${at + 1}` : [],
        ),
    );
}

describe('the check of the engine', () => {
  it.each([
    'if (model.protocol.machine === undefined) return;',
    'const { machine } = model.protocol;',
    'function f({ protocol: { machine } }: Model) {}',
    'if (declaration.isSingle === true) return;',
    'const isOwn = !clocksStandStill();',
    'if (policy instanceof Lenient) return;',
  ])('refuses %j', (text) => {
    expect(asksForKindOfCheck([file('src/engine/system/a.ts', text)])).toHaveLength(1);
  });
});

describe('the check of exports', () => {
  it.each([
    ['export const a = 1;', 'a'],
    ['// Not TSDoc.\nexport function f() {}', 'f'],
    ['/** @internal */\nexport interface I {}', 'I'],
    ['const a = 1;\nexport { a };', 'a'],
    ['export type T = 1;', 'T'],
    ['export class C {}', 'C'],
  ])('requires a summary in %j', (text, name) => {
    const found = undocumentedExports([file('src/engine/system/a.ts', text)]);
    expect(found).toEqual([expect.stringMatching(`:\\d ${name} has no TSDoc summary$`)]);
  });

  it.each([
    '/** A. */\nexport const a = 1;',
    '/** A. */\nconst a = 1;\nexport { a };',
    "export * from './b.ts';",
    '/** F. */\nexport function f(): void;\nexport function f(a?: 1): void {}',
    'function hidden() {}',
  ])('accepts %j', (text) => {
    expect(undocumentedExports([file('src/engine/system/a.ts', text)])).toEqual([]);
  });

  it('finds a name that two modules define', () => {
    const files = [
      file('src/a.ts', 'export const a = 1;\nexport type a = 1;\nexport const b = 1;'),
      file('src/b.ts', "export function b() {}\nexport { a } from './a.ts';"),
    ];
    expect(repeatedExports(files)).toEqual(['b is defined in src/a.ts and src/b.ts']);
  });

  it('covers src and specs, except for tests', () => {
    const paths = ['src/engine/system/a.test.ts', 'model-tests/support/a.ts', 'specs/a/spec.ts'];
    const files = paths.map((path) => file(path, 'export const a = 1;'));
    expect(undocumentedExports(files)).toHaveLength(1);
  });
});

describe('the check of comments', () => {
  it('requires an issue number for planned work', () => {
    const text = '// TODO later\n/* FIXME #12 */\nf(); // TODO(#7): then\n// HACK';
    expect(commentViolations([file('src/engine/system/a.ts', text)])).toEqual([
      'src/engine/system/a.ts:1 TODO without an issue number',
      'src/engine/system/a.ts:4 HACK without an issue number',
    ]);
  });

  it('ignores strings', () => {
    const text = "f('// TODO', `// HACK ${'// XXX'}`, /\\/* FIXME/);";
    expect(commentViolations([file('src/engine/system/a.ts', text)])).toEqual([]);
  });

  it('requires the named pages to exist', () => {
    const text = '/** See docs/real.md and missing.md. */';
    const files = [file('src/engine/system/a.ts', text), file('docs/real.md', '')];
    expect(commentViolations(files)).toEqual([
      'src/engine/system/a.ts:1 names missing.md, which is not in the repository',
    ]);
  });
});

describe('the checks of file names', () => {
  it('finds files that do not belong at the top level', () => {
    const paths = ['vite.config.ts', 'scripts/a.sh', '.ci/run', 'README.md', 'src/a.ts', 'src'];
    expect(strayTopLevel(paths.map((path) => file(path, '')))).toEqual([
      'vite.config.ts does not belong at the top level',
      'scripts/a.sh does not belong at the top level',
      'src does not belong at the top level',
    ]);
  });

  it('finds a spec with another layout', () => {
    const good = ['README.md', 'spec.ts', 'mutations.ts', 'lab/looks.ts', 'results/results.json'];
    const bad = ['a/mutations/mutations.ts', 'a/spec.test.ts', 'b/role.ts', 'rules.ts'];
    const paths = [...good.map((name) => `a/${name}`), 'helpers/rules.ts', ...bad];
    expect(specLayoutViolations(paths.map((path) => file(`specs/${path}`, '')))).toEqual([
      ...bad.map((path) => `specs/${path} is not where specs/README.md puts it`),
      'specs/a/tests/ is missing',
    ]);
  });

  it('finds names that are not descriptive', () => {
    const good = ['src/engine/system/byte-store.test.ts', 'specs/a/lessons/01-start.ts'];
    const bad = [
      'src/engine/system/ByteStore.ts',
      'src/engine/system/byte_store.ts',
      'src/engine/system/utils.ts',
    ];
    const found = badNames([...good, ...bad].map((path) => file(path, '')));
    expect(found).toEqual(bad.map((path) => expect.stringContaining(path) as string));
  });
});

describe('the check of leaks', () => {
  // Assembled here, so that this file does not contain the texts that the check looks for.
  const home = ['', 'home', 'ada', 'faultline'].join('/');
  const registry = ['registry', 'npmjs', 'org'].join('.');

  it.each([
    [`see ${home}/a.ts`, 'a path of one machine'],
    [`"C:${['', 'Users', 'ada'].join('\\')}"`, 'a path of one machine'],
    ['cd /opt/checkout/faultline', 'a path of one machine'],
    [`https://${registry}/xstate`, 'a package registry'],
    ['read ../../notes/plan.md', 'a page outside the repository'],
  ])('finds %j', (line, name) => {
    const found = leaks([file('docs/a.md', `First.\n${line}\n`)], '/opt/checkout/faultline');
    expect(found).toEqual([`docs/a.md:2 names ${name}`]);
  });

  it('ignores addresses and prose', () => {
    const text = 'https://example.org/home/page, ~/home, ../README.md, a registry of roles, /app';
    expect(leaks([file('docs/a.md', text)], '/app')).toEqual([]);
  });
});

function file(path: string, text: string): SourceText {
  return { path, text };
}
