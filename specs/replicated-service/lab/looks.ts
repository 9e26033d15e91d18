import type { LooksOf, ProcessLook, RunSoFar, SentencesOf } from '#faultline';
import { commandNames, numberLook, outdated, votesOf } from '../../consensus/lab/looks.ts';
import type { leadersAmong } from '../properties.ts';
import type { roles } from '../spec.ts';

type Replica = ReturnType<typeof leadersAmong>[number];

/** A replica has the hue of its epoch, and shows its log. */
export const looks: LooksOf<typeof roles> = {
  election: ({ context: { epoch } }) => ({
    shape: 'drum',
    state: '',
    ...numberLook('epoch', epoch),
  }),
  replica: (replica, _, run) => replicaLook(replica, run, 'epoch'),
};

/**
 * How a replica looks, with any kind of election.
 *
 * @param name - What its epoch is called.
 */
export function replicaLook(
  replica: Replica,
  run: RunSoFar<{ all(role: 'replica'): readonly Replica[] }>,
  name: string,
): ProcessLook {
  const { epoch, copy, answered, replicas, committed } = replica.context;
  const nameOf = commandNames(
    run,
    'request',
    (view, id) => view.all('replica').find((one) => one.id === id)?.context.copy.log,
  );
  const items = copy.log.map((entry, at) => ({
    text: nameOf(entry, at) ?? entry.command,
    note: String(entry.term),
    color: entry.term,
    isSettled: at < committed,
  }));
  const joined = replica.matches('recovering')
    ? [votesOf(answered.length, replicas.length, 'joined')]
    : [];
  const isRequest = ['join', 'append'].includes(run.last?.event?.type ?? '');
  return {
    shape: 'disc',
    ...numberLook(name, epoch),
    fill: replica.matches('leading') ? 'crown' : undefined,
    cells: [{ kind: 'log', items }, ...joined],
    refusal: isRequest ? outdated(run, 'epoch', epoch) : undefined,
  };
}

/** How the steps of a replica read, with any kind of election. */
export const replicaSentences = {
  request: ({ process }) => `a client sends a command to ${process}`,
  becomeLeader: ({ process, event }) => `${event.from} tells ${process} to lead`,
  join: ({ process, event }) => `${event.from} asks ${process} to follow it`,
  joined: ({ process, event }) => `${event.from} follows ${process}, and sends its log`,
  append: ({ process, event }) => `${process} gets ${event.from}'s log`,
  appended: ({ process, event }) =>
    event.length === 0
      ? `${event.from} confirms ${process}'s empty log`
      : `${event.from} confirms entry ${event.length}`,
  refused: ({ process, event }) => `${event.from} refuses to follow ${process}`,
} satisfies SentencesOf<typeof roles>['replica'];

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  election: {
    elect: ({ event }) => `${event.replica} is elected`,
  },
  replica: replicaSentences,
};
