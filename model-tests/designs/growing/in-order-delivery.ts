import { monitor, observer, type Received } from 'faultline';

/** The application asks the sender to transfer a payload. */
export type Submit = { type: 'submit'; payload: string };

/** An observation: the sender has taken a payload, or the receiver has passed one on. */
export type Handover = { type: 'submitted' | 'delivered'; payload: string };

/** The stimuli of a sender. Two payloads are enough to show a gap or a duplicate. */
export const submissions: readonly Submit[] = [
  { type: 'submit', payload: 'a' },
  { type: 'submit', payload: 'b' },
];

/** The safety property of a reliable transfer. */
export const inOrderDelivery = monitor(
  'payloads arrive in order, without gaps or duplicates',
  observer<{ pending: readonly string[] }>(
    { pending: [] },
    {
      submitted: ({ pending }, { payload }: Received<Handover>) => ({
        pending: [...pending, payload],
      }),
      delivered: ({ pending: [oldest, ...pending] }, { payload }: Received<Handover>) =>
        payload === oldest && { pending },
    },
  ),
);
