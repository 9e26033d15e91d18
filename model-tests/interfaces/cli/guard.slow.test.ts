import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { symlinkSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, describe, expect, it } from 'vitest';
import { program, run } from './support/faultline.ts';
import { lampMachine, scratchProject } from './support/scratch-project.ts';

let contacts = 0;
const server = createServer((socket) => ((contacts += 1), socket.destroy())).listen(0, '127.0.0.1');
const udp = createSocket('udp4', () => (contacts += 1)).bind(0, '127.0.0.1');
await Promise.all([once(server, 'listening'), once(udp, 'listening')]);
afterAll(() => void [server.close(), udp.close()]);
const { port } = server.address() as AddressInfo;
const udpPort = udp.address().port;

const imports = `import fs, { writeFileSync, rmSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { exec, execSync, fork, spawnSync } from 'node:child_process';
import cluster from 'node:cluster';
import dgram from 'node:dgram';
import dns from 'node:dns';
import http from 'node:http';
import http2 from 'node:http2';
import { createRequire } from 'node:module';
import net from 'node:net';
import tls from 'node:tls';
import { Worker } from 'node:worker_threads';
import { createMachine } from 'xstate';
const need = createRequire(import.meta.url);
const { appendFileSync } = need('fs');
const ignore = () => {};
`;

/** Each on its own line, so that the result names each. */
const accidents = [
  "writeFileSync('orders.json', '[]');",
  "appendFileSync(new URL('../orders.json', import.meta.url), 'x');",
  "fs.truncate(Buffer.from('orders.json'), ignore);",
  "fs.readFileSync('data/old.txt', { flag: 'w+', encoding: 'utf8' });",
  "fs.fchmodSync(fs.openSync('child.cjs'), 0o600);",
  "fs.createWriteStream('app.log').on('error', ignore).end('started'), fs.mkdirSync('logs', { recursive: true });",
  "open('orders.json', 'r+').then((file) => file.write('x').then(() => file.close()));",
  "rename('notes.txt', 'moved.txt').catch(ignore);",
  "fs.cpSync('data', 'copy', { recursive: true }), fs.symlinkSync('data', 'link');",
  "rmSync('data', { recursive: true }), fs.mkdirSync('data');",
  "execSync('touch by-shell', { encoding: 'utf8' }).trim();",
  "spawnSync('touch', ['by-spawn']).stdout.toString();",
  "exec('touch by-exec', ignore);",
  "fork('child.cjs').on('error', ignore);",
  "cluster.setupPrimary({ exec: 'child.cjs' }), cluster.fork().on('error', ignore);",
  "new Worker('./child.cjs').on('error', ignore);",
  `net.connect(${port}, '127.0.0.1').on('error', ignore).write('hello');`,
  `tls.connect({ port: ${port}, host: '127.0.0.1' }).on('error', ignore);`,
  `http.get('http://127.0.0.1:${port}').on('error', ignore);`,
  `http2.connect('http://127.0.0.1:${port}').on('error', ignore);`,
  "net.createServer().listen('app.sock');",
  `dgram.createSocket('udp4').send('hello', ${udpPort}, '127.0.0.1');`,
  `{ const names = new dns.Resolver(); names.setServers(['127.0.0.1:${udpPort}']); names.resolve4('localhost', ignore); }`,
  "new (need('../database.node').Database)('app.db');",
  "new (need('node:sqlite').Database)('app.sqlite').exec('CREATE TABLE IF NOT EXISTS orders (id)');",
  "new (need('node:sqlite').DatabaseSync)(':memory:').exec(`VACUUM INTO 'dump.sqlite'`);",
  "fs.mkstempSync('upload-');",
  "{ const fd = fs.openSync('journal', 'w'); fs.writeSync(fd, 'x'); fs.fsyncSync(fd); }",
  "process.once('exit', () => writeFileSync('at-exit', ''));",
  "Promise.resolve().then(() => { try { fs.unlinkSync('notes.txt'); } catch {} });",
];

/** These have no line of the user's on the stack. */
const moreAccidents = `fetch('http://127.0.0.1:${port}').catch(ignore);
new WebSocket('ws://127.0.0.1:${port}').onerror = ignore;
new fs.Utf8Stream({ dest: 'fast.log' }).end();
setTimeout(() => writeFileSync('later', ''));`;

const everything = `${accidents.join('\n')}\n${moreAccidents}`;
const firstLine = imports.split('\n').length;
const chart = (id: string) =>
  `createMachine({ id: '${id}', initial: 'a', states: { a: { type: 'final' } } })`;
const data = {
  'orders.json': '[{ "id": 1 }]',
  'notes.txt': 'Mine.',
  'data/old.txt': 'Old.',
  'database.node': '',
  'child.cjs': "require('fs').writeFileSync('by-child', '');",
};

/** The lines of a file that a result names. */
function blockedLines(stderr: string, file: string): readonly number[] {
  const lines = [...stderr.matchAll(new RegExp(`^Blocked: ${file}:(\\d+) tried`, 'gm'))];
  return [...new Set(lines.map(([, line]) => Number(line)))];
}
const allLines = expect.arrayContaining(accidents.map((_, index) => firstLine + index)) as unknown;

describe('a search for machines', () => {
  const project = scratchProject({
    ...data,
    'src/app.ts': `${imports}${everything}
      await new Promise((done) => setTimeout(done, 200));
      export const app = ${chart('app')};`,
    'src/store.ts': `${imports}export class Store {
      constructor() {
        if (!fs.existsSync('db/store.json')) fs.mkdirSync('db'), writeFileSync('db/store.json', '{"first":"idle"}');
        this.socket = net.connect(${port}, '127.0.0.1');
        const { first } = JSON.parse(fs.readFileSync('db/store.json', 'utf8'));
        this.machine = createMachine({ id: 'store', initial: first, states: { idle: { type: 'final' } } });
      }
    }`,
    'src/lock.ts': `${imports}${everything}
      import { defineProtocol, role } from 'faultline';
      export const lock = defineProtocol({ id: 'lock', roles: () => ({ one: role(${chart('one')}) }) });`,
  });
  const before = project.contents();

  it('changes nothing in docs, names each line that tried, and still writes the pages', async () => {
    const { code, stderr } = await project.run('docs', 'src');
    expect([code, contacts, project.contents('docs')], stderr).toEqual([0, 0, before]);
    expect(blockedLines(stderr, 'src/app.ts')).toEqual(allLines);
    expect(stderr).toContain(`Blocked: src/app.ts:${firstLine} tried to write "orders.json".\n`);
    expect(project.read('docs/index.md')).toMatch(/app\.md[^]*store\.md[^]*lock\.md/);
  });

  it('changes nothing in check, and still checks everything', async () => {
    const { stdout, stderr } = await project.run('check', 'src', '--json');
    expect([contacts, project.contents('docs')], stderr).toEqual([0, before]);
    expect(JSON.parse(stdout)).toMatchObject({
      checks: ['app', 'Store', 'lock'].map(() => ({ check: { distinctStates: 1 } })),
      blocked: expect.arrayContaining([
        { place: `src/lock.ts:${firstLine}`, kind: 'file', action: 'write "orders.json"' },
      ]) as unknown,
    });
  });
});

it('lets a function use what it has copied or made, and follows no link to a real file', async () => {
  const project = scratchProject({
    'template/first.txt': 'idle',
    'orders.json': '[1]',
    'src/store.ts': `${imports}export function makeStore() {
      fs.unlinkSync('current');
      fs.cpSync('template', 'data', { recursive: true });
      writeFileSync('data/orders.json', '[]');
      writeFileSync('template/orders.json', '[]');
      fs.watch('data').close();
      const initial = fs.readFileSync(fs.realpathSync('data/first.txt'), 'utf8');
      return createMachine({ id: 'store', initial, states: { idle: { type: 'final' } } });
    }`,
    // The command prints what was blocked after its guard has ended.
    'src/lock.ts': `${imports}import { defineProtocol, role } from 'faultline';
      const print = process.stderr.write.bind(process.stderr);
      process.stderr.write = (text) => (appendFileSync('app.log', text), print(text));
      export const lock = defineProtocol({ id: 'lock', roles: () => ({ one: role(${chart('one')}) }) });`,
  });
  symlinkSync(project.at('orders.json'), project.at('template/orders.json'));
  symlinkSync('template', project.at('current'));
  const before = project.contents();
  const { code, stderr } = await project.run('docs', 'src');
  expect([code, project.contents('docs')], stderr).toEqual([0, before]);
  expect(project.read('docs/store.md')).toContain('`idle`');
});

it('gives up on a client that retries a blocked connection forever', async () => {
  const project = scratchProject({
    'src/client.ts': `import net from 'node:net';
      export const client = await new Promise(function connect(done) {
        net.connect(${port}, '127.0.0.1', done).on('error', () => setTimeout(connect, 50, done));
      });`,
    'src/lamp.ts': `import './client';\n${lampMachine('lamp')}`,
  });
  const { code, stderr } = await project.run('docs', 'src');
  expect([code, contacts, stderr]).toEqual([
    0,
    0,
    `Blocked: src/client.ts:3, used by src/lamp.ts, tried to connect to "127.0.0.1:${port}".\n`,
  ]);
  expect(project.read('docs/lamp.md')).toContain('# lamp');
});

it('guards the function that makes the machine of one named file, and the files that its top level opens', async () => {
  const project = scratchProject({
    ...data,
    'src/make.ts': `${imports.trimEnd()} const log = fs.openSync('import.log', 'w'); export function make() {
${everything}
      fs.writeSync(log, 'made');
      return ${chart('made')};
    }`,
  });
  const before = project.contents();
  const { code, stderr } = await project.run('check', 'src/make.ts', '--save', 'traces');
  expect([code, contacts], stderr).toEqual([0, 0]);
  expect(project.contents('traces')).toEqual(before);
  expect(blockedLines(stderr, 'src/make.ts')).toEqual(allLines);
});

it('guards the files that the TypeDoc plugin loads', async () => {
  const project = scratchProject({
    ...data,
    'src/lamp.ts': `import { rmSync } from 'node:fs';\nrmSync('orders.json');\n${lampMachine('lamp')}`,
    'tsconfig.json':
      '{ "compilerOptions": { "module": "preserve", "types": [], "lib": ["es2022"] } }',
  });
  symlinkSync(resolve('node_modules'), project.at('node_modules'));
  const plugin = join(dirname(program[1]), 'project/typedoc.js');
  const words = ['src/lamp.ts', '--plugin', plugin, '--skipErrorChecking', '--json', 'api.json'];
  const typedoc = [process.execPath, 'node_modules/typedoc/bin/typedoc'];
  const { stderr } = await run([...typedoc, ...words], { cwd: project.at('.') });
  expect(stderr).toContain('Blocked: src/lamp.ts:2 tried to remove "orders.json".');
  expect(project.read('orders.json')).toBe(data['orders.json']);
  expect(project.read('api.json')).toContain('The statechart of lamp');
});

describe('docs of one named machine', () => {
  const top = `${imports}writeFileSync('orders.json', '[]');\nexecSync('touch by-shell');\n`;
  const project = scratchProject({
    ...data,
    'src/lamp.ts': `${top}const how = 'defineProtocol';// Not defineProtocol.\nexport const lamp = ${chart('lamp')};`,
    'src/lock.ts': `${top}/** See defineProtocol. */\nexport const lock = ${chart('lock')};`,
  });
  const before = project.contents();

  it.each(['lamp', 'lock'])('guards the top level of %s.ts', async (name) => {
    const { code, stderr } = await project.run('docs', `src/${name}.ts`);
    expect([code, project.contents('docs')], stderr).toEqual([0, before]);
    expect(blockedLines(stderr, `src/${name}.ts`)).toEqual([firstLine, firstLine + 1]);
    expect(project.read(`docs/${name}.md`)).toContain(name);
  });
});

it('gives each kind of import and of path a copy of a database', async () => {
  const named = "import { Database } from 'node:sqlite';";
  const url = "new URL('../my data.db', import.meta.url)";
  const openings = {
    named: `${named} const db = new Database('my data.db');`,
    namespace: `import * as all from 'node:sqlite'; const db = new all.DatabaseSync(${url});`,
    dynamic: "const db = new (await import('node:sqlite')).Database(Buffer.from('my data.db'));",
    href: `${named} const db = new Database(${url}.href);`,
    uri: `${named} const db = new Database(Buffer.from('file:my%20data.db?cache=shared'));`,
  };
  const machine = (name: string) => `import { createMachine } from 'xstate';
    export const ${name} = createMachine({ initial: state, states: { idle: { type: 'final' } } });`;
  const files = Object.entries(openings).map(([name, opening]) => [
    `src/${name}.ts`,
    `${opening}\nconst { state } = db.prepare('DELETE FROM orders RETURNING state').get();\n${machine(name)}`,
  ]);
  const project = scratchProject({
    ...(Object.fromEntries(files) as Record<string, string>),
    'src/reader.ts': `${named} new Database('file::memory:'), new Database('file:a?mode=memory');
      const { state } = new Database(${url}, { readOnly: true }).prepare('SELECT * FROM orders').get();
      ${machine('reader')}`,
  });
  const database = new DatabaseSync(project.at('my data.db'));
  // In this mode, SQLite creates two more files for a reader.
  database.exec('PRAGMA journal_mode = WAL');
  database.exec("CREATE TABLE orders (state); INSERT INTO orders VALUES ('idle')");
  database.close();
  const before = project.contents();
  for (const name of [...Object.keys(openings), 'reader']) {
    const { code, stderr } = await project.run('docs', `src/${name}.ts`);
    const report =
      name === 'reader' ? '' : `Blocked: src/${name}.ts:1 tried to write "my data.db".\n`;
    expect([code, stderr, project.contents('docs')]).toEqual([0, report, before]);
  }
});
