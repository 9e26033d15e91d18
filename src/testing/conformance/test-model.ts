import { stateText } from '../../engine/statechart/chart.ts';
import { isAlike, jsonData } from '../../protocol/plain-data.ts';
import { addToMessage } from './implementation.ts';
import type { ExpectedStep } from './local-steps.ts';

/**
 * The callbacks that test one step: `happen` takes the step in the system under test, and `look`
 * compares the result.
 */
export interface StepTests {
  readonly happen: (step: ExpectedStep) => void | Promise<void>;
  readonly look: (step: ExpectedStep) => void | Promise<void>;
}

/** A sequence of one process's steps, with a function that runs the sequence as a test. */
export interface PathTest {
  /** The steps, in order. */
  readonly steps: readonly ExpectedStep[];
  /**
   * Takes the steps, and checks the state after each.
   *
   * @throws The error of the step that fails. Its message lists the steps up to it.
   */
  test(tests: StepTests): Promise<void>;
}

/** `TestModel` of `@xstate/test` or `xstate/graph`, whose types are incompatible. */
export type TestModelClass = new (
  logic: never,
  options: never,
) => {
  getPaths(generate: never): readonly object[];
};

/** The part of XState's `TestModel` that this file uses. */
type UsedTestModel = new (
  logic: object,
  options: object,
) => {
  getPaths(generate: () => readonly StatePath[]): readonly GivenTestPath[];
};

/** A path in the format of XState's tools: each step is an event and the state after it. */
interface StatePath {
  readonly state: ExpectedStep;
  readonly steps: readonly PathStep[];
  readonly weight: number;
}

interface PathStep {
  readonly event: { readonly type: string };
  readonly state: ExpectedStep;
}

interface GivenTestPath {
  readonly steps: readonly PathStep[];
  test(tests: {
    readonly states: Readonly<Record<string, (state: ExpectedStep) => void | Promise<void>>>;
    readonly events: Readonly<Record<string, (step: PathStep) => void | Promise<void>>>;
  }): Promise<unknown>;
}

/**
 * Lets `TestModel` run paths found by Faultline. Its own path search isn't used, because it covers
 * only a single chart without timers.
 *
 * @param paths - Lists of steps, each from the start of a process.
 * @param onStep - Called often. It can end the work by throwing.
 * @returns One test for each path, except for prefixes of others.
 */
export function pathTests(
  paths: readonly (readonly ExpectedStep[])[],
  TestModel: TestModelClass,
  onStep: () => void = () => undefined,
): readonly PathTest[] {
  // Give each step its own event type: `TestModel` drops a path with the same events as another,
  // and different steps can share a label.
  const types = new Map<ExpectedStep, string>();
  const eventOf = (step: ExpectedStep) => {
    onStep();
    return { type: types.getOrInsertComputed(step, () => `step ${types.size}`) };
  };
  const statePaths = paths.map((steps): StatePath => ({
    state: steps.at(-1)!,
    steps: steps.map((step) => ({ event: eventOf(step), state: step })),
    weight: steps.length,
  }));
  const model = new (TestModel as unknown as UsedTestModel)(logic, {
    events: [],
    stateMatcher: (_: ExpectedStep, key: string) => key === '*',
    serializeState: ({ label }: ExpectedStep) => label,
    serializeEvent: ({ type }: { readonly type: string }) => {
      onStep();
      return type;
    },
  });
  return model
    .getPaths(() => statePaths)
    .map((path) => ({
      steps: path.steps.map(({ state }) => state),
      test: async ({ happen, look }) => {
        const taken: ExpectedStep[] = [];
        const take = ({ state: step }: PathStep) => {
          taken.push(step);
          return happen(step);
        };
        try {
          await path.test({
            states: { '*': look },
            events: Object.fromEntries(path.steps.map(({ event }) => [event.type, take])),
          });
        } catch (error) {
          // Replace the path that `TestModel` appends to the message, which misleadingly lists each
          // state before the event that leads to it.
          if (error instanceof Error) {
            const [message = ''] = error.message.split('\nPath:\n');
            error.message = message;
            addToMessage(error, `\n\n${describeSteps(taken)}`);
          }
          throw error;
        }
      },
    }));
}

/** A placeholder for the actor logic, which `TestModel` doesn't use if it is given the paths. */
const logic = {};

/**
 * Formats a failing path as a numbered list. The last step is where the implementation differs from
 * its chart.
 */
export function describeSteps(steps: readonly ExpectedStep[]): string {
  return `The last of these steps differs:\n${steps.map(stepLine).join('\n')}`;
}

/** A step, the expected state after it, and the fields that it changes. */
function stepLine(
  { label, state }: ExpectedStep,
  index: number,
  steps: readonly ExpectedStep[],
): string {
  const before: Record<string, unknown> = { ...(steps[index - 1]?.state?.context as object) };
  const fields = Object.entries({ ...(state?.context as object) }).filter(
    ([name, value]) => !isAlike(value, before[name]),
  );
  const context = JSON.stringify(jsonData(Object.fromEntries(fields)));
  const end = `[${stateText(state?.value ?? null)}] ${context === '{}' ? '' : context}`;
  return `${String(index + 1).padStart(3)}  ${label}  ${end}`.trimEnd();
}
