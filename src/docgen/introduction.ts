import type { Protocol } from '../protocol/protocol.ts';
import type { CheckJsonProperty } from '../report/formats/check-json.ts';
import { counted } from '../report/text-layout.ts';
import { codes, joined, plain, sentence, type Part } from './markdown.ts';
import { pageMark } from './output.ts';
import type { Study } from './study.ts';

/** The input of the page that explains a protocol. */
interface IntroductionParts {
  readonly study: Study;
  /** The hand-written introduction with its figures, as Markdown. */
  readonly prose: string;
  /** The path of the report, relative to the page. */
  readonly report: string;
}

/** The number of mutations that a reader can take in. */
const bugsMax = 8;

/** Generates the page that explains a protocol: its purpose, its rules, and what breaks them. */
export function introductionPage(protocol: Protocol, parts: IntroductionParts): string {
  const { prose } = parts;
  const text = joined(
    pageMark,
    `# ${plain(protocol.title)}`,
    prose,
    promisesSection(protocol, parts),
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

/** What the check of a size says about a property. A violation that the spec expects counts, even if the check was cut off. */
type Standing = 'holds' | 'bounded' | 'broken' | 'open';

function standingOf({ verdict, expected }: CheckJsonProperty): Standing {
  if (verdict === 'holds') return 'holds';
  if (verdict === 'holds in bounds') return 'bounded';
  return verdict === 'violated' || expected === 'violated' ? 'broken' : 'open';
}

/** For each standing, the best first: what precedes the properties that have no better one, and the sizes that have it. */
const standings = {
  holds: { title: undefined, sizes: 'in' },
  bounded: {
    title: 'It does not promise these beyond the bounds of the model, within which they hold:',
    sizes: 'only within bounds in',
  },
  broken: { title: 'It does not promise:', sizes: 'except in' },
  open: {
    title: 'It does not promise what the checks for this page could not decide:',
    sizes: 'not decided in',
  },
} as const satisfies Record<Standing, { readonly title: Part; readonly sizes: string }>;

/** What holds, with the sizes that are exceptions, and what holds in no size. Only the verdict `holds` makes a promise. */
function promisesSection({ properties }: Protocol, { study }: IntroductionParts): Part {
  const { sizes, leftOut } = study;
  const ranked = Object.keys(standings) as Standing[];
  const lines = Object.entries(properties).flatMap(([name, { kind, says }]) => {
    const sizesWith = (standing: Standing) =>
      sizes.flatMap(({ size, properties: results }) =>
        results.some((one) => one.name === name && standingOf(one) === standing)
          ? (size ?? 'defaults')
          : [],
      );
    const [best, ...others] = ranked.filter((standing) => sizesWith(standing).length > 0);
    if (kind === 'reachable' || best === undefined) return [];
    const exceptions = others.map((one) => `${standings[one].sizes} ${codes(sizesWith(one))}`);
    const except = exceptions.length === 0 ? '' : ` (${exceptions.join('; ')})`;
    return [{ best, line: `- ${plain(says)}${except}` }];
  });
  const lists = (['holds', 'broken', 'bounded', 'open'] as const).map((standing) => {
    const own = lines.flatMap(({ best, line }) => (best === standing ? line : []));
    return own.length === 0 ? undefined : joined(standings[standing].title, own.join('\n'));
  });
  const checked = codes(sizes.map(({ size }) => size ?? 'defaults'));
  const scope =
    leftOut.sizes.length === 0 ? undefined : `Of its sizes, this page covers only ${checked}.`;
  return lines.length === 0 ? undefined : joined('## What it promises', scope, ...lists);
}

/** The first mutations that were caught, each with a link to its counterexample. */
function bugsSection(
  { mutations, properties }: Protocol,
  { study, report }: IntroductionParts,
): Part {
  const caught = study.mutations.flatMap((check) => {
    const name = check.mutation ?? '';
    const declared = mutations[name];
    const found = check.properties.find((one) => one.name === declared?.violates);
    const says = properties[declared?.violates ?? '']?.says;
    if (declared === undefined || says === undefined || (found?.trace ?? null) === null) return [];
    const steps = counted(found?.steps ?? 0, 'step');
    const way = `[${steps}](${report}#${name.toLowerCase()})`;
    return `- ${sentence(declared.says)} Then it is no longer true that ${plain(says)}: ${way}.`;
  });
  if (caught.length === 0) return undefined;
  const rest = caught.length - bugsMax;
  return joined(
    '## What would break it',
    'Each of these changes breaks a promise. The link shows how, in as few steps as possible.',
    caught.slice(0, bugsMax).join('\n'),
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
