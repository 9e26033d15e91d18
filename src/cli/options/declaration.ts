import type { CommandInput, WrittenValue } from './options.ts';
import type { exitCodes } from '../exit.ts';

/** The declaration of a command: its argument, its options and its help. */
export interface CommandDeclaration {
  readonly name: string;
  /** The argument: `<spec>`. */
  readonly argument?: string;
  /** Whether it accepts the parameters of the spec as options. */
  readonly takesParameters: boolean;
  /** A one-sentence description. */
  readonly says: string;
  readonly sections: readonly SectionDeclaration[];
  /**
   * Additional notes for the help, in lines of at most 80 characters. If the command has an
   * advanced section, the notes after an empty line only appear with `--help --all`.
   */
  readonly notes: readonly string[];
  /** What its exit codes mean, in lines of at most 73 characters. */
  readonly exits?: { readonly [Name in keyof typeof exitCodes]?: string };
  readonly examples: readonly string[];
}

/** A group of options in the help. */
interface SectionDeclaration {
  readonly title: string;
  readonly options: OptionDeclarations;
  /** Whether the section only appears with `--help --all`. */
  readonly isAdvanced?: true;
}

/**
 * Options by their names in camelCase. A name in angle brackets is no real option, and only adds a
 * line to the help.
 */
export type OptionDeclarations = Readonly<Record<string, OptionDeclaration>>;

/** An option: how the help shows it, and how its value is read. `option-kinds.ts` makes them. */
export interface OptionDeclaration<Value = unknown> {
  /** A short description, which the help prints after the option's name and wraps. */
  readonly says: string;
  /** What stands for the value in the help: `<name>`. A switch has none. */
  readonly value?: string;
  /**
   * The prefix that the help shows for a switch that users may want to turn off, as in `--no-heal`.
   */
  readonly prefix?: 'no-' | '[no-]';
  /** The letter of its short form. */
  readonly short?: string;
  /** @throws FaultlineError `FL601` for a value of another kind. */
  readonly read: (written: WrittenValue, name: string) => Value;
}

/** The command line of a command, with the names and types of its options. */
export type InputOf<Command extends CommandDeclaration> = CommandInput<
  SectionValues<Command['sections']>
>;

/** The types of the values of the options in some sections. */
export type SectionValues<Sections extends readonly SectionDeclaration[]> = ValuesOf<
  Intersection<Sections[number]['options']>
>;

type ValuesOf<Options> = {
  [Name in keyof Options]: Options[Name] extends OptionDeclaration<infer Value> ? Value : never;
};

/** `A & B` for `A | B`. */
type Intersection<Union> = (Union extends unknown ? (part: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

/** Joins groups of options, and keeps their types. */
export function mergeOptions<Group extends OptionDeclarations>(groups: readonly Group[]) {
  return Object.assign({}, ...groups) as Intersection<Group>;
}

/** The options that a command accepts, in the order of its help. */
export function listOptions({ sections }: CommandDeclaration) {
  return sections
    .flatMap(({ options }) => Object.entries(options))
    .filter(([name]) => !name.startsWith('<'));
}
