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
} from '../options/shared-options.ts';

/** The options and the help of `faultline mutate`. */
export const mutateDeclaration = {
  name: 'mutate',
  argument: '<spec>',
  takesParameters: true,
  says: 'Plants bugs, and shows those that no property catches.',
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
        retrySeconds: countOption('how long to try survivors at the next sizes (default: 10)', 0),
        statesMax: countOption(
          'stop each search after n states (default for a mutant: 5 times as many as the original has, at least 10000)',
        ),
        memoryMax: memoryOption,
      },
    },
    faultSection,
    timeSection,
    {
      title: 'Output',
      options: {
        verbose: switchOption('print the name of every mutant, and all runs that differ'),
        json: jsonOption,
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    'A mutant differs from the spec in one place: a guard is always true or always',
    'false, an action or a transition is left out, a timer never fires, or a durable',
    'key is forgotten. Without a size or parameters, it starts at the first size.',
  ],
  exits: {
    holds: 'no mutant that changes the behavior survives, unless the spec allows it',
    violated: 'such a mutant survives, or the spec itself violates a property',
    refused: 'error in the command line or the spec',
    unknown: 'unknown: the search of the spec or of a mutant was cut off',
    interrupted: interruptedExit,
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline mutate lamport-clocks --retry-seconds 0'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline mutate`. */
export type MutateInput = InputOf<typeof mutateDeclaration>;
