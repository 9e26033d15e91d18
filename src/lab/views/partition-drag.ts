import { useState } from 'preact/hooks';
import { isInside, type Point } from '../../report/pictures/geometry.ts';
import type { InFlightPicture } from '../../report/pictures/network/network-picture.ts';
import type { Partition } from '../../protocol/faults.ts';
import { partitionText } from '../../engine/system/action.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { allowAndTake, takeAction } from '../commands/steps.ts';
import {
  possiblePartitions,
  partitionsForDrag,
  failuresOf,
  isParted,
  whyNotPossible,
  type PossiblePartition,
  type DragResult,
  type PartitionDrag,
  type Sides,
} from '../session/faults.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { enabledHere, selectedNode } from '../../traces/simulation/run.ts';

/** A drag in progress, and the node where it started. */
interface Drag {
  readonly stroke: PartitionDrag;
  readonly node: number;
}

/** What a finished drag leaves on the page: a message, and the partitions to choose from. */
interface Left {
  readonly says: string;
  readonly cuts: readonly PossiblePartition[];
  readonly node: number;
}

const shortest = 24;

/**
 * Lets the reader partition the network by dragging processes away from the others, or by drawing a
 * line between them. On a touch screen, only processes can be dragged, because other drags scroll.
 * Outside lessons, a partition that the model doesn't allow changes the model.
 *
 * @returns undefined if there can be no partition.
 */
export function usePartitionDrag(shown: OpenProtocol, picture: InFlightPicture) {
  const { processes } = picture;
  const [drag, setDrag] = useState<Drag | undefined>(undefined);
  const [left, setLeft] = useState<Left | undefined>(undefined);
  const { model, session } = shown;
  const node = selectedNode(session);
  const failures = failuresOf(model, node.view.faults);
  const failure = failures.find(({ kind }) => kind === 'partition');
  const isFree = lessonPlace.value === undefined && node.partition === undefined;
  if (processes.length < 2 || (failure === undefined && !isFree)) return undefined;
  const cuts = possiblePartitions(enabledHere(shown));
  const stroke = drag?.node === node.id && isLong(drag.stroke) ? drag.stroke : undefined;
  const drawn: DragResult | undefined =
    stroke &&
    (cuts.length === 0 && failure !== undefined && !isFree
      ? { kind: 'refused', because: whyNotPossible(failure) }
      : partitionsForDrag(processes, stroke, cuts));
  const added = isFree && drawn?.kind === 'unknown' ? drawn.sides : undefined;
  return {
    stroke,
    walls: wallsOf(drawn, added),
    says: drawn && saysOf(drawn, added),
    isPossible: cuts.length > 0 || isFree,
    left: left?.node === node.id && drag === undefined ? left : undefined,
    begin: (event: PointerEvent) => {
      const from = pointIn(event);
      if (from === undefined || event.button !== 0 || isOfMessage(event.target)) return;
      const id = processAt(picture, from);
      if (id === undefined && event.pointerType === 'touch') return;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      setLeft(undefined);
      const begun: PartitionDrag =
        id === undefined
          ? { kind: 'line', from, to: from }
          : { kind: 'pull', ids: [id], from, to: from };
      setDrag({ stroke: begun, node: node.id });
    },
    // Some browsers scroll unless this event is canceled. Canceling the start of a touch would
    // prevent its click.
    touch: (event: TouchEvent) => {
      if (event.target instanceof Element && event.target.closest('.process') !== null)
        event.preventDefault();
    },
    move: (event: PointerEvent) => {
      const to = pointIn(event);
      if (drag !== undefined && to !== undefined)
        setDrag({ ...drag, stroke: onTo(drag.stroke, to, processAt(picture, to)) });
    },
    end: () => {
      setDrag(undefined);
      if (drawn?.kind === 'cuts' && drawn.cuts.length === 1)
        takeAction((drawn.cuts[0] as PossiblePartition).choice);
      else if (added !== undefined) {
        const isWanted = ({ action }: Enabled) =>
          action.kind === 'partition' && !action.oneWay && isParted(action.groups, added);
        allowAndTake('partition', isWanted, added[0]);
      } else if (drawn !== undefined) {
        const isOpen = drawn.kind === 'cuts';
        const says = isOpen ? 'Choose a partition:' : `No partition: ${drawn.because}.`;
        setLeft({ says, cuts: isOpen ? drawn.cuts : [], node: node.id });
      }
    },
    cancel: () => setDrag(undefined),
  };
}

function onTo(stroke: PartitionDrag, to: Point, over: string | undefined): PartitionDrag {
  if (stroke.kind === 'line' || over === undefined || stroke.ids.includes(over))
    return { ...stroke, to };
  return { ...stroke, to, ids: [...stroke.ids, over] };
}

/** Whether a drag is long enough to have a clear direction. */
function isLong({ from, to }: PartitionDrag): boolean {
  return Math.hypot(to.x - from.x, to.y - from.y) >= shortest;
}

/** The partitions to show during a drag. */
function wallsOf(drawn: DragResult | undefined, added: Sides | undefined): readonly Partition[] {
  if (added !== undefined) return [{ groups: added, oneWay: false }];
  return drawn?.kind === 'cuts' ? drawn.cuts.map(({ partition }) => partition) : [];
}

function saysOf(drawn: DragResult, added: Sides | undefined): string {
  if (drawn.kind !== 'cuts' && added === undefined) return `No partition: ${drawn.because}.`;
  const texts = wallsOf(drawn, added).map(partitionText);
  return `Release to partition the network: ${texts.join(', or ')}.`;
}

/**
 * Whether an event's target is a message or one of its actions. A press there acts on the message,
 * and starts no drag.
 */
function isOfMessage(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest('.envelope, .envelope-actions') !== null;
}

/** The id of the process at a point; undefined if there is none. */
export function processAt({ processes }: InFlightPicture, at?: Point): string | undefined {
  return (
    at && processes.find((box) => isInside({ x: at.x, y: at.y, width: 0, height: 0 }, box))?.id
  );
}

/** The position of the pointer, in units of the picture. */
export function pointIn({ currentTarget, clientX, clientY }: MouseEvent): Point | undefined {
  const svg = currentTarget instanceof Element ? currentTarget.querySelector('svg') : null;
  const way = svg?.getScreenCTM()?.inverse();
  return way && new DOMPoint(clientX, clientY).matrixTransform(way);
}
