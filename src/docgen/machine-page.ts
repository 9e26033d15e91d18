import type { FaultlineError } from '../errors.ts';
import type { Role } from '../protocol/role.ts';
import { machineSummary } from '../report/text/machine-text.ts';
import { shellWord } from '../report/text-layout.ts';
import type { ChartOutline } from '../engine/statechart/chart-outline.ts';
import { SpecError } from '../engine/verdict/trace.ts';
import type { MachineFinding, MachineFindingKind } from '../machine/finding.ts';
import type { ChartFigure, Figures } from './figures.ts';
import {
  checkCommandLine,
  code,
  codeBlock,
  codes,
  groupedDigits,
  joined,
  plain,
  numberedSteps,
  table,
  type Part,
} from './markdown.ts';
import { pageMark } from './output.ts';
import {
  chartTables,
  machineSection,
  otherCharts,
  pictureWithLinks,
  statesSection,
} from './roles.ts';
import { rolesOf, type Charted, type Study } from './study.ts';

/** Generates the page about a single machine in Markdown: its picture, states and findings. */
export function machinePage(title: string, study: Study, figures: Figures): string {
  const [role] = rolesOf(study) as [Charted<Role>];
  const figure = figures.chart(role);
  const text = joined(
    pageMark,
    `# ${plain(title)}`,
    machineSection(role, figure),
    findingsSection(study),
    // The first states of a large or infinite graph show nothing, and take as long as the check.
    study.sizes[0]?.ending === 'complete' ? statesSection(study, figures) : undefined,
    otherCharts(figure, '##'),
  );
  return `${text}\n`;
}

/** The parts of a page about a machine that can't be checked. */
export interface UncheckedMachine {
  readonly title: string;
  readonly outline: ChartOutline;
  readonly figure: ChartFigure;
  /** How the user names the machine. */
  readonly spec: string;
  /** Why it can't be checked. */
  readonly error: FaultlineError;
}

/** The page about a machine that can't be checked, in Markdown: its picture, its states, and the reason. */
export function uncheckedMachinePage(machine: UncheckedMachine): string {
  const { title, outline, figure, spec, error } = machine;
  const { description } = outline.states[0] ?? {};
  const text = joined(
    pageMark,
    `# ${plain(title)}`,
    description ? plain(description) : undefined,
    pictureWithLinks(figure),
    codeBlock('sh', [`npx faultline draw ${shellWord(spec)}`]),
    chartTables(outline, () => undefined),
    '## Why it was not checked',
    plain(error.problem),
    ...(error instanceof SpecError && error.trace.steps.length > 0
      ? ['These steps lead there:', numberedSteps(error.trace)]
      : []),
    `To check it, ${plain(error.fix)}`,
    codeBlock('sh', [`npx faultline check ${shellWord(spec)}`]),
    otherCharts(figure, '##'),
  );
  return `${text}\n`;
}

const kindTexts: Readonly<Record<MachineFindingKind, string>> = {
  throws: 'throws an error',
  loops: 'loops forever',
  notExplored: 'not explored',
  mayThrow: 'may throw an error, depending on payloads',
  stuck: 'stuck: nothing can change, but the state is not final',
  mayBeStuck: 'possibly stuck',
  notRestored: 'not restored',
  startsAgain: 'starts again when restored',
  resets: 'also resets another region',
  unhandledFailure: 'no `onError`: a failure stops the machine',
  unreachable: 'unreachable',
  notReached: 'not reached',
  neverTaken: 'never taken',
  neverLeft: 'never left, but not final',
  grows: 'still growing where the check stops',
  ignores: 'ignores',
  notLoaded: 'not loaded, and assumed to make no difference',
  ignoredOption: 'ignored by XState 5',
  hint: 'worth a look',
};

function findingsSection({ sizes: [check] }: Study): Part {
  if (check?.machine === undefined) return undefined;
  const { findings, assumed } = check.machine;
  const { events = [], input, actors = {} } = assumed;
  const notes = {
    ...(input !== undefined && { input }),
    ...(Object.keys(actors).length > 0 && { actors }),
    ...(events.length > 0 && { events }),
  };
  const isWhole = check.ending === 'complete' && check.constrainedStates === 0;
  const visited = `${groupedDigits(check.distinctStates)} states were visited`;
  return joined(
    '## What a check found',
    `${capitalized(machineSummary(check.machine, check.distinctStates))}.${isWhole ? '' : ` ${visited}, and there are more.`}`,
    table(['what', 'state', 'details', 'shortest path'], findings.map(findingRow)),
    codeBlock('sh', [checkCommandLine(check)]),
    Object.keys(notes).length === 0
      ? undefined
      : joined(
          'These payloads were assumed. To check with your own, write them to a file and add `--events <file>`:',
          codeBlock('json', JSON.stringify(notes, undefined, 2).split('\n')),
        ),
  );
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function findingRow(finding: MachineFinding): string[] {
  const { kind, state, names, detail, place, path, fix, transitions = [] } = finding;
  const details = [codes(names), plain(detail ?? ''), plain(place ?? '')];
  return [
    kindTexts[kind],
    state === null ? '' : code(state),
    details.filter((text) => text !== '').join(': ') +
      (transitions.length === 0 ? '' : `. Never taken: ${codes(transitions)}`) +
      (fix === undefined ? '' : `. To get further, ${plain(fix)}`),
    (path ?? []).map(code).join(' → '),
  ];
}
