import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import { withMargin, apart, type Point } from '../../report/pictures/geometry.ts';
import type { DrawingArea } from '../../report/pictures/network/network-layout.ts';
import { crackElement, cracksOf } from '../../report/pictures/network/crack.ts';
import { drawInFlight } from '../../report/pictures/network/network-drawing.ts';
import { gridBesideFrom } from '../../report/pictures/network/network-frame.ts';
import {
  inFlightPicture,
  type InFlightDetails,
  type InFlightPicture,
} from '../../report/pictures/network/network-picture.ts';
import { channelText } from '../../report/step-words.ts';
import { pictureElement, type Theme } from '../../report/pictures/svg.ts';
import { partitionText } from '../../engine/system/action.ts';
import { hasLetterShortcuts } from '../commands/keyboard.ts';
import {
  isQuestionOpen,
  isToJudge,
  omittedInLesson,
  refutation,
  storyNow,
} from '../commands/lesson.ts';
import { held, isHeld, isTimeWaiting } from '../commands/pass-time.ts';
import { beat, beatMs, playing } from '../commands/player.ts';
import { makeMove, takeAction } from '../commands/steps.ts';
import type { MainMove } from '../session/main-moves.ts';
import type { EnvelopeInFlight } from '../session/messages.ts';
import { droppedInStory, panesOfLesson } from '../session/lessons.ts';
import { deliveredMessages, spentMessages, stillPicture } from '../session/stage.ts';
import { alarmsAt, lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isFigure, isGuided, isNarrow } from '../state/layout.ts';
import { EnvelopeActions, moveForKey } from './message-row.tsx';
import { pointIn, processAt, usePartitionDrag } from './partition-drag.ts';
import { ProcessCard } from './process-card.tsx';
import { FittedPicture, PictureView, SavePicture, svgMarkup } from './picture.tsx';
import { PassingLayer } from './stage-layers.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';

const fingers = matchMedia('(pointer: coarse)');

interface StageProps {
  readonly shown: OpenProtocol;
  /** The messages in flight, in the order of the state. Undefined for a reader who only watches. */
  readonly flying?: readonly EnvelopeInFlight[] | undefined;
}

/**
 * The processes and their messages. It plays each step: the cause travels, the state changes, new
 * messages leave.
 */
export function StageView({ shown, flying }: StageProps) {
  return (
    <FittedPicture>
      {(width, height) => {
        const room = { width, height, isTouched: flying !== undefined && fingers.matches };
        return flying ? <Drawing {...{ shown, flying, room }} /> : <Still {...{ shown, room }} />;
      }}
    </FittedPicture>
  );
}

function Still(props: DrawnProps) {
  const { picture, drawn } = useDrawing(props);
  return (
    <div class="stage-picture" {...playedIn(picture)}>
      <PictureView picture={drawn} />
    </div>
  );
}

/** The picture in its pane, with the violated properties. */
export function PaneStage({ shown, flying }: StageProps) {
  const draw = (theme: Theme) => {
    const node = selectedNode(shown.session);
    return stillPicture(node, { title: titleAt(shown), violated: alarmsAt(node), theme });
  };
  return (
    <div class="in-flight">
      <StageView shown={shown} flying={flying} />
      <ViolationText shown={shown} />
      {flying && <SavePicture name={`${shown.entry.name}-in-flight`} draw={draw} />}
    </div>
  );
}

/** The violated properties at the selected step, once the step has been played. */
export function ViolationText({ shown }: StageProps) {
  if (beat.value === 'cause' || isToJudge.value) return null;
  const { properties } = shown.model;
  const violated = alarmsAt(selectedNode(shown.session));
  if (violated.length === 0) return null;
  return (
    <p class="violation">
      ✗ Violated: {violated.map((name) => properties[name]?.says ?? name).join('; ')}
    </p>
  );
}

/** The SVG attributes that start the animations for the current phase of a step. */
function playedIn({ width, height }: InFlightPicture) {
  return {
    'data-beat': beat.value,
    style: { '--beat': `${beatMs()}ms`, aspectRatio: width / height },
  };
}

interface DrawnProps extends StageProps {
  readonly room: DrawingArea;
}

/** Draws the picture for the current phase of the step's animation. */
function useDrawing({ shown, flying, room }: DrawnProps) {
  const { model, session, entry } = shown;
  const node = selectedNode(session);
  const now = beat.value;
  const isHidden = isToJudge.value;
  const place = lessonPlace.value;
  const isRunning = playing.value === 'time';
  const isOperable = flying !== undefined;
  const logs = logsPlace(isOperable, room);
  const refuting = refutation.value;
  const isRefuted = now === undefined && node.depth === refuting?.steps.length;
  const ignored = isRefuted ? refuting.ignored : undefined;
  return useMemo(() => {
    const omittedAt = (step: Step) => {
      const own = omittedInLesson(step);
      if (!isOperable) return own ?? deliveredMessages(step);
      // A question shows all messages that its answers use.
      if (isQuestionOpen.value) return own;
      const spent = spentMessages(step, (message, isNew) => {
        return place !== undefined || (isNew && !isRunning) || isHeld(message);
      });
      return new Set([...(own ?? []), ...spent]);
    };
    const picture = inFlightPicture(node, {
      room,
      isRunning,
      isUnlabeled: isFigure && isRunning,
      logs,
      omittedAt,
      beat: now,
      looksAt: (step) => looksInLesson(place?.lesson, step, place?.stage),
      violated: isHidden ? [] : alarmsAt(node),
      words: now === undefined ? storyNow.value?.ended : undefined,
      dropped: place && now !== 'cause' ? droppedInStory(place, node) : undefined,
      showsReply: isOperable && !isFigure,
      ignored,
    });
    const drawn = pictureElement(drawInFlight(picture, titleAt(shown)), { id: 'lab-in-flight' });
    return { drawn, picture };
  }, [
    model,
    node,
    entry,
    room.width,
    room.height,
    room.isTouched,
    now,
    isHidden,
    isRunning,
    logs,
    ignored,
    place,
    isQuestionOpen.value,
    isGuided.value,
    held.value,
  ]);
}

/**
 * Where to draw the logs of the processes: in a grid if it fits, and in a lesson only if the lesson
 * asks for them. The front page's live cluster shows none.
 */
function logsPlace(isOperable: boolean, { width }: DrawingArea): InFlightDetails['logs'] {
  if (isFigure && isOperable) return 'elsewhere';
  const place = lessonPlace.value;
  const isWanted = (place && panesOfLesson(place))?.includes('scene') ?? true;
  return isWanted && width >= gridBesideFrom ? 'grid' : 'beside';
}

/** The protocol and the step, such as `Raft, step 3`. */
function titleAt({ session, entry }: OpenProtocol): string {
  const { depth } = selectedNode(session);
  return `${entry.title}, ${depth === 0 ? 'the initial state' : `step ${depth}`}`;
}

function Drawing(props: DrawnProps & { readonly flying: readonly EnvelopeInFlight[] }) {
  const { shown, flying, room } = props;
  const { drawn, picture } = useDrawing(props);
  const drag = usePartitionDrag(shown, picture);
  const isDragged = drag?.stroke !== undefined;
  const { holder, pointed, process, close, ...operating } = useEnvelopes(shown, flying, picture);
  const isChoosing = isDragged || pointed !== undefined || process !== undefined;
  useEffect(() => {
    if (!isChoosing) return undefined;
    isTimeWaiting.value = true;
    const leave = ({ target }: PointerEvent) => {
      if (target instanceof Node && holder.current?.contains(target) !== true) close();
    };
    document.addEventListener('pointerdown', leave);
    return () => {
      isTimeWaiting.value = false;
      document.removeEventListener('pointerdown', leave);
    };
  }, [isChoosing]);
  return (
    <>
      <div
        ref={holder}
        class={`picture${drag === undefined ? '' : ' partible'}${isDragged ? ' dragging' : ''}`}
        tabIndex={flying.length === 0 ? 0 : undefined}
        role="group"
        aria-label="Picture of the network. Arrow keys move between messages; Enter delivers, D drops, U duplicates"
        onPointerDown={drag?.begin}
        onTouchMove={drag?.touch}
        onPointerMove={drag?.move}
        onPointerUp={drag?.end}
        onPointerCancel={drag?.cancel}
        {...operating}
      >
        <div class="stage-picture" {...playedIn(picture)}>
          <PictureView picture={drawn} />
          <PassingLayer picture={picture} />
          {isDragged && <DrawnCut {...{ picture, drag }} />}
          {!isDragged && pointed !== undefined && (
            <EnvelopeActions
              {...{ shown, picture, flying }}
              index={pointed}
              isTouched={room.isTouched}
              close={close}
            />
          )}
          {!isDragged && pointed === undefined && process !== undefined && (
            <ProcessCard {...{ shown, picture }} id={process} />
          )}
        </div>
      </div>
      {drag !== undefined && <DragText drag={drag} />}
    </>
  );
}

/** Handles pointer and keyboard input on messages, and clicks on processes. */
function useEnvelopes(
  shown: OpenProtocol,
  flying: readonly EnvelopeInFlight[],
  picture: InFlightPicture,
) {
  const [process, choose] = useState<string | undefined>(undefined);
  const holder = useRef<HTMLDivElement>(null);
  const [pointed, point] = useState<number | undefined>(undefined);
  const focused = useRef<number | undefined>(undefined);
  const isFinger = useRef(false);
  const rested = useRef('');
  const pressed = useRef<Point & { readonly message?: number | undefined }>({ x: 0, y: 0 });
  const close = () => {
    point(undefined);
    choose(undefined);
  };
  useLayoutEffect(close, [picture.step]);
  useLayoutEffect(() => {
    if (holder.current === null) return;
    makeOperable(holder.current, flying, focused.current);
    focused.current = undefined;
  }, [picture, held.value]);
  const doTo = (index: number, move: MainMove | undefined) => {
    if (move === undefined) return false;
    // While time passes, don't move the focus to the next message, because pointing at a message
    // pauses time.
    if (playing.value === 'time') point(undefined);
    else if (holder.current?.contains(document.activeElement) === true) focused.current = index;
    makeMove(move);
    return true;
  };
  const deliver = (index: number) => {
    const action = flying[index]?.actions.find(({ step }) => step.action.kind === 'deliver');
    return doTo(index, action && { kind: 'step', title: action.word, choice: action.choice });
  };
  const press = (key: string, index: number): boolean => {
    if (key === 'enter' || key === ' ') return deliver(index);
    const one = flying[index];
    return hasLetterShortcuts.value && doTo(index, one && moveForKey(shown, one, key));
  };
  return {
    holder,
    pointed,
    process,
    close,
    onPointerOver: (event: PointerEvent) => {
      const { target, pointerType } = event;
      isFinger.current = pointerType === 'touch';
      // A message that moves under a resting pointer must not pause time.
      if (playing.value === 'time' && placeOf(event) === rested.current) return;
      if (target instanceof Element && target.closest('.envelope-actions') !== null) return;
      point(messageAt(target));
    },
    onPointerDownCapture: ({ clientX, clientY, target }: PointerEvent) => {
      pressed.current = { x: clientX, y: clientY, message: messageAt(target) };
    },
    onPointerLeave: () => point(messageAt(document.activeElement)),
    onFocusIn: ({ target }: FocusEvent) => point((before) => messageAt(target) ?? before),
    onClick: (event: MouseEvent) => {
      const { target } = event;
      rested.current = placeOf(event);
      // The button of a card may be gone by now, because its own handler has taken a step.
      if (
        event
          .composedPath()
          .some((one) => one instanceof Element && one.matches('.envelope-actions'))
      )
        return;
      // While the pointer is captured, the target is the whole picture.
      const isDrag = apart(pressed.current, { x: event.clientX, y: event.clientY }) > 16;
      // A message that is on its way may have left the pointer since the press.
      const index = (isDrag ? undefined : pressed.current.message) ?? messageAt(target);
      const chosen =
        index === undefined && !isDrag ? processAt(picture, pointIn(event)) : undefined;
      choose((before) => (chosen === before ? undefined : chosen));
      // Touch has no hover, so the first tap shows the buttons.
      if (index !== undefined && isFinger.current) point(index);
      else if (index !== undefined) deliver(index);
      else point(undefined);
    },
    onKeyDown: (event: KeyboardEvent) => {
      const index = messageAt(event.target);
      if (index === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
      const next = envelopeAfter(holder.current, envelopeAt(event.target), event.key);
      next?.focus();
      if (next !== undefined || press(event.key.toLowerCase(), index)) event.preventDefault();
    },
  };
}

type Dragging = NonNullable<ReturnType<typeof usePartitionDrag>>;

interface DrawnCutProps {
  readonly picture: InFlightPicture;
  readonly drag: Dragging;
}

/** The current drag, and the partition it would create. */
function DrawnCut({ picture, drag: { stroke, walls } }: DrawnCutProps) {
  const cracks = cracksOf(walls[0], picture.processes, picture.layout);
  const pulled = stroke?.kind === 'pull' ? stroke.ids : [];
  const { width, height } = picture;
  return (
    <svg class="cut faultline-in-flight" aria-hidden="true" viewBox={`0 0 ${width} ${height}`}>
      {picture.processes
        .filter(({ id }) => pulled.includes(id))
        .map((one) => (
          <rect key={one.id} {...withMargin(one, 4)} rx={one.shape === 'disc' ? one.width : 16} />
        ))}
      {stroke !== undefined && (
        <line
          class="stroke"
          {...{ x1: stroke.from.x, y1: stroke.from.y, x2: stroke.to.x, y2: stroke.to.y }}
        />
      )}
      <g class="wall-to-be" {...svgMarkup(cracks.map((one) => crackElement(one)))} />
    </svg>
  );
}

/** Explains the current drag, or the result of the last one. */
function DragText({ drag: { says, left, isPossible } }: { readonly drag: Dragging }) {
  return (
    <>
      <p class="swap" role="status">
        {says ??
          left?.says ??
          // On a phone, the hint would cover a part of the picture.
          (isPossible &&
            !isNarrow.value &&
            'To partition the network, drag processes apart or draw a line.')}
      </p>
      {left !== undefined && left.cuts.length > 0 && (
        <p class="buttons">
          {left.cuts.map(({ partition, choice }) => (
            <button key={choice} type="button" onClick={() => takeAction(choice)}>
              {partitionText(partition)}
            </button>
          ))}
        </p>
      )}
    </>
  );
}

/** The position of a pointer. Some browsers report fractions, but only for some events. */
function placeOf({ clientX, clientY }: MouseEvent): string {
  return `${Math.trunc(clientX)} ${Math.trunc(clientY)}`;
}

/** The envelope at an event target; undefined if there is none. */
function envelopeAt(target: EventTarget | null): SVGElement | undefined {
  if (!(target instanceof Element)) return undefined;
  return target.closest<SVGElement>('[data-messages]') ?? undefined;
}

/** The index of the message at an event target; undefined if there is none. */
function messageAt(target: EventTarget | null): number | undefined {
  const [first] = envelopeAt(target)?.dataset.messages?.split(' ') ?? [];
  return first === undefined ? undefined : Number(first);
}

/**
 * Turns the envelopes into buttons. Tab reaches one of them, the arrow keys the others.
 *
 * @param focused - The message that had the focus, so that it stays nearby.
 */
function makeOperable(
  holder: HTMLElement,
  flying: readonly EnvelopeInFlight[],
  focused: number | undefined,
): void {
  const all = envelopesIn(holder);
  const at = Math.min(focused ?? 0, all.length - 1);
  // An image cannot contain buttons, so it becomes a group.
  holder.querySelector('svg')?.setAttribute('role', all.length > 0 ? 'group' : 'img');
  for (const [place, envelope] of all.entries()) {
    const one = flying[messageAt(envelope) ?? -1];
    if (one === undefined) continue;
    const arrives = one.actions.some(({ step }) => step.action.kind === 'deliver');
    envelope.setAttribute('role', 'button');
    envelope.setAttribute('tabindex', place === at ? '0' : '-1');
    // Voice control needs the visible text, its number, in the label.
    const way = `${envelope.textContent.trim()} ${channelText(one.message)}`.trim();
    envelope.setAttribute(
      'aria-label',
      `${way}: ${arrives ? 'deliver' : 'cannot be delivered now'}`,
    );
    envelope.classList.toggle('waits', !arrives || isHeld(one.message));
  }
  if (focused !== undefined) (all[at] ?? holder).focus({ preventScroll: true });
}

/** The envelope that an arrow key leads to; undefined for other keys. */
function envelopeAfter(
  holder: HTMLElement | null,
  from: SVGElement | undefined,
  key: string,
): SVGElement | undefined {
  const by = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[key];
  if (by === undefined || holder === null || from === undefined) return undefined;
  const all = envelopesIn(holder);
  const next = all[(all.indexOf(from) + by + all.length) % all.length];
  for (const one of all) one.setAttribute('tabindex', one === next ? '0' : '-1');
  return next;
}

function envelopesIn(holder: HTMLElement): readonly SVGElement[] {
  return [...holder.querySelectorAll<SVGElement>('[data-messages]')];
}
