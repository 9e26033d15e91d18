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
    '<log> is a file with one JSON event per line or one JSON array of events, or a',
    'folder of such files (see docs/guide/logs.md). The files may be rotated or',
    'compressed. If the protocol declares a kind of fault, the log may contain any',
    'number of such faults.',
  ],
  exits: {
    holds: 'the protocol allows the logged events, and no property is violated',
    violated: "the protocol doesn't allow the events, or a safety property is violated",
    refused: 'error in the command line, the spec or the log',
    unknown: 'nothing was checked: the log has only starts and crashes',
  },
  examples: ['npx faultline validate events.ndjson --spec two-phase-commit --size tiny'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline validate`. */
export type ValidateInput = InputOf<typeof validateCommandDeclaration>;
