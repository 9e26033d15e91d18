// What the build and the server of the lab tell the page.

/** An entry for a spec in `specs.json`. */
export interface ListedSpec<Opening = object> {
  /** The name in links and on the command line. */
  readonly name: string;
  readonly title: string;
  readonly source?: string;
  /** The results of Faultline's own tests, by size; undefined for your own protocol. */
  readonly counted?: Readonly<
    Record<string, { readonly distinct: number; readonly depth: number }>
  >;
  /** The recorded answer to "Can it go wrong?"; undefined for your own protocol. */
  readonly opening?: Opening;
  /** The path of the compiled spec, relative to the page. */
  readonly module: string;
  /** The id of the protocol, since a module may export several. */
  readonly protocol: string;
  /** For your own protocol: its path, by which commands refer to it. */
  readonly path?: string;
  /** Whether the server reports new versions of the file, and can save it. */
  readonly isWatched?: boolean;
  readonly lessons: readonly LessonEntry[];
}

/** An entry for a lesson in `specs.json`. */
export interface LessonEntry {
  readonly id: string;
  /** Undefined for a story. */
  readonly number?: number | undefined;
  readonly title: string;
  readonly about: string;
  /** The number of stages. */
  readonly stages: number;
  /** Whether the lesson begins with a story. */
  readonly tells: boolean;
}

/** A mistake in the text of the editor. */
export interface DraftProblem {
  readonly says: string;
  /** Relative to the folder of the spec. */
  readonly file: string;
  /** The line number, from 1. */
  readonly line: number;
  /** The column, from 1. */
  readonly column: number;
}
