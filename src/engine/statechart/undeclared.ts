import { FaultlineError } from '../../base/errors.ts';

/** An undeclared value from the environment. */
export interface Undeclared {
  /** The source of the value, as the subject of a sentence: `fetchUser`. */
  readonly source: string;
  /** The action of the source: `done`, `error`, `next` or `sends`. */
  readonly outcome: string;
}

/**
 * An error for a chart that reads a value from the environment that its role doesn't declare.
 *
 * The checker can't choose the value itself, because the chart's reaction to an arbitrary value
 * would prove nothing.
 */
export class UndeclaredError extends FaultlineError {
  readonly undeclared: Undeclared;
  /** A value with the fields that the chart reads. */
  readonly example: unknown;

  constructor(where: string, undeclared: Undeclared, example: unknown) {
    const { source, outcome } = undeclared;
    const line = `actors: { ${keyText(source)}: { ${outcome}: [${exampleText(example)}] } }`;
    super(
      'FL216',
      `${where} reads ${whatGiven[outcome] ?? 'a value'} of ${source}, but that value is not declared.`,
      `add it to the options of the role, with all values that matter: ${line}.`,
    );
    this.undeclared = undeclared;
    this.example = example;
  }
}

const whatGiven: Readonly<Record<string, string>> = {
  done: 'the output',
  error: 'the error',
  next: 'the value',
  sends: 'an event',
};

function keyText(key: string): string {
  return /^[\w$]+$/.test(key) ? key : `'${key}'`;
}

/** A value as an author would write it in TypeScript. */
export function exampleText(value: unknown): string {
  if (typeof value === 'string') return `'${value}'`;
  if (Array.isArray(value)) return `[${value.map(exampleText).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).map(
    ([key, part]) => `${keyText(key)}: ${exampleText(part)}`,
  );
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}

/**
 * A stub for an undeclared value. A chart can read any field of it, so that one step shows all
 * fields that it needs.
 */
export class StandIn {
  readonly #fields = new Map<string, StandIn>();
  #example: unknown;
  readonly value: unknown;

  /** @param example - The value to suggest if the chart reads no field. */
  constructor(example: unknown) {
    this.#example = example;
    this.value = new Proxy(() => undefined, {
      get: (_, key) => this.#read(key),
      has: (_, key) => typeof key === 'string' && this.#field(key) !== undefined,
      apply: () => this.#field('result').value,
    });
  }

  /** A value with the fields that were read. */
  get example(): unknown {
    if (this.#fields.size === 0) return this.#example;
    return Object.fromEntries([...this.#fields].map(([key, field]) => [key, field.example]));
  }

  #read(key: string | symbol): unknown {
    if (key === Symbol.toPrimitive) return () => String(this.#example);
    if (key === Symbol.iterator || isOf(Array.prototype, key)) {
      this.#example = [];
      return methodOf([], key);
    }
    if (isOf(String.prototype, key)) return methodOf(String(this.#example), key);
    if (typeof key === 'symbol' || key === 'then' || key === 'toJSON') return undefined;
    return this.#field(key).value;
  }

  #field(key: string): StandIn {
    const known = this.#fields.get(key) ?? new StandIn(key);
    this.#fields.set(key, known);
    return known;
  }
}

/**
 * Whether a key is a member of this prototype, such as `Array.prototype`, and not one that all
 * objects have.
 */
function isOf(prototype: object, key: string | symbol): boolean {
  return Object.hasOwn(prototype, key) && !Object.hasOwn(Object.prototype, key);
}

function methodOf(value: string | readonly unknown[], key: string | symbol): unknown {
  const method = (value as unknown as Readonly<Record<string | symbol, unknown>>)[key];
  return typeof method === 'function' ? (method.bind(value) as unknown) : method;
}
