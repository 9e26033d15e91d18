import { check, type CheckResult } from '#faultline';
import { describe, expect, it } from 'vitest';
import { bugs, type Case } from './bugs.ts';
import { withoutBounds } from '../../support/without-bounds.ts';
import { etcdReadIndex } from '../../designs/retries/etcd-read-index.ts';
import { kafkaEndTxn } from '../../designs/retries/kafka-end-txn.ts';
import { kafkaTruncation } from '../../designs/retries/kafka-truncation.ts';
import { idempotentPayment } from '../../../specs/examples/retries/payment-fixed.ts';
import { percolator } from '../../../specs/examples/retries/percolator.ts';
import { raftCompactedAppend } from '../../designs/retries/raft-compacted-append.ts';
import { raftTwoTerms } from '../../designs/retries/raft-two-terms.ts';
import { slotMigration } from '../../designs/retries/slots.ts';
import { tokenAndHeartbeats } from '../../designs/retries/token-and-heartbeats.ts';
import { verdictOrOffer, type VerdictOrOffer } from '../../support/established.ts';

interface Fix extends Case {
  readonly verdicts: Readonly<Record<string, VerdictOrOffer>>;
  readonly distinctStates: number;
  readonly covering: CheckResult['covering'];
}

const fixed = { parameters: { fixed: true } };

const fixes: readonly Fix[] = [
  {
    title: 'a payment with an idempotent bank',
    protocol: idempotentPayment,
    verdicts: { chargedOnce: 'holds' },
    distinctStates: 3,
    covering: { controls: 3, keepsMessages: false },
  },
  {
    title: 'a token ring with heartbeats',
    protocol: tokenAndHeartbeats,
    verdicts: { alone: 'holds' },
    distinctStates: 12,
    covering: { controls: 8, keepsMessages: false },
  },
  {
    title: "Redis's slot migration",
    protocol: slotMigration,
    options: fixed,
    verdicts: { owned: 'holds', converges: 'offered' },
    distinctStates: 16,
    covering: { controls: 16, keepsMessages: false },
  },
  {
    title: 'Percolator with 4 keys',
    protocol: percolator,
    options: { parameters: { fixed: true, keys: 4 } },
    verdicts: { atomic: 'holds', commits: 'holds' },
    distinctStates: 1606,
    covering: { controls: 1606, keepsMessages: true },
  },
  {
    title: "Kafka's truncation with 3 brokers",
    protocol: kafkaTruncation,
    options: { parameters: { brokers: 3 } },
    verdicts: { committedEverywhere: 'holds', canCommit: 'holds' },
    distinctStates: 20_029,
    covering: { controls: 17_455, keepsMessages: true },
  },
  {
    title: 'Raft with two terms',
    protocol: raftTwoTerms,
    options: fixed,
    verdicts: { sameCommits: 'holds' },
    distinctStates: 51_223,
    covering: { controls: 39_997, keepsMessages: true },
  },
  {
    title: "etcd's ReadIndex",
    protocol: etcdReadIndex,
    options: fixed,
    verdicts: { freshReads: 'holds' },
    distinctStates: 309,
    covering: { controls: 253, keepsMessages: false },
  },
  {
    title: "Kafka's transactions",
    protocol: kafkaEndTxn,
    options: fixed,
    verdicts: { noAbortedRead: 'holds', finishes: 'offered' },
    distinctStates: 9,
    covering: { controls: 9, keepsMessages: false },
  },
  {
    title: 'Raft with a compacted log',
    protocol: raftCompactedAppend,
    options: fixed,
    verdicts: { logMatching: 'holds', replicates: 'offered' },
    distinctStates: 47,
    covering: { controls: 47, keepsMessages: false },
  },
];

function checkInTurns({ protocol, options }: Case): Promise<CheckResult> {
  return check(withoutBounds(protocol), { ...options, search: 'auto' });
}

describe('A check of a protocol that resends', () => {
  for (const fix of fixes) {
    it(`proves ${fix.title}`, async () => {
      const { properties, distinctStates, covering } = await checkInTurns(fix);
      expect({
        verdicts: Object.fromEntries(properties.map((one) => [one.name, verdictOrOffer(one)])),
        distinctStates,
        covering,
      }).toEqual({
        verdicts: fix.verdicts,
        distinctStates: fix.distinctStates,
        covering: fix.covering,
      });
    });
  }

  for (const bug of bugs) {
    it(`finds ${bug.title}`, async () => {
      const { properties } = await checkInTurns(bug);
      const violated = properties.filter(({ verdict }) => verdict === 'violated');
      expect(violated.map(({ name, trace }) => [name, trace?.steps.length])).toEqual([
        [bug.property, bug.steps],
      ]);
    });
  }
});
