import type { OutlineArrow, OutlineState } from '../engine/statechart/chart-outline.ts';
import { isOwnType } from '../engine/xstate.ts';
import type { DeclaredEvent, DeclaredField } from '../check/machine/declared-types.ts';
import type { DescribedActor } from '../check/machine/described-actors.ts';
import { unknownDelay, type MachineDescription } from '../check/machine/description.ts';
import type { CodePart } from '../check/machine/inline-code.ts';
import { delayText } from '../report/pictures/chart/labels.ts';
import { code, codes, joined, link, plain, table, type Part } from './markdown.ts';

/** The address of the page or section about a machine, by its key. Undefined if there is none. */
export type MachineLinks = (key: string) => string | undefined;

/** Where the tables of a machine can link to. */
export interface TableLinks {
  readonly pageOf?: MachineLinks;
  /**
   * The path of a source file, relative to the page. Without it, inline code stands in the table,
   * however long it is.
   */
  readonly pathTo?: ((file: string) => string) | undefined;
}

/**
 * The states, transitions, events, data and actors of a machine as tables in Markdown, with the
 * author's descriptions.
 *
 * @param level - The beginning of their headings, such as `##`.
 * @internal
 */
export function machineTables(
  machine: MachineDescription,
  level: string,
  { pageOf = () => undefined, pathTo }: TableLinks = {},
): string {
  const codeAt: CodeAt = (place) =>
    (machine.code[place] ?? []).map((part) => codePartText(part, pathTo)).join(', ');
  const why = prose(machine.types?.whyUnknown ?? 'its source was not read');
  const typed = {
    Events: eventsTable(machine),
    Context: dataTable(machine, 'context'),
    Input: dataTable(machine, 'input'),
    Output: dataTable(machine, 'output'),
  };
  const [explained] = Object.entries(typed).find(([, text]) => text?.match(unknownType)) ?? [];
  const sections = {
    States: statesTable(machine, codeAt),
    Transitions: transitionsTable(machine, codeAt),
    ...typed,
    Actors: actorsTable(machine, pageOf),
    'Actions and guards': implementationsTable(machine),
  };
  return joined(
    ...Object.entries(sections).map(([title, text]) => {
      const reason = title === explained ? `Why a type is not known: ${why}.` : undefined;
      return text && joined(`${level} ${title}`, text, reason);
    }),
  );
}

const notKnown = 'not known';
const unknownType = /^Not known\.$|\| not known \||`: not known/;

/** Returns the guard or the actions at a place in a machine, as the text of a table cell. */
type CodeAt = (place: string) => string;

function codePartText({ label, hidden }: CodePart, pathTo: TableLinks['pathTo']): string {
  const [first] = hidden;
  if (first === undefined) return code(label);
  if (first.place !== undefined && pathTo !== undefined) {
    const { file, line } = first.place;
    return link(code(label) || `inline code in line ${line}`, pathTo(file), `L${line}`);
  }
  const bodies = hidden.map(({ text }) => lines(text.split('\n').map((line) => code(line.trim()))));
  return label === '' ? lines(bodies) : `${code(label)} (${bodies.join('; ')})`;
}

/** What the author says about the machine as a whole, as paragraphs. @internal */
export function aboutMachine({ outline, notes }: MachineDescription): string {
  const texts = new Set([notes.about ?? '', outline.states[0]?.description ?? '']);
  const paragraphs = [...texts].flatMap((text) => text.trim().split(/\n\s*\n/));
  return joined(
    ...paragraphs.map((paragraph) =>
      paragraph
        .split(/\n(?=\s*(?:[-*]|\d+\.) )/)
        .map((item) => {
          const [mark = ''] = /^\s*(?:[-*]|\d+\.) /.exec(item) ?? [];
          return mark.trimStart() + prose(item.slice(mark.length));
        })
        .join('\n'),
    ),
  );
}

/** Formats an author's text on one line, and escapes all Markdown except code in backticks. */
export function prose(text: string): string {
  return text
    .split(/`([^`]+)`/)
    .map((part, index) => (index % 2 === 1 ? code(part) : part.replace(/\S(?:[^]*\S)?/, plain)))
    .join('')
    .replace(/\s+/g, ' ')
    .trim();
}

/** Several descriptions of one thing, for a cell. */
function described(...texts: readonly (string | null | undefined)[]): string {
  return lines([...new Set(texts)].map((text) => prose(text ?? '')));
}

function lines(texts: readonly string[]): string {
  return texts.filter((text) => text !== '').join('<br />');
}

function labeled(label: string, text: string): string {
  return text === '' ? '' : `${label} ${text}`;
}

function statesTable({ outline: { states }, notes }: MachineDescription, codeAt: CodeAt): Part {
  const initials = new Set(states.map(({ kind, initial }) => kind === 'compound' && initial));
  const doings = ({ path, invokes = [] }: OutlineState) =>
    lines([
      labeled('on entry:', codeAt(`entry ${path}`)),
      labeled('on exit:', codeAt(`exit ${path}`)),
      labeled('invokes', codes(invokes.map(({ name }) => name))),
    ]);
  const rows = states.flatMap((state) => {
    const { path, kind, tags, description } = state;
    // The root's row omits its description, which is already printed above the picture.
    if (path === '') {
      if (kind === 'parallel') return [['the whole machine (parallel)', '', doings(state)]];
      return doings(state) === '' ? [] : [['the whole machine', '', doings(state)]];
    }
    const kinds = [
      ...(initials.has(path) ? ['initial'] : []),
      ...(kind === 'atomic' || kind === 'compound' ? [] : [kind]),
    ];
    const name = code(path) + (kinds.length === 0 ? '' : ` (${kinds.join(', ')})`);
    const about = [
      described(description ?? notes.comments[`state ${path}`]),
      labeled('tags:', codes(tags)),
    ];
    return [[name, lines(about), doings(state)]];
  });
  return table(['state', 'description', 'what it does'], rows);
}

function transitionsTable(machine: MachineDescription, codeAt: CodeAt): Part {
  const { outline, notes } = machine;
  const rows = outline.arrows.map((arrow) => {
    const { name, description } = arrow;
    return [
      sourceText(arrow, machine),
      lines([triggerText(arrow), conditionText(arrow, machine, codeAt(`guard ${name}`))]),
      targetText(arrow, machine),
      codeAt(`actions ${name}`),
      described(description, notes.comments[`transition ${name}`]),
    ];
  });
  return table(['from', 'on', 'to', 'actions', 'description'], rows);
}

/**
 * The source of a transition, for a table. A transition of the root only applies in states that
 * don't take the event themselves.
 */
function sourceText({ kind, source, trigger }: OutlineArrow, { outline }: MachineDescription) {
  if (source !== '') return code(source);
  const isTakenFirst = (other: OutlineArrow) =>
    other.kind === 'event' && other.source !== '' && matches(other.trigger, trigger);
  return kind === 'event' && outline.arrows.some(isTakenFirst)
    ? 'any state that does not take it itself'
    : 'any state';
}

/** Whether the key of a transition, such as `order.*`, stands for an event type. */
function matches(descriptor: string, type: string): boolean {
  const isWildcard = descriptor === '*' || descriptor.endsWith('.*');
  return isWildcard ? `${type}.`.startsWith(descriptor.slice(0, -1)) : descriptor === type;
}

function triggerText({ kind, trigger }: OutlineArrow): string {
  switch (kind) {
    case 'event':
      return code(trigger);
    case 'after':
      if (trigger === unknownDelay) return `after a delay that is ${notKnown}`;
      return `after ${/^\d+$/.test(trigger) ? delayText(trigger) : code(trigger)}`;
    case 'always':
      return 'at once';
    case 'done':
      return 'when it is done';
  }
}

/**
 * The condition of a transition, as text. XState tries the transitions for one event in order, so
 * each condition depends on the guards before it.
 */
function conditionText({ name }: OutlineArrow, { code: parts }: MachineDescription, guard: string) {
  const [, start = '', index = '0'] = /^(.*)\[(\d+)\]$/s.exec(name) ?? [];
  const before = Array.from({ length: Number(index) }, (_, at) => parts[`guard ${start}[${at}]`]);
  if (before.some((guards) => guards?.length === 0)) return 'never: one above has no guard';
  if (guard === '') return before.length > 0 ? 'otherwise' : '';
  return `${before.length > 0 ? 'else if' : 'if'} ${guard}`;
}

function targetText(arrow: OutlineArrow, machine: MachineDescription): string {
  const { targets, reenters } = arrow;
  if (targets.length === 0)
    return isBlocking(arrow, machine) ? 'stays, and blocks the event' : 'stays';
  const names = targets.map((path) => (path === '' ? 'the start' : code(path)));
  return names.join(', ') + (reenters ? ' (with `reenter`)' : '');
}

/**
 * Whether a transition only keeps an event from reaching the ancestor states, as `quit: undefined`
 * does.
 */
function isBlocking(arrow: OutlineArrow, { code: parts, outline }: MachineDescription): boolean {
  const { name, kind, source, targets } = arrow;
  const hasCode = [`guard ${name}`, `actions ${name}`].some((place) => parts[place]?.length);
  if (kind !== 'event' || targets.length > 0 || hasCode || name.endsWith(']')) return false;
  const around = outline.states.filter(({ path }) => isInside(source, path));
  const handler = around.findLastIndex(({ path }) =>
    outline.arrows.some(
      (other) =>
        other.source === path && other.kind === 'event' && matches(other.trigger, arrow.trigger),
    ),
  );
  // Inside a parallel state, another region would still pass the event on to the ancestor.
  return handler >= 0 && around.slice(handler).every((state) => state.kind !== 'parallel');
}

function isInside(path: string, outer: string): boolean {
  return outer === '' ? path !== '' : path.startsWith(`${outer}.`);
}

function eventsTable(machine: MachineDescription): Part {
  const declared = new Map(machine.types?.events?.map((event) => [event.type, event]));
  // XState adds an event of its own to those that the author declares.
  const own = [...declared.keys()].filter((type) => !isOwnType(type));
  const rows = [...new Set([...machine.events, ...own])].map((type) => [
    code(type),
    type.endsWith('*') ? 'depends on the event' : payloadText(declared.get(type)),
    handlersText(type, machine),
    described(declared.get(type)?.about),
  ]);
  return table(['event', 'payload', 'handled in', 'description'], rows);
}

function payloadText({ payloads }: Partial<DeclaredEvent> = {}): string {
  const fieldText = ({ name, type }: DeclaredField) =>
    type === undefined ? `${code(name)}: ${notKnown}` : code(`${name}: ${type}`);
  const texts = payloads?.map((fields) => lines(fields.map(fieldText)) || 'none') ?? [notKnown];
  return [...new Set(texts)].join('<br />or<br />');
}

function handlersText(type: string, machine: MachineDescription): string {
  const arrows = machine.outline.arrows.filter(
    ({ kind, trigger }) => kind === 'event' && matches(trigger, type),
  );
  // Within a state, a transition for the type itself comes before a wildcard.
  const exact = new Set(
    arrows.flatMap(({ trigger, source }) => (trigger === type ? [source] : [])),
  );
  const used = arrows.filter(({ trigger, source }) => trigger === type || !exact.has(source));
  const sourcesWith = (blocks: boolean) => [
    ...new Set(
      used.filter((arrow) => isBlocking(arrow, machine) === blocks).map(({ source }) => source),
    ),
  ];
  const handling = sourcesWith(false);
  const blocking = sourcesWith(true);
  const where = handling.includes('') ? 'any state' : codes(handling) || 'no state';
  return blocking.length === 0 ? where : `${where}, but blocked in ${codes(blocking)}`;
}

function dataTable(
  { data, types }: MachineDescription,
  part: keyof MachineDescription['data'],
): Part {
  const declared = types?.[part];
  if (typeof declared === 'string') return code(declared);
  if (declared === undefined && data[part]?.length === 0) return 'Not known.';
  const fields: readonly DeclaredField[] = declared ?? data[part]?.map((name) => ({ name })) ?? [];
  return table(
    ['field', 'type', 'description'],
    fields.map(({ name, type, about }) => [
      code(name),
      code(type ?? '') || notKnown,
      described(about),
    ]),
  );
}

const kindTexts = {
  machine: 'machine',
  reducer: 'transition function',
  promise: 'promise',
  observable: 'observable',
  events: 'observable of events',
  callback: 'callback',
} as const satisfies Record<NonNullable<DescribedActor['kind']>, string>;

function actorsTable({ actors, notes }: MachineDescription, pageOf: MachineLinks): Part {
  const rows = actors.map(({ name, kind, states, isSpawned, machine }) => {
    const address = machine === undefined ? undefined : pageOf(machine);
    const starts = [
      states.includes('') ? 'invoked by the whole machine' : '',
      labeled('invoked in', codes(states.filter((path) => path !== ''))),
      isSpawned ? 'spawned' : '',
    ];
    return [
      address === undefined ? code(name) : `[${code(name)}](${address})`,
      kind === undefined ? notKnown : kindTexts[kind],
      lines(starts) || 'can be spawned',
      described(notes.comments[`actor ${name}`]),
    ];
  });
  return table(['actor', 'kind', 'how it starts', 'description'], rows);
}

/**
 * The table of the actions, guards and other implementations that have a comment. The names of the
 * others are in the tables above.
 */
function implementationsTable({ notes }: MachineDescription): Part {
  const rows = Object.entries(notes.comments).flatMap(([part, comment]) => {
    const [, kind, name] = /^(action|guard|delay) (.*)$/s.exec(part) ?? [];
    return kind === undefined ? [] : [[code(name!), kind, described(comment)]];
  });
  return table(['name', 'kind', 'description'], rows);
}
