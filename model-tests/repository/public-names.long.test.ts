import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check } from 'faultline';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { commands } from '../../src/cli/command-table.ts';
import { listOptions } from '../../src/cli/options/declaration.ts';
import { flagOf } from '../../src/cli/options/options.ts';
import { everySpec } from '../support/every-spec.ts';
import { repositoryRoot } from '../support/read-tree.ts';

const read = (path: string) => readFileSync(join(repositoryRoot, path), 'utf8');

// The lists show each change of the API. After you have made one, run this test with `--update` and
// commit them.
describe('The public names', () => {
  it('of the entry points are the recorded ones', async () => {
    await expect(listExports()).toMatchFileSnapshot('exported-names.txt');
  });

  it('of the flags are the recorded ones', async () => {
    const lines = commands.flatMap((command) =>
      listOptions(command).flatMap(([name, { short }]) => {
        const flags = [flagOf(name), short && `-${short}`];
        return flags.flatMap((flag) => (flag === undefined ? [] : `${command.name} ${flag}\n`));
      }),
    );
    await expect(lines.sort().join('')).toMatchFileSnapshot('flags.txt');
  });

  it('begin with the same twenty in the reference and in the comments of the module', () => {
    const namesIn = (text: string) => text.match(/(?<=`|\{@link (?:[\w/]+!)?)\w+(?=`|\}| \|)/g);
    const [, table = ''] = read('docs/reference/library.md').split(/\n\n(?=\|)|(?<=\|)\n\n/);
    const twenty = namesIn(table.replace('`invariant`', ''))?.sort();
    expect(twenty).toHaveLength(20);
    for (const path of ['src/index.ts', 'src/api/api.ts']) {
      expect(namesIn(read(path).split('*/')[0]!)?.sort(), path).toEqual(twenty);
    }
  });
});

it('An error about an unknown option suggests only public ones', async () => {
  const checked = check(everySpec[0]!, { statesMx: 1 } as object);
  await expect(checked).rejects.toThrow(/FL108[^]*statesMax/);
  await expect(checked).rejects.not.toThrow(/mutant|isTimeUp/);
});

/** A line for each name of each entry point, such as `faultline type Trace`. */
function listExports(): string {
  const files = entryFiles();
  const program = ts.createProgram([...files.values()], {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['faultline-source'],
    allowImportingTsExtensions: true,
    noLib: true,
    types: [],
  });
  const checker = program.getTypeChecker();
  const lines = [...files].flatMap(([entry, file]) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
    return checker.getExportsOfModule(module).map((symbol) => {
      const target =
        symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      const isTypeOnly = symbol.declarations?.some(ts.isTypeOnlyExportDeclaration) === true;
      const kind = target.flags & ts.SymbolFlags.Value && !isTypeOnly ? 'value' : 'type';
      return `${entry} ${kind} ${symbol.name}\n`;
    });
  });
  return lines.sort().join('');
}

/** The source file of each entry point in `package.json`, with one for each bundled spec. */
function entryFiles(): ReadonlyMap<string, string> {
  const { exports } = JSON.parse(read('package.json')) as {
    readonly exports: Record<string, { readonly 'faultline-source'?: string }>;
  };
  return new Map(
    Object.entries(exports).flatMap(([path, { 'faultline-source': source }]) => {
      if (source === undefined) return [];
      const ids = path.includes('*') ? everySpec.map(({ id }) => id) : [''];
      return ids.map((id) => [
        `faultline${path.slice(1).replace('*', id)}`,
        join(repositoryRoot, source.replace('*', id)),
      ]);
    }),
  );
}
