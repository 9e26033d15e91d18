import { stateText } from '../../engine/statechart/chart.ts';
import { eventText } from '../../engine/system/action.ts';
import type { ProcessRecord, StateRecord } from '../../engine/system/state-record.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import type { Choice, Judgement } from '../../traces/simulation/stepper.ts';
import { effectTexts } from '../step-description.ts';
import { stepName, ticksText } from '../step-words.ts';
import {
  glyphsFor,
  hang,
  hangItems,
  onOneLine,
  padded,
  widthOf,
  type Glyphs,
  type TextOptions,
  type Tint,
} from '../text-layout.ts';
import { timeText, withTimeTexts } from '../../protocol/clock-time.ts';
import type { Model } from '../../protocol/model.ts';

/** Lists the possible steps with their numbers and effects. */
export function choicesText(choices: readonly Choice[], options: TextOptions): string {
  const width = String(choices.length).length + 2;
  const lines = choices.flatMap((choice, index) => stepLines(choice, index + 1, width, options));
  return lines.length === 0 ? '  No step is possible.' : lines.join('\n');
}

/** Describes a step that was taken, with its effects. */
export function takenStepText(step: Choice, number: number, options: TextOptions): string {
  return stepLines(step, number, String(number).length + 2, options).join('\n');
}

function stepLines(
  step: Choice,
  number: number,
  width: number,
  { columns, unicode, palette }: TextOptions,
): readonly string[] {
  const glyphs = glyphsFor(unicode);
  const what = effectTexts(step, { glyphs }).join('; ');
  return [
    ...hang(`${String(number).padStart(width)}  `, stepName(step, glyphs), columns),
    ...(what === '' ? [] : hang(' '.repeat(width + 4), what, columns).map(palette.dim)),
  ];
}

/**
 * Describes a whole state: processes with context and timers, monitors, messages in flight, and the
 * partition.
 */
export function wholeStateText(state: StateRecord, options: TextOptions, model?: Model): string {
  const { columns, palette } = options;
  const owners = [
    ...state.processes.map((process) => ({
      id: onOneLine(process.id),
      where: onOneLine(whereText(process)),
      details: detailTexts(process, model),
    })),
    ...(state.monitors ?? []).map(({ id, state: value, context }) => ({
      id: onOneLine(id),
      where: onOneLine(`${stateText(value)} (monitor)`),
      details: valueTexts(context),
    })),
  ];
  const width = Math.max(0, ...owners.map(({ id }) => widthOf(id)));
  const lines = owners.flatMap(({ id, where, details }) => {
    const first = `  ${padded(id, width)}  `;
    // A chart with a single state has no state name.
    if (where === '') return hangItems(first, details, columns);
    return [
      ...hang(first, where, columns).map(palette.strong),
      ...(details.length === 0 ? [] : hangItems(' '.repeat(widthOf(first)), details, columns)),
    ];
  });
  const inFlight = inFlightTexts(state, model, options);
  const network = inFlight.length === 0 ? ['nothing'] : inFlight;
  const { partition, now } = state;
  return [
    ...lines,
    ...(now === undefined ? [] : [`  Time: ${timeText(now)}`]),
    ...hangItems('  In flight: ', network, columns),
    ...(partition === undefined ? [] : hang('  Partition: ', onOneLine(partition), columns)),
  ].join('\n');
}

function whereText({ state, paused, ahead }: ProcessRecord): string {
  const clock =
    ahead === undefined ? '' : `, its clock ${Math.abs(ahead)} ${ahead > 0 ? 'ahead' : 'behind'}`;
  return `${stateText(state)}${paused === true ? ', paused' : ''}${clock}`;
}

function detailTexts(
  { context, timers, ticks, alive }: ProcessRecord,
  model: Model | undefined,
): readonly string[] {
  const values = valueTexts(context);
  const kept = alive
    ? values
    : values.map((value, at) => (at === 0 ? `restarts with ${value}` : value));
  const names = timers.map((name) => {
    const left = ticks?.[name];
    return left === undefined ? name : `${name} in ${ticksText(left, model)}`;
  });
  return [...kept, ...(names.length === 0 ? [] : [onOneLine(`timers ${names.join(', ')}`)])];
}

function valueTexts(context: unknown): readonly string[] {
  return Object.entries(context ?? {}).map(([key, value]) =>
    onOneLine(withTimeTexts(`${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`)),
  );
}

function inFlightTexts(
  { messages, due }: StateRecord,
  model: Model | undefined,
  { unicode }: TextOptions,
) {
  const { arrow } = glyphsFor(unicode);
  return messages.map((message, at) => {
    const left = due?.[at];
    const when = left === undefined ? '' : `, due in ${ticksText(left, model)}`;
    return onOneLine(`${eventText({ ...message })} ${message.from} ${arrow} ${message.to}${when}`);
  });
}

/** Lists the properties and whether they hold for the state and the last step. */
export function judgementsText(judgements: readonly Judgement[], options: TextOptions): string {
  const { columns, palette, unicode } = options;
  const glyphs = glyphsFor(unicode);
  const names = judgements.map(({ name }) => onOneLine(name));
  const width = Math.min(Math.max(0, ...names.map(widthOf)), Math.floor(columns / 2));
  const lines = judgements.flatMap((judgement) => {
    const { sign, tint, text } = wordsOf(judgement);
    const name = padded(onOneLine(judgement.name), width);
    return [
      ...hang(`  ${glyphs[sign]} `, `${name}  ${text}`, columns).map(palette[tint]),
      ...hang('      ', onOneLine(judgement.property.says), columns).map(palette.dim),
    ];
  });
  return lines.length === 0 ? '  The spec states no property.' : lines.join('\n');
}

/** Lists the properties that the state violates, one per line. */
export function violationsText(judgements: readonly Judgement[], options: TextOptions): string {
  const { bad } = glyphsFor(options.unicode);
  return judgements
    .filter(isViolated)
    .flatMap(({ name, property }) =>
      hang(`  ${bad} `, onOneLine(`${name} is violated: ${property.says}`), options.columns),
    )
    .map(options.palette.bad)
    .join('\n');
}

/** Whether the steps so far are a counterexample to a property. */
export function isViolated({ property, is }: Judgement): boolean {
  return is === false && !showsWitness(property.kind);
}

interface Words {
  readonly sign: keyof Pick<Glyphs, 'good' | 'bad' | 'bounded' | 'unknown'>;
  readonly tint: Tint;
  readonly text: string;
}

function wordsOf({ property, is }: Judgement): Words {
  const { kind } = property;
  if (is === 'not judged') {
    return { sign: 'unknown', tint: 'dim', text: 'not judged: it depends on complete behaviors' };
  }
  if (is === 'no step') {
    return {
      sign: 'bounded',
      tint: 'dim',
      text: 'not judged: no step has changed the state yet',
    };
  }
  if (showsWitness(kind)) {
    return is
      ? { sign: 'good', tint: 'good', text: 'true here: a witness' }
      : { sign: 'bounded', tint: 'dim', text: 'not true here' };
  }
  const where = hasTrait(property, 'readsStep') ? 'of the last step' : 'here';
  if (hasTrait(property, 'readsDeadlocks')) {
    return is
      ? { sign: 'good', tint: 'good', text: 'true here: no deadlock' }
      : { sign: 'bad', tint: 'bad', text: 'violated: deadlock here' };
  }
  return is
    ? { sign: 'good', tint: 'good', text: `true ${where}` }
    : { sign: 'bad', tint: 'bad', text: `violated: not true ${where}` };
}
