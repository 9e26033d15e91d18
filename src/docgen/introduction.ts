import type { Protocol } from '../protocol/protocol.ts';
import { counted } from '../report/text-layout.ts';
import type { Figures } from './figures.ts';
import { standingsOf } from './guarantees.ts';
import { joined, plain, sentence, table, type Part } from './markdown.ts';
import { pageMark } from './output.ts';
import { promisesSection } from './promises.ts';
import type { Study } from './study.ts';

/** The input of the page that explains a protocol. */
interface IntroductionParts {
  readonly study: Study;
  /** The hand-written introduction with its figures, as Markdown. */
  readonly prose: string;
  /** The path of the report, relative to the page. */
  readonly report: string;
  readonly figures?: Pick<Figures, 'goodRun'>;
}

/** The number of mutations that a reader can take in. */
const bugsMax = 8;

/** Generates the page that explains a protocol: its purpose, its guarantees, and what breaks them. */
export function introductionPage(protocol: Protocol, parts: IntroductionParts): string {
  const { prose, study, figures } = parts;
  const [opening = '', ...sections] = prose.split(/\n+(?=## )|^(?=## )/);
  // The run comes before the first figure, and the sentence that introduces it.
  const [purpose, ...figured] = opening.split(/\n\n(?=(?:.+\n)*.+:\n\n!\[|!\[)/);
  const text = joined(
    pageMark,
    `# ${plain(protocol.title)}`,
    purpose === '' ? undefined : purpose,
    figures?.goodRun(),
    ...figured,
    promisesSection(protocol, study),
    ...sections,
    bugsSection(protocol, parts),
    reportSection(parts),
  );
  return `${text}\n`;
}

/** The section of an introduction about the spec instead of the protocol. It belongs to the report. */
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
  // A change can't break what the protocol doesn't guarantee. The report lists such mutations, with their parameters.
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
    '## What would break it',
    'Each of these changes violates a property. The link leads to a shortest counterexample.',
    table(['change', 'violated property', 'counterexample'], rows),
    rest > 0 ? `The report has [${rest} more](${report}#what-breaks-it).` : undefined,
  );
}

function reportSection({ study: { sizes, mutations }, report }: IntroductionParts): string {
  const bugs = mutations.length === 0 ? '' : `, ${counted(mutations.length, 'deliberate bug')}`;
  return joined(
    '## What was checked',
    `[The report](${report}) has the results of ${counted(sizes.length, 'size')}${bugs}, the charts, the messages, and the commands that repeat every check.`,
  );
}
