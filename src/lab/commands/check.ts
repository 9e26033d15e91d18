import { signal } from '@preact/signals';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { NearestViolation } from '../../traces/simulation/nearest-violation.ts';
import type { Model } from '../../protocol/model.ts';
import { counted } from '../../report/text-layout.ts';
import { currentPlace, open, type OpenProtocol } from '../state/lab.ts';
import { announcement } from '../state/page.ts';
import { addressOf, newWorker } from '../state/spec-files.ts';
import type {
  Checking,
  CheckNews,
  ContinueOrder,
  SearchCounters,
  WorkerTask,
} from '../state/worker-messages.ts';
import { branchOf, isSameState, selectedNode } from '../../traces/simulation/run.ts';
import { choicesTo, follow } from '../../traces/simulation/script.ts';
import { fullLabelOf } from '../../engine/system/action.ts';

/** A model, and where its code is. */
type Subject = Pick<OpenProtocol, 'entry' | 'settings'>;

/**
 * Gives a task to a worker of its own, which ends with the result.
 *
 * @param tell - Receives the progress and the result. A check goes on when `resume` is called.
 * @returns Ends the worker, without another message.
 */
export function askWorker(
  { entry, settings }: Subject,
  task: WorkerTask,
  tell: (news: CheckNews, resume: () => void) => void,
): () => void {
  const worker = newWorker();
  let isOver = false;
  const end = () => {
    isOver = true;
    worker.terminate();
  };
  const receive = (news: CheckNews) => {
    if (isOver) return;
    if (!['progress', 'looking', 'first advice'].includes(news.kind)) end();
    tell(news, () => worker.postMessage('continue' satisfies ContinueOrder));
  };
  worker.addEventListener('message', ({ data }: MessageEvent<CheckNews>) => receive(data));
  worker.addEventListener('error', ({ message }) => {
    receive({ kind: 'failed', problem: `The checker could not run: ${message}`, trace: undefined });
  });
  worker.postMessage({
    ...task,
    module: addressOf(entry.module),
    protocol: entry.protocol,
    settings,
  });
  return end;
}

/**
 * Starts a check.
 *
 * @param tell - Receives the current status, now and after every update.
 * @returns Ends the worker, without another update. A check that is only stopped keeps its worker
 *   and its memory.
 */
export function startCheck(
  subject: Subject,
  task: Extract<WorkerTask, { kind: 'check' }>,
  tell: (checking: Checking) => void,
): () => void {
  let counters: SearchCounters = { distinct: 0, generated: 0, frontier: 0, depth: 0, bytes: 0 };
  let startedAt = performance.now();
  let stoppedAt: number | undefined;
  let goOn = () => {};
  const seconds = () => ((stoppedAt ?? performance.now()) - startedAt) / 1000;
  const stop = () => {
    stoppedAt ??= performance.now();
    tell({ kind: 'stopped', counters, seconds: seconds(), resume });
  };
  const resume = () => {
    if (stoppedAt !== undefined) startedAt += performance.now() - stoppedAt;
    stoppedAt = undefined;
    goOn();
    tell({ kind: 'running', counters, seconds: seconds(), stop });
  };
  const end = askWorker(subject, task, (news, next) => {
    if (news.kind === 'result') tell({ kind: 'done', checked: news.checked, seconds: seconds() });
    if (news.kind === 'failed') tell(news);
    if (news.kind !== 'progress') return;
    [counters, goOn] = [news.counters, next];
    if (stoppedAt === undefined) resume();
  });
  resume();
  return end;
}

/** The search for the nearest violation in a model. */
interface Hint {
  readonly model: Model;
  /** Stops the search; undefined once it has ended. */
  readonly stop?: () => void;
  /**
   * The result of the search or, once the reader has left the path that it found, what to do next.
   */
  readonly text: string;
  /** For each state on the path to the violation, the label of the next step, and how far it is. */
  readonly steps?: readonly {
    readonly slots: Int32Array;
    readonly label: string;
    readonly text: string;
  }[];
}

const hint = signal<Hint | undefined>(undefined);

/** What the hint says in the selected state, with its next step if the state is on its path. */
export function hintHere({ model, session }: OpenProtocol) {
  const { stop, text = '', steps = [] } = hint.value?.model === model ? hint.value : {};
  const next = steps.find((step) => isSameState(step, selectedNode(session)));
  return { stop, text: next?.text ?? text, label: next?.label };
}

/**
 * Searches for the nearest violation from the selected state: that of the current task, if there is
 * one.
 */
export function askForHint(): void {
  const shown = open.value;
  const place = currentPlace.value;
  if (shown === undefined) return;
  const { model, session } = shown;
  const stage = place?.lesson.stages[place.stage];
  const property = stage?.kind === 'do' ? stage.goal.property : undefined;
  hint.value?.stop?.();
  const end = askWorker(
    shown,
    { kind: 'hint', from: choicesTo(selectedNode(session)), property },
    (news) => {
      if (news.kind === 'hint') hint.value = hintOf(shown, news.hint);
      if (news.kind === 'failed') hint.value = { model, text: news.problem };
      announcement.value = hintHere(shown).text;
    },
  );
  const stop = () => {
    end();
    hint.value = undefined;
  };
  hint.value = { model, stop, text: 'Searching from this state.' };
}

function hintOf({ model, session }: OpenProtocol, found: NearestViolation): Hint {
  if (found.kind === 'none') {
    const states = `${found.distinct.toLocaleString('en')} ${found.distinct === 1 ? 'state' : 'states'}`;
    const text = found.isAll
      ? `No invariant can be violated from here: all ${states} were checked.`
      : `No violation in the nearest ${states} from here. There may be one further away.`;
    return { model, text };
  }
  const { property, actions } = found;
  const isWitness = showsWitness(model.properties[property]?.kind);
  const goal = `${isWitness ? 'a state for' : 'a violation of'} ${property}`;
  if (actions.length === 0) return { model, text: `You have already reached ${goal}.` };
  const path = branchOf(follow(session, { steps: actions }).session).slice(
    selectedNode(session).depth,
  );
  const steps = actions.map((action, index) => ({
    slots: path[index]?.slots as Int32Array,
    label: fullLabelOf(path[index + 1]?.taken?.action ?? action),
    text: `★ leads to ${goal}: ${counted(actions.length - index, 'step')} more.`,
  }));
  return { model, steps, text: 'You have left the path of the hint. Search again from here.' };
}
