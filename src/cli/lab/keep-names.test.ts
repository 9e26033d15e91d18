import { expect, it } from 'vitest';
import { transform } from 'esbuild';
import { compileKeepingNames } from './keep-names.ts';

it('keeps the names of functions through minifying, and wraps only those that need it', async () => {
  const source = `
    const isReady = (count: number) => count > 0;
    const guards = {
      isReady,
      'is late': () => ({ nested: () => 1 }),
      other: function ownName() {},
    };
    export const names = [...Object.values(guards), guards['is late']().nested].map(({ name }) => name);`;
  const compiled = await compileKeepingNames(source, 'es2022');
  expect(compiled.match(/__name\(/g)).toHaveLength(2);
  const { code } = await transform(compiled, { minify: true, format: 'esm' });
  const { names } = (await import(`data:text/javascript,${encodeURIComponent(code)}`)) as {
    names: readonly string[];
  };
  expect(names).toEqual(['isReady', 'is late', 'ownName', 'nested']);
});
