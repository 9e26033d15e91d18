/**
 * The types with which a spec says how its processes are drawn and how its steps are worded. They
 * change no verdict.
 */
import type { AnyStateMachine, EventFromLogic } from 'xstate';
import type { ParameterValues } from './parameters.ts';
import type {
  ChartOf,
  ParametersIn,
  ProcessId,
  RoleRecord,
  RolesFunction,
  RolesIn,
} from './role.ts';
import type { ProcessView, View } from './view.ts';

/**
 * How the processes of these roles look in pictures, by role.
 *
 * @example
 * const looks: LooksOf<typeof roles> = {
 *   participant: (participant) => ({
 *     shape: 'drum',
 *     fill: participant.matches('committed') ? 'check' : undefined,
 *   }),
 * };
 */
export type LooksOf<
  Roles extends RoleRecord | RolesFunction,
  Parameters extends ParameterValues = ParametersIn<Roles>,
> = {
  readonly [Name in keyof RolesIn<Roles>]?: (
    process: ProcessView<ChartOf<RolesIn<Roles>, Name>>,
    view: View<RolesIn<Roles>, Parameters>,
    run: RunSoFar<View<RolesIn<Roles>, Parameters>>,
  ) => ProcessLook;
};

/**
 * How a process looks in pictures. Leave out what doesn't apply. Without any field, it is a neutral
 * tile.
 */
export interface ProcessLook {
  /** Its name in pictures and captions: `bank A`. By default, its id. */
  readonly name?: string | undefined;
  /**
   * What the process is doing, in words that fit after "client1 is": `holding the lock`. By
   * default, the description or the key of its chart's state. An empty text shows nothing. A
   * crashed process is always `down`.
   */
  readonly state?: string | undefined;
  /**
   * The color of the process. If looks use numbers as colors, a message gets the color of its
   * `term`, `ballot`, `epoch` or `fence`.
   */
  readonly color?: LookColor | undefined;
  /**
   * Its kind: a `disc` for a server, a `tile` for a client, a `drum` for a store, a `sheet` for a
   * file.
   */
  readonly shape?: LookShape | undefined;
  /**
   * What kind of thing it is, where the shape doesn't say enough. The icons of `fill` also fill the
   * shape.
   */
  readonly icon?: LookIcon | undefined;
  /**
   * Marks the process as being in its most important state. The shape turns solid and gets this
   * icon: a crown for a leader, a padlock for a lock holder.
   */
  readonly fill?: LookFill | undefined;
  /** A small label beside the shape that says what the process's color stands for: `term 2`. */
  readonly badge?: string | { readonly text: string; readonly color: LookColor } | undefined;
  /** A bar that shows how much is left of something, such as a lease. */
  readonly bar?: LookBar | undefined;
  /** A log, a queue or votes; or several of these. */
  readonly cells?: LookCells | readonly LookCells[] | undefined;
  /** The data to show for the process, as one line of text or several. */
  readonly value?: string | LookValue | readonly (string | LookValue)[] | undefined;
  /**
   * Draws the process as a group of replicas with its `log` inside. A crash of the process is drawn
   * as a crash of the group's leader. `leader` numbers the successive leaders from 1, so that the
   * crown moves to another replica; it is 0 while there is no leader.
   */
  readonly group?: { readonly leader: number } | undefined;
  /**
   * Its logical clock: a vector, or a single number in a list. The lab then draws the run with the
   * clock of each event.
   */
  readonly clock?: readonly number[] | undefined;
  /** Lines to other processes. */
  readonly links?: readonly LookLink[] | undefined;
  /** Loops around groups of processes, such as the quorum of a ballot. */
  readonly loops?: readonly LookLoop[] | undefined;
  /**
   * Why the process refuses the message that it has just received: `1 < 2`. The lab shows the
   * message bouncing off.
   */
  readonly refusal?: string | undefined;
  /**
   * Why the process is in its state: `it got no reply in time`. A step that changes the reason
   * shows it in its caption.
   */
  readonly reason?: string | undefined;
  /** The damage that a bug has caused at this process: `client2's change is lost`. */
  readonly harm?: string | undefined;
  /**
   * An outside client of this process that the model doesn't have as a process: the types of the
   * stimuli that the client sends, and the last reply to it. The lab draws the client, and animates
   * a reply whenever `reply` changes.
   */
  readonly client?: { readonly requests: readonly string[]; readonly reply?: string | undefined };
  /**
   * Replacements in the lab's sentences and values, for names that only the run knows:
   * `{ 'entry 1 in term 2': 'entry b' }`. The JSON of a list or a record is replaced in printed and
   * drawn traces, too: `{ [JSON.stringify(clock)]: '[2,0]' }`.
   */
  readonly words?: Readonly<Record<string, string>> | undefined;
  /** Short for `cells` of the kind `votes`. */
  readonly dots?: { readonly filled: number; readonly of: number; readonly says: string };
  /** Short for `cells` of the kind `log`. */
  readonly log?: readonly {
    readonly text: string;
    readonly color: number;
    readonly isCommitted: boolean;
  }[];
}

/**
 * A hue. A number from 1 on stands for a term or a ballot, and 0 is neutral. The id of a process
 * stands for its hue: the number that it declares, or else its place in its role, so that `client1`
 * has the same hue in every protocol.
 */
export type LookColor = number | ProcessId;

/** The shapes of processes. */
export const lookShapes = ['disc', 'tile', 'drum', 'sheet'] as const;

/** One of {@link lookShapes}. */
export type LookShape = (typeof lookShapes)[number];

/** The icons that mark an important state of a process, such as a crown for a leader. */
export const lookFills = ['crown', 'padlock', 'check', 'cross'] as const;

/** One of {@link lookFills}. */
export type LookFill = (typeof lookFills)[number];

/** All icons: {@link lookFills}, and the icons for kinds of processes. */
export const lookIcons = [...lookFills, 'phone', 'ticket', 'printer'] as const;

/** One of {@link lookIcons}. */
export type LookIcon = (typeof lookIcons)[number];

/**
 * A bar in the picture of a process that shows what is left of a timer, or of an amount in the
 * context.
 */
export type LookBar = {
  /** What the bar measures: `lease`. */
  readonly label: string;
  /** The color of the bar. By default, the hue of the process. */
  readonly color?: LookColor | undefined;
  /** Bends the bar into a ring around the process. This suits a timeout. */
  readonly isRing?: boolean | undefined;
} & (
  | {
      /** The name of a timer of this process. The bar is only drawn while the timer runs. */
      readonly timer: string;
    }
  | { readonly left: number; readonly of: number; readonly unit: string }
);

/** A row of cells. */
export interface LookCells {
  /**
   * How the row is drawn. A `log` is aligned with the logs of other processes, the cells of a
   * `queue` have owners, and `votes` are small cells with a count.
   */
  readonly kind: 'log' | 'queue' | 'votes';
  /**
   * What the cells are, in the plural for votes: `keys` reads "2 of 3 keys". By default, the kind.
   */
  readonly label?: string | undefined;
  /** What the `note` of each log entry means, for the legend of a picture: `term`. */
  readonly noteLabel?: string | undefined;
  readonly items: readonly LookCell[];
}

/** An entry of a log, a place in a queue, or a vote. */
export interface LookCell {
  readonly text?: string | undefined;
  /** Small print after the text, such as the term of an entry. */
  readonly note?: string | undefined;
  /** The color of the cell. By default, the hue of its owner, or else of the process. */
  readonly color?: LookColor | undefined;
  /**
   * Draws the cell solid if true, and dashed otherwise. In a log, true means that this process
   * knows the entry to be committed.
   */
  readonly isSettled?: boolean | undefined;
  /**
   * The text of the entry that this one has overwritten. It is shown struck out, before the cell's
   * own text.
   */
  readonly replaces?: string | undefined;
  /** A line joins the cell to this process. It is dotted until the cell is settled. */
  readonly owner?: ProcessId | undefined;
  /** An arrow leads to the cell with this index in the same row. */
  readonly watches?: number | undefined;
}

/** A line of data. */
export interface LookValue {
  readonly text: string;
  /** The process that wrote the value. The line shows that process's color and name. */
  readonly by?: ProcessId | undefined;
  /** Small print at the end of the line, instead of the writer's name: `rev 3`. */
  readonly note?: string | undefined;
  /** The color of the line. By default, the hue of the writer, or else neutral. */
  readonly color?: LookColor | undefined;
  readonly icon?: LookIcon | undefined;
  /** Strikes the line out. */
  readonly isLost?: boolean | undefined;
}

/** A line from a process to another. */
export interface LookLink {
  readonly to: ProcessId;
  readonly label?: string | undefined;
  /** The color of the link. By default, the hue of the process. */
  readonly color?: LookColor | undefined;
  /** Draws the link dotted, for something that is pending or has expired. */
  readonly isDotted?: boolean | undefined;
  readonly isArrow?: boolean | undefined;
}

/** A loop around some processes. */
export interface LookLoop {
  readonly around: readonly ProcessId[];
  readonly label: string;
  /** The color of the loop. By default, the hue of the process. */
  readonly color?: LookColor | undefined;
  /** Draws the loop dotted, for a group that isn't a quorum yet. */
  readonly isDotted?: boolean | undefined;
}

/**
 * The run that has led to a state. A function in `looks` can use it to show data that the state no
 * longer has, such as an overwritten value.
 */
export interface RunSoFar<SeenView = View> {
  /** The last step; undefined in an initial state. */
  readonly last: PastStep<SeenView> | undefined;
  /** All steps, in order. */
  readonly steps: readonly PastStep<SeenView>[];
  /** The name of the mutation that the protocol runs with, if any. */
  readonly mutation?: string | undefined;
}

/** A step of a run, as the functions in `looks` receive it. */
export interface PastStep<SeenView = View> {
  /** The process that handles `event`; undefined for faults and ticks. */
  readonly process: ProcessId | undefined;
  /** The message (with `from`), the stimulus, or the name of the timer as `type`. */
  readonly event:
    | { readonly type: string; readonly from?: ProcessId; readonly [field: string]: unknown }
    | undefined;
  readonly before: SeenView;
  readonly after: SeenView;
}

/**
 * A resource that the processes share, such as the file that a lock protects. By default, it is
 * drawn as a sheet of paper.
 */
export interface SharedResource extends Pick<ProcessLook, 'shape' | 'icon' | 'value' | 'harm'> {
  /** Its name, or the id of the process that stores it. */
  readonly name: string;
  /** The processes that use it now. */
  readonly usedBy: readonly ProcessId[];
}

/** One cell in the table that sums up a state: see {@link Scene}. */
export interface SceneCell {
  readonly text: string;
  /** Whether the value is final or can still change. Leave it out if the question doesn't apply. */
  readonly is?: 'settled' | 'open';
}

/**
 * A table that sums up a state of the protocol, such as the logs of its servers or the ballots of
 * its acceptors.
 */
export interface Scene {
  readonly title: string;
  /** What `settled` and `open` mean here, such as `committed` and `not committed`. */
  readonly words: { readonly settled: string; readonly open: string };
  /** The column headings, without the one for the row names. */
  readonly columns: readonly string[];
  readonly rows: readonly { readonly name: string; readonly cells: readonly SceneCell[] }[];
}

/** The names of a chart's timers, which are the names of its delays. */
type TimerOf<Chart extends AnyStateMachine> = keyof NonNullable<
  Parameters<Chart['provide']>[0]['delays']
> &
  string;

/**
 * How the steps of these roles read, by role and by the name of a message, an event or a timer.
 * `session *` names all timers and messages whose names start like this, such as `session 1`.
 *
 * @example
 * const sentences: SentencesOf<typeof roles> = {
 *   coordinator: {
 *     begin: ({ process }) => `${process} is asked to commit`,
 *     voteTimeout: ({ process }) => `${process} doesn't get all votes in time`,
 *   },
 * };
 */
export type SentencesOf<Roles extends RoleRecord | RolesFunction> = {
  readonly [Name in keyof RolesIn<Roles>]?: {
    readonly [
      Type in
        | EventFromLogic<ChartOf<RolesIn<Roles>, Name>>['type']
        | TimerOf<ChartOf<RolesIn<Roles>, Name>>
    ]?: (step: {
      readonly process: ProcessId;
      /** The event that the step handles. If it is a message, it also has the sender as `from`. */
      readonly event: EventFromLogic<ChartOf<RolesIn<Roles>, Name>> & { readonly type: Type };
    }) => string;
  } & {
    readonly [timers: `${string}*`]: (step: {
      readonly process: ProcessId;
      readonly event: { readonly type: string; readonly from?: ProcessId };
    }) => string;
  };
};
