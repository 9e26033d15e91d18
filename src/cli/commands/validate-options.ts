import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { textOption } from '../options/option-kinds.ts';
import {
  coverageOption,
  faultOptions,
  helpOption,
  modelSection,
} from '../options/shared-options.ts';

/** The options and the help of `faultline validate`. */
export const validateCommandDeclaration = {
  name: 'validate',
  argument: '<log>',
  takesParameters: true,
  says: 'Compares the log of a real system with a protocol.',
  sections: [
    {
      title: 'Log',
      options: { spec: textOption('<spec>', 'the protocol: a bundled spec or a file') },
    },
    modelSection,
    { title: 'Faults', options: faultOptions },
    { title: 'Output', options: { coverage: coverageOption, help: helpOption } },
  ],
  notes: [
    'The log has one event as JSON on each line, in one file or in several (then give',
    'their folder), also rotated or compressed. docs/guide/logs.md shows how to write',
    'it. Faults of a kind that the protocol has may happen any number of times.',
  ],
  exits: {
    holds: 'a behavior of the protocol explains the log, and no property is violated',
    violated: 'no behavior explains the log, or a safety property is violated',
    refused: 'error in the command line, the spec or the log',
    unknown: 'nothing was checked: the log has only starts and crashes',
  },
  examples: ['npx faultline validate events.ndjson --spec two-phase-commit --size tiny'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline validate`. */
export type ValidateInput = InputOf<typeof validateCommandDeclaration>;
