import { FaultlineError } from '../../base/errors.ts';
import type { Doubt } from '../../check/doubts.ts';
import { requireKnownNames } from '../../engine/audit/impossible-keys.ts';
import { callAgain } from '../../engine/audit/known-calls.ts';
import { callWithViews, PropertyKeys } from '../../engine/audit/property-keys.ts';
import { Spelling } from '../../engine/audit/spelling.ts';
import {
  keyOf,
  parseFunction,
  stringIn,
  type SyntaxNode,
} from '../../engine/functions/function-source.ts';
import { helpersOf } from '../../engine/functions/called-functions.ts';
import { runFunctionsIn } from '../../engine/functions/outer-variables.ts';
import type { AbsentName } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import type { LiveMessage } from './live-network.ts';
import type { LiveRun } from './live-run.ts';
import { liveEnvelope, LiveView, takeSnapshot } from './live-view.ts';

type AbsentDoubt = Extract<Doubt, { readonly kind: 'absent name' }>;

/** The number of runs in which the keys that properties read are recorded. */
const recordedRunsMax = 5;
/**
 * The number of runs whose last state is kept, because a property may read a key only in a rare
 * state.
 */
const lastViewsMax = 1000;
/**
 * In each recorded run, a property is evaluated again on further states until it has read this many
 * values. That takes about 10 ms.
 */
const readsMax = 4000;

/**
 * Finds the keys that properties read, and that no state of a program and no message has had in any
 * run. Such a property compares `undefined`, and so could pass whatever the programs do.
 */
export class MissingKeys {
  readonly #model: Model;
  readonly #spelling: Spelling;
  /** The keys that each property reads, by the property's name. */
  readonly #keys: ReadonlyMap<string, PropertyKeys>;
  readonly #recordedRuns: LiveRun[] = [];
  readonly #lastViews: View[] = [];
  /** The contexts of the processes in `#lastViews`, each with its role. */
  readonly #lastContexts: (readonly [string, readonly unknown[]])[] = [];
  /**
   * The keys of all contexts. A property may ask every process for a key that only one role has.
   */
  readonly #contextKeys = new Set<string>();
  /**
   * The message types that a property asks for but no run has sent, each with the name of that
   * property.
   */
  readonly #unsent = new Map<string, string>();
  readonly #sent = new Set<string>();
  /**
   * For each role that has started, whether its `state` function always returns an object literal
   * with fixed keys.
   */
  readonly #listsKeys = new Map<string, boolean>();

  constructor(model: Model) {
    this.#model = model;
    this.#spelling = new Spelling(model, () => model.processes.map(({ program }) => program));
    this.#keys = new Map(
      Object.keys(model.properties).map((name) => [
        name,
        new PropertyKeys(model, name, this.#spelling),
      ]),
    );
  }

  /** Whether the next run has to keep its views. */
  get isRecording(): boolean {
    return this.#recordedRuns.length < recordedRunsMax;
  }

  /** @throws FaultlineError `FL310` for an unknown member of a view, a list or a text. */
  noteRun(run: LiveRun): void {
    const { isRecording } = this;
    const last = new LiveView(takeSnapshot(run));
    if (this.#lastViews.length < lastViewsMax) {
      this.#lastViews.push(last);
      for (const { declaration, context } of run.processes)
        if (context !== undefined) this.#lastContexts.push([declaration.role, [context]]);
    }
    for (const { context } of run.processes) for (const key in context) this.#contextKeys.add(key);
    if (isRecording) this.#record(run, last);
    // A key that is read for the first time may have existed in an earlier run.
    for (const one of isRecording ? this.#recordedRuns : [run]) this.#showKeys(one);
  }

  /**
   * Throws if a property reads a key that can't exist or is misspelled. Any other missing key may
   * just appear in a rarer run.
   *
   * @throws FaultlineError `FL310`.
   */
  requirePossible(): void {
    for (const { property, absent } of [...this.list(), ...this.#recordLastViews()]) {
      const { kind, name, of, nearest, isMessage } = absent;
      // A property may say that a message is never sent.
      if (kind !== 'key') continue;
      const isMisspelled = this.#isMisspelled(absent);
      const isLeftOut =
        !name.includes('.') &&
        !this.#contextKeys.has(name) &&
        of.every((role) => this.#listsKeys.get(role));
      if (!isMisspelled && !isLeftOut) continue;
      const owner = isMessage ? 'no such message' : `no state of ${of.join(' or ')}`;
      const add = isMessage
        ? 'give the message that field.'
        : 'let state() return that key, if only with the value undefined.';
      throw new FaultlineError(
        'FL310',
        `The property ${property} reads "${name}", which ${owner} ever has.`,
        isMisspelled ? `write "${nearest}". Or, ${add}` : add,
      );
    }
  }

  list(): readonly AbsentDoubt[] {
    const ofKeys = listDoubts(this.#keys);
    const ofTypes = [...this.#unsent].flatMap(([name, property]) => {
      const meant = this.#spelling.meant(name, [...this.#sent]);
      return meant === undefined
        ? []
        : doubt(property, { kind: 'message', name, of: [], nearest: meant });
    });
    return [...ofKeys, ...ofTypes];
  }

  #isMisspelled({ name, nearest }: AbsentName): boolean {
    const [key = '', meant = ''] = [name, nearest].map((path) => path?.split('.').at(-1));
    if ([key, meant].sort().join() === 'length,size') return true;
    return !this.#spelling.knowsName(key) && this.#spelling.meant(key, [meant]) !== undefined;
  }

  #record(run: LiveRun, last: View): void {
    this.#recordedRuns.push(run);
    this.#spelling.learn([...listData(run)].map(([, values]) => values));
    const views = [...run.judge.views.splice(0), last];
    const stepAt = (at: number) => [views[at - 1] ?? views[at]!, views[at]!] as const;
    for (const [name, keys] of this.#keys)
      this.#recordSteps(name, keys, views.keys().map(stepAt).toArray());
  }

  /**
   * Evaluates the properties on the last state of each run, and checks the strings that they
   * compare with against the strings that occurred. Returns the keys that they read but didn't
   * find. Such a key may have existed in the middle of a run, so it is only reported if it can't
   * exist.
   */
  #recordLastViews(): readonly AbsentDoubt[] {
    const model = this.#model;
    if (this.#lastViews.length === 0) return [];
    const data = [
      ...this.#recordedRuns.flatMap((run) => [...listData(run)]),
      ...this.#lastContexts,
    ];
    const spelling = new Spelling(model, () => [data, this.#sent, textsOfPrograms(model)]);
    const steps = this.#lastViews.map((view) => [view, view] as const);
    const late = new Map<string, PropertyKeys>();
    for (const name of this.#keys.keys()) {
      const keys = new PropertyKeys(model, name, this.#spelling);
      this.#recordSteps(name, keys, steps, { spelling, countMax: 10 * readsMax });
      for (const [owner, values] of data) keys.see(owner, () => values);
      late.set(name, keys);
    }
    return listDoubts(late);
  }

  /**
   * Evaluates a property on a sample of steps, and records the keys that it reads. Each step is a
   * pair of views: before and after.
   */
  #recordSteps(
    name: string,
    keys: PropertyKeys,
    steps: readonly (readonly [View, View])[],
    { spelling = this.#spelling, countMax = readsMax } = {},
  ): void {
    const model = this.#model;
    const property = model.properties[name]!;
    // Only programs keep a log of their states.
    const ownerOf = (id: string) =>
      isMessageList(id) ? id : model.processes.find((one) => one.id === id && one.program)?.role;
    const recordAt = (at: number) => {
      const given = steps[at]!.slice(property.kind === 'stepInvariant' ? 0 : 1);
      const call = (watch: (view: View) => View) =>
        callAll(
          property,
          given.map((view) => this.#watchTypes(watch(view), name)),
        );
      return keys.record(call, ownerOf);
    };
    const call = () => {
      // The last state has the most data, so its number of reads determines how many states fit
      // into the limit.
      const stride = Math.ceil((steps.length * (1 + recordAt(steps.length - 1))) / countMax);
      for (let at = 0; at < steps.length - 1; at += stride) recordAt(at);
    };
    call();
    const reader = `The property ${name}`;
    requireKnownNames(model, spelling, { reader, declaration: property, call });
  }

  /** Wraps a view to record the message types that a property passes to `inFlight`. */
  #watchTypes(view: View, property: string): View {
    const inFlight = (type: string): unknown => {
      this.#unsent.set(type, property);
      return view.inFlight(type);
    };
    return new Proxy(view, {
      get: (_, key): unknown => (key === 'inFlight' ? inFlight : Reflect.get(view, key)),
    });
  }

  #showKeys(run: LiveRun): void {
    const open = [...this.#keys.values()].filter(
      (keys) => keys.needsWords || keys.list().length > 0,
    );
    if (this.#unsent.size > 0) {
      for (const { packet } of listMessages(run)) this.#sent.add(packet.type);
      for (const type of this.#sent) this.#unsent.delete(type);
    }
    for (const [owner, values] of open.length === 0 ? [] : listData(run)) {
      for (const keys of open) keys.see(owner, () => values);
      if (open.some(({ needsWords }) => needsWords)) this.#spelling.learn(values);
    }
    if (open.length === 0 && !this.#recordedRuns.includes(run)) return;
    for (const { setup, stateFunction } of run.programs) {
      const { role } = setup.declaration;
      if (stateFunction !== undefined && this.#listsKeys.get(role) !== false)
        this.#listsKeys.set(role, returnsLiteral(stateFunction));
    }
  }
}

function listDoubts(keysByProperty: ReadonlyMap<string, PropertyKeys>): readonly AbsentDoubt[] {
  return [...keysByProperty].flatMap(([property, keys]) =>
    keys
      .list()
      .map((one) => doubt(property, isMessageList(one.of[0]!) ? { ...one, isMessage: true } : one)),
  );
}

function doubt(property: string, absent: AbsentName): AbsentDoubt {
  return { kind: 'absent name', property, absent, extent: 'runs' };
}

/**
 * The string literals in the programs and their helpers. A rarer run may put any of these strings
 * into a state.
 */
function textsOfPrograms({ processes }: Model): readonly string[] {
  const functions = runFunctionsIn(processes.map(({ program }) => program));
  return [...functions, ...helpersOf(functions)]
    .flatMap((code) => parseFunction(code)?.nodes ?? [])
    .flatMap((node) => stringIn(node) ?? []);
}

/**
 * The states of a run by role, and its messages by the names under which a recorded view lists
 * them.
 */
function* listData(run: LiveRun): Iterable<[string, readonly unknown[]]> {
  for (const { setup, log } of run.programs)
    yield [setup.declaration.role, log.map(({ output }) => output.context)];
  const messages = listMessages(run).map(liveEnvelope);
  yield ['messages', messages];
  yield* Map.groupBy(messages, ({ type }) => `inFlight(${type})`);
}

function listMessages({ steps, network }: LiveRun): readonly LiveMessage[] {
  return [...steps.map(({ offer }) => offer), ...network.inFlight].filter(
    (offer): offer is LiveMessage => offer.packet !== undefined && offer.packet.kind !== 'notice',
  );
}

function isMessageList(name: string): boolean {
  return name === 'messages' || name.startsWith('inFlight(');
}

/**
 * Evaluates a property's predicates and also its conditions, `when` and `whenever`. A predicate may
 * only work in states where its condition is true.
 */
function callAll(property: Property, views: readonly View[]): void {
  callAgain(() => callWithViews(property, views));
  if ('when' in property) property.when?.(views[0]!);
  if ('whenever' in property) property.whenever(views[0]!);
}

/** Whether a function always returns the same keys, as `() => ({ term, log })` does. */
function returnsLiteral(code: () => unknown): boolean {
  const { body } = (parseFunction(code)?.root ?? {}) as { readonly body?: SyntaxNode };
  const first = body?.type === 'BlockStatement' ? body.body[0] : undefined;
  const result = first?.type === 'ReturnStatement' ? first.argument : body;
  return (
    result?.type === 'ObjectExpression' &&
    result.properties.every((one) => keyOf(one) !== undefined)
  );
}
