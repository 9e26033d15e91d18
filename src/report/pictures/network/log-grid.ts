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

/** The height of the title and the legend. */
const headHeight = 26;
/** The height of the row that numbers the entries. */
const numbersHeight = 24;
const crackHeight = 14;
/** The least height of a row that can be read. */
const pitchMin = 30;

/**
 * Draws whole logs of peers in a grid, aligned by entry, with a title and a legend. A partition is
 * drawn across the grid. Long logs continue in further bands below, like the staves of a score.
 * When the height is used up, the cells get narrower. The grid exceeds the available height only if
 * the rows of a single band would otherwise be unreadable.
 */
export function logGrid(peers: readonly DrawnThing[], room: GridRoom): Piece {
  const { width, partition } = room;
  const sideOf = ({ id }: DrawnThing) => partitionSides(partition, id).join();
  const sides = [...Map.groupBy(peers, sideOf).values()];
  const logs = peers.map((row) => logOf(row)?.items ?? []);
  const longest = Math.max(...logs.map(({ length }) => length));
  const widest = Math.max(0, ...logs.flat().map(({ text }) => spanOf(text, typefaces.name)));
  const nameWidths = peers.map(({ name }) => spanOf(name, typefaces.name));
  const names = Math.min(width / 3, Math.max(...nameWidths));
  const free = width - names - 30;
  const readable = Math.max(1, Math.floor(free / Math.max(24, Math.min(90, widest + 12))));
  const extra = numbersHeight + crackHeight * Math.max(1, sides.length - 1);
  const bandsMax = Math.floor((room.height - headHeight) / (extra + pitchMin * peers.length));
  const bands = Math.max(1, Math.min(bandsMax, Math.ceil(longest / readable)));
  const usual = Math.min(readable, 6, Math.floor(free / 48));
  const count = Math.max(1, usual, Math.ceil(longest / bands));
  const rowRoom = ((room.height - headHeight) / bands - extra) / peers.length;
  const pitch = Math.floor(Math.max(pitchMin, Math.min(52, rowRoom)));
  const bandHeight = extra + pitch * peers.length;
  const size = pitch < 40 || widest > 24 || free / count < 30 ? 15 : 18;
  const isOneWay = partition?.oneWay === true;
  const drawn = Array.from({ length: bands }, (_, index) => {
    const band = { width, names, count, first: index * count, pitch, size, isOneWay };
    const transform = moveTo({ x: 0, y: headHeight + index * bandHeight });
    return element('g', { transform }, bandElements(sides, band));
  });
  const content = [headElement(room), ...drawn];
  return { kind: 'logs', width, height: headHeight + bands * bandHeight, content };
}

/** A part of the grid that shows the same range of entries for each peer. */
interface Band {
  readonly width: number;
  /** The width of the names of the peers. */
  readonly names: number;
  /** The index of its first entry, and the number of its entries. */
  readonly first: number;
  readonly count: number;
  /** The height of a row. */
  readonly pitch: number;
  /** The font size of an entry. */
  readonly size: number;
  readonly isOneWay: boolean;
}

/** @param sides - The peers, grouped by their side of a partition. */
function bandElements(sides: readonly (readonly DrawnThing[])[], band: Band): SvgElement[] {
  const { width, names, first, count, pitch, size, isOneWay } = band;
  const left = names + 30;
  const exact = (width - left + 4) / count;
  const column = exact < 12 ? exact : Math.floor(exact);
  const places = Array.from({ length: count }, (_, at) => left + at * column);
  const cell = { y: 0, width: column - Math.min(5, column / 8), height: pitch - 5 };
  const face = pitch < 36 ? typefaces.strong : typefaces.name;
  const rowElement = (row: DrawnThing, top: number) => {
    const y = cell.height / 2;
    const sign = row.isUp ? (row.isFrozen ? 'snow' : row.icon) : 'power';
    return element('g', { class: 'log', transform: moveTo({ x: 0, y: top }) }, [
      textAt(cutTo(row.name, names, face), { x: 0, y }, face, row.isUp ? '' : 'soft'),
      ...(sign ? [iconAt(sign, { x: names + 14, y }, 16, row.isUp ? '' : 'bad')] : []),
      ...places.map((x, index) => {
        const entry = logOf(row)?.items[first + index];
        if (entry === undefined) {
          const r = Math.min(2.5, column / 4);
          return element('circle', { class: 'vacant', cx: x + cell.width / 2, cy: y, r });
        }
        // A cell without room for a letter still shows its hue, and whether it is committed.
        const shown = cell.width < 14 ? { ...entry, text: '', note: '', replaces: '' } : entry;
        return cellElement(shown, { ...cell, x }, size);
      }),
    ]);
  };
  const rows = sides.flatMap((side, index) => {
    const top = numbersHeight + sides.slice(0, index).flat().length * pitch + index * crackHeight;
    const line = [0, width].map((x) => ({ x, y: top - crackHeight / 2 - 2 }));
    return [
      ...side.map((row, at) => rowElement(row, top + at * pitch)),
      ...(index === 0 ? [] : [crackElement({ points: jagged(line, 0.35), oneWay: isOneWay }, 3)]),
    ];
  });
  const every = Math.ceil((spanOf(String(first + count), typefaces.small) + 4) / column);
  const numbers = places.flatMap((x, index) => {
    const at = { x: x + cell.width / 2, y: numbersHeight / 2 };
    const number = String(first + index + 1);
    return index % every === 0 ? textAt(number, at, typefaces.small, 'mid soft') : [];
  });
  return [element('g', {}, numbers), ...rows];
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
