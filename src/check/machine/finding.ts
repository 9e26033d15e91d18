import type { MachineNotes } from '../../protocol/machine.ts';

/** The findings about a machine without any declared properties. */
export interface MachineFindings {
  /** How many states and transitions of the machine were reached. */
  readonly reached: {
    /** The states that some run enters. */
    readonly states: Share;
    /** The transitions that some run takes. */
    readonly transitions: Share;
  };
  /** All findings, sorted by severity: errors, then warnings, then notes. */
  readonly findings: readonly MachineFinding[];
  /**
   * The payloads that were generated because the machine reads them and the user hasn't declared
   * them. Findings that may be due to one of them are left out.
   */
  readonly assumed: MachineNotes;
  /**
   * A combination of a state and a value in the context that the author may want to rule out.
   * Undefined if none was found.
   */
  readonly question?: MachineQuestion | undefined;
  /** Whether the check has restored each visited state: see `CheckOptions.restore`. */
  readonly isRestored?: true;
  /**
   * Whether the machine has transitions, but its guards keep it in its initial state. The verdict
   * is then `unknown`.
   */
  readonly takesNoStep?: true;
}

/**
 * How many of a machine's states, or of its transitions, the check has reached, and how many there
 * are.
 */
export interface Share {
  /** The number of states or transitions that the check has reached. */
  readonly count: number;
  /** The number of states or transitions that the machine has. */
  readonly all: number;
}

/**
 * A state, and a field of the context with its initial value. The report suggests ruling this
 * combination out with `expectNever`.
 */
export interface MachineQuestion {
  /** The state in which the author may not expect the field `part` to have its initial value. */
  readonly state: string;
  /** The name of the field of the context. */
  readonly part: string;
  /** The value that this field of the context has at the start. */
  readonly value: string | number | boolean | null;
}

/** Something that the author of a machine may want to change. */
export interface MachineFinding {
  /** The kind of problem, such as `throws`, `stuck` or `unreachable`. */
  readonly kind: MachineFindingKind;
  /** How serious the finding is. */
  readonly severity: 'error' | 'warning' | 'note';
  /**
   * The state that the finding is about, as the author wrote it: `form.editing`. Null if it is
   * about no single state.
   */
  readonly state: string | null;
  /**
   * The event types or transitions concerned, the name of an actor, or the name of the value that
   * keeps growing.
   */
  readonly names: readonly string[];
  /** The message of the error, or how large the value became. */
  readonly detail?: string;
  /** What threw the error: `guard isPaid`, or the file and line `cart.ts:41`. */
  readonly place?: string;
  /** Advice on how to make the machine explorable, or how to reach more of it. */
  readonly fix?: string;
  /** The JSON that `fix` tells the user to write to an events file. */
  readonly line?: MachineNotes;
  /**
   * If the check lacked a result for an actor: an example of that result, by the actor's name. A
   * repeated check can assume it.
   */
  readonly answers?: NonNullable<MachineNotes['actors']>;
  /**
   * For a state that was not reached: the nearest transitions toward it, which were never taken.
   */
  readonly transitions?: readonly string[];
  /** For a state that was not reached: the names of the guards on `transitions`. */
  readonly guards?: readonly string[];
  /** The events on a shortest path to the finding, if it matters how the machine gets there. */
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
  /**
   * A guard or an action throws an error, but perhaps only because of a payload that was generated.
   */
  | 'mayThrow'
  /** Nothing can change any more, but the state isn't final. */
  | 'stuck'
  /**
   * Nothing can change any more, but perhaps only because of an assumption of the check, which
   * `detail` names.
   */
  | 'mayBeStuck'
  /**
   * A machine that was stored and restored differs: a timer, the history or a part of the context
   * is lost.
   */
  | 'notRestored'
  /** A restored machine starts an actor again, such as a request that was sent already. */
  | 'startsAgain'
  /**
   * A transition into one region of a parallel state also moves another region back to its first
   * state.
   */
  | 'resets'
  /** An invoked actor has no `onError`. If it fails, the machine stops. */
  | 'unhandledFailure'
  | 'unreachable'
  /**
   * The state was not reached, but may be reachable: `detail` names the limit or the assumption
   * that may have hidden it.
   */
  | 'notReached'
  | 'neverTaken'
  /** The state is never left, although it isn't final. It still handles events. */
  | 'neverLeft'
  /** A field of the context was still growing where the check stopped. */
  | 'grows'
  /** The state has no transition for some events. */
  | 'ignores'
  /** Parts of the machine's file could not be loaded: `names` have stubs, and `detail` says why. */
  | 'notLoaded'
  /**
   * The machine's types could not be read, so generated payloads may not fit them. `detail` says
   * why.
   */
  | 'untyped'
  /**
   * XState ignores something in the machine, such as a misspelled key: `detail` says what, unless
   * it is left over from XState 4.
   */
  | 'ignoredOption'
  /** An observation about the machine that may be a mistake or intended. `detail` describes it. */
  | 'hint';
