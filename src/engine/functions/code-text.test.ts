import { describe, expect, it } from 'vitest';
import { codeText, readSource, writtenText } from './code-text.ts';

describe('codeText', () => {
  it.each([
    ['({ context }) => context.retries > 3', 'context.retries > 3'],
    ['function ({ event }) { return !event.ok }', '!event.ok'],
    ['guard({ context: c }) { return c.list[0]?.id === -1; }', 'c.list[0]?.id === -1'],
    ['({ event }) => event.late ? "yes" : f(event, 2)', "event.late ? 'yes' : f(event, 2)"],
    ['() => { log("a"); log("b"); }', "log('a') …"],
    ['() => {\n  log(1)\n  log(2)\n}', 'log(1) …'],
    ['() => ({ type: "NEXT", at: 1 })', "{ type: 'NEXT', at: 1 }"],
    ['() => {}', ''],
    ['({ text }) => /^https?:\\/\\//.test(text)', '/^https?:\\/\\//.test(text)'],
    ['({ text }) => { return !/[/"(]+/gi.test(text); }', '!/[/"(]+/gi.test(text)'],
    ['({ a, b }) => (a + 1) / b / 2', '(a + 1) / b / 2'],
  ])('summarizes a function: %s', (source, text) => {
    expect(readSource(source)?.text).toBe(text);
  });

  it.each([
    [
      "({ event }) => event.code === 'a' && x !== undefined",
      '({event})=>event.code==="a"&&x!==void 0',
    ],
    ['({ event }) => (event       ).output.size > 1000', '({event})=>event.output.size>1e3'],
    ['(id) => next(id)', 'id=>(0,import_ids.next)(id)'],
    ['(id) => next(id)', '(id) => __vi_import_0__.next(id)'],
  ])('gives the same text for compiled code: %s', (source, compiled) => {
    expect(readSource(compiled)?.text).toBe(readSource(source)?.text);
  });

  it('finds the type and keys of the returned object', () => {
    const code = "() => { const next = 1; return { ...rest, type: 'NEXT', next, 'a b': [1, 2] }; }";
    expect(readSource(code)).toMatchObject({ type: 'NEXT', keys: ['type', 'next', 'a b'] });
    expect(readSource('() => ({ type: kind, name })')).toMatchObject({ type: undefined });
  });

  it("shortens long code, and skips the engine's own", () => {
    expect(readSource(`() => "${'x'.repeat(200)}"`)?.text).toHaveLength(72);
    expect(codeText(Math.max)).toBeUndefined();
    expect(codeText((() => 1).bind(null))).toBeUndefined();
  });
});

describe('writtenText', () => {
  it.each([
    ['({ context }) => context.mode === Mode.Edit, target: "a" }', 'context.mode === Mode.Edit'],
    [
      '({ event }: { event: Pay }): boolean => event.card!.limit > 1_000 },',
      'event.card!.limit > 1_000',
    ],
    [
      '({ context }) =>\n  context.items\n    .some(isDue)\nconst next = 1',
      'context.items.some(isDue)',
    ],
    ['guard({ context }) { log("x"); return true }, other() {}', 'log("x") …'],
  ])('reads the function at the start of %j', (source, text) => {
    expect(writtenText(source)).toBe(text);
  });
});
