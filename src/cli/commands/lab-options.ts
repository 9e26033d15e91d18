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
        port: countOption('the port on this machine (default: 4173)', 0),
        out: pathOption('<folder>', 'write the lab to a folder as static files instead'),
        site: textOption('<url>', 'where students open the lab: the address on printed homework'),
        help: helpOption,
      },
    },
  ],
  notes: [
    'Only this machine can open the page. It loads nothing from other hosts.',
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
