import { withRunTiming } from '../engine/system/time/clock-probe.ts';
import { SpecError } from '../engine/verdict/trace.ts';
import type { CheckProgress } from '../engine/verdict/verdict.ts';
import { adviseOnTask, type Advice, type TutoredTask } from '../traces/lessons/tutor.ts';
import { withRoomFor } from '../protocol/free-play.ts';
import { modelFor, settingsFor } from '../traces/files/link.ts';
import { traceToJson } from '../traces/files/trace-file.ts';
import { nearestViolation } from '../traces/simulation/nearest-violation.ts';
import { begin, selectedNode, traceOf } from '../traces/simulation/run.ts';
import { follow } from '../traces/simulation/script.ts';
import { shortenTrace } from '../searches/walks/shorten.ts';
import type { Step } from '../traces/simulation/step.ts';
import { ModelStepper } from '../traces/simulation/stepper.ts';
import { checkModel, findAnswer } from './answer.ts';
import { exploreModel } from './explore.ts';
import { loadSpec, type LoadedSpec } from './state/spec-files.ts';
import { faultBudgetText } from './state/what-goes-wrong.ts';
import type {
  CheckNews,
  ContinueOrder,
  GraphNews,
  GraphOrder,
  ModelOrder,
  ModulePlace,
  WorkerTask,
} from './state/worker-messages.ts';

const progressEveryMs = 100;
/** Hints explore fewer states than checks, because the reader is waiting. */
const hintStatesMax = 50_000;
/**
 * After `firstAdviceMs`, the page gets a hint that may not be a shortest solution. After
 * `adviceMs`, the search for a shortest one ends.
 */
const firstAdviceMs = 2000;
const adviceMs = 20_000;
// XState builds charts recursively, so the line of the user's file is deep in the stack.
Object.assign(Error, { stackTraceLimit: 50 });

type Order = (ModelOrder & WorkerTask) | GraphOrder;

let toldAt = performance.now();
/** A check waits until the page has answered its last report. */
let answered = Promise.resolve();
let resume = () => {};

// The page terminates the worker to stop it.
self.addEventListener('message', ({ data: order }: MessageEvent<Order | ContinueOrder>) => {
  if (order === 'continue') {
    resume();
    return;
  }
  void loadSpec(order.module, order.protocol)
    .then((loaded) => resultOf(loaded, order))
    .then(tell, (error: unknown) => {
      const trace =
        error instanceof SpecError ? traceToJson(error.trace, order.settings) : undefined;
      const problem = error instanceof Error ? error.message : String(error);
      tell({ kind: 'failed', problem, trace, place: placeOf(error) });
    });
});

async function resultOf(
  { protocol: declared, lessons }: LoadedSpec,
  order: Order,
): Promise<CheckNews | GraphNews> {
  const { settings } = order;
  const protocol = withRoomFor(declared, settings.parameters);
  const runTo = ({ initial, choices, ...timing }: Extract<WorkerTask, { from: unknown }>['from']) =>
    follow(begin(new ModelStepper(withRunTiming(modelFor(protocol, settings), timing)), initial), {
      steps: choices,
    }).session;
  switch (order.kind) {
    case 'graph': {
      const explored = exploreModel(protocol, order, (counters) => {
        if (isDue()) tell({ kind: 'progress', counters });
      });
      return { kind: 'explored', explored };
    }
    case 'check': {
      const first = settingsFor(settings.spec, Object.keys(protocol.sizes)[0]);
      const slices = { onProgress: reportAndWait, pause: () => answered };
      const own = order.isDraft === true ? first : settings;
      return { kind: 'result', checked: await checkModel(protocol, own, order.options, slices) };
    }
    case 'answer': {
      const headline = await findAnswer(protocol, settings, order, (model, { distinct }) => {
        if (!isDue()) return;
        const line = `Checking ${faultBudgetText(model)}: ${distinct.toLocaleString('en')} states…`;
        tell({ kind: 'looking', line });
      });
      return { kind: 'answer', headline };
    }
    case 'hint': {
      const options = { statesMax: hintStatesMax, property: order.property };
      return {
        kind: 'hint',
        hint: nearestViolation(modelFor(protocol, settings), order.from, options),
      };
    }
    case 'advice': {
      const lesson = lessons.find(({ id }) => id === order.lesson)!;
      const advice = advise({ ...order, lesson }, selectedNode(runTo(order.from)));
      return { kind: 'advice', advice };
    }
    case 'shorten': {
      const trace = traceOf(runTo(order.from));
      return {
        kind: 'shortened',
        trace: traceToJson(shortenTrace(trace, order.property), settings),
      };
    }
  }
}

/**
 * Searches for a solution of a task. If that takes long, the page first gets a solution that
 * follows the author's.
 */
function advise(task: TutoredTask, step: Step): Advice {
  const startedAt = performance.now();
  let isTold = false;
  return adviseOnTask(task, step, (states) => {
    const elapsedMs = performance.now() - startedAt;
    if (!isTold && elapsedMs > firstAdviceMs) {
      isTold = true;
      tell({ kind: 'first advice', advice: adviseOnTask(task, step, () => true) });
    }
    return states > hintStatesMax || elapsedMs > adviceMs;
  });
}

/** Whether it is time to report the progress again. */
function isDue(): boolean {
  if (performance.now() - toldAt < progressEveryMs) return false;
  toldAt = performance.now();
  return true;
}

function reportAndWait(progress: CheckProgress): void {
  if (!isDue()) return;
  const { distinct, generated, frontier, depth, bytes, liveness, symbolic } = progress;
  tell({
    kind: 'progress',
    counters: { distinct, generated, frontier, depth, bytes, liveness, symbolic },
  });
  answered = new Promise((resolve) => (resume = resolve));
}

/** The innermost position of an error in the code of the user's own spec. */
function placeOf(error: unknown): ModulePlace | undefined {
  if (!(error instanceof Error)) return undefined;
  const frame = /(own\/\w+\.js)[^:]*:(\d+):(\d+)/.exec(error.stack ?? '');
  const own = frame && { module: frame[1]!, line: Number(frame[2]), column: Number(frame[3]) };
  return placeOf(error.cause) ?? own ?? undefined;
}

function tell(news: CheckNews | GraphNews): void {
  self.postMessage(news);
}
