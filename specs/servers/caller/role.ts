import { role, send, type ProcessId, type Received, type Sent } from '#faultline';
import { assign, setup, type AnyEventObject, type EventObject } from 'xstate';

interface Call {
  readonly to: ProcessId;
  readonly request: EventObject;
  /** How often the caller may still repeat its request. */
  readonly repeats: number;
}

/** What a caller asks, and for how long. */
export interface CallerOptions<Count extends number | undefined> {
  /** The process that it asks, or a function of the caller's position, which starts at 0. */
  readonly to: ProcessId | ((index: number) => ProcessId);
  /** The message that it sends, the same each time. */
  readonly request: AnyEventObject;
  /** The types of the messages that answer it. */
  readonly answers: readonly string[];
  /** How often it repeats the request if no answer comes; 1 by default. */
  readonly repeats?: number;
  /** How many callers there are, as for `role`. */
  readonly count?: Count;
}

function chartFor(answers: readonly string[]) {
  const done = { target: 'done', actions: 'keepAnswer' } as const;
  return setup({
    types: {
      input: {} as Call,
      context: {} as Call & { readonly answer: string | null },
      events: {} as { type: 'call' } | Received<EventObject>,
      emitted: {} as Sent<EventObject>,
    },
    guards: { mayRepeat: ({ context }) => context.repeats > 0 },
    actions: {
      ask: send(
        ({ context }) => context.to,
        ({ context }) => context.request,
      ),
      countRepeat: assign({ repeats: ({ context }) => context.repeats - 1 }),
      keepAnswer: assign({ answer: ({ event }) => event.type }),
    },
    delays: { patience: 1000 },
  }).createMachine({
    id: 'caller',
    context: ({ input }) => ({ ...input, answer: null }),
    initial: 'idle',
    states: {
      idle: { on: { call: 'waiting' } },
      waiting: {
        entry: 'ask',
        on: Object.fromEntries(answers.map((type) => [type, done])),
        after: {
          patience: [
            { guard: 'mayRepeat', target: 'waiting', reenter: true, actions: 'countRepeat' },
            { target: 'givenUp' },
          ],
        },
      },
      done: {},
      givenUp: {},
    },
  });
}

/**
 * Callers that repeat their request until an answer comes, as a role of your protocol. Each makes
 * one call, at any moment. It ends in the state `done`, with the type of the answer in
 * `context.answer`, or in `givenUp`.
 *
 * @example
 * defineProtocol({
 *   id: 'payment',
 *   title: 'Pay once',
 *   roles: () => ({
 *     app: caller({ to: 'shop', request: { type: 'pay' }, answers: ['paid'] }),
 *     shop: role(shop),
 *   }),
 *   network: { loss: { max: 1 } },
 * });
 */
export function caller<const Count extends number | undefined = undefined>({
  to,
  request,
  answers,
  repeats = 1,
  count,
}: CallerOptions<Count>) {
  return role<ReturnType<typeof chartFor>, Count>(chartFor(answers), {
    ...(count !== undefined && { count }),
    input: ({ index }) => ({ to: typeof to === 'function' ? to(index) : to, request, repeats }),
    stimuli: ['call'],
  });
}
