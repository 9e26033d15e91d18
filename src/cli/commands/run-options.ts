import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, pathOption, switchOption, textOption } from '../options/option-kinds.ts';
import {
  coverageOption,
  helpOption,
  layoutOptions,
  modelSection,
  specNote,
} from '../options/shared-options.ts';

/** The options and the help of `faultline run`. */
export const runDeclaration = {
  name: 'run',
  argument: '<spec>',
  takesParameters: true,
  says: 'Runs the protocol with real processes, and checks each step.',
  sections: [
    modelSection,
    {
      title: 'Run',
      options: {
        seconds: countOption('how long it runs (default: 10)'),
        speed: countOption('fire timers n times as fast (default: 1)'),
        chaos: textOption(
          '<faults>',
          'the faults to cause, such as "crash 1, partition 2"; kinds: crash (kill -9), pause, partition, slow',
        ),
        seed: countOption('repeat the same faults and delays (default: a random seed)', 0),
      },
    },
    {
      title: 'Output',
      options: {
        lab: switchOption(
          'show the run in the lab while it happens; the lab then stays open until Ctrl-C',
        ),
        log: pathOption('<file>', 'keep the log of all events, one as JSON on each line'),
        coverage: coverageOption,
        save: pathOption(
          '<folder>',
          'where to save a counterexample for `replay` (default: traces)',
        ),
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    'Each process of the protocol runs as a process of the operating system. On a',
    'terminal, you see every step as it happens. Without --chaos, timers fire as the',
    'protocol assumes (accurate, timed); otherwise at any moment.',
    '',
    ...specNote,
  ],
  exits: {
    holds: 'every step is one that the protocol allows, and no property is violated',
    violated: 'a step is not allowed, or a safety property is violated',
    refused: 'error in the command line or the spec, or a process cannot run',
    unknown: 'nothing was checked: no process took a step',
  },
  examples: ['npx faultline run two-phase-commit --chaos "crash 2, partition 1"'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline run`. */
export type RunInput = InputOf<typeof runDeclaration>;
