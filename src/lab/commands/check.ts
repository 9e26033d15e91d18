import { signal } from '@preact/signals';
import type { NearestViolation } from '../../traces/simulation/nearest-violation.ts';
import type { Model } from '../../protocol/model.ts';
import { currentPlace, open, type OpenProtocol } from '../state/lab.ts';
import { announcement } from '../state/page.ts';
import { addressOf, newWorker } from '../state/spec-files.ts';
import type {
  Checking,
  CheckNews,
  ContinueOrder,
  SearchCounters,
  HintOrder,
  ShortenOrder,
  FullCheckOrder,
} from '../state/worker-messages.ts';
import { branchOf, isSameState, selectedNode } from '../../traces/simulation/run.ts';
import { choicesTo, follow } from '../../traces/simulation/script.ts';

const nothingYet: SearchCounters = {
  distinct: 0,
  generated: 0,
  frontier: 0,
  depth: 0,
  bytes: 0,
  liveness: undefined,
};

/**
 * Starts a check in its own worker.
 *
 * @param tell - Receives the current status, now and after every update.
 * @returns Ends the worker, without another update. A check that is only stopped keeps its worker and its memory.
 */
export function startCheck(order: FullCheckOrder, tell: (checking: Checking) => void): () => void {
  const worker = newWorker();
  let counters = nothingYet;
  let startedAt = performance.now();
  let stoppedAt: number | undefined;
  let isWaiting = false;
  const secondsSoFar = () => ((stoppedAt ?? performance.now()) - startedAt) / 1000;
  let isOver = false;
  const update = (checking: Checking) => {
    if (!isOver) tell(checking);
  };
  const discard = () => {
    isOver = true;
    worker.terminate();
  };
  const end = (checking: Checking) => {
    update(checking);
    discard();
  };
  const stop = () => {
    stoppedAt ??= performance.now();
    update({ kind: 'stopped', counters, seconds: secondsSoFar(), resume });
  };
  const resume = () => {
    if (stoppedAt !== undefined) startedAt += performance.now() - stoppedAt;
    stoppedAt = undefined;
    if (isWaiting) worker.postMessage('continue' satisfies ContinueOrder);
    isWaiting = false;
    update({ kind: 'running', counters, seconds: secondsSoFar(), stop });
  };
  worker.addEventListener('message', ({ data }: MessageEvent<CheckNews>) => {
    switch (data.kind) {
      case 'progress':
        counters = data.counters;
        isWaiting = true;
        if (stoppedAt === undefined) resume();
        break;
      case 'result': {
        end({ kind: 'done', checked: data.checked, seconds: secondsSoFar() });
        break;
      }
      case 'failed':
        end(data);
        break;
      case 'hint':
      case 'shortened':
        // This worker is never asked for one.
        break;
    }
  });
  worker.addEventListener('error', ({ message }) => {
    end({ kind: 'failed', problem: `The checker could not run: ${message}`, trace: undefined });
  });
  worker.postMessage(order);
  resume();
  return discard;
}

/** The result of a search for a hint. */
export type HintResult = NearestViolation | { readonly kind: 'failed'; readonly problem: string };

/**
 * Searches for a hint in its own worker.
 *
 * @param tell - Called once, unless the search is stopped first.
 * @returns Stops the search.
 */
export function startHint(order: HintOrder, tell: (found: HintResult) => void): () => void {
  return askWorker(order, (news) => {
    if (news.kind === 'hint') tell(news.hint);
    else if (news.kind === 'failed') tell({ kind: 'failed', problem: news.problem });
  });
}

/**
 * Sends a worker a request that has a single answer.
 *
 * @param tell - Called once, unless the work is stopped first.
 * @returns Stops the work.
 */
export function askWorker(
  order: HintOrder | ShortenOrder,
  tell: (news: CheckNews) => void,
): () => void {
  const worker = newWorker();
  const end = (news: CheckNews) => {
    worker.terminate();
    tell(news);
  };
  worker.addEventListener('message', ({ data }: MessageEvent<CheckNews>) => {
    end(data);
  });
  worker.addEventListener('error', ({ message }) => {
    end({ kind: 'failed', problem: `The worker could not run: ${message}`, trace: undefined });
  });
  worker.postMessage(order);
  return () => {
    worker.terminate();
  };
}

/** Hints explore fewer states than checks, because the reader is waiting. */
export const hintStatesMax = 50_000;

/** The path to the violation: for each state, the label of the next step. */
interface HintWay {
  readonly model: Model;
  readonly property: string;
  readonly steps: readonly { readonly slots: Int32Array; readonly label: string }[];
}

/** The status of the search for a hint. */
export type HintStatus =
  | { readonly kind: 'none' }
  | { readonly kind: 'running'; readonly model: Model; readonly stop: () => void }
  | { readonly kind: 'found'; readonly way: HintWay }
  | { readonly kind: 'nothing'; readonly model: Model; readonly words: string };

/** The status of the search for a hint. */
export const hint = signal<HintStatus>({ kind: 'none' });

/** Searches for the nearest violation from the selected state. */
export function askForHint(): void {
  const shown = open.value;
  if (shown === undefined || hint.value.kind === 'running') return;
  const { entry, settings, session, model } = shown;
  const order = {
    module: addressOf(entry.module),
    protocol: entry.protocol,
    settings,
    statesMax: hintStatesMax,
    from: choicesTo(selectedNode(session)),
    property: taskProperty(),
  };
  const stop = startHint(order, (found) => {
    hint.value = hintOf(shown, found);
    const now = hint.value;
    announcement.value =
      now.kind === 'found'
        ? `Found ${goalText(shown, now.way.property)} in ${now.way.steps.length} steps.`
        : now.kind === 'nothing'
          ? now.words
          : '';
  });
  hint.value = {
    kind: 'running',
    model,
    stop: () => {
      stop();
      hint.value = { kind: 'none' };
    },
  };
}

/** The property that the current task is about; undefined if it is about none. */
function taskProperty(): string | undefined {
  const place = currentPlace.value;
  const stage = place?.lesson.stages[place.stage];
  return stage?.kind === 'do' ? stage.goal.property : undefined;
}

/** Names what a hint leads to: a violation or, for a `reachable` property, a state that it describes. */
function goalText({ model }: Pick<OpenProtocol, 'model'>, property: string): string {
  const isWitness = model.properties[property]?.kind === 'reachable';
  return isWitness ? `a state for ${property}` : `a violation of ${property}`;
}

/** The next step of the hint, where it leads, and the number of steps left; undefined off the path. */
export function hintHere({ model, session }: OpenProtocol) {
  const now = hint.value;
  if (now.kind !== 'found' || now.way.model !== model) return undefined;
  const { steps, property } = now.way;
  const at = steps.findIndex((step) => isSameState(step, selectedNode(session)));
  const next = steps[at];
  if (next === undefined) return undefined;
  return { to: goalText({ model }, property), label: next.label, count: steps.length - at };
}

function hintOf({ model, session }: OpenProtocol, found: HintResult): HintStatus {
  if (found.kind === 'failed') return { kind: 'nothing', model, words: found.problem };
  if (found.kind === 'none') return { kind: 'nothing', model, words: nothingText(found) };
  if (found.actions.length === 0) {
    const words = `You have already reached ${goalText({ model }, found.property)}.`;
    return { kind: 'nothing', model, words };
  }
  const { depth } = selectedNode(session);
  const followed = follow(session, { steps: found.actions });
  const nodes = branchOf(followed.session).slice(depth, depth + found.actions.length + 1);
  const steps = nodes.slice(1).map(({ taken }, index) => ({
    slots: nodes[index]?.slots as Int32Array,
    label: taken?.label ?? '',
  }));
  return { kind: 'found', way: { model, property: found.property, steps } };
}

function nothingText({ isAll, distinct }: Extract<HintResult, { kind: 'none' }>): string {
  const states = `${distinct.toLocaleString('en')} ${distinct === 1 ? 'state' : 'states'}`;
  return isAll
    ? `No invariant can be violated from here: all ${states} were checked.`
    : `No violation in the nearest ${states} from here. There may be one further away.`;
}
