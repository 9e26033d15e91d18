import { checkSync } from '#faultline';
import { twoPhaseCommitAbstract } from '../../specs/two-phase-commit-abstract/spec.ts';
import { groupedDigits } from '../../src/docgen/markdown.ts';
import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';
import { withShownOutput } from './shown-output.ts';

/** The lesson on the number of possible orders, with a table by number of processes. */
export const ordersPage: GeneratedPage = {
  path: 'docs/learn/2-orders.md',
  render: async (present) => withSection(await withShownOutput(present), 'sizes', sizeTable()),
};

function sizeTable(): string {
  const rows = [1, 2, 3, 4].map((resourceManagers) => {
    const parameters = { resourceManagers };
    const { distinctStates, generatedStates } = checkSync(twoPhaseCommitAbstract, {
      parameters,
      search: 'breadth-first',
    });
    return `| ${resourceManagers} | ${groupedDigits(distinctStates)} | ${groupedDigits(generatedStates)} |`;
  });
  return [
    '| resource managers | distinct states | generated |',
    '| ---: | ---: | ---: |',
    ...rows,
  ].join('\n');
}
