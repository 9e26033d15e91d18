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
} from '../options/shared-options.ts';

/** The options and the help of `faultline walk`. */
export const walkDeclaration = {
  name: 'walk',
  argument: '<spec>',
  takesParameters: true,
  says: 'Takes random walks, for large protocols and for programs.',
  sections: [
    ...modelSections,
    {
      title: 'Walks',
      options: {
        seed: countOption('repeat the walks with this seed (default: a random seed)', 0),
        walks: countOption('the number of walks (default: 1000)'),
        depth: countOption('the number of states on each walk (default: 100; with programs, 301)'),
        faultWeight: weightOption(
          '<x>',
          'how likely a fault is, relative to any other action: 1 is the default, 0.1 a tenth, 0 never',
        ),
        guided: choiceOption(
          '<which>',
          ['half', 'all', 'none'],
          'which walks prefer rarely taken actions: half (default), all or none',
        ),
        keepGoing: switchOption('continue after a violation until all walks are done'),
        shorten: switchOption('do not shorten counterexamples', 'no-'),
      },
    },
    {
      title: 'Output',
      options: {
        json: switchOption('print one JSON object and nothing else'),
        save: pathOption('<folder>', 'save each counterexample and witness there, for `replay`'),
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    'Counterexamples are shortened to the steps they need. Random walks cannot prove',
    'that a property always holds: "no violation found" does not mean "holds".',
    'Liveness is judged only on walks that return to an earlier state or can stay in',
    'one forever. A "reachable" property holds once a walk finds a witness.',
    '',
    'With programs, each walk draws its own strategy instead of following --guided,',
    'liveness is judged after a calm end, and --save writes pages.',
    '',
    ...specNote,
    '',
    ...precedenceNote,
  ],
  exits: {
    holds: 'no violation found, or only those that the spec expects',
    violated: 'a property is violated',
    refused: 'error in the command line or the spec, or a file cannot be written',
    unknown: 'nothing was checked: the walks took no step, or decided no property',
    interrupted: interruptedExit,
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline walk two-phase-commit --participants 9 --walks 100'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline walk`. */
export type WalkInput = InputOf<typeof walkDeclaration>;
