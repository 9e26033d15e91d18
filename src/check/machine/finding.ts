import type { MachineNotes } from '../../protocol/machine.ts';

/** The findings about a machine without any declared properties. */
export interface MachineFindings {
  /** How many states and transitions of the machine were reached. */
  readonly reached: {
    /** The states. */
    readonly states: Share;
    /** The transitions. */
    readonly transitions: Share;
  };
  /** The worst first. */
  readonly findings: readonly MachineFinding[];
  /**
   * The payloads that were generated because the machine reads them and nobody declares them. Findings that may be
   * due to one of them are left out.
   */
  readonly assumed: MachineNotes;
  /** What the author may want to rule out. Undefined if the context has nothing to ask about. */
  readonly question?: MachineQuestion | undefined;
  /** Whether the check has restored each visited state: see `CheckOptions.restore`. */
  readonly isRestored?: true;
}

/** How many states or transitions were reached. */
export interface Share {
  /** How many were reached. */
  readonly count: number;
  /** How many the machine has. */
  readonly all: number;
}

/** A part of a context that has its first value in a state, as in `expectNever`. */
export interface MachineQuestion {
  /** The state of the machine. */
  readonly state: string;
  /** The part of the context. */
  readonly part: string;
  /** The first value of that part. */
  readonly value: string | number | boolean | null;
}

/** Something that the author of a machine may want to change. */
export interface MachineFinding {
  /** The kind of problem, such as `throws`, `stuck` or `unreachable`. */
  readonly kind: MachineFindingKind;
  /** How serious the finding is. */
  readonly severity: 'error' | 'warning' | 'note';
  /** The state, as the author wrote it: `form.editing`. Null if it isn't about a state. */
  readonly state: string | null;
  /** The event types or transitions concerned, the name of an actor, or what grows. */
  readonly names: readonly string[];
  /** The message of the error, or how large the value became. */
  readonly detail?: string;
  /** What threw the error: `guard isPaid`, or the file and line `cart.ts:41`. */
  readonly place?: string;
  /** How to make the machine explorable, or how to reach more of it. */
  readonly fix?: string;
  /** The contents of an events file that `fix` names. */
  readonly line?: MachineNotes;
  /** The answer of an actor that is missing, by the name of the actor. */
  readonly answers?: NonNullable<MachineNotes['actors']>;
  /** For a state that was not reached: the nearest transitions toward it, which were never taken. */
  readonly transitions?: readonly string[];
  /** The guards of these transitions. */
  readonly guards?: readonly string[];
  /** The events on a shortest path there, if it matters how it is reached. */
  readonly path?: readonly string[];
}

/** The kinds of findings, the worst first. */
export type MachineFindingKind =
  /** A guard or an action throws an error, which stops the machine. */
  | 'throws'
  /** Eventless or raised transitions repeat forever, which blocks the program. */
  | 'loops'
  /** The machine does something that can't be explored, so the continuation is unknown. */
  | 'notExplored'
  /** A guard or an action throws an error, but perhaps only because of a payload that was generated. */
  | 'mayThrow'
  /** Nothing can change any more, but the state isn't final. */
  | 'stuck'
  /** The same, but perhaps only because of what the check assumes: `detail` says what. */
  | 'mayBeStuck'
  /** A machine that was stored and restored differs: a timer, the history or a part of the context is lost. */
  | 'notRestored'
  /** A restored machine starts an actor again, such as a request that was sent already. */
  | 'startsAgain'
  /** A transition into one region of a parallel state also moves another region back to its first state. */
  | 'resets'
  /** An invoked actor has no `onError`. If it fails, the machine stops. */
  | 'unhandledFailure'
  | 'unreachable'
  /** The state was not reached, but perhaps it can be: `detail` says why. */
  | 'notReached'
  | 'neverTaken'
  /** The state is never left, although it isn't final. It still handles events. */
  | 'neverLeft'
  /** A part of the context was still growing where the check stopped. */
  | 'grows'
  /** The state has no transition for some events. */
  | 'ignores'
  /** Parts of the machine's file could not be loaded: `names` have stubs, and `detail` says why. */
  | 'notLoaded'
  /** XState ignores something in the machine, such as a misspelled key: `detail` says what, unless it is left over from XState 4. */
  | 'ignoredOption'
  /** A fact that may be a mistake, or intended: `detail` says it. */
  | 'hint';
