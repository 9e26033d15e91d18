import type { Explained } from '../../check/explain.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { textbookTrace } from '../../traces/files/textbook-trace.ts';
import { explainTrace } from '../../traces/simulation/explain-trace.ts';
import { writeLine, type CheckRequest } from './check-output.ts';

/**
 * Returns a function that replaces the counterexample of a property by the first of its textbook runs that fits the model.
 * JSON and `--verbose` keep the counterexample that the search has found.
 */
export function preferringTextbookRuns({ given, found: { spec }, output }: CheckRequest) {
  const isWanted = output.format !== 'json' && given.options.verbose !== true;
  const known = new Map<string, Trace | undefined>();
  const firstFitting = (property: PropertyResult, found: Trace) =>
    textbookTrace(found, { spec, property }, ({ title }, { problem }) => {
      // A run that doesn't fit only matters if you want its slide.
      if (output.format === 'svg')
        writeLine(
          process.stderr,
          `The run "${title}" doesn't fit this model. ${problem} The picture shows another run.`,
        );
    });
  return (property: Explained<PropertyResult>): Explained<PropertyResult> => {
    const { name, verdict, trace: found, explanation } = property;
    if (!isWanted || verdict !== 'violated' || found === undefined) return property;
    if (!known.has(name)) known.set(name, firstFitting(property, found));
    const trace = known.get(name);
    if (trace === undefined) return property;
    return {
      ...property,
      trace,
      ...(explanation && { explanation: explainTrace(trace, property) }),
    };
  };
}
