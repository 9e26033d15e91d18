import type { ViewOf } from '#faultline';
import type { roles } from './spec.ts';

/** The properties that are expected to be violated with these parameters. */
export function expectations(given: Parameters) {
  // With real durations, no reply is late and the margin covers the drift.
  const chosen =
    given.real === true ? { ...given, attempts: Infinity, delay: 0, drifts: 0, margin: 1 } : given;
  return { ...brokenIn(chosen), ...misfencedIn(chosen), ...outOfReachIn(chosen) };
}

const violated = 'violated' as const;

type Parameters = ViewOf<typeof roles>['parameters'];

/** What the faults of a model break. */
function brokenIn({
  nodes,
  asks,
  clients,
  attempts,
  delay,
  pauses,
  crashes,
  ...failing
}: Parameters) {
  const { amnesias, delayed, drifts, margin } = failing;
  const forgets = crashes > 0 && amnesias > 0 && !delayed;
  // Two majorities share a server. With an odd number of servers it may be a single one, and that
  // one may be faulty.
  const isShared = clients > 1 && nodes % 2 === 1;
  // A client that has asked all servers has a key to spare, unless one was down, late, or still had
  // an older key.
  const canLackSpare =
    asks === 'majority' || nodes === 1 || crashes > 0 || delay > 0 || clients * attempts > 2;
  return {
    ...(clients > 1 && pauses > 0 && { mutualExclusion: violated }),
    ...(isShared && canLackSpare && drifts >= margin && { mutualExclusion: violated }),
    ...(isShared && forgets && { mutualExclusion: violated, exclusionInTime: violated }),
    // The validity time ends before a majority has replied, or no majority is up.
    ...((delay > 0 || pauses > 0 || (crashes > 0 && (nodes < 3 || margin === 2))) && {
      servesLone: violated,
    }),
  };
}

/** What is wrong with the fencing tokens, if clients take any. */
function misfencedIn({ nodes, clients, attempts, fenced, pauses, ...failing }: Parameters) {
  const { crashes, amnesias, delayed } = failing;
  const forgets = crashes > 0 && amnesias > 0 && !delayed && nodes % 2 === 1;
  // The greatest counter of a majority may be that of another majority, or lost.
  const isMiscounted = (nodes > 2 && (clients * attempts > 2 || pauses > 0)) || forgets;
  return {
    // A paused client may learn its own counter when another client holds the lock.
    ...(clients > 1 && (isMiscounted || pauses > 0) && { fencesGrow: violated }),
    // A delayed restart protects the key, but not the counter.
    ...(clients > 1 && nodes === 1 && crashes > 0 && delayed && { fencesGrow: violated }),
    ...(clients > 1 && (!fenced || isMiscounted) && { fencingSafety: violated }),
  };
}

/** Witnesses that are unreachable because the model is small or has no faults. */
function outOfReachIn({ nodes, clients, attempts, extensions, delay, ...failing }: Parameters) {
  const { pauses, crashes, delayed, drifts, margin, asks } = failing;
  const turns = clients * attempts;
  const hasSpare = turns === 1 && nodes > 2 && asks !== 'majority';
  const survivesDrift = drifts < margin || hasSpare;
  return {
    ...(crashes === 0 && { canHoldWithoutOne: violated }),
    // It takes enough clients to hold all servers that are up, each without a majority, and at
    // least two.
    ...(clients * Math.floor(nodes / 2) < Math.max(2, nodes - crashes) && { canSplit: violated }),
    ...(turns === 1 && { canHoldInTurn: violated }),
    // A delayed server refuses all requests after a restart.
    ...(turns === 1 && !(delayed && crashes > 0) && { canBeRefused: violated }),
    ...(extensions === 0 && { canHoldOn: violated }),
    // Keys outlive the validity time, so this takes a server that is down or slow, or a wrong
    // clock.
    ...((extensions === 0 || (delay + pauses + crashes === 0 && survivesDrift)) && {
      canFailToHoldOn: violated,
    }),
  };
}
