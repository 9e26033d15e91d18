import { linearizable, type History, type Received } from '#faultline';
import type { SequentialObject } from '#faultline/internal';

/** The client of a process. */
export interface Client {
  /** Its command, which is different from those of all other clients. */
  readonly command: string;
  /**
   * The command of the one client that writes. All others read whether this command was executed.
   */
  readonly written: string;
}

/** The request of a client. */
type Call = 'write' | 'read';
/** The reply to a client: `null` for a write, and the value of the flag for a read. */
type Answer = boolean | null;

/** Observed: the client of a leader sends its request, or gets its reply, possibly again. */
export type Served =
  | { readonly type: 'called'; readonly call: Call }
  | { readonly type: 'answered'; readonly answer: Answer };

/** Whether a client writes or reads. */
export function callOf({ command, written }: Client): Call {
  return command === written ? 'write' : 'read';
}

/**
 * The reply to a client after these commands were executed in this order.
 *
 * @returns Undefined if its own command is not among them.
 */
export function answerFor(
  { command, written }: Client,
  executed: readonly (string | null)[],
): Answer | undefined {
  const at = executed.indexOf(command);
  if (at < 0) return undefined;
  return command === written ? null : executed.slice(0, at).includes(written);
}

/** The object that the clients share: a flag that is false until it is written. */
const flag: SequentialObject<boolean, Call, Answer> = {
  initial: false,
  invoke: (state, call) =>
    call === 'write' ? { state: true, answer: null } : { state, answer: state },
};

/**
 * Linearizability, as the clients see it. Each client sends one request, even if its replica
 * becomes leader again.
 */
export const clients = linearizable(
  'the operations of clients are linearizable',
  flag,
  {
    called: ({ from, call }: Received<Served & { type: 'called' }>, history) =>
      history[from] === undefined ? { client: from, call } : undefined,
    answered: ({ from, answer }: Received<Served & { type: 'answered' }>) => {
      return { client: from, answer };
    },
  },
  {
    harm: 'a client gets an impossible answer',
    source: 'Herlihy & Wing 1990, §2',
    asked: (parameters) => parameters.clients === true,
  },
);

/** Whether any client has read the written value. */
export function hasRead(history: History): boolean {
  return Object.values(history)
    .flat()
    .some(({ answer }) => answer === true);
}
