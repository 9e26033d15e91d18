import { warmFaultline } from '../cli/support/warm.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The command-line reference, generated from the help of each command. What several commands share is shown once. */
export const commandPage: GeneratedPage = {
  path: 'docs/reference/cli.md',
  render: async () => {
    const { stdout: general } = await warmFaultline(['--help']);
    const [, list = ''] = /\nCommands\n([^]*?)\n\n/.exec(general) ?? [];
    const names = [...list.matchAll(/^ {2}([a-z]+)/gm)].map(([, name = '']) => name);
    const helps = await Promise.all(
      names.map(async (name) => ({ name, ...(await warmFaultline([name, '--help', '--all'])) })),
    );
    /** The command that has shown a part of its help first. */
    const shown = new Map<string, string>();
    const sections = helps.map(({ name, stdout }) => {
      const parts = stdout.trimEnd().split('\n\n');
      const others = new Map<string, string[]>();
      const own = parts.filter((part) => {
        const first = shown.get(part);
        if (first === undefined) shown.set(part, name);
        // A short part is easier to read than a link.
        if (first === undefined || part.split('\n').length < 4) return true;
        others.set(first, [...(others.get(first) ?? []), titleOf(part)]);
        return false;
      });
      const links = [...others].map(
        ([first, titles]) => `As for [\`${first}\`](#${first}): ${titles.join(', ')}.`,
      );
      return [`## ${name}`, block(own.join('\n\n')), ...links].join('\n\n');
    });
    return `${['# Command line', block(general), ...sections].join('\n\n')}\n`;
  },
};

/** The title of a group of options, or the beginning of a note: `<spec>`. */
function titleOf(part: string): string {
  const isGroup = part.includes('\n  ');
  const [title = ''] = part.split(isGroup ? '\n' : ' ', 1);
  return title.startsWith('<') ? `\`${title}\`` : title.toLowerCase();
}

function block(text: string): string {
  return `\`\`\`text\n${text.trimEnd()}\n\`\`\``;
}
