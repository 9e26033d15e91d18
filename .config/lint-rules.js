// The project's own lint rules, as a plugin for Oxlint.

/**
 * Forbids `const [a, b] = [x, y]`, which makes the reader match names and values by position.
 * The rule `one-var` covers `const a = x, b = y`.
 */
const noParallelDeclaration = {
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

/** The getters of a `Step` that run its model. */
const computingGetters = 'stepper|slots|enabled|judged|causes|view|looks|derived|charts|truths';

const cast = 'No spec needs a cast: its types follow from what it declares.';
const explained = 'report/ only words a finished result. Compute this in check/explain.ts.';
const runners = ['object', 'object.object', 'object.callee', 'object.callee.object'];

export default {
  meta: { name: 'faultline' },
  rules: {
    'no-parallel-declaration': noParallelDeclaration,
    // `{} as T` names a type, and `as const` a value.
    'no-cast': forbid(cast, [
      'TSAsExpression:not([expression.properties.length=0]):not([typeAnnotation.typeName.name="const"])',
      'TSTypeAssertion',
      'TSNonNullExpression',
    ]),
    'no-skipped-test': forbid(
      'Every test runs.',
      runners.map(
        (runner) =>
          `MemberExpression[property.name=/^(only|skip|todo)$/][${runner}.name=/^(it|test|describe|suite|bench)$/]`,
      ),
    ),
    'no-concurrent-test': forbid(
      "Concurrent tests share one count of assertions, so Vitest can't require one of each.",
      ['MemberExpression[property.name="concurrent"][object.name=/^(it|test|describe)$/]'],
    ),
    'no-computing': forbid(explained, [
      'ImportExpression',
      `MemberExpression[property.name=/^(${computingGetters})$/]`,
      // Its `coverage` is a getter that may expand every state.
      'TSTypeReference[typeName.name="CheckResult"]',
    ]),
    'no-function-text': forbid('Read functions with src/engine/functions/function-source.ts.', [
      'MemberExpression[property.name="toString"][object.object.name="Function"]',
    ]),
  },
};

/** A rule that reports each node that matches one of the selectors. */
function forbid(message, selectors) {
  return {
    create: (context) => ({ [selectors.join(', ')]: (node) => context.report({ node, message }) }),
  };
}

function arrayLiteralIn(node) {
  if (node?.type === 'TSAsExpression') return arrayLiteralIn(node.expression);
  return node?.type === 'ArrayExpression' ? node : undefined;
}

/**
 * The fix that writes one statement for each value. Undefined if that would lose a type, a default
 * or a comment.
 */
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
