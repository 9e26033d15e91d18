import type { OutlineArrow, OutlineState } from '../engine/statechart/chart-outline.ts';
import type { DescribedActor, MachineDescription } from '../machine/description.ts';
import { delayText } from '../report/chart/labels.ts';
import { code, codes, joined, plain, table, type Part } from './markdown.ts';

/** The address of the page or section about a machine, by its key. Undefined if there is none. */
export type MachineLinks = (key: string) => string | undefined;

/**
 * The states, transitions, events and actors of a machine as tables in Markdown, with the author's descriptions.
 *
 * @param level - The beginning of their headings, such as `##`.
 * @internal
 */
export function machineTables(
  machine: MachineDescription,
  level: string,
  links: MachineLinks = () => undefined,
): string {
  const sections = {
    States: statesTable(machine),
    Transitions: transitionsTable(machine),
    Events: eventsTable(machine),
    Actors: actorsTable(machine, links),
    'Actions and guards': implementationsTable(machine),
  };
  return joined(
    ...Object.entries(sections).map(([title, text]) => text && joined(`${level} ${title}`, text)),
  );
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

/** An author's text on one line, in which only code in backticks is markup. */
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

function labeled(label: string, names: readonly string[]): string {
  return names.length === 0 ? '' : `${label} ${codes(names)}`;
}

function statesTable({ outline: { states }, notes }: MachineDescription): Part {
  const initials = new Set(states.map(({ kind, initial }) => kind === 'compound' && initial));
  const doings = ({ entry, exit, invokes = [] }: OutlineState) =>
    lines([
      labeled('on entry:', entry),
      labeled('on exit:', exit),
      labeled(
        'invokes',
        invokes.map(({ name }) => name),
      ),
    ]);
  const rows = states.flatMap((state) => {
    const { path, kind, tags, description } = state;
    // The description of the whole machine is above its picture.
    if (path === '') return doings(state) === '' ? [] : [['the whole machine', '', doings(state)]];
    const kinds = [
      ...(initials.has(path) ? ['initial'] : []),
      ...(kind === 'atomic' || kind === 'compound' ? [] : [kind]),
    ];
    const name = code(path) + (kinds.length === 0 ? '' : ` (${kinds.join(', ')})`);
    const about = [described(description, notes.comments[`state ${path}`]), labeled('tags:', tags)];
    return [[name, lines(about), doings(state)]];
  });
  return table(['state', 'description', 'what it does'], rows);
}

function transitionsTable({ outline: { arrows }, notes }: MachineDescription): Part {
  const rows = arrows.map((arrow, index) => {
    const { name, source, effects, description } = arrow;
    return [
      source === '' ? 'any state' : code(source),
      lines([triggerText(arrow), conditionText(arrow, arrows[index - 1])]),
      targetText(arrow),
      codes(effects),
      described(description, notes.comments[`transition ${name}`]),
    ];
  });
  return table(['from', 'on', 'to', 'actions', 'description'], rows);
}

function triggerText({ kind, trigger }: OutlineArrow): string {
  switch (kind) {
    case 'event':
      return code(trigger);
    case 'after':
      return `after ${/^\d+$/.test(trigger) ? delayText(trigger) : code(trigger)}`;
    case 'always':
      return 'at once';
    case 'done':
      return 'when it is done';
  }
}

/** XState tries the transitions for one event in order, so each depends on the one before. */
function conditionText(arrow: OutlineArrow, before: OutlineArrow | undefined): string {
  const isAlternative = /\[[1-9]\d*\]$/.test(arrow.name);
  if (isAlternative && before?.guard === null) return 'never: the one above has no guard';
  if (arrow.guard === null) return isAlternative ? 'otherwise' : '';
  return `${isAlternative ? 'else if' : 'if'} ${code(arrow.guard)}`;
}

function targetText({ targets, reenters }: OutlineArrow): string {
  const names = targets.map((path) => (path === '' ? 'the start' : code(path)));
  return names.join(', ') + (reenters && names.length > 0 ? ' (with `reenter`)' : '');
}

function eventsTable({ events, outline, notes }: MachineDescription): Part {
  const rows = events.map((type) => {
    const sources = outline.arrows.flatMap(({ kind, trigger, source }) =>
      kind === 'event' && trigger === type ? [source] : [],
    );
    const fields = Object.hasOwn(notes.payloads, type) ? notes.payloads[type]! : [];
    return [
      code(type),
      lines(fields.map(code)),
      statesText([...new Set(sources)]),
      described(notes.comments[`event ${type}`]),
    ];
  });
  return table(['event', 'payload', 'handled in', 'description'], rows);
}

function statesText(paths: readonly string[]): string {
  return paths.includes('') ? 'any state' : codes(paths);
}

const kindTexts = {
  machine: 'machine',
  reducer: 'transition function',
  promise: 'promise',
  observable: 'observable',
  events: 'observable of events',
  callback: 'callback',
} as const satisfies Record<NonNullable<DescribedActor['kind']>, string>;

function actorsTable({ actors, notes }: MachineDescription, links: MachineLinks): Part {
  const rows = actors.map(({ name, kind, states, machine }) => {
    const address = machine === undefined ? undefined : links(machine);
    return [
      address === undefined ? code(name) : `[${code(name)}](${address})`,
      kind === undefined ? '' : kindTexts[kind],
      statesText(states),
      described(notes.comments[`actor ${name}`]),
    ];
  });
  return table(['actor', 'kind', 'invoked in', 'description'], rows);
}

/** Only those that the author explains: the names of the others are in the tables above. */
function implementationsTable({ notes }: MachineDescription): Part {
  const rows = Object.entries(notes.comments).flatMap(([part, comment]) => {
    const [, kind, name] = /^(action|guard|delay) (.*)$/s.exec(part) ?? [];
    return kind === undefined ? [] : [[code(name!), kind, described(comment)]];
  });
  return table(['name', 'kind', 'description'], rows);
}
