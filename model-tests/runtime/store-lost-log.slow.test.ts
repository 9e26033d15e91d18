import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { processIds } from '#faultline';
import { fileStorage, memoryNetwork, memoryStorage, runProcess } from 'faultline/runtime';
import type { EventData, Frame, RunningProcess, RunOptions, Storage } from 'faultline/runtime';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Call } from '../../specs/replicated-store/data.ts';
import { replicatedStore } from '../../specs/replicated-store/spec.ts';

const until = (holds: () => boolean) =>
  vi.waitFor(() => expect(holds()).toBe(true), { timeout: 60_000, interval: 5 });

/** The store within this program. */
class Store {
  readonly network = memoryNetwork();
  readonly running = new Map<string, RunningProcess>();
  readonly storages = new Map<string, Storage>();
  /** What the current run of each process has observed. */
  readonly observed = new Map<string, EventData[]>();
  /** Every frame, also those that were dropped. */
  frames: Frame[] = [];
  drops: (frame: Frame) => boolean = () => false;
  /** The servers that start elections. */
  candidates = ['server1', 'server2', 'server3', 'server4', 'server5'];
  readonly #parameters: Readonly<Record<string, unknown>>;

  constructor(parameters = {}) {
    this.#parameters = parameters;
    this.network.passes = (frame) => this.frames.push(frame) > 0 && !this.drops(frame);
  }

  async start(ids: string, options: Partial<RunOptions> = {}): Promise<void> {
    for (const id of ids.split(' ')) {
      const storage = options.storage ?? this.storages.get(id) ?? memoryStorage();
      const observed: EventData[] = [];
      this.storages.set(id, storage);
      this.observed.set(id, observed);
      const electionTimeout = () => (this.candidates.includes(id) ? 80 + 160 * Math.random() : 1e6);
      const running = await runProcess({
        protocol: replicatedStore,
        parameters: this.#parameters,
        process: id,
        transport: this.network.transport(),
        delays: { electionTimeout, heartbeat: 20, patience: 40, joinTimeout: 40 },
        onEvent: (event) => event.kind === 'observed' && observed.push(event.event),
        ...options,
        storage,
      });
      this.running.set(id, running);
    }
  }

  async stop(ids: string): Promise<void> {
    for (const id of ids.split(' ')) await this.running.get(id)?.stop();
  }

  async loseLog(id: string, options: Partial<RunOptions> = {}): Promise<void> {
    await this.stop(id);
    await this.start(id, { storage: memoryStorage(), ...options });
  }

  seen(id: string, type: string): readonly EventData[] {
    return this.observed.get(id)!.filter((event) => event.type === type);
  }

  async joined(ids: string): Promise<void> {
    await until(() => ids.split(' ').every((id) => this.seen(id, 'joined').length === 1));
  }

  sent(type: string, from: string): number {
    return this.frames.filter((frame) => frame.message?.type === type && frame.from === from)
      .length;
  }

  send(call: Call): Promise<void> {
    return this.running.get('client1')!.send({ type: 'call', call });
  }

  async call(call: Call): Promise<unknown> {
    const { length } = this.seen('client1', 'answered');
    await this.send(call);
    await until(() => this.seen('client1', 'answered').length > length);
    return this.seen('client1', 'answered')[length]?.answer;
  }

  /** Sends frames again, as a network may. */
  repeat(frames: readonly Frame[]): void {
    const transport = this.network.transport();
    for (const frame of frames) transport.send(frame);
  }
}

let store: Store;
afterEach(() => store.stop([...store.running.keys()].join(' ')));

const servers = 'server1 server2 server3';
const pear = { key: 'fruit', value: 'pear' };
const read = { key: 'fruit' };
const stored = { value: 'pear', version: 1 };

async function started(parameters = {}, ids = servers): Promise<void> {
  store = new Store(parameters);
  await store.start(`${ids} client1`);
  await store.joined(ids);
}

describe('A server with a new log', () => {
  it.each([
    ['entries', { kept: 100 }],
    ['a snapshot in parts', { kept: 2, partSize: 200 }],
    ['an eager leader', { kept: 2, replicates: 'eagerly' }],
  ])('catches up with %s, although its old confirmations arrive again', async (_, parameters) => {
    store = new Store(parameters);
    store.candidates = ['server1'];
    await store.start(`${servers} client1`);
    await store.joined(servers);
    for (let at = 0; at < 12; at += 1) await store.call({ key: `key${at}`, value: `value ${at}` });
    const old = store.frames.filter(({ from, to }) => from === 'server3' || to === 'server3');
    store.candidates = ['server1', 'server3'];
    await store.loseLog('server3');
    store.repeat(old);
    await store.joined('server3');
    expect(store.seen('server3', 'lostLog')).toHaveLength(1);
    // Only server3 can lead now, so the answers are from its new log.
    await store.stop('server1');
    store.repeat(old);
    for (const at of [0, 5, 11]) {
      expect(await store.call({ key: `key${at}` })).toEqual({ value: `value ${at}`, version: 1 });
    }
  });

  it('neither votes nor runs until it has caught up, also after a restart', async () => {
    store = new Store();
    store.candidates = ['server1'];
    await store.start(`${servers} client1`);
    await store.joined(servers);
    store.drops = ({ to, message }) => to === 'server3' && message?.type === 'appendEntries';
    await store.call(pear);
    store.drops = ({ message }) => message?.type === 'appendEntries';
    store.candidates = servers.split(' ');
    await store.loseLog('server2');
    await until(() => store.running.get('server2')?.state.value === 'follower');
    await store.stop(servers);
    await store.start('server2 server3');
    store.drops = () => false;
    store.frames = [];
    await until(() => store.sent('requestVote', 'server3') >= 8);
    expect([store.sent('vote', 'server2'), store.sent('requestVote', 'server2')]).toEqual([0, 0]);
    await store.start('server1');
    expect(await store.call(read)).toEqual(stored);
    await store.joined('server2');
  });

  it.each([
    ['server1', 'server2'],
    ['server2', 'server1'],
  ])('founds no second cluster with one that has never run: %s', async (lost, other) => {
    await started({}, 'server1 server2');
    await store.call(pear);
    await store.stop(other);
    await store.loseLog(lost);
    store.frames = [];
    await store.start('server3');
    await until(() => store.sent('join', 'server3') >= 20 && store.sent('join', lost) >= 20);
    expect([store.seen(lost, 'joined'), store.seen('server3', 'joined')]).toEqual([[], []]);
    await store.start(other);
    expect(await store.call(read)).toEqual(stored);
    await store.joined(`${lost} server3`);
  });

  it.each([2, 3, 5])(
    'loses nothing when %i servers lose their logs one after another',
    async (count) => {
      const ids = processIds('server', count);
      await started({ servers: count, kept: 2 }, ids.join(' '));
      for (const [at, id] of ids.entries()) {
        await store.call(pear);
        await store.loseLog(id);
        expect(await store.call(read)).toEqual({ value: 'pear', version: at + 1 });
        await store.joined(id);
      }
    },
  );

  it('has not joined before it has the data, also as one of two', async () => {
    await started({ servers: 2 }, 'server1 server2');
    await store.call(pear);
    await store.stop('server1');
    store.drops = ({ message }) => message?.type === 'appendEntries';
    await store.loseLog('server2');
    await store.start('server1');
    await until(() => store.seen('server1', 'elected').length > 0);
    expect(store.seen('server2', 'joined')).toEqual([]);
    store.drops = () => false;
    await store.joined('server2');
    await store.loseLog('server1');
    expect(await store.call(read)).toEqual(stored);
  });

  it('names the servers that it waits for', async () => {
    const waitsFor = (id: string, ids: string) =>
      until(() => String(store.seen(id, 'waitsFor').at(-1)?.servers) === ids);
    store = new Store();
    await store.start('server2 server3');
    await waitsFor('server2', 'server1');
    await waitsFor('server3', 'server1');
    await store.start('server1');
    await store.joined(servers);
    await store.stop('server3');
    await store.loseLog('server1');
    await waitsFor('server1', 'server3');
  });

  it('counts no vote that was given to its old log', async () => {
    store = new Store();
    store.candidates = [];
    await store.start(servers);
    await store.joined(servers);
    await store.stop('server1');
    store.drops = ({ message }) => message?.type === 'requestVote';
    store.candidates = ['server1'];
    await store.start('server1');
    await until(() => store.sent('requestVote', 'server1') > 0);
    const request = store.frames.find(({ message }) => message?.type === 'requestVote')!;
    // Its new log runs in term 1 again, and stays in it. It is a follower twice: before its nonce,
    // and after it has joined.
    const timeouts = [50, 50];
    await store.loseLog('server1', { delays: { electionTimeout: () => timeouts.pop() ?? 1e6 } });
    await until(() => store.running.get('server1')?.state.value === 'candidate');
    store.drops = ({ message }) =>
      message?.type === 'requestVote' && message.incarnation !== request.message?.incarnation;
    store.frames = [];
    store.repeat([request]);
    await until(() => store.sent('vote', request.to) > 0);
    store.frames = [];
    await until(() => store.sent('requestVote', 'server1') >= 2);
    expect(store.seen('server1', 'elected')).toEqual([]);
  });

  it('joins servers whose logs an earlier version has written', async () => {
    store = new Store({ kept: 2 });
    await store.start(`${servers} client1`, { nonce: false });
    for (let at = 0; at < 4; at += 1) await store.call(pear);
    await store.stop(`${servers} client1`);
    store.storages.delete('server1');
    store.storages.delete('client1');
    await store.start(`${servers} client1`);
    expect(await store.call(pear)).toEqual({ value: 'pear', version: 5 });
    await store.joined('server1');
  });

  it('waits if another log is lost, too, until the guide’s last resort is taken', async () => {
    await started();
    await store.stop('server2');
    await store.call(pear);
    await store.stop(servers);
    await store.start('server3');
    // These two would found a new cluster if server3 didn't object in time.
    store.drops = ({ from, to }) => from !== 'server3' && to !== 'server3';
    for (const id of ['server1', 'server2']) await store.loseLog(id);
    await until(() => ['server1', 'server2'].every((id) => store.seen(id, 'lostLog').length > 0));
    store.drops = () => false;
    store.frames = [];
    await until(() => store.sent('join', 'server1') >= 20);
    expect([store.seen('server1', 'joined'), store.seen('server2', 'joined')]).toEqual([[], []]);
    await store.stop(servers);
    await store.start('server3');
    await store.loseLog('server1', { nonce: false });
    expect(await store.call(read)).toEqual(stored);
    await store.loseLog('server2');
    await store.joined('server2');
  });

  it('follows the advice of FL702 after a bit of its last record has flipped', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-store-'));
    const path = join(folder, 'server2.log');
    store = new Store();
    await store.start('server2', { storage: fileStorage(path) });
    await store.start('server1 client1');
    await store.call(pear);
    await store.stop('server1 server2');
    const bytes = readFileSync(path);
    bytes[bytes.length - 5]! ^= 4;
    writeFileSync(path, bytes);
    await expect(store.start('server2')).rejects.toThrow(/FL702.*is damaged.*move the file away/s);
    renameSync(path, `${path}.damaged`);
    await store.start('server2 server3 server1');
    expect(await store.call(read)).toEqual(stored);
    await store.joined('server2');
    await store.stop('server2');
    rmSync(folder, { recursive: true });
  });
});

describe('A client', () => {
  it('writes with a new log, although old requests and replies arrive again', async () => {
    await started();
    for (let version = 1; version <= 4; version += 1) {
      const old = store.frames.filter(({ from, to }) => from === 'client1' || to === 'client1');
      await store.loseLog('client1');
      const answer = store.call({ key: 'fruit', value: `pear ${version}` });
      store.repeat(old.slice(-50));
      expect(await answer).toEqual({ value: `pear ${version}`, version });
    }
  });

  it('writes with a copy of its log that is one call behind', async () => {
    await started();
    await store.call(pear);
    const copy = memoryStorage();
    for (const record of await store.storages.get('client1')!.read()) await copy.append(record);
    await store.call(read);
    await store.loseLog('client1', { storage: copy });
    expect(await store.call({ ...read, value: 'plum' })).toEqual({ value: 'plum', version: 2 });
  });

  it('executes the calls of killed runs in order, and answers only its own', async () => {
    store = new Store();
    for (const value of ['apple', 'pear']) {
      await store.start('client1');
      await store.send({ key: 'fruit', value });
      await store.stop('client1');
    }
    await store.start('client1');
    const answer = store.call({ key: 'fruit', value: 'plum' });
    await store.start(servers);
    expect(await answer).toEqual({ value: 'plum', version: 3 });
    expect(store.seen('client1', 'completed').map((event) => event.answer)).toEqual([
      { value: 'apple', version: 1 },
      { value: 'pear', version: 2 },
    ]);
  });

  it('gets past a call that an earlier version has made with a used number', async () => {
    await started();
    await store.loseLog('client1', { nonce: false });
    for (const call of [pear, read]) await store.call(call);
    await store.loseLog('client1', { nonce: false });
    // The call has to be open when this run ends.
    store.drops = ({ to }) => to === 'client1';
    await store.send(pear);
    await store.stop('client1');
    store.drops = () => false;
    await store.start('client1');
    expect(await store.call({ ...read, value: 'plum' })).toEqual({ value: 'plum', version: 2 });
    expect(store.seen('client1', 'abandoned')).toEqual([{ type: 'abandoned', call: pear }]);
  });

  it('does not repeat a call whose outcome later sessions have hidden', async () => {
    await started();
    await store.call(read);
    const first = store.storages.get('client1')!;
    store.drops = ({ to }) => to === 'client1';
    store.frames = [];
    await store.send(pear);
    await until(() => store.frames.some(({ message }) => message?.version === 1));
    await store.loseLog('client1');
    store.drops = () => false;
    await store.call({ ...read, value: 'plum' });
    await store.loseLog('client1', { storage: first });
    expect(await store.call(read)).toEqual({ value: 'plum', version: 2 });
    expect(store.seen('client1', 'abandoned')).toEqual([{ type: 'abandoned', call: pear }]);
  });
});
