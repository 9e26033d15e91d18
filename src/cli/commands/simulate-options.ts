import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { pathOption } from '../options/option-kinds.ts';
import {
  closedPipeExit,
  helpOption,
  layoutOptions,
  modelSections,
  precedenceNote,
  specNote,
} from '../options/shared-options.ts';

/** The options and the help of `faultline simulate`. */
export const simulateDeclaration = {
  name: 'simulate',
  argument: '<spec>',
  takesParameters: true,
  says: 'Runs the protocol step by step; you choose each step.',
  sections: [
    ...modelSections,
    {
      title: 'Session',
      options: {
        from: pathOption('<file>', 'continue from the last state of a saved trace'),
      },
    },
    { title: 'Output', options: { ...layoutOptions, help: helpOption } },
  ],
  notes: [
    'Enter the number of an action, or a command: undo, state, properties, trace,',
    'save <file>, start, quit or help. If you pipe commands in, the first invalid',
    'command ends the session.',
    '',
    ...specNote,
    '',
    ...precedenceNote,
  ],
  exits: {
    holds: 'you entered quit, or the input ended (Ctrl-D)',
    refused: 'error in the command line, the spec, a trace, or a command from a pipe',
    interrupted: 'Ctrl-C',
    closedPipe: closedPipeExit,
  },
  examples: ["printf '1\\n1\\nstate\\n' | npx faultline simulate two-phase-commit"],
} as const satisfies CommandDeclaration;

/** A command line of `faultline simulate`. */
export type SimulateInput = InputOf<typeof simulateDeclaration>;
