import type { FaultKind, PartitionShape } from '../../protocol/faults.ts';
import {
  isExchangeFormat,
  traceFormatNames,
  traceFormats,
} from '../../report/pictures/trace-formats.ts';
import { mergeOptions, type OptionDeclaration, type OptionDeclarations } from './declaration.ts';
import {
  budgetOption,
  choiceOption,
  memorySizeOption,
  pathOption,
  requireText,
  switchOption,
  textOption,
  threadsOption,
  wholeOption,
} from './option-kinds.ts';
import { refuse } from './options.ts';

/** `--json`. */
export const jsonOption = switchOption('print JSON');
/** `--help`, which every command has. */
export const helpOption = { ...switchOption('print this help'), short: 'h' };
/** The options for text layout. */
export const layoutOptions = {
  ascii: switchOption('use ASCII characters only'),
  color: switchOption('disable colors (or set NO_COLOR)', 'no-'),
};
/** `--theme`, for commands that draw pictures. */
export const themeOption = choiceOption(
  '<name>',
  ['auto', 'light', 'dark'],
  "the colors of an SVG: light, dark, or auto (default), which follows the reader's system",
);
/** `--memory-max`. */
export const memoryOption = memorySizeOption(
  "stop when the states take this much memory, such as 6GB; a bare number is in MiB (default: 60% of the computer's memory)",
);
/** `--workers`, for commands that run many independent searches. */
export const workersOption = threadsOption(
  'run up to n searches at once (default: one for each core)',
);
/** `--coverage`, for commands that record what they visit. */
export const coverageOption = pathOption(
  '<file>',
  'add the visited states and transitions to this file, for `faultline coverage`',
);
/** `--events`, which describes the environment of a single machine. */
export const eventsOption = pathOption(
  '<file>',
  'a JSON file with event payloads, input and actor results for a single machine',
);

const exchangeFormats = traceFormatNames.filter(isExchangeFormat);

/** The names of the formats for other programs, for the help. */
export const exchangeFormatsText = joinWithOr(exchangeFormats);

/** `--format` for traces. The help continues `says` with the formats for other programs. */
export function traceFormatOption(says: string) {
  const described = exchangeFormats.map((name) => `${name} (${traceFormats[name].description})`);
  return choiceOption('<name>', traceFormatNames, `${says} ${joinWithOr(described)}`);
}

function joinWithOr(texts: readonly string[]): string {
  return `${texts.slice(0, -1).join(', ')} or ${texts.at(-1)}`;
}

const optionsByFault = {
  drop: {
    loss: budgetOption('drop up to n messages (n can be "unbounded")'),
  },
  duplicate: {
    duplication: budgetOption('duplicate up to n messages (n can be "unbounded")'),
  },
  reorder: {
    reordering: budgetOption('let up to n messages overtake others in a FIFO network'),
  },
  crash: {
    crashes: budgetOption('allow up to n crashes in total (n can be "unbounded")'),
    crashesEach: wholeOption('<n>', 'allow up to n crashes of each process'),
    downMax: wholeOption('<n>', 'let up to n processes be down at once'),
    cutBroadcasts: switchOption(
      'whether a process may crash after sending only some messages of a step',
      '[no-]',
    ),
    restart: switchOption('whether crashed processes may restart', '[no-]'),
  },
  amnesia: {
    amnesia: budgetOption('let up to n restarts lose their durable data'),
  },
  pause: { pauses: budgetOption('allow up to n process pauses') },
  partition: {
    partitions: budgetOption('allow up to n network partitions'),
    partitionShapes: shapesOption(
      '<list>',
      'the allowed kinds of partition: any of isolated,halves,oneWay,bridge',
    ),
    partitionMessages: choiceOption(
      '<word>',
      ['held', 'dropped'],
      'whether messages across a partition are "held" or "dropped"',
    ),
    heal: switchOption('whether partitions may heal', '[no-]'),
    mustHeal: switchOption('whether every partition eventually heals', '[no-]'),
  },
  drift: {
    drift: wholeOption(
      '<ticks>',
      'let clocks drift by up to this many ticks (needs --timeouts timed)',
    ),
  },
} satisfies Record<FaultKind, OptionDeclarations>;

/** The options for faults, which override what the spec declares. */
export const faultOptions = {
  ...mergeOptions(Object.values(optionsByFault)),
  faultsMax: wholeOption('<n>', 'allow up to n faults in total in one run'),
};

function shapesOption(value: string, says: string): OptionDeclaration<readonly PartitionShape[]> {
  const shapes: readonly PartitionShape[] = ['isolated', 'halves', 'oneWay', 'bridge'];
  return {
    value,
    says,
    read: (written, name) => {
      const text = requireText(written, name);
      return text.split(',').map((word) => {
        const shape = shapes.find((known) => known === word.trim());
        return shape ?? refuse(name, text, `give some of ${shapes.join(',')}.`);
      });
    },
  };
}

/** The options that select the model. */
export const modelSection = {
  title: 'Model',
  options: {
    size: textOption('<name>', "one of the spec's sizes, such as tiny"),
    '<parameter>': textOption('<value>', 'a parameter of the spec, such as --participants 4'),
    mutation: textOption('<name>', 'inject a bug that the spec declares'),
    events: eventsOption,
  },
};

/** {@link faultOptions}, which only the whole help shows. */
export const faultSection = { title: 'Faults', options: faultOptions, isAdvanced: true } as const;

/** The options for time: when timers fire and messages arrive. */
export const timeSection = {
  title: 'Time',
  isAdvanced: true,
  options: {
    timeouts: choiceOption(
      '<word>',
      ['nondeterministic', 'accurate', 'timed'],
      '"nondeterministic" timers fire at any moment. "accurate" timers fire only when no awaited process can answer. "timed" timers fire when their delay has passed',
    ),
    tick: wholeOption('<n>', "the length of a tick, in the units of the charts' delays"),
    delayMax: wholeOption('<ticks>', 'the longest time that a message takes, in ticks'),
    horizon: wholeOption('<ticks>', 'explore only so many ticks, instead of all time'),
  },
} as const;

/** All options that select a model. */
export const modelSections = [modelSection, faultSection, timeSection] as const;

/** The note in the help on the forms of a spec argument. */
export const specNote = [
  '<spec> is the name of a bundled spec (see `npx faultline list`) or a path.',
  'A TypeScript or JavaScript file must export an XState machine or a protocol.',
  'A JSON file must contain a machine. Write `file.ts#name` to choose one of',
  'several exports. Faultline does not report type errors.',
];
/** The note in the help on which options override which. */
export const precedenceNote = [
  'An option such as --participants overrides the value that --size gives.',
  'Without either option, a parameter gets the value that --mutation needs, or',
  "else the spec's default. Fault options such as --loss override the spec's",
  'declared faults. If a parameter and an option share a name, such as crashes,',
  '--crashes sets the parameter and --option:crashes sets the option. To list a',
  "spec's parameters, put --help after the spec.",
];

/** The help's text for the exit code of an interrupted command. */
export const interruptedExit =
  'Ctrl-C, SIGTERM or SIGHUP stopped the command, which prints its results\nso far. A second signal ends the command immediately';
/** The help's text for the exit code after a closed pipe. */
export const closedPipeExit = 'the program that reads the output, such as head, closed the pipe';
