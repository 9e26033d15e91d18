import type { LookCell, LooksOf, SentencesOf, ViewOf } from '#faultline';
import { commandNames, numberLook, outdated, votesOf } from '../../consensus/lab/looks.ts';
import { missingMajority } from '../../consensus/lab/outage.ts';
import type { roles } from '../spec.ts';

/**
 * A replica has the hue of its ballot. A slot is dashed while it is only accepted, and solid once
 * it is known to be chosen.
 */
export const looks: LooksOf<typeof roles> = {
  replica: (replica, _, run) => {
    const { promised, accepted, granted, replicas, log, noOp } = replica.context;
    const nameOf = commandNames(run, 'command', (view, id) =>
      view
        .all('replica')
        .find((one) => one.id === id)
        ?.context.accepted.map((one) => one?.value),
    );
    const slots = accepted.map((entry, at): LookCell => {
      const chosen = log[at] ?? undefined;
      // oxlint-disable-next-line typescript/prefer-optional-chain -- Without an entry, both sides could be undefined.
      const ballot = entry !== null && (chosen ?? entry.value) === entry.value ? entry.ballot : 0;
      const value = chosen ?? entry?.value;
      const text = value === noOp ? 'no-op' : value && (nameOf(value, at) ?? value);
      const note = ballot === 0 ? undefined : String(ballot);
      return { text, note, color: ballot, isSettled: chosen !== undefined };
    });
    const items = slots.slice(0, slots.findLastIndex(({ text }) => text !== undefined) + 1);
    const promises = replica.matches('preparing')
      ? [votesOf(granted.length, replicas.length, 'promises')]
      : [];
    const isRequest = ['prepare', 'accept'].includes(run.last?.event?.type ?? '');
    return {
      shape: 'disc',
      ...numberLook('ballot', promised),
      fill: replica.matches('leader') ? 'crown' : undefined,
      cells: [{ kind: 'log', items }, ...promises],
      refusal: isRequest ? outdated(run, 'ballot', promised) : undefined,
    };
  },
};

/** Without a majority of the replicas, no further command is chosen. */
export function outage(view: ViewOf<typeof roles>): string | undefined {
  const voters = view.all('replica');
  return missingMajority(view, { purpose: 'ballot', voters, noun: 'replicas' });
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  replica: {
    lead: ({ process }) => `${process} tries to lead`,
    command: ({ process }) => `a client sends a command to ${process}`,
    prepare: ({ process, event }) =>
      `${event.from} asks ${process} to promise ballot ${event.ballot}`,
    promise: ({ event }) => `${event.from} promises ballot ${event.ballot}`,
    accept: ({ process, event }) => `${event.from} asks ${process} to accept slot ${event.slot}`,
    accepted: ({ event }) =>
      `${event.from} has accepted slot ${event.slot} in ballot ${event.ballot}`,
    chosen: ({ process, event }) =>
      `${event.from} tells ${process} that slot ${event.slot} is chosen`,
  },
};
