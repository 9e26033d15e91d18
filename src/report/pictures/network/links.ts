import { separates } from '../../../protocol/faults.ts';
import {
  apart,
  around,
  between,
  overlaps,
  toward,
  withMargin,
  type Box,
  type Point,
} from '../geometry.ts';
import { arrowHead, element, pointsText, roundedPath, type SvgElement } from '../svg.ts';
import type { ProcessLayout } from './network-layout.ts';
import type { InFlightPicture, PlacedProcess } from './network-picture.ts';
import {
  badgePiece,
  boxAround,
  centerOf,
  crosses,
  keptOn,
  labelPiece,
  pathPoint,
  pieceAt,
  placesBeside,
  takeClear,
  takeFree,
  takeNearest,
  type Surface,
} from './pieces.ts';
import type { DrawnLink, DrawnLoop } from './process-look.ts';

/**
 * The point where a line from the center of a process to another point is clear of its shape and
 * notes, plus a gap.
 */
export function edgeOf(thing: PlacedProcess, towards: Point, gap = 3): Point {
  const center = centerOf(thing);
  const far = apart(center, towards);
  // The part of the line at which it leaves a box, or 0 if it misses the box.
  const exitOf = ({ x, y, width, height }: Box) => {
    const across = [x, x + width].map((at) => (at - center.x) / (towards.x - center.x || 1e-9));
    const down = [y, y + height].map((at) => (at - center.y) / (towards.y - center.y || 1e-9));
    const exit = Math.min(Math.max(...across), Math.max(...down));
    return exit > Math.max(Math.min(...across), Math.min(...down)) ? exit : 0;
  };
  const shape = withMargin(thing, thing.isFrozen ? gap + 10 : gap);
  const own = thing.shape === 'disc' ? shape.width / 2 / far : exitOf(shape);
  const notes = thing.boxes.slice(1).map((note) => exitOf(withMargin(note, gap)));
  return between(center, towards, Math.min(1, Math.max(own, ...notes)));
}

/**
 * Draws the links between processes and resources, and the lines from cells to their owners. It
 * reserves the space of their labels.
 */
export function linkElements(
  links: readonly DrawnLink[],
  things: readonly PlacedProcess[],
  surface: Surface & Pick<ProcessLayout, 'kind'>,
): readonly SvgElement[] {
  const byId = new Map(things.map((thing) => [thing.id, thing]));
  const owned = things.flatMap((thing) =>
    thing.owned.flatMap(({ owner, hue, isSettled, ...cell }) => {
      const to = byId.get(owner);
      if (to === undefined) return [];
      const from = { x: cell.x, y: cell.y + 3 };
      const end = edgeOf(to, { ...centerOf(to), y: cell.y });
      const y = (from.y + end.y) / 2;
      surface.lines?.push([from, end]);
      const d = `M${pathPoint(from)}C${[{ ...from, y }, { ...end, y }, end].map(pathPoint).join(' ')}`;
      return element('path', { class: lineKind(hue, !isSettled), d });
    }),
  );
  const drawn = links.flatMap((link) => {
    const from = byId.get(link.from);
    const to = byId.get(link.to);
    if (from === undefined || to === undefined || from === to) return [];
    return linkElement(link, lineBetween(from, to, things, surface.kind), surface);
  });
  return [...owned, ...drawn];
}

function lineKind(hue: number, isDotted: boolean): string {
  return `tie s${hue}${isDotted ? ' dotted' : ''}`;
}

/**
 * The line between a single process and one of several peers. It has one corner if there is room,
 * and is straight otherwise.
 */
export function lineBetween(
  from: PlacedProcess,
  to: PlacedProcess,
  things: readonly PlacedProcess[],
  kind: ProcessLayout['kind'],
): readonly Point[] {
  const a = centerOf(from);
  const b = centerOf(to);
  const isSingle = (one: PlacedProcess) =>
    things.filter(({ role }) => role === one.role).length < 2;
  const straight = [edgeOf(from, b), edgeOf(to, a)];
  if (kind === 'ring' || isSingle(from) === isSingle(to)) return straight;
  const corner = isSingle(from) === (kind === 'rows') ? { x: b.x, y: a.y } : { x: a.x, y: b.y };
  const others = things.flatMap((one) => (one === from || one === to ? [] : one.boxes));
  const isTight = [from, to].some(({ boxes }) =>
    overlaps(around(boxes), boxAround(corner, { width: 36, height: 36 })),
  );
  const line = isTight
    ? stepped(from, to, kind)
    : [edgeOf(from, corner), corner, edgeOf(to, corner)];
  return crosses(line, others) ? straight : line;
}

/**
 * A line from one row or column to the next. It has two bends in its middle, unless its ends are
 * directly opposite.
 */
function stepped(from: PlacedProcess, to: PlacedProcess, kind: ProcessLayout['kind']): Point[] {
  const a = centerOf(from);
  const b = centerOf(to);
  if (kind === 'rows') {
    const start = edgeOf(from, { x: a.x, y: b.y });
    const end = edgeOf(to, { x: b.x, y: a.y });
    const x = Math.max(to.x + 24, Math.min(to.x + to.width - 24, a.x));
    const y = (start.y + end.y) / 2;
    return Math.abs(x - a.x) < from.width / 2 - 16
      ? [
          { ...start, x },
          { ...end, x },
        ]
      : [start, { ...start, y }, { x, y }, { ...end, x }];
  }
  const start = edgeOf(from, { x: b.x, y: a.y });
  const end = edgeOf(to, { x: a.x, y: b.y });
  const y = Math.max(to.y + 22, Math.min(to.y + to.height - 22, a.y));
  const x = (start.x + end.x) / 2;
  return Math.abs(y - a.y) < from.height / 2 - 14
    ? [
        { ...start, y },
        { ...end, y },
      ]
    : [start, { ...start, x }, { x, y }, { ...end, y }];
}

function linkElement(link: DrawnLink, line: readonly Point[], surface: Surface): SvgElement {
  const { hue, isDotted, isArrow } = link;
  const [before, tip] = line.slice(-2) as [Point, Point];
  const shaft = isArrow ? [...line.slice(0, -1), toward(tip, before, 8)] : line;
  surface.lines?.push(line);
  const legs = line.slice(1).map((to, index) => [line[index] as Point, to] as const);
  const points = legs
    .sort(([a, b], [c, d]) => Math.abs(c.x - d.x) - Math.abs(a.x - b.x))
    .flatMap(([from, to]) => [0.5, 0.7, 0.3].map((part) => between(from, to, part)));
  const labels = link.label === '' ? [] : [170, 90].map((width) => labelPiece(link.label, width));
  const label = takeClear(surface, labels, [line], (piece) =>
    points.flatMap((point) =>
      placesBeside({ ...point, width: 0, height: 0 }, piece, 8, { ...surface, width: 0 }),
    ),
  );
  return element('g', { class: 'link' }, [
    element('path', { class: lineKind(hue, isDotted), d: roundedPath(shaft, 26) }),
    ...(isArrow
      ? [element('polygon', { class: `l${hue}`, points: pointsText(arrowHead(before, tip, 10)) })]
      : []),
    ...(label === undefined ? [] : [pieceAt(label.piece, label.place)]),
  ]);
}

/**
 * Draws faint lines between processes that communicate, except where a link or a partition is
 * drawn. Two roles get all their lines or none, because a single missing line would read as a cut.
 */
export function networkElement({
  things,
  links,
  partition,
  partners,
  layout,
}: InFlightPicture): SvgElement {
  const pairs = things.flatMap((one, at) =>
    things
      .slice(at + 1)
      .filter(({ role }) => role !== one.role || layout.orbit === undefined)
      .filter(({ id }) => partners.has([one.id, id].sort().join()))
      .map((other) => [one, other] as const),
  );
  const isJoinedOtherwise = (one: PlacedProcess, other: PlacedProcess) => {
    const owners = one.owned.map(({ owner }) => ({ from: one.id, to: owner }));
    return [...links, ...owners].some(({ from, to }) =>
      [one.id, other.id].every((id) => id === from || id === to),
    );
  };
  const wanted = (pairs.length > (layout.orbit === undefined ? 12 : 3) ? [] : pairs).filter(
    ([one, other]) =>
      !isJoinedOtherwise(one, other) &&
      (partition === undefined || !separates(partition, one.id, other.id)),
  );
  const byRoles = Map.groupBy(wanted, ([one, other]) => `${one.role} ${other.role}`);
  const lines = [...byRoles.values()].flatMap((own) => {
    const clear = own.flatMap(([one, other]) => {
      const others = things.flatMap((third) =>
        third === one || third === other ? [] : third.boxes,
      );
      return linesBetween(one, other)
        .filter((line) => !crosses(line, others))
        .slice(0, 1);
    });
    return clear.length === own.length ? clear.filter((line) => apart(...line) >= 24) : [];
  });
  const d = lines.map((line) => `M${line.map(pathPoint).join('L')}`).join('');
  return element('path', { class: 'orbit', d });
}

/**
 * The straight lines that can join two processes, best first: from center to center, and then
 * between the sides that face each other, which passes a neighbor in the same row or column.
 */
function linesBetween(one: PlacedProcess, other: PlacedProcess): (readonly [Point, Point])[] {
  const a = one.center;
  const b = other.center;
  const sidesOf = (thing: PlacedProcess, { x, y }: Point, towards: Point) => [
    edgeOf(thing, { x: towards.x, y }, 6),
    edgeOf(thing, { x, y: towards.y }, 6),
  ];
  const ends = sidesOf(other, b, a);
  const facing = sidesOf(one, a, b)
    .map((start, index) => [start, ends[index]!] as const)
    .filter((line) => !crosses(line, [one, other]));
  return [[edgeOf(one, b, 6), edgeOf(other, a, 6)], ...facing];
}

/**
 * Draws loops around quorums. A loop never encloses a non-member: it has a part for each run of
 * adjacent members, joined by arcs.
 */
export function loopElements(
  loops: readonly DrawnLoop[],
  things: readonly (Box & Pick<PlacedProcess, 'id' | 'shape'>)[],
  surface: Surface,
): readonly SvgElement[] {
  return loops.map(({ around: ids, label, hue, isDotted }, index) => {
    const strangers = things.filter(({ id }) => !ids.includes(id));
    const runs: Box[] = [];
    for (const member of things.filter(({ id }) => ids.includes(id))) {
      const longer = around([runs.at(-1) ?? member, member]);
      const isNeighbor = runs.length > 0 && !strangers.some((one) => overlaps(one, longer));
      runs.splice(runs.length - Number(isNeighbor), 1, isNeighbor ? longer : around([member]));
    }
    const parts = runs.map((run) => withMargin(run, 6 + 5 * (index % 3)));
    const arcs = parts.slice(1).map((part, at) => {
      const last = parts[at] as Box;
      const from = { x: last.x + last.width - Math.min(last.width, last.height) / 2, y: last.y };
      const to = { x: part.x + Math.min(part.width, part.height) / 2, y: part.y };
      const bend = { x: (from.x + to.x) / 2, y: Math.max(2, Math.min(from.y, to.y) - 30) };
      return `M${pathPoint(from)}Q${pathPoint(bend)} ${pathPoint(to)}`;
    });
    // Reserve the loop's outline, so that no message dot covers it.
    surface.taken.push(...parts.map((part) => ({ ...part, height: 1 })));
    const badge = badgePiece(label, hue, 190);
    const { x, y, width } = around(parts);
    const ends = [x + 16, x + width - 16 - badge.width, x + (width - badge.width) / 2];
    const places = [25, 50].flatMap((up) =>
      (index % 2 === 0 ? ends : [ends[1], ...ends]).map((left = x) =>
        keptOn(surface, { x: left, y: y - up, width: badge.width, height: badge.height }),
      ),
    );
    const place = takeFree(surface, places) ?? takeNearest(surface, places[0] as Box) ?? { x, y };
    const dashes = isDotted ? ' dashed' : '';
    const isRound = things.some(({ id, shape }) => ids.includes(id) && shape === 'disc');
    return element('g', { class: 'quorum' }, [
      ...parts.map((part) => {
        const rx = isRound ? Math.min(part.width, part.height, 130) / 2 : 20;
        return element('rect', { class: `lasso f${hue} s${hue}${dashes}`, ...part, rx });
      }),
      ...arcs.map((d) => element('path', { class: `seam s${hue}${dashes}`, d })),
      ...(label === '' ? [] : [pieceAt(badge, place)]),
    ]);
  });
}
