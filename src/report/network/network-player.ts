import type { AboutTrace } from '../../traces/files/trace-file.ts';
import { linkTextTo } from '../../traces/files/trace-link.ts';
import { endOf, stepsOf, type Step, type TakenStep } from '../../traces/simulation/step.ts';
import type { Action } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import { machineEventText } from '../../machine/finding-context.ts';
import type { Change, Trace } from '../../engine/verdict/trace.ts';
import { drawInFlight } from './network-drawing.ts';
import { inFlightPicture, type InFlightDetails } from './network-picture.ts';
import {
  stagedStep,
  travelerOf,
  unusedMessages,
  violatorsIn,
  withUserWords,
  type UserWords,
} from './network-step.ts';
import type { DrawingArea } from './network-layout.ts';
import { playerHtml, type PlayedStep, type PlayerPage } from './player-page.ts';
import { cycleText, effectTexts, startTexts } from '../step-text.ts';
import { actionSentence, briefActionSentence } from '../step-words.ts';
import type { SvgElement } from '../svg.ts';
import { glyphsFor, onOneLine, shellWord, shortened } from '../text-layout.ts';
import { outcomeText } from '../text/trace-text.ts';

/** A longer sentence is cut off. */
const sentenceMax = 300;

/**
 * Writes a trace as one HTML file that plays it offline: the processes, the messages that matter, and a sentence for each
 * step.
 *
 * Cost: one expansion for each step.
 */
export function traceHtml(trace: Trace, { spec, property }: AboutTrace): string {
  const { model, start, cycle } = trace;
  const steps = stepsOf(trace);
  const { protocol, mutation, size } = model;
  const outcome =
    property === undefined
      ? `A run of ${steps.length} steps`
      : outcomeText(property, steps.length, cycle);
  const changed = mutation === undefined ? undefined : protocol.mutations[mutation]?.says;
  const choices = [
    ...(size === undefined ? [] : [`Size ${size}.`]),
    ...(mutation === undefined ? [] : [`With a bug, ${mutation}: ${changed ?? ''}.`]),
  ];
  const link = linkTextTo(trace, protocol.id);
  const where = spec === protocol.id ? '' : ` --spec ${shellWord(spec)}`;
  // A single process changes only its state, which the list tells.
  const isMachine = protocol.machine !== undefined;
  const drawn =
    start.processes.length > 1
      ? picturesOf(runOf(trace), {
          repeated:
            cycle === undefined ? [] : steps.slice(cycle.start).map(({ taken }) => taken.action),
          violated: property === undefined ? [] : [property.name],
        })
      : undefined;
  return playerHtml({
    title: protocol.title,
    outcome: sentence(outcome),
    isBad: property?.verdict === 'violated',
    about: choices.join(' '),
    start: sentence(`Initially ${startTexts(start).join('; ')}`),
    picture: drawn?.start,
    lanes: [],
    steps: steps.map((step, index): PlayedStep => {
      const begins = cycle?.start === index ? [cycleText(cycle, steps.length)] : [];
      return {
        says: isMachine
          ? inShort(machineEventText(step.taken.action))
          : sentence(actionSentence(step.taken)),
        caption: isMachine ? inShort(machineEventText(step.taken.action)) : captionOf(step),
        details: [...effectTexts(step.taken, glyphsFor(true)), ...begins].map(inShort),
        moments: drawn?.steps[index] ?? [],
      };
    }),
    // No command finds a machine without its file.
    repeat:
      isMachine && where === ''
        ? undefined
        : link && `npx faultline replay ${shellWord(link)}${where}`,
  });
}

function inShort(text: string): string {
  return shortened(onOneLine(text), sentenceMax, '…');
}

function sentence(text: string): string {
  const line = inShort(text);
  return line.charAt(0).toUpperCase() + line.slice(1);
}

/** A step without the fields of its message, and the states that it changes. */
function captionOf({ taken }: TakenStep): string {
  const { action, changes } = taken;
  const isState = (change: Change) => change.kind === 'process' && change.field === 'state';
  const states = effectTexts({ action, changes: changes.filter(isState) }, glyphsFor(true));
  return sentence([briefActionSentence(taken), ...states].join('; '));
}

/** What the pictures of a run leave out and point out. */
interface Drawn {
  /** The actions that repeat forever after the last step. */
  readonly repeated?: readonly Action[];
  /** Messages to show although no step uses them, such as `vote* server2 → *`. */
  readonly kept?: readonly string[];
  /** The properties whose violation the last picture points out. */
  readonly violated?: readonly string[];
  /** The requests and replies of users, by the number of the step after which they are shown. */
  readonly users?: ReadonlyMap<number, UserWords>;
  readonly room?: DrawingArea;
}

/** The area of the picture of a story. It is so narrow that a phone can show it. */
export const storyRoom: DrawingArea = { width: 440, height: 330, isTouched: false };

/** The picture of the first state of a path, and those of each step: its cause on the way, and the state after it. */
function picturesOf([start, ...rest]: readonly Step[], options: Drawn) {
  if (start === undefined) return undefined;
  const { repeated = [], kept = [], violated = [], users, room } = options;
  const actions = rest.flatMap(({ taken }) => taken?.action ?? []);
  const omittedAt = ({ state, depth }: Step) =>
    unusedMessages(state.messages, [...actions.slice(depth - start.depth), ...repeated], kept);
  const placed = (record: StateRecord, details: InFlightDetails) =>
    inFlightPicture(record, { ...details, room, isBrief: true });
  const drawn = (record: StateRecord, details: InFlightDetails, words?: UserWords) => {
    const picture = withUserWords(placed(record, details), words);
    return drawInFlight(picture, start.model.protocol.title, details.partition);
  };
  const { looks, partition } = start;
  return {
    start: drawn(start.state, { looks, partition, omitted: omittedAt(start) }),
    steps: rest.map((step): readonly (readonly SvgElement[])[] => {
      const { before = start, state, taken } = step;
      const staged = taken && stagedStep(taken.action, before.state, state);
      const omitted = omittedAt(step);
      const earlier = { looks: before.looks, partition: before.partition };
      const traveler =
        staged &&
        travelerOf(
          staged,
          placed(before.state, { ...earlier, omitted: omittedAt(before) }),
          taken?.says,
        );
      const end = drawn(
        state,
        {
          looks: step.looks,
          partition: step.partition,
          omitted,
          changed: staged?.changed,
          sent: staged?.sent,
          isCopied: taken?.action.kind === 'duplicate',
          marked: step === rest.at(-1) ? violatorsIn(step, violated) : undefined,
        },
        users?.get(step.depth - start.depth),
      );
      if (traveler === undefined) return [end.content];
      const cause = { ...earlier, omitted, sent: staged?.sent, isBeforeSending: true, traveler };
      const onItsWay = { ...state, processes: before.state.processes };
      return [drawn(onItsWay, cause).content, end.content];
    }),
  };
}

/** A story of a lesson. */
export interface StoryToTell {
  readonly title: string;
  readonly about: string;
  /** The first sentence. */
  readonly says: string;
  /** The other sentences, each with its number of steps. */
  readonly parts: readonly (UserWords & { readonly says: string; readonly steps: number })[];
  /** What is learned from it. */
  readonly because: string;
  /** The state in which it begins, and its steps. */
  readonly path: readonly Step[];
  /** Messages to show although the story doesn't use them, such as `vote* server2 → *`. */
  readonly kept: readonly string[];
  readonly next: NonNullable<PlayerPage['next']>;
}

/** Writes a story as one HTML file that tells it offline, one sentence at a time. */
export function storyHtml({ path, kept, parts, says, because, ...story }: StoryToTell): string {
  let end = 0;
  const users = new Map(parts.map((part) => [(end += part.steps), part]));
  const drawn = picturesOf(path, { kept, users, room: storyRoom });
  let taken = 0;
  return playerHtml({
    ...story,
    outcome: because,
    isBad: false,
    start: says,
    picture: drawn?.start,
    lanes: [],
    steps: parts.map((part): PlayedStep => {
      const moments = drawn?.steps.slice(taken, taken + part.steps).flat() ?? [];
      taken += part.steps;
      return { says: part.says, details: [], moments };
    }),
    repeat: undefined,
  });
}

/** The steps of a trace, with the initial state first. If a chart throws an error next to it, the rest is missing. */
function runOf(trace: Trace): readonly Step[] {
  const { path } = endOf(trace);
  const last = path.find(({ enabled }) => enabled.length === 0);
  return last?.path ?? path;
}
