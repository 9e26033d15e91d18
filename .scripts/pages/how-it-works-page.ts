import { checkSync, type Protocol } from '#faultline';
import { everySpec } from '../../model-tests/support/every-spec.ts';
import { groupedDigits, withSection } from 'faultline/docgen';
import type { GeneratedPage } from './generated-page.ts';

/** The protocols in the table: a few of different kinds, in the size `small`. */
const shown = [
  'two-phase-commit-abstract',
  'two-phase-commit',
  'raft',
  'redlock',
  'zookeeper-lock',
];

/** The page that explains states, with the current counts. */
export const howItWorksPage: GeneratedPage = {
  path: 'docs/how-it-works/1-states.md',
  render: (present) =>
    [
      ['local steps', localStepTable()] as const,
      ['memory', memoryTable()] as const,
      ['symmetry', symmetryTable()] as const,
    ].reduce((page, [name, content]) => withSection(page, name, content), present),
};

function localStepTable(): string {
  const rows = shownSpecs().map((protocol) => {
    const { distinctStates, generatedStates, localSteps } = checkSync(protocol, { size: 'small' });
    const cells = [distinctStates, generatedStates, localSteps].map(groupedDigits);
    return `| ${[protocol.id, ...cells, groupedDigits(Math.round(generatedStates / localSteps))].join(' | ')} |`;
  });
  return [
    '| protocol, size `small` | states | generated | local steps | generated per step |',
    '| --- | ---: | ---: | ---: | ---: |',
    ...rows,
  ].join('\n');
}

/** The memory per state without liveness properties, when only the states need memory. */
function memoryTable(): string {
  const rows = shownSpecs().map((protocol) => {
    const { distinctStates, bytes } = checkSync(
      { ...protocol, properties: {}, expectationsFor: () => ({}) },
      { size: 'small' },
    );
    const cells = [groupedDigits(distinctStates), groupedDigits(Math.round(bytes / 1024))];
    return `| ${[protocol.id, ...cells, Math.round(bytes / distinctStates)].join(' | ')} |`;
  });
  return [
    '| protocol, size `small` | states | KiB | bytes per state |',
    '| --- | ---: | ---: | ---: |',
    ...rows,
  ].join('\n');
}

/** Protocols with interchangeable processes, in the size `tiny`. */
const symmetric = ['two-phase-commit-abstract', 'causal-broadcast', 'paxos', 'leader-lease'];

function symmetryTable(): string {
  const rows = everySpec
    .filter(({ id }) => symmetric.includes(id))
    .map((protocol) => {
      const plain = checkSync(protocol, { size: 'tiny' });
      const result = checkSync(protocol, { size: 'tiny', symmetry: true });
      const cells = [result.symmetry, plain.distinctStates, result.distinctStates].map(
        groupedDigits,
      );
      return `| ${[protocol.id, ...cells].join(' | ')} |`;
    });
  return [
    '| protocol, size `tiny` | permutations | states | with `--symmetry` |',
    '| --- | ---: | ---: | ---: |',
    ...rows,
  ].join('\n');
}

function shownSpecs(): readonly Protocol[] {
  return shown.flatMap((id) => everySpec.find((spec) => spec.id === id) ?? []);
}
