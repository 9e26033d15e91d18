/** Finds the public functions and their options with the TypeScript compiler. */
import { join } from 'node:path';
import ts from 'typescript';
import { readPage } from '../../model-tests/support/page-files.ts';
import { repositoryRoot } from '../../model-tests/support/read-tree.ts';

/** A function, constructor or method, with the type of a parameter that holds options. */
export interface OptionsParameter {
  readonly name: string;
  readonly type: ts.Type;
}

/** The source file of each module that users import, by the module's name. */
export function publicModules(): ReadonlyMap<string, string> {
  const { exports } = JSON.parse(readPage('package.json')) as {
    exports: Record<string, { 'faultline-source'?: string }>;
  };
  return new Map(
    Object.entries(exports).flatMap(([path, { 'faultline-source': file }]) => {
      // The other bundled specs export protocols, but no server.
      const filled = (text: string) => text.replace('*', 'zookeeper');
      return file === undefined ? [] : [[filled(`faultline${path.slice(1)}`), filled(file)]];
    }),
  );
}

/** Loads these files and their imports with the repository's compiler options. */
export function loadTypes(files: readonly string[]): ts.Program {
  const { compilerOptions } = JSON.parse(readPage('tsconfig.json')) as { compilerOptions: object };
  const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, repositoryRoot);
  const roots = files.map((file) => join(repositoryRoot, file));
  return ts.createProgram(roots, { ...options, types: ['node'] });
}

/** The interface or type alias that a file declares under this name, exported or not. */
export function declaredType(program: ts.Program, file: string, name: string): ts.Type {
  const declaration = program
    .getSourceFile(join(repositoryRoot, file))
    ?.statements.filter((one) => ts.isInterfaceDeclaration(one) || ts.isTypeAliasDeclaration(one))
    .find((one) => one.name.text === name);
  if (declaration === undefined) throw new Error(`${file} declares no type "${name}".`);
  return program.getTypeChecker().getTypeAtLocation(declaration);
}

/**
 * The options of a module's functions. The methods of its classes and interfaces count, too, and so
 * do the methods of the objects that its functions return.
 */
export function optionsOfModule(program: ts.Program, file: string): readonly OptionsParameter[] {
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(join(repositoryRoot, file))!)!;
  const exported = checker
    .getExportsOfModule(module)
    .filter((symbol) => !symbol.declarations?.some((one) => ts.getJSDocDeprecatedTag(one)));
  const seen = new Set<ts.Node>();
  const found: OptionsParameter[] = [];
  const addOptions = (name: string, signatures: readonly ts.Signature[]) => {
    const declarations = signatures.flatMap(({ declaration }) => declaration ?? []);
    const parameters = declarations
      .filter((one) => isOwn(one) && !isInternal(one) && !seen.has(one))
      .flatMap((one) => one.parameters.filter(ts.isParameter));
    for (const declaration of declarations) seen.add(declaration);
    // Overloads differ only in their type parameters, so the first one stands for all.
    const parameter = parameters.find((one) => holdsOptions(checker, one));
    if (parameter !== undefined) found.push({ name, type: checker.getTypeAtLocation(parameter) });
  };
  const addMethods = (prefix: string, type: ts.Type) => {
    for (const method of fieldsOf(checker, type)) {
      const callable = checker.getNonNullableType(checker.getTypeOfSymbol(method));
      addOptions(`${prefix}${method.name}`, callable.getCallSignatures());
    }
  };
  for (const alias of exported) {
    const { name } = alias;
    const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
    if (symbol.declarations?.every(isInternal)) continue;
    const value = checker.getTypeOfSymbol(symbol);
    addOptions(name, value.getCallSignatures());
    addOptions(`new ${name}`, value.getConstructSignatures());
    addMethods(`${name}.`, checker.getDeclaredTypeOfSymbol(symbol));
    for (const signature of value.getCallSignatures()) {
      if (isInternal(signature.getDeclaration())) continue;
      addMethods(`${name}().`, checker.getAwaitedType(signature.getReturnType())!);
    }
  }
  return found;
}

/**
 * A parameter holds options if it is a record that is `{}` by default, or if its name or the name
 * of its type says so.
 */
function holdsOptions(checker: ts.TypeChecker, parameter: ts.ParameterDeclaration): boolean {
  const isNamed =
    parameter.initializer?.getText() === '{}' ||
    /^(?:options|notes|about|choices|range|selection)$/.test(parameter.name.getText()) ||
    /(?:Options|Notes|Choices)\b|^About/.test(parameter.type?.getText() ?? '');
  const type = checker.getNonNullableType(checker.getTypeAtLocation(parameter));
  return isNamed && fieldsOf(checker, type).length > 0;
}

/**
 * The public fields of a type, without those that the standard library or another package declares.
 */
export function fieldsOf(checker: ts.TypeChecker, type: ts.Type): readonly ts.Symbol[] {
  if (checker.isArrayLikeType(type)) return [];
  const isRecord = type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection);
  return (isRecord ? checker.getPropertiesOfType(type) : []).filter(
    ({ name, declarations = [] }) =>
      !/^(?:#|__@)/.test(name) &&
      declarations.every(
        (one) =>
          isOwn(one) &&
          !isInternal(one) &&
          !(ts.getCombinedModifierFlags(one) & ts.ModifierFlags.NonPublicAccessibilityModifier),
      ),
  );
}

function isOwn(node: ts.Node): boolean {
  return !node.getSourceFile().fileName.includes('/node_modules/');
}

function isInternal(node: ts.Node): boolean {
  return ts.getJSDocTags(node).some(({ tagName }) => ['internal', 'hidden'].includes(tagName.text));
}
