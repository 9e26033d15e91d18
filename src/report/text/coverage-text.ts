import type { CoverageOverview, CoverageRow } from '../../check/coverage/compare-coverage.ts';
import { coverageSources } from '../../traces/logs/coverage-record.ts';
import {
  counted,
  glyphsFor,
  grouped,
  padded,
  shortened,
  widthOf,
  wrap,
  type TextOptions,
  onOneLine,
} from '../text-layout.ts';

const columns = ['checked', ...coverageSources] as const;

/** Shown instead of a number of local states that is too large for a coverage record to list. */
const manyText = '10 000+';

/** A line of the table: a name, and a cell for each column. */
type Line = (name: string, cells: readonly string[]) => string;

/**
 * A table of the states and transitions of a protocol, and where each was visited. The ones that
 * only a check has reached so far come first.
 */
export function coverageText(overview: CoverageOverview, options: TextOptions): string {
  const { localStates, model } = overview;
  const { palette, unicode } = options;
  const line = lineFor(overview, options);
  const glyphs = glyphsFor(unicode);
  const table = (title: string, belongs: (row: CoverageRow) => boolean) => {
    const own = overview.rows.filter(belongs);
    if (own.length === 0) return [];
    const lines = [...new Set(own.map(({ role }) => role))].flatMap((role) => [
      `  ${palette.dim(onOneLine(role))}`,
      ...own
        .filter((row) => row.role === role)
        .map((row) =>
          line(
            `    ${onOneLine(row.name)}`,
            columns.map((column) => (row[column] ? glyphs.good : glyphs.bounded)),
          ),
        ),
    ]);
    return [palette.strong(line(title, columns)), ...lines, ''];
  };
  const { size } = model;
  return [
    `${palette.strong(onOneLine(model.protocol.title))}${size === undefined ? '' : ` (${size})`}`,
    ...wrap(summaryOf(overview), options.columns),
    '',
    ...table('Not visited yet', (row) => row.checked && !isVisited(row)),
    ...table('Visited', isVisited),
    ...table('Not reached by the check either', (row) => !row.checked && !isVisited(row)),
    palette.strong(line('Local states', columns)),
    ...localStates.map((counts) =>
      line(
        `  ${counts.role}`,
        columns.map((column) => (counts[column] === null ? manyText : grouped(counts[column]))),
      ),
    ),
    ...notesOn(overview).flatMap((note) => ['', ...wrap(note, options.columns)]),
  ].join('\n');
}

/** Aligns the names to the left, and each cell to the right of its column. */
function lineFor({ rows }: CoverageOverview, options: TextOptions): Line {
  const { cut } = glyphsFor(options.unicode);
  const widths = columns.map((name) => Math.max(name.length, manyText.length) + 2);
  const free = options.columns - widths.reduce((sum, width) => sum + width, 0);
  const longest = Math.max(40, ...rows.map(({ name }) => 4 + widthOf(name)));
  const nameWidth = Math.min(free, longest);
  return (name, cells) => {
    const columnsText = cells.map(
      (cell, index) => ' '.repeat((widths[index] as number) - widthOf(cell)) + cell,
    );
    return padded(shortened(name, nameWidth, cut), nameWidth) + columnsText.join('');
  };
}

function isVisited(row: CoverageRow): boolean {
  return coverageSources.some((source) => row[source]);
}

function summaryOf({ rows }: CoverageOverview): string {
  const checked = rows.filter((row) => row.checked);
  const visited = checked.filter(isVisited);
  return `Tests, runs and production have visited ${visited.length} of the ${counted(checked.length, 'state and transition', 'states and transitions')} that a check reaches.`;
}

function notesOn({ rows, localStates, complete, unknown }: CoverageOverview): readonly string[] {
  const isUnchecked =
    rows.some((row) => isVisited(row) && !row.checked) ||
    localStates.some(({ unchecked }) => unchecked !== null && unchecked > 0);
  const beyond = localStates.flatMap(({ role, unchecked }) =>
    unchecked === null || unchecked === 0 ? [] : [`${grouped(unchecked)} of ${role}`],
  );
  return [
    ...(complete
      ? []
      : ['The check was stopped before it had explored every state. Raise --states-max.']),
    ...(complete && isUnchecked
      ? [
          `Your runs visited some parts that the check never reached${beyond.length === 0 ? '' : ` (local states: ${beyond.join(', ')})`}. Check a larger size, or more faults.`,
        ]
      : []),
    ...(unknown.length === 0
      ? []
      : [
          `The charts have changed: ${counted(unknown.length, 'visited part')} no longer ${unknown.length === 1 ? 'exists' : 'exist'}.`,
        ]),
  ];
}
