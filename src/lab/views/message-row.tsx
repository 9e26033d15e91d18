import { valueText } from '../../report/step-text.ts';
import { useState } from 'preact/hooks';
import type { Envelope } from '../../protocol/role.ts';
import type { InFlightPicture } from '../../report/network/network-picture.ts';
import { channelText } from '../../report/network/network-step.ts';
import { eventText } from '../../engine/system/action.ts';
import { hasLetterShortcuts } from '../commands/keyboard.ts';
import { heldAs, holdBack, type Held } from '../commands/pass-time.ts';
import { playing } from '../commands/player.ts';
import { allowAndTake, goTo, takeAction } from '../commands/steps.ts';
import {
  ageText,
  stepEffectText,
  failuresNotAllowed,
  isAbout,
  type EnvelopeInFlight,
  type MessageGroup,
  type MessageAction,
} from '../session/messages.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { inspectedMessage, inspectInList } from '../state/layout.ts';

/** A message in flight. */
export interface MessageRowProps {
  readonly group: MessageGroup;
  /** The number of the selected step. */
  readonly depth: number;
  /** The other messages in flight of the same type. */
  readonly others: readonly Envelope[];
}

/** A message in flight, with its actions and a preview of their effects. */
export function MessageRow({ group, depth, others }: MessageRowProps) {
  const { key, message, places, ticks, sentIn, actions: own, blocked } = group;
  const isOpen = inspectedMessage.value === key;
  const inspect = () => (inspectedMessage.value = isOpen ? '' : key);
  return (
    <li
      onKeyDown={(event) => {
        if (!hasLetterShortcuts.value || event.ctrlKey || event.metaKey || event.altKey) return;
        const pressed = event.key.toLowerCase();
        const meant = own.find((action) => action.key === pressed);
        if (meant !== undefined) takeAction(meant.choice);
        else if (pressed === 'i') inspect();
        else return;
        event.preventDefault();
      }}
    >
      <span class="envelope">
        <strong>{eventText({ ...message })}</strong>
        {places.length > 1 && <span class="count"> ×{places.length}</span>}{' '}
        <span class="route">
          {message.from} → {message.to}
          {ticks !== undefined && `, due in ${ticks} ticks`}
        </span>{' '}
        <span class="age">{sentIn[0] !== undefined && ageText(depth - sentIn[0])}</span>
      </span>
      <span class="buttons">
        {own.map((action) => (
          <DoingButton key={action.word} action={action} />
        ))}
        <button type="button" aria-expanded={isOpen} onClick={inspect}>
          More
          <span class="unseen">{` about ${channelText(message)}`}</span>
        </button>
      </span>
      {blocked !== undefined && <p class="quiet blocked">It cannot be delivered now: {blocked}.</p>}
      {isOpen && <MessageDetails {...{ group, others }} />}
    </li>
  );
}

/** A button with a preview of its effect. */
function DoingButton({ action: { word, step, choice } }: { readonly action: MessageAction }) {
  return (
    <span class="foretold">
      <button
        type="button"
        aria-label={`${word}: ${step.label}`}
        onClick={() => takeAction(choice)}
      >
        {word}
      </button>
      <span class="foretelling">{stepEffectText(step)}</span>
    </span>
  );
}

interface MessageDetailsProps {
  readonly group: MessageGroup;
  /** The other messages in flight of the same type. */
  readonly others: readonly Envelope[];
}

/** The fields of a message, compared with other messages of its type. */
function MessageDetails({ group: { message, sentIn, actions }, others }: MessageDetailsProps) {
  const fields = Object.keys(message).filter((field) => field !== 'type');
  return (
    <div class="box-details">
      <p class="buttons">
        Sent{' '}
        {sentIn.map((step, index) => (
          <button type="button" class="small" key={index} onClick={() => goTo({ step })}>
            {step === 0 ? 'in the initial state' : `in step ${step}`}
          </button>
        ))}
      </p>
      <div class="scroll" tabIndex={0} role="group" aria-label="Fields">
        <table class="compared">
          <caption>
            {others.length === 0 ? 'Fields' : 'Compared with other messages of its type'}
          </caption>
          <thead>
            <tr>
              <th scope="col">{message.type}</th>
              {fields.map((field) => (
                <th scope="col" key={field}>
                  {field}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {[message, ...others].map((one, row) => (
              <tr key={row}>
                <th scope="row">{row === 0 ? 'this one' : 'another'}</th>
                {fields.map((field) => (
                  <td key={field} class={isOther(message, one, field) ? 'only' : ''}>
                    {isOther(message, one, field) && '≠ '}
                    {valueText(fieldOf(one, field))}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <ul>
        {actions.map(({ word, step }) => (
          <li key={word}>
            <strong>{word}.</strong> {stepEffectText(step)}
          </li>
        ))}
      </ul>
    </div>
  );
}

function isOther(message: Envelope, other: Envelope, field: string): boolean {
  return JSON.stringify(fieldOf(message, field)) !== JSON.stringify(fieldOf(other, field));
}

function fieldOf(message: Envelope, field: string): unknown {
  return Reflect.get(message, field);
}

interface EnvelopeActionsProps {
  readonly shown: OpenProtocol;
  readonly picture: InFlightPicture;
  readonly flying: readonly EnvelopeInFlight[];
  /** The index of the message among all in flight. */
  readonly index: number;
  /** Whether it was chosen by touch. The actions are then below the picture. */
  readonly isTouched: boolean;
  /** Closes them. */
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
  const [looked, look] = useState('');
  const one = flying[index];
  const box = picture.channels
    .flatMap(({ envelopes }) => envelopes)
    .find(({ messages }) => messages[0] === index);
  if (one === undefined || box === undefined) return null;
  const { message, actions, age, blocked } = one;
  // A lesson decides which failures its tasks allow.
  const isFree = lessonPlace.value === undefined;
  const others = isFree ? failuresNotAllowed(shown.model, actions) : [];
  // Such a network never loses a message, but it may never deliver it.
  const canForget = shown.model.network.delivery === 'keeps';
  const holds: readonly (readonly [string, Held])[] = [
    ...(isFree && canForget ? [['Drop', 'dropped'] as const] : []),
    ...(playing.value === 'time' ? [['Delay', 'delayed'] as const] : []),
  ];
  const foretold = actions.find(({ word }) => word === looked) ?? actions[0];
  return (
    <div
      class="envelope-actions"
      style={isTouched ? { position: 'static', maxWidth: 'none' } : placeBeside(box, picture)}
    >
      <p>
        <strong>{channelText(message)}</strong> <span class="quiet">{ageText(age)}</span>
      </p>
      {blocked !== undefined && <p class="quiet">It cannot be delivered now: {blocked}.</p>}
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
        {others.map(({ word, kind, budget }) => (
          <button
            type="button"
            class="small"
            key={word}
            data-allows={budget}
            onClick={() => {
              allowAndTake(budget, (step) => step.action.kind === kind && isAbout(step, message));
            }}
          >
            {word}
          </button>
        ))}
        {holds.map(([word, how]) => (
          <button
            type="button"
            class="small"
            key={word}
            aria-pressed={heldAs(message) === how}
            onClick={() => {
              holdBack(message, how);
              close();
            }}
          >
            {word}
          </button>
        ))}
        <button type="button" class="small" onClick={() => inspectInList(one.key)}>
          Inspect
        </button>
      </p>
      {heldAs(message) === 'delayed' && (
        <p class="quiet">Delayed: it stays on its way until you deliver it.</p>
      )}
      {foretold !== undefined && (
        <p class="quiet">
          {foretold.word}. {stepEffectText(foretold.step)}
        </p>
      )}
    </div>
  );
}

/** Narrower pictures have no room next to an envelope. */
const besideFrom = 420;

/** Place the actions towards the middle, where there is room. */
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
