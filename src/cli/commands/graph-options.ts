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

/** The options and the help of `faultline graph`. */
export const graphDeclaration = {
  name: 'graph',
  argument: '<spec>',
  takesParameters: true,
  says: 'Writes the graph of all states and transitions.',
  sections: [
    ...modelSections,
    {
      title: 'Limits',
      options: {
        statesMax: countOption('stop after n states (default: 10000; 100 for mermaid)'),
      },
    },
    {
      title: 'Output',
      options: {
        format: choiceOption(
          '<name>',
          ['dot', 'svg', 'aut', 'json', 'mermaid'],
          'dot (default), svg, aut (Aldebaran, for CADP and mCRL2), json, or mermaid (a state diagram, for small graphs)',
        ),
        view: textOption(
          '<what>',
          'simplify an SVG by merging states. "charts" shows only the chart state of each process. "counts" shows how many processes are in each chart state. A list such as client,server shows only those roles or processes',
        ),
        trace: pathOption('<file>', 'highlight the path of a saved trace in an SVG'),
        theme: themeOption,
        json: switchOption('the same as --format json'),
        out: pathOption('<file>', 'write to a file instead of stdout'),
        help: helpOption,
      },
    },
  ],
  notes: [...specNote, '', ...precedenceNote],
  exits: {
    holds: 'the graph is complete',
    refused: 'error in the command line or the spec, or the file cannot be written',
    unknown: 'the graph is incomplete: the limit on states was reached',
    closedPipe: closedPipeExit,
  },
  examples: [
    'npx faultline graph two-phase-commit-abstract --size tiny | dot -Tsvg',
    'npx faultline graph two-phase-commit --size tiny --format svg --view charts',
  ],
} as const satisfies CommandDeclaration;

/** A command line of `faultline graph`. */
export type GraphInput = InputOf<typeof graphDeclaration>;
