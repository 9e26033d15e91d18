import type { Protocol } from '../protocol/protocol.ts';
import { counted } from '../report/text-layout.ts';
import { showsCounterexample, type Figures } from './figures.ts';
import { standingsOf } from './guarantees.ts';
import { joined, plain, sentence, table, type Part } from './markdown.ts';
import { pageMark } from './output.ts';
import { promiseParts } from './promises.ts';
import type { ShownFailure } from './readme-figures.ts';
import type { Study } from './study.ts';

/** The input of the page that explains a protocol. */
interface IntroductionParts {
  readonly study: Study;
  /** The hand-written introduction with its figures, as Markdown. */
  readonly prose: string;
  /** The path of the report, relative to the page. */
  readonly report: string;
  readonly figures?: Pick<Figures, 'goodRun'>;
  /** The pictures of the roles' automata. */
  readonly automata?: Part;
  /** The violations that the figures of the introduction show. */
  readonly failures?: readonly ShownFailure[] | undefined;
}

/** The maximum number of mutations that the introduction lists. */
const bugsMax = 8;

const questions = {
  working: 'How does it work?',
  guarantees: 'What does it guarantee?',
  failures: 'How does it fail?',
  checks: 'What was checked?',
} as const;

/**
 * Generates the page that explains a protocol. It follows a student's questions: what the protocol
 * is for, how it works, what it guarantees and how it fails. The models and their parameters come
 * last.
 */
export function introductionPage(protocol: Protocol, parts: IntroductionParts): string {
  const { prose, study, figures, automata, failures } = parts;
  const { purpose, answerTo, details, failing } = proseByQuestion(prose);
  const promises = promiseParts(protocol, study, failures);
  const answers = Object.entries({
    [questions.working]: joined(automata, answerTo(questions.working), figures?.goodRun(), details),
    [questions.guarantees]: joined(answerTo(questions.guarantees), promises.guarantees),
    [questions.failures]: joined(
      promises.failures,
      answerTo(questions.failures),
      failing,
      bugsSection(protocol, parts),
    ),
    [questions.checks]: joined(answerTo(questions.checks), promises.models, reportLink(parts)),
  }).filter(([, answer]) => answer !== '');
  const outline = answers.map(
    ([question]) => `[${question}](#${question.toLowerCase().slice(0, -1).replaceAll(' ', '-')})`,
  );
  const text = joined(
    pageMark,
    `# ${plain(protocol.title)}`,
    purpose,
    outline.join(' · '),
    ...answers.flatMap(([question, answer]) => [`## ${question}`, answer]),
  );
  return `${text}\n`;
}

/**
 * Divides an introduction. Its text up to the first figure is the purpose. The sections before the
 * first counterexample or table of faults explain how the protocol works, and the others how it
 * fails. They become subsections.
 */
function proseByQuestion(prose: string) {
  const [opening = '', ...sections] = splitAtSections(prose);
  // A figure keeps the sentence that introduces it.
  const [purpose = '', ...figured] = `\n\n${opening}`.split(/\n\n(?=(?:.+\n)*.+:\n\n!\[|!\[)/);
  const isAnswer = (section: string, question: string) =>
    section.split('\n', 1)[0] === `## ${question}`;
  const others = sections.filter(
    (section) => !Object.values(questions).some((one) => isAnswer(section, one)),
  );
  const firstFailing = others.findIndex(
    (section) => showsCounterexample(section) || section.startsWith('## What does it survive?'),
  );
  const working = firstFailing < 0 ? others : others.slice(0, firstFailing);
  return {
    purpose: purpose.trim(),
    /** Returns the author's own sections whose heading is this question, without the heading. */
    answerTo: (question: string) =>
      joined(
        ...sections
          .filter((one) => isAnswer(one, question))
          .map((one) => one.replace(/.*/, '').trim()),
      ),
    details: joined(...figured, ...working.map(asSubsection)),
    failing: joined(...others.slice(working.length).map(asSubsection)),
  };
}

/**
 * The signs that begin a heading. A code block matches as a whole, so that its lines are never
 * taken for headings.
 */
const headingsOrCode = /^(`{3,}|~{3,})[^]*?^\1|^#{2,5}(?= )/gm;

/** The text before the first section, and each section. */
function splitAtSections(prose: string): readonly string[] {
  const headings = [...prose.matchAll(headingsOrCode)].filter(([found]) => found === '##');
  const starts = [0, ...headings.map(({ index }) => index)];
  return starts.map((start, at) => prose.slice(start, starts[at + 1]).trimEnd());
}

function asSubsection(section: string): string {
  return section.replace(headingsOrCode, (found) => (found.startsWith('#') ? `#${found}` : found));
}

/**
 * Matches the section "What is modeled", which describes the spec instead of the protocol, and so
 * moves to the report page.
 */
const modeled = /^## What is modeled\n[^]*?(?=\n## |$(?![^]))/m;

/** Divides an introduction into what explains the protocol and what explains its spec. */
export function dividedProse(prose: string): { readonly explains: string; readonly models: Part } {
  const models = modeled.exec(prose)?.[0];
  return { explains: prose.replace(modeled, '').trim(), models };
}

/** The first mutations that were caught, each with a link to its counterexample. */
function bugsSection(protocol: Protocol, { study, report }: IntroductionParts): Part {
  const { mutations, properties } = protocol;
  const caught = study.mutations.flatMap((check) => {
    const name = check.mutation ?? '';
    const declared = mutations[name];
    const found = check.properties.find((one) => one.name === declared?.violates);
    const says = properties[declared?.violates ?? '']?.says;
    if (declared === undefined || says === undefined || (found?.trace ?? null) === null) return [];
    const steps = counted(found?.steps ?? 0, 'step');
    const watch = `[${steps}](${report}#${name.toLowerCase()})`;
    return [{ property: declared.violates, row: [sentence(declared.says), sentence(says), watch] }];
  });
  // A mutation can't break a property that the protocol doesn't guarantee, so such mutations are
  // only listed in the report.
  const disclaimed = standingsOf(protocol, study).flatMap(({ kind, name }) =>
    kind === 'broken' ? name : [],
  );
  const rows = caught
    .filter(({ property }) => !disclaimed.includes(property))
    .slice(0, bugsMax)
    .map(({ row }) => row);
  if (rows.length === 0) return undefined;
  const rest = study.mutations.length - rows.length;
  return joined(
    '### What would break it',
    'Each of these changes violates a property. The link leads to a shortest counterexample.',
    table(['change', 'violated property', 'counterexample'], rows),
    rest > 0 ? `The report has [${rest} more](${report}#what-breaks-it).` : undefined,
  );
}

function reportLink({ study: { sizes, mutations }, report }: IntroductionParts): string {
  const bugs = mutations.length === 0 ? '' : `, ${counted(mutations.length, 'deliberate bug')}`;
  return `[The report](${report}) has the results of ${counted(sizes.length, 'size')}${bugs}, the charts, the messages, and the commands that repeat every check.`;
}
