import type { ExplainedCheck } from '../../check/explain.ts';
import type {
  MachineFinding,
  MachineFindingKind,
  MachineFindings,
} from '../../check/machine/finding.ts';
import {
  counted,
  durationText,
  glyphsFor,
  grouped,
  hang,
  onOneLine,
  sectionsText,
  wrap,
  type Glyphs,
  type TextOptions,
} from '../text-layout.ts';
import { budgetsText } from './growth-text.ts';
import { doubtsOf, doubtText, listText } from './doubts.ts';

/** The number of rows on a screen. */
const rowsMax = 36;

type Options = TextOptions & {
  readonly seconds: number;
  /** The statement that imports the machine, if it has one. */
  readonly machineImport?: string | undefined;
  /** Whether to leave out ignored events, and errors that generated values may have caused. */
  readonly isBrief?: boolean | undefined;
};

/**
 * What a check found in a machine without properties, on one screen, the worst first.
 *
 * @returns No line break at the end.
 */
export function machineText(
  result: ExplainedCheck,
  machine: MachineFindings,
  options: Options,
): string {
  const texts = [5, 3, 2, 1].map(
    (namedMax) => () => textNaming(namedMax, result, machine, options),
  );
  let text = '';
  for (const write of texts) {
    text = write();
    if (text.split('\n').length <= rowsMax) break;
  }
  return text;
}

/** Whether a finding rarely points to a mistake, so that only `--verbose` shows it. */
export function isVerbose({ kind, severity }: MachineFinding): boolean {
  return severity === 'note' && (kind === 'ignores' || kind === 'mayThrow');
}

/** @param namedMax - How many findings of a kind are named. The rest is counted. */
function textNaming(
  namedMax: number,
  result: ExplainedCheck,
  machine: MachineFindings,
  options: Options,
): string {
  const { columns, palette } = options;
  const isShown = (finding: MachineFinding) => options.isBrief !== true || !isVerbose(finding);
  const lines = findingLines(machine.findings.filter(isShown), namedMax, options);
  const { title } = result.model.protocol;
  const summary = `${onOneLine(title)}: ${machineSummary(machine, result.distinctStates)}`;
  const sections = [
    wrap(summary, columns).map(palette.strong),
    lines,
    argumentLines(result, options),
    assumedLines(machine, options),
    [
      exploredText(result, options.seconds),
      ...(options.isBrief === true ? failedStepsTexts(machine) : []),
      ...restoredTexts(machine),
      ...assumedTexts(result),
    ].flatMap((text) => wrap(onOneLine(text), columns).map(palette.dim)),
    questionLines(result, options),
  ];
  return sectionsText(sections);
}

/**
 * Findings as indented lines, grouped by severity and kind.
 *
 * @param namedMax - How many findings of a kind are named. The rest is counted.
 */
export function findingLines(
  findings: readonly MachineFinding[],
  namedMax: number,
  options: TextOptions,
): readonly string[] {
  const groups = new Map<string, MachineFinding[]>();
  for (const finding of findings) {
    const title = `${finding.severity} ${finding.kind}`;
    if (!groups.has(title)) groups.set(title, []);
    groups.get(title)!.push(finding);
  }
  return [...groups.values()].flatMap((found) =>
    severityLines(found, linesOf(found, namedMax, glyphsFor(options.unicode)), options),
  );
}

/**
 * The number of problems, or what was checked if there are none; and how much of the machine was
 * reached, if not all.
 *
 * @param states - The number of distinct states.
 */
export function machineSummary({ findings, reached }: MachineFindings, states: number): string {
  const count = (severity: MachineFinding['severity']) =>
    findings.filter((finding) => finding.severity === severity).length;
  const has = (...kinds: MachineFindingKind[]) => findings.some(({ kind }) => kinds.includes(kind));
  const errors = count('error');
  const warnings = count('warning');
  const problems = [
    ...(errors > 0 ? [counted(errors, 'error')] : []),
    ...(warnings > 0 ? [counted(warnings, 'warning')] : []),
  ];
  const fine = [
    has('mayThrow') ? 'no certain errors' : 'no errors',
    has('mayBeStuck') ? 'possible dead ends' : 'no dead ends',
  ];
  const { states: own, transitions } = reached;
  const share = `${own.count} of ${counted(own.all, 'state')} and ${transitions.count} of ${counted(transitions.all, 'transition')} reached`;
  const parts = [
    ...(problems.length > 0 ? problems : [`${counted(states, 'state')}, ${fine.join(', ')}`]),
    ...(has('notReached', 'notExplored') ? [share] : []),
  ];
  return parts.join(', ');
}

/** An item of the report, and what belongs under it. */
interface Line {
  readonly text: string;
  readonly below?: string | readonly string[];
  /** Code to print last. It isn't wrapped, so that it can be copied. */
  readonly code?: string;
}

function severityLines(
  [first]: readonly MachineFinding[],
  lines: readonly Line[],
  { columns, unicode, palette }: TextOptions,
): readonly string[] {
  const glyphs = glyphsFor(unicode);
  const [sign, paint] = {
    error: [glyphs.bad, palette.bad] as const,
    warning: ['!', palette.warn] as const,
    note: [glyphs.bounded, palette.dim] as const,
  }[first?.severity ?? 'note'];
  return lines.flatMap(({ text, below, code }) => [
    ...hang(`  ${sign} `, onOneLine(text), columns).map(paint),
    ...[below ?? []]
      .flat()
      .flatMap((one) => hang('      ', onOneLine(one), columns).map(palette.dim)),
    ...(code === undefined ? [] : [`      ${code}`]),
  ]);
}

/** One line for each reason among the shown findings. */
function notExploredLines(
  found: readonly MachineFinding[],
  shown: readonly MachineFinding[],
): readonly Line[] {
  return [...new Set(shown.map(({ detail }) => detail))].map((detail) => {
    const same = found.filter((one) => one.detail === detail);
    const steps = same.map(({ names: [event], state }) => `${event} in ${state}`);
    return {
      text: `not explored: ${listText(steps, 2)}: ${detail}`,
      below: `Fix: ${same[0]?.fix}`,
    };
  });
}

/** @param found - All of one kind and severity. */
function linesOf(
  found: readonly MachineFinding[],
  namedMax: number,
  glyphs: Glyphs,
): readonly Line[] {
  const [{ kind, detail: why, fix }] = found as readonly [MachineFinding];
  const shown = found.slice(0, namedMax);
  const more = moreTexts(found.length - namedMax).map((text) => ({ text }));
  const pathText = ({ path = [] }: MachineFinding) =>
    path.length === 0 ? 'at the start' : path.join(` ${glyphs.arrow} `);
  const names = (items: readonly string[]) => listText(items, namedMax + 3);
  const errors = () => [
    ...shown.map((finding) => ({
      text: errorText(finding),
      ...(finding.state !== null && { below: pathText(finding) }),
    })),
    ...more,
  ];
  switch (kind) {
    case 'throws':
    case 'loops':
      return errors();
    case 'notExplored':
      return [...notExploredLines(found, shown), ...more];
    case 'mayThrow':
      return mayThrowLines(found, errors, names);
    case 'stuck':
      return [
        ...shown.map((finding) => ({
          text: `${finding.state} is stuck: no event changes anything, and the state is not final`,
          below: pathText(finding),
        })),
        ...more,
      ];
    case 'mayBeStuck':
      return [{ text: `possibly stuck ${why}: ${names(found.map(({ state }) => state ?? ''))}` }];
    case 'notRestored':
      return [
        ...shown.map((finding) => ({
          text: `${finding.names.join()} is lost if the page reloads in ${finding.state}: ${finding.detail}`,
          below: pathText(finding),
        })),
        ...more,
      ];
    case 'startsAgain':
      return [
        {
          text: `starts again after a reload: ${names(found.map(failureText))}`,
        },
      ];
    case 'resets':
      return found.map(({ state, names: [event], detail }) => ({
        text: `${event} also resets ${state} ${detail}, because it leaves and enters all regions`,
      }));
    case 'notLoaded':
      return found.map((one) => ({
        text: `loaded only in part: ${why}`,
        ...(one.names.length > 0 && {
          below: `Assumed to make no difference: ${names(one.names)}.`,
        }),
      }));
    case 'untyped':
      return [
        {
          text: `the types could not be read, so the payloads are guesses: ${why}`,
          below: `Fix: ${fix}`,
        },
      ];
    case 'ignoredOption':
      return ignoredOptionLines(found, namedMax);
    case 'unhandledFailure':
      return [
        {
          text: `no onError, so a failure stops the machine: ${names(found.map(failureText))}`,
        },
      ];
    case 'unreachable':
      return [
        {
          text: `unreachable: ${names(found.map(({ state }) => state ?? ''))}`,
          below: found.flatMap(({ state, detail }) => (detail ? `${state}: ${detail}.` : [])),
        },
      ];
    case 'notReached':
      return [notReachedLine(found, names)];
    case 'neverTaken':
      return [
        {
          text: `${['never taken', why].filter(Boolean).join(' ')}: ${names(found.flatMap((one) => one.names))}`,
        },
      ];
    case 'neverLeft':
      return [
        { text: `never left, but not final: ${names(found.map(({ state }) => state ?? ''))}` },
      ];
    default:
      return [adviceLine(kind, found, namedMax)];
  }
}

/** The line for findings that are only advice: growing values, hints and ignored events. */
function adviceLine(
  kind: 'grows' | 'hint' | 'ignores',
  found: readonly MachineFinding[],
  namedMax: number,
): Line {
  switch (kind) {
    case 'grows': {
      const values = found.map((one) => `${one.names.join()} (up to ${one.detail})`);
      return { text: `still growing where the check stops: ${listText(values, namedMax + 3)}` };
    }
    case 'hint':
      return { text: 'worth a look:', below: hintTexts(found) };
    case 'ignores':
      return { text: `ignored events: ${listText(found.map(ignoredText), namedMax, '; ')}` };
  }
}

function ignoredOptionLines(found: readonly MachineFinding[], namedMax: number): readonly Line[] {
  const details = found.flatMap(({ detail }) => detail ?? []);
  const leftovers = found.flatMap(({ detail, names }) => (detail === undefined ? names : []));
  return [
    ...details.slice(0, namedMax),
    ...moreTexts(details.length - namedMax),
    ...(leftovers.length === 0 ? [] : [`ignored by XState 5: ${leftovers.join(', ')}`]),
  ].map((text) => ({ text }));
}

/** Says that the search has ended at steps whose errors aren't shown. */
function failedStepsTexts({ findings }: MachineFindings): readonly string[] {
  const isHidden = ({ kind, severity }: MachineFinding) =>
    kind === 'mayThrow' && severity === 'note';
  if (!findings.some(isHidden)) return [];
  return ['Some steps failed with generated values, and were not followed: --verbose lists them.'];
}

/** Probable errors are shown like certain ones, and the others in one line. */
function mayThrowLines(
  found: readonly MachineFinding[],
  errors: () => readonly Line[],
  names: (items: readonly string[]) => string,
): readonly Line[] {
  if (found[0]?.severity === 'warning') return errors();
  const steps = found.map((one) => `${one.names.join()} in ${one.state} (${one.detail})`);
  return [{ text: `may throw, depending on payloads: ${names(steps)}` }];
}

/**
 * The maximum number of hints. It doesn't shrink to fit the screen, because any hint may be the one
 * that matters.
 */
const hintsMax = 8;

function hintTexts(found: readonly MachineFinding[]): readonly string[] {
  const texts = found.map(({ detail = '' }) => detail);
  if (texts.length <= hintsMax + 1) return texts;
  return [...texts.slice(0, hintsMax), ...moreTexts(texts.length - hintsMax)];
}

function moreTexts(count: number): readonly string[] {
  return count > 0 ? [`and ${grouped(count)} more (--json lists them)`] : [];
}

/** The line about unreached states. It first names the transitions that block the most states. */
function notReachedLine(
  found: readonly MachineFinding[],
  names: (items: readonly string[]) => string,
): Line {
  const counts = new Map<string | undefined, number>();
  for (const { fix } of found) counts.set(fix, (counts.get(fix) ?? 0) + 1);
  const countWith = ({ fix }: MachineFinding) => counts.get(fix) ?? 0;
  const sorted = found.toSorted((one, other) => countWith(other) - countWith(one));
  const transitions = [...new Set(sorted.flatMap((one) => one.transitions ?? []))];
  const { fix, line } = sorted.find((one) => one.fix !== undefined) ?? {};
  const code = line && JSON.stringify(line);
  const way = code === undefined ? fix : fix?.replace(code, 'the line below');
  return {
    text: `not reached ${found[0]?.detail}: ${names(found.map(({ state }) => state ?? ''))}`,
    below: [
      ...(transitions.length > 0 ? [`Never taken: ${names(transitions)}.`] : []),
      ...(way === undefined ? [] : [`To get further, ${way}`]),
    ],
    ...(code !== undefined && { code }),
  };
}

function errorText({ kind, state, names, detail, place }: MachineFinding): string {
  const mayThrow =
    detail?.endsWith('transitions forever') === true ? 'may loop forever' : 'may throw';
  const verb = { loops: 'loops forever', mayThrow }[kind as string] ?? 'throws';
  const when = state === null ? `${verb} when it starts` : `${state} ${verb} on ${names.join()}`;
  return `${when}: ${detail}${place === undefined ? '' : ` (${place})`}`;
}

/**
 * Names an actor whose failure is a finding. An unnamed actor's id already contains its state, so
 * the state isn't repeated.
 */
function failureText({ state, names: [actor = ''] }: MachineFinding): string {
  return actor.endsWith(` in ${state}`) ? actor : `${actor} in ${state}`;
}

function ignoredText({ state, names }: MachineFinding): string {
  return `${state}: ${listText(names, 4)}`;
}

/** The arguments of the function that made the machine, if they were generated. */
function argumentLines({ model }: ExplainedCheck, { columns }: TextOptions): readonly string[] {
  const { title, machine } = model.protocol;
  if (machine?.madeWith === undefined) return [];
  const given = machine.madeWith.map(argumentText).join(', ');
  return wrap(
    `Made with ${title}(${given}). To choose the arguments, export the machine from another file.`,
    columns,
  );
}

function argumentText(value: unknown): string {
  const shown = (_key: string, part: unknown) => (typeof part === 'function' ? '() => …' : part);
  return JSON.stringify(value, shown)?.replaceAll('"() => …"', '() => …') ?? 'undefined';
}

/** How many generated payloads are shown. A file that declares only some of them works too. */
const assumedMax = 6;

/** The payloads that were generated, as the contents of an events file that can be changed. */
function assumedLines(
  { assumed }: MachineFindings,
  { columns, palette }: TextOptions,
): readonly string[] {
  const { events = [], input, actors = {} } = assumed;
  const answers = Object.entries(actors);
  const members = [
    ...(input === undefined ? [] : [`"input": ${JSON.stringify(input)}`]),
    ...(answers.length === 0
      ? []
      : [`"actors": ${JSON.stringify(Object.fromEntries(answers.slice(0, assumedMax)))}`]),
  ];
  const list = events.slice(0, assumedMax).map((event) => JSON.stringify(event));
  if (members.length === 0 && list.length === 0) return [];
  const rest = Math.max(events.length - assumedMax, 0) + Math.max(answers.length - assumedMax, 0);
  const more = rest === 0 ? '' : ` (${rest} more with --json)`;
  const says = `Assumed payloads, generated from what the machine reads${more}. To use your own, write them to events.json and add --events events.json:`;
  // The file must work as it stands here, so its lines are not wrapped.
  const listed = list.length === 0 ? [] : [`[${list.join(',\n ')}]`];
  const file =
    members.length === 0
      ? listed
      : [`{${[...members, ...listed.map((text) => `"events": ${text}`)].join(',\n ')}}`];
  return [
    ...wrap(says, columns).map(palette.dim),
    ...file
      .join('')
      .split('\n')
      .map((line) => `  ${line}`),
  ];
}

/** A template for a test in which the author checks a property of their own. */
function questionLines(
  { machine }: ExplainedCheck,
  { machineImport, columns, palette }: Options,
): readonly string[] {
  const name = /^import \{? ?(\w+)/.exec(machineImport ?? '')?.[1];
  const { question } = machine ?? {};
  // Only the author knows which states are wrong. Even a stuck state may be a successful end that
  // isn't marked as final.
  const state = question?.state ?? '<state>';
  if (name === undefined) return [];
  const text = (one: unknown) => (typeof one === 'string' ? `'${one}'` : String(one));
  const field = (part: string) =>
    /^[\w$]+$/.test(part) ? `.${part}` : `[${JSON.stringify(part)}]`;
  const asked = question && ` && state.context${field(question.part)} === ${text(question.value)}`;
  return [
    ...wrap(
      'To assert that the machine never reaches a state, write a test like this:',
      columns,
    ).map(palette.dim),
    "  import { expectNever } from 'faultline/testing';",
    `  ${machineImport}`,
    `  it('never gets there', () => expectNever(${name}, (state) =>`,
    `    state.matches(${text(state)})${asked ?? ''}));`,
  ];
}

function exploredText(result: ExplainedCheck, seconds: number): string {
  const { distinctStates, constrainedStates, isExplored, depth } = result;
  const states = `${counted(distinctStates, 'state')} in ${durationText(seconds)}`;
  if (result.isTimeUp) return `Visited ${states}, and then the time was up.`;
  const { budgets } = result.model;
  if (isExplored && constrainedStates > 0 && budgets !== undefined)
    return `Visited ${states}: all ${budgetsText(budgets)}, and with lists of bounded length.`;
  if (isExplored && constrainedStates > 0)
    return `Visited ${states}: all with lists of bounded length.`;
  const isOpen = result.machine?.findings.some(({ kind }) => kind === 'notExplored') === true;
  if (isOpen) return `Visited ${states}: all that are reachable without the unexplored steps.`;
  if (distinctStates === 0) return `No state was visited: the machine doesn't start.`;
  if (result.isUntried) {
    const why =
      result.coverage?.complete === true ? 'with what the check assumes' : 'within the limit';
    return `Only the initial state was visited: no event leaves it ${why}.${result.verdict === 'unknown' ? ' So the result is unknown.' : ''}`;
  }
  return isExplored && result.frontier === 0
    ? `Every reachable state was visited: ${states}.`
    : `Visited ${states}: every path of up to ${counted(Math.max(depth - 2, 0), 'event')}.`;
}

function restoredTexts({ findings, isRestored }: MachineFindings): readonly string[] {
  const isWrong = findings.some(({ kind }) => kind === 'notRestored');
  if (isRestored !== true || isWrong) return [];
  return [
    'After a page reload, the restored machine continues correctly from each of these states.',
  ];
}

/** Sentences about what the check assumed of the machine's environment. */
function assumedTexts(result: ExplainedCheck): readonly string[] {
  const { unnamedTypes = [], guessedTypes = [] } = result.model.protocol.machine ?? {};
  const declared = unnamedTypes.filter((type) => !guessedTypes.includes(type));
  return [
    'Assumed: each event can arrive at any moment, and timers can fire in any order.',
    ...doubtsOf(result, 'assumed').map(
      ({ names }) => `These do nothing that the machine notices: ${listText(names, 8)}.`,
    ),
    ...doubtsOf(result, 'uncompared').map((doubt) => `Also, ${doubtText(doubt)}.`),
    ...doubtsOf(result, 'constant sources').map(doubtText),
    ...(declared.length === 0
      ? []
      : [`For wildcards, Faultline sent what your types declare: ${listText(declared, 8)}.`]),
    ...doubtsOf(result, 'guessed events').map(doubtText),
    ...doubtsOf(result, 'large data').map(doubtText),
  ];
}
