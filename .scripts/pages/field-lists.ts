/** Writes the fields of TypeScript types as Markdown lists, with their docstrings. */
import { relative } from 'node:path';
import ts from 'typescript';
import { repositoryRoot } from '../../model-tests/support/read-tree.ts';
import { fieldsOf } from './public-types.ts';

/** A heading, and the type whose fields stand below it. */
export interface TypeSection {
  readonly title: string;
  readonly type: ts.Type;
  /** A paragraph before the fields. */
  readonly intro?: string;
}

/**
 * The lists of fields on one page. Each field is described once, and later sections link to that
 * description. A nested type with a name gets its own section, and the fields of any other nested
 * type are indented.
 */
export class FieldLists {
  readonly #checker: ts.TypeChecker;
  readonly #links: Map<string, string>;
  readonly #opaque: ReadonlySet<string>;
  /** The section that describes each field. */
  readonly #owners = new Map<ts.Node, string>();
  readonly #fieldNames = new Map<string, readonly string[]>();
  readonly #nested = new Map<string, ts.Type>();
  readonly #undocumented = new Set<string>();

  /**
   * @param links - The address of each type that is described elsewhere, by the type's name.
   * @param opaque - The names of the types whose fields users don't write.
   */
  constructor(
    checker: ts.TypeChecker,
    links: ReadonlyMap<string, string>,
    opaque: ReadonlySet<string> = new Set(),
  ) {
    this.#checker = checker;
    this.#links = new Map(links);
    this.#opaque = opaque;
  }

  /** The names of the nested types that have a section on this page. */
  get nestedNames(): readonly string[] {
    return [...this.#nested.keys()];
  }

  /** The first paragraph of a type's docstring. */
  summaryOf(type: ts.Type): string {
    const parts = symbolOfType(this.#checker, type)?.getDocumentationComment(this.#checker);
    return markdownLine(ts.displayPartsToString(parts).split('\n\n', 1)[0]!);
  }

  /** The text of a section. */
  section({ title, type, intro = '' }: TypeSection): string {
    const records = this.#membersOf(type).filter((member) => this.#isRecord(member));
    const parts =
      records.length === 1
        ? this.#recordParts(title, records[0]!)
        : [this.#variantLines(records).join('\n')];
    return [`### \`${title}\``, intro, ...parts].filter((part) => part !== '').join('\n\n');
  }

  /**
   * The sections of all nested types, by name. Call this last.
   *
   * @throws Error if a field on the page has no docstring.
   */
  nestedSections(): readonly string[] {
    const sections: string[] = [];
    // A section can add further types to the map.
    for (const [title, type] of this.#nested) {
      sections.push(this.section({ title, type, intro: this.summaryOf(type) }));
    }
    if (this.#undocumented.size > 0) {
      throw new Error(`Write a docstring for each field:\n${[...this.#undocumented].join('\n')}`);
    }
    return sections.sort();
  }

  #recordParts(title: string, type: ts.Type): readonly string[] {
    const fields = this.#fields(type);
    const ownerOf = (field: ts.Symbol) => this.#owners.get(field.declarations?.[0] as ts.Node);
    const groups = Map.groupBy(fields, (field) => ownerOf(field) ?? title);
    const own = groups.get(title) ?? [];
    groups.delete(title);
    this.#fieldNames.set(title, own.map(nameOfField));
    for (const { declarations: [first] = [] } of own) if (first) this.#owners.set(first, title);
    const shared = [...groups].map(([owner, some]) => this.#sharedText(owner, some));
    return [shared.join(' '), own.flatMap((field) => this.#fieldLines(field)).join('\n')];
  }

  /**
   * Names the fields that another section describes, or those that are missing if they are fewer.
   */
  #sharedText(owner: string, fields: readonly ts.Symbol[]): string {
    const names = fields.map(nameOfField);
    const missing = this.#fieldNames.get(owner)!.filter((name) => !names.includes(name));
    const link = `[\`${owner}\`](#${anchorOfTitle(owner)})`;
    const listed = (some: readonly string[]) => some.map((name) => `\`${name}\``).join(', ');
    if (names.length <= missing.length + 8) return `As in ${link}: ${listed(names)}.`;
    return `Everything listed under ${link}${missing.length > 0 ? `, except ${listed(missing)}` : ''}.`;
  }

  #fieldLines(field: ts.Symbol): readonly string[] {
    const inner: ts.Type[] = [];
    const type = this.#alternatives(this.#checker.getTypeOfSymbol(field), inner).join(' | ');
    const mark = field.flags & ts.SymbolFlags.Optional ? '?' : '';
    const docstring = this.#docstring(field);
    const below = this.#variantLines(inner).map((line) => `  ${line}`);
    return [`- \`${field.name}${mark}\` (${type}): ${docstring}`, ...below];
  }

  /**
   * The fields of a record, or of each member of a union. A member starts with the constant that
   * identifies it.
   */
  #variantLines(records: readonly ts.Type[]): readonly string[] {
    const linesOf = (fields: readonly ts.Symbol[]) =>
      fields.flatMap((field) => this.#fieldLines(field));
    if (records.length === 1) return linesOf(this.#fields(records[0]!));
    const variants = records.map((record) => {
      const fields = this.#fields(record);
      const tag = fields.find((field) => this.#isTag(field, records));
      const below = linesOf(fields.filter((field) => field !== tag)).map((line) => `  ${line}`);
      if (tag === undefined) return ['- One form has:', ...below];
      const values = this.#alternatives(this.#checker.getTypeOfSymbol(tag), []).join(' | ');
      const docstring = this.#docstring(tag);
      return [`- \`${tag.name}\` is ${values}: ${docstring}`, ...below];
    });
    return variants.sort().flat();
  }

  #isTag({ name }: ts.Symbol, records: readonly ts.Type[]): boolean {
    return records.every((record) => {
      const field = record.getProperty(name);
      const values = field && this.#membersOf(this.#checker.getTypeOfSymbol(field));
      return values?.every((value) => value.isStringLiteral()) === true;
    });
  }

  /** @param inner - Receives the records without a name, whose fields belong below this one. */
  #alternatives(type: ts.Type, inner: ts.Type[]): readonly string[] {
    const members = this.#membersOf(type);
    const records = members.filter((member) => this.#isRecord(member));
    const link =
      records.length > 1 ? this.#linkTo(this.#checker.getNonNullableType(type)) : undefined;
    const rest = link ? members.filter((member) => !records.includes(member)) : members;
    const texts = new Set([link ?? [], ...rest.map((one) => this.#memberText(one, inner))].flat());
    if (texts.has('any')) return ['any'];
    if (texts.has('`true`') && texts.delete('`false`')) texts.add('boolean').delete('`true`');
    // The compiler's order depends on what it has loaded before.
    const hasNull = texts.delete('null');
    return [...[...texts].sort(), ...(hasNull ? ['null'] : [])];
  }

  #memberText(type: ts.Type, inner: ts.Type[]): string | readonly string[] {
    const checker = this.#checker;
    if (type.isStringLiteral()) return `\`'${type.value}'\``;
    if (type.flags & ts.TypeFlags.Literal) return `\`${checker.typeToString(type)}\``;
    if (type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return 'any';
    if (checker.isTypeAssignableTo(type, checker.getStringType())) return 'string';
    if (type.flags & ts.TypeFlags.Instantiable) {
      const constraint = checker.getBaseConstraintOfType(type) ?? type;
      return constraint === type ? 'any' : this.#alternatives(constraint, inner);
    }
    if (type.getCallSignatures().length > 0) return 'function';
    if (type.getConstructSignatures().length > 0) return 'class';
    if (this.#isRecord(type)) {
      const whole = type.aliasSymbol?.name === 'Partial' ? type.aliasTypeArguments?.[0] : undefined;
      const link = this.#linkTo(whole ?? type);
      if (link !== undefined) return whole ? `any fields of ${link}` : link;
      inner.push(type);
      return 'object';
    }
    return this.#fieldlessText(type, inner);
  }

  /** A list, a record with any keys, a primitive, or a type of another package. */
  #fieldlessText(type: ts.Type, inner: ts.Type[]): string {
    const checker = this.#checker;
    const item = type.getStringIndexType() ?? type.getNumberIndexType();
    if (item !== undefined) {
      const items = this.#alternatives(item, inner);
      const container = checker.isArrayLikeType(type) ? 'list' : 'record';
      if (items[0] === 'any') return container;
      return `${container} of ${items.length === 1 ? items[0] : `(${items.join(' | ')})`}`;
    }
    if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) {
      return checker.typeToString(type);
    }
    const name = symbolOfType(checker, type)?.name;
    return name === undefined ? 'object' : `\`${name}\``;
  }

  #linkTo(type: ts.Type): string | undefined {
    const name = symbolOfType(this.#checker, type)?.name;
    if (name === undefined) return undefined;
    if (this.#opaque.has(name) || type.isClass()) return `\`${name}\``;
    if (!this.#links.has(name)) {
      this.#links.set(name, `#${anchorOfTitle(name)}`);
      this.#nested.set(name, type);
    }
    return `[${name}](${this.#links.get(name)})`;
  }

  #membersOf(type: ts.Type): readonly ts.Type[] {
    const absent = ts.TypeFlags.Undefined | ts.TypeFlags.Never;
    const isImpossible = (field: ts.Symbol) =>
      (this.#checker.getTypeOfSymbol(field).flags & ts.TypeFlags.Never) !== 0;
    return (type.isUnion() ? type.types : [type]).filter(
      (member) => !(member.flags & absent) && !fieldsOf(this.#checker, member).some(isImpossible),
    );
  }

  /** The fields that can have a value, by name. */
  #fields(type: ts.Type): readonly ts.Symbol[] {
    return fieldsOf(this.#checker, type)
      .filter((field) => this.#membersOf(this.#checker.getTypeOfSymbol(field)).length > 0)
      .sort((one, other) => one.name.localeCompare(other.name, 'en'));
  }

  #isRecord(type: ts.Type): boolean {
    return this.#fields(type).length > 0;
  }

  /** The docstring of a field on one line. Records the field if it has none. */
  #docstring(field: ts.Symbol): string {
    const summary = ts.displayPartsToString(field.getDocumentationComment(this.#checker));
    const deprecations = field
      .getJsDocTags(this.#checker)
      .filter(({ name }) => name === 'deprecated')
      .map(({ text }) => `Deprecated. ${ts.displayPartsToString(text)}`);
    const text = markdownLine([summary, ...deprecations].join(' '));
    if (text === '') this.#undocumented.add(placeOf(field));
    return text;
  }
}

/** A docstring as one line of Markdown. The site would read `<` as the start of a tag. */
function markdownLine(docstring: string): string {
  return docstring
    .replaceAll(/\{@link ([^\s|}]+)[^}]*\}/g, '`$1`')
    .replaceAll(/^- /gm, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/`[^`]*`|</g, (text) => (text === '<' ? '&lt;' : text))
    .trim();
}

/** The id that a section's heading gets. */
export function anchorOfTitle(title: string): string {
  return title
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

/**
 * The declared name of a type. Undefined for an object literal, and for the result of a utility
 * type such as `Pick`.
 */
function symbolOfType(checker: ts.TypeChecker, type: ts.Type): ts.Symbol | undefined {
  const symbol = type.aliasSymbol ?? type.getSymbol();
  if (symbol?.name === 'Readonly') {
    // The compiler forgets the name in `type Name = Readonly<{ … }>`.
    const alias = type.aliasTypeArguments?.[0]?.getSymbol()?.declarations?.[0]?.parent.parent;
    return alias && ts.isTypeAliasDeclaration(alias)
      ? checker.getSymbolAtLocation(alias.name)
      : undefined;
  }
  return /^(?:__\w+|Partial|Required|Pick|Omit|Record)$/.test(symbol?.name ?? '')
    ? undefined
    : symbol;
}

function nameOfField({ name }: ts.Symbol): string {
  return name;
}

function placeOf({ name, declarations: [declaration] = [] }: ts.Symbol): string {
  if (declaration === undefined) return `${name}, a key of a mapped type`;
  const file = declaration.getSourceFile();
  const { line } = file.getLineAndCharacterOfPosition(declaration.getStart());
  return `${relative(repositoryRoot, file.fileName)}:${line + 1} ${name}`;
}
