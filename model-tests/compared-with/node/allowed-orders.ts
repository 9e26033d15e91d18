// The orders of callbacks that Node allows, from "The Node.js Event Loop" on nodejs.org. It imports
// nothing of Faultline.

/**
 * A callback that starts more tasks, or the clearing of a timer or an immediate. All timers have
 * the delay 0.
 */
export interface Task {
  readonly kind: (typeof taskKinds)[number];
  readonly name: string;
  readonly tasks: readonly Task[];
  /** The name of the task to clear. */
  readonly target?: string;
}

/** The kinds of tasks. */
export const taskKinds = [
  'timeout',
  'interval',
  'immediate',
  'tick',
  'promise',
  'microtask',
  'file',
  'clear',
] as const;

/** The tasks that a process starts when it starts, or when it gets a message. */
export interface Script {
  readonly origin: 'start' | 'message';
  readonly tasks: readonly Task[];
}

interface Loop {
  readonly phase: 'timers' | 'poll' | 'check';
  readonly order: readonly string[];
  /** In the order in which they were started. */
  readonly waiting: readonly Task[];
  /** The tasks that were waiting when this phase began, or when its message had been handled. */
  readonly ready: readonly Task[];
}

const phaseKinds = { timers: ['timeout', 'interval'], poll: ['file'], check: ['immediate'] };
const nextPhases = { timers: 'poll', poll: 'check', check: 'timers' } as const;

/** Every order in which the callbacks of a script may run, as names with spaces between them. */
export function listAllowedOrders({ origin, tasks }: Script): ReadonlySet<string> {
  const orders = new Set<string>();
  const seen = new Set<string>();
  const phase = origin === 'start' ? 'check' : 'poll';
  const first = runTicksAndPromises(
    startTasks({ phase, order: [], waiting: [], ready: [] }, tasks),
  );
  const files = first.waiting.filter(({ kind }) => kind === 'file');
  const open: Loop[] = [{ ...first, ready: phase === 'poll' ? files : [] }];
  for (const loop of open) {
    const key = JSON.stringify(loop);
    if (seen.has(key)) continue;
    seen.add(key);
    if (loop.waiting.length === 0) orders.add(loop.order.join(' '));
    else open.push(...listSuccessors(loop));
  }
  return orders;
}

/** A timer may not be due yet, and a file may not be ready. But all immediates of a phase run. */
function listSuccessors(loop: Loop): readonly Loop[] {
  const runnable = loop.phase === 'poll' ? loop.ready : loop.ready.slice(0, 1);
  const successors = runnable.map((task) => runTicksAndPromises(runCallback(loop, task)));
  if (loop.phase === 'check' && runnable.length > 0) return successors;
  const phase = nextPhases[loop.phase];
  const ready = loop.waiting.filter(({ kind }) => phaseKinds[phase].includes(kind));
  return [...successors, { ...loop, phase, ready }];
}

function runCallback(loop: Loop, task: Task): Loop {
  const after = { ...without(loop, task), order: [...loop.order, task.name] };
  if (task.kind !== 'interval') return startTasks(after, task.tasks);
  if (loop.order.includes(task.name)) return after;
  const started = startTasks(after, task.tasks);
  const isCleared = task.tasks.some(({ target }) => target === task.name);
  return isCleared ? started : { ...started, waiting: [...started.waiting, task] };
}

/** All ticks run, then all promises, and so on in turns. */
function runTicksAndPromises(start: Loop): Loop {
  let loop = start;
  for (const kinds of [['tick'], ['promise', 'microtask']]) {
    const findNext = () => loop.waiting.find(({ kind }) => kinds.includes(kind));
    for (let next = findNext(); next !== undefined; next = findNext()) {
      loop = runCallback(loop, next);
    }
  }
  return loop === start ? loop : runTicksAndPromises(loop);
}

function startTasks(start: Loop, tasks: readonly Task[]): Loop {
  return tasks.reduce((loop, task) => {
    if (task.kind !== 'clear') return { ...loop, waiting: [...loop.waiting, task] };
    const target = loop.waiting.find(({ name }) => name === task.target);
    const canClear = ['timeout', 'interval', 'immediate'].includes(target?.kind ?? '');
    return canClear ? without(loop, target!) : loop;
  }, start);
}

function without(loop: Loop, task: Task): Loop {
  const isOther = (other: Task) => other !== task;
  return { ...loop, waiting: loop.waiting.filter(isOther), ready: loop.ready.filter(isOther) };
}
