import { lesson, violates } from '#faultline';
import type { roles } from '../../spec.ts';
import { clientWrites, twoLeaders } from '../steps.ts';

/** A deposed leader has old data, and must not answer a read with it. */
export const noReadFromThePast = lesson<typeof roles>({
  id: 'no-read-from-the-past',
  title: 'No read from the past',
  about: 'A client asks a server that was replaced as leader and has missed a change.',
  size: 'small',
  parameters: { candidates: 2, terms: 2 },
  panes: ['network'],
  start: twoLeaders,
  stages: [
    {
      kind: 'tell',
      say: "Three servers store the same data, and their leader answers clients. server2 has just won term 2, but server1 hasn't noticed and still leads term 1.",
      parts: [
        {
          say: "client1 writes x. server1 doesn't reply in time, so client1 asks server2. A majority stores x, and server2 replies.",
          steps: clientWrites,
        },
        {
          say: "client2 wants to read x and asks the old leader. But server1 doesn't have x. A quick reply would take client2 back to the past!",
          steps: [
            'stimulus call(call={"key":"x"}) at client2',
            'deliver request* client2 → server1',
          ],
        },
        {
          say: 'So a leader replies only after a majority has stored the request, and the majority follows server2. client2 waits in vain, and then asks server2.',
          steps: ['timeout patience at client2', 'deliver request* client2 → server2'],
        },
        {
          say: 'server2 gets its majority and replies. client2 reads what client1 has written.',
          steps: [
            'deliver appendEntries*client2* server2 → server3',
            'deliver appended*index=2* server3 → server2',
            'deliver reply* server2 → client2',
          ],
        },
      ],
      goal: ({ view }) =>
        view.process('client2').context.call === null &&
        view.process('client2').context.number === 1,
      because:
        'Once a write is confirmed, every later read sees it, as if there were only one server. Such a store is called linearizable.',
      claims: [{ property: 'linearizable', verdict: 'holds in bounds' }],
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: 'This version has a bug: a leader answers reads at once, from its own data. client1 has written x, and client2 is about to read it. Let a read miss the value.',
      mutate: 'reads-without-log',
      start: [...twoLeaders, ...clientWrites, 'stimulus call(call={"key":"x"}) at client2'],
      goal: violates('linearizable'),
      hints: ['client2 has sent its request to server1. Deliver it, and then the reply.'],
      because:
        "The reader was told that there is no x, although x had already been written. The old leader couldn't know this: it has to ask a majority, even for a read.",
      solution: [
        'deliver request(number=1, key=x) client2 → server1',
        'deliver reply(number=1, value=null, version=0) server1 → client2',
      ],
    },
  ],
});
