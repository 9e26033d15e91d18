import type { ParametersIn, RoleRecord, RolesFunction, RolesIn } from '../../protocol/role.ts';
import type { ProcessLook } from '../../protocol/looks.ts';
import type { View } from '../../protocol/view.ts';

/** The learner's progress, as a goal sees it. */
export interface Moment<SeenView = View> {
  /** The current state. */
  readonly view: SeenView;
  /** The labels of the steps from the initial state on. */
  readonly steps: readonly string[];
  /** The names of the properties that are violated now. */
  readonly violated: readonly string[];
  /** The names of the properties that are violated now or were violated in an earlier state. */
  readonly wereViolated: readonly string[];
  /** Whether the current state occurred before, so that the steps since then can repeat forever. */
  readonly isAgain: boolean;
}

/** Whether the learner has reached the goal of a stage. */
export interface Goal<SeenView = View> {
  (moment: Moment<SeenView>): boolean;
  /**
   * The property that the learner must violate or, if it is a `reachable` property, make true.
   * Hints guide the learner toward that.
   */
  readonly property?: string;
}

/** A statement about the protocol in the text of a stage. Tests verify it with a check. */
export interface Claim {
  readonly property: string;
  readonly verdict: 'holds' | 'holds in bounds' | 'violated';
  /** The size of the lesson by default. */
  readonly size?: string;
  /** No mutation by default. */
  readonly mutation?: string;
  /** The length of the shortest counterexample or witness. */
  readonly steps?: number;
  /** The number of distinct states that the check finds. */
  readonly distinct?: number;
}

/** The fields of every stage. */
interface AnyStage {
  /**
   * The task or question, in a few sentences. The last one is the headline, and the others explain
   * it. In a story, the headline is the first one. Short sentences share a headline.
   */
  readonly say: string;
  /** Changes the size from this stage on and restarts the protocol. */
  readonly size?: string;
  /** Changes the parameters from this stage on and restarts the protocol. */
  readonly parameters?: LessonParameters;
  /** Changes the mutation from this stage on and restarts the protocol. `null` removes it. */
  readonly mutate?: string | null;
  /** Starts this stage where the lesson starts. */
  readonly afresh?: boolean;
  /** The labels of the steps before this stage, from the initial state on. */
  readonly start?: readonly string[];
  /**
   * The lesson learned, in a sentence or two. In a task, it has to be true of every run that
   * reaches the goal.
   */
  readonly because: string;
  /**
   * Labels of messages to keep in the picture, such as a slow one: `appendEntries* server1 → *`. By
   * default, the picture hides the messages that a story neither delivers nor loses, and those that
   * a task or question doesn't need.
   */
  readonly keeps?: readonly string[];
  /**
   * In a lesson with a `diagram`, the number of the step (from 1) that is selected until the
   * learner selects another. By default, the latest step. With 0, nothing is selected or shaded at
   * first. A question has no shading until it is answered.
   */
  readonly picks?: number;
  /**
   * Whether `because` describes harm or a stuck protocol, so that the lab doesn't show it in green.
   */
  readonly endsBadly?: boolean;
  /**
   * Replaces the `looks` of the lesson from this stage on, for example to show a badge once it has
   * been explained.
   */
  readonly looks?: Readonly<Record<string, LessonLook<View>>>;
  readonly claims?: readonly Claim[];
  /**
   * Two small pictures that appear beside the main one once the stage is solved: the harm, and its
   * repair.
   */
  readonly comparison?: StageComparison;
  /**
   * The panes of the lab to show from this stage on, in addition to earlier ones. The panes of a
   * `foresee` stage are shown only during that stage.
   */
  readonly panes?: readonly LessonPaneName[];
}

/** Two ways in which a run can end, each shown as a picture of its last state. */
export interface StageComparison {
  /** What the main picture shows, in a few words. */
  readonly title: string;
  /**
   * The property at stake. An ending is marked as harm if its run violates it, and as safe
   * otherwise.
   */
  readonly property: string;
  /** The ids of the processes to draw. Two fit best. */
  readonly shows: readonly string[];
  readonly endings: readonly [ComparedEnding, ComparedEnding];
}

/** How the model of a run differs from that of its stage. */
export type ModelChanges = Pick<AnyStage, 'size' | 'parameters' | 'mutate'>;

/**
 * A run of a {@link StageComparison}. Its size, parameters, mutation and looks are those of the
 * stage by default.
 */
export interface ComparedEnding extends ModelChanges, Pick<AnyStage, 'looks'> {
  /** What happens, in a few words. */
  readonly title: string;
  /** The result, in a few words. */
  readonly says: string;
  /** The labels of the steps, from the initial state on. `*` stands for any text. */
  readonly steps: readonly string[];
}

/** Parameters of the protocol that differ from those of the size, by name. */
export type LessonParameters = Readonly<Record<string, number | string | boolean>>;

/**
 * A pane of the lab that a lesson can ask for. The lesson itself and the timeline are always shown.
 */
export type LessonPaneName =
  | 'actions'
  | 'failures'
  | 'network'
  | 'scene'
  | 'charts'
  | 'source'
  | 'spacetime'
  | 'graph'
  | 'properties'
  | 'state'
  | 'model'
  | 'check';

/**
 * A stage in which the lab takes the steps and tells what happens. The learner continues after each
 * sentence.
 */
export interface TellStage<SeenView = View> extends AnyStage {
  readonly kind: 'tell';
  /**
   * The parts of the story that follow the opening text `say`. If there are none, the learner only
   * looks at the state in which the stage starts.
   */
  readonly parts: readonly StoryPart[];
  /**
   * A condition that is true at the end of the story, but not before its first part. Tests verify
   * this.
   */
  readonly goal: Goal<SeenView>;
}

/** One or a few steps of a story. */
export interface StoryPart {
  /** What happens, in a sentence. */
  readonly say: string;
  /**
   * The labels of the steps. At least one. `*` stands for any text:
   * `deliver vote* server2 → server1`.
   */
  readonly steps: readonly string[];
  /** Messages to keep in the picture during this part only, in addition to the stage's `keeps`. */
  readonly keeps?: readonly string[];
  /**
   * The step to select in the diagram during this part of the story, in place of the stage's
   * `picks`.
   */
  readonly picks?: number;
  /**
   * What a user, who is not part of the protocol, has asked of a process. The picture shows it
   * beside the process.
   */
  readonly request?: { readonly to: string; readonly text: string };
  /**
   * What a process then tells a user. The picture shows it leaving the process, in place of a
   * request.
   */
  readonly reply?: { readonly from: string; readonly text: string };
}

/** A stage in which the learner takes steps. */
export interface DoStage<SeenView = View> extends AnyStage {
  readonly kind: 'do';
  /**
   * - `reach` (the default): reach a state.
   * - `avoid`: reach a state without a violation.
   * - `break`: violate a property.
   * - `shorten`: do the same in fewer steps.
   * - `swap`: do the same in another order.
   */
  readonly aim?: 'reach' | 'avoid' | 'break' | 'shorten' | 'swap';
  /** The maximum number of steps from the initial state. */
  readonly stepsMax?: number;
  readonly goal: Goal<SeenView>;
  /** Replaces the `diagram` of the lesson during this task. */
  readonly diagram?: (view: SeenView, process: string) => EventLook;
  /**
   * An earlier `goal`. Homework stores the steps of a solution, so grading accepts those that reach
   * this one, too.
   */
  readonly formerGoal?: Goal<SeenView>;
  /** At least one. Each hint says more than the previous one. */
  readonly hints: readonly string[];
  /** The labels of the actions that reach the goal from the start of the stage. */
  readonly solution: readonly string[];
}

/** A stage with a question. */
export interface AskStage extends AnyStage {
  readonly kind: 'ask';
  /**
   * - `predict` (the default): predict what will happen.
   * - `judge`: say what is true of the displayed trace.
   * - `repair`: choose the rule that fixes the problem.
   */
  readonly aim?: 'predict' | 'judge' | 'repair';
  /** The number of steps of `start` before the cycle that repeats forever. */
  readonly cycleStart?: number;
  readonly choices: readonly string[];
  /** The index of the correct choice. */
  readonly answer: number;
  /**
   * Earlier wordings of the correct choice. Homework stores the text of an answer, so grading
   * accepts these, too.
   */
  readonly formerAnswers?: readonly string[];
  /** Counterexamples for wrong choices, by index. A learner who picks one sees what happens. */
  readonly refutations?: Readonly<Record<number, Refutation>>;
}

/**
 * A trace that shows why an answer is wrong. Its size, parameters and mutation are those of the
 * stage by default.
 */
export interface Refutation extends ModelChanges {
  /** The point of the trace, in a sentence or two. */
  readonly says: string;
  /**
   * A message that is in flight at the end, and that no step delivers because its receiver ignores
   * it: `requestVote* server2 → server3`. The picture shows the message bouncing off the receiver,
   * with the reason.
   */
  readonly ignored?: { readonly message: string; readonly reason: string };
  /** The labels of the steps, from the initial state on. */
  readonly steps: readonly string[];
}

/** A stage in which the learner predicts the chart state of a process and then sees it. */
export interface ForeseeStage extends AnyStage {
  readonly kind: 'foresee';
  readonly process: string;
  /** The labels of the steps that follow the learner's answer. */
  readonly then: readonly string[];
  /** The path of the state that the process is then in, such as `working.waiting`. */
  readonly answer: string;
}

/** A stage in which the learner divides members into two sets. */
export interface SetsStage extends AnyStage {
  readonly kind: 'sets';
  readonly members: readonly string[];
  /** The names of the two sets. */
  readonly names: readonly [string, string];
  readonly goal: (one: readonly string[], other: readonly string[]) => boolean;
  /** At least one. Each hint says more than the previous one. */
  readonly hints: readonly string[];
  /** Two sets that reach the goal. */
  readonly solution: readonly [readonly string[], readonly string[]];
}

/** A stage of a lesson. */
export type Stage<SeenView = View> =
  TellStage<SeenView> | DoStage<SeenView> | AskStage | ForeseeStage | SetsStage;

/** A lesson about a protocol: a series of tasks and questions with their solutions. */
export interface Lesson<SeenView = View> {
  readonly kind: 'lesson';
  /** The name in links: lower-case words joined by `-`. */
  readonly id: string;
  /** The position in the curriculum. Undefined for a story that can be watched at any time. */
  readonly number?: number | undefined;
  readonly title: string;
  /** The topic, in one sentence. */
  readonly about: string;
  /**
   * What the learner can do after the lesson: the rest of a sentence that begins with "You can
   * now".
   */
  readonly outcome?: string;
  /** The panes of the lab that the lesson needs at its start. All by default. */
  readonly panes?: readonly LessonPaneName[];
  /** The size of the protocol that the lesson uses. By default, the default parameters. */
  readonly size?: string | undefined;
  readonly parameters?: LessonParameters;
  /** The maximum number of partitions, for a protocol that declares none. */
  readonly partitions?: number;
  /** The labels of the steps before the lesson starts. */
  readonly start?: readonly string[];
  readonly stages: readonly Stage<SeenView>[];
  /**
   * How processes look in the picture, by their ids:
   * `{ process1: { name: 'phone 1', icon: 'phone' } }`.
   */
  readonly looks?: Readonly<Record<string, LessonLook<SeenView>>>;
  /**
   * Makes a space-time diagram the main picture of the lesson. It returns what to write at an
   * event, from the state after the event and the id of its process.
   */
  readonly diagram?: (view: SeenView, process: string) => EventLook;
  /**
   * Replacements in the sentences about steps: `{ 'has an internal event': 'changes its list' }`.
   */
  readonly words?: Readonly<Record<string, string>>;
  /** The lesson to continue with, as a link from `#` on. */
  readonly next?: { readonly title: string; readonly link: string };
}

/** What the space-time diagram of a lesson writes at an event. */
export interface EventLook {
  /** A vector clock, in the order of the processes, or a Lamport clock as a single number. */
  readonly clock: readonly number[];
  /** A word or two, such as `prints`. */
  readonly note?: string | undefined;
}

/**
 * How a process looks in a lesson. Each field replaces that of the protocol, and `undefined` hides
 * it.
 */
interface LessonLook<SeenView> extends Omit<ProcessLook, 'state'> {
  /** The line of text below the process's name, such as the items of a shopping list. */
  readonly state?: (view: SeenView) => string;
  /** The fields that depend on the state, such as the balance of a bank. */
  readonly look?: (view: SeenView) => ProcessLook;
}

/** Declares a lesson about the protocol with these roles: `lesson<typeof roles>({ … })`. */
export function lesson<Roles extends RoleRecord | RolesFunction>(
  declaration: Omit<Lesson<View<RolesIn<Roles>, ParametersIn<Roles>>>, 'kind'>,
): Lesson {
  // From here on, roles are looked up by name, so the lesson no longer needs their specific types.
  return { kind: 'lesson', ...declaration } as unknown as Lesson;
}

/** Whether an export of a module is a lesson. */
export function isLesson(value: unknown): value is Lesson {
  return (value as { kind?: unknown } | null | undefined)?.kind === 'lesson';
}

/** The title of a lesson with its number, if it has one: `3. A lock that breaks`. */
export function numberedTitle({ number, title }: Pick<Lesson, 'number' | 'title'>): string {
  return number === undefined ? title : `${number}. ${title}`;
}

/** The parts of a story. None for other stages. */
export function storyParts(stage: Stage | undefined): readonly StoryPart[] {
  return stage?.kind === 'tell' ? stage.parts : [];
}

/** The most characters that fit into one line of a headline. */
export const headlineMax = 62;

/**
 * Divides a text of a stage into a headline and its explanation. The headline has as many sentences
 * as fit into a line, and at least one: the first ones in a story, and the last ones in a task or
 * question.
 */
export function splitHeadline(
  text: string,
  kind: Stage['kind'],
): { headline: string; rest: string } {
  const sentences = text.split(/(?<=[.!?]) |(?<=[.!?]") (?=[A-Z])/);
  const split = (count: number) => {
    const at = kind === 'tell' ? count : -count;
    const head = sentences.slice(0, at).join(' ');
    const tail = sentences.slice(at).join(' ');
    return kind === 'tell' ? { headline: head, rest: tail } : { headline: tail, rest: head };
  };
  const splits = sentences.map((_, index) => split(index + 1));
  return splits.findLast(({ headline }) => headline.length <= headlineMax) ?? split(1);
}

/** A lesson, or an entry for it in a list, which has only the number of its stages. */
type Sortable = Pick<Lesson, 'number'> & { readonly stages: readonly Stage[] | number };

/**
 * Sorts lessons by their numbers. Lessons without a number come first: those about the correct
 * protocol, and then those about its mutations.
 */
export function compareLessons(one: Sortable, other: Sortable): number {
  const rankOf = ({ number, stages }: Sortable) =>
    number ?? (typeof stages !== 'number' && stages[0]?.mutate ? -1 : -2);
  return rankOf(one) - rankOf(other);
}

/**
 * The goal of reaching a state.
 *
 * @param name - The property that the state is about. Hints use it to guide the learner to that
 *   state.
 */
export function reaches<SeenView = View>(
  name: string,
  isThere: (view: SeenView) => boolean,
): Goal<SeenView> {
  return Object.assign(({ view }: Moment<SeenView>) => isThere(view), { property: name });
}

/** The goal of violating a property. */
export function violates(name: string): Goal<unknown> {
  return Object.assign(({ violated }: Moment<unknown>) => violated.includes(name), {
    property: name,
  });
}
