import { checkSync, defineProtocol, processIds, role } from '#faultline';
import type { EventData } from '#faultline/internal';
import type { Protocol } from '#faultline';
import { etcd, unguarded } from 'faultline/specs/etcd';
import { table } from 'faultline/specs/table';
import { ensemble } from 'faultline/specs/zookeeper';
import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';

type Server = ReturnType<Protocol['rolesFor']>[string];
type Ask = (id: string, reply: EventData) => EventData;

const pods = processIds('pod', 2);

/** Symmetric processes that send each request after the first reply to the one before. */
function asking(server: Server, requests: readonly Ask[], count = 2): Protocol {
  const states = requests.map((ask, index) => {
    const entry = emit(({ context, event }) => ({
      ...ask(context.id as string, event),
      to: 'server',
    }));
    const next = index + 1 < requests.length && { target: `s${index + 1}` };
    const on = next && { txnResponse: next, leaseGranted: next, opened: next };
    return [`s${index}`, { entry, ...(on && { on }) }] as const;
  });
  const chart = createMachine({
    context: ({ input }) => input as object,
    initial: 's0',
    states: Object.fromEntries(states),
  });
  return defineProtocol({
    id: 'pods',
    roles: () => ({
      server,
      pod: role(chart, { count, symmetric: true, input: ({ id }) => ({ id }) }),
    }),
    properties: ({ invariant }) => ({ fine: invariant('nothing fails', () => true) }),
  });
}

const symmetric = (protocol: Protocol) => () => checkSync(protocol, { symmetry: true });

function expectReduced(protocol: Protocol): void {
  const { ending, distinctStates } = symmetric(protocol)();
  expect(ending).toBe('complete');
  expect(distinctStates).toBeLessThan(checkSync(protocol).distinctStates);
}

const join: Ask = (id) => unguarded(1, [{ kind: 'put', key: ['last'], value: 1, lease: id }]);
const leave: Ask = () => unguarded(2, [{ kind: 'delete', key: ['last'] }]);

describe('A refusal of symmetry names its cause, and its fix works', () => {
  it("for etcd's sessions", () => {
    expect(symmetric(asking(etcd({ sessions: pods }), [join, leave]))).toThrow(
      /FL404.*the option "sessions" of the role "server" names pod1, pod2.*move these names from "sessions" to "leases", and set "expiries"/s,
    );
    expectReduced(asking(etcd({ leases: pods, expiries: 1 }), [join, leave]));
  });

  it('for leases of only some processes', () => {
    expect(symmetric(asking(etcd({ leases: ['pod2'] }), [join]))).toThrow(
      /"leases" of the role "server" tells pod1, pod2 apart.*name all of them in "leases"/s,
    );
    expectReduced(asking(etcd({ leases: ['pod2', 'pod1'] }), [join]));
  });

  it.each([{ ttl: 10 }, { keepAlive: true }])('for a lease that is granted with %j', (terms) => {
    const grant: Ask = (id) => ({ type: 'leaseGrant', lease: id, ...terms });
    expect(symmetric(asking(etcd(), [grant, join]))).toThrow(
      /don't send "leaseGrant": list the processes in the option "leases"/,
    );
    expectReduced(asking(etcd({ leases: pods, expiries: 1 }), [join]));
  });

  it('for keys that etcd sorts by the names of processes', () => {
    const put: Ask = (id) => unguarded(1, [{ kind: 'put', key: ['pods', id], value: 1 }]);
    const list: Ask = () => unguarded(2, [{ kind: 'range', under: ['pods'], sortBy: 'key' }]);
    expect(symmetric(asking(etcd(), [put, list]))).toThrow(/keys and values that server sorts/);
  });

  it("for ZooKeeper's clients, their timeouts and their nodes", () => {
    const open: Ask = () => ({ type: 'open', timeoutMs: 50 });
    const create: Ask = (name, { session }) => ({ type: 'create', session, directory: '', name });
    const nodes = pods.map((name) => ({ path: { directory: '', name, sequence: null } }));
    const all = ensemble({ clients: pods, sessionTimeoutMs: { pod1: 50 }, nodes });
    expect(symmetric(asking(all, [open]))).toThrow(
      /from "clients".*"open".*from "sessionTimeoutMs".*from "nodes"/,
    );
    expectReduced(asking(ensemble({ clients: [], sessionTimeoutMs: {} }), [open, create]));
  });

  it('for the rows of a table', () => {
    const read: Ask = (id) => ({ type: 'read', row: id });
    for (const rows of [{ pod1: { count: 0 } }, { job: { owner: 'pod2' } }]) {
      expect(symmetric(asking(table(rows), [read]))).toThrow(/"rows" of the role "server" tells/);
    }
    expectReduced(asking(table({ pod1: { count: 0 }, pod2: { count: 0 } }), [read]));
  });

  it('for the input of a role', () => {
    const chart = createMachine({ context: ({ input }) => input as object });
    const pod = role(chart, { count: 2, symmetric: true, input: ({ index }) => ({ index }) });
    expect(symmetric(defineProtocol({ id: 'pods', roles: () => ({ pod }) }))).toThrow(
      /the option "input" of the role "pod" tells pod1, pod2 apart/,
    );
  });
});

it('A stopped search claims no growth of etcd if each client writes twice', () => {
  const protocol = asking(etcd({ sessions: processIds('pod', 5) }), [join, leave], 5);
  const { ending, growth } = checkSync(protocol, { statesMax: 5000 });
  expect([ending, growth]).toEqual(['statesMax', []]);
});
