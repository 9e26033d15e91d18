// It needs no package and no server.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { pbkdf2, subtle } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { gzip } from 'node:zlib';
import {
  brief,
  expectLostUpdate,
  expectNoRace,
  expectRace,
  resultOf,
  twice,
} from './expectations.js';

async function listening(t, server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.closeAllConnections?.();
    server.close();
  });
  return server.address().port;
}

const clients = {
  fetch: async (url, body) => (await fetch(url, { method: 'POST', body })).text(),
  'node:http': async (url, body) => {
    const [response] = await once(http.request(url, { method: 'POST' }).end(body), 'response');
    return (await response.toArray()).join('');
  },
};

for (const [name, post] of Object.entries(clients)) {
  test(`${name} with a server in this process`, async (t) => {
    let count = 0;
    const server = http.createServer(async (request, response) => {
      const body = (await request.toArray()).join('');
      if (request.url === '/set') count = Number(body);
      if (request.url === '/add') await sleep(3_600_000).then(() => (count += 1));
      response.end(String(count));
    });
    const url = `http://127.0.0.1:${await listening(t, server)}`;
    const message = await expectLostUpdate({
      reset: () => (count = 0),
      read: () => count,
      racy: async () => post(`${url}/set`, String(Number(await post(`${url}/get`)) + 1)),
      safe: () => post(`${url}/add`),
    });
    assert.match(message, /● POST \/get → 200 0/);
  });
}

test('a request over TLS', async (t) => {
  // A shared key needs no certificate.
  const psk = Buffer.alloc(32, 1);
  const tls = { ciphers: 'PSK-AES128-GCM-SHA256', maxVersion: 'TLSv1.2' };
  let count = 0;
  const server = https.createServer({ ...tls, pskCallback: () => psk }, (_, response) =>
    response.end(String((count += 1))),
  );
  const options = {
    ...tls,
    host: '127.0.0.1',
    port: await listening(t, server),
    pskCallback: () => ({ psk, identity: 'test' }),
    checkServerIdentity: () => undefined,
  };
  const ask = async () =>
    (await (await once(https.get(options), 'response'))[0].toArray()).join('');
  await expectRace(async ({ run }) => {
    count = 0;
    assert.deepEqual(await twice(run, ask), ['1', '2'], 'eve was first');
  }, /eve was first[^]*● GET \/ → 200 1/);
});

test('a socket that reads through onread', async (t) => {
  let count = 0;
  const port = await listening(
    t,
    http.createServer((_, response) => response.end(String((count += 1)))),
  );
  const ask = () =>
    new Promise((resolve) => {
      const callback = (length, bytes) => {
        resolve(bytes.toString('latin1', length - 1, length));
        socket.destroy();
      };
      const socket = net.connect({
        port,
        host: '127.0.0.1',
        onread: { buffer: Buffer.alloc(999), callback },
      });
      socket.write('GET / HTTP/1.1\r\nHost: test\r\n\r\n');
    });
  await expectRace(async ({ run }) => {
    count = 0;
    assert.deepEqual(await twice(run, ask), ['1', '2'], 'eve was first');
  }, /eve was first/);
});

const realWork = {
  'a file': () =>
    fs.promises.readFile(process.execPath.replace(/[^/]*$/, 'missing')).catch(() => 0),
  'a hash': () => promisify(pbkdf2)('word', 'salt', 20_000, 32, 'sha256'),
  'Web Crypto': () => subtle.digest('SHA-256', Buffer.alloc(4_000_000)),
  zlib: () => promisify(gzip)(Buffer.alloc(1_000_000)),
  DNS: () => lookup('localhost'),
};

for (const [name, work] of Object.entries(realWork)) {
  test(`no timeout fires while a task waits for ${name}`, () =>
    expectNoRace(
      async ({ run, call }) => {
        await twice(run, async () => {
          const signal = AbortSignal.timeout(60_000);
          await work();
          await call('save', () => signal.throwIfAborted());
        });
      },
      { preemptionsMax: 0, runs: 2 },
    ));
}

test('timers follow the clock of the tasks', () =>
  expectNoRace(async ({ run, call }) => {
    await run('ada', async () => {
      const begunAt = Date.now();
      let ticks = 0;
      const interval = setInterval(() => (ticks += 1), 1_000_000);
      const cleared = setTimeout(assert.fail, 2000);
      clearTimeout(cleared);
      const refreshed = setTimeout(assert.fail, 3_000_000);
      await sleep(2_500_000);
      refreshed.refresh();
      await once(AbortSignal.timeout(1_100_000), 'abort');
      [interval, refreshed].forEach(clearTimeout);
      await call('look', () => assert.equal(ticks, 3));
      assert.equal(Math.round((Date.now() - begunAt) / 1000), 3600);
    });
  }));

test('an unknown protocol is an error, a warning beside wrap, or ignored', async (t) => {
  const port = await listening(
    t,
    net.createServer((socket) => socket.resume()),
  );
  const log = () => once(net.connect(port, '127.0.0.1').end('a line\n'), 'close');
  await assert.rejects(
    resultOf(({ run }) => run('ada', log)),
    /ada talks to port \d+ in an unknown/,
  );
  const test = ({ run, wrap }) => run('ada', () => log().then(wrap({ save: async () => 0 }).save));
  const { text, isComplete } = await resultOf(test);
  assert.match(text, /not complete, because the traffic to port \d+ was not scheduled\.$/);
  assert.equal(isComplete, false);
  const quiet = ({ run, call }) =>
    run('ada', () =>
      call('save', () => 0).then(() => void net.connect(port, '127.0.0.1').end('a line\n')),
    );
  await expectNoRace(quiet, { ignorePorts: [port] });
});

test('HTTP/2 and worker threads are refused', async (t) => {
  const server = http2.createServer((_, response) => response.end());
  const session = http2.connect(`http://127.0.0.1:${await listening(t, server)}`);
  t.after(() => session.destroy());
  await once(session, 'connect');
  const ask = () => once(session.request().resume(), 'end');
  await assert.rejects(
    resultOf(({ run }) => run('ada', ask)),
    /ada uses HTTP\/2/,
  );
  const work = () => void new Worker('', { eval: true });
  await assert.rejects(
    resultOf(({ run }) => run('ada', work)),
    /ada starts a worker thread/,
  );
});

test('files and child processes are named, and the calls of an intercepted fs are steps', async (t) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'faultline-hooks-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  const file = join(folder, 'lock');
  const after =
    (work) =>
    ({ run, call }) =>
      run('ada', () => work().then(() => call('save', () => 0)));
  assert.match(
    (await resultOf(after(() => fs.promises.writeFile(file, '')))).text,
    /ada changes files/,
  );
  assert.match(
    (await resultOf(after(() => promisify(execFile)('true')))).text,
    /ada starts a child process/,
  );
  const write = () => fs.promises.writeFile(file, '');
  await assert.rejects(
    resultOf(({ run }) => run('ada', write)),
    /no step[^]*ada changes files/,
  );
  await expectRace((world) => after(write)(world).then(assert.fail), /● save[^]*ada changes files/);
  const lock = () =>
    new Promise((resolve) => {
      fs.stat(file, (missing) => (missing ? fs.writeFile(file, '', () => resolve(1)) : resolve(0)));
    });
  await expectRace(async ({ run, intercept }) => {
    fs.rmSync(file, { force: true });
    intercept(fs);
    assert.notDeepEqual(await twice(run, lock), [1, 1], 'two holders');
  }, /two holders[^]*● stat/);
});

test('the parts of a streamed response are steps', async (t) => {
  let open;
  const port = await listening(
    t,
    http.createServer((request, response) => {
      if (request.url === '/finish') return void open.end('two', () => response.end());
      open = response.writeHead(200, request.url === '/sized' ? { 'content-length': 6 } : {});
      open.write('one');
    }),
  );
  const download =
    (path, check) =>
    ({ run }) =>
      run('ada', async () => {
        const [response] = await once(http.get({ host: '127.0.0.1', port, path }), 'response');
        const text = response.toArray().then((parts) => parts.join(''));
        await clients.fetch(`http://127.0.0.1:${port}/finish`);
        check(response);
        assert.equal(await text, 'onetwo');
      });
  for (const path of ['/chunked', '/sized']) {
    await expectNoRace(
      download(path, () => undefined),
      { ...brief, kills: 1 },
    );
    const check = ({ complete }) => assert.ok(complete, 'still open');
    await expectRace(download(path, check), /still open/);
  }
});

test('a handler may take steps before and after "100 Continue", or refuse the body', async (t) => {
  let step;
  const server = http.createServer().on('checkContinue', async (request, response) => {
    await step('look');
    if (request.url === '/refused') return void response.writeHead(417).end();
    response.writeContinue();
    const body = (await request.toArray()).join('');
    await step('save');
    response.end(body);
  });
  const port = await listening(t, server);
  const put = async (path) => {
    const headers = { expect: '100-continue' };
    const request = http.request({
      host: '127.0.0.1',
      port,
      path,
      method: 'PUT',
      headers,
      agent: false,
    });
    const [response] = await once(
      request.on('continue', () => request.end('data')),
      'response',
    );
    const text = (await response.toArray()).join('');
    request.destroy();
    return `${response.statusCode} ${text}`;
  };
  await expectNoRace(
    async ({ run, call }) => {
      step = (label) => call(label, () => undefined);
      const answers = await twice(run, (name) => put(name === 'ada' ? '/' : '/refused'));
      assert.deepEqual(answers, ['200 data', '417 ']);
    },
    { ...brief, preemptionsMax: 1 },
  );
});

test('a client may remove all listeners of its socket', async (t) => {
  const port = await listening(
    t,
    http.createServer((_, response) => response.end()),
  );
  const ask = async () => {
    const socket = net.connect(port, '127.0.0.1');
    socket.write('GET / HTTP/1.1\r\nHost: test\r\n\r\n');
    await once(socket, 'data');
    socket.destroy().removeAllListeners();
  };
  await expectNoRace(({ run }) => twice(run, ask), brief);
});

test('a response that another process streams is named', async (t) => {
  // The server holds back the second part until the reader has taken a step with the first one.
  const source = `const server = require('node:http').createServer((_, response) => {
    process.once('SIGUSR2', () => response.end('two'));
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('one');
  }).listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
  const child = execFile(process.execPath, ['-e', source]);
  t.after(() => child.kill());
  const url = `http://127.0.0.1:${Number(await once(child.stdout, 'data'))}`;
  const read = async (call) => {
    let body = '';
    for await (const part of (await fetch(url)).body) {
      body += Buffer.from(part);
      if (body === 'one') await call('ask for more', () => child.kill('SIGUSR2'));
    }
    assert.equal(body, 'onetwo');
  };
  const { text, isComplete } = await resultOf(
    ({ run, call }) => run('ada', () => read(call)),
    brief,
  );
  assert.match(text, /ada reads a response that another process streams/);
  assert.equal(isComplete, false);
});

test('a request whose body is streamed is named', async (t) => {
  const server = http.createServer((request, response) => {
    if (request.url === '/duplex') response.flushHeaders();
    request.resume().on('end', () => response.end());
  });
  const url = `http://127.0.0.1:${await listening(t, server)}`;
  const upload =
    (path, between) =>
    ({ run }) =>
      run('ada', async () => {
        const request = http.request(url + path, { method: 'POST' }).on('error', () => undefined);
        const answered = once(request, 'response');
        request.write('start');
        await between(answered);
        request.end('end');
        await (await answered)[0].toArray();
      });
  const { text } = await resultOf(
    upload('/', () => sleep(100)),
    brief,
  );
  assert.match(
    text,
    /ada streams the body[^]*not complete, because the body of a request is streamed/,
  );
  await expectNoRace(
    upload('/', () => undefined),
    brief,
  );
  await assert.rejects(resultOf(upload('/duplex', (answered) => answered)), /ada streams the body/);
});

test('stopwatches follow the clock of the tasks', async () => {
  const { hrtime } = process;
  const { now } = performance;
  await expectNoRace(({ run, call }) =>
    run('ada', async () => {
      const begun = [performance.now(), process.hrtime(), process.hrtime.bigint()];
      await call('step', () => undefined);
      await sleep(36_000_000);
      const seconds = [
        (performance.now() - begun[0]) / 1000,
        process.hrtime(begun[1])[0],
        Number(process.hrtime.bigint() - begun[2]) / 1e9,
      ];
      assert.deepEqual(
        seconds.map((one) => Math.round(one / 3600)),
        [10, 10, 10],
      );
    }),
  );
  assert.deepEqual([process.hrtime, performance.now], [hrtime, now]);
});

test('a handler on a Unix socket runs as its caller, and each row names its server', async (t) => {
  let count = 0;
  const store = http.createServer((request, response) => {
    if (request.url !== '/') count = Number(request.url.slice(1));
    response.end(String(count));
  });
  const port = await listening(t, store);
  const ask = (path) => clients['node:http'](`http://127.0.0.1:${port}/${path}`);
  const server = http.createServer(async (_, response) =>
    response.end(await ask(Number(await ask('')) + 1)),
  );
  const socketPath = join(tmpdir(), `counter-${process.pid}.sock`);
  await once(server.listen(socketPath), 'listening');
  t.after(() => server.close());
  const { message } = await expectRace(async ({ run }) => {
    count = 0;
    await twice(run, async () => (await once(http.get({ socketPath }), 'response'))[0].toArray());
    assert.equal(count, 2, 'an update is lost');
  }, /an update is lost/);
  assert.match(message, new RegExp(`POST /1.*:${port}`));
  assert.match(message, /GET \/.*\.sock/);
});

test('tasks that only wait for one timer pass', async () => {
  await expectNoRace(({ run }) => {
    let loading;
    return twice(run, () => (loading ??= sleep(50)));
  });
});

test('an error before the first task offers no page', async () => {
  await assert.rejects(
    resultOf(() => assert.fail('no database')),
    ({ message }) => message.includes('no database') && !message.includes('.html'),
  );
});
