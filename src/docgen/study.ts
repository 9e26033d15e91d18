import { FaultlineError } from '../base/errors.ts';
import { modelOf, type Model, type ModelChoices } from '../protocol/model.ts';
import type { Monitor, Protocol } from '../protocol/protocol.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Role } from '../protocol/role.ts';
import { formatCheck, type CheckJson } from '../report/formats/check-json.ts';
import { outlineWithCode, type ChartOutline } from '../engine/statechart/chart-outline.ts';
import { runSchedule } from '../check/schedule/schedule.ts';
import { allAttempts } from '../check/schedule/zones.ts';
import { explainCheck } from '../check/explain.ts';
import { heapTest } from '../check/memory.ts';
import { withPauses } from '../check/given-options.ts';
import { runCheck, type Abilities } from '../check/plan.ts';
import type { SearchRun } from '../engine/verdict/search-run.ts';
import { withProbedClocks } from '../engine/system/time/clock-probe.ts';
import { searchedRun } from '../traces/simulation/state-graph.ts';
import { withQualified, type PageCheck } from './doubts.ts';
import { contradicts, verdictsIn, type RecordedResults } from './recorded.ts';
import { exploredStepsOf, type ExploredSteps } from '../check/coverage/explored-steps.ts';
import type { CoverageItem, CoverageKind } from '../searches/coverage.ts';
import {
  asking,
  bugsAgainst,
  includesDeclaredModel,
  isVerifiedBy,
  likeliestFirst,
  mutatedSize,
  type CatchingSizes,
} from './catching-sizes.ts';
import { withStateComments, type CommentedChart } from '../check/machine/state-comments.ts';
import { partKey } from '../searches/coverage.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { CheckResult, Search } from '../check/result.ts';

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

/** The results in any order, as plain data that can be saved. */
export interface Found {
  /** The checks by name. Some are missing after an interruption. */
  readonly checks: ReadonlyMap<string, PageCheck>;
  /** The explored steps of the sizes, by the same names. */
  readonly steps: ReadonlyMap<string, CountedSteps>;
  /** The searches for mutations in the verified sizes, by names such as `mutation no-log in size tiny`. */
  readonly trials?: ReadonlyMap<string, TrialOutcome>;
  /** The recorded results that have replaced searches. @internal */
  readonly recorded?: RecordedResults | undefined;
}

/** How the search for a mutation in a size has ended. */
export type TrialOutcome = 'caught' | 'not caught' | 'out of memory';

/** The results for a protocol, in page order. */
export interface Study {
  /** The checks of the unmodified protocol: one for each size, in declaration order. */
  readonly sizes: readonly PageCheck[];
  /** The explored steps of these checks, in the same order. */
  readonly steps: readonly ExploredSteps[];
  /** One for each mutation. */
  readonly mutations: readonly CheckJson[];
  /** For each of these mutations, one of the sizes that catches it. `defaults` stands for a protocol without sizes. */
  readonly caughtIn?: CatchingSizes;
  /** The recorded results of a bundled protocol. @internal */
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
  /** The same for a mutation, whose check only has to find a counterexample. */
  readonly mutationStatesMax: number;
  /** With `auto`, searches take turns for some seconds on each protocol that has more states than these limits. */
  readonly search?: 'auto' | undefined;
  /** Watches the variables outside the charts while the sizes are checked. @internal */
  readonly variables?: Abilities['variables'];
  /** The results of earlier runs. */
  readonly known?: Found;
  /** The valid recorded results of a bundled protocol. The study doesn't search for them again. @internal */
  readonly recorded?: RecordedResults | undefined;
  readonly selection?: Selection | undefined;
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
export function study(
  protocol: Protocol,
  options: Omit<StudyOptions, 'variables' | 'recorded'>,
): Promise<Required<Found>>;
/** Also takes the internal options. An editor offers only those of the first signature. @internal */
export function study(protocol: Protocol, options: StudyOptions): Promise<Required<Found>>;
export async function study(protocol: Protocol, given: StudyOptions): Promise<Required<Found>> {
  const options = withPauses(given);
  const { spec, known, selection, onProgress, signal, recorded } = options;
  const checks = new Map<string, PageCheck>();
  const steps = new Map<string, CountedSteps>();
  for (const question of questionsOf(protocol, selection)) {
    const { name, choices } = question;
    const before = { check: known?.checks.get(name), steps: known?.steps.get(name) };
    if (before.check !== undefined) {
      checks.set(name, before.check);
      if (before.steps !== undefined) steps.set(name, before.steps);
      continue;
    }
    if (signal?.aborted === true) break;
    onProgress?.(question, 0);
    const { plain, further, run } =
      (await sampleSize(protocol, question, [...checks.values()], options)) ??
      (await answer(protocol, question, options));
    if ((further ?? plain).ending === 'interrupted') break;
    const check = jsonOfBoth(plain, further, spec);
    checks.set(name, check);
    if (choices.mutation === undefined)
      steps.set(
        name,
        withoutLateParts(countedSteps(run ?? sampleInTicks(plain, options), plain), check),
      );
  }
  return {
    checks,
    steps,
    trials: await tryMutations(protocol, [...checks.values()], options),
    recorded,
  };
}

/** Searches for each mutation in the sizes that have verified its property, until one of them catches it. */
async function tryMutations(
  protocol: Protocol,
  checks: readonly CheckJson[],
  options: StudyOptions,
) {
  const trials = new Map<string, TrialOutcome>();
  const { recorded, selection } = options;
  const groups = [
    ...trialQuestions(protocol, checks, recorded).map(([, questions]) => questions),
    ...sampleQuestions(protocol, checks, recorded, selection),
  ];
  for (const questions of groups) {
    for (const question of questions) {
      const trial =
        options.known?.trials?.get(question.name) ?? (await runTrial(protocol, question, options));
      if (trial === undefined) return trials;
      trials.set(question.name, trial);
      if (trial === 'caught') break;
    }
  }
  return trials;
}

/** For each mutation among the checks, the sizes to try, in order. A recorded mutation needs none. */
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
 * For each property, the trials that can show that a size puts it to the test, if sizes were selected. One that catches its
 * mutation is enough. A mutation that declares a larger model comes last.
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

/** A trial that catches nothing costs as much as the check of its size. */
const sampledMutationsMax = 3;

function trialQuestion(mutation: string, size: string | null): Question {
  const name = `mutation ${mutation} in size ${size ?? 'defaults'}`;
  return { name, choices: { size: size ?? undefined, mutation } };
}

/** Searches for a mutation in one size. Undefined after an interruption. */
async function runTrial(
  protocol: Protocol,
  question: Question,
  options: StudyOptions,
): Promise<TrialOutcome | undefined> {
  if (options.signal?.aborted === true) return undefined;
  const { mutation = '', size } = question.choices;
  const model = mutatedSize(protocol, mutation, size);
  if (model === undefined) return 'not caught';
  // A bug can add states, even infinitely many, and each size may have to be tried.
  const statesMax = Math.min(options.mutationStatesMax, 4 * options.statesMax);
  try {
    const { plain, further } = await checkForPage(model, statesMax, question, options);
    const { ending, properties } = further ?? plain;
    if (ending === 'interrupted') return undefined;
    const result = properties.find(({ name }) => name === protocol.mutations[mutation]!.violates);
    if (result?.verdict === 'violated') return 'caught';
    return ending === 'bytesMax' ? 'out of memory' : 'not caught';
  } catch (error) {
    // The broken chart was written for the mutation's own parameters, and may fail with others.
    if (error instanceof FaultlineError) return 'not caught';
    throw error;
  }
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
 * Counts the steps of a check. This takes as long as the search, so a machine that was not explored completely has no
 * counts: they would say little about it.
 */
function countedSteps(
  run: SearchRun | undefined,
  { ending, distinctStates }: CheckResult,
): CountedSteps {
  if (run !== undefined && (run.model.protocol.machine === undefined || ending === 'complete')) {
    const { model: _model, ...counted } = exploredStepsOf(run);
    return counted;
  }
  return { complete: false, distinctStates, layers: [], parts: [], messages: [], contents: {} };
}

/** Leaves out the parts that only zones have reached, so that no picture calls them "never taken". */
function withoutLateParts(steps: CountedSteps, { zones, coverage }: PageCheck): CountedSteps {
  if (zones === undefined) return steps;
  const exercised = new Set(coverage?.items.filter((item) => item.exercised).map(partKey));
  return {
    ...steps,
    parts: steps.parts.filter((part) => part.count > 0 || !exercised.has(partKey(part))),
  };
}

/** The first states of a model that zones have decided, because pictures and tables need real data. */
function sampleInTicks(
  { model, zones }: CheckResult,
  { statesMax }: StudyOptions,
): SearchRun | undefined {
  try {
    return zones && searchedRun(withProbedClocks(model), Math.min(statesMax, tickSampleStatesMax));
  } catch (error) {
    // Ticks may not suit the model, for example because they don't divide a delay.
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

/** Enough for the fields of most messages. */
const tickSampleStatesMax = 4_000;
/** The number of states in the sample of a recorded size. */
const sampleStatesMax = 2_000;

/**
 * Searches only the first states of a recorded size that is too large for the page. The record has its verdicts, but no
 * traces, messages or coverage. The first size is never sampled, because the pictures show its counts.
 *
 * @returns Undefined if the size needs the usual search: it has an option, a fault or a trace that no earlier size has.
 */
async function sampleSize(
  protocol: Protocol,
  question: Question,
  earlier: readonly CheckJson[],
  options: StudyOptions,
) {
  const { recorded, statesMax } = options;
  const { size = '' } = question.choices;
  const verdicts = recorded?.verdicts?.[size];
  const isTooLarge = (recorded?.sizes[size]?.distinct ?? 0) > statesMax;
  if (!verdicts || !isTooLarge || earlier.length === 0 || statesMax <= sampleStatesMax)
    return undefined;
  const tried = earlier.flatMap((check) => featuresOf(protocol, check.size ?? ''));
  if (featuresOf(protocol, size).some((feature) => !tried.includes(feature))) return undefined;
  const model = modelOf(protocol, question.choices);
  const sample = await checkForPage(model, sampleStatesMax, question, {
    ...options,
    search: undefined,
  });
  if (sample.plain.ending === 'interrupted') return sample;
  const shown = [...earlier.flatMap(({ properties }) => properties), ...sample.plain.properties];
  const lacksTrace = verdictsIn(verdicts).some(({ name, verdict }) => {
    const hasTrace = showsWitness(protocol.properties[name]!.kind)
      ? verdict.startsWith('holds')
      : verdict === 'violated';
    return hasTrace && !shown.some((one) => one.name === name && one.trace);
  });
  return lacksTrace || contradicts(sample.plain, verdicts) ? undefined : sample;
}

/** The parameters of a size. Of a number, only whether it is zero counts: a second crash rarely takes new transitions. */
function featuresOf({ parameters, sizes }: Protocol, size: string): readonly string[] {
  return Object.entries(parameters).map(([name, parameter]) => {
    const value = sizes[size]?.[name] ?? parameter.default;
    return JSON.stringify([name, typeof value === 'number' ? value > 0 : value]);
  });
}

/** A mutation is checked only against the property that should catch it. */
function answer(protocol: Protocol, question: Question, options: StudyOptions) {
  const { choices } = question;
  const declared = protocol.mutations[choices.mutation ?? ''];
  const asked = declared === undefined ? protocol : asking(protocol, declared.violates);
  const statesMax = declared === undefined ? options.statesMax : options.mutationStatesMax;
  return checkForPage(modelOf(asked, choices), statesMax, question, options);
}

/** The work after which searches that take turns give up on a check for a page: about ten seconds. */
const workMax = 10_000_000;

/**
 * Runs the plan for the steps that a page counts. If that plain search doesn't finish, the plan runs again with all searches.
 * It explains neither result, because a page shows only some of them.
 *
 * @returns `further` only if those searches finish or find a first bug, and the plain search as `run`.
 */
async function checkForPage(
  model: Model,
  statesMax: number,
  question: Question,
  options: StudyOptions,
) {
  const { onProgress, signal, isPauseDue, pause, isShortOfMemory = heapTest(), bytesMax } = options;
  const keepGoing = model.mutation === undefined;
  const limits: AsyncCheckOptions = {
    signal,
    isPauseDue,
    pause,
    isShortOfMemory,
    bytesMax,
    keepGoing,
    agesFirst: true,
    onProgress: ({ distinct }) => onProgress?.(question, distinct),
  };
  const variables = keepGoing ? options.variables : undefined;
  const runs: (SearchRun | undefined)[] = [];
  const checkWith = (own: AsyncCheckOptions, work: number | undefined) => {
    const search: Search = async (searched) => {
      const outcome = await runSchedule(
        searched,
        { ...limits, ...own },
        { attempts: () => allAttempts, workMax: work },
      );
      runs.push(outcome.run);
      return outcome;
    };
    return runCheck(model, limits, { search, variables });
  };
  const plain = await checkWith({ statesMax }, 0);
  const [run] = runs;
  const isLimited = plain.ending === 'statesMax' || plain.ending === 'bytesMax';
  if (!isLimited || model.protocol.machine) return { plain, run };
  // Within the same limit, other searches would at best confirm the record.
  if (options.search !== 'auto' && isRecorded(plain, question, options)) return { plain, run };
  const further = await (options.search === 'auto'
    ? checkWith({ search: 'auto' }, workMax)
    : checkWith({ statesMax }, undefined));
  const isCut = further.ending === 'statesMax' || further.ending === 'bytesMax';
  const isFirstBug = further.verdict === 'violated' && plain.verdict !== 'violated';
  return isCut && !isFirstBug ? { plain, run } : { plain, further, run };
}

/** Whether a record has the verdicts that a check has left open. */
function isRecorded(
  check: CheckResult,
  { choices }: Question,
  { recorded }: StudyOptions,
): boolean {
  if (choices.mutation !== undefined)
    return Object.hasOwn(recorded?.caughtIn ?? {}, choices.mutation);
  const verdicts = recorded?.verdicts?.[choices.size ?? ''];
  return verdicts !== undefined && !contradicts(check, verdicts);
}

/** The better result as plain data. Its duration differs between runs, and no page shows it. */
function jsonOfBoth(plain: CheckResult, further: CheckResult | undefined, spec: string): PageCheck {
  const explained = explainCheck(further ?? plain, { traces: 'files', coverage: 'all' });
  const json = withQualified(formatCheck(explained, { spec, seconds: 0 }), explained);
  if (further === undefined) return json;
  // A search with symmetry has no coverage.
  const coverage = (json.coverage?.items.length ?? 0) > 0 ? json.coverage : plain.coverage;
  return { ...json, coverage, searches: json.searches ?? [] };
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
  const [sizes, mutations] = [checks(false), checks(true)];
  const caughtIn = catchingSizes(protocol, [...sizes, ...mutations], trials, recorded);
  const isCaught = ({ name }: Question) => trials?.get(name) === 'caught';
  const samples = sampleQuestions(protocol, sizes, recorded, selection);
  // Of a mutation's trials, the last one counts.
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

/** Names the checks that were cut off, may be vacuous, or didn't come out as the spec expects. No sentences if there are none. */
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
  // Sort by name, to group the charts of a role, then by picture.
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
