import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { warmFaultline } from './support/warm.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-fixes-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A mistake in a machine file, and the same file after following the fix to the letter. */
interface Mistake {
  readonly code: string;
  /** The part of the fix that is followed. */
  readonly fix: string;
  readonly broken: string;
  readonly fixed: string;
}

/** Code for a machine with two states and the given first one. */
const machine = (first: string, rest = '', create = 'createMachine') =>
  `export const door = ${create}({ ${rest}initial: 'a', states: { a: { ${first} }, b: { type: 'final' } } });`;

const go = "on: { go: 'b' }";
const going = (actions: string) => `on: { go: { target: 'b', actions: ${actions} } }`;

const files: readonly Mistake[] = [
  {
    code: 'FL603',
    fix: 'export a machine, export const myMachine = createMachine({ … })',
    broken: 'export const size = 3;',
    fixed: 'export const size = 3; export const myMachine = createMachine({});',
  },
  {
    code: 'FL211',
    fix: 'a target is the name of a sibling state',
    broken: machine("on: { go: 'c' }"),
    fixed: machine(go),
  },
  {
    code: 'FL211',
    fix: 'add the name of its first state: initial: "…"',
    broken: machine(go).replace("initial: 'a', ", ''),
    fixed: machine(go),
  },
  {
    code: 'FL211',
    fix: 'set "initial" to one of these names',
    broken: machine(go).replace("initial: 'a'", "initial: 'c'"),
    fixed: machine(go),
  },
  {
    code: 'FL211',
    fix: 'give one of them another id, or none',
    broken: machine(`id: 'door', ${go}`, "id: 'door', "),
    fixed: machine(go, "id: 'door', "),
  },
  {
    code: 'FL219',
    fix: 'migrate it to XState 5, which has guard',
    broken: machine("on: { go: { target: 'b', cond: () => true } }"),
    fixed: machine("on: { go: { target: 'b', guard: () => true } }"),
  },
];

const unknownActor: Mistake = {
  code: 'FL210',
  fix: 'setup({ actors: { work: fromPromise(async () => undefined) } }).createMachine({ … })',
  broken: machine(`entry: assign({ one: ({ spawn }) => spawn('work') }), ${go}`, 'context: {}, '),
  fixed: machine(
    `entry: assign({ one: ({ spawn }) => spawn('work') }), ${go}`,
    'context: {}, ',
    'setup({ actors: { work: fromPromise(async () => undefined) } }).createMachine',
  ),
};

/** A value in the context, and the value and the use of it that the fix suggests. */
const values: readonly (readonly [fix: string, broken: string, fixed: string])[] = [
  ['store its text instead: String(error)', "new Error('no')", "String(new Error('no'))"],
  ['store its text instead, regexp.source', '/x/', '/x/.source'],
  ['store its text instead, url.href', "new URL('a:b')", "new URL('a:b').href"],
  ['store a text instead', "Symbol('x')", "'x'"],
  ['The context can hold the name of a function', '() => 1', "'one'"],
  ['store its data in a plain object: { ...value }', 'new Point()', '{ ...new Point() }'],
  ['copy its items into a plain array: [...items]', 'new List(1, 2)', '[...new List(1, 2)]'],
  ['copy its items into a plain array, [...items]', 'numbers', '[...numbers]'],
  ['fill them: Array.from(items)', 'Array(2)', 'Array.from(Array(2))'],
  ['store its value', '{ get size() { return 1; } }', '{ size: 1 }'],
  ['store its name or id there instead', 'loop', "{ self: 'loop' }"],
];
const declared = `class Point { x = 1; }
class List extends Array {}
const numbers = Object.assign([1], { total: 1 });
const loop = {};
loop.self = loop;
`;

/** A single machine may hold more than a process of a protocol, whose states are compared. */
const protocol = `
import { defineProtocol, role } from 'faultline';
const roles = () => ({ door: role(door, { stimuli: [{ type: 'go' }] }) });
export const doors = defineProtocol({ id: 'doors', title: 'A door', roles });`;

const atStart = values.map(([fix, broken, fixed]): Mistake => {
  const withValue = (value: string) =>
    declared + machine(go, `context: { value: ${value} }, `).replace('export ', '') + protocol;
  return { code: 'FL202', fix, broken: withValue(broken), fixed: withValue(fixed) };
});

/** Mistakes that the check finds on its way. It continues without the steps concerned. */
const steps: readonly Mistake[] = [
  {
    code: 'FL204',
    fix: 'let the actor send events to its parent, with sendParent() or sendBack()',
    broken: machine(
      "on: { go: { actions: assign(({ context }) => void context.one.subscribe(() => {})) }, end: 'b' }",
      'context: ({ spawn }) => ({ one: spawn(quiet) }), ',
    ).replace(/^/, 'const quiet = fromCallback(() => {});\n'),
    fixed: machine(
      "on: { end: 'b' }",
      'context: ({ spawn }) => ({ one: spawn(telling) }), ',
    ).replace(/^/, "const telling = fromCallback(({ sendBack }) => sendBack({ type: 'end' }));\n"),
  },
  {
    code: 'FL204',
    fix: 'pass the data to the chart in its input or in an event',
    broken: machine(
      "on: { go: { target: 'b', guard: ({ context }) => context.form.getSnapshot().context.isValid } }",
      'context: ({ input }) => ({ form: input.form }), ',
    ),
    fixed: machine("on: { go: { target: 'b', guard: ({ event }) => event.isValid } }"),
  },
  {
    code: 'FL208',
    fix: 'depend only on the context and the event',
    broken: `let isOdd = false;\n${machine(going('assign({ isOdd: () => (isOdd = !isOdd) })'), 'context: { isOdd: false }, ')}`,
    fixed: machine(
      going('assign({ isOdd: ({ context }) => !context.isOdd })'),
      'context: { isOdd: false }, ',
    ),
  },
  {
    code: 'FL208',
    fix: 'const worker = createMachine({ … })',
    broken: machine(
      going('assign({ one: ({ spawn }) => spawn(createMachine({})) })'),
      'context: {}, ',
    ).replace("type: 'final'", ''),
    fixed: `const worker = createMachine({});\n${machine(going('assign({ one: ({ spawn }) => spawn(worker) })'), 'context: {}, ').replace("type: 'final'", '')}`,
  },
  {
    code: 'FL210',
    fix: 'setup({ guards: { isReady: () => true } }).createMachine({ … })',
    broken: machine("after: { 9: { target: 'b', guard: 'isReady' } }"),
    fixed: machine(
      "after: { 9: { target: 'b', guard: 'isReady' } }",
      '',
      'setup({ guards: { isReady: () => true } }).createMachine',
    ),
  },
  {
    code: 'FL212',
    fix: 'use a number of 0 or more as the delay',
    broken: machine(going("raise({ type: 'end' }, { delay: NaN })")),
    fixed: machine(going("raise({ type: 'end' }, { delay: 0 })")),
  },
  {
    code: 'FL212',
    fix: "[cancel('end'), raise({ type: 'end' }, { delay, id: 'end' })]",
    broken: machine("on: { go: { actions: raise({ type: 'end' }, { delay: 9 }) }, end: 'b' }"),
    fixed: machine(
      "on: { go: { actions: [cancel('end'), raise({ type: 'end' }, { delay: 9, id: 'end' })] }, end: 'b' }",
    ),
  },
  {
    code: 'FL214',
    fix: 'use self.id',
    broken: machine(going('assign({ id: ({ self }) => self.sessionId })'), 'context: {}, '),
    fixed: machine(going('assign({ id: ({ self }) => self.id })'), 'context: {}, '),
  },
  {
    code: 'FL215',
    fix: 'make the guard return true or false. Do the asynchronous work elsewhere, and pass its result in an event',
    broken: machine("on: { go: { target: 'b', guard: async () => true } }"),
    fixed: machine("on: { go: { target: 'b', guard: ({ event }) => event.isAllowed } }"),
  },
];

const imports = `import { assign, cancel, createMachine, emit, fromCallback, fromPromise, raise, setup, spawnChild } from 'xstate';\n`;
let count = 0;

/** Checks a file and returns the output on one line. */
async function check(text: string): Promise<{ code: number | null; says: string }> {
  count += 1;
  const file = `door-${count}.ts`;
  writeFileSync(join(folder, file), imports + text);
  const { code, stdout, stderr } = await warmFaultline(['check', file], { cwd: folder });
  return { code, says: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

describe('a fix works as written', () => {
  it.each([...files, unknownActor, ...atStart])('$code: $fix', async (mistake) => {
    const { code, fix, broken, fixed } = mistake;
    const refused = await check(broken);
    expect(refused).toEqual({ code: 2, says: expect.stringContaining(`[${code}]`) as string });
    expect(refused.says).toContain(fix);
    const { code: exitCode, says } = await check(fixed);
    expect([exitCode, says]).toEqual([0, expect.stringMatching(/Every reachable state|in all/)]);
  });

  it.each(steps)('$code: $fix, when a step needs it', async ({ fix, broken, fixed }) => {
    const partial = await check(broken);
    expect(partial).toEqual({ code: 3, says: expect.stringContaining('not explored: ') as string });
    expect(partial.says).toContain(fix);
    const { code: exitCode, says } = await check(fixed);
    expect([exitCode, says]).toEqual([0, expect.stringContaining('Every reachable state')]);
  });
});
