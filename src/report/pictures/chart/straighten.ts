import { largest, type Box, type Point } from '../geometry.ts';
import { endGap, isStraight, type LayoutEdge, type LayoutNode, type LayoutPort } from './graph.ts';

type Side = 'NORTH' | 'EAST' | 'SOUTH' | 'WEST';

/** Where a line meets a box. */
interface End {
  readonly edge: LayoutEdge;
  readonly kind: 'sources' | 'targets';
  readonly point: Point;
}

/**
 * The maximum size of a box with fixed ports. A box that would have to be larger keeps the line
 * ends that ELK chooses.
 */
const sizeMax = 240;

/**
 * Pins the lines of the main path to the middle of their boxes, so that they form one straight
 * line. ELK spreads the ends of all lines evenly over a side, which shifts the path at each state.
 *
 * @param placed - A layout of the graph. The other ends keep the order that they have there.
 */
export function straightened(graph: LayoutNode, placed: LayoutNode): LayoutNode {
  const boxes = new Map(descendantsOf(placed).map((node) => [node.id, node as Box]));
  const sections = new Map(placed.edges?.map(({ id, sections }) => [id, sections?.[0]]));
  const ends = (graph.edges ?? []).flatMap((edge): readonly End[] => {
    const section = sections.get(edge.id);
    if (section === undefined) return [];
    return [
      { edge, kind: 'sources', point: section.startPoint },
      { edge, kind: 'targets', point: section.endPoint },
    ];
  });
  const pinned = new Set<string>();
  const pin = (node: LayoutNode): LayoutNode => {
    if (node.children !== undefined) return { ...node, children: node.children.map(pin) };
    const own = ends.filter(({ edge, kind }) => edge[kind].includes(node.id));
    const box = boxes.get(node.id);
    if (box === undefined || own.length < 2 || !own.some(({ edge }) => isStraight(edge)))
      return node;
    const { ports, ...size } = portsOf(own, box);
    if (size.width > Math.max(box.width, sizeMax) || size.height > Math.max(box.height, sizeMax))
      return node;
    for (const { id } of ports) pinned.add(id);
    const layoutOptions = { ...node.layoutOptions, 'elk.portConstraints': 'FIXED_POS' };
    return { ...node, ...size, ports, layoutOptions };
  };
  const whole = pin(graph);
  const endOf = (edge: LayoutEdge, kind: End['kind']) =>
    pinned.has(portId({ edge, kind })) ? [portId({ edge, kind })] : edge[kind];
  const edges = (graph.edges ?? []).map((edge) => {
    return { ...edge, sources: endOf(edge, 'sources'), targets: endOf(edge, 'targets') };
  });
  return { ...whole, edges };
}

/** A node, and all nodes inside it. */
export function descendantsOf(node: LayoutNode): readonly LayoutNode[] {
  return [node, ...(node.children ?? []).flatMap(descendantsOf)];
}

function portId({ edge, kind }: Pick<End, 'edge' | 'kind'>): string {
  return `${kind} of ${edge.id}`;
}

/** The positions of the line ends on a box, and the size that the box needs for them. */
function portsOf(ends: readonly End[], box: Box) {
  const sides = (['NORTH', 'EAST', 'SOUTH', 'WEST'] as const).map((side) => {
    const axis = side === 'NORTH' || side === 'SOUTH' ? 'x' : 'y';
    const own = ends
      .filter(({ point }) => sideOf(point, box) === side)
      .sort((one, other) => one.point[axis] - other.point[axis]);
    const isAlongPath = axis === 'x';
    const at = isAlongPath ? own.findIndex(({ edge }) => isStraight(edge)) : -1;
    const middle = at < 0 ? (own.length - 1) / 2 : at;
    // The ends of loops keep their distances, for which their labels were placed.
    const center = axis === 'x' ? box.x + box.width / 2 : box.y + box.height / 2;
    const offsets = own.map(({ point }, index) =>
      isAlongPath ? (index - middle) * endGap : point[axis] - center,
    );
    return { side, axis, own, offsets };
  });
  const needed = (axis: 'x' | 'y') =>
    2 *
    (largest(sides.flatMap((one) => (one.axis === axis ? one.offsets.map(Math.abs) : []))) + 10);
  // ELK places nodes at integer coordinates, so only an even size puts the center on one too.
  const even = (size: number) => 2 * Math.ceil(size / 2);
  const width = even(Math.max(box.width, needed('x')));
  const height = even(Math.max(box.height, needed('y')));
  const ports = sides.flatMap(({ side, axis, own, offsets }) =>
    own.map((end, index): LayoutPort => {
      const offset = offsets[index]!;
      return {
        id: portId(end),
        x: axis === 'x' ? width / 2 + offset : side === 'EAST' ? width : 0,
        y: axis === 'y' ? height / 2 + offset : side === 'SOUTH' ? height : 0,
        layoutOptions: { 'elk.port.side': side },
      };
    }),
  );
  return { width, height, ports };
}

function sideOf({ x, y }: Point, box: Box): Side {
  if (y < box.y + 0.5) return 'NORTH';
  if (y > box.y + box.height - 0.5) return 'SOUTH';
  return x < box.x + 0.5 ? 'WEST' : 'EAST';
}
