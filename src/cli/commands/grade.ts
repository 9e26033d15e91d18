import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { FaultlineError } from '../../base/errors.ts';
import {
  counted,
  hang,
  onOneLine,
  padded,
  widthOf,
  type TextOptions,
} from '../../report/text-layout.ts';
import {
  homeworkFromJson,
  type Homework,
  type LessonWork,
} from '../../traces/lessons/read-homework.ts';
import {
  isExercise,
  isRightAnswer,
  lessonGrader,
  type StageGrade,
  type StageResult,
} from '../../traces/lessons/grade-lesson.ts';
import { findLesson, type FoundLesson } from '../lessons.ts';
import type { CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { readText } from '../trace-files.ts';
import type { GradeInput } from './grade-options.ts';

/** The graded work of a student. */
interface GradedStudent {
  /** The path of the student's file. */
  readonly file: string;
  /** The name that the student has entered. */
  readonly name: string;
  /** The grade for each question and task. */
  readonly stages: readonly StageGrade[];
}

/** A file that can't be graded, and why. */
interface RejectedFile {
  /** The path of the file. */
  readonly file: string;
  /** What is wrong with the file. */
  readonly problem: string;
}

/** A file with the same name and work as an earlier one. */
interface CopiedFile {
  /** The path of the copy. */
  readonly file: string;
  /** The path of the file that was graded. */
  readonly original: string;
}

/** `faultline grade`. */
export const gradeCommand: CommandRun<GradeInput> = async (given) => {
  const [name = '', ...paths] = given.arguments;
  if (paths.length === 0) {
    throw new FaultlineError(
      'FL601',
      '"grade" needs the answers of your students, too.',
      `write \`npx faultline grade ${name} <answers>\`, with the folder of their files.`,
    );
  }
  const found = await findLesson(name);
  const listed = paths.map(filesIn);
  const files = [...new Set(listed.flatMap((one) => one.files))];
  const grades = { ...gradedFiles(found, files), notRead: listed.flatMap((one) => one.notRead) };
  const { students, rejected, unanswered } = grades;
  const { id, title } = found.lesson;
  if (given.options.json === true) {
    const lesson = { id, title, protocol: found.protocol.id };
    const json: GradesJson = { lesson, ...grades };
    writeOut(`${JSON.stringify(json, undefined, 2)}\n`);
  } else if (given.options.csv === true) {
    writeOut(gradesCsv(students));
    const left = fileProblemLines(grades, textOptions(given, process.stderr)).slice(1);
    for (const line of left) writeOut(`${line}\n`, process.stderr);
  } else writeOut(gradesText(title, grades, textOptions(given)));
  if (rejected.length > 0) return exitCodes.violated;
  return unanswered.length === students.length ? exitCodes.unknown : exitCodes.holds;
};

/** A file, or the JSON files of a folder and its other entries. */
function filesIn(path: string): Readonly<Record<'files' | 'notRead', readonly string[]>> {
  if (!existsSync(path)) {
    const fix = 'give the folder with the files that your students have saved in the lab.';
    throw new FaultlineError('FL604', `There is no file or folder "${path}".`, fix);
  }
  if (!statSync(path).isDirectory()) return { files: [path], notRead: [] };
  const names = readdirSync(path).filter((name) => name.endsWith('.json') || !name.startsWith('.'));
  const all = names.sort().map((name) => join(path, name));
  const files = all.filter((file) => file.endsWith('.json'));
  if (files.length > 0) return { files, notRead: all.filter((file) => !files.includes(file)) };
  throw new FaultlineError(
    'FL604',
    `The folder "${path}" has no JSON files.`,
    'collect the files that your students have saved with "Save answers" in the lab.',
  );
}

/** What a stage asks, and what students answered instead. */
interface AskedStage {
  /** Counted from 1, as in the lab. */
  readonly stage: number;
  /** The text of the stage. */
  readonly says: string;
  /** The wrong first answers, the most frequent first. */
  readonly wrong: readonly {
    /** The text of the answer. */
    readonly answer: string;
    /** How many students gave this answer. */
    readonly students: number;
  }[];
}

interface Grades {
  /** The grades, with an entry for each file that could be read and isn't a copy. */
  readonly students: readonly GradedStudent[];
  /** The files that repeat another file, and get no grade of their own. */
  readonly copies: readonly CopiedFile[];
  /** The questions and tasks of the lesson. */
  readonly stages: readonly AskedStage[];
  /** The files that aren't homework, or whose steps don't solve a task. */
  readonly rejected: readonly RejectedFile[];
  /** The files that have no work for this lesson. */
  readonly unanswered: readonly string[];
  /** The entries of folders that aren't JSON files. */
  readonly notRead: readonly string[];
}

/** The grades of a class for one lesson. */
interface GradesJson extends Grades {
  /** The lesson that was graded. */
  readonly lesson: {
    /** The lesson's id. */
    readonly id: string;
    /** The lesson's title. */
    readonly title: string;
    /** The id of the lesson's protocol. */
    readonly protocol: string;
  };
}

function gradedFiles(
  { protocol, lesson }: FoundLesson,
  files: readonly string[],
): Omit<Grades, 'notRead'> {
  const grade = lessonGrader(protocol, lesson);
  const students: GradedStudent[] = [];
  const rejected: RejectedFile[] = [];
  const unanswered: string[] = [];
  const copies: CopiedFile[] = [];
  const graded: { readonly file: string; readonly homework: Homework }[] = [];
  for (const file of files) {
    try {
      const homework = homeworkFromJson(readText(file));
      const original = graded.find((one) => isDeepStrictEqual(one.homework, homework));
      if (original !== undefined) {
        copies.push({ file, original: original.file });
        continue;
      }
      const { name, lessons } = homework;
      const stages = grade(lessons);
      students.push({ file, name, stages });
      graded.push({ file, homework });
      if (lessons[lesson.id] === undefined) unanswered.push(file);
      const invalid = stages.filter(({ result }) => result === 'invalid');
      if (invalid.length === 0) continue;
      const where = invalid.map(({ stage }) => stage).join(', ');
      const problem = `The saved steps do not complete stage ${where}: the file is not genuine, or is for another version of the lesson.`;
      rejected.push({ file, problem });
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      rejected.push({ file, problem: error.problem });
    }
  }
  const works = graded.map(({ homework }) => homework.lessons[lesson.id] ?? {});
  const asked = lesson.stages.flatMap((stage, index) =>
    isExercise(stage) ? [askedStage(stage, index, works)] : [],
  );
  return { students, copies, stages: asked, rejected, unanswered };
}

/** What a student has done in each stage, by its index. */
type StageWorks = LessonWork[string];

function askedStage(
  stage: Parameters<typeof isExercise>[0],
  index: number,
  works: readonly StageWorks[],
): AskedStage {
  const counts = new Map<string, number>();
  for (const work of works) {
    const [first] = work[index]?.answers ?? [];
    if (first === undefined || isRightAnswer(stage, first)) continue;
    counts.set(first, (counts.get(first) ?? 0) + 1);
  }
  const wrong = [...counts].map(([answer, students]) => ({ answer, students }));
  wrong.sort((one, other) => other.students - one.students);
  return { stage: index + 1, says: stage.say, wrong };
}

/** The grades for a spreadsheet, with a row for each student. */
function gradesCsv(students: readonly GradedStudent[]): string {
  // A spreadsheet would run a cell that begins like a formula.
  const cell = (text: string) => `"${text.replace(/^(?=[=+\-@\t\r])/, "'").replaceAll('"', '""')}"`;
  const stages = students[0]?.stages ?? [];
  const head = ['student', ...stages.map(({ stage }) => `stage ${stage}`), 'solved'];
  const rows = students.map(({ name, stages: own }) => [
    onOneLine(name),
    ...own.map(({ result }) => result),
    String(own.filter(({ result }) => result === 'solved').length),
  ]);
  return [head, ...rows].map((row) => `${row.map(cell).join(',')}\n`).join('');
}

/** The signs of the results, with and without Unicode, and their meanings. */
const signs: Readonly<Record<StageResult, readonly [string, string, string]>> = {
  solved: ['✓', '+', 'solved'],
  shown: ['○', 'o', 'solution or a move of it shown by the lab'],
  wrong: ['✗', 'x', 'wrong first answer'],
  open: ['·', '.', 'not done'],
  invalid: ['!', '!', 'invalid steps'],
};

function gradesText(title: string, grades: Grades, options: TextOptions): string {
  const { students, stages: asked } = grades;
  const { strong, dim } = options.palette;
  const signOf = (result: StageResult) => signs[result][options.unicode ? 0 : 1];
  const stages = students[0]?.stages ?? [];
  const head = ['student', ...stages.map(({ stage }) => `${stage}`), 'solved', 'attempts', 'hints'];
  const rows = students.map(({ name, stages: own }) => [
    onOneLine(name),
    ...own.map(({ result }) => signOf(result)),
    `${own.filter(({ result }) => result === 'solved').length} of ${own.length}`,
    String(sumOf(own, 'attempts')),
    String(sumOf(own, 'hints')),
  ]);
  const widths = head.map((_, index) =>
    Math.max(...[head, ...rows].map((row) => widthOf(row[index] ?? ''))),
  );
  const line = (row: readonly string[]) =>
    row
      .map((cell, index) => padded(cell, widths[index] ?? 0))
      .join('  ')
      .trimEnd();
  const used = (Object.keys(signs) as StageResult[]).filter((result) =>
    students.some((student) => student.stages.some((stage) => stage.result === result)),
  );
  return [
    strong(`${onOneLine(title)}: ${counted(students.length, 'student')}`),
    ...(students.length === 0 ? [] : ['', dim(line(head)), ...rows.map(line), '']),
    ...used.map((result) => dim(`${signOf(result)} ${signs[result][2]}`)),
    ...(students.length === 0 ? [] : ['']),
    ...asked.flatMap(({ stage, says, wrong }) => [
      ...hang(`${stage}  `, onOneLine(says), options.columns),
      ...wrong.slice(0, 3).flatMap(({ answer, students: count }) => {
        const who = counted(count, 'student');
        return hang('     ', `${who} answered: ${onOneLine(answer)}`, options.columns);
      }),
    ]),
    ...fileProblemLines(grades, options),
    '',
  ].join('\n');
}

/** The files that a teacher should look at, after an empty line. No lines if there are none. */
function fileProblemLines(grades: Grades, { palette }: TextOptions) {
  const { students, copies, rejected, unanswered, notRead } = grades;
  const namesakes = students.flatMap(({ file, name }) => {
    const first = students.find((one) => one.name === name)?.file;
    const problem = `It has the same name as "${first}", but other work. Both are graded.`;
    return first === file ? [] : { file, problem };
  });
  const problems = [
    ...rejected,
    ...copies.map(({ file, original }) => ({ file, problem: `It is a copy of "${original}".` })),
    ...namesakes,
    ...unanswered.map((file) => ({ file, problem: 'It has no answers for this lesson.' })),
    ...notRead.map((file) => ({ file, problem: 'It was not read: only *.json files are.' })),
  ];
  if (problems.length === 0) return [];
  return [
    '',
    palette.bad('Look at these files:'),
    ...problems.flatMap(({ file, problem }) => [
      `  ${onOneLine(file)}`,
      `    ${onOneLine(problem)}`,
    ]),
  ];
}

function sumOf(stages: readonly StageGrade[], what: 'attempts' | 'hints'): number {
  return stages.reduce((sum, stage) => sum + stage[what], 0);
}
