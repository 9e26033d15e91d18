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
          'the spec to use if its file has moved or the trace comes from another tool',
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
    '<trace> is a file from `check --save`, or a link to the lab in quotes. Faultline',
    'also replays .itf.json traces from tools such as Apalache and Quint. The options',
    'for the model, faults and time apply only to traces from other tools.',
  ],
  exits: {
    holds: 'the trace violates no property',
    violated:
      "the trace violates the property that it was saved for. For a link or\nanother tool's trace, every property counts",
    refused: 'the file cannot be read or does not match the spec',
    unknown: 'the link or trace has no step that Faultline could compare with the spec',
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline replay traces/two-phase-commit-abstract.canCommit.json'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline replay`. */
export type ReplayInput = InputOf<typeof replayDeclaration>;
