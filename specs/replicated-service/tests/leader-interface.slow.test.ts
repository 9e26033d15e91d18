import {
  alterChart,
  checkSync,
  propertiesFor,
  type Monitor,
  type ProcessId,
  type Protocol,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { emit, type AnyStateMachine } from 'xstate';
import { etcdElection } from '../../etcd-election/spec.ts';
import { leaderLease, monitors as leaseMonitors } from '../../leader-lease/spec.ts';
import { monitors as raftMonitors } from '../../raft/properties.ts';
import { raft } from '../../raft/spec.ts';
import { zookeeperElection } from '../../zookeeper-election/spec.ts';
import { asLeadership, leaderInterface } from '../leader-interface.ts';

const { refines } = propertiesFor();

/** The part of a candidate's view that shows whether it leads. */
interface Leading {
  readonly matches: (state: never) => boolean;
  readonly hasTag: (tag: never) => boolean;
}

/** The parts of an election protocol that the interface refers to. */
interface Where {
  readonly role: string;
  readonly count: number;
  readonly epochs: number;
  readonly isLeading: (process: Leading) => boolean;
  /** The key of the context with the epoch. */
  readonly epoch: string;
  /** The monitor that records elected leaders. */
  readonly monitor: Monitor;
}

/** The election protocol, with the refinement of the interface as its only property. */
function asElection(
  protocol: Protocol,
  { role, count, epochs, isLeading, epoch, monitor }: Where,
): Protocol {
  const refined = refines(
    'it implements leader election',
    leaderInterface,
    (view) => {
      const all = view.all(role);
      return asLeadership({
        candidates: all.map(({ id }) => id),
        epochs,
        elected: view.monitor('elections').context.leaders,
        leading: all.flatMap((one): readonly { id: ProcessId; epoch: number }[] =>
          one.alive && isLeading(one) ? [{ id: one.id, epoch: Number(one.context[epoch]) }] : [],
        ),
      });
    },
    { parameters: () => ({ candidates: count, epochs }) },
  );
  return {
    ...protocol,
    properties: { refined },
    monitorsFor: () => ({ elections: monitor }),
    expectationsFor: () => ({}),
  };
}

const raftElection = asElection(raft, {
  role: 'server',
  count: 3,
  epochs: 3,
  epoch: 'currentTerm',
  monitor: raftMonitors.electionSafety,
  isLeading: (server) => server.matches('leader' as never),
});

/** A leading state that emits an `elected` event on entry. */
function newsOf(epoch: string) {
  return {
    entry: emit(({ context }: { readonly context: Readonly<Record<string, unknown>> }) => ({
      type: 'elected',
      term: context[epoch],
    })),
  };
}

/** ZooKeeper's candidate, extended to emit an event when it leads. */
function withNews(chart: AnyStateMachine): AnyStateMachine {
  return alterChart(chart, { states: { connected: { states: { leading: newsOf('epoch') } } } });
}
const news = {
  says: 'candidates report when they lead',
  violates: 'refined',
  charts: { candidate: withNews },
};
const early = {
  ...news,
  charts: {
    candidate: (chart: AnyStateMachine) => {
      const broken = zookeeperElection.mutations['acts-before-loading-state']?.charts?.candidate;
      return withNews(broken === undefined ? chart : broken(chart));
    },
  },
};
const recipe: Protocol = {
  ...asElection(zookeeperElection, {
    role: 'candidate',
    count: 2,
    epochs: 3,
    epoch: 'epoch',
    monitor: raftMonitors.electionSafety,
    isLeading: (candidate) => candidate.matches({ connected: 'leading' } as never),
  }),
  mutations: { news, early },
};

const lease = asElection(leaderLease, {
  role: 'candidate',
  count: 2,
  epochs: 2,
  epoch: 'epoch',
  isLeading: (candidate) => candidate.hasTag('leading' as never),
  monitor: leaseMonitors.epochUnique,
});

/**
 * The election of etcd, with the create revisions of keys or another value of a candidate as
 * epochs.
 */
function etcdBy(epoch: 'revision' | 'calls'): Protocol {
  const election = asElection(etcdElection, {
    role: 'candidate',
    count: 2,
    epochs: 4,
    epoch,
    monitor: raftMonitors.electionSafety,
    isLeading: (candidate) => candidate.hasTag('leading' as never),
  });
  const candidate = (chart: AnyStateMachine) =>
    alterChart(chart, { states: { leading: newsOf(epoch) } });
  return { ...election, mutations: { news: { ...news, charts: { candidate } } } };
}

describe('Leader election (interface)', () => {
  it('is implemented by Raft, with terms as epochs', () => {
    const [refined] = checkSync(raftElection, { size: 'deposing' }).properties;
    expect(refined?.verdict).toBe('holds in bounds');
  });

  it('is violated by Raft if servers vote twice', () => {
    const [refined] = checkSync(raftElection, { mutation: 'vote-twice' }).properties;
    expect(refined?.verdict).toBe('violated');
  });

  it('is implemented by the ZooKeeper recipe, even if live leaders are suspected', () => {
    for (const size of ['tiny', 'asynchronous']) {
      const [refined] = checkSync(recipe, { size, mutation: 'news' }).properties;
      expect(refined?.verdict).toBe('holds');
    }
  });

  it('is implemented by leader leases, even if a leader is paused', () => {
    for (const size of ['tiny', 'paused']) {
      const [refined] = checkSync(lease, { size }).properties;
      expect(refined?.verdict).toBe('holds');
    }
  });

  it('is implemented by the etcd election, even if leases of leaders expire', () => {
    const parameters = { expiries: 1, proclaims: false };
    const [refined] = checkSync(etcdBy('revision'), { mutation: 'news', parameters }).properties;
    expect(refined?.verdict).toBe('holds');
  });

  it('is violated by etcd candidates that each count their own epochs', () => {
    const parameters = { proclaims: false };
    const [refined] = checkSync(etcdBy('calls'), { mutation: 'news', parameters }).properties;
    expect(refined?.verdict).toBe('violated');
  });

  it('is violated if two leases have the same epoch', () => {
    const [refined] = checkSync(lease, { mutation: 'epoch-not-incremented' }).properties;
    expect(refined?.verdict).toBe('violated');
  });

  it('is violated by candidates that do not load the state of the previous leader', () => {
    const parameters = { crashes: 0, accurate: false };
    const [refined] = checkSync(recipe, { mutation: 'early', parameters }).properties;
    expect(refined?.verdict).toBe('violated');
  });
});
