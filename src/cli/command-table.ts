import { checkDeclaration } from './commands/check-options.ts';
import { coverageDeclaration } from './commands/coverage-options.ts';
import { docsDeclaration } from './commands/docs-options.ts';
import { drawDeclaration } from './commands/draw-options.ts';
import { gradeDeclaration } from './commands/grade-options.ts';
import { graphDeclaration } from './commands/graph-options.ts';
import { labDeclaration } from './commands/lab-options.ts';
import { listDeclaration } from './commands/list-options.ts';
import { mutateDeclaration } from './commands/mutate-options.ts';
import { replayDeclaration } from './commands/replay-options.ts';
import { runDeclaration } from './commands/run-options.ts';
import { simulateDeclaration } from './commands/simulate-options.ts';
import { validateCommandDeclaration } from './commands/validate-options.ts';
import { walkDeclaration } from './commands/walk-options.ts';
import type { CommandDeclaration, InputOf } from './options/declaration.ts';
import type { CommandInput, CommandRun } from './options/options.ts';

/** A command whose code is loaded when it runs. */
export interface Command extends CommandDeclaration {
  readonly load: () => Promise<CommandRun<CommandInput>>;
}

/** The commands by what they are for, in the order of the help. */
export const commandGroups: Readonly<Record<string, readonly Command[]>> = {
  Check: [
    withCode(checkDeclaration, async () => (await import('./commands/check.ts')).checkCommand),
    withCode(walkDeclaration, async () => (await import('./commands/walk.ts')).walkCommand),
    withCode(mutateDeclaration, async () => (await import('./commands/mutate.ts')).mutateCommand),
  ],
  Explore: [
    withCode(listDeclaration, async () => (await import('./commands/list.ts')).listCommand),
    withCode(
      simulateDeclaration,
      async () => (await import('./commands/simulate.ts')).simulateCommand,
    ),
    withCode(replayDeclaration, async () => (await import('./commands/replay.ts')).replayCommand),
    withCode(graphDeclaration, async () => (await import('./commands/graph.ts')).graphCommand),
  ],
  Document: [
    withCode(drawDeclaration, async () => (await import('./commands/draw.ts')).drawCommand),
    withCode(docsDeclaration, async () => (await import('./commands/docs.ts')).docsCommand),
  ],
  'Compare with real systems': [
    withCode(runDeclaration, async () => (await import('./commands/run.ts')).runCommand),
    withCode(
      validateCommandDeclaration,
      async () => (await import('./commands/validate.ts')).validateCommand,
    ),
    withCode(
      coverageDeclaration,
      async () => (await import('./commands/coverage.ts')).coverageCommand,
    ),
  ],
  Teach: [
    withCode(labDeclaration, async () => (await import('./commands/lab.ts')).labCommand),
    withCode(gradeDeclaration, async () => (await import('./commands/grade.ts')).gradeCommand),
  ],
};

/** Every command, in the order of the help. */
export const commands: readonly Command[] = Object.values(commandGroups).flat();

/**
 * Pairs a command's declaration with its code. The types ensure that the code reads only the
 * declared options.
 */
function withCode<Declaration extends CommandDeclaration>(
  declaration: Declaration,
  load: () => Promise<CommandRun<InputOf<Declaration>>>,
): Command {
  return { ...declaration, load: load as Command['load'] };
}
