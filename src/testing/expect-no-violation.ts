import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { checkProperty } from './check-property.ts';
import { cannotWrite, requireKeys, type Keys } from '../errors.ts';
import type { Chooser, WalkFinding } from '../check/walk/random-walk.ts';
import { choiceKeys, modelOf, type Model, type ModelChoices } from '../protocol/model.ts';
import { hasTrait, showsWitness } from '../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../protocol/property.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { counted, plainPalette, shellWord } from '../report/text-layout.ts';
import { traceText } from '../report/text/trace-text.ts';
import { backUpJson, firstFreeName, makeFolders, replaceFile } from '../report/write-files.ts';
import { fullLabelOf, isFault, type Action } from '../engine/system/action.ts';
import type { System } from '../engine/system/system.ts';
import { isEarlierTrace, traceToJson } from '../traces/files/trace-file.ts';
import type { VisitedParts } from '../coverage/coverage-record.ts';
import { shortenTrace } from '../traces/simulation/shorten.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { declaredOf, endsSearch } from '../engine/verdict/verdict.ts';
import { requireLimits, WalkedModel } from '../check/walk/walk.ts';
import { testCoverage } from './coverage-file.ts';
import { testFolder } from './share-text.ts';
import { drawWait, hashText } from '../random.ts';
import { fileOf } from './shared-page.ts';

/** The maximum number of steps for which a run keeps one order of actions. */
const timesMax = 30;

/** The options for random runs, and for the trace of a violation. */
export interface RunsOptions extends ModelChoices {
  /** The number of runs. Default: 100. */
  readonly runs?: number | undefined;
  /** The maximum number of steps in a run. Default: 200. */
  readonly stepsMax?: number | undefined;
  /** The weight of a fault relative to other actions. Default: 1. Use 0 for no faults. */
  readonly faultWeight?: number | undefined;
  /** The seed, which reproduces the runs. Default: chosen by fast-check, different each time. */
  readonly seed?: number | undefined;
  /** The path of a failure reported by fast-check, to repeat only the shrunk run. Needs its seed. */
  readonly path?: string | undefined;
  /** The folder for the trace of a violation. Default: one for temporary files. */
  readonly save?: string | undefined;
  /** How `faultline replay` finds the protocol. Default: the file that declares it. */
  readonly spec?: string | undefined;
}

/** The error that fails a test if a run violates a property. */
export class ViolationError extends Error {
  override readonly name = 'ViolationError';
  /** The name of the property. */
  readonly property: string;
  /** The counterexample, without unnecessary steps. */
  readonly trace: Trace;
  /** The path of the trace file. */
  readonly file: string;

  constructor(message: string, shown: Pick<ViolationError, 'property' | 'trace' | 'file'>) {
    super(message);
    this.property = shown.property;
    this.trace = shown.trace;
    this.file = shown.file;
  }
}

/**
 * Runs a protocol at random if it is too large to check. fast-check chooses every step, and all properties are checked
 * along the way. A run that violates one is shrunk, and fails the test.
 *
 * Runs without a violation prove nothing. The test also fails if fast-check takes fewer runs than asked for, or if the runs
 * check nothing. It warns on the console about properties that no run could judge. fast-check must be installed.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - Size, parameters, mutation, faults; the number and length of the runs.
 * @throws ViolationError with the shortened trace, the command that replays it, and the seed of fast-check;
 * Error if too little was checked; FaultlineError and SpecError like `checkSync`.
 *
 * @example
 * it('holds for nine participants as far as runs can tell', async () => {
 *   await expectNoViolation(twoPhaseCommit, { parameters: { participants: 9, crashes: 3 } });
 * });
 */
export async function expectNoViolation(
  protocol: Protocol,
  { runs = 100, stepsMax = 200, faultWeight = 1, ...options }: RunsOptions = {},
): Promise<void> {
  requireKeys('What expectNoViolation is given', options, optionKeys);
  requireLimits('expectNoViolation', { runs, stepsMax, faultWeight }, 1);
  const fc = await needed('fast-check', () => import('fast-check'));
  const { seed, path, save, spec, ...choices } = options;
  const model = modelOf(protocol, choices);
  const coverage = testCoverage(model);
  const chosen = new ChosenRuns(model, { stepsMax, faultWeight }, coverage?.visited);
  const choice = fc.record({
    // No order is simpler than another, so shrinking only removes choices.
    order: fc.noShrink(fc.integer({ min: 0, max: 2 ** 31 - 1 })),
    times: fc.oneof(fc.constant(1), fc.integer({ min: 1, max: timesMax })),
  });
  const details = await checkProperty(
    fc,
    fc.property(
      fc.array(choice, { maxLength: stepsMax, size: 'max' }),
      (taken) => chosen.follow(taken) === undefined,
    ),
    { numRuns: runs, ...(seed !== undefined && { seed }), ...(path !== undefined && { path }) },
  );
  coverage?.save(spec);
  const { seed: usedSeed, counterexample, counterexamplePath, numRuns } = details;
  // Rethrow an error in a chart or a property with the trace that leads to it.
  const found = counterexample === null ? chosen.sideEffect : chosen.follow(counterexample[0]);
  if (found === undefined && counterexample !== null) {
    throw new Error(`fast-check found a run and lost it again.`);
  }
  if (found === undefined) {
    // A path selects a single run.
    requireChecked(chosen, { taken: numRuns, asked: path === undefined ? runs : 1 });
    return;
  }
  const again = `seed: ${usedSeed}${counterexamplePath === null ? '' : `, path: '${counterexamplePath}'`}`;
  throw reportViolation(
    model,
    { property: found.property, trace: chosen.traceTo(found) },
    { save, spec, numRuns: counterexample === null ? found.run : numRuns, again },
  );
}

const optionKeys: Keys<RunsOptions> = {
  ...choiceKeys,
  runs: true,
  stepsMax: true,
  faultWeight: true,
  seed: true,
  path: true,
  save: true,
  spec: true,
};

/** Fails if runs without a violation have checked too little, and warns about what they have left out. */
function requireChecked(
  chosen: ChosenRuns,
  runs: { readonly taken: number; readonly asked: number },
): void {
  const { protocol, properties } = chosen.model;
  const unknown = `It is not known whether runs of "${protocol.id}" violate a property`;
  if (runs.taken < runs.asked) {
    throw new Error(
      `${unknown}: fast-check stopped after ${runs.taken} of ${counted(runs.asked, 'run')}.\n  Fix: raise the time limit that is configured for fast-check, or lower "runs".`,
    );
  }
  const goals = Object.keys(properties).filter((name) =>
    hasTrait(properties[name], 'needsGoalSearch'),
  );
  if (goals.length > 0) {
    console.warn(`In "${protocol.id}", no run can judge ${goals.join(', ')}: use expectHolds.`);
  }
  const asked = Object.entries(properties).filter(
    ([name, { kind }]) => !showsWitness(kind) && !goals.includes(name),
  );
  if (asked.length === 0) {
    console.warn(`"${protocol.id}" has no property that a run can violate.`);
    return;
  }
  if (chosen.steps === 0) {
    throw new Error(
      `${unknown}: no run took a step.\n  Fix: give a role "stimuli", or let a chart send a message when it starts.`,
    );
  }
  const open = asked.flatMap(([name, one]) =>
    isLiveness(one) && !chosen.judged.has(name) ? name : [],
  );
  if (open.length === 0) return;
  const why = `no run could judge ${open.join(', ')}, because none ended in a fair cycle or could stay in its last state`;
  if (open.length < asked.length) console.warn(`In "${protocol.id}", ${why}.`);
  else throw new Error(`${unknown}: ${why}.\n  Fix: raise "stepsMax", or use expectHolds.`);
}

/** The details in the message of a violation. */
interface AboutFailure {
  readonly save: string | undefined;
  readonly spec: string | undefined;
  readonly numRuns: number;
  /** The fast-check options that reproduce it. */
  readonly again: string;
}

/** Saves the trace of a violation, and makes the error that shows it. */
export function reportViolation(
  { protocol, mutation }: Model,
  { property: name, trace }: Pick<ViolationError, 'property' | 'trace'>,
  { save, spec, numRuns, again }: AboutFailure,
): ViolationError {
  const { kind, says } = protocol.properties[name] as Property;
  const property = { name, kind, says, verdict: 'violated' } as const;
  const folder = save ?? testFolder;
  const parts = [protocol.id, mutation, name].filter((part) => part !== undefined);
  const json = traceToJson(trace, { spec: spec ?? fileOf(protocol) ?? protocol.id, property });
  const isFree = (path: string) =>
    !fs.existsSync(path) ||
    (fs.statSync(path).isFile() && isEarlierTrace(fs.readFileSync(path, 'utf8'), json));
  const file = `${firstFreeName(join(folder, parts.join('.')), (path) => isFree(`${path}.json`))}.json`;
  try {
    makeFolders(folder, { ...fs, dirname });
    const saved = `${JSON.stringify(json, undefined, 2)}\n`;
    if (save !== undefined) backUpJson(file, () => saved, fs);
    replaceFile(file, saved, fs);
  } catch (error) {
    throw cannotWrite(file, error);
  }
  const text = traceText(trace, { columns: 80, unicode: true, palette: plainPalette, property });
  const message = [
    `"${protocol.id}" violates ${name} in ${counted(trace.steps.length, 'step')}; fast-check found it in run ${numRuns}.`,
    text,
    `To replay it:\n  npx faultline replay ${shellWord(file)}\nor with the options { ${again} }.`,
    `To share it, write a page that plays it:\n  npx faultline replay ${shellWord(file)} --format html > bug.html\n`,
  ].join('\n\n');
  return new ViolationError(message, { property: name, trace, file });
}

const stepsPerSlice = 10_000;

/** A violation found by a run. */
export interface FoundInRun {
  /** The name of the property. */
  readonly property: string;
  readonly finding: WalkFinding;
  /** The number of the run, counted from 1. */
  readonly run: number;
}

/** A choice in a run. */
export interface RunChoice {
  /** A number from 0 to 2^31 - 1 that identifies an order of all actions: see {@link ChosenRuns}. */
  readonly order: number;
  /** The number of steps, at least 1. */
  readonly times: number;
}

/**
 * Runs a protocol according to a list of choices.
 *
 * A choice takes the first enabled action in its order. An odd order groups actions of one kind, such as delivering
 * votes from any sender, so that all participants do the same. The relative order of two actions depends on nothing
 * else. Therefore, after some choices are removed, the others still take the same actions if possible, which makes
 * violating runs shrink.
 *
 * Cost: one expansion per step. All runs share their tables.
 * Source: Thaler & Ravishankar, "Using Name-Based Mappings to Increase Hit Rates", IEEE/ACM Transactions
 * on Networking 6(1), 1998: highest random weight.
 */
export class ChosenRuns {
  readonly model: Model;
  /** The number of steps in all runs. */
  steps = 0;
  /** The liveness properties that some run could judge. */
  readonly judged = new Set<string>();
  /** With a mutation, the first unexpected violation of another property than the one that the mutation names. */
  sideEffect: FoundInRun | undefined;
  #runs = 0;
  readonly #walked: WalkedModel;
  readonly #faultWeight: number;
  readonly #stepsMax: number;
  readonly #visited: VisitedParts | undefined;
  /** By the number of an action. */
  readonly #known: About[] = [];

  /**
   * @param limits - The maximum number of steps in a run, and the weight of a fault relative to other actions.
   * @param visited - Collects the states and transitions that the runs visit.
   */
  constructor(
    model: Model,
    limits: { readonly stepsMax: number; readonly faultWeight: number },
    visited?: VisitedParts,
  ) {
    this.#visited = visited;
    this.#walked = new WalkedModel(model);
    this.model = model;
    this.#stepsMax = limits.stepsMax;
    this.#faultWeight = limits.faultWeight;
  }

  /**
   * Takes the chosen steps until no action is enabled or a property is violated.
   *
   * @returns Undefined if there is no unexpected violation.
   * @throws SpecError for an error in a chart or a property.
   */
  follow(choices: readonly RunChoice[]): FoundInRun | undefined {
    return this.walk(this.#picking(choices));
  }

  /** The transition system, whose actions `walk` offers by number. */
  get system(): System {
    return this.#walked.system;
  }

  /** Like `follow`, with a function that chooses the initial state and each step. */
  walk(pick: Chooser): FoundInRun | undefined {
    const { names } = this.#walked;
    const isLookedFor = ({ check }: WalkFinding) => endsSearch(this.model, names[check]!);
    const walk = this.#walked.walk({
      plan: { seed: 0, walks: 1, depth: Infinity, guided: 'none' },
      pick: (actions, count) => {
        const item = pick(actions, count);
        // The run ends here, and forgets its path.
        if (item < 0) this.#visited?.addPath(this.#walked.system, walk.walked);
        return item;
      },
      stopAfter: isLookedFor,
    });
    while (this.#walked.advance(walk, stepsPerSlice));
    const finding = walk.findings.find(isLookedFor);
    if (finding !== undefined) this.#visited?.addPath(this.#walked.system, finding);
    this.#runs += 1;
    this.steps += walk.progress().steps;
    for (const [check, name] of names.entries())
      if (walk.judgedFor(check) > 0) this.judged.add(name);
    const foundIn = (one: WalkFinding | undefined) =>
      one && { property: names[one.check]!, finding: one, run: this.#runs };
    this.sideEffect ??= foundIn(
      walk.findings.find(({ check }) => this.#isUnexpected(names[check]!)),
    );
    return foundIn(finding);
  }

  /** The trace of a violation, without unnecessary steps, replayed through XState. */
  traceTo({ property, finding }: FoundInRun): Trace {
    return shortenTrace(this.#walked.traceTo(finding), property);
  }

  #isUnexpected(name: string): boolean {
    const { model } = this;
    return !showsWitness(model.properties[name]?.kind) && declaredOf(model)[name] === undefined;
  }

  #picking(choices: readonly RunChoice[]): Chooser {
    const orders = ordersOf(choices);
    let steps = 0;
    return (actions, count) => {
      if (actions[0] === -1 && count === 1) return 0;
      const { value: order, done } = orders.next();
      if (done === true || steps === this.#stepsMax) return -1;
      steps += 1;
      return this.#first(order, actions, count);
    };
  }

  /** The position of the first action in the order. -1 if none is allowed. */
  #first(order: number, actions: Int32Array, count: number): number {
    const isOdd = order % 2 === 1;
    let [first, least, leastOfKind] = [-1, Infinity, Infinity];
    for (let item = 0; item < count; item += 1) {
      const action = actions[item]!;
      const { label, kind, weight } =
        action === -1 ? { label: item, kind: 0, weight: 1 } : this.#about(action);
      if (weight === 0) continue;
      const ofKind = isOdd ? drawWait(order, kind, weight) : 0;
      if (ofKind > leastOfKind) continue;
      const wait = drawWait(order, label, weight);
      if (ofKind === leastOfKind && wait >= least) continue;
      [first, least, leastOfKind] = [item, wait, ofKind];
    }
    return first;
  }

  #about(id: number): About {
    const known = this.#known[id];
    if (known !== undefined) return known;
    const action = this.#walked.system.action(id);
    const about = {
      label: hashText(fullLabelOf(action)),
      kind: hashText(this.#kindOf(action)),
      weight: isFault(action) ? this.#faultWeight : 1,
    };
    this.#known[id] = about;
    return about;
  }

  #kindOf(action: Action): string {
    const role =
      'process' in action && this.model.processes.find(({ id }) => id === action.process)?.role;
    const what =
      action.kind === 'timeout'
        ? action.timer
        : action.kind === 'stimulus'
          ? action.event.type
          : 'message' in action && action.message.type;
    return JSON.stringify([action.kind, role, what]);
  }
}

/** An action as numbers. */
interface About {
  /** Its label. */
  readonly label: number;
  /** The kind that it shares with other actions. */
  readonly kind: number;
  /** Its weight. */
  readonly weight: number;
}

function* ordersOf(choices: readonly RunChoice[]): Generator<number, undefined> {
  for (const { order, times } of choices) {
    for (let time = 0; time < times; time += 1) yield order;
  }
  return undefined;
}

/**
 * Loads an optional package.
 *
 * @param packed - The package for npm to install, such as `fast-check@4`.
 * @throws Error with the installation command if it is missing.
 */
export async function needed<Module>(packed: string, load: () => Promise<Module>): Promise<Module> {
  try {
    return await load();
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    const [name] = packed.split(/(?<!^)@/);
    throw new Error(`"${name}" is not installed.\n  Fix: npm install --save-dev ${packed}`, {
      cause: error,
    });
  }
}
