import { expect, it, vi } from 'vitest';
import {
  memoryStorage,
  natsTransport,
  runProcess,
  type NatsConnection,
  type RunningProcess,
} from 'faultline/runtime';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { freePorts, isInstalled, ServerProcess } from './server-process.ts';

/** An optional peer: the test is skipped without it. */
const packageName = '@nats-io/transport-node';

type Connect = (options: {
  readonly servers: string;
  readonly maxReconnectAttempts: number;
  readonly reconnectTimeWait: number;
}) => Promise<NatsConnection & { close(): Promise<void> }>;

it('carries a protocol over NATS, whose server is killed and started again', async ({ skip }) => {
  skip(!isInstalled('nats-server'), 'nats-server is not installed');
  const client = (await import(packageName).catch(() => undefined)) as
    { readonly connect: Connect } | undefined;
  if (client === undefined) return skip(`${packageName} is not installed`);
  const [port = 0] = await freePorts(1);
  const open = async (maxReconnectAttempts = -1) =>
    client.connect({
      servers: `127.0.0.1:${port}`,
      maxReconnectAttempts,
      reconnectTimeWait: 50,
    });
  const server = new ServerProcess({
    command: 'nats-server',
    args: ['--addr', '127.0.0.1', '--port', String(port)],
    ping: async () => (await open(0)).close(),
  });
  const running: RunningProcess[] = [];
  const reach = (processes: readonly RunningProcess[], state: unknown) =>
    vi.waitFor(() => {
      expect(processes.map((one) => one.state.value)).toEqual(processes.map(() => state));
    }, 60_000);
  const connections: Awaited<ReturnType<typeof open>>[] = [];
  const start = async (process: string) => {
    const connection = await open();
    connections.push(connection);
    const started = await runProcess({
      protocol: twoPhaseCommit,
      size: 'tiny',
      process,
      transport: natsTransport({ connection, subject: 'commit' }),
      storage: memoryStorage(),
      delays: { prepareTimeout: 60_000, voteTimeout: 60_000, decisionTimeout: 50, ackTimeout: 50 },
    });
    running.push(started);
    return started;
  };
  try {
    await server.start();
    const participants = [await start('participant1'), await start('participant2')];
    const coordinator = await start('coordinator');
    await server.kill();
    await coordinator.send({ type: 'begin' });
    await server.start();
    await reach(participants, { working: 'voting' });
    for (const participant of participants) await participant.send({ type: 'chooseYes' });
    await server.kill();
    await server.start();
    await reach(participants, 'committed');

    await connections[0]?.close();
    await expect(participants[0]?.ended).rejects.toThrow(
      /FL703.*"participant1" has lost its connection to NATS/,
    );
  } finally {
    await Promise.all(running.map((process) => process.stop()));
    await Promise.all(connections.map((connection) => connection.close()));
    await server.kill();
  }
});
