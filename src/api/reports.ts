/**
 * The public functions that print a result. Each explains the result first, because `report/`
 * computes nothing.
 */
import { wordMermaid } from '../report/formats/mermaid.ts';
import { wordShiviz } from '../report/formats/shiviz.ts';
import { explainCheck, explainWalks } from '../check/explain.ts';
import { explainLevels, type FaultLevels } from '../check/fault-levels.ts';
import type { WalkResult } from '../check/run-walks.ts';
import type { MutateResult } from '../check/mutate/mutate.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import {
  formatCheck,
  formatLevels,
  formatWalks,
  type AboutCheck,
  type CheckJson,
  type LevelsJson,
  type WalkJson,
} from '../report/formats/check-json.ts';
import {
  wordCheck,
  wordLevels,
  type CheckTextOptions,
  type LevelsTextOptions,
} from '../report/text/check-text.ts';
import { wordMutants, type MutateTextOptions } from '../report/text/mutate-text.ts';
import { wordTrace, type TraceTextOptions } from '../report/text/trace-text.ts';
import { explainTrace, type TraceProperty } from '../traces/simulation/explain-trace.ts';
import { wordWalks, type WalkTextOptions } from '../report/text/walk-text.ts';
import type { CheckResult } from '../check/result.ts';

/**
 * What a check established, for people: the model in words, each property with its verdict, the
 * counts, what was covered, and a sequence chart for each property that is violated. No line break
 * at the end.
 */
export function checkText(result: CheckResult, options: CheckTextOptions): string {
  return wordCheck(
    explainCheck(result, { traces: 'violations', coverage: 'unexercised' }),
    options,
  );
}

/** The JSON form of a check: a plain object, ready for `JSON.stringify`. */
export function checkJson(result: CheckResult, about: AboutCheck): CheckJson {
  return formatCheck(explainCheck(result, { traces: 'files', coverage: 'all' }), about);
}

/**
 * What checks with more and more faults established, for people: the model in words, each property
 * with its verdict at the last level, a line for each level, how many faults break the protocol,
 * and a sequence chart for each property that is violated. No line break at the end.
 */
export function levelsText(levels: FaultLevels, options: LevelsTextOptions): string {
  return wordLevels(explainLevels(levels, { traces: 'violations' }), options);
}

/**
 * The JSON form of checks with more and more faults: a plain object, ready for `JSON.stringify`.
 */
export function levelsJson(levels: FaultLevels, about: AboutCheck): LevelsJson {
  return formatLevels(explainLevels(levels, { traces: 'files' }), about);
}

/**
 * Prints the result of random walks: the model, the verdict of each property, statistics, and a
 * sequence chart for each violated property. The text does not end with a line break.
 */
export function walkText(result: WalkResult, options: WalkTextOptions): string {
  return wordWalks(explainWalks(result, { traces: 'violations' }), options);
}

/** The JSON form of random walks: a plain object, ready for `JSON.stringify`. */
export function walkJson(result: WalkResult, about: AboutCheck): WalkJson {
  return formatWalks(explainWalks(result, { traces: 'files' }), about);
}

/**
 * Prints a trace as a message sequence chart or, if that does not fit the columns, as a list of
 * steps. The inputs of the processes and their initial data come first. Below are the messages
 * still in flight, the values that the property read, the calls that a `linearizable` monitor
 * heard, and the property. A counterexample to a refinement is a list of steps beside those of the
 * abstract protocol. The text does not end with a line break.
 */
export function traceText(trace: Trace, options: TraceTextOptions): string {
  return wordTrace(trace, options, explainTrace(trace, options.property));
}

/**
 * A trace as a Mermaid sequence diagram. Line break at the end.
 *
 * Every process is a participant, in order, and every step has its number. A delivery is an arrow;
 * a message that is lost ends in a cross, one that is duplicated is dashed. What happens to one
 * process is a note over it, and so is what a step changes. A first note has the initial states.
 *
 * @param property - The property that the trace is about, which a last note states. The values that
 *   it read come first in each step.
 *
 * Source: Mermaid 11, "Sequence diagrams"; a text may hold anything: what Mermaid would read as
 * syntax is written as an entity, such as `#59;` for a semicolon.
 */
export function mermaidSequence(trace: Trace, property?: TraceProperty): string {
  return wordMermaid(trace, property, explainTrace(trace, property));
}

/**
 * Writes a trace as a log with vector clocks for ShiViz. The text ends with a line break.
 *
 * Each event has two lines: its process and clock, then its label and changes. The first events are
 * the starts of the processes.
 *
 * Source: Beschastnikh, Wang, Brun & Ernst, "Debugging Distributed Systems", CACM 59(8), 2016.
 */
export function shivizLog(trace: Trace): string {
  return wordShiviz(trace, undefined, explainTrace(trace, undefined));
}

/**
 * Prints the result of `mutate`, with the survivors that need attention last. The text does not end
 * with a line break.
 */
export function mutateText(result: MutateResult, options: MutateTextOptions): string {
  const shown = options.hasEntries === true ? result.mutants : [];
  const explained = shown.flatMap(({ outcome }) => {
    if (outcome.kind !== 'caught' || outcome.trace === undefined) return [];
    const { trace, property: name } = outcome;
    return [[trace, explainTrace(trace, { ...trace.model.properties[name]!, name })] as const];
  });
  return wordMutants(result, { ...options, explanations: new Map(explained) });
}
