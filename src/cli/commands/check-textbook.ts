import { ledgerOf, onGrid } from '../../check/outcome-entries.ts';
import type { CheckOutcome } from '../../check/result.ts';
import { declaredOf, type Model } from '../../protocol/model.ts';
import { eventsMaxOf } from '../../searches/modes.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { LedgerEntry } from '../../searches/ledger-entry.ts';
import { endOf } from '../../traces/simulation/step.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { Explained } from '../../check/explain.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { firstFittingRun, textbookTrace } from '../../traces/files/textbook-trace.ts';
import { explainTrace } from '../../traces/simulation/explain-trace.ts';
import { writeLine, type CheckRequest } from './check-output.ts';

/**
 * Returns a function that replaces a property's counterexample by the first well-known
 * counterexample in the protocol's `textbookRuns` that fits the model. JSON and `--verbose` keep
 * the counterexample that the search has found.
 */
export function preferringTextbookRuns(request: CheckRequest) {
  const {
    found: { spec },
    output,
  } = request;
  const isWanted = showsTextbookRuns(request);
  const known = new Map<string, Trace | undefined>();
  const firstFitting = (property: PropertyResult, found: Trace) =>
    textbookTrace(found, { spec, property }, ({ title }, { problem }) => {
      // Only mention that a declared textbook run doesn't fit the model if the user has asked for
      // its picture.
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

function showsTextbookRuns({ given, output }: CheckRequest): boolean {
  return output.format !== 'json' && given.options.verbose !== true;
}

/**
 * The limit on states for the short search that runs after a textbook run has already shown the
 * violation. That search only supplies steps for the tests that look for mistakes in the spec.
 */
const shortStatesMax = 500;

/**
 * Runs a search, but cuts it short if a textbook run already proves the violation that the model's
 * mutation should cause. The check would show that run anyway. If an option limits the search or
 * asks for more, the search runs as usual.
 */
export async function searchUnlessTold(
  request: CheckRequest,
  model: Model,
  options: AsyncCheckOptions,
  search: (options: AsyncCheckOptions) => Promise<CheckOutcome>,
): Promise<CheckOutcome> {
  const isUsual =
    searchOptions.every((name) => request.given.written[name] === undefined) &&
    eventsMaxOf(model, options) === undefined;
  const property = model.protocol.mutations[model.mutation ?? '']?.violates;
  if (!isUsual || property === undefined || !showsTextbookRuns(request)) return search(options);
  const run = replayedViolation(model, property, request.found.spec);
  if (run === undefined) return search(options);
  const short = await search({ ...options, search: 'breadth-first', statesMax: shortStatesMax });
  if (short.ending === 'interrupted') return short;
  if (short.ending !== 'statesMax') return search(options);
  return { ...short, ending: 'stopped', ledger: [...ledgerOf(short), run] };
}

/** The options that limit or choose the search, or that ask for more than the first violation. */
const searchOptions = [
  'statesMax',
  'depthMax',
  'eventsMax',
  'copiesMax',
  'roundsMax',
  'sampledAfterMs',
  'timeMax',
  'budget',
  'keepGoing',
  'search',
  'symbolic',
  'lowMemory',
  'workers',
  'checkpoint',
  'resume',
  'profile',
] as const;

/**
 * A textbook run that a complete search would also accept as a violation: it is finite, and within
 * the model's bounds.
 */
function replayedViolation(model: Model, name: string, spec: string): LedgerEntry | undefined {
  const declared = model.properties[name];
  if (declared === undefined || showsWitness(declared.kind)) return undefined;
  if (declaredOf(model)[name] !== undefined || model.budgets !== undefined) return undefined;
  const property = { ...declared, name, verdict: 'violated' } as const;
  const trace = firstFittingRun({ model, initial: 0 }, { spec, property });
  if (trace === undefined || trace.cycle !== undefined) return undefined;
  const { constraint = () => true } = model.protocol;
  if (!endOf(trace).path.every((step) => step.satisfies(constraint))) return undefined;
  // A deadlock with time in whole ticks may disappear with shorter ticks, so it may not count as a
  // proven violation.
  const entry = onGrid(
    { kind: 'run', property: name, by: 'plain', trace, isShortest: false },
    model,
  );
  return entry.kind === 'run' ? entry : undefined;
}
