import { checkSync, type Protocol } from '#faultline';
import { everySpec } from '../../model-tests/support/every-spec.ts';
import { groupedDigits } from '../../src/docgen/markdown.ts';
import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The protocols in the table: a few of different kinds, in the size `small`. */
const shown = ['two-phase-commit', 'raft', 'redlock'];

/** The page that explains states, with the current counts. */
export const howItWorksPage: GeneratedPage = {
  path: 'docs/how-it-works/1-states.md',
  render: (present) => withSection(present, 'local steps', localStepTable()),
};

function localStepTable(): string {
  const rows = shownSpecs().map((protocol) => {
    const { distinctStates, generatedStates, localSteps } = checkSync(protocol, {
      size: 'small',
      search: 'breadth-first',
    });
    const cells = [distinctStates, generatedStates, localSteps].map(groupedDigits);
    return `| ${[protocol.id, ...cells].join(' | ')} |`;
  });
  return [
    '| protocol, size `small` | states | generated | local steps |',
    '| --- | ---: | ---: | ---: |',
    ...rows,
  ].join('\n');
}

function shownSpecs(): readonly Protocol[] {
  return shown.flatMap((id) => everySpec.find((spec) => spec.id === id) ?? []);
}
