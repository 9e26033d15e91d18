import type { Protocol } from '#faultline';
import type { RunsConformanceOptions } from 'faultline/testing';
import { raft } from '../../../specs/raft/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { adapt } from '../../model-based/implementations/host.ts';
import {
  raftBugs,
  RaftServer,
  type RaftBug,
} from '../../model-based/implementations/raft-server.ts';
import {
  lockBugs,
  LockClient,
  LockServer,
  type LockBug,
} from '../../model-based/implementations/redlock.ts';
import {
  commitBugs,
  Coordinator,
  Participant,
  type CommitBug,
} from '../../model-based/implementations/two-phase-commit.ts';

/** A protocol with five servers, its classes, and the bugs that can be planted in them. */
export interface Planted {
  readonly protocol: Protocol;
  readonly bugs: readonly string[];
  readonly optionsFor: (bug?: string) => RunsConformanceOptions;
}

/** Three protocols, each with a class for every role and with several planted bugs. */
export const planted: readonly Planted[] = [
  {
    protocol: twoPhaseCommit,
    bugs: commitBugs,
    optionsFor: (bug) => ({
      parameters: { participants: 5, crashes: 3, cooperative: true },
      implementation: ({ role }) =>
        adapt(
          (input, host) =>
            new (role === 'coordinator' ? Coordinator : Participant)(input, host, bug as CommitBug),
        ),
    }),
  },
  {
    protocol: raft,
    bugs: raftBugs,
    optionsFor: (bug) => ({
      parameters: { servers: 5, candidates: 5, terms: 6, entries: 4, crashes: 3, stale: true },
      implementation: () => adapt((input, host) => new RaftServer(input, host, bug as RaftBug)),
    }),
  },
  {
    protocol: redlock,
    bugs: lockBugs,
    optionsFor: (bug) => ({
      parameters: { nodes: 5, clients: 3, attempts: 2, extensions: 1, delay: 1, crashes: 1 },
      implementation: ({ role }) =>
        adapt((input, host) =>
          role === 'node'
            ? new LockServer(host, bug as LockBug)
            : new LockClient(input, host, bug as LockBug),
        ),
    }),
  },
];
