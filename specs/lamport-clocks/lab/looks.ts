import type { LooksOf, SentencesOf, SharedResource, ViewOf } from '#faultline';
import { votesOf } from '../../consensus/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Each process shows its clock, and the requests that it knows of, oldest first. */
export const looks: LooksOf<typeof roles> = {
  process: (process) => {
    const { clock, queue, acknowledged, processes } = process.context;
    const requests = processes
      .flatMap((by) => (typeof queue[by] === 'number' ? { by, time: queue[by] } : []))
      .sort((left, right) => left.time - right.time);
    const isWaiting = process.matches('requesting');
    return {
      clock: [clock],
      color: process.id,
      badge: `clock ${clock}`,
      value: requests.map(({ by, time }) => ({ text: `request ${time}`, by })),
      ...(process.matches('critical') && { fill: 'padlock' }),
      ...(isWaiting && {
        cells: votesOf(acknowledged.length, processes.length - 1, 'replies'),
      }),
    };
  },
};

/** The printer that the processes take turns at. */
export function printer(view: ViewOf<typeof roles>): SharedResource {
  const users = view.all('process').filter((process) => process.matches('critical'));
  return {
    name: 'printer',
    shape: 'tile',
    icon: 'printer',
    usedBy: users.map(({ id }) => id),
    harm: users.length > 1 ? 'the pages are mixed up' : undefined,
  };
}

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  process: {
    want: ({ process }) => `${process} wants to print`,
    request: ({ process, event }) => `${process} gets ${event.from}'s request`,
    acknowledgement: ({ process, event }) => `${event.from} acknowledges ${process}'s request`,
    exit: ({ process }) => `${process} finishes printing`,
    release: ({ process, event }) => `${process} hears that ${event.from} has finished`,
  },
};
