import { stateText } from '../engine/statechart/chart.ts';
import { withTimeTexts, exactDurationText } from '../protocol/clock-time.ts';
import { answerText } from '../engine/statechart/answer.ts';
import {
  driftText,
  eventText,
  fullLabelOf,
  stimulusText,
  tickText,
  heardText,
  partitionText,
  type Action,
  type ActionKind,
  type CutStep,
  type EventData,
} from '../engine/system/action.ts';
import type { Partition } from '../protocol/faults.ts';
import type { Choice } from '../traces/simulation/stepper.ts';
import type { StateLooks, TakenStep } from '../traces/simulation/step.ts';
import { onOneLine, counted, type Glyphs, type Tint } from './text-layout.ts';
import type { Envelope } from '../protocol/role.ts';
import { hasFineTicks } from '../engine/system/time/tick-length.ts';
import type { Model } from '../protocol/model.ts';

/** How one kind of action is shown. */
interface ActionStyle<Kind extends ActionKind> {
  /** The symbol on the timeline of the lab. */
  readonly symbol: string;
  /** The heading of such actions in lists of what can happen next. */
  readonly heading: string;
  /** The symbol and the color in a text chart. */
  readonly glyph: keyof Glyphs;
  readonly tint: Tint | undefined;
  /** The symbol in a space-time diagram. */
  readonly mark: Mark;
  /** The label of a fault or a repair in a narrow diagram, whose lanes and arrows show the rest. */
  readonly word?: string;
  /** The arrow of an action on a message. It is `open` if the message is still on its way. */
  readonly arrow?: MessageStroke;
  /**
   * The action as a sentence, without a capital and a period. `code` marks the name of an event or
   * a timer.
   */
  sentence(action: Action & { readonly kind: Kind }, code: (identifier: string) => string): string;
  /** Like `sentence`, but without the names of processes, which lanes and arrows show. */
  brief(action: Action & { readonly kind: Kind }): string;
}

/** The symbol of a step in a space-time diagram. */
export type Mark =
  | 'received'
  | 'timer'
  | 'timerSet'
  | 'timerStopped'
  | 'local'
  | 'crash'
  | 'restart'
  | 'pause'
  | 'resume'
  | 'lost'
  | 'forked'
  | 'overtakes'
  | 'everywhere';

/** The line style and the end of a message's arrow, independent of the output format. */
export interface MessageStroke {
  readonly line: 'solid' | 'dashed';
  readonly end: 'head' | 'cross' | 'open';
}

/**
 * How each kind of action is shown: in text, pictures, the lab, on slides and in Mermaid. A new
 * kind needs an entry here. Lists have them in this order: repairs after normal actions, and
 * failures last.
 */
export const actionStyles: { readonly [Kind in ActionKind]: ActionStyle<Kind> } = {
  stimulus: {
    symbol: '○',
    heading: 'Requests',
    glyph: 'event',
    tint: undefined,
    mark: 'local',
    sentence: ({ process, event }, code) => `${process}: event ${code(stimulusText(event))}`,
    brief: ({ event }) => stimulusText(event),
  },
  answer: {
    symbol: '◌',
    heading: 'Answers',
    glyph: 'event',
    tint: undefined,
    mark: 'local',
    sentence: (action, code) =>
      `${answerText({ ...action, actor: code(action.actor) })} at ${action.process}`,
    brief: (action) => answerText(action),
  },
  deliver: {
    symbol: '●',
    heading: 'Messages',
    glyph: 'event',
    tint: undefined,
    mark: 'received',
    arrow: { line: 'solid', end: 'head' },
    sentence: ({ process, from, message }, code) =>
      `${process} receives ${code(eventText(message))} from ${from}`,
    brief: ({ message }) => eventText(message),
  },
  timeout: {
    symbol: '◆',
    heading: 'Timers',
    glyph: 'event',
    tint: 'warn',
    mark: 'timer',
    sentence: ({ process, timer }, code) =>
      // A timer without a name is known by its delay.
      /^\d+$/.test(timer)
        ? `${process} times out after ${timer} ms`
        : `${process}'s timer ${code(timer)} fires`,
    brief: ({ timer }) => `timeout ${timer}`,
  },
  tick: {
    symbol: '◷',
    heading: 'Time',
    glyph: 'everywhere',
    tint: 'dim',
    mark: 'everywhere',
    sentence: (action) => {
      const { drift, ms } = action;
      const [passing, fast, slow] =
        ms === undefined
          ? ['one tick of time passes', 'moves by two', 'stands still']
          : [tickText(action), `gains ${ms} ms`, `loses ${ms} ms`];
      const clocks = Object.entries(drift ?? {}).map(
        ([process, ticks]) => `${process}'s clock ${ticks > 0 ? fast : slow}`,
      );
      return [passing, ...clocks].join(', ');
    },
    brief: (action) => `${tickText(action)}${action.drift ? `, clock ${driftText(action)}` : ''}`,
  },
  restart: {
    symbol: '▲',
    heading: 'Repairs',
    glyph: 'restart',
    tint: 'good',
    mark: 'restart',
    word: 'restarts',
    sentence: ({ process, amnesia }) =>
      `${process} restarts${amnesia ? ' without its durable data' : ''}`,
    brief: ({ amnesia }) => (amnesia ? 'restart without durable data' : 'restart'),
  },
  resume: {
    symbol: '▸',
    heading: 'Repairs',
    glyph: 'restart',
    tint: 'good',
    mark: 'resume',
    word: 'wakes',
    sentence: ({ process }) => `${process} wakes`,
    brief: ({ kind }) => kind,
  },
  heal: {
    symbol: '═',
    heading: 'Repairs',
    glyph: 'everywhere',
    tint: 'good',
    mark: 'everywhere',
    word: 'the network heals',
    sentence: () => 'the partition heals',
    brief: ({ kind }) => kind,
  },
  drop: {
    symbol: '⊘',
    heading: 'Failures',
    glyph: 'bad',
    tint: 'bad',
    mark: 'lost',
    word: 'lost',
    arrow: { line: 'solid', end: 'cross' },
    sentence: ({ process, from, message, inCrash }, code) => {
      const cause = inCrash === 'cutOff' ? 'the partition' : 'the crash';
      const loss = `${inCrash ? cause : 'the network'} loses ${code(eventText(message))} from ${from} to ${process}`;
      return inCrash === 'resent'
        ? `${loss}, and the client's library sends the request again`
        : loss;
    },
    brief: ({ message, inCrash }) =>
      `drop ${eventText(message)}${inCrash === 'resent' ? ', resend' : ''}`,
  },
  duplicate: {
    symbol: '⧉',
    heading: 'Failures',
    glyph: 'event',
    tint: 'warn',
    mark: 'forked',
    word: 'duplicated',
    arrow: { line: 'dashed', end: 'open' },
    sentence: ({ process, from, message }, code) =>
      `the network duplicates ${code(eventText(message))} from ${from} to ${process}`,
    brief: ({ message }) => `duplicate ${eventText(message)}`,
  },
  reorder: {
    symbol: '⇅',
    heading: 'Failures',
    glyph: 'event',
    tint: 'warn',
    mark: 'overtakes',
    word: 'overtakes',
    arrow: { line: 'solid', end: 'open' },
    sentence: ({ process, from, message }, code) =>
      `${code(eventText(message))} from ${from} to ${process} overtakes earlier messages`,
    brief: ({ message }) => `reorder ${eventText(message)}`,
  },
  crash: {
    symbol: '✕',
    heading: 'Failures',
    glyph: 'bad',
    tint: 'bad',
    mark: 'crash',
    word: 'crashes',
    sentence: ({ process, during }) =>
      during === undefined
        ? `${process} crashes`
        : `${process} crashes during this step: ${actionSentence(during)}`,
    brief: ({ during }) => (during === undefined ? 'crash' : cutText(during)),
  },
  pause: {
    symbol: '‖',
    heading: 'Failures',
    glyph: 'pause',
    tint: 'bad',
    mark: 'pause',
    word: 'freezes',
    sentence: ({ process }) => `${process} freezes`,
    brief: ({ kind }) => kind,
  },
  partition: {
    symbol: '╫',
    heading: 'Failures',
    glyph: 'everywhere',
    tint: 'bad',
    mark: 'everywhere',
    word: 'the network splits',
    sentence: partitionSentence,
    brief: (action) => `partition ${partitionText(action)}`,
  },
};

/** The sentence for a partition. If there are two sides, it names only the smaller one. */
function partitionSentence(partition: Partition): string {
  const [first = [], second = [], ...others] = partition.groups;
  if (partition.oneWay || others.length > 0) {
    return `the network partitions: ${partitionText(partition)}`;
  }
  return `cut off ${(first.length < second.length ? first : second).join(' and ')}`;
}

/** The parts of a taken or enabled step that its description depends on. */
export type WordedStep = Pick<Choice, 'action' | 'says' | 'command'>;

/** The action of a step. A message of a ready-made server is replaced by its command. */
function shownAction({ action, command }: WordedStep): Action {
  return command === undefined ? action : withOtherEvent(action, { type: command });
}

/**
 * Describes an action as a sentence without a period:
 * `participant1 receives prepare from coordinator`. The protocol may have its own sentence.
 */
export function actionSentence(step: WordedStep): string {
  const style: ActionStyle<ActionKind> = actionStyles[step.action.kind];
  return step.says ?? style.sentence(shownAction(step), (identifier) => identifier);
}

/**
 * Starts a sentence about a step with a capital, unless its first word may be an identifier, such
 * as `client1`.
 */
export function withCapital(sentence: string, action?: Action): string {
  const ids = Object.values(action ?? {}).filter((value) => typeof value === 'string');
  if (ids.some((id) => sentence.startsWith(`${id} `))) return sentence;
  return sentence.replace(
    /^(?:the|an?|one|all|no|time|nothing|cut) /,
    (word) => word.charAt(0).toUpperCase() + word.slice(1),
  );
}

/**
 * Describes an action without the fields of its message or event:
 * `client1 receives ack from resource1`.
 *
 * @param code - Marks the name of an event or a timer.
 */
export function briefActionSentence(
  { action, says, command }: WordedStep,
  code = (identifier: string) => identifier,
): string {
  const style: ActionStyle<ActionKind> = actionStyles[action.kind];
  const brief = withOtherEvent(action, { type: command ?? eventOf(action)?.type ?? '' });
  return says ?? style.sentence(brief, code);
}

/**
 * Like {@link briefActionSentence}, with the name of an event or a timer in backticks: "client1:
 * event `want`".
 */
export function codedActionSentence(step: WordedStep): string {
  return briefActionSentence(step, (identifier) => `\`${identifier}\``);
}

/**
 * Replaces the ids of processes in a sentence by their names in the picture, and applies the other
 * replacements (`words`) of the protocol's `looks`.
 */
export function withNames(sentence: string, looks: StateLooks): string {
  const { processes } = looks;
  return withWords(sentence, looks).replace(/[\p{L}\p{N}_]+/gu, (word) =>
    Object.hasOwn(processes, word) ? (processes[word]?.name ?? word) : word,
  );
}

/**
 * Applies the replacements (`words`) that the protocol's `looks` declare to a text. Only whole
 * words are replaced, so `v1` leaves `v10` alone.
 */
export function withWords(text: string, { processes }: StateLooks): string {
  let said = text;
  for (const [usual, own] of Object.values(processes).flatMap(({ words }) =>
    Object.entries(words ?? {}),
  )) {
    said = said.replaceAll(usual, (_, at: number, whole: string) =>
      /\w/.test(whole.charAt(at - 1) + whole.charAt(at + usual.length)) ? usual : own,
    );
  }
  return said;
}

/** A message with its sender and receiver: `prepare coordinator → participant1`. */
export function channelText(message: Envelope): string {
  return `${eventText({ ...message })} ${message.from} → ${message.to}`;
}

/** The message of an action, with its sender and receiver. */
export function envelopeOf({
  message,
  from,
  process,
}: Extract<Action, { from: string }>): Envelope {
  return { ...message, from, to: process };
}

/** The message or event of an action. */
export function eventOf(action: Action): EventData | undefined {
  if ('message' in action) return action.received ?? action.message;
  return action.kind === 'stimulus' ? action.event : undefined;
}

/** An action with another message or event. */
export function withOtherEvent(action: Action, event: EventData): Action {
  if ('message' in action) return { ...action, message: event, received: event };
  return action.kind === 'stimulus' ? { ...action, event } : action;
}

/**
 * The text of an action in a chart, without the names of the processes, which lanes and arrows
 * show. An action beside a lane has the sentence of the protocol, if there is one: "participant1
 * votes yes" is `votes yes` there.
 */
export function actionText(step: WordedStep): string {
  const { action, says } = step;
  const style: ActionStyle<ActionKind> = actionStyles[action.kind];
  if ('from' in action || says === undefined) return onOneLine(style.brief(shownAction(step)));
  const subject = 'process' in action ? `${action.process} ` : '';
  return onOneLine(says.startsWith(subject) ? says.slice(subject.length) : says);
}

/**
 * The name of a step in a list in the terminal: the protocol's sentence for it, or else its label.
 * A step with a message gets both, because the label shows the fields.
 */
export function stepName(step: WordedStep & Pick<Choice, 'label'>, { arrow }: Glyphs): string {
  const { action, label, says, command } = step;
  const shown = command === undefined ? action : withOtherEvent(action, { type: `"${command}"` });
  const name =
    action.kind === 'stimulus' || shown !== action
      ? fullLabelOf(shown)
      : readableLabel({ action, label });
  const text = 'from' in action && says !== undefined ? `${name}: ${says}` : (says ?? name);
  return onOneLine(withTimeTexts(text)).replaceAll('→', arrow);
}

const plainArrow: MessageStroke = { line: 'solid', end: 'head' };

/** The arrow of a step on a message. */
export function strokeOf({ taken, isDelivery }: TakenStep): MessageStroke {
  const { arrow = plainArrow } = actionStyles[taken.action.kind];
  return isDelivery ? { ...arrow, end: 'head' } : arrow;
}

/** Describes the step during which a process crashed, and how much of it took effect. */
function cutText({ action, sent, writes, heard }: CutStep): string {
  const left = sent.length === 0 ? 'nothing sent' : `message ${sent.join(' and ')} sent`;
  const written = writes === 0 ? 'nothing written' : `${writes} written`;
  return `crash during ${actionText({ action })}: ${left}${heardText(heard)}, ${written}`;
}

/** The label of a step, with a stretch of time in larger units: `45 s pass`. */
export function readableLabel({
  action,
  label,
}: {
  readonly action: Action;
  readonly label: string;
}): string {
  return action.kind === 'tick' && action.drift === undefined ? tickText(action) : label;
}

/** From this many ticks on, a time is shown as a duration instead of a count of ticks. */
const countedTicksMax = 100;

/** A number of ticks as text: `3 ticks`, or `13.999 s` if the ticks are fine or many. */
export function ticksText(count: number, model: Model | undefined): string {
  return model === undefined || (count < countedTicksMax && !hasFineTicks(model))
    ? counted(count, 'tick')
    : exactDurationText(count * (model.time.tick ?? 1));
}

/**
 * What pictures and their captions call the state of a process.
 *
 * @param value - XState's state value.
 */
export function stateLabel(looks: StateLooks | undefined, id: string, value: unknown): string {
  if (value === null) return stateText(value);
  return looks?.processes[id]?.state ?? looks?.stateNames?.[id] ?? stateText(value);
}
