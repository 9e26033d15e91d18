import { jsonData } from '../../protocol/plain-data.ts';

/**
 * A possible next action of an actor of the environment: a promise, an observable or a callback.
 */
export interface Answer {
  /** The name of the actor: `fetchUser`. */
  readonly actor: string;
  /**
   * `done`: a promise resolves, or an observable completes; `error`: either fails; `next`: an
   * observable emits a value; `sends`: a callback sends an event to its parent; `receives`: the
   * program sends an event to a child of a single machine.
   */
  readonly outcome: 'done' | 'error' | 'next' | 'sends' | 'receives';
  /** The output, error, value or event. Missing when the role doesn't declare any. */
  readonly value?: unknown;
}

/** An answer as text: `fetchUser fails with "notFound"`. */
export function answerText({ actor, outcome, value }: Answer): string {
  const shown = value === undefined ? '' : JSON.stringify(jsonData(value));
  switch (outcome) {
    case 'done':
      return shown === '' ? `${actor} is done` : `${actor} answers ${shown}`;
    case 'error':
      return shown === '' ? `${actor} fails` : `${actor} fails with ${shown}`;
    case 'next':
      return `${actor} emits ${shown === '' ? 'a value' : shown}`;
    case 'sends':
    case 'receives': {
      const { type, ...fields } = jsonData(value) as { readonly type: string };
      const content = Object.keys(fields).length === 0 ? '' : ` ${JSON.stringify(fields)}`;
      return `${actor} ${outcome} ${type}${content}`;
    }
  }
}
