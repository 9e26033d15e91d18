import { lesson, reaches, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { booking, trip } from '../trip.ts';

/** The flight is booked, and the request for the room is on its way. */
const flightBooked = [
  'stimulus begin at orchestrator1',
  'deliver exec orchestrator1 → service1',
  'deliver ok service1 → orchestrator1',
];

/**
 * The orchestrator gives up and cancels both bookings. Only then does the request for the room
 * arrive.
 */
const overtaken = [
  'timeout stepTimeout at orchestrator1',
  'deliver comp orchestrator1 → service2',
  'deliver compOk service2 → orchestrator1',
  'deliver comp orchestrator1 → service1',
  'deliver compOk service1 → orchestrator1',
  'deliver exec orchestrator1 → service2',
];

/** The same, but the hotel gets its cancellation twice. */
const canceledTwice = overtaken.toSpliced(
  1,
  0,
  'deliver comp orchestrator1 → service2',
  'timeout * at orchestrator1',
);

/** A saga takes back what it has done. */
export const undoTrip = lesson<typeof roles>({
  id: 'undo-the-first-step',
  title: 'Undo the first step',
  about: 'A flight is booked, but there is no room. Undo the trip, even if messages are late.',
  size: 'tiny',
  panes: ['network'],
  looks: {
    orchestrator1: { name: 'orchestrator' },
    service1: {
      ...trip.service1,
      look: (view) => booking('flight', 'service1', entryOf(view, 'service1')),
    },
    service2: {
      ...trip.service2,
      look: (view) => {
        const entry = entryOf(view, 'service2');
        return {
          ...booking('room', 'service2', entry),
          harm: isRoomStranded(view) ? 'a room, but no flight' : undefined,
        };
      },
    },
  },
  stages: [
    {
      kind: 'tell',
      say: 'A trip needs a flight and a room: both or neither. But the airline and the hotel are two companies, and no transaction covers both.',
      parts: [
        {
          say: 'The orchestrator books the flight. For now, others can see half a trip.',
          steps: flightBooked,
        },
        {
          say: 'But the hotel has no room left.',
          steps: [
            'stimulus sellOut at service2',
            'deliver exec orchestrator1 → service2',
            'deliver fail service2 → orchestrator1',
          ],
        },
        {
          say: 'So the orchestrator cancels the flight.',
          steps: [
            'deliver comp orchestrator1 → service1',
            'deliver compOk service1 → orchestrator1',
          ],
        },
      ],
      goal: ({ view }) => view.all('orchestrator').every((one) => one.matches('aborted')),
      because:
        "A saga can't erase a step. It compensates with a new step, and in between, others could see the flight.",
    },
    {
      kind: 'ask',
      say: "On another trip, the flight is booked, but the hotel doesn't reply. Suppose the orchestrator gives up and cancels the flight. Must a room be canceled if the hotel never replied?",
      start: flightBooked,
      choices: ['Yes: the room may be booked', 'No: without a reply, there is no booking'],
      answer: 0,
      refutations: {
        1: {
          says: "The hotel has booked the room, and only its reply was lost. The orchestrator can't see the difference.",
          steps: [
            ...flightBooked,
            'deliver exec orchestrator1 → service2',
            'drop ok service2 → orchestrator1',
          ],
        },
      },
      because:
        "Maybe the request was lost, maybe only the reply. The orchestrator can't know, so it cancels the room either way.",
    },
    {
      kind: 'do',
      aim: 'break',
      panes: ['actions'],
      say: "So the hotel may be asked to cancel a room that it hasn't booked yet. This version has a bug: the hotel says OK and forgets. Undo the whole trip, yet end up with a room.",
      mutate: 'no-tombstone',
      start: flightBooked,
      goal: reaches('sagaAtomicity', isRoomStranded),
      formerGoal: violates('sagaAtomicity'),
      hints: [
        "The hotel's booking request is still on its way. Leave it there for now.",
        'Let the orchestrator give up on the step. Then deliver each cancellation and each reply.',
        'The trip is undone. Now deliver the booking request.',
      ],
      solution: overtaken,
      endsBadly: true,
      because:
        'A request for the room reached the hotel after its cancellation. The orchestrator is done, so this room stays booked.',
    },
    {
      kind: 'ask',
      aim: 'repair',
      say: 'How do you keep a late request from booking the room?',
      choices: [
        'The orchestrator waits longer before it gives up',
        'The orchestrator cancels the room twice',
        'The hotel remembers the cancellation and refuses the booking when it arrives',
      ],
      answer: 2,
      formerAnswers: [
        'service2 remembers the cancellation, and refuses the booking when it arrives',
      ],
      refutations: {
        0: {
          says: 'Here, the orchestrator gives up after any time you like. The request arrives later still.',
          steps: [...flightBooked, ...overtaken],
        },
        1: {
          says: 'Here, the hotel gets the cancellation twice, and forgets it twice. Then the request arrives.',
          steps: [...flightBooked, ...canceledTwice],
        },
      },
      because:
        'The request can outlast any timeout and any number of cancellations. Only the hotel sees it arrive, so it keeps a note: a tombstone.',
      claims: [
        { property: 'sagaAtomicity', verdict: 'holds' },
        { property: 'sagaAtomicity', verdict: 'violated', mutation: 'no-tombstone' },
      ],
      comparison: {
        title: 'The cancellation has overtaken the request',
        property: 'sagaAtomicity',
        shows: ['service1', 'service2'],
        endings: [
          {
            title: 'The hotel forgets it',
            says: 'A room, but no flight',
            steps: [...flightBooked, ...overtaken],
          },
          {
            title: 'The same, with a tombstone',
            says: 'Nothing is booked',
            mutate: null,
            steps: [...flightBooked, ...overtaken],
          },
        ],
      },
    },
  ],
});

function isRoomStranded(view: ViewOf<typeof roles>): boolean {
  return (
    entryOf(view, 'service2') === 'executed' && view.process('orchestrator1').matches('aborted')
  );
}

function entryOf(view: ViewOf<typeof roles>, id: 'service1' | 'service2') {
  return Object.values(view.process(id).context.ledger).at(-1);
}
