import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, namesOption, switchOption } from '../options/option-kinds.ts';
import {
  closedPipeExit,
  faultSection,
  helpOption,
  interruptedExit,
  jsonOption,
  layoutOptions,
  memoryOption,
  modelSection,
  timeSection,
  workersOption,
} from '../options/shared-options.ts';

/** The options and the help of `faultline mutate`. */
export const mutateDeclaration = {
  name: 'mutate',
  argument: '<spec>',
  takesParameters: true,
  says: 'Plants bugs, and lists the bugs that no property catches.',
  sections: [
    {
      title: 'Model',
      options: {
        size: modelSection.options.size,
        '<parameter>': modelSection.options['<parameter>'],
      },
    },
    {
      title: 'Mutants',
      options: {
        mutant: namesOption('check only these mutants, and print each as an entry for `mutations`'),
        retrySeconds: countOption(
          'how much work to spend rechecking surviving mutants at the next sizes, in approximate seconds of one core (default: 10)',
          0,
        ),
        statesMax: countOption(
          "stop each search after n states (default for a mutant: 5 times the spec's state count, at least 10000)",
        ),
        memoryMax: memoryOption,
        workers: workersOption,
      },
    },
    faultSection,
    timeSection,
    {
      title: 'Output',
      options: {
        verbose: switchOption(
          "print every mutant's name, and each run in which a mutant differs from the spec",
        ),
        json: jsonOption,
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    'A mutant is a copy of the spec with one change, such as a guard forced to false',
    'or an action removed. A mutant survives if it violates no property. By default,',
    "Faultline starts with the spec's first size.",
  ],
  exits: {
    holds: 'each mutant is caught, changes no behavior, or is an allowed survivor',
    violated:
      'a mutant changes the behavior and survives, or the spec itself violates\na property. If a complete search finds that no property holds, the\ncode is 2',
    refused: 'error in the command line or the spec',
    unknown: 'the search of the spec or of a mutant reached a limit',
    interrupted: interruptedExit,
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline mutate lamport-clocks --retry-seconds 0'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline mutate`. */
export type MutateInput = InputOf<typeof mutateDeclaration>;
