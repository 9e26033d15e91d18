import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../model-tests/support/read-tree.ts';
import { faultline } from '../../model-tests/interfaces/cli/support/faultline.ts';
import { codeBlocksIn } from '../../model-tests/support/code-blocks.ts';
import { readPage } from '../../model-tests/support/page-files.ts';

/** A line that replaces any number of omitted lines. */
const leftOut = '…';

/** A command that is alone in a block, and the block with its output after it. */
const shown = /```sh\n((?:[^\n]+\\\n)*[^\n]+)\n```\n\n```(text|mermaid|json)\n([\s\S]*?)```/g;

/**
 * Runs every command on a page that is followed by its output, and updates outputs that differ in
 * more than timings. The files shown on the page exist when the commands run, with the changes of
 * the `diff` blocks before each command.
 *
 * A shortened output, with a line `…`, is kept if its remaining lines still occur in the new
 * output, in order. Otherwise the complete output replaces it.
 *
 * @throws Error if a command without a shown output fails.
 */
export async function withShownOutput(page: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  try {
    writeFiles(folder, page, '');
    let result = page;
    for (const match of page.matchAll(shown)) {
      const [block, command = '', language = '', old = ''] = match;
      writeFiles(folder, page, page.slice(0, match.index));
      const { stdout } = await faultline(wordsOf(joinLines(command)).map(locate), { cwd: folder });
      if (isShownBy(old, stdout)) continue;
      const now = `\`\`\`sh\n${command}\n\`\`\`\n\n\`\`\`${language}\n${stdout}\`\`\``;
      result = result.replace(block, () => now);
    }
    await runOthers(page, folder);
    return result;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Joins the lines that a backslash continues. */
function joinLines(text: string): string {
  return text.replace(/\s*\\\n\s*/g, ' ');
}

/** The full path, if an argument names a model in the repository. */
function locate(word: string): string {
  const path = join(repositoryRoot, word);
  return /\.[jt]s$/.test(word) && existsSync(path) ? path : word;
}

/**
 * Writes the files of a page, with the changes in a part of it. A change replaces one line by
 * another.
 */
function writeFiles(folder: string, page: string, part: string): void {
  const changes = [...part.matchAll(/^```diff\n-(.+)\n\+(.+)\n```$/gm)];
  for (const { name, text } of codeBlocksIn(page)) {
    const changed = changes.reduce((all, [, old = '', now = '']) => all.replace(old, now), text);
    if (name !== undefined) writeFileSync(join(folder, name), changed);
  }
}

/** Runs the commands that write files, after the commands that they depend on. */
async function runOthers(page: string, folder: string): Promise<void> {
  const shownOnes = [...page.matchAll(shown)].map(([, command]) => command);
  for (const { language, text } of codeBlocksIn(page)) {
    if (language !== 'sh' || shownOnes.includes(text.trim())) continue;
    for (const command of joinLines(text).split('\n')) {
      if (!command.startsWith('npx faultline ')) continue;
      const words = wordsOf(command.replace(/ > \S+$/, ''));
      const { code, stderr } = await faultline(words, { cwd: folder });
      if (code === 2) throw new Error(`"${command}" is refused: ${stderr}`);
    }
  }
}

/** The arguments of `faultline` in a command, as readers of a page type it. */
export function wordsOf(command: string): readonly string[] {
  const { scripts } = JSON.parse(readPage('package.json')) as { scripts: { start: string } };
  const [, words] =
    /^(?:npx faultline|npm run faultline --|node dist\/src\/cli\/main\.js) (.+)$/.exec(
      command.replace(/^npm start(?: --)?(?=$| )/, scripts.start),
    ) ?? [];
  if (words === undefined) throw new Error(`"${command}" does not run Faultline.`);
  return [...words.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
}

/** Whether an output, possibly shortened, matches that of a command. Times may differ. */
export function isShownBy(text: string, output: string): boolean {
  const lines = withoutTimes(text).split('\n').slice(0, -1);
  const patterns = lines.map((line) =>
    line === leftOut ? '(?:.*\\n)+?' : `${RegExp.escape(line)}\\n`,
  );
  return new RegExp(`^${patterns.join('')}$`).test(withoutTimes(output));
}

/** The parts that differ between runs: durations and memory. */
function withoutTimes(text: string): string {
  return text
    .replace(/It took\s([\d.]+)\ss\b/g, 'It took $1 s')
    .replace(/(generated, depth \d+;)\s[\s\S]*?(?:iB|bytes\/state)\n/g, '$1 …\n')
    .replace(/(\d states in |It took )(?:\d+ min )?[\d.]+ s\b/g, '$1… s')
    .replace(/(?:\d+ min )?[\d.]+ s\)\.$/gm, '… s).');
}
