import { fc, it as property } from '@fast-check/vitest';
import Elk from 'elkjs/lib/elk.bundled.js';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { chartOutline, type ChartOutline } from '../../../src/engine/statechart/chart-outline.ts';
import { namesOfArrow } from '../../../src/report/pictures/chart/brief.ts';
import type { LayoutEngine } from '../../../src/report/pictures/chart/graph.ts';
import { countCrossedArrows, type PlacedState } from '../../../src/report/pictures/chart/layout.ts';
import {
  outlinePages,
  pagesPicture,
  type ChartPage,
} from '../../../src/report/pictures/chart/subcharts.ts';
import { pictureText } from '../../../src/report/pictures/svg.ts';
import { layoutFaults } from '../../support/layout-faults.ts';

const elk = new Elk.default();
const engine: LayoutEngine = (graph) => elk.layout(graph as never) as never;
const outlineFor = (config: object) => chartOutline(createMachine({ id: 'm', ...config }));
const numbered = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

/**
 * Draws a chart, and requires that its pictures can be read and show every transition truthfully.
 */
async function drawChecked(outline: ChartOutline): Promise<readonly ChartPage[]> {
  const pages = await outlinePages(outline, engine);
  const picture = pagesPicture(pages);
  const sizes = [...pictureText(picture).matchAll(/font-size="(\d+)"/g)].map(([, size]) => +size!);
  expect((Math.min(...sizes) * 880) / picture.width).toBeGreaterThanOrEqual(11);
  expect(pages.flatMap(({ layout }) => layoutFaults(layout))).toEqual([]);
  const missing = outline.arrows.filter((arrow) => !pages.some((page) => shows(page, arrow)));
  expect(missing.map(({ name }) => name)).toEqual([]);
  return pages;
}

/** Whether a reader can tell from a picture exactly where a transition starts and ends. */
function shows({ layout }: ChartPage, { name, source, targets }: ChartOutline['arrows'][number]) {
  const [target = source] = targets;
  const keyOf = (path: string) => (path === '' ? 'm' : path.split('.').at(-1)!);
  const wordsIn = ({ lines }: Pick<PlacedState['content'], 'lines'>) =>
    lines.flatMap(({ runs }) => runs.flatMap(({ text }) => text.split(/[\s,.]+/)));
  const stateAt = (path: string) => layout.states.find((state) => state.path === path);
  const lines = stateAt(source)?.content.lines ?? [];
  const written = wordsIn({
    lines: lines.filter(({ arrow }) => arrow?.split('\n').includes(name)),
  });
  if (written.length > 0) return target === source || written.includes(keyOf(target));
  const isListedIn = (box: PlacedState) => {
    const words = wordsIn(box.content);
    const isNamed = words.includes(keyOf(source));
    if (words.includes('other')) return !isNamed;
    return isNamed || (words.join(' ') === 'any state' && source === layout.states[0]!.path);
  };
  return layout.arrows.some((arrow) => {
    const isAt = (end: string, path: string) =>
      end === path ||
      (stateAt(end)!.isClosed === true && wordsIn(arrow.content).includes(keyOf(path)));
    const start = stateAt(arrow.source)!;
    return (
      namesOfArrow(arrow.name).includes(name) &&
      isAt(arrow.target, target) &&
      (isAt(arrow.source, source) || (start.isList === true && isListedIn(start)))
    );
  });
}

describe('the pictures of a large chart', () => {
  it('are an overview, and a linked picture for each closed state', async () => {
    const region = (name: string) => {
      const steps = numbered(5, 'step');
      const states = steps.map((step, at) => {
        const on = { [`${name}_went_on`]: steps[(at + 1) % 5], [`${name}_lost_${at}`]: '#m.off' };
        return [step, { on }] as const;
      });
      return [name, { initial: 'step0', states: Object.fromEntries(states) }] as const;
    };
    const regions = Object.fromEntries(['boiler', 'pump', 'fan', 'valve'].map(region));
    const states = {
      off: { on: { start: 'running' } },
      running: { type: 'parallel', states: regions },
    };
    const pages = await drawChecked(outlineFor({ initial: 'off', states }));
    const closed = Object.keys(regions).map((name) => `running.${name}`);
    expect(pages.map(({ inside }) => inside)).toEqual([undefined, ...closed]);
    expect(closed.map((name) => pages[0]!.pageOf({ kind: 'state', name }))).toEqual([1, 2, 3, 4]);
    const { lines } = pages[0]!.layout.states.find(({ key }) => key === 'fan')!.content;
    expect(lines.map(({ runs }) => runs[0]!.text)).toContain('on fan_went_on');
  });

  it('show an event from many states to one once, and run downward', async () => {
    const steps = numbered(12, 'question');
    const chain = steps.map(
      (step, at) => [step, { on: { next: steps[at + 1] ?? 'sent', quit: 'left' } }] as const,
    );
    const states = { ...Object.fromEntries(chain), sent: { type: 'final' }, left: {} };
    const [page, ...others] = await drawChecked(outlineFor({ initial: steps[0], states }));
    const { arrows, width, height } = page!.layout;
    const quits = arrows.filter(({ target }) => target === 'left');
    expect([others, quits.length, height > width]).toEqual([[], 1, true]);
  });

  it('keep the lines between the steps of a wizard that can resume at each', async () => {
    const steps = numbered(10, 'question');
    const chain = steps.map(
      (step, at) => [step, { on: { next: steps[at + 1], back: steps[at - 1] } }] as const,
    );
    const jumps = Object.fromEntries(steps.map((step) => [`resume_at_${step}`, step]));
    const states = {
      loading: { on: { skip: 'done', load: 'loaded' } },
      loaded: { on: jumps },
      ...Object.fromEntries(chain),
      done: { type: 'final' },
    };
    const [page] = await drawChecked(outlineFor({ initial: 'loading', states }));
    const forward = page!.layout.arrows.filter(({ name }) => name.endsWith('.on.next'));
    expect(forward.map(({ source }) => source).sort()).toEqual(steps.slice(0, -1));
  });

  it.each([
    ['a star', (from: number) => from === 0],
    ['a clique', (from: number, to: number) => from < 7 && to < 7],
  ])('fit if it is flat and wide: %s', async (_shape, isLinked) => {
    const names = numbered(16, 'destinationNumber');
    const states = names.map((name, from) => {
      const targets = names.filter((_, to) => isLinked(from, to));
      return [
        name,
        { on: Object.fromEntries(targets.map((to) => [`${from}_${to}`, to])) },
      ] as const;
    });
    const [page] = await drawChecked(
      outlineFor({ initial: names[0], states: Object.fromEntries(states) }),
    );
    expect(countCrossedArrows(page!.layout)).toBeLessThanOrEqual(5);
  });

  property.prop([largeOutlines()], { numRuns: 6, endOnFailure: true })(
    'show every transition',
    async (outline) => {
      await drawChecked(outline);
    },
  );
});

/** Charts of 12 to 22 states, in which a few events and targets recur. */
function largeOutlines(): fc.Arbitrary<ChartOutline> {
  const index = fc.nat(1000);
  const state = fc.record({ parent: index, isParallel: fc.boolean() });
  const arrow = fc.record({ from: index, to: index, isCommon: fc.boolean() });
  return fc
    .tuple(
      fc.array(state, { minLength: 12, maxLength: 22 }),
      fc.array(arrow, { minLength: 16, maxLength: 30 }),
    )
    .map(([shapes, arrows]) => {
      const nodes = [{ id: 'm', states: {}, on: {} } as RandomNode];
      for (const [at, { parent, isParallel }] of shapes.entries()) {
        const around = nodes[parent % 2 === 0 ? 0 : parent % Math.min(nodes.length, 5)]!;
        const id = `state${at}`;
        nodes.push((around.states[id] = { id, states: {}, on: {} }));
        if (around.initial === undefined && isParallel && at % 2 === 1) around.type = 'parallel';
        around.initial ??= id;
      }
      for (const [at, { from, to, isCommon }] of arrows.entries()) {
        const target = nodes[isCommon ? nodes.length - 1 : to % nodes.length]!;
        nodes[from % nodes.length]!.on[isCommon ? 'reset' : `eventNumber${at}`] = `#${target.id}`;
      }
      return outlineFor(nodes[0]!);
    });
}

interface RandomNode {
  readonly id: string;
  readonly states: Record<string, RandomNode>;
  readonly on: Record<string, string>;
  type?: 'parallel';
  initial?: string;
}
