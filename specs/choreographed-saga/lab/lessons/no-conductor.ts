import { lesson } from '#faultline';
import type { roles } from '../../spec.ts';
import { booking, trip } from '../../../saga/lab/trip.ts';

/** Services undo a transaction without an orchestrator. */
export const noConductor = lesson<typeof roles>({
  id: 'no-conductor',
  title: 'No one is in charge',
  about: 'Two services book and cancel a trip without an orchestrator.',
  size: 'tiny',
  panes: ['network'],
  looks: {
    service1: {
      ...trip.service1,
      look: (view) => booking('flight', 'service1', view.process('service1').context.entry),
    },
    service2: {
      ...trip.service2,
      look: (view) => booking('room', 'service2', view.process('service2').context.entry),
    },
  },
  stages: [
    {
      kind: 'tell',
      say: 'A trip needs a flight and a room: both or neither. No one is in charge, and each company knows only its neighbor. Who cancels the flight if there is no room?',
      parts: [
        {
          say: 'The airline books the flight and asks the hotel to go on.',
          steps: ['stimulus exec at service1'],
        },
        {
          say: 'But the hotel is sold out. So it asks the airline to cancel.',
          steps: ['stimulus sellOut at service2', 'deliver exec service1 → service2'],
        },
        {
          say: 'The airline cancels the flight.',
          steps: ['deliver comp service2 → service1'],
        },
      ],
      goal: ({ view }) => view.process('service1').context.entry === 'compensated',
      because:
        'It works without an orchestrator, because each service tells its neighbor. But no one can say how much of the trip is booked.',
    },
  ],
});
