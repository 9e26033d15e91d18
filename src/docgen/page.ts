import { hasLongerRuns } from '../searches/outcome.ts';
import type { Verdict } from '../engine/verdict/verdict.ts';
import { modelOf } from '../protocol/model.ts';
import { showsWitness } from '../protocol/property-scopes.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { CheckJson, CheckJsonProperty } from '../report/formats/check-json.ts';
import { repeatsText } from '../report/text/covering-text.ts';
import { boundText } from '../report/text/growth-text.ts';
import { untriedText } from '../report/text/limits-text.ts';
import { decidedTexts, turnWarnings } from '../report/text/turns-text.ts';
import { countsZones, provedText, zoneTexts } from '../report/text/zones-text.ts';
import { failureTexts, networkText } from '../report/text/model-text.ts';
import { counted, shellWord } from '../report/text-layout.ts';
import { mergedSteps } from '../check/coverage/explored-steps.ts';
import { messageFields } from '../check/coverage/message-fields.ts';
import type { CoverageItem } from '../searches/coverage-log.ts';
import { sizesCatching } from './catching-sizes.ts';
import type { Figures } from './figures.ts';
import {
  checkCommandLine,
  code,
  codeBlock,
  codes,
  docsCommandLine,
  drawCommandLine,
  folded,
  groupedDigits,
  joined,
  plain,
  sentence,
  table,
  type Part,
} from './markdown.ts';
import { dividedProse, introductionPage } from './introduction.ts';
import { pageMark } from './output.ts';
import type { ShownFailure } from './readme-figures.ts';
import { knownCatchingSizes, knownSizes, unrecordedSizes } from './recorded.ts';
import { doubtList, doubtTexts, offerParts } from './doubts.ts';
import { monitorsSection, rolesSection, statesSection } from './roles.ts';
import { propertiesTable, sizesTable } from './sections.ts';
import { allItems, type Study } from './study.ts';

/** The input of a page. */
export interface PageParts {
  readonly study: Study;
  readonly figures: Figures;
  /**
   * The hand-written introduction, as Markdown. For a report, the part of it that is about the
   * spec.
   */
  readonly prose?: string | undefined;
  /** The pictures of the roles' automata. */
  readonly automata?: Part;
  /** The violations that the figures of the introduction show. */
  readonly failures?: readonly ShownFailure[] | undefined;
}

/**
 * Generates the pages about a protocol in Markdown. One with an introduction has a page that
 * explains it, and a report of its own. Everything else fits on one page.
 *
 * @returns The pages by their paths.
 */
export function pagesAbout(protocol: Protocol, parts: PageParts): ReadonlyMap<string, string> {
  const { id } = protocol;
  const { study, figures, prose } = parts;
  const path = `${id}.md`;
  if (prose === undefined) return new Map([[path, reportPage(protocol, parts)]]);
  const { explains, models } = dividedProse(prose);
  const folder = encodeURIComponent(id);
  const report = `${folder}/report.md`;
  return new Map([
    [path, introductionPage(protocol, { ...parts, prose: explains, report })],
    // The pictures are beside the report.
    [
      `${id}/report.md`,
      reportPage(protocol, { study, figures, prose: models ?? '' })
        .replaceAll(`](${folder}/`, '](')
        .replaceAll(`src="./${folder}/`, 'src="./'),
    ],
  ]);
}

/** Generates the report about a protocol: the results, and how to reproduce them. */
function reportPage(protocol: Protocol, { study, figures, prose, automata }: PageParts): string {
  const { title, about, source } = protocol;
  const text = joined(
    pageMark,
    `# ${plain(title)}${prose === undefined ? '' : ': the report'}`,
    prose === undefined && about !== undefined ? plain(about) : undefined,
    source && `**Source.** ${plain(source)}`,
    automata,
    prose ?? figures.goodRun(),
    sizesSection(protocol, study),
    propertiesSection(protocol, study),
    catchingSection(protocol, study),
    rolesSection(study, figures),
    messagesSection(study, figures),
    monitorsSection(study, figures),
    statesSection(study, figures),
    violationsSection(study, figures),
    mutationsSection(protocol, study, figures),
    witnessesSection(study, figures),
    coverageSection(study),
  );
  return `${text}\n`;
}

/** The parameters and the state count of each size. */
function sizesSection(protocol: Protocol, study: Study): Part {
  const { sizes, leftOut } = study;
  return joined(
    '## What was checked',
    sizesTable(protocol, sizes),
    [
      '*Distinct*, *generated* and *depth* are as TLC counts them.',
      ...(sizes.some(({ ending }) => ending !== 'complete')
        ? ['What is cut off has more states; without `--states-max` the check goes on to the end.']
        : []),
      ...sizes.flatMap((check) => [...turnsText(check), ...proofTexts(check)]),
      'Each row is one command:',
    ].join(' '),
    codeBlock('sh', sizes.map(checkCommandLine)),
    ...offerParts(unrecordedSizes(study)),
    notAsked(protocol, sizes, leftOut),
    recordedSection(study),
    assumptions(protocol, sizes),
  );
}

/** The recorded results that stand in for unfinished checks. */
function recordedSection(study: Study): Part {
  const sizes = knownSizes(study).filter(({ isRecorded }) => isRecorded);
  if (sizes.length === 0) return undefined;
  const rows = sizes.map(({ size, distinctStates, properties }) => {
    const having = (verdict: Verdict) =>
      codes(properties.filter((one) => one.verdict === verdict).map(({ name }) => name));
    const verdicts = ['holds', 'holds in bounds', 'violated', 'unknown'] as const;
    return [code(size ?? ''), groupedDigits(distinctStates), ...verdicts.map(having)];
  });
  const head = [
    'size',
    'distinct states',
    'holds',
    'holds in bounds',
    'violated, as expected',
    'unknown',
  ];
  return joined(
    '### Recorded results',
    `Complete checks of ${counted(sizes.length, 'size')} take too long to repeat for this page. Their results are recorded with the spec, and Faultline's tests repeat those checks. The rest of this report shows only the states that were searched for this page.`,
    folded('The recorded verdicts', joined(table(head, rows), doubtList(doubtTexts(sizes)))),
  );
}

/** Which searches decided a size, if the plain one didn't do it alone, and within which bound. */
function turnsText(check: CheckJson): readonly string[] {
  const size = code(check.size ?? 'defaults');
  if ((check.searches?.length ?? 0) < 2)
    return check.bound ? [`The size ${size} has a bound.`, plain(boundText(check)!)] : [];
  const isReduced =
    check.symmetry > 1 || check.covering !== undefined || check.obsolete?.kind === 'dropped';
  const counts = isReduced ? ['Its counts are those of the reduced model.'] : [];
  const repeats = repeatsText({ ...check, model: check }) ?? [];
  const texts = [...decidedTexts(check), ...turnWarnings(check), ...counts].concat(repeats);
  return [`For ${size}, searches took turns.`, ...texts.map(plain)];
}

/**
 * Sentences on what the zone search for timed models has proved about a size, or why it has proved
 * nothing.
 */
function proofTexts(check: CheckJson): readonly string[] {
  const size = code(check.size ?? 'defaults');
  const zoned = { ...check, model: check };
  const proved = provedText(zoned);
  if (proved !== undefined) return [`The size ${size} ${plain(`holds${proved}`)}.`];
  return zoneTexts(zoned).map((text) => `In ${size}: ${plain(text)}`);
}

/** The sizes and mutations that the user excluded from this page. */
function notAsked(
  protocol: Protocol,
  sizes: readonly CheckJson[],
  leftOut: Study['leftOut'],
): Part {
  const all = Object.keys(protocol.mutations).length;
  const missing = [
    leftOut.sizes.length === 0 ? '' : `the sizes ${codes(leftOut.sizes)}`,
    leftOut.mutations.length === 0 ? '' : `${leftOut.mutations.length} of ${all} mutations`,
  ].filter((part) => part !== '');
  if (missing.length === 0) return undefined;
  const spec = sizes[0]?.spec ?? protocol.id;
  return joined(
    `**Not checked for this page:** ${missing.join(', and ')}. For a page about all of it:`,
    codeBlock('sh', [`npx faultline docs ${shellWord(spec)}`]),
  );
}

/**
 * Describes the network, failures, time and untried faults, each with the sizes that it applies to.
 */
function assumptions(protocol: Protocol, sizes: readonly CheckJson[]): Part {
  const found = new Map<string, string[]>();
  for (const { size, verdict } of sizes) {
    const model = modelOf(protocol, size === null ? {} : { size });
    const untried = untriedText({ model, verdict }) || [];
    for (const line of [networkText(model.network), ...failureTexts(model)].concat(untried)) {
      found.set(line, [...(found.get(line) ?? []), size ?? 'defaults']);
    }
  }
  const lines = [...found].map(([line, names]) =>
    names.length === sizes.length
      ? `- ${plain(line)}`
      : `- ${plain(line.replace(/\.$/, ''))} (${codes(names)}).`,
  );
  return joined('### What may happen', lines.join('\n'));
}

/** The properties with their sources and verdicts. Undefined without properties. */
export function propertiesSection(protocol: Protocol, { sizes }: Study): Part {
  const properties = propertiesTable(protocol, sizes);
  return properties && joined('## Properties', properties);
}

/**
 * Shows which checks of a property could have failed. Undefined for a protocol without mutations.
 */
export function catchingSection(protocol: Protocol, study: Study): Part {
  if (Object.keys(protocol.mutations).length === 0) return undefined;
  const caughtIn = knownCatchingSizes(study);
  const rows = Object.entries(protocol.properties).flatMap(([name, { kind }]) => {
    const { sizes, uncaught, untried } = sizesCatching(protocol, name, caughtIn);
    const hasMutations = sizes.length + uncaught.length + untried.length > 0;
    if (!hasMutations && showsWitness(kind)) return [];
    const caught = hasMutations ? codes(sizes) || 'none' : 'it has no mutation';
    return [[code(name), caught, codes(uncaught), codes(untried)]];
  });
  const head = [
    'property',
    'sizes that catch its mutations',
    'mutations that no size catches',
    'mutations not tried',
  ];
  return joined(
    '### Could the checks have failed?',
    [
      'A property can hold just because a model is too small for any bug to show.',
      'A size *catches* a mutation if the property holds in that size, and the mutation violates it there.',
      ...(study.recorded === undefined ? [] : ['This table includes recorded results.']),
    ].join(' '),
    table(head, rows),
  );
}

/** The unexercised parts, which no verdict covers. */
function coverageSection(study: Study): Part {
  const items = allItems(study);
  if (items.length === 0) return undefined;
  const never = items.filter(({ exercised }) => !exercised);
  const counts = `${items.length - never.length} of ${items.length}`;
  const whatExercises =
    study.sizes.length === 1 ? 'The check exercises' : 'The checks above together exercise';
  return joined(
    '## Coverage',
    `${whatExercises} ${counts} states, transitions, messages, timers, faults and premises.`,
    never.length === 0
      ? undefined
      : knownSizes(study).some(({ isRecorded }) => isRecorded)
        ? 'These never happen in the states that were searched for this page. The recorded checks may exercise them:'
        : study.sizes.some((size) => size.ending !== 'complete' || hasLongerRuns(size))
          ? "These don't happen in the states that were searched, so no verdict covers them. A longer run may exercise them:"
          : 'These never happen, so that no verdict says anything of them:',
    table(['what', 'of', 'name', 'if'], never.map(row)),
    'The command that writes this page counts them again:',
    codeBlock('sh', [docsCommandLine(study)]),
  );
}

function row({ kind, role, name, guard }: CoverageItem): readonly string[] {
  return [kind, plain(role ?? ''), code(name), code(guard ?? '')];
}

/** The messages between processes, as seen in the checks of all sizes. */
function messagesSection(study: Study, figures: Figures): Part {
  const items = allItems(study).filter(({ kind }) => kind === 'message');
  const [first, ...more] = study.sizes;
  if (items.length === 0 || first === undefined) return undefined;
  const messages = study.steps.flatMap((steps) => steps.messages);
  const rows = items.map(({ name, role, states, exercised }) => {
    const same = messages.filter(({ type, to }) => type === name && to === role);
    const sentIn = same.flatMap((message) => message.sentIn.map(({ state }) => state));
    return [
      code(name),
      codes([...new Set(same.map(({ from }) => from))]),
      code(role ?? ''),
      statesText([...new Set(sentIn)].sort()),
      exercised ? statesText(states ?? []) : 'never',
    ];
  });
  const size = code(first.size ?? 'the defaults');
  return joined(
    '## Messages',
    figures.flow(),
    study.sizes.some(countsZones)
      ? 'Senders and contents come from the first states only, so those after a long wait may be missing.'
      : undefined,
    more.length === 0
      ? undefined
      : `The picture shows ${size}, or the size that it names; the tables are of all that were checked.`,
    codeBlock('sh', [drawCommandLine(first, '--flow')]),
    folded(
      'Where they are sent and received, and what they contain',
      joined(table(['message', 'from', 'to', 'sent in', 'received in'], rows), ...fieldsOf(study)),
    ),
  );
}

/** Lists the names of states. The empty name of a chart without states becomes "any state". */
function statesText(states: readonly string[]): string {
  return states.map((state) => (state === '' ? 'any state' : code(state))).join(', ');
}

/**
 * The contents of the messages, as seen in the checks. The types in the source don't exist at
 * runtime, and say less.
 */
function fieldsOf({ steps }: Study): readonly Part[] {
  const merged = mergedSteps(steps);
  const fields = merged === undefined ? [] : messageFields(merged);
  if (steps.every(({ layers }) => layers.length === 0)) return [];
  if (fields.length === 0) return ['No message has fields but type, sender and receiver.'];
  const rows = fields.map(({ message, name, isOptional, seen }) => [
    code(message),
    code(`${name}${isOptional ? '?' : ''}`),
    code(seen),
  ]);
  return ['The contents, as seen in the checks:', table(['message', 'field', 'values seen'], rows)];
}

/** The violated properties of the unmodified protocol, each in the smallest size that shows it. */
function violationsSection({ sizes }: Study, figures: Figures): Part {
  const seen = new Set<string>();
  const shown = sizes.flatMap((check) =>
    check.properties
      .filter(({ name, verdict, trace }) => {
        const isNew = verdict === 'violated' && trace !== null && !seen.has(name);
        if (isNew) seen.add(name);
        return isNew;
      })
      .map((property) => exampleOf(check, property, figures)),
  );
  if (shown.length === 0) return undefined;
  return joined('## What does not hold', ...shown);
}

/** The shortest counterexample of each mutation. */
function mutationsSection({ mutations }: Protocol, study: Study, figures: Figures): Part {
  if (Object.keys(mutations).length === 0) return undefined;
  const parts = study.mutations.map((check) => {
    const declared = mutations[check.mutation ?? ''];
    const property = check.properties.find(({ name }) => name === declared?.violates);
    const caught = (property?.trace ?? null) !== null;
    return joined(
      `### ${code(check.mutation ?? '')}`,
      [sentence(declared?.says ?? ''), ...(caught ? [] : [notCaught(check, study)])].join(' '),
      // The counterexamples are folded, because a protocol may have dozens, and the introduction
      // shows the most interesting one.
      property === undefined || !caught
        ? undefined
        : folded(
            `A counterexample in ${counted(property.steps ?? 0, 'step')}`,
            exampleOf(check, property, figures),
          ),
    );
  });
  return joined('## What breaks it', ...parts, notTried(mutations, study));
}

/** The mutations that were not selected, by name. */
function notTried(mutations: Protocol['mutations'], { sizes, leftOut }: Study): Part {
  if (leftOut.mutations.length === 0) return undefined;
  const spec = sizes[0]?.spec ?? '';
  const rows = leftOut.mutations.map((name) => [
    plain(mutations[name]?.says ?? ''),
    code(mutations[name]?.violates ?? ''),
    code(`npx faultline check ${shellWord(spec)} --mutation ${shellWord(name)}`),
  ]);
  return joined(
    'Not tried for this page:',
    table(['what is broken', 'should be caught by', 'command'], rows),
  );
}

function notCaught({ distinctStates, ending, mutation }: CheckJson, { recorded }: Study): string {
  const size = recorded?.caughtIn?.[mutation ?? ''];
  const record = size ? ` A recorded check catches it in the size ${code(size)}.` : '';
  return ending === 'complete'
    ? '**It is not caught.**'
    : `It is not caught within ${groupedDigits(distinctStates)} states.${record}`;
}

/** The shortest witness of each reachable property. */
function witnessesSection({ sizes }: Study, figures: Figures): Part {
  const seen = new Set<string>();
  const shown = sizes.flatMap((check) =>
    check.properties
      .filter(({ name, kind, trace }) => {
        const isNew = showsWitness(kind) && trace !== null && !seen.has(name);
        if (isNew) seen.add(name);
        return isNew;
      })
      .map((property) =>
        folded(`${property.name}: ${property.says}`, exampleOf(check, property, figures)),
      ),
  );
  return shown.length === 0 ? undefined : joined('## What can happen', ...shown);
}

/** A trace: its picture, its steps in words, and the command that finds it. */
function exampleOf(check: CheckJson, property: CheckJsonProperty, figures: Figures): string {
  const { name, says, trace, verdict } = property;
  if (trace === null) return '';
  const what = verdict === 'violated' ? 'is violated' : 'is shown';
  return joined(
    `${code(name)} (${plain(says)}) ${what} in ${counted(trace.steps.length, 'step')}:`,
    figures.trace(check, property),
    inCharts(figures.way(check, property)),
    folded('The steps in words', figures.story(property)),
    codeBlock('sh', [checkCommandLine(check)]),
    inLab(check.spec, figures.link(property)),
  );
}

function inLab(spec: string, link: Part): Part {
  if (link === undefined) return undefined;
  return `Open in the lab (${code(`npx faultline lab ${shellWord(spec)}`)}): ${code(link)}`;
}

function inCharts(pictures: Part): Part {
  if (pictures === undefined || pictures === '') return undefined;
  return folded(
    'The same in the charts: who has taken which arrow, and where they are now',
    pictures,
  );
}
