import type { Protocol } from '#faultline';
import { questions } from '../../docs/.vitepress/questions.ts';
import { everySpec, mainSpecs } from '../../model-tests/support/every-spec.ts';
import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';
import { resultsTable } from './results-table.ts';

/** The index of `specs/`, with the main protocols first. */
export const specsIndex: GeneratedPage = {
  path: 'specs/README.md',
  render: (present) => {
    const others = everySpec.filter((protocol) => !mainSpecs.includes(protocol));
    const withMain = withSection(present, 'main', tableOf(mainSpecs, ''));
    const withResults = withSection(withMain, 'results', resultsTable());
    return withSection(withResults, 'more', tableOf(others, ''));
  },
};

/** The same protocols for the site, which orders them by the questions that they answer. */
export const protocolPage: GeneratedPage = {
  path: 'docs/protocols/index.md',
  render: (present) => {
    const first = new Set(questions.flatMap(({ protocols }) => protocols));
    const others = everySpec.filter(({ id }) => !first.has(id));
    const withFirst = withSection(present, 'first protocols', firstProtocols());
    return withSection(withFirst, 'more', tableOf(others, specsFromSite));
  },
};

const specsFromSite = '../../specs/';

/** The protocols to start with. Only the first one about a question names it. */
function firstProtocols(): string {
  const rows = questions.flatMap(({ question, protocols }) =>
    protocols.map((name, index) => {
      const protocol = everySpec.find(({ id }) => id === name);
      if (protocol === undefined) throw new Error(`There is no protocol ${name} in specs/.`);
      return `| ${index === 0 ? `**${question}**` : ''} | ${cellsOf(protocol, specsFromSite)} |`;
    }),
  );
  return [
    '| question | protocol | what it does | source |',
    '| --- | --- | --- | --- |',
    ...rows,
  ].join('\n');
}

/** A table of protocols. `folder` is the path from the page to `specs/`. */
function tableOf(protocols: readonly Protocol[], folder: string): string {
  const rows = protocols.map((protocol) => `| ${cellsOf(protocol, folder)} |`);
  return ['| protocol | what it does | source |', '| --- | --- | --- |', ...rows].join('\n');
}

function cellsOf({ id, title, source }: Protocol, folder: string): string {
  const purpose = purposes[id];
  if (purpose === undefined) throw new Error(`Add ${id} to the purposes in protocol-page.ts.`);
  return [`[${title}](${folder}${id}/README.md)`, purpose, source ?? ''].join(' | ');
}

const purposes: Readonly<Record<string, string>> = {
  'ping-pong': 'Resends a request after a timeout, and gives up if no reply arrives.',
  raft: 'Elects a leader that replicates a log to the other servers.',
  'leader-lease': 'Lets one candidate lead until its lease expires.',
  'redis-lock': 'Implements a lock as an expiring key on one Redis server.',
  redlock: 'Acquires a lock on a majority of independent Redis servers.',
  'zookeeper-lock': 'Queues clients for a lock in ZooKeeper.',
  'two-phase-commit': 'Commits a transaction only if every participant votes yes.',
  'three-phase-commit':
    'Adds a phase, so that participants can decide after the coordinator crashes.',
  saga: 'Runs a transaction in steps, and undoes the finished steps if a later step fails.',
  'vector-clocks': 'Tells whether one event could have caused another event.',
  'lamport-clocks': 'Orders requests for a shared resource by logical timestamps.',
  'causal-broadcast': 'Delivers a message only after the messages that it depends on.',
  paxos: 'Chooses a single value by majority.',
  'multi-paxos': 'Uses Paxos to choose a command for each slot of a log.',
  'atomic-commit': 'Specifies what every commit protocol must guarantee.',
  'choreographed-saga': 'Runs a saga without a central orchestrator.',
  consensus: 'Specifies what every consensus protocol must guarantee.',
  'database-transaction': 'Runs two-phase commit across replicated shards.',
  'etcd-election': 'Elects a leader through etcd.',
  'etcd-kv': 'Stores keys that etcd deletes when their lease expires.',
  'etcd-lock': 'Implements a lock with etcd keys and leases.',
  'etcd-watch': 'Reports changes to a client, even after the client reconnects.',
  microservices: 'Lets workers take a lock before they run a saga.',
  'replicated-group': 'Models a group of replicated servers as a single process.',
  'replicated-service': 'Elects a leader that copies each write to the replicas.',
  'replicated-service-by-lease': 'Chooses the leader of a replicated service with a lease.',
  'replicated-store': 'Serves reads and writes on top of Raft.',
  'two-phase-commit-abstract': "Follows Lamport's TLA+ model of two-phase commit.",
  zookeeper: "Models ZooKeeper's nodes, sessions and watches.",
  'zookeeper-configuration': 'Publishes new settings while clients read them.',
  'zookeeper-discovery': 'Tells clients which servers are available.',
  'zookeeper-election': 'Elects a leader through ZooKeeper.',
  'zookeeper-followers': 'Serves reads from servers that may lag behind the leader.',
};
