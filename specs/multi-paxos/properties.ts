import { historyIn, monitor, processIds, propertiesFor, weak } from '#faultline';
import type { ProcessId, Received, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { chosenLog, consensus, valueNames } from '../consensus/spec.ts';
import { choices } from '../paxos/properties.ts';
import { isValueChosen, withVote, type Votes } from '../paxos/votes.ts';
import { clients, hasRead } from './clients.ts';
import type { roles, Voted } from './spec.ts';

type View = ViewOf<typeof roles>;

const { createMachine, createStateConfig } = setup({
  types: {
    input: {} as { readonly replicas: readonly ProcessId[] },
    context: {} as {
      readonly replicas: readonly ProcessId[];
      /** All votes ever cast for each slot, even if a replica has lost them. */
      readonly votes: Readonly<Record<number, Votes>>;
    },
    events: {} as Received<Voted>,
    tags: {} as 'violation',
  },
  guards: {
    isChosen: ({ context: { votes, replicas } }, of: { slot: number; value: string }) =>
      isValueChosen(votes[of.slot] ?? {}, replicas, of.value),
  },
  actions: {
    recordVote: assign({
      votes: ({ context: { votes }, event }) => ({
        ...votes,
        [event.slot]: withVote(votes[event.slot] ?? {}, event.from, event),
      }),
    }),
  },
});

/** A monitor with a region for each slot. The state of a region is the chosen value. */
const election = (slots: number, values: readonly string[]) => {
  const regionOf = (slot: number) =>
    createStateConfig(choices(values, (value) => ({ type: 'isChosen', params: { slot, value } })));
  return createMachine({
    id: 'election',
    context: ({ input: { replicas } }) => ({ replicas, votes: {} }),
    type: 'parallel',
    on: { voted: { actions: 'recordVote' } },
    states: Object.fromEntries(
      Array.from({ length: slots }, (_, index) => [`slot${index + 1}`, regionOf(index + 1)]),
    ),
  });
};

/** Properties of all accepted proposals, including past ones. */
export const monitors = (given: { readonly replicas: number; readonly slots: number }) => ({
  agreement: monitor(
    'at most one value is chosen for a slot',
    election(given.slots, valueNames(given.replicas + 1)),
    {
      harm: 'a slot gets two values',
      input: { replicas: processIds('replica', given.replicas) },
      source: 'Lamport 2001, §3',
    },
  ),
  linearizable: clients,
});

/** The last slot that has a value; 0 if all slots are empty. */
export const lastFilled = (slots: readonly unknown[]) =>
  slots.findLastIndex((present) => present !== null) + 1;

/** The commands that can be executed: everything before the first gap. */
export function executedOf(log: readonly (string | null)[]): readonly (string | null)[] {
  const gap = log.indexOf(null);
  return gap < 0 ? log : log.slice(0, gap);
}

const slotsOf = (view: View) =>
  Array.from({ length: view.parameters.slots }, (_, index) => index + 1);

/** The chosen values of a slot, according to the monitor. */
function chosenIn(view: View, slot: number): readonly string[] {
  const values = valueNames(view.parameters.replicas + 1);
  const election = view.monitor('agreement');
  const region = `slot${slot}`;
  if (election.matches({ [region]: 'contested' })) return values;
  return values.filter((value) => election.matches({ [region]: value }));
}

const noOpIn = (view: View) => valueNames(view.parameters.replicas + 1).at(-1) ?? '';

const logsIn = (view: View) => view.all('replica').map(({ context }) => context.log);

const areLogsExecuted = (view: View) =>
  logsIn(view).every((log) => executedOf(log).length === log.length);

/** The replicas that lead in the highest ballot, or try to. */
const leadersOf = (view: View) =>
  view
    .all('replica')
    .filter(({ alive, context }) => alive && context.ballot === view.parameters.ballots);

/**
 * Whether the last promise that a replica needs is in flight, with another value for a slot than
 * the replica has seen.
 */
const mustChoose = (view: View) =>
  view.all('replica').some((replica) => {
    const { ballot, adopted, granted, replicas } = replica.context;
    if (!replica.alive || !replica.matches('preparing')) return false;
    if (!isMajority(granted.length + 1, replicas.length)) return false;
    return view
      .inFlight('promise')
      .filter((promise) => promise.ballot === ballot && !granted.includes(promise.from))
      .some(({ accepted }) =>
        accepted.some(
          (entry, index) => entry && adopted[index] && entry.value !== adopted[index].value,
        ),
      );
  });

const { invariant, reachable, refines, leadsTo } = propertiesFor<typeof roles>();

/** What Multi-Paxos guarantees, and situations that can occur. */
export const properties = {
  logsChosen: invariant(
    'every command in the log of a replica is chosen',
    (view) =>
      logsIn(view).every((log) =>
        log.every((value, index) => value === null || chosenIn(view, index + 1).includes(value)),
      ),
    { source: 'Lamport 2001, §3' },
  ),

  // Commands are executed in the order of the log, up to the first gap.
  prefixes: invariant(
    'the commands executed by one replica are a prefix of those executed by another',
    (view) => {
      const executed = logsIn(view).map(executedOf);
      return executed.every((one) =>
        executed.every((other) =>
          one.every((value, index) => index >= other.length || value === other[index]),
        ),
      );
    },
    { harm: 'replicas diverge', source: 'Lamport 2001, §3' },
  ),

  refinesConsensus: refines(
    'each slot changes only as consensus allows',
    consensus,
    (view) => chosenLog(view.parameters.slots, (slot) => chosenIn(view, slot)),
    {
      parameters: ({ slots, replicas }) => ({ slots, values: replicas + 1 }),
      source: 'Lamport 2001, §3',
    },
  ),

  // The stable leader is the one with the highest ballot. Only a crash can stop it.
  termination: leadsTo(
    'the replica with the highest ballot eventually leads and fills every gap, unless it crashes',
    {
      whenever: (view) => leadersOf(view).length > 0,
      eventually: (view) =>
        leadersOf(view).every(
          (leader) =>
            leader.matches('leader') &&
            lastFilled(leader.context.accepted) <= executedOf(leader.context.log).length,
        ),
    },
    {
      harm: 'a gap is never filled',
      source: 'Lamport 2001, §3',
      // Every message that stays deliverable is eventually delivered. This holds for each kind of
      // message separately.
      fairness: [
        ...(['prepare', 'promise', 'accept', 'accepted', 'chosen'] as const).map((message) =>
          weak({ kind: 'deliver', message }),
        ),
        weak('restart'),
        weak('resume'),
      ],
    },
  ),

  canFill: reachable('every replica has executed a command for every slot', areLogsExecuted),

  canShare: reachable('commands of two leaders are chosen for different slots', (view) => {
    const chosen = slotsOf(view).flatMap((slot) => chosenIn(view, slot));
    return new Set(chosen.filter((value) => value !== noOpIn(view))).size > 1;
  }),

  canFillGap: reachable(
    'a slot is filled with a no-op because a later slot may have a chosen value',
    (view) => slotsOf(view).some((slot) => chosenIn(view, slot).includes(noOpIn(view))),
    { source: 'Lamport 2001, §3' },
  ),

  canPipeline: reachable(
    'a slot has a value while an earlier slot has none',
    (view) => {
      const isOpen = (slot: number) => chosenIn(view, slot).length === 0;
      return slotsOf(view).some((slot) => slot > 1 && !isOpen(slot) && isOpen(slot - 1));
    },
    { source: 'Lamport 2001, §3' },
  ),

  canTakeOver: reachable(
    'a leader proposes a command that another leader proposed before',
    (view) =>
      view.all('replica').some((replica) => {
        const { accepted, ballot, command, noOp } = replica.context;
        const isOthers = (value: string) => value !== command && value !== noOp;
        const proposed = accepted.filter((entry) => entry?.ballot === ballot);
        return (
          replica.matches('leader') && proposed.some((entry) => entry && isOthers(entry.value))
        );
      }),
    { source: 'Lamport 2001, §3' },
  ),

  // The first two ballots supply the values.
  canChoose: reachable(
    'the promise that completes a majority makes a new leader choose between two accepted values',
    mustChoose,
    { source: 'Lamport 2001, §2.2', asked: ({ ballots, replicas }) => ballots > 2 && replicas > 2 },
  ),

  canRead: reachable(
    'a client reads what another one has written',
    (view) => hasRead(historyIn(view.monitor('linearizable'))),
    { source: 'Herlihy & Wing 1990, §2', asked: ({ clients }) => clients },
  ),

  canRecover: reachable(
    'after a crash, all replicas are up and have executed a command for every slot',
    (view) =>
      view.faults.crashes > 0 &&
      view.processes.every(({ alive }) => alive) &&
      areLogsExecuted(view),
    { needs: ['restart'], asked: (_, counted) => counted.crashes },
  ),
};
