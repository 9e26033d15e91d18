import type { Protocol } from '../protocol/protocol.ts';
import { worstViolation } from '../engine/verdict/verdict.ts';
import { modelToCheck } from '../check/model-to-check.ts';
import { searchAtOnce } from '../check/check.ts';
import type { ExplainedCheck } from '../check/explain.ts';
import { readOptions } from '../check/given-options.ts';
import { runCheck, runPlan, type Abilities, type FinishedPlan } from '../check/plan.ts';
import { SharedVariables } from './closures/shared-variables.ts';
import { checkText } from '../api/reports.ts';
import { shortestTrap, trapLines } from '../report/text/check-text.ts';
import { doubtLines } from '../report/text/doubts.ts';
import { ruledOutTexts } from '../report/text/model-text.ts';
import { plainPalette, sectionsText } from '../report/text-layout.ts';
import { CheckDeadline } from './check-deadline.ts';
import { shareTraceText } from './shared-page.ts';
import type { CheckOptions } from '../searches/options.ts';
import type { CheckResult } from '../check/result.ts';

/**
 * Fails the test if a protocol doesn't hold. The message is the report of the check, with a diagram
 * of each counterexample, and names a page that plays the most important one.
 *
 * Works with any test runner, because it throws an error. Violations declared in `expectations` are
 * accepted. Reaching a limit before every verdict is known is a failure. So is a check that the
 * test has no time for: the message then says what grows. If the check needs a bound that you
 * haven't declared, the message has the line that accepts it. It prints the same warnings as
 * `faultline check`, such as a property that could not have failed, or a write to a variable
 * outside the charts.
 *
 * @param protocol - Made by `defineProtocol`.
 * @param options - Size, parameters, mutation, faults, limits.
 * @returns The result of the check, for more assertions, such as the number of distinct states.
 * @throws Error if the verdict is `violated` or `unknown`; FaultlineError and SpecError like
 *   `checkSync`.
 *
 * @example
 * it('holds for two participants, one of which may crash', () => {
 *   const { distinctStates } = expectHolds(twoPhaseCommit, { size: 'tiny' });
 *   expect(distinctStates).toBe(8041);
 * });
 */
export function expectHolds(protocol: Protocol, options: CheckOptions = {}): CheckResult {
  const started = performance.now();
  const deadline = new CheckDeadline();
  const model = modelToCheck(protocol, options);
  const { result, explained } = runPlan(
    model,
    readOptions(deadline.limiting(options)),
    abilities(),
    {},
  ) as FinishedPlan;
  const { verdict } = result;
  if (verdict !== 'violated' && verdict !== 'unknown') {
    warnOfDoubts(explained);
    return result;
  }
  const { id } = protocol;
  const problem =
    verdict === 'unknown' ? `It is not known whether "${id}" holds.` : `"${id}" does not hold.`;
  const reasons = deadline.explainTimeout(result);
  if (reasons.length === 0 || result.growth.some(({ hasEqualItems }) => hasEqualItems))
    throw failure([problem, ...reasons].join(' '), { result, started }, expectHolds);
  const error = new Error([problem, ...reasons].join(' '));
  Error.captureStackTrace(error, expectHolds);
  throw error;
}

/**
 * Fails the test if a mutation isn't caught: its property isn't violated, or not in the declared
 * number of steps.
 *
 * Caught mutations show that a protocol's properties can fail.
 *
 * @param mutation - The name of a mutation of the protocol. If you override its parameters, the
 *   number of steps isn't compared.
 * @param options - Size, parameters, faults, limits.
 * @returns The result of the check, including the counterexample.
 * @throws Error if the mutation isn't caught; FaultlineError and SpecError like `checkSync`.
 *
 * @example
 * it.each(Object.keys(twoPhaseCommit.mutations))('%s is caught', (mutation) => {
 *   expectCaught(twoPhaseCommit, mutation);
 * });
 */
export function expectCaught(
  protocol: Protocol,
  mutation: string,
  options: Omit<CheckOptions, 'mutation'> = {},
): CheckResult {
  const started = performance.now();
  const model = modelToCheck(protocol, { ...options, mutation });
  const deadline = new CheckDeadline();
  const limited = readOptions(deadline.limiting(options));
  const result = runCheck(model, limited, abilities()) as CheckResult;
  const checked = { result, started };
  const { violates = '', steps } = protocol.mutations[mutation] ?? {};
  const found = checked.result.properties.find(({ name }) => name === violates);
  const name = `The mutation "${mutation}" of "${protocol.id}"`;
  if (found?.verdict !== 'violated') {
    const isOpen = result.ending === 'interrupted' && found?.verdict === 'unknown';
    const problem = isOpen
      ? [`${name} may or may not violate ${violates}.`, ...deadline.explainTimeout(result)].join(
          ' ',
        )
      : `${name} does not violate ${violates}.`;
    throw failure(problem, checked, expectCaught);
  }
  const isAsDeclared = options.size === undefined && options.parameters === undefined;
  // A mutation's declared number of steps assumes a search with a time horizon, where clock ticks
  // count as steps.
  const isShortest =
    checked.result.traces === 'shortest' && found.trace?.model.clocks === undefined;
  const stepsFound = found.trace?.steps.length;
  if (isAsDeclared && isShortest && steps !== undefined && steps !== stepsFound) {
    const problem = `${name} violates ${violates} in ${stepsFound} steps, not in ${steps}.`;
    throw failure(problem, checked, expectCaught);
  }
  return checked.result;
}

const textOptions = { columns: 80, unicode: true, palette: plainPalette };

/** The search and the variable audit that a check in a test uses. Both are synchronous. */
function abilities(): Abilities {
  return { search: searchAtOnce, variables: new SharedVariables() };
}

function warnOfDoubts(result: ExplainedCheck): void {
  const { model, properties, ending } = result;
  const lines = [...ruledOutTexts(model), ...doubtLines(result, textOptions)];
  if (lines.length === 0) return;
  const trapped = shortestTrap(properties);
  const path = trapped === undefined ? [] : trapLines(trapped, { ...textOptions, isBrief: true });
  const where = ending === 'statesMax' ? ' as far as it was searched' : '';
  console.warn(sectionsText([[`"${model.protocol.id}" holds${where}, but:`], path, lines]));
}

/**
 * Creates the error that fails a test.
 *
 * @param problem - The problem, in one sentence.
 * @param caller - The function that the test called. The stack starts at its caller.
 */
function failure(
  problem: string,
  { result, started }: { readonly result: CheckResult; readonly started: number },
  caller: (...given: never[]) => unknown,
): Error {
  const seconds = (performance.now() - started) / 1000;
  const report = checkText(result, { ...textOptions, seconds });
  const worst = worstViolation(result);
  const shared = worst === undefined ? '' : shareTraceText(result.model.protocol, worst);
  const error = new Error([problem, report, shared].filter(Boolean).join('\n\n') + '\n');
  Error.captureStackTrace(error, caller);
  return error;
}
