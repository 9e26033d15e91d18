/**
 * Runs the user's functions on placeholders for unknown times and counters, so that zones see each
 * operation on such a value. It makes rewritten copies of the functions, and handles the calls
 * between them.
 */
import {
  boundParts,
  scriptsOfFunctions,
  variablesAround,
} from '../../../engine/functions/function-internals.ts';
import { isNative, parseFunction, sourceText } from '../../../engine/functions/function-source.ts';
import { coverageTables } from '../../../engine/functions/outer-variables.ts';
import { isActor } from '../../../engine/statechart/actor-tree.ts';
import { isMachine } from '../../../engine/xstate.ts';
import { isCollection, membersOf, objectsIn } from '../../../protocol/values/object-kinds.ts';
import { isObject } from '../../../protocol/records.ts';
import type { CodeSite } from '../cases.ts';
import { dateClass, dateOf, isSymbolicDate, type Terms } from '../terms.ts';
import { builtInRules, knownKey, type Code } from './built-ins.ts';
import { mayHoldSymbols, Operators } from './operators.ts';
import { addedNames, heldName, rewrite, rewrittenMark } from './rewrite.ts';
import { timeFrom } from './time-formats.ts';

// oxlint-disable-next-line no-restricted-globals -- Only to recognize the globals that the user's code takes.
const globals = globalThis;

/**
 * Calls rewritten copies of the user's functions, in which each operator calls `Operators`. When a
 * function is first called, it is compiled again from its own text, with the values of the
 * variables around it. So the function can be in any file, package or test.
 *
 * A proof rests on each copy doing what its original does. Where that isn't certain, the call is
 * aborted as unsupported.
 */
export class Instrumenter {
  readonly operators: Operators;
  /**
   * What `Date.now()` means in the running code: whether it may be called, whether any code has
   * called it, the placeholder for the unknown current time, and milliseconds to add to that time.
   */
  readonly clock = { isOn: false, isRead: false, symbol: 0, aheadMs: 0 };
  /**
   * While this is true, charts and properties run their original functions instead of the rewritten
   * ones. Their data must then have concrete times and counters.
   */
  isOff = false;
  /** How many functions were rewritten and compiled. It goes into the estimate of the work. */
  copyCount = 0;
  /**
   * What the running property calls in place of the functions of its view, such as `view.process`.
   * The map is cleared before each evaluation.
   */
  readonly viewFunctions = new Map<object, object>();
  readonly #terms: Terms;
  readonly #rules = builtInRules();
  readonly #copies = new WeakMap<object, Code>();

  constructor(terms: Terms) {
    this.#terms = terms;
    this.operators = new Operators(terms);
    for (const counts of objectsIn(
      coverageTables.map((name): unknown => Reflect.get(globals, name)),
    ))
      this.operators.coverageCounts.add(counts);
    for (const print of Object.values(globals.console))
      if (typeof print === 'function') this.replace(print as Code, () => undefined);
  }

  /**
   * What `Date.now()` returns in the running code: the placeholder for the unknown current time.
   */
  get time(): number {
    return this.#terms.add(this.clock.symbol, this.clock.aheadMs);
  }

  /**
   * Makes rewritten code call `replacement` in place of `code`. Without a replacement, `code` runs
   * as it is and isn't rewritten, which suits the functions of Faultline and XState.
   */
  replace(code: object, replacement = code): void {
    this.#copies.set(code, replacement as Code);
  }

  /**
   * Runs `work` while the iterator of strings and `toString` of dates are wrapped to detect
   * placeholders for unknown times and counters. Otherwise `[...text]` could take the digits of a
   * placeholder apart, or an error could quote a placeholder's date, without any operator noticing.
   */
  guardingTexts<Value>(work: () => Value): Value {
    const { operators } = this;
    const original = String.prototype[Symbol.iterator];
    String.prototype[Symbol.iterator] = function (this: string) {
      return original.call(operators.whole(this));
    };
    const dateText = Reflect.get(dateClass.prototype, 'toString');
    dateClass.prototype.toString = function (this: Date) {
      return isSymbolicDate(this) ? operators.text(this) : dateText.call(this);
    };
    this.replace(Reflect.get(dateClass.prototype, 'toString'));
    try {
      return work();
    } finally {
      dateClass.prototype.toString = dateText;
      String.prototype[Symbol.iterator] = original;
    }
  }

  /**
   * Calls a function with arguments that may contain placeholders for unknown times and counters.
   * If the function has a registered replacement, or is a built-in that `built-ins.ts` handles,
   * that version runs. Otherwise a rewritten copy of the function runs.
   */
  call(code: unknown, self: unknown, given: readonly unknown[]): unknown {
    if (this.isOff || typeof code !== 'function') return Reflect.apply(code as Code, self, given);
    const copy = (this.viewFunctions.get(code) as Code | undefined) ?? this.#copies.get(code);
    if (copy !== undefined) return Reflect.apply(copy, self, given);
    const rule = this.#rules.get(code);
    if (rule === undefined) {
      // In a process with actors, each actor has its own `getSnapshot` function, which is how an
      // actor is recognized here.
      if (isObject(self) && Object.hasOwn(self, 'getSnapshot') && isActor(self))
        this.#terms.giveUp('calls a method of an actor');
      if (sourceText(code).includes(rewrittenMark)) return Reflect.apply(code, self, given);
      return isNative(code)
        ? this.#callHidden(code as Code, self, given)
        : Reflect.apply(this.#copyOf(code), self, given);
    }
    return rule({
      self,
      given,
      operators: this.operators,
      run: (...changed): unknown => Reflect.apply(code, self, changed),
      follow: (callback) => this.follow(callback),
      refuse: () => this.#terms.refuse('computes with', self, given),
    });
  }

  /**
   * Wraps a function of the user, so that its rewritten copy runs even if the caller isn't
   * rewritten, such as XState or `Array.prototype.map`.
   */
  follow(code: unknown): Code {
    const call = (self: unknown, given: readonly unknown[]) => this.call(code, self, given);
    return function (...given) {
      return call(this, given);
    };
  }

  /**
   * Prepares a call in rewritten code: returns a function that takes the arguments. Undefined if
   * `code` is nullish, so that `f?.()` works.
   */
  callee(self: unknown, code: unknown, site: CodeSite): Code | undefined {
    if (code === undefined || code === null) return undefined;
    return (...given) => {
      this.#terms.site = site;
      return this.call(code, self, given);
    };
  }

  #readClock(): number {
    this.clock.isRead = true;
    return this.time;
  }

  /**
   * Calls a native or bound function, which has no source text to rewrite, and which `built-ins.ts`
   * doesn't handle.
   */
  #callHidden(code: Code, self: unknown, given: readonly unknown[]): unknown {
    const terms = this.#terms;
    if (code === globals.Date.now && this.clock.isOn) return this.#readClock();
    const [target, boundSelf, bound] = code.name.startsWith('bound ') ? boundParts(code) : [];
    if (target !== undefined) {
      const first = Array.from(bound as ArrayLike<unknown>);
      this.markOutside([boundSelf, first]);
      this.replace(code, (...rest: unknown[]) => this.call(target, boundSelf, [...first, ...rest]));
      return this.call(code, self, given);
    }
    const isStatic =
      self === Math || (typeof self === 'function' && Reflect.get(globals, self.name) === self);
    if (code.name === 'eval') this.operators.unknownSyntax();
    if (mayHoldSymbols([isStatic || self, given])) terms.refuse('may compute with', self, given);
    const result: unknown = Reflect.apply(code, self, given);
    // A function that native code returns, such as the result of `Function(text)`, could reach any
    // data unnoticed.
    if (typeof result === 'function') this.operators.unknownSyntax();
    return result;
  }

  /**
   * The operator `new` for rewritten code. Sets, Maps and dates may get placeholders for unknown
   * times and counters. For a class of the user, it instantiates the rewritten copy.
   */
  construct(type: Code, given: readonly unknown[], site: CodeSite): unknown {
    this.#terms.site = site;
    const known = type as unknown;
    const items = (given[0] ?? []) as Iterable<unknown[]>;
    if (known === Set)
      return [...items].reduce(
        (set, item) => set.add(knownKey(this.operators, set, item)),
        new Set(),
      );
    if (known === Map)
      return [...items].reduce(
        (map, [key, item]) => map.set(knownKey(this.operators, map, key), item),
        new Map(),
      );
    if (!isNative(type) || known === Error)
      return Reflect.construct(this.baseClass(type, site), given);
    if (type.prototype === dateClass.prototype) {
      if (given.length === 0 && this.clock.isOn) return dateOf(this.#readClock());
      if (given.length === 1 && mayHoldSymbols(given))
        return dateOf(timeFrom(this.#terms, given[0]));
    }
    if (known === Proxy || mayHoldSymbols(given)) this.#terms.refuse('may compute with', given);
    return Reflect.construct(type, given);
  }

  /**
   * The rewritten copy of a class, which rewritten code instantiates or extends in place of the
   * original.
   */
  baseClass(type: Code, site: CodeSite): Code {
    this.#terms.site = site;
    const text = sourceText(type);
    // `new Error(message)` converts its message to a string, and that message may be a placeholder
    // for an unknown time or counter.
    this.operators.hasSymbolicTexts ||= (type as unknown) === Error;
    if ((type as unknown) === Error || text.includes(rewrittenMark)) return type;
    if (isNative(type) || /\bstatic\s+#/.test(text)) this.operators.unknownSyntax();
    const copy = this.#copyOf(type);
    const { operators } = this;
    const prototype = type.prototype as object;
    const copied = copy.prototype as object;
    const isFaithful =
      operators.isSame(this.parentOf(type), this.parentOf(copy)) &&
      operators.isSame(this.parentOf(prototype), this.parentOf(copied)) &&
      (operators.classCopies.has(type) || hasWrittenMembers(type, copied));
    if (!isFaithful) this.#terms.giveUp('uses a class that was changed after its definition');
    operators.outside.add(prototype).add(copied);
    operators.classCopies
      .set(type, copy)
      .set(copy, type)
      .set(prototype, copied)
      .set(copied, prototype);
    return copy;
  }

  /**
   * Checks the value of `this` in rewritten code. A primitive is only allowed if the original runs
   * in strict mode, because sloppy mode would replace it by an object.
   */
  receiver(self: unknown, site: CodeSite): unknown {
    if (Object(self) === self) return self;
    this.#terms.site = site;
    this.#requireStrictMode(site.code!);
    return self;
  }

  /**
   * Aborts the user's code as unsupported unless the original function runs in strict mode, as
   * every rewritten copy does.
   */
  #requireStrictMode(code: object): void {
    if (scriptsOfFunctions()?.(code)?.isStrict() !== true)
      this.#terms.giveUp('needs "use strict" at the start of the file that it calls');
  }

  /**
   * `Object.getPrototypeOf`, which rewritten code calls to find the class that the original class
   * extends.
   */
  parentOf(object: object): unknown {
    return Object.getPrototypeOf(object);
  }

  #copyOf(code: object): Code {
    return this.#copies.getOrInsertComputed(code, () => {
      const rewritten = rewrite(parseFunction(code) ?? this.operators.unknownSyntax());
      const { text, sites, names, ownName, needsStrictMode } = rewritten;
      if (needsStrictMode) this.#requireStrictMode(code);
      const variables = [
        ...(names.length === 0 ? [] : variablesAround(code, names)),
        ...(ownName === undefined ? [] : [this.#ownVariable(code, ownName)]),
      ];
      const declared = variables.map(({ name }) => name);
      const values = variables.map(({ value }) => value);
      this.copyCount += 1;
      this.markOutside([
        code,
        values,
        names.map((name): unknown => declared.includes(name) || Reflect.get(globals, name)),
      ]);
      const make = this.#compile(declared, text);
      const copy = make(
        this.operators,
        this,
        sites.map((site) => ({ ...site, code })),
        values,
      ) as Code;
      this.operators.outside.add(copy);
      return copyProperties(code, copy) ? copy : this.operators.unknownSyntax();
    });
  }

  /**
   * The variable by which a recursive function calls itself. In a function expression, the name
   * always means that function. In a declaration, the name is an outer variable, and the call is
   * unsupported if that variable now holds something else.
   */
  #ownVariable(code: object, name: string): { readonly name: string; readonly value: unknown } {
    const [outer] = variablesAround(code, [name]);
    const isShadowed = outer ? outer.value !== code : (Reflect.get(globals, name) ?? code) !== code;
    if (isShadowed)
      this.#terms.giveUp(`calls a function whose name ${name} has another meaning, too`);
    return { name, value: code };
  }

  #compile(names: readonly string[], text: string): Code {
    try {
      // oxlint-disable-next-line typescript/no-implied-eval -- The text is that of a function which the check runs anyway.
      return new Function(
        ...addedNames,
        `"use strict"; let ${heldName}; const [${names.join()}] = arguments[3]; return (${text}\n);`,
      ) as Code;
    } catch {
      // A method with `super` or a private field only compiles inside its class.
      return this.operators.unknownSyntax();
    }
  }

  /**
   * Marks all objects that are reachable from a value as lying outside the state, so that code may
   * not change them.
   */
  markOutside(value: unknown): void {
    const { outside } = this.operators;
    for (const open = [value]; open.length > 0;) {
      const object = open.pop() as object;
      if (Object(object) !== object || outside.has(object)) continue;
      outside.add(object);
      if (!ArrayBuffer.isView(object) && !isMachine(object))
        for (const part of heldBy(object)) open.push(part);
    }
  }
}

/**
 * Gives the rewritten copy of a function or a class the current properties of its original, such as
 * static members. Returns whether that was possible.
 */
function copyProperties(original: object, copy: object): boolean {
  const keys = new Set([...Reflect.ownKeys(original), ...Reflect.ownKeys(copy)]);
  keys.delete('prototype');
  return [...keys].every((key) => {
    const property = Reflect.getOwnPropertyDescriptor(original, key);
    return property === undefined
      ? Reflect.deleteProperty(copy, key)
      : Reflect.defineProperty(copy, key, property);
  });
}

/**
 * Whether the prototype of a class still has exactly the members that the class's source text
 * defines. `copied` is the prototype of a fresh copy that was compiled from that text.
 */
function hasWrittenMembers(type: Code, copied: object): boolean {
  const parsed = parseFunction(type)!;
  const members = parsed.root.type === 'ClassExpression' ? parsed.root.body.body : [];
  const texts = members.flatMap((one) =>
    one.type === 'MethodDefinition' && !one.static ? parsed.textOf(one) : [],
  );
  const isWritten = (own: unknown, ofCopy: unknown) => {
    if (typeof own !== 'function' || typeof ofCopy !== 'function') return own === ofCopy;
    if (own === type) return ofCopy.prototype === copied;
    return own.name === ofCopy.name && texts.includes(sourceText(own)) && hasScopeOf(type, own);
  };
  const keys = new Set([type.prototype as object, copied].flatMap(Reflect.ownKeys));
  return [...keys].every((key) => {
    const own = Reflect.getOwnPropertyDescriptor(type.prototype as object, key);
    const other = Reflect.getOwnPropertyDescriptor(copied, key);
    if (own === undefined || other === undefined) return false;
    return Object.entries(own).every(([field, part]) => isWritten(part, Reflect.get(other, field)));
  });
}

/**
 * Whether a method closes over the same values as a class. Equal source text doesn't prove that the
 * method belongs to the class, because a factory gives all its classes the same text.
 */
function hasScopeOf(type: Code, method: object): boolean {
  const names = rewrite(parseFunction(method)!).names;
  const shared = names.filter((name) => rewrite(parseFunction(type)!).names.includes(name));
  if (shared.length === 0) return true;
  const own = variablesAround(method, shared);
  const ofClass = variablesAround(type, shared);
  return (
    own.length === ofClass.length &&
    own.every(({ value }, at) => Object.is(value, ofClass[at]!.value))
  );
}

/**
 * The values that an object holds, including the variables that its getters close over. Test
 * runners and compilers define the exports of a module as getters.
 */
function heldBy(object: object): readonly unknown[] {
  if (isCollection(object)) return membersOf(object);
  const tag: unknown = Reflect.get(object, Symbol.toStringTag);
  if (tag === 'Module' || '__esModule' in object) return Object.values(object);
  return Object.keys(object).map((key): unknown => {
    const { get, value } = Object.getOwnPropertyDescriptor(object, key) as {
      get?: object;
      value?: unknown;
    };
    const getter = tag === undefined ? parseFunction(get) : undefined;
    return getter === undefined ? value : variablesAround(get!, rewrite(getter).names);
  });
}
