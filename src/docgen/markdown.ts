import type { CheckJson } from '../report/formats/check-json.ts';
import { startTexts } from '../report/step-text.ts';
import { actionSentence, withCapital } from '../report/step-words.ts';
import { onOneLine, shellWord } from '../report/text-layout.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { stepsOf } from '../traces/simulation/step.ts';
import type { Study } from './study.ts';
import { effectTexts } from '../report/step-description.ts';

/** A part of a page, without a final line break. Undefined if it is empty. */
export type Part = string | undefined;

/** Joins the existing parts of a page or section with blank lines. */
export function joined(...parts: readonly Part[]): string {
  return parts.filter((part) => part !== undefined && part !== '').join('\n\n');
}

/**
 * Formats a table, without empty columns.
 *
 * @returns Undefined if there are no rows.
 */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): Part {
  if (rows.length === 0) return undefined;
  const used = head.map((_, column) => rows.some((row) => (row[column] ?? '') !== ''));
  // A bar ends a cell, even in code.
  const inCell = (text: string) => text.replaceAll('|', '\\|');
  const line = (cells: readonly string[]) => {
    const shown = cells.filter((_, column) => used[column]);
    return `| ${shown.map(inCell).join(' | ')} |`;
  };
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/**
 * A text on one line, without spaces around it: four at the beginning of a line would make a code
 * block.
 */
function inline(text: string): string {
  return onOneLine(text.replace(/\s*\n\s*/g, ' ').trim());
}

/**
 * Matches the characters that have a special meaning: in Markdown, in the extensions of VitePress
 * (`{.attributes}`, `:emoji:`, `[[toc]]`, `::: containers`), and for VitePress itself, which
 * replaces `<!-- @include: file -->` even in code.
 */
const markup =
  /[\\`*_[\]<>~&{}]|!(?=--)|:(?=[\w+-]+:|::)|(?<![\p{L}\p{N}]):(?=\S)|[:;-](?=[)(|*]|\/(?!\/))/gu;

function escaped(text: string): string {
  return (
    inline(text)
      .replace(markup, '\\$&')
      // At the beginning of a line, these would make a list or a heading.
      .replace(/^(\d*)([-+#.)])(?=\s|$|\2)/, '$1\\$2')
      // MDX would read the line as JavaScript.
      .replace(/^(?=(?:im|ex)port\s)./, (letter) => `&#${letter.charCodeAt(0)};`)
  );
}

/** Formats a name or a value as inline code. Returns an empty text unchanged. */
export function code(text: string): string {
  if (text === '') return '';
  // VitePress computes {{ expressions }} and includes files in the code of Markdown, but not in
  // that of HTML.
  if (/\{\{|<!--/.test(text)) return `<code v-pre>${escaped(text)}</code>`;
  const ticks = [...text.matchAll(/`+/g)].map(([run]) => run.length);
  const fence = '`'.repeat(Math.max(0, ...ticks) + 1);
  const padding = text.startsWith('`') || text.endsWith('`') ? ' ' : '';
  const inside = onOneLine(text.replace(/\s*\n\s*/g, ' '));
  return `${fence}${padding}${inside}${padding}${fence}`;
}

/** Formats several names or values as inline code. */
export function codes(texts: readonly string[]): string {
  return texts.map(code).join(', ');
}

/** Escapes text, so that none of it is markup. */
export function plain(text: string): string {
  // Backslash escapes don't stop VitePress from evaluating {{ expressions }}, but `v-pre` does.
  return escaped(text).replaceAll('\\{\\{', '<span v-pre>$&</span>');
}

/**
 * Escapes text for HTML within Markdown. It uses entities, which neither VitePress nor MDX reads as
 * markup.
 */
function htmlText(text: string): string {
  return text.replace(/[&<>{}"`*\n]/g, (sign) => `&#${sign.charCodeAt(0)};`);
}

/** Links to a file, or to a place in it. @param path - Its path relative to the page. */
export function link(text: string, path: string, place?: string): string {
  const address = path.split('/').map(encodeURIComponent).join('/') + (place ? `#${place}` : '');
  return `[${text}](${address.replaceAll('(', '%28').replaceAll(')', '%29')})`;
}

/** Shows a picture. @param path - Its path relative to the page. @internal */
export function image(alt: string, path: string): string {
  const address = path.split('/').map(encodeURIComponent).join('/');
  // In the description of an image, Markdown drops what is escaped.
  const isPlain = /^(?:[\p{L}\p{N} .,→-]|:(?=\s)|(?<=\w)_(?=\w))*$/u.test(alt);
  if (isPlain) return `![${alt}](${address})`;
  return `<img src="./${address}" alt="${htmlText(inline(alt))}" />`;
}

/** Formats an author's note as a sentence. */
export function sentence(says: string): string {
  const text = plain(says);
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?]"?$/.test(says) ? '' : '.'}`;
}

/** Formats a code block. */
export function codeBlock(language: string, lines: readonly string[]): string {
  const text = lines.join('\n');
  // VitePress expands its include directives even in a code block, so write escaped HTML instead.
  if (text.includes('<!--')) return `<pre v-pre>${htmlText(text)}</pre>`;
  const fence = '`'.repeat(
    Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length)) + 1,
  );
  return [fence + language, text, fence].join('\n');
}

/** Formats a number in groups of three digits, separated by non-breaking spaces. @internal */
export function groupedDigits(value: number | bigint): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, '\u00A0');
}

/** Formats a collapsed section. */
export function folded(summary: string, inside: string): string {
  return `<details>\n<summary>${htmlText(inline(summary))}</summary>\n\n${inside}\n\n</details>`;
}

/**
 * Formats the steps of a trace as a numbered list: the actions, their changes, and the messages
 * that a partition blocks.
 */
export function numberedSteps(trace: Trace): string {
  const { start, steps } = trace;
  const cycleStart = trace.cycle?.start;
  const lines = stepsOf(trace).map((step, index) => {
    const effects = effectTexts(step).join('; ');
    const again = cycleStart === index ? '*From here on, again and again:* ' : '';
    return `${index + 1}. ${again}${plain(withCapital(actionSentence(step.taken), step.taken.action))}.${effects === '' ? '' : `<br />${plain(effects)}`}`;
  });
  const end = cycleStart === steps.length ? ['', 'After that nothing happens any more.'] : [];
  const first = startTexts(start).join('; ');
  const beginning = first === '' ? [] : [`At first ${plain(first)}.`, ''];
  return [...beginning, ...lines, ...end].join('\n');
}

/** The command that repeats this check with the same counts. */
export function checkCommandLine(check: CheckJson): string {
  const { spec, mutation, properties } = check;
  const isStoppedBy = ({ verdict, expected }: CheckJson['properties'][number]) =>
    verdict === 'violated' && expected === 'holds';
  return [
    `npx faultline check ${shellWord(spec)}`,
    ...(mutation === null ? [] : [`--mutation ${shellWord(mutation)}`]),
    ...sizeOf(check),
    // The check of a mutation may stop at its first violation, so it needs no option to keep going.
    ...(mutation === null && properties.some(isStoppedBy) ? ['--keep-going'] : []),
    ...(check.searches === undefined ? limitOf(check, Infinity) : []),
  ].join(' ');
}

/**
 * The command that redraws a chart or, without one, the message flow.
 *
 * @param options - The options that select the picture, such as `--flow`.
 */
export function drawCommandLine(check: CheckJson, ...options: readonly string[]): string {
  const all = [...options, ...sizeOf(check), ...limitOf(check, 1_000_000)];
  return [`npx faultline draw ${shellWord(check.spec)}`, ...all].join(' ');
}

/**
 * The command that redraws the state graph.
 *
 * @param view - The view, if it isn't the command's default.
 */
export function graphCommandLine(check: CheckJson, view: string | undefined): string {
  const viewed = view === undefined ? [] : [`--view ${view}`];
  const all = [...sizeOf(check), '--format svg', ...viewed, ...limitOf(check, 10_000)];
  return [`npx faultline graph ${shellWord(check.spec)}`, ...all].join(' ');
}

/** The command that regenerates the page, for figures that combine several checks. */
export function docsCommandLine({ sizes, mutations, leftOut, recorded }: Study): string {
  const isChosen = leftOut.sizes.length + leftOut.mutations.length > 0;
  const largest = sizes.reduce((one, other) =>
    other.distinctStates > one.distinctStates ? other : one,
  );
  // Look at all sizes, because one with recorded results may be cut off with fewer states than the
  // largest complete size has.
  const isSampled = recorded !== undefined && sizes.some(({ ending }) => ending === 'statesMax');
  return [
    `npx faultline docs ${shellWord(largest.spec)}`,
    ...(isChosen ? named('--size', sizes, ({ size }) => size) : []),
    ...(isChosen ? named('--mutation', mutations, ({ mutation }) => mutation) : []),
    ...limitOf(isSampled ? { ...largest, ending: 'statesMax' } : largest, pageStatesMax),
  ].join(' ');
}

function named(
  option: string,
  checks: readonly CheckJson[],
  nameOf: (check: CheckJson) => string | null,
): readonly string[] {
  const names = checks.flatMap((check) => nameOf(check) ?? []);
  return names.length === 0 ? [] : [`${option} ${shellWord(names.join())}`];
}

function sizeOf({ size }: CheckJson): readonly string[] {
  return size === null ? [] : [`--size ${shellWord(size)}`];
}

/**
 * The number of states of a size whose steps a page counts, unless `--states-max` says otherwise.
 */
const pageStatesMax = 200_000;

/** The options that a command needs to explore as many states as this check, if any. */
function limitOf(
  { ending, distinctStates, searches }: CheckJson,
  usual: number,
): readonly string[] {
  // Pictures show only the states that the plain search found before other searches took over.
  if (searches !== undefined)
    return usual === pageStatesMax ? [] : [`--states-max ${pageStatesMax}`];
  const isCut = ending !== 'complete' && ending !== 'stopped';
  const isUsual = isCut ? distinctStates === usual : distinctStates <= usual;
  return isUsual ? [] : [`--states-max ${distinctStates}`];
}

/**
 * Extracts the introduction of a README: the text after the title, up to the section with the first
 * generated part. Without generated parts, it ends at the first section after its figures. The
 * table of faults belongs to it. So do generated automata, charts and counterexamples: each is
 * replaced by a mark with its command, where the page draws it again. The listing of a model is
 * omitted.
 *
 * Links to files next to the README would break, so only their text is kept. A sentence that only
 * links to such a file, such as `In full: [references](…)`, is omitted.
 *
 * @param pictureAt - The address on the page of a picture next to the README. Without it, such
 *   pictures are omitted.
 * @returns Undefined if nothing is left.
 */
export function proseOf(readme: string, pictureAt?: (path: string) => string): string | undefined {
  const lines = readme
    .replace(/^\s*(?:#(?!#).*|<h1\b.*|.+\n=+ *)$/my, '')
    .replace(/^<!-- generated: (?:about|survival) -->\n([^]*?)\n<!-- end -->$/gm, '$1')
    .replace(/^<!-- generated: model -->\n[^]*?^<!-- end -->\n+/m, '')
    .replace(pictureOfFile, '$1')
    .replace(drawn, '<!-- figure: $1 -->')
    .split('\n');
  const generated = lines.findIndex((line) => line.startsWith('<!-- generated:'));
  const prose = lines
    .join('\n')
    .replace(codeBlocks, (block) => block.replaceAll(/^#/gm, ''))
    .split('\n');
  const sections = [...prose.keys()].filter((index) => prose[index]?.startsWith('## '));
  const figure = lines.findLastIndex((line) => line.startsWith('<!-- figure: '));
  const end =
    generated < 0
      ? sections.find((index) => index > figure)
      : sections.filter((index) => index < generated).at(-1);
  const text = lines
    .slice(0, end ?? (generated < 0 ? undefined : generated))
    .join('\n')
    .replace(leading, '')
    .replace(
      /(!\[[^\]]*\])\((?!https?:|data:)([^)\s]*)([^)]*)\)/g,
      (_, alt: string, path: string, title: string) =>
        pictureAt === undefined ? '' : `${alt}(${pictureAt(path)}${title})`,
    )
    .replace(codeOrLink, (found, _ticks, linked?: string) => linked ?? found)
    .trim();
  return text === '' ? undefined : text;
}

const codeBlocks = /^(`{3,}|~{3,})[^]*?^\1/gm;

/**
 * A link to a file, with its text. Code matches as a whole, so that `list[0](x)` isn't taken for a
 * link.
 */
const codeOrLink = /(`+)[^]*?\1|(?<!!)\[((?:!\[[^\]]*\]\([^)]*\)|[^[\]])*)\]\((?!https?:)[^)]*\)/g;

/**
 * The saved picture of a chart in a file. A page can't draw it again: the protocol may have altered
 * that chart.
 */
const pictureOfFile = /^<!-- generated: draw \S+\.\w+ --chart \S+ -->\n(!\[.*\))\n<!-- end -->$/gm;

/** A generated picture, with the command that made it. */
const drawn =
  /^<!-- generated: (draw \S+ --chart \S+|(?:automata|check|replay) .+) -->\n[^]*?^<!-- end -->$/gm;

/** A sentence of up to three words, a colon and a link to a file. */
const leading =
  /(?:(?<=[.!?])\s+|(?<=\n|^))\w+(?:\s+\w+){0,2}:\s+\[[^\]]*\]\((?!https?:)[^)]*\)\./g;
