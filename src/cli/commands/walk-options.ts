import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import {
  choiceOption,
  countOption,
  pathOption,
  switchOption,
  weightOption,
} from '../options/option-kinds.ts';
import {
  closedPipeExit,
  helpOption,
  interruptedExit,
  layoutOptions,
  modelSections,
  precedenceNote,
  specNote,
  workersOption,
} from '../options/shared-options.ts';

/** The options and the help of `faultline walk`. */
export const walkDeclaration = {
  name: 'walk',
  argument: '<spec>',
  takesParameters: true,
  says: 'Tests random runs of a large protocol or of your code.',
  sections: [
    ...modelSections,
    {
      title: 'Walks',
      options: {
        seed: countOption('repeat the walks with this seed (default: a random seed)', 0),
        walks: countOption('the number of walks (default: 1000)'),
        depth: countOption(
          'the number of states on each walk (default: 100, or enough to outlast the longest wait; with programs, 301)',
        ),
        faultWeight: weightOption(
          '<x>',
          'how likely a fault is relative to other actions (default: 1); 0 turns faults off',
        ),
        guided: choiceOption(
          '<which>',
          ['half', 'all', 'none'],
          'which walks prefer rarely taken actions: half (default), all or none',
        ),
        keepGoing: switchOption('continue after a violation until all walks are done'),
        shorten: switchOption('do not shorten counterexamples', 'no-'),
        workers: workersOption,
      },
    },
    {
      title: 'Output',
      options: {
        json: switchOption('print JSON'),
        save: pathOption(
          '<folder>',
          'save each counterexample and witness in this folder, for `replay`',
        ),
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    'Random walks can find a violation, but cannot prove that a property always',
    'holds. Faultline checks liveness only on walks that reach a cycle or can stay in',
    'one state forever. A "reachable" property holds once a walk reaches its goal.',
    '',
    'If a role is a program instead of a chart, --guided has no effect and --save',
    'writes HTML pages. Faultline then checks liveness at the end of each walk, after',
    'the faults have stopped.',
    '',
    ...specNote,
    '',
    ...precedenceNote,
  ],
  exits: {
    holds: 'the walks found no unexpected violation',
    violated: 'a property is violated, or a single machine has an error',
    refused: 'error in the command line or the spec, or a file cannot be written',
    unknown: 'nothing was checked: the walks took no step, or decided no property',
    interrupted: interruptedExit,
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline walk two-phase-commit --participants 9 --walks 100'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline walk`. */
export type WalkInput = InputOf<typeof walkDeclaration>;
