import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { switchOption } from '../options/option-kinds.ts';
import { helpOption, jsonOption, layoutOptions } from '../options/shared-options.ts';

/** The options and the help of `faultline grade`. */
export const gradeDeclaration = {
  name: 'grade',
  argument: '<lesson> <answers…>',
  takesParameters: false,
  says: 'Grades the answers that students have saved in the lab.',
  sections: [
    {
      title: 'Output',
      options: {
        json: jsonOption,
        csv: switchOption('print a table for a spreadsheet'),
        ...layoutOptions,
        help: helpOption,
      },
    },
  ],
  notes: [
    '<lesson> is the id of a lesson in the lab, such as two-candidates, or a file',
    'that exports a lesson and its protocol. <answers> are the files that students',
    'saved with "Save answers", or folders of such files. Faultline replays each',
    "student's steps to verify the solution.",
  ],
  exits: {
    holds: 'all files were graded',
    violated: "a file is not homework, was edited, or has steps that don't solve a task",
    refused: 'error in the command line or the lesson',
    unknown: 'nothing was graded: no file has answers for this lesson',
  },
  examples: ['npx faultline grade two-candidates answers'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline grade`. */
export type GradeInput = InputOf<typeof gradeDeclaration>;
