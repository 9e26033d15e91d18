import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, switchOption, textOption } from '../options/option-kinds.ts';
import {
  closedPipeExit,
  helpOption,
  layoutOptions,
  modelSections,
  themeOption,
  traceFormatOption,
} from '../options/shared-options.ts';

/** The options and the help of `faultline replay`. */
export const replayDeclaration = {
  name: 'replay',
  argument: '<trace>',
  takesParameters: true,
  says: 'Replays a saved trace, or a link to the lab.',
  sections: [
    {
      title: 'Trace',
      options: {
        spec: textOption(
          '<spec>',
          'the spec, if its file has moved or the trace comes from another tool',
        ),
        hiddenSteps: countOption(
          'how many steps a trace from another tool may omit between two states (default: 1)',
          0,
        ),
      },
    },
    ...modelSections,
    {
      title: 'Output',
      options: {
        format: traceFormatOption('text (default), json,'),
        theme: themeOption,
        json: switchOption('the same as --format json'),
        mermaid: switchOption('the same as --format mermaid'),
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    '`npx faultline check <spec> --save <folder>` writes traces. Put a link to the',
    'lab in quotes; the part from # on is enough. Traces in the Informal Trace Format',
    '(.itf.json) may also come from other tools, such as Apalache or Quint: Faultline',
    'finds the steps between their states. Only for those do you choose the model; a',
    'trace written by Faultline names its own.',
  ],
  exits: {
    holds: 'the trace was replayed, and violates nothing',
    violated:
      'the trace was replayed, and violates its property (for a link or a\ntrace from another tool: any property)',
    refused: 'the file cannot be read or does not match the spec',
    unknown: 'nothing was checked: no step of the link or trace was compared',
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline replay traces/two-phase-commit-abstract.canCommit.json'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline replay`. */
export type ReplayInput = InputOf<typeof replayDeclaration>;
