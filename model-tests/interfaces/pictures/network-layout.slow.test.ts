import type { Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { spentMessages } from '../../../src/lab/session/stage.ts';
import { stageStart, stepsOfStage } from '../../../src/traces/lessons/follow-lesson.ts';
import { looksInLesson } from '../../../src/traces/lessons/lesson-looks.ts';
import {
  isInside,
  overlaps,
  withMargin,
  type Box,
  type Point,
} from '../../../src/report/pictures/geometry.ts';
import { drawInFlight } from '../../../src/report/pictures/network/network-drawing.ts';
import {
  inFlightPicture,
  type InFlightDetails,
  type InFlightPicture,
} from '../../../src/report/pictures/network/network-picture.ts';
import { spanOf } from '../../../src/report/pictures/network/pieces.ts';
import type { SvgElement } from '../../../src/report/pictures/svg.ts';
import { begin, branchOf, selectedNode } from '../../../src/traces/simulation/run.ts';
import { runOfScript } from '../../../src/traces/simulation/script.ts';
import type { StateLooks, Step } from '../../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';
import { everyLesson } from '../../support/every-lesson.ts';
import { everySpec } from '../../support/every-spec.ts';

/** The room of the picture in the lab, at 390 and at 1280 pixels, and on the page of a story. */
const rooms = {
  phone: { width: 358, height: 320, isTouched: true },
  laptop: { width: 768, height: 480, isTouched: false },
  story: { width: 1216, height: 460, isTouched: false },
};

const omittedAt = (step: Step) => spentMessages(step, (_, isNew) => isNew);
const withoutLooks = () => ({ processes: {}, resource: undefined });

describe('nothing covers anything else, leaves the plate, or has less than 12 pixels', () => {
  it.each(everySpec.map((spec) => [spec.id, spec] as const))('in the pictures of %s', (_, spec) => {
    const flaws = picturedRuns(spec).flatMap(({ name, steps, looksAt, isTold }) => {
      const pages: Record<string, InFlightDetails> = {
        phone: { room: rooms.phone },
        laptop: isTold ? { room: rooms.story, run: steps, logs: 'grid' } : { room: rooms.laptop },
        ...(name === 'a walk' && { 'without looks': { room: rooms.phone, looksAt: withoutLooks } }),
      };
      return Object.entries(pages).flatMap(([page, details]) =>
        steps.flatMap((step) => {
          // Requests and timeouts have a tag of their own while they cause a step.
          const hasTag = ['stimulus', 'timeout'].includes(step.taken?.action.kind ?? '');
          return [undefined, ...(hasTag ? (['cause'] as const) : [])]
            .flatMap((beat) =>
              networkFlaws(inFlightPicture(step, { looksAt, omittedAt, beat, ...details })),
            )
            .map((flaw) => `${name}, step ${step.depth}, ${page}: ${flaw}`);
        }),
      );
    });
    expect(flaws.slice(0, 4)).toEqual([]);
  });
});

/** A run that a reader may see. */
interface PicturedRun {
  readonly name: string;
  readonly steps: readonly Step[];
  readonly looksAt: (step: Step) => StateLooks;
  /** Whether it is a story, whose page knows all steps beforehand. */
  readonly isTold: boolean;
}

/**
 * The stories and solutions of the lessons of a protocol, and a seeded walk with its default size.
 */
function picturedRuns(protocol: Protocol): readonly PicturedRun[] {
  const lessons = everyLesson.filter((one) => one.protocol === protocol);
  const staged = lessons.flatMap(({ lesson }) =>
    lesson.stages.flatMap((stage, index) => {
      const { model, steps: before } = stageStart(lesson, index);
      const own = stepsOfStage(stage);
      if (own.length === 0 || lesson.diagram !== undefined) return [];
      const stepper = new ModelStepper(modelOf(protocol, model));
      return {
        name: `${lesson.id}.${index}`,
        steps: branchOf(runOfScript(stepper, { steps: [...before, ...own] })).slice(before.length),
        looksAt: (step: Step) => looksInLesson(lesson, step, index),
        isTold: stage.kind === 'tell',
      };
    }),
  );
  let step = selectedNode(begin(new ModelStepper(modelOf(protocol))));
  for (let random = 7; step.depth < 24;) {
    random = (random * 48271) % 2147483647;
    const choices = step.enabled.filter(({ isIdle }) => !isIdle);
    const taken = choices[random % choices.length];
    if (taken === undefined) break;
    step = step.after(step.enabled.indexOf(taken), taken);
  }
  const looksAt = ({ looks }: Step) => looks;
  return [...staged, { name: 'a walk', steps: step.path, looksAt, isTold: false }];
}

/** A text, a tag, a dot or a shape, where the SVG has it. */
interface Part extends Box {
  readonly kind: 'text' | 'tag' | 'dot' | 'shape' | 'disc';
  readonly name: string;
  /** The size of a text. */
  readonly size: number;
  /** The groups around it. */
  readonly groups: readonly SvgElement[];
}

/**
 * What makes a picture hard to read: parts that cover each other or leave the plate, and text below
 * 12 pixels.
 */
function networkFlaws(picture: InFlightPicture): readonly string[] {
  const { content, width, height } = drawInFlight(picture, '');
  const parts = content.flatMap((one) => partsOf(one, { x: 0, y: 0 }, [], picture));
  return parts.flatMap((part, index) => [
    ...(isInside(part, { x: 0, y: 0, width, height }) ? [] : [`${part.name} leaves the plate`]),
    ...(part.size * picture.layout.scale < 12 ? [`${part.name} is too small`] : []),
    ...parts
      .slice(0, index)
      .filter((other) => covers(part, other))
      .map((other) => `${part.name} covers ${other.name}`),
  ]);
}

/** Whether a part covers an earlier one, other than the tag, dot or shape that it is on. */
function covers(part: Part, other: Part): boolean {
  if (!overlaps(withMargin(part, -0.6), withMargin(other, -0.6))) return false;
  if (other.kind !== 'text' && part.groups.includes(other.groups.at(-1) as SvgElement))
    return false;
  const [disc, box] = part.kind === 'disc' ? [part, other] : [other, part];
  if (disc.kind !== 'disc') return true;
  const x = disc.x + disc.width / 2;
  const y = disc.y + disc.height / 2;
  const gap = (at: number, from: number, length: number) =>
    Math.max(from - at, 0, at - from - length);
  return Math.hypot(gap(x, box.x, box.width), gap(y, box.y, box.height)) < disc.width / 2;
}

function partsOf(
  one: SvgElement,
  origin: Point,
  outer: readonly SvgElement[],
  picture: InFlightPicture,
): readonly Part[] {
  const { name, attributes, children } = one;
  const kinds = String(attributes.class).split(' ');
  // A label that appears on pointing, the mark on an outline and a dot that moves to its receiver
  // may cover other parts.
  const isArriving = kinds.includes('flight') && kinds.includes('traveler');
  if (kinds.includes('pointed') || kinds.includes('mark') || isArriving) return [];
  const [dx = 0, dy = 0] = (/translate\((\S+) (\S+)\)/.exec(String(attributes.transform)) ?? [])
    .slice(1)
    .map(Number);
  const at = { x: origin.x + dx, y: origin.y + dy };
  const groups = [...outer, one];
  if (name === 'text') return [textPart(one, kinds, at, groups)];
  const inner = children.flatMap((child) =>
    typeof child === 'string' ? [] : partsOf(child, at, groups, picture),
  );
  const own = { size: Infinity, groups };
  if (kinds.includes('process') || kinds.includes('resource')) {
    const thing = picture.things.find(({ id }) => id === outer[0]?.attributes['data-thing'])!;
    const kind = thing.shape === 'disc' ? 'disc' : 'shape';
    const box = withMargin(thing, thing.isFrozen && kind === 'shape' ? 9 : 0);
    return [{ ...box, ...own, kind, name: thing.id }, ...inner];
  }
  if (kinds.includes('envelope')) {
    return [
      { ...withMargin({ ...at, width: 0, height: 0 }, 10), ...own, kind: 'dot', name: 'a dot' },
      ...inner,
    ];
  }
  if (!['says', 'badge', 'datum', 'entry', 'gauge'].some((kind) => kinds.includes(kind)))
    return inner;
  const { x = 0, y = 0, width = 140, height = 10 } = (children[0] as SvgElement).attributes;
  if ((children[0] as SvgElement).name !== 'rect') return inner;
  const box = {
    x: at.x + Number(x),
    y: at.y + Number(y),
    width: Number(width),
    height: Number(height),
  };
  return [{ ...box, ...own, kind: 'tag', name: `the tag ${inner[0]?.name}` }, ...inner];
}

function textPart(
  { attributes, children }: SvgElement,
  kinds: readonly string[],
  origin: Point,
  groups: readonly SvgElement[],
): Part {
  const text = children[0] as string;
  const size = Number(attributes['font-size']);
  const width = spanOf(text, { size, bold: kinds.includes('b'), isMono: kinds.includes('m') });
  const left = kinds.includes('mid') ? width / 2 : kinds.includes('end') ? width : 0;
  const x = origin.x + Number(attributes.x) - left;
  const y = origin.y + Number(attributes.y);
  return {
    kind: 'text',
    name: `"${text}"`,
    size,
    groups,
    x,
    y: y - 0.8 * size,
    width,
    height: size,
  };
}
