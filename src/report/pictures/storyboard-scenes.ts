import type { Trace } from '../../engine/verdict/trace.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import { onOneLine } from '../text-layout.ts';
import { valueText } from '../value-text.ts';
import type { TraceExplanation } from '../../traces/simulation/explain-trace.ts';
import { endOf, type Step } from '../../traces/simulation/step.ts';
import type { ToldRun } from '../../traces/simulation/told-run.ts';
import { partitionSides } from './network/crack.ts';
import { drawingOf, type DrawnThing } from './network/process-look.ts';
import { arrowGroups, fatedMessages, type ArrowGroup } from './storyboard-arrows.ts';
import { logNote } from './spacetime/illustration.ts';

/** What a slide shows, without positions. */
export interface Board {
  readonly title: string;
  /** The names of the rows. */
  readonly names: readonly string[];
  /** The names of the processes that take no part in the run. */
  readonly leftOut: readonly string[];
  readonly scenes: readonly BoardScene[];
  /** How to read the logs, if there are any. */
  readonly notes: readonly string[];
}

/** A column of a slide. */
export interface BoardScene {
  readonly says: string;
  /** The scene's step numbers, and whether these steps contain the mistake or repeat forever. */
  readonly heading: string;
  readonly kind: 'plain' | 'mistake' | 'harm';
  /** The card of each process, by row. */
  readonly cards: readonly Card[];
  readonly arrows: readonly ArrowGroup[];
  /** The rows below which a partition cuts the network. */
  readonly cuts: readonly number[];
}

/** A process after a scene. */
export interface Card {
  readonly kind: string;
  readonly words: readonly Word[];
  /**
   * Whether the scene has left the process unchanged. Never true in the last scene, which shows the
   * result.
   */
  readonly isOld?: boolean;
}

/** A piece of data. The entries of a log are boxes. */
export interface Word {
  readonly text: string;
  readonly kind: string;
  readonly bold?: boolean;
  readonly isBox?: boolean;
}

/**
 * Divides a textbook run, a famous run that the protocol declares, into its scenes.
 * `explanation.told` must be set.
 */
export function boardOf(trace: Trace, explanation: TraceExplanation): Board {
  const { title, violatedAt, scenes } = explanation.told as ToldRun;
  const { path } = endOf(trace);
  const cardsAt = (depth: number) =>
    new Map(
      drawingOf(path[depth]!).things.map((thing) => [
        thing.id,
        cardOf(thing, dataWithoutLook(path[depth]!, thing, explanation)),
      ]),
    );
  const [start, ...after] = [0, ...scenes.map(({ until }) => until)].map(cardsAt);
  const messages = fatedMessages(trace);
  const takesPart = ({ id }: DrawnThing) =>
    after.some((cards) => !isSameData(cards.get(id), start!.get(id))) ||
    trace.steps.some(({ action }) => 'process' in action && action.process === id) ||
    messages.some(({ message }) => message.from === id || message.to === id);
  const { things } = drawingOf(endOf(trace));
  const shown = things.filter(takesPart);
  const ids = shown.map(({ id }) => id);
  const mistake = explanation.mistake?.step ?? -1;
  // If the run only goes wrong through a fault outside the protocol's assumptions, blame the fault
  // and not a process.
  const blame = explanation.mistake?.kind === 'excluded' ? 'the cause' : 'mistake';
  return {
    title: onOneLine(title),
    names: shown.map(({ name }) => name),
    notes: [logNote(endOf(trace), 'in parentheses')].filter(Boolean),
    leftOut: things.filter((one) => one.role && !shown.includes(one)).map(({ name }) => name),
    scenes: scenes.map(({ says, from, until }, index) => {
      const isMistaken = from <= mistake && mistake <= until;
      const steps = from === until ? `Step ${from}` : `Steps ${from}–${until}`;
      const isEarly = from <= violatedAt && violatedAt <= until && index < scenes.length - 1;
      const notes = [
        isMistaken ? blame : isEarly && 'violated',
        from > (trace.cycle?.start ?? Infinity) && 'forever',
      ];
      const isLast = index === scenes.length - 1;
      const isInScene = ({ step }: { readonly step: number }) => from <= step && step <= until;
      return {
        says: onOneLine(says),
        heading: [steps, ...notes].filter(Boolean).join(', '),
        kind:
          isLast || (until >= violatedAt && !isMistaken)
            ? 'harm'
            : isMistaken
              ? 'mistake'
              : 'plain',
        cards: ids.map((id) => {
          const card = after[index]!.get(id) ?? { kind: '', words: [] };
          const isSame = isSameData(card, (after[index - 1] ?? start!).get(id));
          return { ...card, isOld: !isLast && isSame };
        }),
        arrows: arrowGroups(messages.filter(isInScene), ids),
        cuts: cutsOf(path[until]!, ids),
      };
    }),
  };
}

function cardOf(thing: DrawnThing, plainData: readonly string[]): Card {
  const { state, isUp, isFrozen, isFilled, hue, badge, bar, cells, values } = thing;
  const plain = (text: string): Word => ({ text, kind: '' });
  const words = [
    { text: isUp ? state : 'crashed', kind: isUp ? '' : 'bad', bold: true },
    { text: isFrozen ? 'frozen' : '', kind: 'ice', bold: true },
    plain(badge?.text ?? ''),
    ...cells.flatMap(cellWords),
    ...values.map(({ text, note, isLost }) => ({
      text: note === '' ? text : `${text} (${note})`,
      kind: isLost ? 'struck' : '',
    })),
    { text: bar?.left === 0 ? `${bar.label} ran out` : '', kind: 'bad' },
    ...plainData.map(plain),
  ];
  const kind = !isUp ? 'down' : isFrozen ? 'frozen' : `hue-${hue}${isFilled ? ' filled' : ''}`;
  return { kind, words: words.filter(({ text }) => text !== '') };
}

function cellWords({ kind, label, items }: DrawnThing['cells'][number]): readonly Word[] {
  if (kind === 'votes') return [{ text: label, kind: '' }];
  return items.flatMap(({ text, note, hue, isSettled, replaces }) => [
    { text: replaces, kind: 'entry struck', bold: true, isBox: true },
    {
      text: note === '' ? text : `${text} (${note})`,
      kind: `entry hue-${hue}${isSettled ? ' settled' : ''}`,
      bold: true,
      isBox: true,
    },
  ]);
}

/**
 * The data to show for a process without declared `looks`: the fields that the property has read.
 */
function dataWithoutLook(
  { model, state }: Step,
  { id, role = '' }: DrawnThing,
  { reads = [] }: TraceExplanation,
) {
  if (model.protocol.looks[role] !== undefined) return [];
  const { context = {} } = state.processes.find((process) => process.id === id) ?? {};
  return Object.entries(context)
    .filter(([key]) =>
      reads.some(({ kind, of, name = key }) => kind === 'context' && of === id && name === key),
    )
    .map(([key, value]) => onOneLine(`${key} = ${valueText(value)}`));
}

function cutsOf({ partition }: Step, ids: readonly string[]): readonly number[] {
  const sides = ids.map((id) => partitionSides(partition, id).join());
  return sides.slice(1).flatMap((side, row) => (side === sides[row] ? [] : row));
}
