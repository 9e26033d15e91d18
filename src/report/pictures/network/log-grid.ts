import type { Partition } from '../../../protocol/faults.ts';
import { element, type SvgElement } from '../svg.ts';
import { crackElement, jagged, partitionSides } from './crack.ts';
import { cellElement } from './data-pieces.ts';
import { cutTo, iconAt, moveTo, spanOf, textAt, typefaces } from './pieces.ts';
import type { Dimensions, Piece } from './pieces.ts';
import type { DrawnCells, DrawnThing } from './process-look.ts';

/**
 * The log of a process, if it can be aligned with other logs in a grid. A group of replicas draws
 * its log inside its own shape.
 */
export function logOf({ cells, leader }: DrawnThing): DrawnCells | undefined {
  return leader === undefined ? cells.find(({ kind }) => kind === 'log') : undefined;
}

/** The processes whose logs are aligned in a grid: none, or at least two. */
export function peersWithLogs<Thing extends DrawnThing>(
  things: readonly Thing[],
): readonly Thing[] {
  const peers = things.filter((thing) => logOf(thing) !== undefined);
  return peers.length < 2 ? [] : peers;
}

/** The space for the grid of logs, and the partition to draw across it. */
interface GridRoom extends Dimensions {
  readonly partition: Partition | undefined;
}

const top = 50;
const crackHeight = 14;

/**
 * Draws the logs of peers in a grid, aligned by entry, with a title and a legend. A partition is
 * drawn across the grid. Long logs show only their end. The grid exceeds the available height only
 * if its rows would otherwise be unreadable.
 */
export function logGrid(peers: readonly DrawnThing[], room: GridRoom): Piece {
  const { width, partition } = room;
  const sideOf = ({ id }: DrawnThing) => partitionSides(partition, id).join();
  const sides = [...new Set(peers.map(sideOf))];
  const rows = sides.flatMap((side) => peers.filter((peer) => sideOf(peer) === side));
  const pitch = Math.floor(Math.max(30, Math.min(52, (room.height - top - 14) / rows.length)));
  const face = pitch < 36 ? typefaces.strong : typefaces.name;
  const names = Math.min(width / 3, Math.max(...rows.map(({ name }) => spanOf(name, face))));
  const logs = rows.map((row) => logOf(row)?.items ?? []);
  const longest = Math.max(...logs.map(({ length }) => length));
  const widest = Math.max(0, ...logs.flat().map(({ text }) => spanOf(text, typefaces.name)));
  const left = names + 30;
  const most = Math.max(1, Math.floor((width - left) / Math.max(36, Math.min(90, widest + 22))));
  const count = Math.min(most, Math.max(longest, Math.min(6, Math.floor((width - left) / 48))));
  const first = Math.max(0, longest - count);
  const column = Math.floor((width - left + 4) / count);
  const places = Array.from({ length: count }, (_, at) => left + at * column);
  const cell = { y: 0, width: column - 5, height: pitch - 5 };
  const size = pitch < 40 || widest > 24 ? 15 : 18;
  const tops = rows.map((row, at) => top + at * pitch + sides.indexOf(sideOf(row)) * crackHeight);
  const rowElements = rows.map((row, at) => {
    const y = cell.height / 2;
    const sign = row.isUp ? (row.isFrozen ? 'snow' : row.icon) : 'power';
    return element('g', { class: 'log', transform: moveTo({ x: 0, y: tops[at] ?? 0 }) }, [
      textAt(cutTo(row.name, names, face), { x: 0, y }, face, row.isUp ? '' : 'soft'),
      ...(sign ? [iconAt(sign, { x: names + 14, y }, 16, row.isUp ? '' : 'bad')] : []),
      ...places.map((x, index) => {
        const entry = logs[at]?.[first + index];
        return entry === undefined
          ? element('circle', { class: 'vacant', cx: x + cell.width / 2, cy: y, r: 2.5 })
          : cellElement(entry, { ...cell, x }, size);
      }),
    ]);
  });
  const cracks = sides.slice(1).map((side) => {
    const y = (tops[rows.findIndex((row) => sideOf(row) === side)] ?? 0) - crackHeight / 2 - 2;
    const line = [0, width].map((x) => ({ x, y }));
    return crackElement({ points: jagged(line, 0.35), oneWay: partition?.oneWay === true }, 3);
  });
  const numbers = places.map((x, index) => {
    const at = { x: x + cell.width / 2, y: top - 12 };
    return textAt(String(first + index + 1), at, typefaces.small, 'mid soft');
  });
  const content = [headElement(room), element('g', {}, numbers), ...rowElements, ...cracks];
  return { kind: 'logs', width, height: top + rows.length * pitch + crackHeight, content };
}

function headElement({ width }: GridRoom): SvgElement {
  let end = width;
  const legend = ['not yet', 'knows it is committed'].flatMap((text, isSettled) => {
    // The title and both entries of the legend need 264 px, so a narrower grid has only one entry.
    if (isSettled === 0 && width < 272) return [];
    const x = end - spanOf(text, typefaces.small);
    end = x - 36;
    const kind = isSettled === 1 ? 'f0 s0' : 'w0 s0 dashed';
    return [
      element('rect', { class: kind, x: x - 20, y: 3, width: 14, height: 14, rx: 3 }),
      textAt(text, { x, y: 10 }, typefaces.small, 'soft'),
    ];
  });
  return element('g', {}, [textAt('Logs', { x: 0, y: 10 }, typefaces.name), ...legend]);
}
