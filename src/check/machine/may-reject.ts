import {
  dottedName,
  isCallOf,
  refersTo,
  type ParsedFunction,
  type SyntaxNode,
} from '../../engine/functions/function-source.ts';

/**
 * Whether the code of a function shows that its promise can be rejected: outside `try`, it throws,
 * rejects, or waits for a call that isn't known to be safe (as `sleep` is). This only ranks a
 * finding: the missing `onError` is reported either way.
 */
export function mayReject(parsed: ParsedFunction | undefined): boolean {
  if (parsed === undefined) return false;
  const isInTry = (node: SyntaxNode) =>
    parsed.ancestorsOf(node).some((block) => {
      const statement = parsed.parentOf(block);
      return statement?.type === 'TryStatement' && statement.handler && statement.block === block;
    });
  const uncaught = parsed.nodes.filter((node) => !isInTry(node));
  if (uncaught.some(rejects)) return true;
  if (uncaught.some((node) => isCallOf(node, 'catch'))) return false;
  const awaited = uncaught.flatMap((node) =>
    node.type === 'AwaitExpression' || node.type === 'ReturnStatement' ? (node.argument ?? []) : [],
  );
  // In a chain such as `fetch(url).then(…)`, only the first call, `fetch`, decides whether the
  // promise may be rejected. That call starts at the same position in the code as the whole chain.
  const starts = new Set([...awaited, ...parsed.results].map(({ start }) => start));
  return uncaught.some((node) => {
    if (node.type !== 'CallExpression' || !starts.has(node.start)) return false;
    const callee = dottedName(node.callee);
    return callee !== undefined && !neverRejects.test(callee);
  });
}

/** Whether a syntax node throws, calls `reject`, or passes `reject` to another function. */
function rejects(node: SyntaxNode): boolean {
  if (node.type === 'ThrowStatement' || isCallOf(node, 'reject', 'rej')) return true;
  if (node.type === 'MemberExpression') return refersTo(node.object, 'reject');
  const given = 'arguments' in node ? (node.arguments as readonly SyntaxNode[]) : [];
  return given.some((argument) => refersTo(argument, 'reject', 'rej'));
}

const neverRejects =
  /^(?:(?:import_\w+|__vi_import_\d+__)\.)?(?:delay|sleep|wait|setTimeout|Promise\.(?:resolve|allSettled)|(?:Math|console)\.\w+)$|\.(?:filter|find|map|slice)$/;
