import { h, type ComponentChild } from 'preact';
import { useState } from 'preact/hooks';
import { stepsPlanned } from '../../traces/lessons/follow-lesson.ts';
import { storyParts } from '../../traces/lessons/lesson.ts';
import {
  clockLabel,
  clockRun,
  comparisonText,
  exampleOf,
  pairText,
  type ClockEvent,
  type ClockRun,
} from '../../report/pictures/spacetime/clock-events.ts';
import { clockPicture } from '../../report/pictures/spacetime/clock-picture.ts';
import { pictureElement, type SvgChild } from '../../report/pictures/svg.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { isQuestionOpen, refutation, stageNow, storyNow } from '../commands/lesson.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { FittedPicture, drawnNumberAt } from './picture.tsx';

/**
 * The main picture of a lesson about clocks. The learner picks an event, and sees its past and its
 * future.
 */
export function ClockDiagram({ shown }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  const stage = stageNow.value;
  const part = storyParts(stage)[(storyNow.value?.told ?? 0) - 1];
  // Each stage, each part of a story and each refutation resets the picked event. A refutation
  // picks its last event.
  const at = refutation.value ?? part ?? stage;
  const [chosen, choose] = useState({ at, step: 0 });
  const given = refutation.value === undefined ? (part?.picks ?? stage?.picks) : undefined;
  // The shaded past and future would give away the answer to a question.
  const picked = (chosen.at === at && chosen.step) || (isQuestionOpen.value ? 0 : given);
  const pick = (step = picked ?? 0) => choose({ at, step });
  const [pointed, point] = useState<number | undefined>(undefined);
  if (place === undefined) return null;
  const run = clockRun(selectedNode(shown.session), place.lesson, picked, stage);
  return (
    <div class="clocks" style={run.isShaded ? undefined : '--cards: 0px'}>
      <ClockPlate {...{ run, pick, point }} steps={stepsPlanned(place.lesson, place.stage)} />
      {run.isShaded && (
        <ul class="relations" aria-label="Compared with the picked event">
          {(['past', 'concurrent', 'future'] as const).map((relation) => {
            const under = run.events.find(
              (one) => one.step === pointed && one.relation === relation,
            );
            const example = under ?? exampleOf(run, relation);
            return <RelationCard key={relation} {...{ relation, run, example }} />;
          })}
        </ul>
      )}
    </div>
  );
}

/**
 * The reader's own run, with the clock of each event. It compares the last two events that the
 * reader has chosen.
 */
export function EventDiagram({ shown }: { readonly shown: OpenProtocol }) {
  const node = selectedNode(shown.session);
  const [chosen, choose] = useState<readonly Step[]>([]);
  const { path } = node;
  // Drop the chosen events that aren't on the current branch.
  const [last, before] = chosen.filter((step) => path[step.depth] === step);
  const all = clockRun(node, {}, last?.depth ?? 0);
  const run = { ...all, compared: all.events.find(({ step }) => step === before?.depth) };
  const pick = (depth: number | undefined) => {
    const step = path[depth ?? -1];
    if (step !== last) choose(step === undefined ? [] : [step, ...(last ? [last] : [])]);
  };
  const hint = `Choose ${last ? 'a second event' : 'two events'} to see whether they are concurrent.`;
  return (
    <div class="clocks own">
      <ClockPlate {...{ run, pick }} steps={0} />
      <p class="pair" role="status">
        {pairText(run) ?? (
          <span class="quiet">{run.events.length < 2 ? 'Each move adds an event.' : hint}</span>
        )}
      </p>
    </div>
  );
}

interface ClockPlateProps {
  readonly run: ClockRun;
  /** The number of steps to leave room for. */
  readonly steps: number;
  /** Receives the step of the chosen event; undefined after a click beside the events. */
  readonly pick: (step: number | undefined) => void;
  readonly point?: (step: number | undefined) => void;
}

function ClockPlate({ run, steps, pick, point }: ClockPlateProps) {
  const onKeyDown = (event: KeyboardEvent) => {
    const from = run.events.findIndex(({ step }) => step === drawnNumberAt(event.target, 'event'));
    const by = moves[event.key];
    if (from < 0 || by === undefined) return;
    event.preventDefault();
    const { step } = run.events[from + by] ?? run.events[from] ?? {};
    // Outside a lesson, arrow keys only move the focus, so that you can pass other events on the
    // way to the one to compare.
    if (by === 0 || lessonPlace.value !== undefined) pick(step);
    (event.currentTarget as Element).querySelector<SVGElement>(`[data-event="${step}"]`)?.focus();
  };
  return (
    <div
      class="plate clocks-plate"
      onClick={({ target }) => pick(drawnNumberAt(target, 'event'))}
      onPointerOver={({ target }) => point?.(drawnNumberAt(target, 'event'))}
      onKeyDown={onKeyDown}
    >
      <FittedPicture>
        {(width, height) => {
          const room = { width, height, steps };
          return nodeOf(pictureElement(clockPicture(run, room), { id: 'lab-clocks' }));
        }}
      </FittedPicture>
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

/**
 * Converts an SVG element to a Preact node. Preact updates these in place, so an event keeps the
 * focus when its shape changes.
 */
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
    <li class={`plate ${relation}`}>
      <p>
        <strong>{title}</strong>
        <span>
          {picked && example ? comparisonText(example.clock, picked.clock) : 'None so far.'}{' '}
          {example && means}
        </span>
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
