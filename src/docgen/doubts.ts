import type { Doubt } from '../check/doubts.ts';
import type { ExplainedCheck } from '../check/explain.ts';
import type { CheckJson } from '../report/formats/check-json.ts';
import { doubtText, type WordedDoubt } from '../report/text/doubts.ts';
import { offeredVerdictText, optionsText } from '../report/text/offer-text.ts';
import { checkCommandLine, code, codeBlock, codes, joined, plain, type Part } from './markdown.ts';

/**
 * A warning that weakens a verdict, with the properties that it applies to. Without any, it applies
 * to the whole check.
 */
export interface PageDoubt extends WordedDoubt {
  readonly properties?: readonly string[];
}

/** The JSON result of a check, with the extra fields that pages need. */
export interface PageCheck extends CheckJson {
  readonly doubts?: readonly PageDoubt[];
  /** If the check has chosen its own bound: what it has covered, and why that is no proof. */
  readonly offered?: { readonly text: string; readonly isRaised: boolean };
}

/** A size, with the warnings that weaken the verdict of its check. */
export type SizeDoubts = Pick<PageCheck, 'size' | 'doubts'>;

/**
 * Adds two things to a check's JSON: the properties that each warning applies to, and the bound
 * that the check has chosen itself.
 */
export function withQualified(json: CheckJson, explained: ExplainedCheck): PageCheck {
  const { doubts, offer } = explained;
  return {
    ...json,
    ...(json.doubts && { doubts: qualifiedDoubts(json.doubts, doubts) }),
    ...(offer && {
      offered: { text: offeredVerdictText(explained, offer), isRaised: offer.isRaised === true },
    }),
  };
}

/**
 * For each check that has chosen its own bound: what it has covered, and how to accept that bound.
 */
export function offerParts(checks: readonly PageCheck[]): readonly Part[] {
  return checks.map((check) => {
    const { size, offered, acceptLine, acceptWith } = check;
    if (offered === undefined || acceptLine === undefined || acceptWith === undefined)
      return undefined;
    const subject = size === null ? 'The check' : `The size ${code(size)}`;
    const which = offered.isRaised
      ? 'a higher bound, within which each goal is reached'
      : 'this bound';
    return joined(
      `**${subject} does not pass.** ${plain(offered.text)}`,
      `A bug may lie beyond. To accept ${which}, put this line into the protocol, in place of any field of the same name:`,
      codeBlock('ts', [acceptLine]),
      'Or pass the same as options:',
      codeBlock('sh', [`${checkCommandLine(check)} ${optionsText(acceptWith)}`]),
    );
  });
}

/** Adds to each warning about a verdict the names of the properties that it applies to. */
export function qualifiedDoubts(
  worded: readonly WordedDoubt[],
  doubts: readonly Doubt[],
): readonly PageDoubt[] {
  return worded.map((one) => ({
    ...one,
    properties: doubts
      .filter((doubt) => doubtText(doubt) === one.text)
      .flatMap((doubt) =>
        'property' in doubt ? doubt.property : 'properties' in doubt ? doubt.properties : [],
      ),
  }));
}

/** Whether a warning says that a property may hold vacuously. */
export function isVacuity({ kind, properties = [] }: PageDoubt, property: string): boolean {
  return kind === 'vacuous' && properties.includes(property);
}

/**
 * Formats the selected warnings about verdicts as Markdown, without duplicates. Each names the
 * sizes that it applies to, unless it applies to all.
 */
export function doubtTexts(
  sizes: readonly SizeDoubts[],
  isWanted: (doubt: PageDoubt) => boolean = () => true,
): readonly string[] {
  const found = sizes.flatMap(({ size, doubts = [] }) =>
    doubts.filter(isWanted).map(({ text }) => ({ text, size: size ?? 'defaults' })),
  );
  return [...Map.groupBy(found, ({ text }) => text)].map(([text, some]) =>
    some.length === sizes.length
      ? plain(text)
      : `In ${codes(some.map(({ size }) => size))}: ${plain(text)}`,
  );
}

/** A Markdown list of warnings about verdicts, under a title. Undefined if there are none. */
export function doubtList(texts: readonly string[]): Part {
  if (texts.length === 0) return undefined;
  return joined('**The checks leave these doubts:**', texts.map((text) => `- ${text}`).join('\n'));
}
