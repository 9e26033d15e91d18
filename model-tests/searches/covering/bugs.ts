import type { CheckOptions, Protocol } from '#faultline';
import { etcdReadIndex } from '../../designs/retries/etcd-read-index.ts';
import { kafkaEndTxn } from '../../designs/retries/kafka-end-txn.ts';
import { kafkaTruncation } from '../../designs/retries/kafka-truncation.ts';
import { percolator } from '../../../specs/examples/retries/percolator.ts';
import { raftCompactedAppend } from '../../designs/retries/raft-compacted-append.ts';
import { raftTwoTerms } from '../../designs/retries/raft-two-terms.ts';
import { slotMigration } from '../../designs/retries/slots.ts';
import { tokenAndHeartbeats } from '../../designs/retries/token-and-heartbeats.ts';

/** A protocol, and how to check it. */
export interface Case {
  readonly title: string;
  readonly protocol: Protocol;
  readonly options?: CheckOptions;
}

interface Bug extends Case {
  readonly property: string;
  /** The length of a shortest counterexample. */
  readonly steps: number;
}

/** Faulty protocols that resend, with the lengths of their counterexamples. */
export const bugs: readonly Bug[] = [
  {
    title: 'a duplicated token',
    protocol: tokenAndHeartbeats,
    options: { network: { duplication: { max: 1 } } },
    property: 'alone',
    steps: 6,
  },
  {
    title: 'a slot that no Redis node serves',
    protocol: slotMigration,
    property: 'owned',
    steps: 10,
  },
  {
    title: "Percolator's collapsed rollback record",
    protocol: percolator,
    property: 'atomic',
    steps: 13,
  },
  {
    title: "Kafka's truncation to the high watermark",
    protocol: kafkaTruncation,
    options: { parameters: { truncate: 'watermark' } },
    property: 'committedEverywhere',
    steps: 11,
  },
  {
    title: "Kafka's truncation after a single request",
    protocol: kafkaTruncation,
    options: { parameters: { truncate: 'epoch' } },
    property: 'committedEverywhere',
    steps: 12,
  },
  {
    title: 'a Raft follower that commits an unmatched entry',
    protocol: raftTwoTerms,
    property: 'sameCommits',
    steps: 11,
  },
  { title: "etcd's stale read", protocol: etcdReadIndex, property: 'freshReads', steps: 13 },
  {
    title: "Kafka's late end of a transaction",
    protocol: kafkaEndTxn,
    property: 'noAbortedRead',
    steps: 7,
  },
  {
    title: 'a Raft follower that appends a compacted entry again',
    protocol: raftCompactedAppend,
    property: 'logMatching',
    steps: 6,
  },
];
