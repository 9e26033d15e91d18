import { searchModes, type SearchMode } from '#faultline/internal';
import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The reference page with the table that decides which search options go together. */
export const searchModesPage: GeneratedPage = {
  path: 'docs/reference/search-modes.md',
  render: (present) => withSection(present, 'search modes', table()),
};

function table(): string {
  const modes = Object.keys(searchModes) as SearchMode[];
  const rows = modes.map((mode) => {
    const { option, does, decidesLiveness, excludes, ignores } = searchModes[mode];
    const excluded = (excludes?.modes ?? []).map((other) =>
      other === 'machine' ? 'single machines' : flagOf(other),
    );
    const ignored = ignores.filter((other) => other !== 'auto').map(flagOf);
    const inCode = option === undefined ? '' : `\`${option}\``;
    const liveness = decidesLiveness ? 'yes' : 'no';
    return [flagOf(mode), inCode, does, liveness, excluded.join(', '), ignored.join(', ')];
  });
  const head = ['flag', 'in code', 'use it to', 'checks liveness', 'excludes', 'ignores'];
  return tableOfRows(head, rows);
}

/** A table in Markdown. */
export function tableOfRows(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

function flagOf(mode: SearchMode): string {
  const [name, ...value] = searchModes[mode].flag;
  const flag = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return `\`--${[flag, ...value].join(' ')}\``;
}
