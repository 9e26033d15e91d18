// Ways in which code can look at a counter. Each function is false at first, and true for some
// later count.
import { distance } from 'fastest-levenshtein';

class Version {
  constructor(number) {
    this.number = number;
  }
  equals(other) {
    return other.constructor === this.constructor && other.number === this.number;
  }
  get isLast() {
    return this.number === 77;
  }
}
class Hidden {
  #count = 70;
  reaches(count) {
    this.#count += 7;
    return count >= this.#count;
  }
}
const extending = (Version) => class extends Version {};
const Mixed = extending(Hidden);
const Stale = class extends Error {};
const last = new Version(77);
const isAtLeast = ((limit, count) => count >= limit).bind(undefined, 77);
const limits = { none: Infinity, byId: { 'job-77': true } };

/** Zones follow these, and each is first true at 77. */
export const followedUses = {
  'an equality': (n) => n === 77,
  'a window': (n) => n > 76.5 && n < 78,
  'two thresholds': (n) => n < -5 || -n <= -77,
  truthiness: (n) => !(n - 77),
  'a default': (n) => (n - 77 || 'zero') === 'zero',
  'a switch': (n) => {
    switch (n + 1) {
      case 78:
        return true;
      default:
        return false;
    }
  },
  assignments: (n) => {
    const box = { n };
    box.n -= 78;
    box.n++;
    box.n &&= NaN;
    return box.n === 0;
  },
  'an optional chain': (n) => limits.missing?.at(n) ?? limits?.byId[`job-${n}`],
  'an index': (n) => [true][n - 77],
  in: (n) => n in { 77: 0 },
  includes: (n) => [77, 99].includes(n),
  'a filter by truthiness': (n) => [n - 77].filter(Boolean).length === 0,
  sort: (n) => [{ n }, { n: 76, isLimit: true }].sort((one, other) => one.n - other.n)[0].isLimit,
  'a Set': (n) => new Set([n, 77]).size === 1,
  'a Map': (n) => new Map([[n, true]]).get(77),
  'Math.min': (n) => Math.min(n, 77, limits.none) === 77,
  'Math.abs': (n) => Math.abs(n - 107) <= 30,
  'a text': (n) => 'job-' + n === 'job-77',
  'a text that is parsed': (n) => Number(`a:${n}`.split(':')[1]) > 76,
  JSON: (n) => JSON.parse(JSON.stringify({ n })).n > 76,
  'a bound function': isAtLeast,
  'a getter': (n) => new Version(n).isLast,
  'a comparison of classes': (n) => new Version(n).equals(last),
  'the name of a class': (n) => new Stale().constructor.name === 'Stale' && n === 77,
  'a mixin with a private field': (n) => new Mixed().reaches(n),
};

function* lastOnly() {
  if (this.n === 77) yield 1;
}
const table = new Proxy({}, { get: (_, key) => key === '77' });
export const outerData = { highest: 0, ids: [1, 2, 3] };
const registry = {
  get data() {
    return outerData;
  },
};

/** Zones can't follow these. */
export const refusedUses = {
  'a remainder': (n) => n % 256 === 0,
  bits: (n) => (n & 512) > 0,
  'a sum of counters': (n) => n + n === 154,
  'a fraction': (n) => n + 0.1 + 0.2 === 77.3,
  'the order of texts': (n) => `${n}` > '90',
  'the default sort': (n) => [n, 90].sort()[0] === 90,
  'the length of a text': (n) => String(n).length > 2,
  'a pattern for a length': (n) => [`${n}`].some(({ length }) => length === 3),
  'a pattern for characters': (n) => [`${n}`].some(([one, other]) => one === '7' && other === '7'),
  'touching digits': (n) => `1${n}` === '177',
  'a regular expression': (n) => /77/.test(n),
  'a typed array': (n) => Uint8Array.of(n)[0] === 0,
  'a key': (n) => Object.keys({ [n]: 0, 77: 0 })[0] === '77',
  'a package': (n) => distance(String(n), '777') === 0,
  'a caught error': (n) => {
    try {
      return n * 2 === 154;
    } catch {
      return false;
    }
  },
  'a loop': (n) => {
    let rounds = 0;
    while (rounds < n) rounds += 1;
    return rounds === 777;
  },
  'a borrowed getter': (n) => Object.assign(Object.create(Version.prototype), { number: n }).isLast,
  'a borrowed iterator': (n) => [...{ n, [Symbol.iterator]: lastOnly }].length > 0,
  'a proxy': (n) => table[n],
  'an outer list': (n) => n > 76 && outerData.ids.pop() === 1,
  'an outer record behind a getter': (n) => n > 76 && (registry.data.highest = n) > 777,
};
