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
        seconds: countOption('the duration of the run (default: 10)'),
        speed: countOption('fire timers n times as fast (default: 1)'),
        chaos: textOption(
          '<faults>',
          'the faults to inject, such as "crash 1, partition 2". The kinds are crash (kill -9), pause, partition and slow',
        ),
        seed: countOption('repeat the same faults and delays (default: a random seed)', 0),
      },
    },
    {
      title: 'Output',
      options: {
        lab: switchOption('show the run live in the lab, which stays open until Ctrl-C'),
        log: pathOption('<file>', 'write all events to this file, one JSON object per line'),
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
    'Each process of the protocol runs as an operating system process. With --chaos,',
    'timers can fire at any moment, even if the protocol assumes accurate or timed',
    'timeouts.',
    '',
    ...specNote,
  ],
  exits: {
    holds: 'the protocol allows every step, and no property is violated',
    violated: 'a step is not allowed, or a safety property is violated',
    refused: 'error in the command line or the spec, or a process cannot run',
    unknown: 'nothing was checked: no process took a step',
  },
  examples: ['npx faultline run two-phase-commit --chaos "crash 2, partition 1"'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline run`. */
export type RunInput = InputOf<typeof runDeclaration>;
