import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';

/** The opening of the courses: the four facts that every protocol has to live with. */
export const whyItIsHard = lesson<typeof roles>({
  id: 'why-it-is-hard',
  title: 'Why is it hard?',
  about: 'Messages are late or lost, machines fail alone, and clocks disagree.',
  size: 'together',
  panes: ['network'],
  stages: [
    {
      kind: 'tell',
      say: 'Between machines, four things get in the way. In one program, a call returns or throws. Here, the pinger asks three other machines whether they are up.',
      keeps: ['ping* pinger → *'],
      parts: [
        {
          say: 'First, a message can take any amount of time. ponger2 has already replied, and the other two pings are still on their way.',
          steps: [
            'stimulus play at pinger',
            'deliver ping* pinger → ponger2',
            'deliver pong* ponger2 → pinger',
          ],
        },
      ],
      goal: ({ view }) => view.inFlight('ping').length === 2,
      because: 'What you learn about another machine is always about its past.',
    },
    {
      kind: 'tell',
      size: 'tiny',
      start: ['stimulus play at pinger'],
      say: 'Second, a message can be lost.',
      parts: [
        {
          say: 'The ping arrives, but the reply is lost. The pinger is not told.',
          steps: ['deliver ping* pinger → ponger1', 'drop pong* ponger1 → pinger'],
        },
      ],
      goal: ({ view }) => view.faults.drops === 1,
      because: "Without a reply, you can't know whether your request was carried out.",
    },
    {
      kind: 'tell',
      size: 'suspicious',
      start: ['stimulus play at pinger'],
      keeps: ['ping* pinger → *'],
      say: 'Third, one machine can fail while the others run.',
      parts: [
        {
          say: 'ponger1 crashes, and the pinger only notices silence. When its timer fires, it has to guess.',
          steps: ['crash ponger1', 'timeout pongTimeout at pinger'],
        },
      ],
      goal: ({ view }) => view.process('pinger').matches('suspecting'),
      because: 'A dead machine looks exactly like a slow one.',
    },
    {
      kind: 'tell',
      size: 'tiny',
      start: ['stimulus play at pinger'],
      say: 'Fourth, each machine has its own clock. Say the pinger sends at 12:00:05, and the clock of ponger1 is two seconds behind.',
      parts: [
        {
          say: 'The ping arrives at 12:00:03, before it was sent. Or so the timestamps say.',
          steps: ['deliver ping* pinger → ponger1'],
        },
      ],
      goal: ({ view }) => view.inFlight('pong').length === 1,
      because: 'Every protocol in the courses is an answer to some of these four facts.',
    },
  ],
});
