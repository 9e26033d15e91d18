import { defineProtocol, linearizable, processIds, program } from 'faultline';
import type { ProgramHost, Received } from 'faultline';
import { logMonitors } from 'faultline/specs/raft';
import { NoQuorumError, registerClient, registerReplica } from './quorum-register.ts';
import type { RegisterBug, Version } from './quorum-register.ts';
import { RaftServer, type RaftBug, type RaftMessage } from './raft-server.ts';

export { registerBugs } from './quorum-register.ts';
export { raftBugs } from './raft-server.ts';

/** Three Raft servers, judged by the monitors of the Raft spec. They are correct without `bug`. */
export function raftPrograms(bug?: RaftBug) {
  const server = program((host) => startServer(host, bug), { count: 3, stimuliMax: 8 });
  return defineProtocol({
    id: 'raft-programs',
    roles: () => ({ server }),
    network: { order: 'unordered', loss: { max: 30 }, duplication: { max: 5 } },
    faults: { crash: { max: 6, restart: true, cutsBroadcast: true }, partition: { max: 6 } },
    monitors: logMonitors,
    properties: ({ reachable }) => ({
      canCommit: reachable('a server commits more than the first no-op', (view) =>
        view.all('server').some(({ context }) => context.commitIndex > 1),
      ),
    }),
  });
}

function startServer({ id, peers, send, storage, observe }: ProgramHost, bug?: RaftBug) {
  const raft = new RaftServer({
    id,
    peers,
    send,
    storage,
    bug,
    onElected: (term, log) => observe({ type: 'elected', term, log }),
    onApply: (term, entries) => observe({ type: 'applied', term, entries }),
  });
  return {
    receive: (message: RaftMessage, from: string) => raft.receive(message, from),
    stimuli: { propose: (command: number) => raft.propose(command) },
    accepts: () => raft.role === 'leader',
    state: () => ({
      role: raft.role,
      term: raft.term,
      log: raft.log,
      commitIndex: raft.commitIndex,
    }),
  };
}

/** A register with three replicas and two clients. It is linearizable without `bug`. */
export function registerPrograms(bug?: RegisterBug) {
  const replica = program((host) => startReplica(host, bug), { count: replicas.length });
  const client = program((host) => startClient(host, bug), { count: 2, stimuliMax: 10 });
  return defineProtocol({
    id: 'register-programs',
    roles: () => ({ replica, client }),
    network: { order: 'unordered', loss: { max: 10 }, duplication: { max: 2 } },
    faults: { crash: { max: 3, restart: true, roles: ['replica'] }, partition: { max: 2 } },
    monitors: { linearizable: atomicRegister },
    properties: ({ reachable }) => ({
      canRead: reachable('a client reads a written value', (view) =>
        view.all('client').some(({ context }) => typeof context.answer === 'number'),
      ),
    }),
  });
}

type Call = 'read' | { readonly write: number };
type Answer = Version['value'] | 'done';

const replicas = processIds('replica', 3);
const requestTimeoutMs = 1000;

const atomicRegister = linearizable<Version['value'], Call, Answer>(
  'the register is atomic',
  {
    initial: null,
    invoke: (state, call) =>
      call === 'read' ? { state, answer: state } : { state: call.write, answer: 'done' },
  },
  {
    called: ({ from, call }: Received<{ type: 'called'; call: Call }>) => ({ client: from, call }),
    answered: ({ from, answer }: Received<{ type: 'answered'; answer: Answer }>) => ({
      client: from,
      answer,
    }),
  },
);

function startReplica({ call, storage }: ProgramHost, bug?: RegisterBug) {
  const disk = {
    get: () => call('get', () => storage.get<Version>('version')),
    put: (version: Version) => call('put', () => storage.set('version', version)),
  };
  return { receive: registerReplica(disk, bug) };
}

function startClient({ id, request, observe }: ProgramHost, bug?: RegisterBug) {
  const client = registerClient({
    name: id,
    replicas,
    bug,
    request: (replica, body) => request(replica, body, requestTimeoutMs),
  });
  let isBusy = false;
  let answer: Answer = null;

  async function perform(call: Call): Promise<void> {
    isBusy = true;
    observe({ type: 'called', call });
    try {
      if (call !== 'read') await client.write(call.write);
      answer = call === 'read' ? await client.read() : 'done';
      observe({ type: 'answered', answer });
    } catch (error) {
      // The call stays open in the history, because it can still take effect.
      if (!(error instanceof NoQuorumError)) throw error;
    }
    isBusy = false;
  }

  return {
    stimuli: { read: () => perform('read'), write: (value: number) => perform({ write: value }) },
    accepts: () => !isBusy,
    state: () => ({ isBusy, answer }),
  };
}
