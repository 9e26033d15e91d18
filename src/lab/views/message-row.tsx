import { useState } from 'preact/hooks';
import type { InFlightPicture } from '../../report/pictures/network/network-picture.ts';
import { eventText } from '../../engine/system/action.ts';
import { drawnMessage } from '../../report/pictures/network/process-look.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { hasLetterShortcuts } from '../commands/keyboard.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { holdBack, isHeld, releaseMessage } from '../commands/pass-time.ts';
import { playing } from '../commands/player.ts';
import { goTo, makeMove, takeAction } from '../commands/steps.ts';
import { stepEffectText, failuresNotAllowed, type EnvelopeInFlight } from '../session/messages.ts';
import type { MainMove } from '../session/main-moves.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { ticksText } from '../../report/step-words.ts';

interface MessageCardProps {
  readonly shown: OpenProtocol;
  readonly flying: EnvelopeInFlight;
  /** Called after the reader has delayed or released the message. */
  readonly onDelay?: () => void;
}

/** A message in flight, with its actions and a preview of their effects. */
export function MessageCard({ shown, flying, onDelay }: MessageCardProps) {
  const { message, sentIn, ticks, actions, blocked } = flying;
  const [looked, look] = useState('');
  const foretold = actions.find(({ word }) => word === looked) ?? actions[0];
  const { label } = drawnMessage(selectedNode(shown.session), message);
  const code = eventText({ ...message });
  return (
    <div
      onKeyDown={(event) => {
        if (!hasLetterShortcuts.value || event.ctrlKey || event.metaKey || event.altKey) return;
        const meant = moveForKey(shown, flying, event.key.toLowerCase());
        if (meant === undefined) return;
        event.preventDefault();
        event.stopPropagation();
        makeMove(meant);
      }}
    >
      {label !== code && <strong>{label}</strong>}
      <p class="quiet">
        <code>{code}</code>{' '}
        <span class="route">{inWordsOfLesson(`${message.from} → ${message.to}`)}</span>
        {ticks !== undefined &&
          `, due in ${ticksText(ticks, selectedNode(shown.session).model)}`},{' '}
        <button type="button" class="watch" onClick={() => goTo({ step: sentIn })}>
          {sentIn === 0 ? 'in flight from the start' : `sent in step ${sentIn}`}
        </button>
      </p>
      <p class="buttons">
        {actions.map(({ word, step, choice }) => (
          <button
            type="button"
            class="small"
            key={word}
            aria-label={`${word}: ${step.label}`}
            onPointerEnter={() => look(word)}
            onFocus={() => look(word)}
            onClick={() => takeAction(choice)}
          >
            {word}
          </button>
        ))}
        {otherFailures(shown, flying).map(({ word, budget, move }) => (
          <button
            type="button"
            class="small"
            key={word}
            data-allows={budget}
            aria-disabled={move.kind === 'disabled'}
            title={move.title}
            onClick={() => makeMove(move)}
          >
            {word}
          </button>
        ))}
        {canDelay(shown) && (
          <button
            type="button"
            class="small"
            aria-pressed={isHeld(message)}
            onClick={() => {
              if (isHeld(message)) releaseMessage(message);
              else holdBack(message);
              onDelay?.();
            }}
          >
            Delay
          </button>
        )}
      </p>
      {blocked !== undefined && (
        <p class="quiet">It cannot be delivered now: {inWordsOfLesson(blocked)}.</p>
      )}
      {isHeld(message) && <p class="quiet">Delayed: it stays on its way until you deliver it.</p>}
      {foretold !== undefined && (
        <p class="quiet foretold">
          {foretold.word}: {inWordsOfLesson(stepEffectText(foretold.step))}
        </p>
      )}
    </div>
  );
}

/** What a letter does to the message that has the focus: the same as its button. */
export function moveForKey(
  shown: OpenProtocol,
  flying: EnvelopeInFlight,
  letter: string,
): MainMove | undefined {
  const action = flying.actions.find(({ key }) => key === letter);
  if (action !== undefined) return { kind: 'step', title: action.word, choice: action.choice };
  return otherFailures(shown, flying).find(({ key }) => key === letter)?.move;
}

/** The failures of a message that aren't enabled. A lesson decides which ones its tasks allow. */
function otherFailures({ model }: OpenProtocol, flying: EnvelopeInFlight) {
  return lessonPlace.value === undefined ? failuresNotAllowed(model, flying) : [];
}

/** A delay matters while time passes. In a network that keeps messages, it also stands for loss. */
function canDelay({ model }: OpenProtocol): boolean {
  const isKept = model.network.delivery === 'keeps' && lessonPlace.value === undefined;
  return isKept || playing.value === 'time';
}

interface EnvelopeActionsProps {
  readonly shown: OpenProtocol;
  readonly picture: InFlightPicture;
  readonly flying: readonly EnvelopeInFlight[];
  /** The index of the message among all in flight. */
  readonly index: number;
  /** Whether it was chosen by touch. The actions are then below the picture. */
  readonly isTouched: boolean;
  /** Closes the message's actions. */
  readonly close: () => void;
}

/** The actions on a message, next to its envelope. */
export function EnvelopeActions({
  shown,
  picture,
  flying,
  index,
  isTouched,
  close,
}: EnvelopeActionsProps) {
  const one = flying[index];
  const box = picture.channels
    .flatMap(({ envelopes }) => envelopes)
    .find(({ messages }) => messages[0] === index);
  if (one === undefined || box === undefined) return null;
  return (
    <div
      class="envelope-actions"
      style={isTouched ? { position: 'static', maxWidth: 'none' } : placeBeside(box, picture)}
    >
      <MessageCard shown={shown} flying={one} onDelay={close} />
    </div>
  );
}

/** The minimum width of a picture that shows a message's actions next to its envelope. */
const besideFrom = 420;

/**
 * Positions the actions of a message on the side towards the middle of the picture, where there is
 * room.
 */
export function placeBeside(
  { x, y, width, height }: { x: number; y: number; width: number; height: number },
  picture: InFlightPicture,
): Readonly<Record<string, string>> {
  const across = (part: number) => `${(100 * part) / picture.width}%`;
  const down = (part: number) => `${(100 * part) / picture.height}%`;
  const isLeft = x + width / 2 < picture.width / 2;
  const beside = isLeft ? { left: across(x) } : { right: across(picture.width - x - width) };
  return {
    ...(picture.width < besideFrom ? { insetInline: '0', maxWidth: 'none' } : beside),
    ...(y + height / 2 < picture.height / 2
      ? { top: down(y + height - 1) }
      : { bottom: down(picture.height - y - 1) }),
  };
}
