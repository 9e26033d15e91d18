import { startJob, startNow, stopWhen, type JobPool } from '../base/jobs.ts';
import { modelOf, type Model, type ModelChoices } from '../protocol/model.ts';
import type { Monitor } from '../protocol/monitor.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { Role } from '../protocol/role.ts';
import type { CheckJson } from '../report/formats/check-json.ts';
import { outlineWithCode, type ChartOutline } from '../engine/statechart/chart-outline.ts';
import { withPauses } from '../check/given-options.ts';
import type { Abilities } from '../check/plan.ts';
import type { PageCheck } from './doubts.ts';
import type { RecordedResults } from './recorded.ts';
import type { ExploredSteps } from '../check/coverage/explored-steps.ts';
import type { CoverageItem, CoverageKind } from '../searches/coverage-log.ts';
import {
  bugsAgainst,
  includesDeclaredModel,
  isVerifiedBy,
  likeliestFirst,
  type CatchingSizes,
} from './catching-sizes.ts';
import { withStateComments, type CommentedChart } from '../check/machine/state-comments.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import {
  answerTo,
  runTrial,
  sampleStatesMax,
  type CheckAnswer,
  type CheckTask,
} from './page-checks.ts';

/** A check that a page is based on. */
export interface Question {
  /** `size tiny`, `mutation send-before-log`; `defaults` for a protocol without sizes. */
  readonly name: string;
  readonly choices: Pick<ModelChoices, 'size' | 'mutation'>;
}

/** The steps explored in a size, as plain data without the model. */
export type CountedSteps = Omit<ExploredSteps, 'model'>;

/** The selected sizes and mutations. */
export interface Selection {
  /** The names of the sizes. Default: all. */
  readonly sizes?: readonly string[] | undefined;
  /** The names of the mutations. Default: all, or none if `sizes` is given. */
  readonly mutations?: readonly string[] | undefined;
}

/** The results of the checks for a page, in any order, as plain data that can be saved. */
export interface Found {
  /** The checks by name. Some are missing after an interruption. */
  readonly checks: ReadonlyMap<string, PageCheck>;
  /** The explored steps of the sizes, by the names of their checks. */
  readonly steps: ReadonlyMap<string, CountedSteps>;
  /**
   * The searches for mutations in the verified sizes, by names such as
   * `mutation no-log in size tiny`.
   */
  readonly trials?: ReadonlyMap<string, TrialOutcome>;
  /** The recorded results that have replaced searches. @hidden */
  readonly recorded?: RecordedResults | undefined;
}

/**
 * A job for a worker: a check, the search for a mutation in a size, or the drawing of the pages.
 * @internal
 */
export type ProtocolTask = Pick<StudyOptions, 'recorded'> &
  (
    | CheckTask
    | { readonly kind: 'trial'; readonly question: Question }
    | {
        readonly kind: 'pages';
        readonly found: Found;
        readonly selection: Selection | undefined;
        readonly written: Study['written'];
        readonly prose: string | undefined;
      }
  );

/** How the search for a mutation in a size has ended. */
export type TrialOutcome = 'caught' | 'not caught' | 'out of memory';

/** The results for a protocol, in page order. */
export interface Study {
  /** The checks of the unmodified protocol: one for each size, in declaration order. */
  readonly sizes: readonly PageCheck[];
  /** The explored steps of these checks, in the same order. */
  readonly steps: readonly ExploredSteps[];
  /** The check of each mutation. */
  readonly mutations: readonly CheckJson[];
  /**
   * For each of these mutations, one of the sizes that catches it. `defaults` stands for a protocol
   * without sizes.
   */
  readonly caughtIn?: CatchingSizes;
  /** The recorded results of a bundled protocol. @hidden */
  readonly recorded?: RecordedResults | undefined;
  /** The charts as the source files have them, for the comments on their states. @internal */
  readonly written?: readonly CommentedChart[] | undefined;
  /** The names of the omitted sizes and mutations. */
  readonly leftOut: { readonly sizes: readonly string[]; readonly mutations: readonly string[] };
  /** Whether it was interrupted before every check was done. */
  readonly isPartial: boolean;
}

/** The options of a study. */
export interface StudyOptions extends Pick<
  AsyncCheckOptions,
  'signal' | 'isPauseDue' | 'pause' | 'bytesMax' | 'isShortOfMemory'
> {
  /** The name of the protocol in the commands on the page. */
  readonly spec: string;
  /** The maximum number of states for the check of a size. */
  readonly statesMax: number;
  /**
   * The maximum number of states for the check of a mutation, which only has to find a
   * counterexample.
   */
  readonly mutationStatesMax: number;
  /**
   * With `auto`, a model that exceeds these limits on states is checked for a few more seconds by
   * several interleaved searches.
   */
  readonly search?: 'auto' | undefined;
  /** Watches the variables outside the charts while the sizes are checked. @internal */
  readonly variables?: Abilities['variables'];
  /** The results of earlier runs. */
  readonly known?: Found;
  /**
   * The valid recorded results of a bundled protocol. The study doesn't search for them again.
   * @internal
   */
  readonly recorded?: RecordedResults | undefined;
  /** The sizes and mutations to check. Default: all. */
  readonly selection?: Selection | undefined;
  /** Runs the checks side by side. Its workers call `performDocsTask`. @internal */
  readonly pool?: JobPool<ProtocolTask> | undefined;
  /**
   * The number of states that each check had in the previous run, by name. The largest checks start
   * first. @internal
   */
  readonly lengths?: ReadonlyMap<string, number> | undefined;
  /** Called before each check, and during it. */
  readonly onProgress?: (question: Question, distinct: number) => void;
}

/**
 * Lists the checks that a page needs, in order.
 *
 * @throws FaultlineError `FL103` for an unknown size, `FL105` for an unknown mutation.
 */
export function questionsOf(protocol: Protocol, selection: Selection = {}): readonly Question[] {
  const { sizes, mutations } = protocol;
  for (const size of selection.sizes ?? []) modelOf(protocol, { size });
  for (const mutation of selection.mutations ?? []) modelOf(protocol, { mutation });
  const isAsked = (name: string, asked: readonly string[] | undefined) =>
    asked === undefined || asked.includes(name);
  const names = Object.keys(sizes);
  const broken = selection.mutations ?? (selection.sizes && []);
  return [
    ...(names.length === 0 ? [{ name: 'defaults', choices: {} }] : []),
    ...names
      .filter((size) => isAsked(size, selection.sizes))
      .map((size) => ({ name: `size ${size}`, choices: { size } })),
    ...Object.keys(mutations)
      .filter((mutation) => isAsked(mutation, broken))
      .map((mutation) => ({ name: `mutation ${mutation}`, choices: { mutation } })),
  ];
}

/**
 * Runs every check that a page needs and that isn't cached.
 *
 * @throws SpecError for an error in a chart or a property.
 */
export async function study(protocol: Protocol, given: StudyOptions): Promise<Required<Found>> {
  let isOver = false;
  // Stop the remaining jobs in the pool once one of them has thrown an error.
  const options = {
    ...withPauses(given),
    signal: given.signal && stopWhen(() => isOver, given.signal),
  };
  try {
    const { checks, steps } = await checkAll(protocol, options);
    const trials = await tryMutations(protocol, [...checks.values()], options);
    return { checks, steps, trials, recorded: options.recorded };
  } finally {
    isOver = true;
  }
}

async function checkAll(protocol: Protocol, options: StudyOptions) {
  const { known, selection } = options;
  const questions = questionsOf(protocol, selection);
  const started = questions.map((question, index) => {
    const check = known?.checks.get(question.name);
    if (check !== undefined)
      return { question, cached: { check, steps: known?.steps.get(question.name) } };
    const kind = isSampled(protocol, question, questions.slice(0, index), options)
      ? 'sample'
      : 'check';
    return { question, pending: startCheck(protocol, { kind, question }, options) };
  });
  const checks = new Map<string, PageCheck>();
  const steps = new Map<string, CountedSteps>();
  for (const { question, cached, pending } of started) {
    let answer: CheckAnswer | undefined = cached ?? (await pending());
    if (answer !== undefined && !isEnough(answer, [...checks.values()]))
      answer = await startCheck(protocol, { kind: 'check', question }, options)();
    // This check was interrupted. Keep collecting, because later checks may have finished in other
    // workers or be cached.
    if (answer === undefined) continue;
    checks.set(question.name, answer.check);
    if (answer.steps !== undefined) steps.set(question.name, answer.steps);
  }
  return { checks, steps };
}

/**
 * Starts a check as a job, with an estimate of its length. A size takes longer the more states it
 * has, and a mutation usually ends early.
 */
function startCheck(protocol: Protocol, task: CheckTask, options: StudyOptions) {
  const { pool, signal, recorded, statesMax, lengths } = options;
  const { name, choices } = task.question;
  const states = lengths?.get(name) ?? recorded?.sizes[choices.size ?? '']?.distinct;
  const guess = choices.mutation === undefined ? statesMax : 0;
  const length =
    task.kind === 'sample'
      ? 0
      : Math.min(states ?? guess, choices.mutation === undefined ? statesMax : Infinity);
  const here = () => answerTo(protocol, task, options);
  return startJob(pool, { name, task: { ...task, recorded }, here, length, stop: signal });
}

/**
 * Whether to search only the first states of a size, because it is too large for the page and its
 * verdicts are recorded. The sample supplies what the recorded result lacks: traces, messages and
 * coverage. The first size is never sampled, because the pictures show its counts. Nor is a size
 * with an option or a fault that no earlier size has.
 */
function isSampled(
  protocol: Protocol,
  { choices: { size = '' } }: Question,
  earlier: readonly Question[],
  { recorded, statesMax }: StudyOptions,
): boolean {
  const isTooLarge = (recorded?.sizes[size]?.distinct ?? 0) > statesMax;
  if (
    !recorded?.verdicts?.[size] ||
    !isTooLarge ||
    earlier.length === 0 ||
    statesMax <= sampleStatesMax
  )
    return false;
  const tried = earlier.flatMap(({ choices }) => featuresOf(protocol, choices.size ?? ''));
  return featuresOf(protocol, size).every((feature) => tried.includes(feature));
}

/**
 * Whether a sample can replace the whole check. It can't if it contradicts the recorded result, or
 * if no check so far has a trace that the record promises.
 */
function isEnough({ sample }: CheckAnswer, earlier: readonly CheckJson[]): boolean {
  if (sample === undefined) return true;
  const shown = earlier.flatMap(({ properties }) => properties);
  return (
    !sample.isContradicted &&
    sample.lacksTraces.every((name) => shown.some((one) => one.name === name && one.trace))
  );
}

/**
 * Searches for each mutation in the sizes that have verified its property, until one of them
 * catches it.
 */
async function tryMutations(
  protocol: Protocol,
  checks: readonly CheckJson[],
  options: StudyOptions,
) {
  const { recorded, selection, pool, known, signal } = options;
  const groups = [
    ...trialQuestions(protocol, checks, recorded).map(([, questions]) => questions),
    ...sampleQuestions(protocol, checks, recorded, selection),
  ];
  const tryGroup = async (questions: readonly Question[]) => {
    const outcomes: (readonly [string, TrialOutcome])[] = [];
    for (const question of questions) {
      const { name } = question;
      const task = { kind: 'trial', question, recorded } as const;
      const here = () => runTrial(protocol, question, options);
      const trial =
        known?.trials?.get(name) ?? (await startJob(pool, { name, task, here, stop: signal })());
      if (trial !== undefined) outcomes.push([name, trial]);
      if (trial === undefined || trial === 'caught') break;
    }
    return outcomes;
  };
  const started = groups.map((questions) => {
    const work = () => tryGroup(questions);
    return pool === undefined ? work : startNow(work);
  });
  const trials = new Map<string, TrialOutcome>();
  for (const outcomes of started)
    for (const [name, trial] of await outcomes()) trials.set(name, trial);
  return trials;
}

/**
 * For each mutation among the checks, the sizes to try, in order. A recorded mutation needs none.
 */
function trialQuestions(
  protocol: Protocol,
  checks: readonly CheckJson[],
  recorded: Found['recorded'],
) {
  const sizes = checks.filter(({ mutation }) => mutation === null);
  const mutations = checks.flatMap(({ mutation }) => mutation ?? []);
  return mutations.map((mutation) => {
    if (Object.hasOwn(recorded?.caughtIn ?? {}, mutation)) return [mutation, []] as const;
    const { violates } = protocol.mutations[mutation]!;
    const verified = sizes.filter((check) => isVerifiedBy(check, violates));
    const questions = likeliestFirst(protocol, mutation, verified).map(({ size }) =>
      trialQuestion(mutation, size),
    );
    return [mutation, questions] as const;
  });
}

/**
 * For each property, the mutations to try in the selected sizes, to show that those sizes are large
 * enough to catch a bug. One caught mutation is enough. Mutations that declare a larger model come
 * last.
 */
function sampleQuestions(
  protocol: Protocol,
  checks: readonly CheckJson[],
  recorded: Found['recorded'],
  { sizes, mutations }: Selection = {},
): readonly (readonly Question[])[] {
  if (sizes === undefined || mutations?.length === 0 || recorded !== undefined) return [];
  return Object.keys(protocol.properties).map((name) =>
    checks
      .filter((check) => check.mutation === null && isVerifiedBy(check, name))
      .flatMap(({ size }) => {
        const model = modelOf(protocol, { size: size ?? undefined });
        const rankOf = (bug: string) => Number(!includesDeclaredModel(model, bug));
        return bugsAgainst(protocol, name)
          .filter((bug) => mutations?.includes(bug) !== true)
          .toSorted((one, other) => rankOf(one) - rankOf(other))
          .slice(0, sampledMutationsMax)
          .map((bug) => trialQuestion(bug, size));
      }),
  );
}

/**
 * The maximum number of mutations to try for one property. A trial that catches nothing costs as
 * much as the check of its size.
 */
const sampledMutationsMax = 3;

function trialQuestion(mutation: string, size: string | null): Question {
  const name = `mutation ${mutation} in size ${size ?? 'defaults'}`;
  return { name, choices: { size: size ?? undefined, mutation } };
}

/** The size that has caught each mutation. A mutation whose trials aren't finished is left out. */
function catchingSizes(
  protocol: Protocol,
  checks: readonly CheckJson[],
  trials: Found['trials'],
  recorded: Found['recorded'],
): CatchingSizes {
  const sizes = new Map<string, string | null>();
  for (const [mutation, questions] of trialQuestions(protocol, checks, recorded)) {
    const caught = questions.find(({ name }) => trials?.get(name) === 'caught');
    if (caught !== undefined) sizes.set(mutation, caught.choices.size ?? 'defaults');
    else if (questions.every(({ name }) => trials?.has(name))) sizes.set(mutation, null);
  }
  return Object.fromEntries(sizes);
}

/**
 * The parameters of a size, as texts to compare. A number is reduced to zero or nonzero, because a
 * second crash rarely takes new transitions.
 */
function featuresOf({ parameters, sizes }: Protocol, size: string): readonly string[] {
  return Object.entries(parameters).map(([name, parameter]) => {
    const value = sizes[size]?.[name] ?? parameter.default;
    return JSON.stringify([name, typeof value === 'number' ? value > 0 : value]);
  });
}

/** The checks of a study, in page order. */
export function inOrder(
  protocol: Protocol,
  { checks: found, steps, trials, recorded }: Found,
  selection?: Selection,
): Study {
  const questions = questionsOf(protocol, selection);
  const checks = (isOfMutation: boolean) =>
    questions
      .filter(({ choices }) => (choices.mutation !== undefined) === isOfMutation)
      .flatMap(({ name }) => found.get(name) ?? []);
  const asked = new Set(questions.map(({ name }) => name));
  const notAsked = (kind: 'size' | 'mutation', names: object) =>
    Object.keys(names).filter((name) => !asked.has(`${kind} ${name}`));
  const sizes = checks(false);
  const mutations = checks(true);
  const caughtIn = catchingSizes(protocol, [...sizes, ...mutations], trials, recorded);
  const isCaught = ({ name }: Question) => trials?.get(name) === 'caught';
  const samples = sampleQuestions(protocol, sizes, recorded, selection);
  // Sort the trials that caught their mutation last, because a later entry overrides an earlier
  // one.
  const sampled = samples
    .flat()
    .filter(({ name }) => trials?.has(name))
    .toSorted((one, other) => Number(isCaught(one)) - Number(isCaught(other)))
    .map(
      (one) =>
        [one.choices.mutation!, isCaught(one) ? (one.choices.size ?? 'defaults') : null] as const,
    );
  const lacksTrials =
    trials !== undefined &&
    (Object.keys(caughtIn).length < mutations.length ||
      samples.some(
        (group) => !group.some(isCaught) && group.some(({ name }) => !trials.has(name)),
      ));
  return {
    sizes,
    mutations,
    caughtIn: { ...Object.fromEntries(sampled), ...caughtIn },
    recorded,
    steps: questions.flatMap(({ name, choices }) => {
      const counted = steps.get(name);
      return counted === undefined ? [] : [{ ...counted, model: modelOf(protocol, choices) }];
    }),
    leftOut: {
      sizes: notAsked('size', protocol.sizes),
      mutations: notAsked('mutation', protocol.mutations),
    },
    isPartial: lacksTrials || questions.some(({ name }) => !found.has(name)),
  };
}

/**
 * Names the checks that were cut off, may be vacuous, or didn't come out as the spec expects. No
 * sentences if there are none.
 */
export function gapTexts(checks: readonly CheckJson[]): readonly string[] {
  const listed = (title: string, isWanted: (check: CheckJson) => boolean) => {
    const names = checks
      .filter(isWanted)
      .map(({ size, mutation }) => mutation ?? size ?? 'defaults');
    return names.length === 0 ? [] : [`${title}: ${names.join(', ')}.`];
  };
  const isOpen = ({ verdict, ending }: CheckJson) =>
    verdict === 'unknown' || (verdict !== 'violated' && ending !== 'complete');
  return [
    ...listed('Violated', (one) => one.mutation === null && one.verdict === 'violated'),
    ...listed('Not decided', isOpen),
    ...listed(
      'Not caught',
      (one) => one.mutation !== null && one.verdict !== 'violated' && !isOpen(one),
    ),
    ...listed(
      'May be vacuous',
      (one) => one.mutation === null && one.doubts?.some(({ kind }) => kind === 'vacuous') === true,
    ),
  ];
}

/** A role or a monitor with its chart, and the results of the sizes that use this chart. */
export interface Charted<Part> {
  readonly name: string;
  /** The name, followed by a size if an earlier size has a different chart of that name. */
  readonly id: string;
  /** The file name of its picture, because a monitor may have the name of a role. */
  readonly picture: string;
  readonly part: Part;
  readonly outline: ChartOutline;
  /** The sizes that use this chart. */
  readonly within: Pick<Study, 'sizes' | 'steps'>;
}

/** The roles of all sizes, with each of their charts. */
export function rolesOf(study: Study): readonly Charted<Role>[] {
  return charted(study, 'chart', ({ protocol, parameters }) => protocol.rolesFor(parameters));
}

/** The monitors of all sizes. */
export function monitorsOf(study: Study): readonly Charted<Monitor>[] {
  return charted(study, 'monitor', ({ protocol, parameters }) => protocol.monitorsFor(parameters));
}

function charted<Part extends Pick<Role, 'chart'>>(
  { sizes, steps, written }: Study,
  kind: 'chart' | 'monitor',
  partsOf: (model: Model) => Readonly<Record<string, Part>>,
): readonly Charted<Part>[] {
  // Grouped by the name of the role or monitor, and then by its chart, which can differ between
  // sizes.
  const found = new Map<string, Map<string, Charted<Part>>>();
  for (const [index, check] of sizes.entries()) {
    const counted = steps.slice(index, index + 1);
    for (const [name, part] of counted.flatMap(({ model }) => Object.entries(partsOf(model)))) {
      const same = found.get(name) ?? new Map<string, Charted<Part>>();
      found.set(name, same);
      const outline = withStateComments(outlineWithCode(part.chart), written);
      const key = JSON.stringify(outline);
      const id = same.size === 0 ? name : `${name}.${check.size}`;
      const fresh = { name, id, picture: fileName(`${kind}-${id}`), part, outline };
      const before = same.get(key) ?? { ...fresh, within: { sizes: [], steps: [] } };
      const within = {
        sizes: [...before.within.sizes, check],
        steps: [...before.within.steps, ...counted],
      };
      same.set(key, { ...before, within });
    }
  }
  return [...found.values()].flatMap((same) => [...same.values()]);
}

/** Whether any size exercised a part. Undefined if no check covers it. */
export function exercisedIn(
  study: Pick<Study, 'sizes' | 'steps'>,
  role: string | null,
): (kind: CoverageKind, name: string) => boolean | undefined {
  const items = allItems(study).filter((item) => item.role === role);
  return (kind, name) => items.find((item) => item.kind === kind && item.name === name)?.exercised;
}

/** The parts that can be exercised, and whether some size does so. */
export function allItems({
  sizes,
  steps,
}: Pick<Study, 'sizes' | 'steps'>): readonly CoverageItem[] {
  const found = new Map<string, CoverageItem>();
  const keyOf = ({ kind, role, name }: Pick<CoverageItem, 'kind' | 'role' | 'name'>) =>
    JSON.stringify([kind, role, name]);
  for (const item of sizes.flatMap(({ coverage }) => coverage?.items ?? [])) {
    const before = found.get(keyOf(item));
    found.set(keyOf(item), before === undefined ? item : together(before, item));
  }
  // A stimulus in one size can be a message in another.
  const stimuli = stimuliOf(steps);
  const isStimulus = ({ kind, role, name, exercised }: CoverageItem) =>
    kind === 'message' &&
    !exercised &&
    (stimuli.has(JSON.stringify([role, name])) ||
      found.has(JSON.stringify(['stimulus', role, name])));
  return [...found.values()].filter((item) => !isStimulus(item));
}

/** The stimuli of the roles in any size of the protocol, checked or not. */
function stimuliOf([first]: Study['steps']): ReadonlySet<string> {
  if (first === undefined) return new Set();
  const { protocol } = first.model;
  const models = Object.keys(protocol.sizes).map((size) => modelOf(protocol, { size }));
  const processes = [first.model, ...models].flatMap((model) => model.processes);
  return new Set(
    processes.flatMap(({ role, stimuli }) =>
      stimuli.map(({ type }) => JSON.stringify([role, type])),
    ),
  );
}

function together(one: CoverageItem, other: CoverageItem): CoverageItem {
  const states = [...new Set([...(one.states ?? []), ...(other.states ?? [])])].sort();
  const handled = [one, other].flatMap((item) =>
    (item.states ?? []).filter((state) => item.ignoredIn?.includes(state) !== true),
  );
  return {
    ...one,
    exercised: one.exercised || other.exercised,
    ...(one.states !== undefined && { states }),
    ...(one.ignoredIn !== undefined && {
      ignoredIn: states.filter((state) => !handled.includes(state)),
    }),
  };
}

/** A name as part of a file name that every file system and address takes. */
export function fileName(name: string): string {
  return name.replace(/[^\w.-]+/g, '-');
}
