import { parse, type ImportDeclaration, type Program } from 'acorn';
import {
  dottedName,
  namesIn,
  nodesIn,
  type SyntaxNode,
} from '../../engine/functions/function-source.ts';
import { standIn } from '../../check/machine/stand-in.ts';
import type { Unloaded } from '../../protocol/machine.ts';
import { noteFixedSource } from '../../protocol/without-clock.ts';
import { emptyBrowser } from '../../check/machine/empty-browser.ts';
import { unlessBlocked } from './interference.ts';

/**
 * Makes a bundle load as far as it can. Each statement at its top level runs on its own; if one
 * fails, its variables get stubs. A machine rarely needs what fails outside its application: a
 * connection, a generated file, a web page.
 *
 * @param code - As esbuild writes it, with `var` for all variables at the top level.
 * @returns The same lines, so that the source map stays valid. They need a {@link PartialLoad} in
 *   `$load`.
 */
export function withEachStatementTried(code: string): string {
  let program: Program;
  try {
    program = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  } catch {
    // If the code can't be parsed here, it loads completely or not at all, and Node.js reports any
    // error.
    return code;
  }
  let tried = '';
  let at = 0;
  for (const statement of program.body) {
    tried += code.slice(at, statement.start);
    tried += triedStatement(statement, code.slice(statement.start, statement.end));
    at = statement.end;
  }
  return tried + code.slice(at);
}

function triedStatement(statement: SyntaxNode, text: string): string {
  if (statement.type === 'ImportDeclaration') {
    // A failed import from XState isn't stubbed, because it is a mistake in the machine itself.
    if (
      /\/(?:node_modules\/xstate\/|xstate-oldest\/|watched-xstate\b)/.test(
        String(statement.source.value),
      )
    )
      return text;
    return triedImport(statement) + text.replaceAll(/[^\n]/g, '');
  }
  const isVar = statement.type === 'VariableDeclaration' && statement.kind === 'var';
  // Don't wrap declarations other than `var` in a `try` block, which would hide them from the rest
  // of the file.
  if ((!isVar && statement.type.endsWith('Declaration')) || startsModule(statement)) return text;
  const names = isVar ? statement.declarations.flatMap(({ id }) => namesIn(id)) : [];
  const replaced = names.map(
    ({ id: { name } }) => `${name}=$load.standIn(${JSON.stringify(name)});`,
  );
  return `try{${withLimitedWaits(statement, text)}}catch($error){$load.fail($error);${replaced.join('')}}`;
}

/**
 * Lets each `await` outside a function fail if it waits for something that the guard has blocked.
 */
function withLimitedWaits(statement: SyntaxNode, text: string): string {
  const nodes = text.includes('await') ? nodesIn(statement) : [];
  const functions = nodes.filter((node) => 'params' in node);
  return nodes
    .filter(({ type }) => type === 'AwaitExpression')
    .filter((node) => !functions.some(({ start, end }) => start < node.start && node.end <= end))
    .flatMap(({ start, end }) => [
      { at: start + 'await'.length - statement.start, added: ' $load.unlessBlocked(' },
      { at: end - statement.start, added: ')' },
    ])
    .sort((first, second) => second.at - first.at)
    .reduce((code, { at, added }) => code.slice(0, at) + added + code.slice(at), text);
}

/**
 * Whether a statement is esbuild's `init_…()`. After that fails, the variables of a whole module
 * would be undefined.
 */
function startsModule(statement: SyntaxNode): boolean {
  if (statement.type !== 'ExpressionStatement') return false;
  const { expression } = statement;
  const call = expression.type === 'AwaitExpression' ? expression.argument : expression;
  return call.type === 'CallExpression' && /^init_\w+$/.test(dottedName(call.callee) ?? '');
}

function triedImport({ specifiers, source }: ImportDeclaration): string {
  const declared = specifiers.map((specifier) => {
    const { name } = specifier.local;
    return `var ${name}=$load.exported($module,${JSON.stringify(importedName(specifier))},"${name}");`;
  });
  return `var $module=await import(${source.raw}).catch($load.fail);${declared.join('')}`;
}

function importedName(specifier: ImportDeclaration['specifiers'][number]): string {
  if (specifier.type === 'ImportDefaultSpecifier') return 'default';
  if (specifier.type === 'ImportNamespaceSpecifier') return '*';
  const { imported } = specifier;
  return imported.type === 'Identifier' ? imported.name : String(imported.value);
}

/** What a file that was loaded in part lacks. */
export interface LoadedPart extends Unloaded {
  /** Whether all of the file has run, with examples for environment variables. */
  readonly lacksOnlyVariables: boolean;
}

/**
 * The helper object that a bundle from {@link withEachStatementTried} calls while it loads. It
 * supplies stubs, and records what has failed.
 */
export class PartialLoad {
  readonly #errors: unknown[] = [];
  readonly #names: string[] = [];
  #isLoading = true;

  /** Stubs for the globals of a browser, which many files read when they load. */
  readonly browser = new Proxy(emptyBrowser(), {
    get: (objects, name: string) => {
      noteFixedSource(name);
      if (this.#isLoading) this.#read.add(name);
      return objects[name];
    },
  });
  readonly #read = new Set<string>();

  /** The values that were generated for environment variables, by name. */
  readonly #examples = new Map<string, string>();

  /**
   * Wraps environment variables so that an unset API key or service address gets an example value.
   * Many programs refuse to load without these.
   */
  withExamples(variables: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
    return new Proxy(variables, {
      get: (_, name) => {
        if (typeof name !== 'string') return undefined;
        const [isOfService, isAddress] =
          /(?:KEY|TOKEN|SECRET|ID|(URL|URI|HOST|ENDPOINT))$/.exec(name) ?? [];
        if (this.#isLoading && isOfService !== undefined && variables[name] === undefined)
          this.#examples.set(name, isAddress === undefined ? name : 'http://localhost/');
        return variables[name] ?? this.#examples.get(name);
      },
      // Set the variable on the original object, because `process.env` rejects the property
      // definition that a proxy would make.
      set: (_, name, value) => Reflect.set(variables, name, value),
    });
  }

  readonly unlessBlocked = unlessBlocked;

  readonly fail = (error: unknown): undefined => {
    this.#errors.push(error);
  };

  standIn(variable: string): object {
    // esbuild names the variable for a CommonJS import after the package, as in `import_lodash2`.
    const name = variable.replace(/^import_(.*?)\d*$/, '$1');
    this.#names.push(name);
    return standIn(name, () => this.#isLoading);
  }

  /** @param module - Undefined if it could not be loaded. */
  exported(module: Readonly<Record<string, unknown>> | undefined, name: string, local: string) {
    if (module === undefined) return this.standIn(local);
    if (name === '*') return module;
    if (name in module) return module[name];
    // Like a bundler, also look for a named import among the fields of the default export.
    const whole = Object(module.default) as Readonly<Record<string, unknown>>;
    if (name in whole) return whole[name];
    this.fail(new Error(`A package has no export "${name}".`));
    return this.standIn(local);
  }

  /** Ends the loading, and says what is missing. */
  finish(): LoadedPart {
    this.#isLoading = false;
    const reasons = this.#errors.map((error) => {
      const [line = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
      return line.replace(/ imported from .*|\.$/, '');
    });
    const browser = [...this.#read].map((name) => `${name} is that of an empty page`);
    const examples = [...this.#examples].map(
      ([name, value]) => `${name} isn't set, and is assumed to be "${value}"`,
    );
    // The assumed variables come first and count as one reason, because a result lists only a few
    // reasons.
    const assumed = examples.length === 0 ? [] : [examples.join('; ')];
    return {
      names: this.#names,
      reasons: [...new Set([...assumed, ...reasons, ...browser])],
      lacksOnlyVariables: reasons.length + browser.length === 0 && examples.length > 0,
      lacksVariables: examples.length > 0,
    };
  }
}
