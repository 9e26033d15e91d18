import type { AboutTrace } from '../../../traces/files/trace-file.ts';
import { linkTextTo } from '../../../traces/files/trace-link.ts';
import {
  endOf,
  stepsOf,
  type StateLooks,
  type Step,
  type TakenStep,
} from '../../../traces/simulation/step.ts';
import type { Action } from '../../../engine/system/action.ts';
import { machineEventText } from '../../../check/machine/finding-context.ts';
import type { StateRecord } from '../../../engine/system/state-record.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { explainTrace } from '../../../traces/simulation/explain-trace.ts';
import { reasonsOf } from '../../reasons.ts';
import { historyHtml } from './history-html.ts';
import { drawInFlight } from './network-drawing.ts';
import { inFlightPicture, type InFlightDetails } from './network-picture.ts';
import { stagedStepTo, unusedMessages, type UserWords } from './network-step.ts';
import { actionSentence, channelText, withCapital } from '../../step-words.ts';
import { drawingOf, huesOfNames } from './process-look.ts';
import type { DrawingArea } from './network-layout.ts';
import { playerHtml, type PlayedStep, type PlayerPage } from './player-page.ts';
import { compactDiagram, compactPicture } from '../spacetime/compact.ts';
import { clockTexts, cycleText, inputTexts, startTexts } from '../../step-text.ts';
import { briefSentence, effectTexts } from '../../step-description.ts';
import { marksWithRoom, timelineMarks } from '../marks.ts';
import { capitalized, onOneLine, shellWord, shortened } from '../../text-layout.ts';
import { outcomeText, readSentence } from '../../text/trace-text.ts';
import { mistakeText } from '../../mistake-text.ts';
import type { Mistake } from '../../../traces/simulation/mistake.ts';

/** The maximum length of a step's sentence. A longer sentence is cut off. */
const sentenceMax = 300;

/**
 * Writes a trace as one HTML file that plays it offline: the processes, the messages that matter, a
 * space-time diagram, and a sentence for each step.
 *
 * Cost: one expansion for each step.
 */
export function traceHtml(trace: Trace, { spec, property }: AboutTrace): string {
  const { model, start, cycle, recording } = trace;
  const steps = stepsOf(trace);
  const { protocol } = model;
  const explanation = explainTrace(trace, property);
  const reasons = reasonsOf(explanation);
  const { mistake, told } = explanation;
  const { violatedAt } = told ?? { violatedAt: steps.length };
  const outcome =
    property === undefined
      ? `A run of ${steps.length} steps`
      : outcomeText(property, violatedAt, cycle);
  const link = recording ? undefined : linkTextTo(trace, protocol.id);
  const where = spec === protocol.id ? '' : ` --spec ${shellWord(spec)}`;
  // A run of one process gets no pictures, because the list of steps already shows its changes of
  // state.
  const isMachine = protocol.machine !== undefined;
  const run = start.processes.length > 1 ? runOf(trace) : [];
  const drawn = {
    repeated: cycle === undefined ? [] : steps.slice(cycle.start).map(({ taken }) => taken.action),
    violated: property?.verdict === 'violated' ? [property.name] : [],
    keptAt: () => lateMessages(run.at(-1)),
  };
  return playerHtml({
    title: protocol.title,
    outcome: inShort(outcome.charAt(0).toUpperCase() + outcome.slice(1)),
    isBad: property?.verdict === 'violated',
    about: aboutText(trace, [
      mistake ? capitalized(mistakeText(mistake, model, { isPictured: true })) : '',
      ...reasons.observedIn(0),
      readSentence(trace, property, explanation),
    ]),
    calls: historyHtml(explanation.calls ?? []),
    start: sentence(
      `Initially ${startTexts(stateInPicture(run[0]) ?? start).join('; ') || 'all processes start'}`,
    ),
    films: run.length === 0 ? [] : rooms.trace.map((room) => picturesOf(run, room, drawn)),
    diagram: run.length > steps.length ? diagramOf(trace, mistake) : undefined,
    marks: marksOf(run, drawn),
    lanes: [],
    steps: steps.map((step, index): PlayedStep => {
      const begins = cycle?.start === index ? [cycleText(cycle, steps.length)] : [];
      return {
        says: isMachine
          ? inShort(machineEventText(step.taken.action))
          : sentence(actionSentence(step.taken), step.taken.action),
        caption: isMachine ? inShort(machineEventText(step.taken.action)) : captionOf(step),
        details: [...effectTexts(step, { reasons }), ...begins].map(inShort),
      };
    }),
    // The trace of a single machine has no replay command if the machine's file is unknown.
    repeat:
      link === undefined || (isMachine && where === '')
        ? recording?.repeat
        : `npx faultline replay ${shellWord(link)}${where}`,
  });
}

function aboutText(trace: Trace, reasons: readonly string[]): string {
  const { protocol, mutation, size } = trace.model;
  const changed = mutation === undefined ? undefined : protocol.mutations[mutation]?.says;
  const choices = [
    ...(size === undefined ? [] : [`Size ${size}.`]),
    ...(mutation === undefined ? [] : [`With a bug, ${mutation}: ${changed ?? ''}.`]),
    ...[...inputTexts(trace), ...clockTexts(trace), ...reasons]
      .filter(Boolean)
      .map((text) => `${inShort(text)}.`),
  ];
  return [choices.join(' '), ...(trace.recording?.notes ?? [])].join('\n\n').trim();
}

/** A state with the names that the picture gives to the processes and their states. */
function stateInPicture(step: Step | undefined): StateRecord | undefined {
  if (step === undefined) return undefined;
  const { things } = drawingOf(step, step.looks);
  const processes = step.state.processes.map((process) => {
    const { name = process.id, state = '' } = things.find(({ id }) => id === process.id) ?? {};
    return { ...process, id: name, state };
  });
  return { ...step.state, processes };
}

/**
 * The maximum number of steps for a page with a space-time diagram. A longer diagram would leave
 * too few of the page's bytes for the other pictures.
 */
const diagramStepsMax = 40;

function diagramOf(trace: Trace, mistake: Mistake | undefined): PlayerPage['diagram'] {
  if (trace.steps.length === 0 || trace.steps.length > diagramStepsMax) return undefined;
  const { looks } = endOf(trace);
  const shown = trace.start.processes.map(({ id }) => id);
  const diagram = compactDiagram(trace, { width: 380, shown, runs: [], mistake });
  return {
    picture: compactPicture(diagram, { top: 0, bottom: Infinity, looksAt: (step) => step.looks }),
    lanes: [...diagram.lanes].map(([id, x]) => ({ name: looks.processes[id]?.name ?? id, x })),
  };
}

/** If more messages than this are undelivered at the end, the pictures leave them out. */
const lateMessagesMax = 4;

/**
 * The messages that are still in flight at the end, if they are few. Their delay is often the cause
 * of a violation.
 */
function lateMessages(last: Step | undefined): readonly string[] {
  if (last === undefined || last.model.network.delivery === 'keeps') return [];
  const { messages } = last.state;
  return messages.length > lateMessagesMax ? [] : messages.map(channelText);
}

function inShort(text: string): string {
  return shortened(onOneLine(text), sentenceMax, '…');
}

function sentence(text: string, action?: Action): string {
  return withCapital(inShort(text), action);
}

/** The caption of a step: its action without the fields of the message, and its effects. */
function captionOf(step: TakenStep): string {
  return inShort(briefSentence(step, step.before.looks, step.looks));
}

/** What the pictures of a run leave out and point out. */
interface Drawn extends Pick<InFlightDetails, 'looksAt' | 'violated'> {
  /** The actions that repeat forever after the last step. */
  readonly repeated?: readonly Action[];
  /** Messages to show although no step uses them, such as `vote* server2 → *`. */
  readonly keptAt?: (step: Step) => readonly string[];
  /** The requests and replies of users, by the number of the step after which they are shown. */
  readonly users?: ReadonlyMap<number, UserWords>;
}

/**
 * The pictures of a run, starting with the initial state. Each step shows its message in transit,
 * and then the resulting state.
 */
function picturesOf(run: readonly Step[], room: DrawingArea, options: Drawn) {
  const { repeated = [], keptAt, users, looksAt } = options;
  const first = run[0]?.depth ?? 0;
  const actions = run.slice(1).flatMap(({ taken }) => taken?.action ?? []);
  const omittedAt = (step: Step) => {
    const rest = [...actions.slice(step.depth - first), ...repeated];
    return unusedMessages(step.state.messages, rest, keptAt?.(step));
  };
  return run.map((step, index) => {
    const violated = step === run.at(-1) ? options.violated : undefined;
    const details = { room, run, looksAt, omittedAt, violated, words: users?.get(index) };
    const hasCause = index > 0 && stagedStepTo(step)?.beats[0] === 'cause';
    const beats =
      index === 0 ? [undefined] : [...(hasCause ? (['cause'] as const) : []), 'sending' as const];
    return beats.map((beat) => {
      const picture = inFlightPicture(step, { ...details, beat, logs: 'grid' });
      return drawInFlight(picture, step.model.protocol.title);
    });
  });
}

/** The areas for which a page has pictures: that of a laptop, and that of a phone. */
const rooms = {
  story: [
    { width: 1216, height: 460, isTouched: false },
    { width: 358, height: 330, isTouched: false },
  ],
  trace: [
    { width: 768, height: 440, isTouched: false },
    { width: 358, height: 330, isTouched: false },
  ],
} as const;

/** The timeline marks of a run, with step numbers relative to the start of that run. */
function marksOf(run: readonly Step[], { looksAt, violated = [] }: Drawn) {
  const violatedAt = (step: Step) => (step === run.at(-1) ? violated : []);
  const marks = timelineMarks(run, { violatedAt, ...(looksAt && { looksAt }) });
  return marks.map((mark) => ({ ...mark, step: mark.step - (run[0]?.depth ?? 0) }));
}

/** A story of a lesson. */
export interface StoryToTell {
  readonly title: string;
  /** The first sentence. */
  readonly says: string;
  /** The sentences after the first, each with the number of steps that it covers. */
  readonly parts: readonly (UserWords & { readonly says: string; readonly steps: number })[];
  /** The lesson to draw from the story, shown at its end. */
  readonly because: string;
  /** The state in which it begins, and its steps. */
  readonly path: readonly Step[];
  readonly looksAt: (step: Step) => StateLooks;
  /** Messages to show although the story doesn't use them, such as `vote* server2 → *`. */
  readonly keptAt: (step: Step) => readonly string[];
  readonly course: NonNullable<PlayerPage['course']>;
}

/** Writes a story as one HTML file that tells it offline, one sentence at a time. */
export function storyHtml(story: StoryToTell): string {
  const { title, path, keptAt, parts, says, because, looksAt, course } = story;
  let end = 0;
  const ends = parts.map((part) => (end += part.steps));
  const users = new Map(parts.map((part, index) => [ends[index] ?? 0, part]));
  const films = rooms.story.map((room) => {
    const drawn = picturesOf(path, room, { keptAt, users, looksAt });
    return [0, ...ends].map((last, index) =>
      drawn.slice((ends[index - 2] ?? index - 1) + 1, last + 1).flat(),
    );
  });
  const harmsAt = (index = 0) => {
    const step = path[index];
    return step ? drawingOf(step, looksAt(step)).things.filter(({ harm }) => harm).length : 0;
  };
  // The timeline of a story counts sentences, so each mark moves to the sentence that covers its
  // step.
  const marks = marksOf(path, { looksAt }).map((mark) => {
    return { ...mark, step: ends.findIndex((last) => last >= mark.step) + 1 };
  });
  return playerHtml({
    title,
    about: '',
    outcome: because,
    isBad: false,
    start: says,
    films,
    marks: marksWithRoom(marks, () => 1),
    hues: new Map(path.flatMap((step) => [...huesOfNames(step, looksAt(step))])),
    lanes: [],
    steps: parts.map((part, index) => {
      const isHarm = harmsAt(ends[index]) > harmsAt(ends[index - 1]);
      return { says: part.says, details: [], isHarm };
    }),
    repeat: undefined,
    course,
  });
}

/**
 * The steps of a trace, with the initial state first. The list ends early if a chart throws an
 * error while the trace is replayed.
 */
function runOf(trace: Trace): readonly Step[] {
  const { path } = endOf(trace);
  if (trace.recording !== undefined) return path;
  const last = path.find(({ enabled }) => enabled.length === 0);
  return last?.path ?? path;
}
