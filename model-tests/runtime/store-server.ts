import { fileStorage, runProcess, tcpTransport, type Transport } from 'faultline/runtime';
import { replicatedStore } from 'faultline/specs/replicated-store';
import type { Joined } from '../../specs/replicated-store/options/joining.ts';
import type { FromServer, ServerTask, ToServer } from './store-cluster.ts';

// One server of a `StoreCluster`, as a process of the operating system.
const { id, folder, addresses, parameters, electionMs } = JSON.parse(
  process.argv[2] ?? '',
) as ServerTask;
const tcp = tcpTransport({ addresses });
let cutOff: readonly string[] = [];
let messages = 0;
const transport: Transport = {
  frameBytesMax: tcp.frameBytesMax ?? Infinity,
  start: (own, receive, ...rest) =>
    tcp.start(
      own,
      (frame) => {
        if (cutOff.includes(frame.from)) return;
        // Clients aren't counted, so their requests are counted here.
        if (frame.from.startsWith('client')) messages += 1;
        receive(frame);
      },
      ...rest,
    ),
  send: (frame) => {
    if (cutOff.includes(frame.to)) return;
    messages += 1;
    tcp.send(frame);
  },
  stop: () => tcp.stop(),
};
process.on('disconnect', () => process.exit());
const running = await runProcess({
  protocol: replicatedStore,
  parameters,
  process: id,
  transport,
  storage: fileStorage(`${folder}/${id}.log`),
  delays: { electionTimeout: () => electionMs * (1 + Math.random()), retry: 2 * electionMs },
});
const report = () => {
  const { user, system } = process.cpuUsage();
  const isLeader = running.state.value === 'leader';
  const { isJoining, catchUpTo } = running.state.context as Joined;
  const isVoter = isJoining === false && catchUpTo === null;
  process.send?.({
    messages,
    cpuMs: (user + system) / 1000,
    isLeader,
    isVoter,
  } satisfies FromServer);
};
process.on('message', (message: ToServer) => {
  cutOff = message.cutOff ?? cutOff;
  report();
});
report();
