import { Script } from 'node:vm';
import { standIn } from '../../machine/stand-in.ts';
import type { Unloaded } from '../../protocol/machine.ts';
import { noteFixedSource } from '../../protocol/without-clock.ts';
import { emptyBrowser } from '../../engine/statechart/browser.ts';

/**
 * Makes a bundle load as far as it can. Each statement at its top level runs on its own; if one fails, its variables get
 * stand-ins. A machine rarely needs what fails outside its application: a connection, a generated file, a web page.
 *
 * @param code - As esbuild writes it, with `var` for all variables at the top level.
 * @returns The same lines, so that the source map stays valid. They need a {@link PartialLoad} in `$load`.
 */
export function withEachStatementTried(code: string): string {
  const parts: string[] = [];
  let open = '';
  // A line that isn't indented begins a statement, unless it is inside a text.
  for (const lines of code.split(/(?<=\n)(?=[^\s)\]}])/)) {
    open += lines;
    const tried = triedStatement(open.trimEnd());
    if (tried === undefined) continue;
    parts.push(tried + open.slice(open.trimEnd().length));
    open = '';
  }
  return parts.join('') + open;
}

/** Undefined if the statement isn't complete. */
function triedStatement(text: string): string | undefined {
  const imported = /^import\s*(?:([^"]*?)\s*from\s*)?("[^\n]*?")(?: with \{.*\})?;$/.exec(text);
  if (imported !== null) {
    const [, names = '', from = ''] = imported;
    // A name that XState lacks is a mistake in the machine itself.
    if (/\/node_modules\/xstate(?:-oldest)?\//.test(from)) return text;
    return triedImport(names, from) + text.replaceAll(/[^\n]/g, '');
  }
  if (/^export\b/.test(text)) return text;
  if (!isComplete(text)) return undefined;
  // After `init_…()` fails, the variables of a whole module would be undefined.
  if (/^(?:\/[/*]|(?:async )?function\b|(?:await )?init_\w+\(\);)/.test(text)) return text;
  const names = declaredIn(text);
  const replaced = names.map((name) => `${name}=$load.standIn(${JSON.stringify(name)});`);
  return `try{${text}}catch($error){$load.fail($error);${replaced.join('')}}`;
}

function isComplete(text: string): boolean {
  try {
    new Script(`async()=>{${text.replaceAll('import.meta', 'meta')}\n}`);
    return true;
  } catch {
    return false;
  }
}

/** The variables of `var a = …` or `var { a, b: c } = …`. esbuild gives each declaration a statement of its own. */
function declaredIn(text: string): readonly string[] {
  const [, name, pattern = ''] = /^var (?:([\w$]+)|([[{][^]*?[\]}]) = )/.exec(text) ?? [];
  if (name !== undefined) return [name];
  const withoutDefaults = pattern.replaceAll(/ = [^,]*/g, ',');
  return withoutDefaults.match(/[A-Za-z_$][\w$]*(?=\s*[,\]}])/g) ?? [];
}

/** @param names - What stands between `import` and `from`. */
function triedImport(names: string, from: string): string {
  const [outside = '', inside = ''] = names.split(/[{}]/);
  const listed = (text: string) => text.split(',').flatMap((one) => one.trim() || []);
  const pairs = [
    ...listed(outside).map((one) => (one.startsWith('*') ? one : `default as ${one}`)),
    ...listed(inside),
  ].map((one) => one.replaceAll('"', '').split(' as '));
  const declared = pairs.map(([name, local = name]) => {
    return `var ${local}=$load.exported($module,${JSON.stringify(name)},"${local}");`;
  });
  return `var $module=await import(${from}).catch($load.fail);${declared.join('')}`;
}

/** What a file that was loaded in part lacks. */
export interface LoadedPart extends Unloaded {
  /** Whether all of the file has run, with examples for environment variables. */
  readonly lacksOnlyVariables: boolean;
}

/** What a bundle from {@link withEachStatementTried} calls while it loads. */
export class PartialLoad {
  readonly #errors: unknown[] = [];
  readonly #names: string[] = [];
  #isLoading = true;

  /** The objects of a browser, which many files read when they load. */
  readonly browser = new Proxy(emptyBrowser, {
    get: (objects, name: string) => {
      noteFixedSource(name);
      if (this.#isLoading) this.#read.add(name);
      return objects[name];
    },
  });
  readonly #read = new Set<string>();

  /** The values that were made up for environment variables, by name. */
  readonly #examples = new Map<string, string>();

  /**
   * Environment variables, with an example for each key or address of a service that isn't set. Many programs refuse to
   * load without them.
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
      // `process.env` accepts no definition of a property through a proxy.
      set: (_, name, value) => Reflect.set(variables, name, value),
    });
  }

  readonly fail = (error: unknown): undefined => {
    this.#errors.push(error);
  };

  standIn(variable: string): object {
    // esbuild calls what a file imports from CommonJS after the package.
    const name = variable.replace(/^import_(.*?)\d*$/, '$1');
    this.#names.push(name);
    return standIn(name, () => this.#isLoading);
  }

  /** @param module - Undefined if it could not be loaded. */
  exported(module: Readonly<Record<string, unknown>> | undefined, name: string, local: string) {
    if (module === undefined) return this.standIn(local);
    if (name === '*') return module;
    if (name in module) return module[name];
    // A bundler also finds the names of a package that has only a default export.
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
    // They come first and count as one, because a result lists only a few reasons.
    const assumed = examples.length === 0 ? [] : [examples.join('; ')];
    return {
      names: this.#names,
      reasons: [...new Set([...assumed, ...reasons, ...browser])],
      lacksOnlyVariables: reasons.length + browser.length === 0 && examples.length > 0,
    };
  }
}
