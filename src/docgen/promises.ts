/**
 * What the page of a protocol says about its properties: the guarantees, the failures, and the
 * models that were checked.
 */
import { allFaultKinds } from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import { mostOf } from '../protocol/premises.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { untriedText } from '../report/text/limits-text.ts';
import { failureTexts, networkText } from '../report/text/model-text.ts';
import { scopeText } from '../report/text/scope-text.ts';
import { counted } from '../report/text-layout.ts';
import { inWords } from './conditions.ts';
import { doubtList, doubtTexts, offerParts } from './doubts.ts';
import { standingsOf, type Guarantee, type NoGuarantee } from './guarantees.ts';
import { code, codes, folded, joined, plain, sentence, table, type Part } from './markdown.ts';
import type { ShownFailure } from './readme-figures.ts';
import { knownSizes, unrecordedSizes } from './recorded.ts';
import type { Study } from './study.ts';

/** What a page says about the properties of a protocol, as Markdown. */
export interface PromiseParts {
  /**
   * The table of the guarantees. Guarantees that only apply with optional features are in a
   * collapsed section.
   */
  readonly guarantees: Part;
  /** The list of the properties that a run has violated. */
  readonly failures: Part;
  /**
   * The models of the guarantees, and the other properties, each under the reason why it is no
   * guarantee.
   */
  readonly models: Part;
}

/**
 * Sorts the properties of a protocol by what its checks say about them.
 *
 * @param shown - The violations that the page's figures show. They come first.
 */
export function promiseParts(
  protocol: Protocol,
  study: Study,
  shown: readonly ShownFailure[] = [],
): PromiseParts {
  const standings = standingsOf(protocol, study);
  const guarantees = standings.filter((one) => one.kind === 'guarantee');
  const others = standings
    .filter((one) => one.kind !== 'guarantee')
    .filter(({ name }) => shown.every(({ property }) => property !== name));
  const listOf = (isWanted: (standing: NoGuarantee) => boolean) =>
    others.filter(isWanted).map(itemOf).join('\n');
  const failures = [
    ...shown.map(
      ({ property, how }) => `- ${plain(protocol.properties[property]?.says ?? property)}. ${how}`,
    ),
    listOf(({ kind, model }) => kind === 'broken' && model !== undefined),
  ].filter((item) => item !== '');
  const ofOptions = modelTexts(guarantees.filter(({ isCore }) => !isCore));
  const expected = listOf(({ kind, model }) => kind === 'broken' && model === undefined);
  const untested = listOf(({ kind }) => kind === 'untested');
  const undecided = listOf(({ kind }) => kind === 'undecided');
  const unchecked = listOf(({ kind }) => kind === 'unchecked');
  return {
    guarantees: standings.length === 0 ? undefined : guaranteesText(guarantees, study),
    failures:
      failures.length === 0 ? undefined : joined('It does not guarantee:', failures.join('\n')),
    models: joined(
      modelTexts(guarantees.filter(({ isCore }) => isCore)),
      ofOptions && folded('The models of its options', ofOptions),
      modelRemarks(guarantees, study),
      expected &&
        joined(
          'The spec expects these properties to be violated, but no check for this page has shown it:',
          expected,
        ),
      untested &&
        joined(
          'These properties are not verified here. No check found a violation, but the model may be too small for a bug to show:',
          untested,
        ),
      undecided && joined('The checks for this page could not decide these properties:', undecided),
      ...offerParts(unrecordedSizes(study)),
      unchecked && folded('Not checked for this page', unchecked),
    ),
  };
}

function guaranteesText(guarantees: readonly Guarantee[], study: Study): string {
  const head = ['guarantee', 'condition', 'checked with', 'property'];
  const tableOf = (some: readonly Guarantee[]) => table(head, some.map(cellsOf));
  const ofOptions = tableOf(guarantees.filter(({ isCore }) => !isCore));
  return joined(
    guarantees.length === 0
      ? `[The checks for this page](${modelsAnchor}) verify no guarantee.`
      : undefined,
    tableOf(guarantees.filter(({ isCore }) => isCore)),
    ofOptions && folded('What its options guarantee', ofOptions),
    remarks(guarantees),
    doubtList(doubtTexts(knownSizes(study), ({ properties = [] }) => properties.length === 0)),
  );
}

const modelsAnchor = '#what-was-checked';

/**
 * The runs to which the verdict on a guarantee is limited. Empty if it covers all runs of the
 * model.
 */
function scopeOf({ name, model, result }: Guarantee): string {
  const { verdict, scope } = result.properties.find((one) => one.name === name)!;
  if (verdict !== 'holds in bounds') return '';
  // A recorded result doesn't store the scope of its verdict.
  const hasTicks = scope === undefined && model.time.timeouts === 'timed';
  const bounds =
    model.protocol.limitsFor?.(model.parameters)?.bounds ??
    (hasTicks ? 'nothing happens between two ticks' : undefined);
  const text = scope === undefined ? 'in bounds' : scopeText(result, scope);
  return plain(`only ${text}${bounds === undefined ? '' : ` (${bounds})`}`);
}

function modelTexts(guarantees: readonly Guarantee[]): string {
  return joined(...[...Map.groupBy(guarantees, ({ model }) => model).values()].map(modelText));
}

/** The processes, the assumptions and the parameters of the model of some guarantees. */
function modelText(guarantees: readonly Guarantee[]): string {
  const { model, result } = guarantees[0]!;
  const notes = [
    ...(model.size === undefined ? [] : [`size ${code(model.size)}`]),
    ...(result.isRecorded === true ? ['recorded'] : []),
  ];
  const set = settingsText(model);
  const untried = untriedText({ model, verdict: 'holds' }) || [];
  const scopes = [...Map.groupBy(guarantees, scopeOf)].map(([scope, some]) => {
    return `Checked${scope === '' ? '' : ` ${scope}`}: ${codes(some.map(({ name }) => name))}.`;
  });
  const lines = [
    ...[networkText(model.network), ...failureTexts(model)].concat(untried).map(plain),
    ...(set === '' ? [] : [`Parameters: ${set}.`]),
    ...scopes,
  ];
  return joined(
    `**With ${plain(processesText(model))}**${notes.length === 0 ? '' : ` (${notes.join(', ')})`}:`,
    lines.map((line) => `- ${line}`).join('\n'),
    furtherSizesText(guarantees),
  );
}

/**
 * A sentence that names other sizes in which these guarantees hold too: those with another kind of
 * fault, or with more processes.
 */
function furtherSizesText([first, ...others]: readonly Guarantee[]): Part {
  const { model, holdsIn } = first!;
  const common = holdsIn.filter((one) => others.every((other) => other.holdsIn.includes(one)));
  const further = new Set([
    ...allFaultKinds
      .filter((kind) => mostOf(model, kind) === 0)
      .flatMap((kind) => common.find((one) => mostOf(one, kind) > 0) ?? []),
    ...common.filter(({ processes }) => processes.length > model.processes.length).slice(0, 1),
  ]);
  const texts = [...further].map((one) =>
    [code(one.size!), settingsText(one) && `(${settingsText(one)})`].join(' ').trim(),
  );
  if (texts.length === 0) return undefined;
  return `With other faults or more processes, the checks find no violation of these properties in size ${inWords(texts)}.`;
}

/** The parameters of a model that differ from their defaults. The report has all of them. */
function settingsText({ parameters, protocol }: Model): string {
  const set = Object.entries(parameters).filter(
    ([name, value]) => value !== protocol.parameters[name]!.default,
  );
  return codes(set.map((one) => one.join('=')));
}

/** The processes of a model in words, such as `3 nodes and 2 clients`. */
function processesText({ processes }: Model): string {
  return inWords(
    [...Map.groupBy(processes, ({ role }) => role)].map(([role, { length }]) =>
      counted(length, role.replace(/(?<=[a-z])[A-Z]/g, ' $&').toLowerCase()),
    ),
  );
}

function cellsOf(guarantee: Guarantee): readonly string[] {
  const { says, doubts, condition, assumesFairness, hasMutation, options, model } = guarantee;
  const settings = options.map((name) => code(`${name}=${String(model.parameters[name])}`));
  const conditions = [
    plain(uncapitalized(condition)),
    assumesFairness ? 'assuming fairness' : '',
    settings.length === 0 ? '' : `with ${inWords(settings)}`,
  ];
  const text = `${sentence(says)}${hasMutation ? '' : ' †'}`;
  return [
    [text, ...doubts.map((doubt) => `**Doubt.** ${doubt}`)].join('<br />'),
    conditions.filter((one) => one !== '').join(', ') || 'none',
    checkedText(guarantee),
    code(guarantee.name),
  ];
}

/** What a guarantee was checked with, such as `3 servers, in bounds`. */
function checkedText(guarantee: Guarantee): string {
  const { model, result } = guarantee;
  const isDoubted = result.doubts?.some(
    ({ kind, properties = [] }) => kind === 'vacuous' && properties.length === 0,
  );
  return [
    `[${plain(processesText(model))}](${modelsAnchor})`,
    ...(scopeOf(guarantee) === '' ? [] : ['in bounds']),
    ...(isDoubted === true ? ['see the doubts below'] : []),
  ].join(', ');
}

function itemOf({ kind, says, condition, doubts, model }: NoGuarantee): string {
  const size = model?.size === undefined ? undefined : `size ${code(model.size)}`;
  const note = size && `${kind === 'broken' ? 'violated in' : 'try'} ${size}`;
  const proviso = condition === '' ? '' : `, ${uncapitalized(condition)}`;
  const text = `${plain(says + proviso)}${note === undefined ? '' : ` (${note})`}`;
  return `- ${[text, ...doubts].join('<br />')}`;
}

function uncapitalized(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** The caveats that a reader needs, so as not to overrate the guarantees. */
function remarks(guarantees: readonly Guarantee[]): Part {
  const sentences = [
    guarantees.length > 0 &&
      `Each row is about one model, with [its faults](${modelsAnchor}). A check says nothing about larger models or other faults.`,
    guarantees.some((one) => scopeOf(one) !== '') &&
      '*In bounds* means that a check covers only some runs or moments, and nothing is guaranteed beyond them.',
    guarantees.some(({ assumesFairness }) => assumesFairness) &&
      '*Fairness* means that the steps that the property relies on, such as deliveries, are not postponed forever.',
    guarantees.some(({ hasMutation }) => !hasMutation) &&
      '† The spec has no deliberate bug against this property, so nothing shows that the model is large enough to test it.',
  ];
  return sentences.filter((text) => text !== false).join(' ') || undefined;
}

function modelRemarks(guarantees: readonly Guarantee[], { sizes, leftOut }: Study): Part {
  const names = codes(sizes.map(({ size }) => size ?? 'defaults'));
  const sentences = [
    leftOut.sizes.length > 0 && `Of its sizes, this page covers only ${names}.`,
    guarantees.some(({ result }) => result.isRecorded) &&
      "A *recorded* result comes from a complete check that Faultline's tests repeat, and that takes too long to run for this page.",
  ];
  return sentences.filter((text) => text !== false).join(' ') || undefined;
}
