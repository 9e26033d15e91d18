import { h, type ComponentChild } from 'preact';
import { useState } from 'preact/hooks';
import { stageStart, startsAgain, stepsOfStage } from '../../lessons/follow-lesson.ts';
import {
  clockLabel,
  clockRun,
  comparisonText,
  exampleOf,
  type ClockEvent,
  type ClockRun,
} from '../../report/spacetime/clock-events.ts';
import { clockPicture } from '../../report/spacetime/clock-picture.ts';
import { pictureElement, type SvgChild } from '../../report/svg.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { lessonPlace, type LessonPlace, type OpenProtocol } from '../state/lab.ts';
import { FittedPicture } from './picture.tsx';

/** The main picture of a lesson about clocks. The learner picks an event, and sees its past and its future. */
export function ClockDiagram({ shown }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  // Each stage starts with its own pick.
  return place && <Clocks key={`${place.lesson.id} ${place.stage}`} {...{ shown, place }} />;
}

function Clocks({ shown, place }: { readonly shown: OpenProtocol; readonly place: LessonPlace }) {
  const [picked, pick] = useState(place.lesson.stages[place.stage]?.picks);
  const [pointed, point] = useState<number | undefined>(undefined);
  const run = clockRun(selectedNode(shown.session), place.lesson, picked);
  const onKeyDown = (event: KeyboardEvent) => {
    const from = run.events.findIndex(({ step }) => step === eventAt(event.target));
    const by = moves[event.key];
    if (from < 0 || by === undefined) return;
    event.preventDefault();
    const { step } = run.events[from + by] ?? run.events[from] ?? {};
    pick(step);
    (event.currentTarget as Element).querySelector<SVGElement>(`[data-event="${step}"]`)?.focus();
  };
  return (
    <div class="clocks">
      <div
        class="clocks-plate"
        onClick={({ target }) => pick(eventAt(target) ?? picked)}
        onPointerOver={({ target }) => point(eventAt(target))}
        onKeyDown={onKeyDown}
      >
        <FittedPicture>
          {(width, height) => {
            const room = { width, steps: stepsPlanned(place), ...(height > 0 && { height }) };
            return nodeOf(pictureElement(clockPicture(run, room), { id: 'lab-clocks' }));
          }}
        </FittedPicture>
      </div>
      <ul class="relations" aria-label="Compared with the picked event">
        {(['past', 'concurrent', 'future'] as const).map((relation) => {
          const under = run.events.find((one) => one.step === pointed && one.relation === relation);
          const example = under ?? exampleOf(run, relation);
          return <RelationCard key={relation} {...{ relation, run, example }} />;
        })}
      </ul>
    </div>
  );
}

/** By how many events each key moves the pick. */
const moves: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowUp: -1,
  ArrowRight: 1,
  ArrowDown: 1,
  Enter: 0,
  ' ': 0,
};

/** The step of the event that an element belongs to. */
function eventAt(target: EventTarget | null): number | undefined {
  const drawn = target instanceof Element ? target.closest<SVGElement>('[data-event]') : null;
  return drawn === null ? undefined : Number(drawn.dataset.event);
}

/** The length of the run if the learner follows the lesson until it starts again. */
function stepsPlanned({ lesson, stage }: LessonPlace): number {
  const again = lesson.stages.findIndex((one, index) => index > stage && startsAgain(one));
  const last = (again < 0 ? lesson.stages.length : again) - 1;
  const own = lesson.stages[last];
  return stageStart(lesson, last).steps.length + (own ? stepsOfStage(own).length : 0);
}

/** Preact updates these elements in place, so an event keeps the focus when its shape changes. */
function nodeOf(child: SvgChild): ComponentChild {
  if (typeof child === 'string') return child;
  return h(child.name, child.attributes, ...child.children.map(nodeOf));
}

const cards = {
  past: { title: 'In its past', means: 'It could be a cause.' },
  concurrent: { title: 'Concurrent', means: 'Neither knows of the other.' },
  future: { title: 'In its future', means: 'It has heard the news.' },
};

interface RelationCardProps {
  readonly relation: keyof typeof cards;
  readonly run: ClockRun;
  readonly example: ClockEvent | undefined;
}

/** Compares the clock of one event with that of the picked one, number by number. */
function RelationCard({ relation, run: { picked, lanes }, example }: RelationCardProps) {
  const { title, means } = cards[relation];

  return (
    <li class={relation}>
      <p>
        <strong>{title}</strong>
        {picked && example
          ? `${comparisonText(example.clock, picked.clock)} ${means}`
          : 'No event so far.'}
      </p>
      {picked && example && (
        <div
          class="clock-pair"
          role="img"
          aria-label={`${clockLabel(example.clock)} at ${lanes[example.lane]}, compared with ${clockLabel(picked.clock)}`}
        >
          {example.clock.map((number, index) => {
            const other = picked.clock[index] ?? 0;
            return (
              <span key={index}>
                <b>{number}</b>
                {number === other ? <i class="equal">=</i> : <i>{number < other ? '<' : '>'}</i>}
                <b>{other}</b>
              </span>
            );
          })}
        </div>
      )}
    </li>
  );
}
