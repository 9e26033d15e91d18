import {
  dottedName,
  keyOf,
  namesIn,
  nodesIn,
  ParsedFunction,
  parseStatements,
  type SyntaxNode,
} from '../engine/functions/function-source.ts';

/**
 * Prints the syntax tree of a bundled spec without its prose: the sentences, citations and drawing
 * hints (`looks`) that no search reads. Specs with equal output have equal check results.
 *
 * A value counts as prose only by its position in a call of Faultline or XState. So a `title` in a
 * context counts as behavior, and so does every doubtful case: a field that the spec reads, an
 * object that has a second use, or code that runs at load time.
 */
export function behaviorOf(code: string): string {
  const bundle = parseBundle(code);
  const doubtful = new Set<Doubtful>();
  for (;;) {
    const found = findProse(bundle, doubtful);
    const needed = neededNodes(bundle, found.prose);
    const countBefore = doubtful.size;
    for (const one of findDoubtful(bundle, needed, found)) doubtful.add(one);
    if (doubtful.size === countBefore) return printTree(bundle, needed);
  }
}

type Identifier = Extract<SyntaxNode, { type: 'Identifier' }>;

/**
 * The locations of prose in a value. A string names the field that holds the prose, and the key `*`
 * stands for every key.
 */
type Layout = string | { [key: string]: Layout };

/**
 * The name of a field or the declaration of a variable that counts as behavior, whatever its
 * position.
 */
type Doubtful = string | Identifier;

const fields = (...names: readonly string[]): Record<string, Layout> =>
  Object.fromEntries(names.map((name) => [name, name]));

const transition = fields('description');
const state: Record<string, Layout> = {
  ...fields('description'),
  meta: { faultline: fields('subprotocols') },
  on: { '*': transition },
  after: { '*': transition },
  always: transition,
  onDone: transition,
  invoke: { onDone: transition, onError: transition },
};
state.states = { '*': state };
const notes = fields('harm', 'source');
const parameter = fields('says', 'group', 'onlyFor');
const protocol = {
  ...fields(
    'title',
    'about',
    'source',
    'sizeDescriptions',
    'legacySizes',
    'promises',
    'survivors',
    'logs',
  ),
  ...fields('aliases', 'scene', 'looks', 'resource', 'sentences', 'situations', 'freePlay'),
  ...fields('limits', 'outage', 'textbookRuns'),
  mutations: { '*': { ...fields('says', 'group'), charts: { '*': state } } },
};

/** The prose in the arguments of each function, by the function's origin: see `originOf`. */
const calls: readonly (readonly [origin: RegExp, Layout])[] = [
  [/^defineProtocol$/, { 0: protocol }],
  [/^(?:integer|boolean)$/, { 0: parameter }],
  [/^choice$/, { 1: parameter }],
  [/^propertiesFor\(\)\.deadlockFree$/, { 0: 'says', 1: notes }],
  [/^(?:propertiesFor\(\)\.refines|linearizable|pairwise)$/, { 0: 'says', 3: notes }],
  [/^(?:propertiesFor\(\)\.\w+|monitor)$/, { 0: 'says', 2: notes }],
  [/^(?:setup\(\)\.(?:extend\(\)\.)*)?createMachine$/, { 0: state }],
  [/^alterChart$/, { 1: state }],
  [/^asServer$/, { 1: fields('sentences', 'messageText', 'changeTexts') }],
];

/** The origins of the functions that are known to have no effect. */
const pureCalls = /^(?:propertiesFor(?:\(\)\.\w+)?|\[\]\.join)$/;

interface Bundle {
  readonly tree: ParsedFunction;
  /** The top-level statements, except the imports from Faultline and XState. */
  readonly statements: readonly SyntaxNode[];
  /** The exported name of each import from Faultline and XState, by its local name. */
  readonly imports: ReadonlyMap<string, string>;
  /** The declaration of each variable. Undefined for imports and globals. */
  readonly declarations: ReadonlyMap<SyntaxNode, Identifier | undefined>;
  /** The declarations of the variables that get another value later. */
  readonly reassigned: ReadonlySet<Identifier | undefined>;
}

function parseBundle(code: string): Bundle {
  const imports = new Map<string, string>();
  const statements = parseStatements(code).filter((node) => {
    if (node.type !== 'ImportDeclaration') return true;
    if (!/^(?:xstate|#?faultline|#faultline\/internal)$/.test(String(node.source.value)))
      return true;
    const named = node.specifiers.filter((one) => one.type === 'ImportSpecifier');
    for (const { local, imported } of named) imports.set(local.name, (imported as Identifier).name);
    return named.length < node.specifiers.length;
  });
  const tree = new ParsedFunction({ type: 'BlockStatement', body: statements } as SyntaxNode, code);
  const declarations = new Map(tree.variables.map((one) => [one, tree.bindingOf(one)?.id]));
  const targets = tree.nodes.flatMap((node) =>
    node.type === 'AssignmentExpression' ? namesIn(node.left) : [],
  );
  const reassigned = new Set(targets.map(({ id }) => declarations.get(id)));
  return { tree, statements, imports, declarations, reassigned };
}

interface FoundProse {
  readonly prose: ReadonlySet<SyntaxNode>;
  /**
   * Where the prose is within each expression or variable declaration that a known call's arguments
   * lead to.
   */
  readonly layouts: ReadonlyMap<SyntaxNode, Layout>;
}

/** Follows the arguments of the known calls through literals, spreads and variables. */
function findProse(bundle: Bundle, doubtful: ReadonlySet<Doubtful>): FoundProse {
  const prose = new Set<SyntaxNode>();
  const layouts = new Map<SyntaxNode, Layout>();
  const visit = (node: SyntaxNode | null | undefined, layout: Layout | undefined): void => {
    if (!node || layout === undefined || layouts.has(node)) return;
    if (typeof layout === 'string') {
      if (!doubtful.has(layout) && isInert(bundle, node)) prose.add(node);
      return;
    }
    layouts.set(node, layout);
    if (node.type === 'ObjectExpression') {
      for (const one of node.properties)
        visit(one, one.type === 'Property' ? layoutAt(layout, keyOf(one)) : layout);
    } else if (node.type === 'ArrayExpression') {
      if (0 in layout) visitArguments(node.elements, layout);
      else for (const one of node.elements) visit(one, layout);
    } else if (node.type === 'Property') visit(node.value, layout);
    else if (node.type === 'SpreadElement') visit(node.argument, layout);
    else if (node.type === 'Identifier') visitVariable(node, layout);
  };
  const visitVariable = (node: Identifier, layout: Layout): void => {
    const id = bundle.declarations.get(node);
    if (id === undefined || doubtful.has(id)) return;
    const declarator = bundle.tree.parentOf(id);
    if (id !== node) visit(id, layout);
    else if (declarator?.type === 'VariableDeclarator') visit(declarator.init, layout);
  };
  const visitArguments = (list: readonly (SyntaxNode | null)[], layout: Layout): void => {
    const spreadIndex = list.findIndex((one) => one?.type === 'SpreadElement');
    if (spreadIndex === 0) visit(list[0], layout);
    if (spreadIndex < 0) list.forEach((one, index) => visit(one, layoutAt(layout, `${index}`)));
  };
  for (const node of bundle.tree.nodes) {
    if (node.type !== 'CallExpression') continue;
    const origin = originOf(bundle, node.callee);
    const layout = calls.find(([pattern]) => pattern.test(origin))?.[1];
    if (layout === undefined) continue;
    visitArguments(node.arguments, layout);
    // Notes are optional, so adding a first citation to a property adds an argument, which must not
    // count as behavior.
    const last = node.arguments.at(-1);
    const isEmpty =
      last?.type === 'ObjectExpression' && last.properties.every((one) => prose.has(one));
    if (isEmpty && [notes, parameter].some((one) => one === layouts.get(last))) prose.add(last);
  }
  return { prose, layouts };
}

function layoutAt(layout: Layout, key: string | undefined): Layout | undefined {
  if (typeof layout === 'string') return undefined;
  return layout[key !== undefined && Object.hasOwn(layout, key) ? key : '*'];
}

/** How a value derives from an import, such as `setup().createMachine`. Unknown parts are `?`. */
function originOf(bundle: Bundle, node: SyntaxNode, seen: readonly SyntaxNode[] = []): string {
  const { tree, imports } = bundle;
  const follow = (next: SyntaxNode) => originOf(bundle, next, [...seen, node]);
  if (node.type === 'ArrayExpression') return '[]';
  if (node.type === 'CallExpression') return `${follow(node.callee)}()`;
  if (node.type === 'MemberExpression') return `${follow(node.object)}.${keyOf(node) ?? '?'}`;
  if (node.type !== 'Identifier' || seen.includes(node)) return '?';
  const binding = tree.bindingOf(node);
  if (binding === undefined) return imports.get(node.name) ?? '?';
  const { id, source, keys } = binding;
  if (bundle.reassigned.has(id)) return '?';
  if (typeof source === 'object') return [follow(source), ...keys].join('.');
  // The variable may be destructured from a callback's parameter, as in
  // `defineProtocol({ properties: ({ invariant }) => … })`.
  const [, field, , call] = tree.ancestorsOf(id).slice(2 * keys.length);
  const isTool =
    call?.type === 'CallExpression' &&
    keyOf(field!) === 'properties' &&
    follow(call.callee) === 'defineProtocol';
  return isTool ? ['propertiesFor()', ...keys].join('.') : '?';
}

/** Whether evaluating a node changes nothing. The functions in it are only defined. */
function isInert(bundle: Bundle, root: SyntaxNode): boolean {
  const mayWrite = (node: SyntaxNode) =>
    (node.type === 'CallExpression' && !pureCalls.test(originOf(bundle, node.callee))) ||
    /^(?:New|TaggedTemplate|Assignment|Update|Await|Yield|Import)Expression$/.test(node.type) ||
    (node.type === 'UnaryExpression' && node.operator === 'delete');
  return nodesIn(root)
    .filter(mayWrite)
    .every((node) =>
      bundle.tree.ancestorsOf(node).some((one) => 'params' in one && one.start >= root.start),
    );
}

/**
 * The nodes of the exports, of the statements with effects and of all that they refer to, without
 * the prose.
 */
function neededNodes(bundle: Bundle, prose: ReadonlySet<SyntaxNode>): ReadonlySet<SyntaxNode> {
  const { tree, statements, declarations } = bundle;
  const isDefinition = (node: SyntaxNode) =>
    /^(?:Variable|Function)Declaration$/.test(node.type) && isInert(bundle, node);
  const pending = new Set(statements.filter((node) => !isDefinition(node)));
  const needed = new Set([tree.root]);
  for (const statement of pending) {
    for (const node of nodesIn(statement)) {
      if (prose.has(node) || !needed.has(tree.parentOf(node)!)) continue;
      needed.add(node);
      const id = declarations.get(node);
      if (id !== undefined) pending.add(tree.ancestorsOf(id).at(-2)!);
    }
  }
  return needed;
}

/** The fields that the needed code reads, and the variables whose prose it may pass on as data. */
function* findDoubtful(
  { tree, declarations }: Bundle,
  needed: ReadonlySet<SyntaxNode>,
  { layouts }: FoundProse,
): Iterable<Doubtful> {
  const escapes = (node: SyntaxNode, layout: Layout | undefined): boolean => {
    if (layout === undefined || layouts.get(node) === layout) return false;
    const parent = tree.parentOf(node)!;
    const key = parent.type === 'MemberExpression' ? keyOf(parent) : undefined;
    if (key === undefined) return parent.type !== 'ExportSpecifier';
    // Calling a method, such as `map`, counts as using the whole list, including its prose.
    const outer = tree.parentOf(parent)!;
    return (
      ('callee' in outer && outer.callee === parent) ||
      /^\d/.test(key) ||
      escapes(parent, layoutAt(layout, key))
    );
  };
  for (const node of needed) {
    const isRead =
      node.type === 'MemberExpression' || tree.parentOf(node)?.type === 'ObjectPattern';
    const key = keyOf(node) ?? '';
    // A context is plain data, so `context.resource` can't be the field of a protocol.
    if (isRead && !(key in protocol && dottedName(node) === `context.${key}`)) yield key;
    const id = declarations.get(node);
    if (id !== undefined && escapes(node, layouts.get(id))) yield id;
  }
}

/**
 * Prints the needed nodes as text. It numbers the variables, because the bundler renames `log` to
 * `log2` as soon as drawing code declares another `log`.
 */
function printTree(
  { tree, imports, declarations }: Bundle,
  needed: ReadonlySet<SyntaxNode>,
): string {
  const numbers = new Map<Identifier, number>();
  return JSON.stringify(tree.root, (key, value: unknown) => {
    if (['start', 'end', 'shorthand'].includes(key) || typeof value === 'bigint') return undefined;
    if (Array.isArray(value))
      return (value as SyntaxNode[]).filter((one) => !one || needed.has(one));
    const variable = value as Identifier;
    if (!declarations.has(variable)) return value;
    const id = declarations.get(variable);
    if (id === undefined) return imports.get(variable.name) ?? value;
    if (!numbers.has(id)) numbers.set(id, numbers.size);
    return [id.name.replace(/\d+$/, ''), numbers.get(id)];
  });
}
