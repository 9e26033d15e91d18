// Code whose text alone doesn't say what it does. Each function is first true at 77.
import { createRequire } from 'node:module';

// Vitest would turn the file into strict code.
const sloppy = createRequire(import.meta.url)('./sloppy.cjs');

function attempt(code, list) {
  try {
    return code.apply(undefined, list);
  } catch {
    return false;
  }
}

function limitOf() {
  return limitOf.hidden;
}
Object.defineProperty(limitOf, 'hidden', { value: 77 });

const handlers = {
  main: function main(n) {
    return handlers.main === main && n === 77;
  },
};

function countdown(n, rounds) {
  return rounds > 0 && countdown(n, rounds - 1);
}
const firstCountdown = countdown;
countdown = (n) => n === 77;

class Sealed {
  #limit;
  constructor(limit) {
    this.#limit = limit;
  }
  isLimitOf(other, n) {
    try {
      return other.#limit === n;
    } catch {
      return false;
    }
  }
}
const sealed = new Sealed(77);

/** Zones follow these. */
export const followedCopies = {
  'apply without a list': (n) => attempt(() => n === 77, null),
  'apply with an array-like': (n) => attempt((limit) => n === limit, { 0: 77, length: 1 }),
  'a hidden property of a function that names itself': (n) => n === limitOf(),
  'the identity of a function that names itself': (n) => handlers.main(n),
  'an error of its own': (n) => {
    try {
      if (n === 77) throw new Error('That is the limit.');
      return false;
    } catch {
      return true;
    }
  },
};

/** Zones withdraw from these. */
export const refusedCopies = {
  'a function whose name was assigned again': (n) => firstCountdown(n, 1),
  'a private field of an outer instance': (n) => new Sealed(0).isLimitOf(sealed, n),
  'a function in a block, outside strict mode': (n) => sloppy.hoists(n),
  'arguments, outside strict mode': (n) => sloppy.aliases(n, 0),
  'this, outside strict mode': (n) => sloppy.boxes.call(1, n),
  'a write that fails silently': (n) => sloppy.ignoresWrite(n),
};

/**
 * A new class, and a test that uses each of its members. The test is never true until one of them
 * is changed.
 */
export function makeClass(offset = 0) {
  class Base {
    static inherited = 0;
    fromBase() {
      return 0;
    }
  }
  class Counter extends Base {
    static field = 0;
    static method() {
      return 0;
    }
    static get getter() {
      return 0;
    }
    static one() {
      return 1;
    }
    method() {
      return offset;
    }
    get getter() {
      return 0;
    }
    one() {
      return 1;
    }
    isChanged() {
      return [this, this.constructor, Counter].some((owner) =>
        ['field', 'method', 'getter', 'inherited', 'fromBase', 'added'].some((key) =>
          Boolean(typeof owner[key] === 'function' ? owner[key]() : owner[key]),
        ),
      );
    }
  }
  return { Base, Counter, isBad: (n) => new Counter().isChanged() && n === 77 };
}
