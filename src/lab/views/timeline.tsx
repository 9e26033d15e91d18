import { useMemo } from 'preact/hooks';
import { looksInLesson } from '../../traces/lessons/lesson-looks.ts';
import {
  byImportance,
  marksWithRoom,
  timelineMarks,
  type TimelineMark,
} from '../../report/pictures/marks.ts';
import { fonts } from '../../report/pictures/theme.ts';
import { branchOf, selectedNode, tipOf } from '../../traces/simulation/run.ts';
import { playOrStop } from '../commands/keyboard.ts';
import { isStoryPlaying, isToJudge } from '../commands/lesson.ts';
import { playing, speed, speeds } from '../commands/player.ts';
import { goTo } from '../commands/steps.ts';
import { alarmsAt, lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { Icon } from './header.tsx';
import { LessonFoot } from './lesson-lead.tsx';
import { shownMistake } from './mistake.ts';
import { FittedPicture } from './picture.tsx';

/** The play button, and the run as a thin strip with a few named marks. */
export function Timeline({ shown }: { readonly shown: OpenProtocol }) {
  const { depth } = selectedNode(shown.session);
  const end = tipOf(shown.session).depth;
  return (
    <footer class="timeline" aria-labelledby="timeline-title">
      <h2 id="timeline-title" tabIndex={-1} class="unseen">
        Timeline
      </h2>
      <PlayButton />
      <div class="rail" style={{ '--at': end === 0 ? 0 : depth / end }}>
        <input
          id="scrub"
          type="range"
          min={0}
          max={end}
          value={depth}
          aria-label="Step"
          aria-valuetext={`step ${depth} of ${end}`}
          onInput={({ currentTarget: { valueAsNumber } }) => goTo({ step: valueAsNumber })}
        />
        <FittedPicture>{(width) => <Marks shown={shown} width={width} />}</FittedPicture>
      </div>
      <span class="place">
        step {depth} of {end}
      </span>
      <button
        type="button"
        class="btn quiet"
        aria-label="Undo"
        title="Undo"
        disabled={depth === 0}
        onClick={() => goTo({ by: -1 })}
      >
        <Icon name="back" />
      </button>
      <SpeedChooser />
      {lessonPlace.value && <LessonFoot place={lessonPlace.value} />}
    </footer>
  );
}

/** The one button that starts and stops whatever can play. */
export function PlayButton() {
  const isPlaying = playing.value !== 'no' || isStoryPlaying.value;
  return (
    <button
      type="button"
      id="run"
      class="btn main play"
      aria-label={isPlaying ? 'Stop' : 'Play'}
      onClick={playOrStop}
    >
      <Icon name={isPlaying ? 'pause' : 'play'} />
    </button>
  );
}

/**
 * Only this many last steps of a run get marks, because the mark of each step depends on all steps
 * before it.
 */
const markedMax = 80;

/**
 * The width of an icon, the least space between two names, and how far a name may go beyond the
 * rail, in pixels.
 */
const iconWidth = 22;
const nameGap = 14;
const overhang = 8;

const ruler = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D;

/** The width of the name of a mark. System fonts differ too much for an estimate. */
function nameWidth({ text, isBad }: TimelineMark): number {
  ruler.font = `${isBad ? 650 : 400} 13px ${fonts.sans}`;
  return ruler.measureText(text).width;
}

/**
 * The marks on the timeline. They aren't controls, because the slider's keys reach every step. A
 * mark without room for its name keeps its icon.
 */
function Marks({ shown: { session }, width }: { shown: OpenProtocol; width: number }) {
  const place = lessonPlace.value;
  const isSecret = isToJudge.value;
  const tip = tipOf(session);
  const mistakeStep = shownMistake({ session })?.step;
  const marks = useMemo(
    () =>
      timelineMarks(branchOf(session).slice(-markedMax), {
        mistakeStep,
        violatedAt: (step) => (isSecret ? [] : alarmsAt(step)),
        looksAt: (step) => (place ? looksInLesson(place.lesson, step, place.stage) : step.looks),
      }),
    [tip, place, isSecret, mistakeStep],
  );
  const perStep = width / tip.depth;
  const drawn = marksWithRoom(marks, () => iconWidth / perStep);
  // The timeline's positions are states, so the mark of a step goes halfway between two of them.
  const placeOf = ({ step }: TimelineMark) => (step - 0.5) * perStep;
  const shifts = nameShifts(drawn, placeOf, width);
  const cycle = session.cycles.get(session.tip);
  return (
    <ol class="marks" aria-label="Marks">
      {drawn.map((mark) => (
        <li
          key={mark.step}
          class={mark.isBad ? 'bad' : mark.icon}
          style={{ left: `${placeOf(mark)}px`, '--shift': `${shifts.get(mark) ?? 0}px` }}
        >
          <span class={shifts.has(mark) ? '' : 'unseen'}>{mark.text}</span>
          <Icon name={mark.icon} />
        </li>
      ))}
      {cycle !== undefined && (
        <li class="endless">
          {cycle.start < tip.depth ? `from step ${cycle.start + 1}, forever` : 'nothing follows'}
        </li>
      )}
    </ol>
  );
}

/**
 * The offset of each label from the middle of its mark, in pixels. More important labels are placed
 * first, and labels without room are left out.
 */
function nameShifts(
  marks: readonly TimelineMark[],
  placeOf: (mark: TimelineMark) => number,
  width: number,
): ReadonlyMap<TimelineMark, number> {
  const shifts = new Map<TimelineMark, number>();
  const halfOf = (mark: TimelineMark) => nameWidth(mark) / 2;
  for (const mark of byImportance(marks)) {
    const half = halfOf(mark);
    const at = placeOf(mark);
    const middle = [at, at - half / 2, at + half / 2, at - half + 8, at + half - 8]
      .map((x) => Math.max(half - overhang, Math.min(x, width + overhang - half)))
      .find((x) =>
        [...shifts].every(
          ([other, shift]) =>
            Math.abs(x - placeOf(other) - shift) >= half + halfOf(other) + nameGap,
        ),
      );
    if (middle !== undefined) shifts.set(mark, middle - at);
  }
  return shifts;
}

/** The choice of the speed. */
export function SpeedChooser() {
  return (
    <select
      id="speed"
      class="bare"
      aria-label="Speed"
      value={String(speed.value)}
      onChange={({ currentTarget: { value } }) => (speed.value = Number(value))}
    >
      {speeds.map((one) => (
        <option key={one} value={String(one)}>
          {one}×
        </option>
      ))}
    </select>
  );
}
