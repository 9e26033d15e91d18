import { propertiesFor } from '#faultline';
import { withSection } from 'faultline/docgen';
import { searchKinds } from '../../../src/check/portfolio/search-kinds.ts';
import { timings } from '../../../src/check/portfolio/timings.ts';
import type { GeneratedPage } from './generated-page.ts';
import { tableOfRows } from './search-modes-page.ts';

/** The page with the two tables from which the loop of a check chooses. */
export const attemptsPage: GeneratedPage = {
  path: 'docs/how-it-works/12-choosing-searches.md',
  render: (present) =>
    withSection(withSection(present, 'attempts', ofAttempts()), 'timings', ofTimings()),
};

function ofAttempts(): string {
  const { invariant, deadlockFree, eventually } = propertiesFor();
  const kinds = Object.entries({
    safety: invariant('an example', () => true),
    deadlocks: deadlockFree('an example'),
    liveness: eventually('an example', () => true),
  });
  const rows = searchKinds.map(({ name, does, when, proves, decides, ages }) => {
    const decided = kinds.flatMap(([kind, property]) => (decides(property) ? kind : [])).join(', ');
    const proved = {
      'all states': decided,
      'within a bound': `${decided}, in bounds`,
      nothing: 'nothing',
    };
    return [`\`${name}\``, does, when, proved[proves], ages ? 'yes' : 'no'];
  });
  return tableOfRows(
    ['attempt', 'what it does', 'when it runs', 'what it proves', 'with aging'],
    rows,
  );
}

function ofTimings(): string {
  return tableOfRows(
    ['timing', 'how time passes', 'when it runs'],
    timings.map(({ name, does, when }) => [`\`${name}\``, does, when]),
  );
}
