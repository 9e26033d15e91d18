import { lesson, violates, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { booking, trip } from '../trip.ts';

/** The orchestrator, and an airline that shows its bookings and the harm. */
const looks = {
  orchestrator1: { name: 'orchestrator' },
  service1: {
    ...trip.service1,
    look: (view: ViewOf<typeof roles>) => {
      const entry = view.process('service1').context.ledger.orchestrator1;
      const { value } = booking('flight', 'service1', entry);
      if (view.monitor('exactlyOnceEffect').hasTag('violation')) {
        return { value: [value, value], harm: 'booked twice' };
      }
      const isStranded = entry === 'executed' && view.process('orchestrator1').matches('aborted');
      return { value, harm: isStranded ? 'a flight, but no trip' : undefined };
    },
  },
};

const asks = {
  say: 'The orchestrator asks the airline to book the flight.',
  steps: ['stimulus begin at orchestrator1'],
};

/** A request without a reply may still take effect. */
export const noReply = lesson<typeof roles>({
  id: 'no-reply-no-effect',
  title: 'Assuming that no reply means no effect',
  about: 'The orchestrator gives up on a flight. Then the airline books it.',
  panes: ['network'],
  looks,
  stages: [
    {
      kind: 'tell',
      mutate: 'skip-unknown',
      say: 'A trip needs a flight. If the trip is called off, no booking may remain.',
      parts: [
        asks,
        {
          say: 'No reply comes in time. It calls off the trip and sees nothing to cancel.',
          steps: ['timeout stepTimeout at orchestrator1'],
        },
        {
          say: 'Now the request arrives, and the airline books the flight.',
          steps: ['deliver exec orchestrator1 → service1'],
        },
      ],
      goal: violates('sagaAtomicity'),
      endsBadly: true,
      because: 'The trip is off, but its flight stays booked.',
    },
  ],
});

/** A repeated request takes effect twice. */
export const bookedTwice = lesson<typeof roles>({
  id: 'booked-twice',
  title: "Retrying a request that isn't idempotent",
  about: 'A reply is lost, the orchestrator asks again, and the airline books twice.',
  panes: ['network'],
  looks,
  stages: [
    {
      kind: 'tell',
      mutate: 'exec-not-idempotent',
      say: 'A trip needs one flight. This airline books a flight for every request.',
      parts: [
        asks,
        {
          say: 'The airline books it, but its reply is lost.',
          steps: ['deliver exec orchestrator1 → service1', 'drop ok service1 → orchestrator1'],
        },
        {
          say: 'The orchestrator asks again, and the airline books again.',
          steps: ['timeout retryTimeout at orchestrator1', 'deliver exec orchestrator1 → service1'],
        },
      ],
      goal: violates('exactlyOnceEffect'),
      endsBadly: true,
      because: 'One trip now has two flights.',
    },
  ],
});
