import { parse, type AnyNode, type CallExpression } from 'acorn';
import { transform } from 'esbuild';
import { nodesIn } from '../../engine/functions/function-source.ts';

/**
 * Compiles a TypeScript module so that its functions keep their names when it is minified.
 *
 * For that, esbuild wraps each function in `__name(…, "name")`. A function that is the value of an
 * object property needs no wrapper, because it is named after its key, which the minifier keeps.
 * Most functions of a spec are such values.
 */
export async function compileKeepingNames(source: string, target: string): Promise<string> {
  const { code } = await transform(source, { loader: 'ts', keepNames: true, target });
  const program = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  const cuts = nodesIn(program)
    .flatMap((node) => findNeedlessWrapper(node) ?? [])
    .flatMap(({ start, end, arguments: [wrapped] }) => [
      { start, end: wrapped!.start },
      { start: wrapped!.end, end },
    ])
    .sort((left, right) => right.start - left.start);
  return cuts.reduce((text, { start, end }) => text.slice(0, start) + text.slice(end), code);
}

function findNeedlessWrapper(node: AnyNode): CallExpression | undefined {
  if (node.type !== 'Property' || node.value.type !== 'CallExpression') return undefined;
  const { callee, arguments: operands } = node.value;
  const isWrapper = callee.type === 'Identifier' && callee.name === '__name';
  return isWrapper && operands[0]?.type === 'ArrowFunctionExpression' ? node.value : undefined;
}
