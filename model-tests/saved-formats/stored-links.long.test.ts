import { expect, it } from 'vitest';
import { raft } from '../../specs/raft/spec.ts';
import { zookeeperLock } from '../../specs/zookeeper-lock/spec.ts';
import { linkIn } from '../../src/traces/files/link.ts';
import { traceOfLink } from '../../src/traces/files/trace-link.ts';
import { warmFaultline } from '../interfaces/cli/support/warm.ts';

/** Made by earlier versions. Each contains a checksum of its labels and its last state. */
const stored = [
  '#atomic-commit/-?m=chooses-again&t=0.0.1&k=74b51c',
  '#causal-broadcast/-?m=no-delay&t=0.0.0.1&k=4fe524',
  '#choreographed-saga/-?m=no-outbox&t=0.2&k=6a7d68',
  '#consensus/-?m=chooses-again&t=0.0.0&k=4966c5',
  '#database-transaction/-?m=decision-before-replication&t=0.0.2.2.0.1.0.0.0.0.1&k=55d64a',
  '#etcd-election/-?m=no-wait&t=0.0.0.1.0.1&k=42f782',
  '#etcd-kv/-?m=stale-read&t=0.0.1.0.1.1.0.1&k=86d417',
  '#etcd-lock/-?m=no-recheck&t=0.3.0.0.1.2.0.2&k=01b88c',
  '#etcd-watch/-?m=resume-at-last&t=0.0.2.1.1.0.0.0&k=77aa3e',
  '#lamport-clocks/-?m=no-ack-wait&t=0.0.1&k=5daa28',
  '#leader-lease/-?m=ignores-deadline&t=0.0.0.0.3.3.0.2.3.3.1.0.2&k=729dcd',
  '#microservices/-?m=without-lock&t=0.0.0.0.0.0.0.0.1.0.1.0.1.0.1.2.3&k=6da46f',
  '#multi-paxos/-?m=own-log-end&t=0.0.0.0.0.1.0.0.0.0.3&k=f9124d',
  '#paxos/-?m=no-adopt&t=0.0.0.0.0.0.0.0.0.1.0.0.0.1.4&k=3c2a33',
  '#ping-pong/-?m=no-timeout&t=0.0.1&k=26c006',
  '#raft/-?m=vote-twice&t=0.0.3.0.3.1.4&k=33536e',
  '#redis-lock/-?m=del-without-token&t=0.0.0.3.4.1&k=aa0738',
  '#redis-lock/extended?m=failover-async-replica&t=0.1.0.0.0.1.0.1.4.0.5&k=5ca90f',
  '#redlock/-?m=minority&t=0.0.0.0.1.0.1.0.1&k=225d7c',
  '#replicated-group/-?m=anybody-leads&t=0.2.0&k=77ee50',
  '#replicated-service/-?m=no-fence&t=0.0.1.2.2.3.4.4.6&k=8861f4',
  '#replicated-service-by-lease/-?m=epoch-not-incremented&t=0.0.0.0.0.1.0.2.3.4.3.3.3.4&k=4b4556',
  '#replicated-store/-?m=reads-without-log&t=0.0.2.0.3.6.2.7.8.4.9.6.c.f.1.f&k=4c41fb',
  '#replicated-store/-?m=snapshot-without-clients&t=0.0.2.0.7.0.3.0.b.b.1.6.2.1.9.3.j&k=8366a7',
  '#saga/-?m=exec-not-idempotent&t=0.0.4.5&k=79662e',
  '#three-phase-commit/-?m=partition&t=0.0.0.0.0.1.0.0&k=ed9e80',
  '#three-phase-commit/-?m=naive-timeouts&t=0.0.1.1.0.2.2.2.0.0.1&k=40cd3b',
  '#three-phase-commit/quorum?q=partitions:0&f=c0,z1,p0&t=0.0.0.1.1.1.1.2.1.1.0.0.0.0.2.0&k=91f4de',
  '#two-phase-commit/-?m=unilateral-abort-after-yes&t=0.0.1.1.0.1&k=61f5f9',
  '#two-phase-commit-abstract/-?m=hasty-commit&t=0.0.0.2&k=797f8e',
  '#vector-clocks/-?m=merge-without-increment&t=0.1.0&k=e6b008',
  '#vector-clocks/-?m=lamport-clock&t=0.0.0&k=2ff79f',
  '#zookeeper/-?m=seq-reuse&t=0.2.2.2.3.0.2.1.2&k=d87d09',
  '#zookeeper-configuration/-?m=read-then-watch&t=0.0.1.0.0.1.1&k=a68011',
  '#zookeeper-discovery/-?m=persistent-node&t=0.0.0.0.0&k=39ae11',
  '#zookeeper-election/-?m=no-recheck&t=0.0.0.0.0.1.0.0.1.1.1.1.1.1.2.2.2.2.2.0.1.1.1.1.1.1&k=dafddb',
  '#zookeeper-followers/-?m=read-not-monotone&t=0.0.1.1.1.1.1.1.1.2.0.1.0.0.1&k=67edf3',
  '#zookeeper-lock/-?m=no-recheck&t=0.0.0.0.0.1.0.0.1.1.3.3.3.3.3.0.2.2&k=7c25c5',
];

it.each(stored)('the stored link %s still shows its violation', async (link) => {
  const { code, stderr } = await warmFaultline(['replay', link, '--json']);
  expect([code, stderr]).toEqual([1, '']);
});

it.each([
  ['a pre-candidate asked only twice', '#raft/prevote?t=0.0.0.0&k=a69bfb', 3],
  ['a non-member started elections', '#raft/changing?t=0.2.0&k=f940ef', 2],
])('opens a link to Raft that was made when %s', (_, text, steps) => {
  const { trace } = traceOfLink(raft, linkIn(text)!);
  expect([trace.model.parameters.rules, trace.steps.length]).toEqual(['earlier', steps]);
});

it('opens a link that was made when a frozen ZooKeeper client kept its session', () => {
  const link = linkIn('#zookeeper-lock/-?f=z1&t=0.3.2.3.3.1&k=121c32')!;
  const { trace } = traceOfLink(zookeeperLock, link);
  expect(trace.steps.map(({ action }) => action.kind)).toEqual([
    'pause',
    'stimulus',
    'deliver',
    'deliver',
    'resume',
  ]);
});
