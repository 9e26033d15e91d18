import { propertiesFor, weak, type AbstractState, type role, type ViewOf } from '#faultline';
import { asLeadership, leaderInterface } from './leader-interface.ts';
import type { replica, roles } from './spec.ts';

/** The part of a view that is needed here, for any kind of election. */
type Replicas = Pick<
  ViewOf<{ readonly replica: ReturnType<typeof role<typeof replica, number>> }>,
  'all' | 'faults'
>;

/** The replicas that believe that they lead. */
export function leadersAmong(view: Replicas) {
  return view.all('replica').filter((one) => one.matches('leading'));
}

/**
 * Whether no replica has accepted, in this step, a write of an older leader after one of a newer
 * leader.
 */
export function areFenced(before: Replicas, after: Replicas): boolean {
  const later = after.all('replica');
  return before.all('replica').every(({ context: { copy } }, index) => {
    const next = later[index]?.context.copy ?? copy;
    const isLonger = next.epoch === copy.epoch && next.log.length >= copy.log.length;
    return next.epoch > copy.epoch || isLonger;
  });
}

/** The messages in flight, including those of the election. */
interface Network {
  readonly messages: readonly {
    readonly type: string;
    readonly to: string;
    readonly epoch?: number;
  }[];
}

/**
 * Whether the elected replica may have crashed: there was a crash, and no replica that is up is
 * about to lead in this epoch.
 */
export function mayHaveLostLeader(view: Replicas & Network, epoch: number): boolean {
  const isUp = (to: string) => view.all('replica').some(({ id, alive }) => id === to && alive);
  return (
    view.faults.crashes > 0 &&
    !view.all('replica').some((one) => one.matches('recovering') && one.context.epoch === epoch) &&
    !view.messages.some(
      (told) => told.type === 'becomeLeader' && told.epoch === epoch && isUp(told.to),
    )
  );
}

/** Whether all replicas are up again after a crash, and a leader has committed an entry. */
export function haveRecovered(view: Replicas): boolean {
  return (
    view.faults.crashes > 0 &&
    view.all('replica').every(({ alive }) => alive) &&
    leadersAmong(view).some(({ context }) => context.committed > 0)
  );
}

/** Whether no log is longer than this. */
export function areWithin(view: Replicas, entries: number): boolean {
  return view.all('replica').every(({ context: { copy } }) => copy.log.length <= entries);
}

/** Whether a leader has committed an entry that an older leader received. */
export function hasCarriedOver(view: Replicas): boolean {
  return leadersAmong(view).some(
    ({ context: { epoch, copy, committed } }) =>
      committed > 0 && (copy.log[0]?.term ?? epoch) < epoch,
  );
}

/** Maps the replicas to a state of the election interface, as in {@link asLeadership}. */
export function asElected(
  view: Replicas,
  election: {
    readonly epochs: number;
    /** The leader of each epoch, as the monitor of Raft has recorded it. */
    readonly elected: unknown;
  },
): AbstractState {
  return asLeadership({
    ...election,
    candidates: view.all('replica').map(({ id }) => id),
    leading: leadersAmong(view).map(({ id, context }) => ({ id, epoch: context.epoch })),
  });
}

type View = ViewOf<typeof roles>;

const { invariant, stepInvariant, reachable, refines, leadsTo } = propertiesFor<typeof roles>();

/**
 * What a replicated service guarantees, and situations that can occur. The monitors of Raft check
 * its log.
 */
export const properties = {
  refinesLeadership: refines(
    'replicas become leaders and step down, with at most one leader per epoch',
    leaderInterface,
    (view) =>
      asElected(view, {
        epochs: view.parameters.epochs + 1,
        elected: view.monitor('electionSafety').context.leaders,
      }),
    {
      harm: 'leadership changes wrongly',
      parameters: ({ replicas, epochs }) => ({ candidates: replicas, epochs: epochs + 1 }),
      source: 'Ongaro & Ousterhout 2014, fig. 3',
    },
  ),

  // Not guaranteed: the old leader learns about a new one only from its messages, or from a
  // refusal.
  singleLeader: invariant(
    'at most one replica believes that it leads',
    (view) => leadersAmong(view).length <= 1,
    { harm: 'two replicas act as leader', source: 'against Gray & Cheriton 1989' },
  ),

  fencingSafety: stepInvariant(
    'no replica accepts a write of an older leader after one of a newer leader, or loses its copy',
    areFenced,
    {
      harm: 'a former leader writes',
      source: 'Kleppmann 2016, "Making the lock safe with fencing"',
    },
  ),

  stability: stepInvariant(
    'a leader leads until it crashes or another one is elected',
    (before, after) => {
      const later = after.all('replica');
      return before
        .all('replica')
        .every(
          (one, index) =>
            !one.matches('leading') ||
            later[index]?.matches('leading') === true ||
            later[index]?.alive === false ||
            before.process('election').context.epoch > one.context.epoch,
        );
    },
    { harm: 'a leader quits without cause' },
  ),

  newLeader: leadsTo(
    'after an election, a replica eventually leads under the newest epoch, unless it crashes',
    {
      whenever: (view) => epochOf(view) > 0,
      eventually: (view) => leads(view) || mayHaveLostLeader(view, epochOf(view)),
    },
    {
      harm: 'no leader takes over',
      fairness: [weak('deliver'), weak('restart'), weak('resume')],
      asked: (_, counted) => counted.crashes,
    },
  ),

  canCommit: reachable('a leader knows that a majority has stored a request', (view) =>
    leadersAmong(view).some(({ context }) => context.committed > 0),
  ),

  canCarryOver: reachable(
    'a leader has committed a request that an older leader received',
    hasCarriedOver,
    { asked: ({ epochs }) => epochs > 1 },
  ),

  canLose: reachable(
    "a leader doesn't have a request that an older leader received but never confirmed",
    (view) =>
      leadersAmong(view).some(
        ({ context }) =>
          context.copy.log.length === 0 &&
          view
            .all('replica')
            .some(
              (other) =>
                other.context.copy.log.length > 0 && other.context.copy.epoch < context.epoch,
            ),
      ),
    // With two replicas, both are needed for a majority, so none can be left out.
    { asked: (given) => given.replicas > 2 && hasRivals(given) },
  ),

  canBeRefused: reachable(
    'a leader is refused because it was replaced without knowing it',
    (view) =>
      leadersAmong(view).some(({ id, context }) =>
        view.inFlight('refused').some(({ to, epoch }) => to === id && epoch === context.epoch),
      ),
    { source: 'Kleppmann 2016, "Protecting a resource with a lock"', asked: hasRivals },
  ),

  canRecover: reachable(
    'all replicas are up again after a crash, and a leader has committed an entry',
    haveRecovered,
    { needs: ['restart'], asked: ({ crashes }, counted) => crashes > 0 && counted.crashes },
  ),
};

/** Whether one replica can replace another as the leader. */
function hasRivals({ candidates, epochs }: View['parameters']): boolean {
  return candidates > 1 && epochs > 1;
}

/** Whether a replica leads under the newest epoch. */
function leads(view: View): boolean {
  return leadersAmong(view).some(({ context }) => context.epoch === epochOf(view));
}

function epochOf(view: View): number {
  return view.process('election').context.epoch;
}
