import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import {
  choiceOption,
  countOption,
  pathOption,
  switchOption,
  textOption,
} from '../options/option-kinds.ts';
import {
  closedPipeExit,
  helpOption,
  modelSections,
  precedenceNote,
  specNote,
  themeOption,
} from '../options/shared-options.ts';

/** The options and the help of `faultline draw`. */
export const drawDeclaration = {
  name: 'draw',
  argument: '<spec>',
  takesParameters: true,
  says: 'Draws the statechart of a role, or the message flow.',
  sections: [
    {
      title: 'Picture',
      options: {
        chart: textOption(
          '<role>',
          'the role, monitor or invoked machine whose statechart to draw; if a monitor has the name of a role, write monitor:<name>',
        ),
        inside: textOption(
          '<state>',
          'draw only what is inside this state, such as active.loading',
        ),
        coverage: switchOption(
          'explore all states, and label each transition with how many steps take it; unexercised transitions are dashed',
        ),
        trace: pathOption(
          '<file>',
          'show a saved trace in the chart: the path of each process, with step numbers, and the state it ends in',
        ),
        step: countOption('with --trace: only the first n steps', 0),
        process: textOption('<id>', 'with --trace: only this process'),
        flow: switchOption(
          'draw the message flow instead: which role sends which message to which, and in which states',
        ),
        statesMax: countOption('explore at most n states (default: 1000000)'),
      },
    },
    ...modelSections,
    {
      title: 'Output',
      options: {
        format: choiceOption(
          '<name>',
          ['svg', 'mermaid', 'dot', 'json'],
          'svg (default), mermaid (a state diagram), dot, or json (the positions of all boxes, labels and lines)',
        ),
        theme: themeOption,
        out: pathOption('<file>', 'write to a file instead of stdout'),
        help: helpOption,
      },
    },
  ],
  notes: [...specNote, '', ...precedenceNote],
  exits: {
    holds: 'the picture is drawn',
    refused: 'error in the command line or the spec, or the file cannot be written',
    closedPipe: closedPipeExit,
  },
  examples: ['npx faultline draw two-phase-commit --chart participant --out participant.svg'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline draw`. */
export type DrawInput = InputOf<typeof drawDeclaration>;
