/**
 * A lint rule against `const [a, b] = [x, y]`, which makes the reader match names and values by position.
 * ESLint's own `one-var` covers `const a = x, b = y`.
 */
export const noParallelDeclaration = {
  meta: { fixable: 'code', messages: { parallel: 'Declare one variable in a statement.' } },
  create: (context) => ({
    'VariableDeclarator[id.type="ArrayPattern"]': (node) => {
      const values = arrayLiteralIn(node.init)?.elements ?? [];
      const isParallel =
        values.length > 1 &&
        values.length === node.id.elements.length &&
        values.every((value) => value !== null && value.type !== 'SpreadElement');
      if (!isParallel) return;
      context.report({ node, messageId: 'parallel', fix: splitFix(node, context.sourceCode) });
    },
  }),
};

function arrayLiteralIn(node) {
  if (node?.type === 'TSAsExpression') return arrayLiteralIn(node.expression);
  return node?.type === 'ArrayExpression' ? node : undefined;
}

/** The fix that writes one statement for each value. Undefined if that would lose a type, a default or a comment. */
function splitFix({ id, init, parent }, sourceCode) {
  const isExported = parent.parent.type === 'ExportNamedDeclaration';
  const statement = isExported ? parent.parent : parent;
  const isSafe =
    ['Program', 'BlockStatement', 'SwitchCase'].includes(statement.parent.type) &&
    parent.declarations.length === 1 &&
    init.type === 'ArrayExpression' &&
    id.typeAnnotation === undefined &&
    id.elements.every((name) => name !== null && !/^(Assignment|Rest)/.test(name.type)) &&
    sourceCode.getCommentsInside(statement).length === 0;
  if (!isSafe) return undefined;
  const keyword = isExported ? `export ${parent.kind}` : parent.kind;
  const lines = id.elements.map(
    (name, index) =>
      `${keyword} ${sourceCode.getText(name)} = ${sourceCode.getText(init.elements[index])};`,
  );
  return (fixer) => fixer.replaceText(statement, lines.join('\n'));
}
