/**
 * Scans the source of modules for a random value or a date that is read at load time, and so makes
 * a constant differ between two checks.
 */
import {
  dottedName,
  isCallOf,
  keyOf,
  parseSource,
  refersTo,
  unwrap,
  type ParsedFunction,
  type SyntaxNode,
} from './function-source.ts';

/**
 * Finds the modules that may read a clock or a source of random values while they are loaded. Their
 * constants can then differ from one load to the next.
 *
 * @param sources - The code of modules that may import each other. A module that can't be parsed
 * counts if it mentions a clock or a source of random values anywhere.
 * @returns The entries of `sources` that may do so.
 */
export function findRandomAtLoad(sources: readonly string[]): readonly string[] {
  const parse = (source: string) =>
    parseSource(`async function () {${source.replace(/^#!/, '//')}\n}`);
  const suspects = sources.filter((source) =>
    /[rR]andom|\bhrtime\b|\.[nN]ow\b|new Date\b/.test(source),
  );
  const helpers = suspects.flatMap((source) => {
    const parsed = parse(source);
    return (
      parsed?.nodes.filter(isSource).flatMap((node) => functionNamesAround(parsed, node)) ?? []
    );
  });
  return (helpers.length === 0 ? suspects : sources).filter((source) => {
    const parsed = parse(source);
    if (parsed === undefined) return suspects.includes(source);
    return parsed.nodes.some(
      (node) => (isSource(node) || isCallOf(node, ...helpers)) && runsAtLoad(parsed, node, []),
    );
  });
}

const sourceNames =
  /(?:^|\.)(?:random(?:Int|Bytes|UUID)?|getRandomValues|hrtime(?:\.bigint)?|(?:Date|performance)\.now|Temporal\.Now\.\w+)$/;

function isSource(node: SyntaxNode): boolean {
  if (node.type === 'NewExpression')
    return node.arguments.length === 0 && refersTo(node.callee, 'Date');
  return node.type === 'CallExpression' && sourceNames.test(dottedName(node.callee) ?? '');
}

/**
 * The name of the enclosing function whose call runs a node. Empty if the node is at the top level
 * or in a deferred callback.
 */
function functionNamesAround(parsed: ParsedFunction, node: SyntaxNode): readonly string[] {
  const around = functionAround(parsed, node);
  if (around === parsed.root || isDeferred(parsed, around)) return [];
  const name = declaredName(parsed, around);
  return name === undefined ? functionNamesAround(parsed, around) : [name];
}

/**
 * Functions whose callbacks run later: those of test runners, and those that make actors and
 * actions.
 */
const deferring =
  /(?:^|\.)(?:it|test|(?:before|after)(?:Each|All)|from(?:Promise|Callback|Transition|\w*Observable)|assign|enqueueActions|emit|raise|log|send(?:To|Parent)?|reply|broadcast)\b/;

/**
 * Whether a node runs while its module is loaded.
 *
 * @param followed - The names of the functions that were already followed, to stop at recursion.
 */
function runsAtLoad(
  parsed: ParsedFunction,
  node: SyntaxNode,
  followed: readonly string[],
): boolean {
  const around = functionAround(parsed, node);
  if (around === parsed.root) return true;
  if (isDeferred(parsed, around)) return false;
  const name = declaredName(parsed, around);
  if (name === undefined) return runsAtLoad(parsed, around, followed);
  if (followed.includes(name)) return false;
  return parsed.variables.some(
    (use) =>
      use.name === name &&
      parsed.parentOf(use)!.type === 'CallExpression' &&
      !isDeferred(parsed, use) &&
      runsAtLoad(parsed, use, [...followed, name]),
  );
}

function functionAround(parsed: ParsedFunction, node: SyntaxNode): SyntaxNode {
  return parsed.ancestorsOf(node).find((one) => 'params' in one)!;
}

/**
 * Whether a function is a field, as actions and guards are, a method, or a callback that runs
 * later.
 */
function isDeferred(parsed: ParsedFunction, code: SyntaxNode): boolean {
  const parent = parsed.parentOf(code)!;
  if (parent.type === 'CallExpression') return deferring.test(parsed.textOf(unwrap(parent.callee)));
  // Jest wraps a whole module in a field whose name has angle brackets. That function isn't
  // deferred.
  return 'key' in parent && keyOf(parent)?.includes('<') !== true;
}

function declaredName(parsed: ParsedFunction, code: SyntaxNode): string | undefined {
  const declaration = code.type === 'FunctionDeclaration' ? code : parsed.parentOf(code)!;
  const id = 'id' in declaration ? declaration.id : undefined;
  return id?.type === 'Identifier' ? id.name : undefined;
}
