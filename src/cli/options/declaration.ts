import { allFaultKinds, faultKinds } from '../../protocol/faults.ts';
import {
  isExchangeFormat,
  traceFormatNames,
  traceFormats,
} from '../../report/formats/trace-formats.ts';
import type { CommandRun } from './options.ts';

/** An option of a command, as the help shows it. */
export interface OptionDeclaration {
  /** Name and value: `--size <name>`; a switch has no value. */
  readonly flags: string;
  /** A short description that continues the name. The help wraps it. */
  readonly says: string;
  /** An alias that the help omits, such as `drops`. */
  readonly alias?: string;
}

/** A group of options, as the help shows it. */
export interface SectionDeclaration {
  readonly title: string;
  readonly options: readonly OptionDeclaration[];
  /** Whether only `--help --all` shows it. */
  readonly isAdvanced?: true;
}

/** A command, as the help shows it. Its code is loaded when it runs. */
export interface CommandDeclaration {
  readonly name: string;
  /** The argument: `<spec>`. */
  readonly argument?: string;
  /** Whether it accepts the parameters of the spec as options. */
  readonly takesParameters: boolean;
  /** A one-sentence description. */
  readonly says: string;
  readonly sections: readonly SectionDeclaration[];
  /** Additional notes, in lines of at most 80 characters. If a section is advanced, so is what follows an empty line. */
  readonly notes: readonly string[];
  readonly examples: readonly string[];
  readonly load: () => Promise<CommandRun>;
}

/** The option for JSON. */
export const json = { flags: '--json', says: 'print JSON' };
/** The options of every command. */
export const help = { flags: '-h, --help', says: 'print this help' };
/** The options for text layout. */
export const layout = [
  { flags: '--ascii', says: 'use ASCII characters only' },
  { flags: '--no-color', says: 'disable colors; so does NO_COLOR in the environment' },
];

/** The options of commands that draw pictures. */
export const themeOption = {
  flags: '--theme <name>',
  says: "svg: auto (default, follows the reader's system), light or dark",
};

/** The formats for other programs, with their descriptions. */
const exchangeFormats = traceFormatNames.filter(isExchangeFormat);
const describedFormats = listed(
  exchangeFormats.map((name) => `${name} (${traceFormats[name].description})`),
);

/** The trace formats that `check` prints. */
export const checkFormatOption = {
  flags: '--format <name>',
  says: `text (default) or json; or print only the counterexample, and the verdict to stderr: ${describedFormats}`,
};
/** The trace formats that `replay` prints. */
export const replayFormatOption = {
  flags: '--format <name>',
  says: `text (default), json, ${describedFormats}`,
};

/** The options for saving traces. */
export const saveOption = {
  flags: '--save <folder>',
  says: `save each counterexample and witness there, for \`replay\`; with --format ${listed(exchangeFormats)}, also in that format`,
};

function listed(words: readonly string[]): string {
  return `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
}

/** The forms of a spec argument. */
export const specNote = [
  '<spec> is a bundled spec (see `npx faultline list`), or the path of a file that',
  'exports an XState machine or a protocol: TypeScript, JavaScript, or a machine as',
  'JSON. Write `file.ts#name` if it exports several. Types are not checked;',
  '`npx tsc --noEmit` does that.',
];
/** The order of precedence. */
export const precedenceNote = [
  "Parameters start with the spec's defaults. The mutation overrides them, then the",
  'size, then --<parameter>. Fault options override the faults that the spec or the',
  'mutation declares. If the spec has a parameter with the name of an option, such',
  'as crashes, --crashes sets the parameter, and --option:crashes is the option.',
  '--help after a spec lists its parameters.',
];

/** The options for faults, which override what the spec declares. */
export const faultOptions: readonly OptionDeclaration[] = [
  ...allFaultKinds.flatMap((kind): readonly OptionDeclaration[] => faultKinds[kind].options),
  {
    flags: '--faults-max <n>',
    alias: 'total',
    says: 'up to n faults of all kinds in one behavior',
  },
];

/** The options for time: when timers fire and messages arrive. */
export const timeOptions: readonly OptionDeclaration[] = [
  {
    flags: '--timeouts <word>',
    says: 'nondeterministic: timers fire at any moment; accurate: only when no awaited process can answer; timed: when due',
  },
  { flags: '--tick <n>', says: "the length of a tick, in the units of the charts' delays" },
  { flags: '--delay-max <ticks>', says: 'the longest time that a message takes, in ticks' },
];

/** The names by which an option can be written, in camelCase: its own and its alias; none for `--<parameter>`. */
export function namesOf({ flags, alias }: OptionDeclaration): readonly string[] {
  const name = /--(?:\[no-\]|no-)?([a-z-]+)/.exec(flags)?.[1];
  return [name, alias]
    .filter((one) => one !== undefined)
    .map((one) => one.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase()));
}

/** The options for the surroundings of a machine. */
export const eventsOption = {
  flags: '--events <file>',
  says: 'for a machine: the payloads of its events, its input and the answers of its actors, as JSON',
};

/** The options that select the model. */
export const modelSection = {
  title: 'Model',
  options: [
    { flags: '--size <name>', says: "one of the spec's sizes, such as tiny" },
    { flags: '--<parameter> <value>', says: 'a parameter of the spec, such as --participants 4' },
    { flags: '--mutation <name>', says: 'inject a bug that the spec declares' },
    eventsOption,
  ],
};

/** The options that select a model. */
export const modelSections: readonly SectionDeclaration[] = [
  modelSection,
  { title: 'Faults', options: faultOptions, isAdvanced: true },
  { title: 'Time', options: timeOptions, isAdvanced: true },
];
