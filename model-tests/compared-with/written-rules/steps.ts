import type {
  Action,
  BudgetSketch,
  MessageType,
  Rule,
  Shape,
  Sketch,
  TimerName,
} from './sketch.ts';

/**
 * The states and steps of a protocol, as docs/reference/faults.md describes them. This shares no
 * code with the engine and takes no shortcuts: read it next to the guide. If `check` finds
 * something else, one of the two is wrong.
 */

/** A running timer. A process lists them in the order in which they were started. */
interface Timer {
  readonly name: TimerName;
  readonly delay: number;
  /** Ticks until it fires. Those of overdue timers are negative: the lowest was due first. */
  readonly left: number;
  /**
   * With accurate timeouts: the awaited processes that have crashed or missed a message since it
   * was started.
   */
  readonly failed: readonly number[];
}

interface Process {
  readonly is: 'up' | 'paused' | 'down';
  readonly at: number;
  readonly count: number;
  /** Whether its input had `recovered`. */
  readonly hasRecovered: boolean;
  readonly timers: readonly Timer[];
  /** The counter on its disk, or null if nothing was written. */
  readonly disk: number | null;
  /** How many ticks its clock is ahead of true time. */
  readonly offset: number;
}

interface Message {
  readonly from: number;
  readonly to: number;
  readonly type: MessageType;
  /** Ticks until it has to arrive. */
  readonly left: number | null;
  /** Whether it was received, although the network keeps it. Only accurate timers ask for this. */
  readonly isReceived?: true;
}

type Kind =
  'drop' | 'duplicate' | 'reorder' | 'crash' | 'amnesia' | 'pause' | 'partition' | 'drift';

export interface State {
  readonly processes: readonly Process[];
  /** In a `fifo` network, each queue is in order. */
  readonly messages: readonly Message[];
  /** Which process can't send to which, as `from>to`. Undefined without a partition. */
  readonly cut: readonly string[] | undefined;
  /** The faults so far of each kind that has a limit, by process. */
  readonly used: Readonly<Partial<Record<Kind, readonly number[]>>>;
}

export interface Step {
  readonly label: string;
  readonly to: State;
  /** The process that enters a state, which starts its timers anew. */
  readonly enters?: number | undefined;
}

const delays = { soon: 2, late: 3 };
const noChange = (state: State) => state;

/** The rules by which a protocol behaves. */
export class Guide {
  readonly #sketch: Sketch;
  readonly #all: readonly number[];

  constructor(sketch: Sketch) {
    this.#sketch = sketch;
    this.#all = sketch.processes.map((_, process) => process);
  }

  /**
   * All processes start at the same moment. A crash may interrupt any first step, and clocks may
   * already be off.
   */
  initial(): readonly State[] {
    const { drift } = this.#sketch;
    const offsets = (process: number) =>
      drift && includes(drift, process) ? range(-drift.ticks, drift.ticks) : [0];
    const nothing: Process = {
      is: 'up',
      at: 0,
      count: 0,
      hasRecovered: false,
      timers: [],
      disk: null,
      offset: 0,
    };
    const empty: State = {
      processes: this.#all.map(() => nothing),
      messages: [],
      cut: undefined,
      used: {},
    };
    const initial = this.#all.reduce<readonly State[]>(
      (states, process) =>
        states.flatMap((state) =>
          offsets(process).flatMap((offset) => {
            const started = this.#start(withProcess(state, process, { offset }), process, null);
            // A process that crashes before it has sent anything would only seem to start later.
            const { opening = [] } = this.#sketch.processes[process] ?? {};
            return opening.some(({ kind }) => kind === 'send') ? started : started.slice(-1);
          }),
        ),
      [empty],
    );
    // No process has forgotten a question yet.
    return initial.map(({ processes, ...state }) => ({
      ...state,
      processes: processes.map((process) => ({
        ...process,
        timers: process.timers.map((timer) => ({ ...timer, failed: [] })),
      })),
    }));
  }

  steps(state: State): readonly Step[] {
    return [
      ...this.#deliveries(state),
      ...this.#timeouts(state),
      ...this.#stimuli(state),
      ...this.#messageFaults(state),
      ...this.#processFaults(state),
      ...this.#partitions(state),
      ...this.#ticks(state),
    ];
  }

  /**
   * Equal for equal states. Only in a `fifo` network does the order of messages matter, and only
   * within a queue.
   */
  keyOf(state: State): string {
    const texts = state.messages.map((message) => {
      const text = JSON.stringify(message);
      return { text, by: this.#sketch.order === 'fifo' ? `${message.from}>${message.to}` : text };
    });
    const messages = texts
      .toSorted((one, other) => (one.by < other.by ? -1 : Number(one.by > other.by)))
      .map(({ text }) => text);
    return JSON.stringify({ ...state, messages });
  }

  isDone({ is, at }: Process, process: number): boolean {
    return is !== 'down' && at === 2 && this.#sketch.processes[process]?.ends === true;
  }

  // Steps of the charts

  #deliveries(state: State): Step[] {
    return this.#receivable(state).flatMap((message) => {
      const { from, to, type } = message;
      const label = `deliver ${type} p${from} p${to}`;
      const copy = this.#sketch.order === 'set' && this.#sketch.duplicate;
      const stays = copy && this.#spend(state, 'duplicate', to);
      const taken =
        this.#sketch.delivery === 'keeps' ? this.#keep(state, message) : without(state, message);
      return [
        ...this.#react(taken, to, type, label),
        ...(stays ? this.#react(stays, to, type, `duplicate: ${label}`) : []),
      ];
    });
  }

  #keep(state: State, message: Message): State {
    if (this.#sketch.timeouts !== 'accurate') return state;
    const messages = state.messages.map((one) =>
      one === message ? { ...one, isReceived: true as const } : one,
    );
    return { ...state, messages };
  }

  /** The messages that can be delivered now. */
  #receivable(state: State): readonly Message[] {
    const { order, delivery, ignored } = this.#sketch;
    const waits = delivery === 'keeps' || ignored === 'deferred';
    return state.messages.filter((message, at) => {
      const { from, to, type } = message;
      const first = state.messages.findIndex((one) =>
        order === 'fifo' ? one.from === from && one.to === to : isSame(one, message),
      );
      return (
        first === at &&
        state.processes[to]?.is === 'up' &&
        !isCut(state, from, to) &&
        (!waits || this.#ruleFor(state, to, type) !== undefined)
      );
    });
  }

  #timeouts(state: State): Step[] {
    return this.#all.flatMap((process) => {
      const { is, timers } = state.processes[process] as Process;
      if (is !== 'up') return [];
      const firing = timers.filter((timer, at) => this.#canFire(state, process, timer, at));
      return firing.flatMap((timer) => {
        const rest = timers.filter((other) => other !== timer);
        const stopped = withProcess(state, process, { timers: rest });
        const label = `timeout ${timer.name} p${process}`;
        if (timer.name !== 'whole') return this.#react(stopped, process, timer.name, label);
        const { actions = [] } = this.#sketch.processes[process]?.whole ?? {};
        return named(label, this.#act(stopped, process, actions, noChange));
      });
    });
  }

  #canFire(state: State, process: number, timer: Timer, at: number): boolean {
    const { timeouts } = this.#sketch;
    if (timeouts === 'accurate') return this.#isAccurate(state, process, timer);
    if (timeouts === 'nondeterministic') return true;
    const { timers } = state.processes[process] as Process;
    const isFirst = timers.every(
      ({ left, delay }, other) =>
        left > timer.left || (left === timer.left && !(delay === timer.delay && other < at)),
    );
    return timer.left <= 0 && isFirst;
  }

  /**
   * "The timer fires only if none of them can answer any more, and no message from any of them is
   * on its way."
   */
  #isAccurate(state: State, process: number, { name, failed }: Timer): boolean {
    if (name !== 'soon') return true;
    const awaited = this.#awaited(process);
    const inFlight = state.messages.filter(({ to, type, isReceived }) => {
      const waits = this.#sketch.delivery === 'keeps' || this.#sketch.ignored === 'deferred';
      return !isReceived && (!waits || this.#ruleFor(state, to, type) !== undefined);
    });
    const neverHeals = this.#sketch.partition?.heal === false;
    const onItsWay = inFlight.filter(({ from, to }) => !(neverHeals && isCut(state, from, to)));
    const canAnswer = (other: number) => {
      const isQuestion = ({ from, to }: Message) => from === process && to === other;
      const isBlocked = isCut(state, other, process);
      const isHeld = isCut(state, process, other) && inFlight.some(isQuestion);
      const isForever = neverHeals && (isBlocked || isHeld);
      if (state.processes[other]?.is === 'down' || isForever) return false;
      return onItsWay.some(isQuestion) || !(isBlocked || failed.includes(other));
    };
    return (
      awaited.length > 0 &&
      !awaited.some(canAnswer) &&
      !onItsWay.some(({ from, to }) => awaited.includes(from) && to === process)
    );
  }

  #awaited(process: number): readonly number[] {
    return (this.#sketch.processes[process]?.awaits ?? []).filter((other) => other !== process);
  }

  #stimuli(state: State): Step[] {
    return this.#all
      .filter(
        (process) => state.processes[process]?.is === 'up' && this.#ruleFor(state, process, 'go'),
      )
      .flatMap((process) => this.#react(state, process, 'go', `go p${process}`));
  }

  #ruleFor(state: State, process: number, on: Rule['on']): Rule | undefined {
    const current = state.processes[process] as Process;
    if (this.isDone(current, process)) return undefined;
    return this.#sketch.processes[process]?.rules.find(
      (rule) => rule.in === current.at && rule.on === on,
    );
  }

  /** A process takes an event. Without a rule for it, nothing happens. */
  #react(state: State, process: number, on: Rule['on'], label: string): readonly Step[] {
    const rule = this.#ruleFor(state, process, on);
    if (rule === undefined) return [{ label, to: state }];
    const { to, actions } = rule;
    if (to === undefined) return named(label, this.#act(state, process, actions, noChange));
    const enter = (after: State) => this.#enter(after, process, to);
    return named(label, this.#act(state, process, actions, enter), process);
  }

  /** Entering a state stops the timers of the last one and starts its own. */
  #enter(state: State, process: number, at: number): State {
    const { timers } = state.processes[process] as Process;
    const entered = withProcess(state, process, { at, timers: [] });
    if (this.isDone(entered.processes[process] as Process, process)) return entered;
    const names = (['soon', 'late'] as const).filter((name) =>
      this.#sketch.processes[process]?.rules.some((rule) => rule.in === at && rule.on === name),
    );
    const started = names.map((name) => this.#timer(state, process, name, delays[name]));
    const kept = timers.filter(({ name }) => name === 'whole');
    return withProcess(state, process, { at, timers: [...kept, ...started] });
  }

  #timer(state: State, process: number, name: TimerName, delay: number): Timer {
    const { timeouts, partition } = this.#sketch;
    // A partition that drops the messages of a process counts as their loss.
    const failed =
      timeouts === 'accurate' && name === 'soon' && partition?.messages === 'dropped'
        ? this.#awaited(process).filter((other) => isCut(state, other, process))
        : [];
    return { name, delay, left: timeouts === 'timed' ? delay : 0, failed };
  }

  /** The first step of a process, after its start or a restart. */
  #start(state: State, process: number, disk: number | null): readonly State[] {
    const { opening = [], whole } = this.#sketch.processes[process] ?? {};
    const fresh = withProcess(state, process, {
      is: 'up',
      at: 0,
      count: disk ?? 0,
      hasRecovered: disk !== null,
      timers: whole ? [this.#timer(state, process, 'whole', whole.delay)] : [],
      disk,
    });
    return this.#act(fresh, process, opening, (after) => this.#enter(after, process, 0));
  }

  /**
   * What is left if a crash comes in the middle of a step, and last, the state after the whole
   * step.
   */
  #act(
    state: State,
    process: number,
    actions: readonly Action[],
    finish: (after: State) => State,
  ): readonly State[] {
    const isDurable = this.#sketch.processes[process]?.isDurable === true;
    const write = (before: State): State => {
      const count = ((before.processes[process]?.count ?? 0) + 1) % 3;
      return withProcess(before, process, { count, ...(isDurable && { disk: count }) });
    };
    const act = (before: State, action: Action) =>
      action.kind === 'count' ? write(before) : this.#send(before, process, action.to, action.type);
    // The first step begins with a write of the durable data.
    const { count, disk } = state.processes[process] as Process;
    const isFirst = disk === null && isDurable;
    const saved = withProcess(state, process, { disk: disk ?? (isDurable ? count : 0) });
    // A timer that the step starts also notices the loss of the step's messages.
    const finished = actions.reduce(
      (after, action) =>
        action.kind === 'send' && this.#isDropped(state, process, action.to)
          ? this.#lose(after, process, action.to)
          : after,
      finish(actions.reduce(act, saved)),
    );
    if (!this.#sketch.crash?.cutsBroadcast) return [finished];

    const lasting = actions.filter(({ kind }) => kind === 'send' || isDurable);
    const isWrite = (at: number) => (at < 0 ? isFirst : lasting[at]?.kind === 'count');
    const cuts = range(isFirst ? -1 : 0, lasting.length).flatMap((done) => {
      // Writes between two messages count as one.
      if (done >= 0 && isWrite(done - 1) && isWrite(done)) return [];
      const before = lasting.slice(0, Math.max(0, done));
      const written = before
        .filter(({ kind }) => kind === 'count')
        .reduce(write, done < 0 ? state : saved);
      const sent = before.filter((action) => action.kind === 'send');
      // A crash after the last message and the last write comes after the step.
      const isOver = (arriving: readonly Action[]) =>
        done === lasting.length && arriving.length === sent.length;
      return subsets(sent)
        .filter((arriving) => !isOver(arriving))
        .filter((arriving) => this.#sketch.order !== 'fifo' || keepsOrder(sent, arriving))
        .flatMap((arriving) => this.#crash(arriving.reduce(act, written), process) ?? []);
    });
    return [...cuts, finished];
  }

  #send(state: State, from: number, to: number, type: MessageType): State {
    const { order, delayMax } = this.#sketch;
    if (this.#isDropped(state, from, to)) return this.#lose(state, from, to);
    const message = { from, to, type, left: delayMax ?? null };
    const isThere = state.messages.some(
      (one) => one.from === from && one.to === to && one.type === type,
    );
    if (order === 'set' && isThere) return state;
    return { ...state, messages: [...state.messages, message] };
  }

  #isDropped(state: State, from: number, to: number): boolean {
    return isCut(state, from, to) && this.#sketch.partition?.messages === 'dropped';
  }

  // Faults

  /** What is left of the budgets after another fault, or undefined if it can't happen. */
  #spend(state: State, kind: Kind, process: number): State | undefined {
    const budget = this.#budget(kind);
    const { total } = this.#sketch;
    if (budget === undefined || !includes(budget, process)) return undefined;
    const { max, maxEach } = budget;
    const sum = (counts: readonly number[] = []) => counts.reduce((one, other) => one + other, 0);
    const counts = state.used[kind] ?? this.#all.map(() => 0);
    if (max !== 'unbounded' && sum(counts) >= max) return undefined;
    if (maxEach !== undefined && (counts[process] ?? 0) >= maxEach) return undefined;
    if (total !== undefined && sum(Object.values(state.used).flat()) >= total) return undefined;
    if (max === 'unbounded' && maxEach === undefined && total === undefined) return state;
    const after = counts.map((count, at) => count + Number(at === process));
    return { ...state, used: { ...state.used, [kind]: after } };
  }

  #budget(kind: Kind): BudgetSketch | undefined {
    const { crash } = this.#sketch;
    if (kind !== 'amnesia') return this.#sketch[kind];
    if (crash?.amnesia === undefined) return undefined;
    return { max: crash.amnesia, ...(crash.processes && { processes: crash.processes }) };
  }

  #messageFaults(state: State): Step[] {
    const { order } = this.#sketch;
    return state.messages.flatMap((message, at) => {
      const { from, to, type } = message;
      const name = `${type} p${from} p${to}`;
      const steps: Step[] = [];
      const dropped = this.#spend(state, 'drop', to);
      if (dropped)
        steps.push({
          label: `drop ${name}`,
          to: this.#lose(without(dropped, message, at), from, to),
        });
      const copied = order === 'set' ? undefined : this.#spend(state, 'duplicate', to);
      if (copied) {
        const messages = copied.messages.toSpliced(at, 0, message);
        steps.push({ label: `duplicate ${name}`, to: { ...copied, messages } });
      }
      const isBehind = state.messages
        .slice(0, at)
        .some((one) => one.from === from && one.to === to);
      const reordered = isBehind ? this.#spend(state, 'reorder', to) : undefined;
      if (reordered) {
        const messages = [message, ...reordered.messages.toSpliced(at, 1)];
        steps.push({ label: `reorder ${name}`, to: { ...reordered, messages } });
      }
      return steps;
    });
  }

  /** Accurate timers notice that a message between two processes was lost. */
  #lose(state: State, from: number, to: number): State {
    return this.#fail(this.#fail(state, from, to), to, from);
  }

  #fail(state: State, process: number, failed: number): State {
    if (this.#sketch.timeouts !== 'accurate' || !this.#awaited(process).includes(failed))
      return state;
    const timers = (state.processes[process] as Process).timers.map((timer) =>
      timer.name === 'soon' && !timer.failed.includes(failed)
        ? { ...timer, failed: [...timer.failed, failed].toSorted() }
        : timer,
    );
    return withProcess(state, process, { timers });
  }

  /** The process is down, and keeps what is on its disk. */
  #crash(state: State, process: number): State | undefined {
    const { crash } = this.#sketch;
    const down = state.processes.filter(({ is }) => is === 'down').length;
    if (crash === undefined || down >= (crash.atOnce ?? Infinity)) return undefined;
    const spent = this.#spend(state, 'crash', process);
    if (spent === undefined) return undefined;
    const crashed = withProcess(spent, process, {
      is: 'down',
      at: 0,
      count: 0,
      hasRecovered: false,
      timers: [],
    });
    return this.#all.reduce((next, other) => this.#fail(next, other, process), crashed);
  }

  #processFaults(state: State): Step[] {
    const { crash } = this.#sketch;
    return this.#all.flatMap((process) => {
      const steps: Step[] = [];
      const add = (label: string, to: State | undefined) => {
        if (to) steps.push({ label: `${label} p${process}`, to });
      };
      const { is, disk } = state.processes[process] as Process;
      if (is !== 'down') add('crash', this.#crash(state, process));
      if (is === 'down' && crash?.restart === true) {
        steps.push(...named(`restart p${process}`, this.#start(state, process, disk), process));
        const forgotten = this.#spend(state, 'amnesia', process);
        if (forgotten)
          steps.push(
            ...named(`amnesia p${process}`, this.#start(forgotten, process, null), process),
          );
      }
      const paused = is === 'up' ? this.#spend(state, 'pause', process) : undefined;
      if (paused) add('pause', withProcess(paused, process, { is: 'paused' }));
      if (is === 'paused') add('resume', withProcess(state, process, { is: 'up' }));
      return steps;
    });
  }

  #partitions(state: State): Step[] {
    const { partition } = this.#sketch;
    if (partition === undefined) return [];
    if (state.cut)
      return partition.heal ? [{ label: 'heal', to: { ...state, cut: undefined } }] : [];
    const scope = this.#all.filter((process) => includes(partition, process));
    const spent = this.#spend(state, 'partition', scope[0] ?? 0);
    if (spent === undefined) return [];
    return partition.shapes
      .flatMap((shape) => cutsOf(shape, scope))
      .filter((cut) => cut.length > 0)
      .map((cut) => {
        const divided = { ...spent, cut: cut.toSorted() };
        const label = `partition ${divided.cut.join(' ')}`;
        if (partition.messages === 'held') return { label, to: divided };
        const messages = state.messages.filter(({ from, to }) => !isCut(divided, from, to));
        const pairs = cut.map((pair) => pair.split('>').map(Number) as [number, number]);
        const unheard = pairs.reduce(
          (next, [sender, receiver]) => this.#fail(next, receiver, sender),
          divided as State,
        );
        const to = state.messages
          .filter((message) => !messages.includes(message))
          .reduce((next, lost) => this.#lose(next, lost.from, lost.to), unheard);
        return { label, to: { ...to, messages } };
      });
  }

  // Time

  /** All timers come one tick closer, or none or two if the clock of the process drifts. */
  #ticks(state: State): Step[] {
    if (this.#sketch.timeouts !== 'timed') return [];
    const isDue = state.processes.some(
      ({ is, timers }) => is === 'up' && timers.some(({ left }) => left <= 0),
    );
    // In a queue, the messages before a late one are received first.
    const isLate = state.messages.some(
      ({ from, to, left }) =>
        left === 0 && state.processes[to]?.is === 'up' && !isCut(state, from, to),
    );
    if (isDue || isLate) return [];
    const messages = state.messages.map((message) => ({
      ...message,
      left: message.left === null ? null : Math.max(0, message.left - 1),
    }));
    return this.#all
      .reduce<readonly State[]>(
        (states, process) =>
          states.flatMap((each) =>
            [0, 1, 2].flatMap((ticks) => this.#moveClock(each, process, ticks) ?? []),
          ),
        [{ ...state, messages }],
      )
      .map((to) => ({ label: hasDrifted(state, to) ? 'tick, drifting' : 'tick', to }));
  }

  #moveClock(state: State, process: number, ticks: number): State | undefined {
    const { drift } = this.#sketch;
    const { timers, offset } = state.processes[process] as Process;
    const after = {
      offset: offset + ticks - 1,
      timers: ranked(timers.map((timer) => ({ ...timer, left: timer.left - ticks }))),
    };
    if (ticks === 1) return withProcess(state, process, after);
    if (!drift || !includes(drift, process) || Math.abs(after.offset) > drift.ticks)
      return undefined;
    // Only drift that a timer can measure counts.
    const spent = timers.length > 0 ? this.#spend(state, 'drift', process) : state;
    return spent && withProcess(spent, process, after);
  }
}

/** The results of `act` as steps. */
function named(label: string, results: readonly State[], enters?: number): readonly Step[] {
  const last = results.length - 1;
  return results.map((to, at) =>
    at === last ? { label, to, enters } : { label: `crash during ${label}`, to },
  );
}

/** Whether a clock that runs a timer has drifted during a tick. */
function hasDrifted(before: State, after: State): boolean {
  return before.processes.some(
    ({ timers, offset }, process) =>
      timers.length > 0 && after.processes[process]?.offset !== offset,
  );
}

/** Replaces how long timers are overdue by their order, so that a pause can last forever. */
function ranked(timers: readonly Timer[]): readonly Timer[] {
  const overdue = [...new Set(timers.map(({ left }) => left).filter((left) => left <= 0))];
  const order = overdue.toSorted((one, other) => other - one);
  return timers.map((timer) =>
    timer.left > 0 ? timer : { ...timer, left: -order.indexOf(timer.left) },
  );
}

/** Which messages a partition of this shape blocks, once for each way to divide the processes. */
function cutsOf(shape: Shape, scope: readonly number[]): readonly (readonly string[])[] {
  const between = (some: readonly number[], others: readonly number[]) =>
    some.flatMap((from) => others.map((to) => `${from}>${to}`));
  const both = (some: readonly number[], others: readonly number[]) => [
    ...between(some, others),
    ...between(others, some),
  ];
  const halves = (ids: readonly number[]) =>
    subsets(ids)
      .map((half) => [half, ids.filter((id) => !half.includes(id))] as const)
      .filter(([half, rest]) => Math.abs(half.length - rest.length) <= 1);
  const others = (process: number) => scope.filter((other) => other !== process);
  if (shape === 'isolated') return scope.map((process) => both([process], others(process)));
  if (shape === 'halves') return halves(scope).map(([half, rest]) => both(half, rest));
  if (shape === 'oneWay')
    return scope.flatMap((process) => [
      between([process], others(process)),
      between(others(process), [process]),
    ]);
  if (shape === 'bridge')
    return scope.flatMap((process) =>
      halves(others(process)).map(([half, rest]) => both(half, rest)),
    );
  return [
    shape.flatMap((group, at) => between(group, shape.filter((_, other) => other !== at).flat())),
  ];
}

function isCut({ cut }: State, from: number, to: number): boolean {
  return cut?.includes(`${from}>${to}`) === true;
}

function isSame(one: Message, other: Message): boolean {
  return (
    one.from === other.from &&
    one.to === other.to &&
    one.type === other.type &&
    one.left === other.left
  );
}

function includes(
  { processes }: { readonly processes?: readonly number[] },
  process: number,
): boolean {
  return processes?.includes(process) ?? true;
}

function without(state: State, message: Message, at = state.messages.indexOf(message)): State {
  return { ...state, messages: state.messages.toSpliced(at, 1) };
}

function withProcess(state: State, process: number, change: Partial<Process>): State {
  const changed = { ...(state.processes[process] as Process), ...change };
  return { ...state, processes: state.processes.with(process, changed) };
}

function subsets<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  return items.reduce<readonly (readonly Item[])[]>(
    (all, item) => [...all, ...all.map((some) => [...some, item])],
    [[]],
  );
}

/** Whether no message arrives without those sent before it to the same process. */
function keepsOrder<Sent extends { readonly to: number }>(
  sent: readonly Sent[],
  arriving: readonly Sent[],
): boolean {
  return arriving.every((one) =>
    sent
      .slice(0, sent.indexOf(one))
      .every((before) => before.to !== one.to || arriving.includes(before)),
  );
}

function range(first: number, last: number): readonly number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}
