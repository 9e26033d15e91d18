import type { LocalState } from '../../engine/statechart/local-state.ts';
import { hasClocks, modelOf, type Model, type ModelChoices } from '../../protocol/model.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { isPlainObject } from '../../protocol/records.ts';
import { drawFraction, hashText } from '../../base/random.ts';
import type { ConformanceTest, ProcessFailure } from './conformance-test.ts';
import { expectedStepOf, type ExpectedStep } from './local-steps.ts';
import { StandaloneChart } from './standalone-chart.ts';

/**
 * An integer parameter, such as the number of servers, that a test may raise from its default,
 * `min`.
 */
interface Count {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

/**
 * The largest default of a parameter that counts as a size. A larger default is probably a duration
 * or an amount, where adding one or two changes little.
 */
const countMax = 9;

/**
 * The model sizes that a test uses if the user chose no size: the default, and larger sizes. Only
 * counts, such as the number of servers, are raised. Switches, choices, counts that default to 0
 * and parameters with a `group` stay as they are, because they select optional features.
 */
export class Sizes {
  readonly #test: ConformanceTest;
  readonly #choices: ModelChoices;
  readonly #counts: readonly Count[];
  readonly #models = new Map<string, Model | undefined>();

  constructor(test: ConformanceTest, choices: ModelChoices) {
    const isNamed = (choices.size ?? choices.parameters ?? choices.mutation) !== undefined;
    this.#test = test;
    this.#choices = choices;
    this.#counts = Object.entries(isNamed ? {} : test.model.protocol.parameters).flatMap(
      ([name, one]) => {
        if (one.kind !== 'integer' || one.group !== undefined) return [];
        const { default: min, max } = one;
        return min > 0 && min <= countMax && min < max ? { name, min, max } : [];
      },
    );
  }

  get isVaried(): boolean {
    return this.#counts.length > 0;
  }

  /**
   * Yields a random larger model, and then fallbacks in which fewer counts are raised. Counts grow
   * by one or two, so both odd and even sizes occur.
   */
  *listLarger(order: number): Generator<Model> {
    const growth = drawFraction(order, 1) < 0.5 ? 1 : 2;
    const rank = ({ name }: Count) => drawFraction(order, hashText(name));
    const counts = this.#counts.toSorted((first, second) => rank(first) - rank(second));
    for (; counts.length > 0; counts.pop()) {
      const model = this.#findModel((count) =>
        counts.includes(count) ? Math.min(count.max, count.min + growth) : count.min,
      );
      if (model !== undefined) yield model;
    }
  }

  #findModel(choose: (count: Count) => unknown): Model | undefined {
    const parameters = Object.fromEntries(this.#counts.map((count) => [count.name, choose(count)]));
    const key = JSON.stringify(parameters);
    if (!this.#models.has(key)) this.#models.set(key, this.#makeModel(parameters));
    return this.#models.get(key);
  }

  /**
   * Builds the model for a larger size. It has no properties or monitors, because the protocol may
   * promise nothing for this size.
   */
  #makeModel(parameters: ModelChoices['parameters']): Model | undefined {
    const test = this.#test;
    try {
      const model = modelOf(test.model.protocol, { ...this.#choices, parameters });
      for (const process of model.processes.filter(test.isTested)) test.drive(process);
      const time = hasClocks(test.model)
        ? { horizon: test.model.time.horizon!, ...model.time }
        : model.time;
      return { ...model, time, properties: {}, monitors: [] };
    } catch {
      // The user's functions can reject a size with any error.
      this.noteRejected();
      return undefined;
    }
  }

  /** Notes that a larger size has caused an error before any implementation could differ. */
  noteRejected(): void {
    this.#test.omissions.add('larger sizes that the protocol or "implementation" rejects');
  }

  /** The counts that differ from the default, as code: `{ servers: 4 }`. */
  describe({ parameters }: Model): string {
    const grown = this.#counts.filter(({ name, min }) => parameters[name] !== min);
    return `{ ${grown.map(({ name }) => `${name}: ${parameters[name]}`).join(', ')} }`;
  }

  /**
   * The paragraph that tells the user in which size a failure occurred. Empty for the default size.
   */
  explain(model: Model): readonly string[] {
    if (model === this.#test.model) return [];
    return [
      `The test has varied the size, and chosen the parameters ${this.describe(model)}. If your code is only meant for the default size, add the option { parameters: {} }.`,
    ];
  }

  /**
   * Whether a failure in a larger size only shows that the code hard-codes a parameter's default.
   * That isn't a bug if the parameter changes no input field that the code reads. To confirm it,
   * the code must pass the same steps against the chart in which such parameters have their
   * defaults.
   */
  async isBuiltIn(model: Model, failure: ProcessFailure): Promise<boolean> {
    if (model === this.#test.model || !(await this.#followsDefault(model, failure))) return false;
    this.#test.omissions.add(
      "larger values of parameters that your code doesn't take from its input",
    );
    return true;
  }

  /**
   * The model that a role's code can infer from the input fields that it reads. Parameters that
   * affect none of those fields are reset to their defaults.
   */
  #findKnown(model: Model, role: string, read: ReadonlySet<string>): Model | undefined {
    const view = (other: Model | undefined) =>
      other?.processes
        .find((process) => process.role === role)
        ?.inputs.map((input) =>
          isPlainObject(input) ? [...read].map((name) => input[name]) : input,
        );
    return this.#findModel((count) => {
      const without = this.#findModel((other) =>
        other === count ? count.min : model.parameters[other.name],
      );
      return isAlike(view(without), view(model)) ? count.min : model.parameters[count.name];
    });
  }

  async #followsDefault(model: Model, { declaration, steps }: ProcessFailure): Promise<boolean> {
    const test = this.#test;
    const driven = test.drive(declaration);
    const read = (driven.readFields = new Set<string>());
    await test.followAgain(declaration, steps);
    driven.readFields = undefined;
    const known = this.#findKnown(model, declaration.role, read);
    if (known === undefined || known === model) return false;
    const peers = known.processes.filter(({ role }) => role === declaration.role);
    const same = peers.find(({ id }) => id === declaration.id);
    // The code may be unable to start a process that only this size has.
    if (peers.length === 0 || (same === undefined && !driven.hasStarted)) return true;
    const { chart, inputs } = same ?? peers.at(-1)!;
    const standalone = new StandaloneChart({ ...declaration, chart });
    for (const defaults of inputs) {
      const unread = Object.entries(isPlainObject(defaults) ? defaults : {}).filter(
        ([name]) => !read.has(name),
      );
      const expected = retakeSteps(standalone, steps, Object.fromEntries(unread));
      const isSame = (step: ExpectedStep, at: number) =>
        isAlike({ ...step, cause: 0 }, { ...expected[at], cause: 0 });
      if (expected.length === 0 || steps.every(isSame)) continue;
      if ((await test.followAgain(declaration, expected)) === undefined) return true;
    }
    return false;
  }
}

/**
 * Recomputes the expected results of some steps with another chart, up to the first step that this
 * chart can't take.
 */
function retakeSteps(
  chart: StandaloneChart,
  steps: readonly ExpectedStep[],
  fields: object,
): readonly ExpectedStep[] {
  const retaken: ExpectedStep[] = [];
  let state: LocalState | undefined;
  for (const given of steps) {
    const { cause, now } = given;
    const own =
      cause.kind === 'start' && isPlainObject(cause.input)
        ? { ...cause, input: { ...cause.input, ...fields } }
        : cause;
    const step = chart.take(state, own, now);
    if (step === undefined && cause.kind !== 'crash') break;
    retaken.push(step === undefined ? given : expectedStepOf(chart, given, step));
    state = step?.next;
  }
  return retaken;
}
