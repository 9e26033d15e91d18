import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

const client = { requests: ['command'] };

/** A new leader finishes what another one has begun. */
export const newLeader = lesson<typeof roles>({
  id: 'a-new-leader-finishes',
  title: 'A new leader finishes the work',
  about: 'A leader crashes in the middle of its work, and nothing is lost.',
  size: 'tiny',
  panes: ['network'],
  looks: { replica1: { client }, replica2: { client }, replica3: { client } },
  stages: [
    {
      kind: 'tell',
      say: 'Three replicas store the same data, so that it survives a crash. They must execute the same commands in the same order. So one of them leads and decides the order.',
      parts: [
        {
          say: "replica1 wants to lead and starts ballot 1. With replica2's promise, it has a majority.",
          steps: [
            'stimulus lead at replica1',
            'deliver prepare(ballot=1) replica1 → replica2',
            'deliver promise(ballot=1, accepted=[null]) replica2 → replica1',
          ],
        },
        {
          say: 'A client sends it command a and waits for a reply.',
          steps: ['stimulus command at replica1'],
          request: { to: 'replica1', text: 'from the client: a' },
        },
        {
          say: 'replica1 asks the others to store command a, and replica3 does.',
          steps: ['deliver accept(slot=1, ballot=1, value=v1) replica1 → replica3'],
        },
        {
          say: 'replica1 crashes. But two of three replicas have stored command a, so it is chosen and must not get lost.',
          steps: ['crash replica1'],
        },
        {
          say: "replica2 wants to lead and doesn't know the command. For ballot 2, it needs replica3's promise.",
          steps: ['stimulus lead at replica2', 'deliver prepare(ballot=2) replica2 → replica3'],
        },
        {
          say: 'With its promise, replica3 reports command a. So the new leader begins with it.',
          steps: [
            'deliver promise(ballot=2, accepted=[{"ballot":1,"value":"v1"}]) replica3 → replica2',
          ],
        },
      ],
      goal: ({ view }) =>
        view.inFlight('accept').some(({ from, value }) => from === 'replica2' && value === 'v1'),
      because:
        'A new leader first asks a majority what it has stored and finishes that. New commands come after it.',
    },
    {
      kind: 'do',
      panes: ['actions'],
      say: 'This time, replica1 has crashed, and its messages with command a are slow. Act before they arrive, and see what happens to command a. Make replica2 the leader and send it a command.',
      keeps: ['accept(*) replica1 → *'],
      start: [
        'stimulus lead at replica1',
        'deliver prepare(ballot=1) replica1 → replica2',
        'deliver promise(ballot=1, accepted=[null]) replica2 → replica1',
        'stimulus command at replica1',
        'crash replica1',
      ],
      goal: ({ view }) => view.process('replica2').context.accepted[0]?.value === 'v2',
      hints: [
        'Let replica2 try to lead. Deliver prepare to replica3, and the promise that comes back.',
        'Then let a client send a command to replica2.',
      ],
      because:
        'The new leader proposes command b in its place. This is safe: only one replica had command a, so it was not chosen, and the client got no reply.',
      solution: [
        'stimulus lead at replica2',
        'deliver prepare(ballot=2) replica2 → replica3',
        'deliver promise(ballot=2, accepted=[null]) replica3 → replica2',
        'stimulus command at replica2',
      ],
    },
  ],
});
