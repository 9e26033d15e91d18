import type TypeScript from 'typescript';
import type {
  DeclaredData,
  DeclaredEvent,
  DeclaredField,
  DeclaredTypes,
} from '../../../check/machine/declared-types.ts';
import type { MachineTypes, ValueType } from '../../../protocol/machine.ts';
import { docCommentBefore } from './doc-comment.ts';
import type { TypesQuery } from './read-types.ts';

/** The API of TypeScript 5 or 6. It comes from the user's project, so it is never imported. */
export type Compiler = typeof TypeScript;

type Type = TypeScript.Type;

/**
 * How deep the objects in a value are followed, and how many fields one may have. Larger ones come
 * from libraries.
 */
const valueLimits = { depth: 4, fields: 40 };

/** A type without a name is cut off after this many characters. */
const textLengthMax = 240;

/** Reads the types of machines from the type arguments of XState's class `StateMachine`. */
export class TypeReader {
  readonly #ts: Compiler;
  readonly #program: TypeScript.Program;
  readonly #checker: TypeScript.TypeChecker;

  constructor(ts: Compiler, program: TypeScript.Program) {
    this.#ts = ts;
    this.#program = program;
    this.#checker = program.getTypeChecker();
  }

  read({ file, line, name }: TypesQuery): DeclaredTypes {
    const source = this.#program.getSourceFile(file);
    const machine =
      source &&
      (line === undefined ? this.#machineNamed(source, name) : this.#machineAt(source, line));
    if (machine === undefined) return { whyUnknown: 'the compiler finds no type for this machine' };
    const [context, event, input, output] = ['TContext', 'TEvent', 'TInput', 'TOutput'].map(
      (parameter) => this.#argument(machine, parameter),
    );
    return {
      events: this.#events(event),
      context: this.#data(context),
      input: this.#data(input),
      output: this.#data(output),
      values: {
        events: this.#eventValues(event),
        input: input && this.#value(input),
        actors: this.#actorValues(this.#argument(machine, 'TActor')),
      },
      whyUnknown:
        '`types` does not declare it, or its type comes from a module that is not installed',
    };
  }

  /** The result of the first call on a line that makes a machine. */
  #machineAt(source: TypeScript.SourceFile, line: number): Type | undefined {
    const ts = this.#ts;
    const lineAt = (position: number) => source.getLineAndCharacterOfPosition(position).line + 1;
    const found: Type[] = [];
    const visit = (node: TypeScript.Node): void => {
      if (lineAt(node.pos) > line || lineAt(node.end) < line) return;
      if (ts.isCallExpression(node) && lineAt(node.expression.end) === line) {
        found.push(this.#checker.getTypeAtLocation(node));
      }
      ts.forEachChild(node, visit);
    };
    visit(source);
    const machines = new Set(found.filter((type) => this.#isMachine(type)));
    // If the line makes several different machines, it is unclear which one is meant.
    const kinds = Map.groupBy([...machines], (type) => this.#argument(type, 'TEvent'));
    return kinds.size === 1 ? [...machines][0] : undefined;
  }

  /** The machine in an export or a variable, or the one that a function of this name returns. */
  #machineNamed(source: TypeScript.SourceFile, name: string): Type | undefined {
    const checker = this.#checker;
    const module = checker.getSymbolAtLocation(source);
    const { Value, Alias } = this.#ts.SymbolFlags;
    const exports = module === undefined ? [] : checker.getExportsOfModule(module);
    const symbol =
      exports.find((exported) => exported.name === name) ??
      checker
        .getSymbolsInScope(source, Value | Alias)
        .find(
          (local) => local.name === name && local.declarations?.[0]?.getSourceFile() === source,
        );
    if (symbol === undefined) return undefined;
    const type = checker.getTypeOfSymbol(symbol);
    const result = type.getCallSignatures()[0]?.getReturnType() ?? type;
    const parts = result.getProperties().map((part) => checker.getTypeOfSymbol(part));
    return [result, ...parts].find((part) => this.#isMachine(part));
  }

  #isMachine(type: Type): boolean {
    return type.getSymbol()?.name === 'StateMachine' && 'target' in type;
  }

  /** A type argument of a machine. Undefined if it says nothing about a value. */
  #argument(machine: Type, parameter: string): Type | undefined {
    const reference = machine as TypeScript.TypeReference;
    const index = reference.target.typeParameters?.findIndex((of) => of.symbol.name === parameter);
    const type = this.#checker.getTypeArguments(reference)[index ?? -1];
    const { Any, Unknown, Never, TypeParameter } = this.#ts.TypeFlags;
    const isOpen =
      type === undefined ||
      (type.flags & (Any | Unknown | Never | TypeParameter)) !== 0 ||
      // XState uses these types when the author declares none.
      (this.#text(this.#checker.getNonNullableType(type)) === '{}' && type.isUnion()) ||
      (['MachineContext', 'NonReducibleUnknown'].includes(type.aliasSymbol?.name ?? '') &&
        type.aliasSymbol?.declarations?.some(isInXState) === true);
    return isOpen ? undefined : type;
  }

  /**
   * The members of a union of events, by their `type`. One such as `{ type: 'on' | 'off' }` counts
   * for both.
   */
  #eventMembers(events: Type | undefined): ReadonlyMap<string, readonly Type[]> {
    const named = membersOf(events).flatMap((member) =>
      membersOf(this.#field(member, 'type')).flatMap((name) =>
        name.isStringLiteral() ? [{ name: name.value, member }] : [],
      ),
    );
    const groups = [...Map.groupBy(named, ({ name }) => name)];
    return new Map(groups.map(([name, same]) => [name, same.map(({ member }) => member)]));
  }

  #events(events: Type | undefined): readonly DeclaredEvent[] {
    return [...this.#eventMembers(events)].map(([type, members]) => {
      const payloads = members.map((member) =>
        this.#fields(member)?.filter(({ name }) => name !== 'type'),
      );
      const declarations = members.flatMap((member) => [
        ...(member.aliasTypeArguments ? [] : (member.aliasSymbol?.declarations ?? [])),
        ...(member.aliasTypeArguments ? [] : (member.getSymbol()?.declarations ?? [])),
      ]);
      return {
        type,
        payloads: payloads.every((fields) => fields !== undefined) ? payloads : undefined,
        about: this.#comment(declarations),
      };
    });
  }

  #data(type: Type | undefined): DeclaredData | undefined {
    if (type === undefined) return undefined;
    if (this.#isRecord(type)) return this.#fields(type);
    // Expand the alias of a union, because its members say more than its name.
    return this.#text(type, this.#ts.TypeFormatFlags.InTypeAlias);
  }

  /**
   * The fields of an object type. Undefined if some may be missing, because a type that it extends
   * can't be found.
   */
  #fields(type: Type): readonly DeclaredField[] | undefined {
    const checker = this.#checker;
    const indexes = checker.getIndexInfosOfType(type);
    const isLost = ({ declaration, type: values }: TypeScript.IndexInfo) =>
      declaration === undefined && this.#isAny(values);
    if (this.#lacksBase(type) || indexes.some(isLost)) return undefined;
    return [
      ...type.getProperties().map((field) => ({
        name: field.name + (this.#isOptional(field) ? '?' : ''),
        type: this.#fieldText(field),
        about: this.#comment(field.declarations ?? []),
      })),
      ...indexes.map(({ keyType, type: values }) => ({
        name: `[key: ${this.#text(keyType)}]`,
        type: this.#text(values),
      })),
    ];
  }

  #lacksBase(type: Type): boolean {
    if (type.isIntersection()) return type.types.some((part) => this.#lacksBase(part));
    return (type.getSymbol()?.declarations ?? [])
      .filter((node) => this.#ts.isInterfaceDeclaration(node))
      .flatMap(({ heritageClauses = [] }) => [...heritageClauses].flatMap(({ types }) => types))
      .map((base) => this.#checker.getTypeAtLocation(base))
      .some((base) => this.#isAny(base) || (base !== type && this.#lacksBase(base)));
  }

  /**
   * The type of a field as the author wrote it, unless a type argument or a mapped type has changed
   * it.
   */
  #fieldText(field: TypeScript.Symbol): string | undefined {
    const ts = this.#ts;
    const checker = this.#checker;
    const type = checker.getTypeOfSymbol(field);
    const [node, other] = field.declarations ?? [];
    const written = node && other === undefined ? this.#annotation(node) : undefined;
    if (written !== undefined) {
      const own = checker.getTypeFromTypeNode(written);
      const optional = checker.getNullableType(own, ts.TypeFlags.Undefined);
      const isSame = own === type || (this.#isOptional(field) && optional === type);
      if (isSame || (this.#isAny(own) && this.#isAny(type))) {
        const printer = ts.createPrinter({ removeComments: true });
        return tidy(printer.printNode(ts.EmitHint.Unspecified, written, written.getSourceFile()));
      }
    }
    const text = this.#text(type);
    // A type inferred from an initial value such as `null` or `[]` says nothing about later values.
    // In JavaScript files, no inferred type does.
    const isInferred = node !== undefined && ts.isObjectLiteralExpression(node.parent);
    const saysLittle =
      /(?:^|: )(?:null|undefined|never\[\]|any(?:\[\])?|\{\})(?:$|;| \})/.test(text) ||
      /\.[cm]?jsx?$/.test(node?.getSourceFile().fileName ?? '');
    if (text === 'any' || (isInferred && saysLittle)) return undefined;
    return this.#isOptional(field) ? text.replace(/ \| undefined$/, '') : text;
  }

  /** The type in `name: Type`, or in `name: value as Type`. */
  #annotation(node: TypeScript.Declaration): TypeScript.TypeNode | undefined {
    const ts = this.#ts;
    if (ts.isPropertySignature(node)) return node.type;
    const value = ts.isPropertyAssignment(node) ? node.initializer : undefined;
    const isCast = value && ts.isAsExpression(value) && !ts.isConstTypeReference(value.type);
    return isCast === true ? value.type : undefined;
  }

  #text(type: Type, flags = 0): string {
    const format = this.#ts.TypeFormatFlags;
    const usual =
      format.NoTruncation |
      format.UseSingleQuotesForStringLiteralType |
      format.UseAliasDefinedOutsideCurrentScope;
    const text = tidy(this.#checker.typeToString(type, undefined, usual | flags));
    return text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text;
  }

  #comment(declarations: readonly TypeScript.Node[]): string | undefined {
    return declarations
      .filter((node) => !isInXState(node))
      .map((node) => docCommentBefore(node.getSourceFile().text, node.getStart()))
      .find((comment) => comment !== undefined);
  }

  #eventValues(events: Type | undefined): MachineTypes['events'] {
    const values = [...this.#eventMembers(events)].map(([name, members]) => {
      const type = { kind: 'literal', value: name } as const;
      const records = members.map((member): ValueType => {
        const value = this.#value(member);
        return value.kind === 'record' ? { ...value, fields: { ...value.fields, type } } : value;
      });
      return [name, { kind: 'union', members: records }] as const;
    });
    // A `type` such as `string` or `key.${string}` allows more events than can be listed.
    const open = membersOf(events)
      .flatMap((member) => membersOf(this.#field(member, 'type')))
      .filter((name) => !name.isStringLiteral())
      .map((name) => (name as Partial<TypeScript.TemplateLiteralType>).texts?.[0] ?? '')
      .map((prefix) => [`${prefix}*`, { kind: 'unknown' }] as const);
    return Object.fromEntries<ValueType>([...values, ...open]);
  }

  /** @param actors - A union of `{ src, logic }`. */
  #actorValues(actors: Type | undefined): MachineTypes['actors'] {
    const values = membersOf(actors).flatMap((actor) => {
      const name = this.#field(actor, 'src');
      const logic = this.#field(actor, 'logic');
      if (name?.isStringLiteral() !== true || logic === undefined) return [];
      const [start] = this.#field(logic, 'getInitialSnapshot')?.getCallSignatures() ?? [];
      const output = membersOf(start?.getReturnType())
        .filter((snapshot) => {
          const status = this.#field(snapshot, 'status');
          return status?.isStringLiteral() === true && status.value === 'done';
        })
        .map((snapshot) => this.#field(snapshot, 'output'))[0];
      const events = this.#isMachine(logic) ? this.#argument(logic, 'TEvent') : undefined;
      const types = { done: output && this.#value(output), receives: this.#eventValues(events) };
      return [[name.value, types] as const];
    });
    return Object.fromEntries(values);
  }

  #value(type: Type, depth = 0): ValueType {
    const checker = this.#checker;
    const { TypeFlags } = this.#ts;
    const is = (flags: number) => (type.flags & flags) !== 0;
    if (type.isUnion()) {
      return { kind: 'union', members: type.types.map((member) => this.#value(member, depth)) };
    }
    if (type.isStringLiteral() || type.isNumberLiteral()) {
      return { kind: 'literal', value: type.value };
    }
    if (is(TypeFlags.BooleanLiteral))
      return { kind: 'literal', value: this.#text(type) === 'true' };
    if (is(TypeFlags.Null)) return { kind: 'literal', value: null };
    if (is(TypeFlags.Undefined)) return { kind: 'undefined' };
    if (is(TypeFlags.String)) return { kind: 'string' };
    if (is(TypeFlags.Number)) return { kind: 'number' };
    if (depth > valueLimits.depth) return { kind: 'unknown' };
    if (checker.isArrayType(type)) {
      const [item] = checker.getTypeArguments(type as TypeScript.TypeReference);
      return { kind: 'list', item: this.#value(item!, depth + 1) };
    }
    const fields = this.#isRecord(type) ? type.getProperties() : [];
    if (fields.length === 0 || fields.length > valueLimits.fields) return { kind: 'unknown' };
    const values = fields.map(
      (field) => [field.name, this.#value(checker.getTypeOfSymbol(field), depth + 1)] as const,
    );
    return { kind: 'record', fields: Object.fromEntries(values) };
  }

  /**
   * Whether a type is one of plain objects: no list, function, class or built-in such as `Date`.
   */
  #isRecord(type: Type): boolean {
    if (type.isIntersection()) return type.types.every((part) => this.#isRecord(part));
    const isBuiltIn = (node: TypeScript.Node) =>
      this.#ts.isClassLike(node) ||
      (this.#ts.isInterfaceDeclaration(node) &&
        this.#program.isSourceFileDefaultLibrary(node.getSourceFile()));
    return (
      (type.flags & this.#ts.TypeFlags.Object) !== 0 &&
      !this.#checker.isTupleType(type) &&
      type.getCallSignatures().length === 0 &&
      type.getSymbol()?.declarations?.some(isBuiltIn) !== true
    );
  }

  #field(type: Type, name: string): Type | undefined {
    const field = type.getProperty(name);
    return field && this.#checker.getTypeOfSymbol(field);
  }

  #isOptional({ flags }: TypeScript.Symbol): boolean {
    return (flags & this.#ts.SymbolFlags.Optional) !== 0;
  }

  #isAny({ flags }: Type): boolean {
    return (flags & this.#ts.TypeFlags.Any) !== 0;
  }
}

function isInXState(node: TypeScript.Node): boolean {
  return /[\\/]xstate[\\/]dist[\\/]/.test(node.getSourceFile().fileName);
}

function membersOf(type: Type | undefined): readonly Type[] {
  return type === undefined ? [] : type.isUnion() ? type.types : [type];
}

/** A type on one line, without the semicolon after the last field. */
function tidy(text: string): string {
  return text.replaceAll(/\s*\n\s*/g, ' ').replaceAll('; }', ' }');
}
