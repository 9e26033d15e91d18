import { element, type Picture } from '../svg.ts';
import { loopElements } from './links.ts';
import { networkPicture } from './network-drawing.ts';
import { moveTo } from './pieces.ts';
import { figureOf } from './primitives.ts';

/** A named set of members. */
interface NamedSet {
  readonly name: string;
  readonly members: readonly string[];
}

/** The hues of two sets, and that of the members which they share. */
export const setHues = [1, 3, 2] as const;

/**
 * Members in one row, each in the middle of an equal share of the width, with a loop around each of
 * two sets.
 */
export function setsDrawing(
  members: readonly string[],
  sets: readonly NamedSet[],
  width: number,
): Picture {
  const share = width / members.length;
  const isCompact = width < 520;
  const size = { width, height: isCompact ? 170 : 230 };
  const things = members.map((id, index) => {
    const own = sets.flatMap((set, at) => (set.members.includes(id) ? at : []));
    const hue = own.length === 0 ? 0 : (setHues[own.length > 1 ? 2 : (own[0] ?? 0)] ?? 0);
    const thing = { ...bareThing, id, name: id, hue, isFilled: own.length > 1 };
    const { shape, content } = figureOf(thing, {
      side: 'below',
      widthMax: share - 20,
      isCompact,
      isOnRing: false,
    });
    const center = { x: (index + 0.5) * share, y: size.height - shape.height / 2 - 26 };
    const box = { ...shape, x: center.x + shape.x, y: center.y + shape.y };
    const drawn = element(
      'g',
      { 'data-thing': id, transform: moveTo(center) },
      content.slice(0, 1),
    );
    return { ...box, id, shape: thing.shape, drawn };
  });
  const loops = sets
    .map(({ name, members: around }, at) => ({
      around,
      label: name,
      hue: setHues[at] ?? 0,
      isDotted: false,
    }))
    .filter(({ around }) => around.length > 0);
  const description = sets
    .map((set) => `${set.name}: ${set.members.join(', ') || 'empty'}`)
    .join('. ');
  return networkPicture(size, 'Two sets', description, [
    ...loopElements(loops, things, { ...size, taken: [] }),
    ...things.map(({ drawn }) => drawn),
  ]);
}

const bareThing = {
  role: 'member',
  shape: 'disc',
  state: '',
  isUp: true,
  isFrozen: false,
  isMarked: false,
  leader: undefined,
  icon: undefined,
  badge: undefined,
  bar: undefined,
  client: undefined,
  cells: [],
  values: [],
  refusal: '',
  harm: '',
  timers: '',
} as const;
