import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-specs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const fixtures = 'model-tests/sample-specs';

/** The trace of a spec that fails in its second step. */
const firstStep = `
The steps that lead there:

       server
       [start]
 1        ● go
       [ready]
`;

describe('a spec that cannot be loaded', () => {
  it('is rejected if it does not compile, with the location', async () => {
    const text = 'export const protocol = defineProtocol({\n  id = 3,\n});\n';
    writeFileSync(join(folder, 'broken.ts'), text);
    await expectRefusal(
      'broken.ts',
      `[FL603] The spec file "broken.ts" could not be loaded (broken.ts:2:5):
Unexpected "="
  Fix: correct the file; \`npx tsc --noEmit\` or an editor finds such mistakes.
`,
    );
  });

  it('is rejected if it is JavaScript with a syntax error', async () => {
    writeFileSync(join(folder, 'broken.mjs'), 'export const protocol = {;\n');
    await expectRefusal(
      'broken.mjs',
      `[FL603] The spec file "broken.mjs" could not be loaded (broken.mjs:1:25):
Expected identifier but found ";"
  Fix: correct the file; \`npx tsc --noEmit\` or an editor finds such mistakes.
`,
    );
  });

  it('is rejected if it imports a name that Faultline does not export', async () => {
    const text = `import { defineProtocl } from 'faultline';\nexport const p = defineProtocl({});\n`;
    writeFileSync(join(folder, 'misspelt.ts'), text);
    await expectRefusal(
      'misspelt.ts',
      `[FL603] The spec file "misspelt.ts" could not be loaded: "faultline" has no
export "defineProtocl".
  Fix: correct the file; \`npx tsc --noEmit\` or an editor finds such mistakes.
`,
    );
  });

  it('is rejected if it throws an error, with the location', async () => {
    writeFileSync(join(folder, 'throws.ts'), `\nthrow new Error('not today');\n`);
    await expectRefusal(
      'throws.ts',
      `[FL603] The spec file "throws.ts" could not be loaded (throws.ts:2:7): not today
  Fix: correct the code that runs when it is loaded.
`,
    );
  });

  it('is rejected if it throws a value that is not an error', async () => {
    writeFileSync(join(folder, 'throws-text.ts'), `throw 'not today';\n`);
    await expectRefusal(
      'throws-text.ts',
      `[FL603] The spec file "throws-text.ts" could not be loaded: it throws not today
  Fix: correct the code that runs when it is loaded.
`,
    );
  });

  it('is rejected if the file does not exist, with a suggested name', async () => {
    writeFileSync(join(folder, 'commit.ts'), '');
    await expectRefusal(
      './comit.ts',
      `[FL602] There is no file "./comit.ts".
  Fix: did you mean "./commit.ts"? Check the path; it is relative to the current
  folder.
`,
    );
  });

  it('is rejected if it is missing, an empty folder, or not a program', async () => {
    await expectRefusal(
      './nowhere.ts',
      `[FL602] There is no file "./nowhere.ts".
  Fix: check the path; it is relative to the current folder.
`,
    );
    mkdirSync(join(folder, 'empty'));
    await expectRefusal(
      './empty',
      `[FL602] There is no machine and no protocol in "./empty".
  Fix: name a folder with a file that calls createMachine or defineProtocol.
`,
    );
    writeFileSync(join(folder, 'notes.txt'), '');
    await expectRefusal(
      './notes.txt',
      `[FL602] "./notes.txt" is not a spec file.
  Fix: use a file that ends in .ts, .tsx, .mts, .cts, .js, .jsx, .mjs, .cjs,
  .json.
`,
    );
  });

  async function expectRefusal(spec: string, says: string): Promise<void> {
    const outcome = await faultline(['check', spec], { cwd: folder });
    expect(outcome).toEqual({ code: 2, signal: null, stdout: '', stderr: says });
  }
});

/** A protocol that holds. */
const lamp = `import { defineProtocol, role } from 'faultline';
import { createMachine } from 'xstate';
const chart = createMachine({ id: 'lamp', initial: 'off', states: { off: { on: { press: 'on' } }, on: {} } });
export const protocol = defineProtocol({
  id: 'lamp',
  title: 'A lamp',
  roles: () => ({ lamp: role(chart, { stimuli: [{ type: 'press' }] }) }),
  properties: ({ invariant }) => ({
    there: invariant('there is a lamp', (view) => view.process('lamp').id === 'lamp'),
  }),
});
`;

describe('a spec that interferes with the process that checks it', () => {
  it.each([
    {
      what: 'that ends the process while loading',
      file: 'exits.mjs',
      text: `${lamp}process.exit(0);\n`,
      says: `[FL607] The spec "exits.mjs" ends the process with process.exit()
(exits.mjs:12:9).
  Fix: remove the call; to reject something, throw an error.
`,
    },
    {
      what: 'that ends the process in a property',
      file: 'exits-in-property.mjs',
      text: lamp.replace("view.process('lamp').id === 'lamp'", 'process.exit(0)'),
      says: `[FL607] The spec "exits-in-property.mjs" ends the process with process.exit()
(exits-in-property.mjs:9:59).
  Fix: remove the call; to reject something, throw an error.
`,
    },
    {
      what: 'that ends the process in a guard',
      file: 'exits-in-guard.mjs',
      text: lamp.replace("press: 'on'", "press: { guard: () => process.exit(0), target: 'on' }"),
      says: `[FL607] Chart "lamp", in state "off" on event "press", ends the program with
process.exit() (exits-in-guard.mjs:3:112).
  Fix: let the chart enter a final state instead.

No other step has to come first.
`,
    },
    {
      what: 'that never finishes loading',
      file: 'awaits.mjs',
      text: `${lamp}await new Promise(() => {});\n`,
      says: `[FL607] The spec "awaits.mjs" never finishes loading: it awaits a promise that
never settles.
  Fix: remove the \`await\` at the top level of the file, or of one that it
  imports.
`,
    },
    {
      what: 'that leaves a rejected promise',
      file: 'rejects.mjs',
      text: `${lamp}Promise.reject(new Error('no network'));\n`,
      says: `[FL607] The spec "rejects.mjs" leaves a rejected promise (rejects.mjs:12:16): no
network
  Fix: await it, or catch its error.
`,
    },
  ])('is rejected: one $what', async ({ file, text, says }) => {
    writeFileSync(join(folder, file), text);
    const outcome = await faultline(['check', file], { cwd: folder });
    expect(outcome).toEqual({ code: 2, signal: null, stdout: '', stderr: says });
  });

  it('is rejected if processes share a variable of an imported module', async () => {
    writeFileSync(
      join(folder, 'shared.mjs'),
      'let leader;\nexport const elect = (me) => (leader ??= me) === me;\n',
    );
    const text = `import { defineProtocol, role } from 'faultline';
import { assign, createMachine } from 'xstate';
import { elect } from './shared.mjs';
const node = createMachine({
  id: 'node',
  context: ({ input }) => ({ me: input.me, leads: false }),
  on: { timeout: { actions: assign({ leads: ({ context }) => elect(context.me) }) } },
});
export const protocol = defineProtocol({
  id: 'nodes',
  title: 'Nodes',
  roles: () => ({
    node: role(node, { count: 2, input: ({ id }) => ({ me: id }), stimuli: [{ type: 'timeout' }] }),
  }),
});
`;
    writeFileSync(join(folder, 'nodes.mjs'), text);
    const outcome = await faultline(['check', 'nodes.mjs'], { cwd: folder });
    const says = `[FL214] The chart of node2, in state "{}" on event "timeout", depends on the
variable "leader" of a module: in a fresh copy of "nodes.mjs" it gives a
different result.
  Fix: keep the value in the context. If another process needs the value, send
  it in a message.
`;
    expect(outcome).toEqual({ code: 2, signal: null, stdout: '', stderr: says });
  });

  it.each([
    ['a timer', 'setInterval(() => undefined, 1000);'],
    ['a server', "(await import('node:http')).createServer().listen(0, '127.0.0.1');"],
    [
      'an actor',
      "(await import('xstate')).createActor(createMachine({ after: { 10000: {} } })).start();",
    ],
    ['a listener that changes the exit code', "process.on('exit', () => process.exit(3));"],
  ])('is checked even if it leaves %s open', async (what, leaves) => {
    const file = `leaves-${what.replaceAll(' ', '-')}.mjs`;
    writeFileSync(join(folder, file), `${lamp}${leaves}\n`);
    const { code, stdout, stderr } = await faultline(['check', file], { cwd: folder });
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toContain('Holds in all ');
  });
});

describe('a spec with an invalid declaration', () => {
  it.each([
    {
      what: 'a chart with an unknown target',
      spec: 'unknown-target.ts',
      says: `[FL211] XState does not accept a chart of
"model-tests/sample-specs/unknown-target.ts"
(model-tests/sample-specs/unknown-target.ts:4:26): Invalid transition definition
for state node 'server.open': Child state 'shut' does not exist on 'server'
  Fix: correct the chart: a target is the name of a sibling state, ".child", or
  "#id".
`,
    },
    {
      what: 'a chart with an unknown initial state',
      spec: 'unknown-initial.ts',
      says: `[FL211] Chart "server" starts in "opened", which is not one of its states: open.
  Fix: set "initial" to one of these names.
`,
    },
    {
      what: 'no protocol',
      spec: 'no-protocol.ts',
      says: `[FL603] The file "model-tests/sample-specs/no-protocol.ts" exports neither a
machine nor a protocol.
  Fix: export a machine, export const myMachine = createMachine({ … }), or the
  result of defineProtocol.
`,
    },
    {
      what: 'several protocols',
      spec: 'broken-charts.ts',
      says: `[FL603] The file "model-tests/sample-specs/broken-charts.ts" exports 5
protocols: guard-reads-clock, guard-throws, mutates-context, property-throws,
sends-to-nobody.
  Fix: choose one: model-tests/sample-specs/broken-charts.ts#guard-reads-clock,
  model-tests/sample-specs/broken-charts.ts#guard-throws,
  model-tests/sample-specs/broken-charts.ts#mutates-context,
  model-tests/sample-specs/broken-charts.ts#property-throws,
  model-tests/sample-specs/broken-charts.ts#sends-to-nobody.
`,
    },
    {
      what: 'roles that throw',
      spec: 'roles-throw.ts',
      says: `[FL603] The spec file "model-tests/sample-specs/roles-throw.ts" could not be set
up (model-tests/sample-specs/roles-throw.ts:8:11): the roles are not written yet
  Fix: correct the code that runs when it is set up.
`,
    },
    {
      what: 'a message to a process that does not exist',
      spec: 'broken-charts.ts#sends-to-nobody',
      says: `[FL201] server sends "hello" to "nobody", which does not exist. This happens in
the step "stimulus fail at server".
  Fix: send to one of server.
${firstStep}`,
    },
    {
      what: 'a context that is changed in place',
      spec: 'broken-charts.ts#mutates-context',
      says: `[FL207] Chart "server", in state "ready" on event "fail", changes its context,
its input or an event in place: Cannot add property 0, object is not extensible.
  Fix: return the new value from assign() instead: assign({ list: ({ context })
  => [...context.list, item] }).
${firstStep}`,
    },
    {
      what: 'a guard that throws',
      spec: 'broken-charts.ts#guard-throws',
      says: `[FL203] Chart "server", in state "ready" on event "fail", threw an error: Unable
to evaluate guard 'isLong' in transition for event 'fail' in state node
'server.ready': there are no names
  Fix: correct the guard or action; it must work for every event that can arrive
  here.
${firstStep}`,
    },
    {
      what: 'a guard that reads the clock',
      spec: 'broken-charts.ts#guard-reads-clock',
      says: `[FL206] Chart "server", in state "ready" on event "fail", reads Date.now().
  Fix: give each process a clock: add time: { timeouts: 'timed', tick: 1000 } to
  the protocol. Or take the value from the event or the input.
${firstStep}`,
    },
    {
      what: 'a property that throws',
      spec: 'broken-charts.ts#property-throws',
      says: `[FL302] The property "short" threw an error: no such field
(model-tests/sample-specs/broken-charts.ts:90:59)
  Fix: correct the property so that it works in every reachable state.
${firstStep} 2        ● fail
      [failed]
`,
    },
  ])('is rejected with exit code 2: $what', async ({ spec, says }) => {
    const { code, stdout, stderr } = await faultline(['check', `${fixtures}/${spec}`, '--json']);
    expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: says });
  });
});
