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
  says: 'Draws a statechart, an automaton, or the message flow.',
  sections: [
    {
      title: 'Picture',
      options: {
        chart: textOption(
          '<role>',
          'the role, monitor or invoked machine to draw. Write monitor:<name> if a monitor and a role share a name',
        ),
        inside: textOption(
          '<state>',
          'draw only what is inside this state, such as active.loading',
        ),
        coverage: switchOption(
          'label each transition with how often a full search takes it; unused transitions are dashed',
        ),
        trace: pathOption('<file>', 'highlight the path that each process takes in a saved trace'),
        step: countOption('show only the first n steps of the trace', 0),
        process: textOption('<id>', 'show only this process of the trace'),
        automaton: switchOption(
          'draw the states in which the role rests, and its whole steps between them, as a search finds them',
        ),
        withRestarts: switchOption('with --automaton: also draw the restarts'),
        flow: switchOption('draw the messages between the roles instead of a statechart'),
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
