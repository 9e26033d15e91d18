import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, textOption } from '../options/option-kinds.ts';
import { helpOption, jsonOption, layoutOptions, modelSections } from '../options/shared-options.ts';

/** The options and the help of `faultline coverage`. */
export const coverageDeclaration = {
  name: 'coverage',
  argument: '<file>',
  takesParameters: true,
  says: 'Shows what tests, runs and production have visited.',
  sections: [
    ...modelSections,
    {
      title: 'Check',
      options: {
        spec: textOption('<spec>', 'the path of the spec, if its file has moved'),
        statesMax: countOption('explore at most n states (default: 1000000)'),
      },
    },
    { title: 'Output', options: { json: jsonOption, ...layoutOptions, help: helpOption } },
  ],
  notes: [
    'Faultline compares the reachable states and transitions of a protocol with the',
    'visits recorded in <file>. These commands record visits:',
    '  npx faultline run <spec> --coverage <file>',
    '  npx faultline validate <log> --spec <spec> --coverage <file>',
    '  FAULTLINE_COVERAGE=<file> npx vitest run',
    'Each recorded protocol and size gets a table. With --size or parameters,',
    'Faultline compares all visits with that one model.',
  ],
  exits: {
    holds: 'the comparison is printed',
    refused: 'error in the command line or a spec, or the file cannot be read',
  },
  examples: ['npx faultline coverage coverage.ndjson --size tiny'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline coverage`. */
export type CoverageInput = InputOf<typeof coverageDeclaration>;
