let count = 0;

/** Counts its calls in a module variable. */
export function countCall(): number {
  return ++count;
}

/** Throws on a known line. */
export function failInModule(): never {
  throw new Error('from the module');
}

/** Waits for an `import()`. */
export function importLater(): Promise<unknown> {
  return import('node:os');
}
