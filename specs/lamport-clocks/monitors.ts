import { FaultlineError, monitor, observer, type ProcessId, type Received } from '#faultline';
import { shape } from '#faultline/internal';
import { fieldChecker } from '../helpers/observations.ts';

/**
 * An event of a process, with its timestamp. The IDs of messages link it to the events of other
 * processes.
 */
export type Stamped<Clock> = Received<{
  readonly type: 'stamped';
  readonly clock: Clock;
  readonly sends?: string | number;
  readonly receives?: string | number;
}>;

/** The latest event of each process, and the event that has sent each message. */
export interface Links<Event> {
  readonly latest: Readonly<Record<ProcessId, Event>>;
  readonly sent: Readonly<Record<string, Event>>;
}

const id = shape.optional(
  shape.where('a string or a number', (one) => ['string', 'number'].includes(typeof one)),
);
const checkIds = fieldChecker({ sends: id, receives: id });
const checkClock = fieldChecker({ clock: shape.where('a number', Number.isFinite) });

/**
 * The events directly before an event: the previous one of its process, and the one that has sent
 * its message.
 *
 * @throws FaultlineError `FL108` for an invalid ID, or for a message that no event has sent.
 */
export function causesOf<Event>({ latest, sent }: Links<Event>, observation: Stamped<unknown>) {
  checkIds(observation);
  const { from, receives } = observation;
  const own = entryOf(latest, from);
  if (receives === undefined) return own;
  const sending = entryOf(sent, receives);
  if (sending.length > 0) return [...own, ...sending];
  throw new FaultlineError(
    'FL108',
    `${from} observes "stamped" with receives: ${JSON.stringify(receives)}, but no event has sent that message.`,
    'let the sender observe "stamped" before it sends, with the same ID in the field "sends".',
  );
}

/** The value of a key, as a list that is empty if the key is missing. */
function entryOf<Event>(record: Readonly<Record<string, Event>>, key: string | number): Event[] {
  const value = Object.hasOwn(record, key) ? record[key] : undefined;
  return value === undefined ? [] : [value];
}

/** The links after one more event. */
export function linked<Event>(
  { latest, sent }: Links<Event>,
  { from, sends }: Stamped<unknown>,
  event: Event,
): Links<Event> {
  return {
    latest: { ...latest, [from]: event },
    sent: sends === undefined ? sent : { ...sent, [sends]: event },
  };
}

const timestamps = observer<Links<number>>(
  { latest: {}, sent: {} },
  {
    stamped: (links, observation: Stamped<number>) => {
      checkClock(observation);
      const { clock } = observation;
      const isLater = causesOf(links, observation).every((earlier) => earlier < clock);
      return isLater && linked(links, observation, clock);
    },
  },
);

/**
 * The clock condition, for any implementation of a logical clock. For each event, its process
 * observes `{ type: 'stamped', clock }` with the event's number. A send adds `sends`, an ID that is
 * unique in the run, and the receipt of that message adds the same ID as `receives`.
 */
export const clockMonitors = {
  clockCondition: monitor(
    'an event has a greater clock value than all events that happened before it',
    timestamps,
    { harm: 'a clock contradicts causality', source: 'Lamport 1978, C1 and C2' },
  ),
};
