import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, pathOption, textOption } from '../options/option-kinds.ts';
import { helpOption, specNote } from '../options/shared-options.ts';

/** The options and the help of `faultline lab`. */
export const labDeclaration = {
  name: 'lab',
  argument: '[<spec>]',
  takesParameters: false,
  says: 'Opens the lab, where you control the network and the faults.',
  sections: [
    {
      title: 'Page',
      options: {
        port: countOption('the local port (default: 4173)', 0),
        out: pathOption('<folder>', 'write the lab as static files instead of serving it'),
        site: textOption('<url>', 'the address of the lab to print on homework'),
        help: helpOption,
      },
    },
  ],
  notes: [
    'Only your computer can open the lab. The lab loads nothing from other hosts.',
    '',
    ...specNote,
  ],
  exits: {
    holds: 'the files were written, or the server was stopped',
    refused: 'error in the command line or the spec, or the port is in use',
    interrupted: 'Ctrl-C',
  },
  examples: ['npx faultline lab my-protocol.ts'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline lab`. */
export type LabInput = InputOf<typeof labDeclaration>;
