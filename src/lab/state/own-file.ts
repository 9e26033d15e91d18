import { signal } from '@preact/signals';
import type { DraftProblem } from '../session/served-specs.ts';
import type { ModulePlace } from './worker-messages.ts';

/** What the server reports about the file with which the lab was started. */
export interface FileNews {
  /** The path of the newest version that works. */
  readonly module: string;
  /** Why the file on disk can't be used. Undefined if `module` is its current version. */
  readonly problem?: string;
}

/** The last report; undefined if the server watches no file. */
export const fileNews = signal<FileNews | undefined>(undefined);

/** The requests about the file, with their answers. */
interface FileRequests {
  /** The text is undefined if the file doesn't exist. */
  readonly read: {
    readonly ask: object;
    readonly answer: { readonly name: string; readonly path: string; readonly text?: string };
  };
  /** Saves a text, unless the file has changed since it was read. */
  readonly save: {
    readonly ask: { readonly text: string; readonly before: string | undefined };
    readonly answer:
      { readonly kind: 'saved' } | { readonly kind: 'changed'; readonly now?: string };
  };
  /** Compiles a text without saving it. */
  readonly draft: {
    readonly ask: { readonly text: string };
    readonly answer: { readonly module: string } | { readonly problems: readonly DraftProblem[] };
  };
  /** Finds the position in the user's files. The answer is empty if there is none. */
  readonly place: {
    readonly ask: ModulePlace;
    readonly answer: Partial<Omit<DraftProblem, 'says'>>;
  };
}

/**
 * Sends the server a request about the file.
 *
 * @throws Error with the reason, such as a file without write access.
 */
export async function askServer<Name extends keyof FileRequests>(
  name: Name,
  data: FileRequests[Name]['ask'],
): Promise<FileRequests[Name]['answer']> {
  const address = new URL(`own/${name}`, document.baseURI);
  const response = await fetch(address, { method: 'POST', body: JSON.stringify(data) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as FileRequests[Name]['answer'];
}
