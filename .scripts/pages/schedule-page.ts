import {
  checkPhases,
  rowIds,
  searchTable,
  workLimits,
  type Allowance,
  type SearchRow,
} from '../../src/check/schedule/table.ts';
import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';
import { tableOfRows } from './search-modes-page.ts';

/** The page with the table that states the order of searches. */
export const schedulePage: GeneratedPage = {
  path: 'docs/how-it-works/12-choosing-searches.md',
  render: (present) =>
    withSection(withSection(present, 'phases', phaseTable()), 'schedule', scheduleTable()),
};

const rows = rowIds.map((id): SearchRow & { id: string } => ({ id, ...searchTable[id] }));

function phaseTable(): string {
  const shortening = [...Map.groupBy(rows, ({ shortensIf }) => shortensIf)].flatMap(
    ([condition, some]) => (condition === undefined ? [] : `${namesOf(some)} if ${condition}`),
  );
  const runningIn = (phase: string) =>
    phase === 'shorten'
      ? shortening.join('; ')
      : namesOf(rows.filter((row) => row.phase === phase));
  return tableOfRows(
    ['phase', 'what runs', 'until'],
    Object.entries(checkPhases).map(([phase, until]) => [phase, runningIn(phase), until]),
  );
}

function namesOf(some: typeof rows): string {
  return some.map(({ id }) => `\`${id}\``).join(', ');
}

function scheduleTable(): string {
  return tableOfRows(
    ['search', 'starts if', 'unless', 'its work'],
    rows.map(({ id, needs, unless = [], until = [], trial, work }) => [
      `\`${id}\``,
      needs.map((need) => [need].flat().join(' **or** ')).join('; **and** ') || 'always',
      [...unless, ...until.map((one) => `its trial shows that ${one}`)].join('; '),
      [trial && `a trial of ${workText(trial)}`, work && workText(work)].filter(Boolean).join('; '),
    ]),
  );
}

function workText({ cases = [], usually }: Allowance): string {
  const seconds = (limit: Allowance['usually']) => `${workLimits[limit] / 1e6} s`;
  const others = cases.map(([condition, limit]) => `${seconds(limit)} if ${condition}`);
  return others.length === 0 ? seconds(usually) : `${seconds(usually)} (${others.join('; ')})`;
}
