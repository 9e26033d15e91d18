import { FaultlineError } from '../errors.ts';
import { neverText } from '../report/text/check-text.ts';
import { check, type CheckResult } from '../check/check.ts';
import { choicesOf, modelFor, settingsFor } from '../traces/files/link.ts';
import { traceToJson, type TraceFile } from '../traces/files/trace-file.ts';
import { nearestViolation } from '../traces/simulation/nearest-violation.ts';
import { shortenTrace } from '../traces/simulation/shorten.ts';
import { ModelStepper } from '../traces/simulation/stepper.ts';
import type { SliceOptions } from '../engine/verdict/slices.ts';
import { SpecError } from '../engine/verdict/trace.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import { exploreModel } from './explore.ts';
import { loadSpec } from './state/spec-files.ts';
import type {
  CheckedModel,
  CheckNews,
  ContinueOrder,
  GraphNews,
  GraphOrder,
  HintOrder,
  ModulePlace,
  ShortenOrder,
  FullCheckOrder,
} from './state/worker-messages.ts';
import { begin, branchOf } from '../traces/simulation/run.ts';
import { follow } from '../traces/simulation/script.ts';

const progressEveryMs = 100;
/** The memory for the states of a check. A browser closes a page that needs much more. */
const bytesMax = 2 ** 30;
/** After a violation, a check looks for others in this many states. */
const statesAfterViolation = 200_000;
// XState builds charts recursively, so the line of the user's file is deep in the stack.
Object.assign(Error, { stackTraceLimit: 50 });

type Order = FullCheckOrder | HintOrder | ShortenOrder | GraphOrder | ContinueOrder;

/** Continues the check that waits for the page. */
let resume = () => {};

self.addEventListener('message', ({ data }: MessageEvent<Order>) => {
  if (data === 'continue') resume();
  else void ('kind' in data ? explore(data) : answer(data));
});

/** Explores a model and reports the progress. The page terminates the worker to stop it. */
async function explore(order: GraphOrder): Promise<void> {
  try {
    const { protocol } = await loadSpec(order.module, order.protocol);
    let toldAt = performance.now();
    const found = exploreModel(protocol, order, (counters) => {
      if (performance.now() - toldAt < progressEveryMs) return;
      toldAt = performance.now();
      tell({ kind: 'progress', counters });
    });
    tell({ kind: 'explored', explored: found });
  } catch (error) {
    tell({ kind: 'failed', problem: problemOf(error) });
  }
}

/** Handles a request about a check. The page terminates the worker to stop it. */
async function answer(order: FullCheckOrder | HintOrder | ShortenOrder): Promise<void> {
  try {
    if ('shorten' in order) tell({ kind: 'shortened', trace: await shortened(order) });
    else if ('from' in order) tell({ kind: 'hint', hint: await hinted(order) });
    else tell({ kind: 'result', checked: await checked(order) });
  } catch (error) {
    const trace =
      error instanceof SpecError
        ? traceToJson(error.trace, { spec: order.settings.spec })
        : undefined;
    tell({ kind: 'failed', problem: problemOf(error), trace, place: placeOf(error) });
  }
}

async function hinted({ module, protocol: id, settings, statesMax, from, property }: HintOrder) {
  const { protocol } = await loadSpec(module, id);
  return nearestViolation(modelFor(protocol, settings), from, { statesMax, property });
}

async function shortened(order: ShortenOrder): Promise<TraceFile> {
  const { protocol } = await loadSpec(order.module, order.protocol);
  const model = modelFor(protocol, order.settings);
  const stepper = new ModelStepper(model);
  const { initial, choices } = order.from;
  const { session } = follow(begin(stepper, initial), { steps: choices });
  const steps = branchOf(session).flatMap(({ taken }) => taken ?? []);
  const trace = shortenTrace({ model, initial, steps }, order.shorten);
  return traceToJson(trace, { spec: order.settings.spec });
}

/** The innermost position of an error in the code of the user's own spec. */
function placeOf(error: unknown): ModulePlace | undefined {
  if (!(error instanceof Error)) return undefined;
  const frame = /(own\/\w+\.js)[^:]*:(\d+):(\d+)/.exec(error.stack ?? '');
  const own = frame && { module: frame[1]!, line: Number(frame[2]), column: Number(frame[3]) };
  return placeOf(error.cause) ?? own ?? undefined;
}

async function checked(order: FullCheckOrder): Promise<CheckedModel> {
  const { module, protocol: id, options, isDraft = false } = order;
  const { protocol } = await loadSpec(module, id);
  const settings = isDraft
    ? settingsFor(order.settings.spec, Object.keys(protocol.sizes)[0])
    : order.settings;
  const asked = { ...choicesOf(protocol, settings), ...options, bytesMax };
  const first = await check(protocol, { ...asked, ...reportingProgress() });
  const statesMax = Math.min(options.statesMax ?? Infinity, statesAfterViolation);
  const isEarly =
    first.ending === 'stopped' && first.distinctStates < statesMax && options.symbolic !== true;
  const result = isEarly
    ? await check(protocol, { ...asked, ...reportingProgress(), statesMax, keepGoing: true })
    : first;
  return { ...checkedOf(result, settings.spec), options };
}

/** Makes a check report its progress, and wait for the answer of the page. */
function reportingProgress(): SliceOptions<CheckProgress> {
  let toldAt = performance.now();
  let answered = Promise.resolve();
  return {
    onProgress: ({ distinct, generated, frontier, depth, bytes, liveness, symbolic }) => {
      if (performance.now() - toldAt < progressEveryMs) return;
      tell({
        kind: 'progress',
        counters: { distinct, generated, frontier, depth, bytes, liveness, symbolic },
      });
      answered = new Promise((resolve) => {
        resume = () => {
          toldAt = performance.now();
          resolve();
        };
      });
    },
    pause: () => answered,
  };
}

/**
 * The properties that hold vacuously. This is only known after a complete exploration, and does not apply to
 * `reachable` properties.
 */
function vacuousIn({ coverage, properties }: CheckResult): readonly string[] {
  if (!coverage.complete) return [];
  const premises = coverage.items.filter(({ kind, exercised }) => kind === 'premise' && !exercised);
  const isReachable = (name: string) =>
    properties.some((property) => property.name === name && property.kind === 'reachable');
  return premises.map(({ name }) => name).filter((name) => !isReachable(name));
}

/** The transitions that are never taken. This is only known after a complete exploration. */
function untakenIn({ coverage }: CheckResult): CheckedModel['untaken'] {
  if (!coverage.complete) return {};
  const never = coverage.items.filter(({ kind, exercised }) => kind === 'transition' && !exercised);
  const roles = [...new Set(never.flatMap(({ role }) => role ?? []))];
  return Object.fromEntries(
    roles.map((role) => [role, never.filter((one) => one.role === role).map(({ name }) => name)]),
  );
}

function checkedOf(result: CheckResult, spec: string): Omit<CheckedModel, 'options'> {
  const { verdict, ending, distinctStates, generatedStates, frontier, depth, bytes } = result;
  return {
    verdict,
    ending,
    frontier,
    depth,
    bytes,
    never: neverText(result, { whereRest: '' }),
    distinct: distinctStates,
    generated: generatedStates,
    symbolic: result.symbolic,
    untaken: untakenIn(result),
    vacuous: vacuousIn(result),
    properties: result.properties.map((property) => {
      const { name, kind, says, verdict: one, expected, trace } = property;
      return {
        name,
        kind,
        says,
        verdict: one,
        expected,
        trace: trace && traceToJson(trace, { spec, property }),
        fairBecause: trace?.cycle?.fairBecause ?? [],
      };
    }),
  };
}

function problemOf(error: unknown): string {
  if (error instanceof FaultlineError) return error.message;
  return error instanceof Error ? error.message : String(error);
}

function tell(news: CheckNews | GraphNews): void {
  self.postMessage(news);
}
