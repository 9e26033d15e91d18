import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { FaultlineError } from '../../../base/errors.ts';
import { chartOutline } from '../../../engine/statechart/chart-outline.ts';
import { lampOutline, plainEngine } from '../../samples.fixture.ts';
import { columnLayout, headerPlace, rowsPassed } from './layout.ts';

describe('columnLayout', () => {
  it('has each state in the place that the engine gives it, the words within', async () => {
    const { states, width, height } = await columnLayout(lampOutline, plainEngine);
    expect([width, height]).toEqual([1001, 600]);
    expect(states.map(({ path }) => path)).toEqual(lampOutline.states.map(({ path }) => path));
    // The picture, the chart, the dot in which it begins, the mark of the arrow into it, and then
    // this one.
    const off = states.find(({ path }) => path === 'off');
    expect(off?.box).toMatchObject({ x: 400, y: 200 });
    expect(off?.content.lines[0]).toMatchObject({ x: 414, runs: [{ text: 'off' }] });
    expect(off?.content.tags[0]).toMatchObject({ text: 'dark', box: { x: 414 } });
  });

  it('knows what holds others, and what is active together', async () => {
    const { states } = await columnLayout(lampOutline, plainEngine);
    const holding = states.filter(({ header }) => header !== undefined);
    expect(holding.map(({ path }) => path)).toEqual(['', 'on', 'on.colour']);
    const regions = states.filter(({ isRegion }) => isRegion);
    expect(regions.map(({ path }) => path)).toEqual(['on.colour', 'on.heat']);
  });

  it('has lines from where a state begins, with a dot but for history', async () => {
    const { starts } = await columnLayout(lampOutline, plainEngine);
    expect(starts.map(({ path, dot }) => [path, dot !== undefined])).toEqual([
      ['', true],
      ['on.colour', true],
      ['on.colour.last', false],
    ]);
  });

  it('has every arrow that leads somewhere, from its source to its target', async () => {
    const entersAgain = lampOutline.arrows.map((arrow) => ({ ...arrow, reenters: true }));
    const { arrows, states } = await columnLayout(
      { ...lampOutline, arrows: entersAgain },
      plainEngine,
    );
    expect(arrows.map(({ name }) => name)).toEqual([
      'on.fail',
      'off.on.press[0]',
      'on.after.patience',
      'on.heat.always',
      'on.onDone',
    ]);
    const corner = (path: string) => {
      const box = states.find((state) => state.path === path)?.box;
      return box && { x: box.x, y: box.y };
    };
    // The graph for the engine has this one the other way round: it leads back.
    expect(arrows[2]?.points).toEqual([corner('on'), corner('off')]);
    expect(arrows[1]).toMatchObject({
      label: { x: 7, y: 8 },
      content: { lines: [{ x: 11 }, {}, {}] },
    });
    expect(arrows[3]?.points).toEqual([corner('on.heat'), corner('on.heat')]);
  });

  it('lists an arrow to its own state in the state if it is not entered again', async () => {
    const { arrows, states } = await columnLayout(lampOutline, plainEngine);
    expect(arrows.map(({ name }) => name)).not.toContain('on.heat.always');
    const heat = states.find(({ path }) => path === 'on.heat');
    expect(heat?.content.lines.at(-1)).toMatchObject({ arrow: 'on.heat.always' });
  });

  it('has one line for all arrows between two states, with a label for each', async () => {
    const [fail] = lampOutline.arrows;
    const both = { ...lampOutline, arrows: [fail, { ...fail, name: 'on.jam', trigger: 'jammed' }] };
    const { arrows } = await columnLayout(both as typeof lampOutline, plainEngine);
    const [one, other] = arrows;
    expect(other?.points).toEqual(one?.points);
    expect(other?.label.width).toBe(one?.label.width);
    expect(other?.label.y).toBe((one?.label.y ?? 0) + (one?.label.height ?? 0));
  });

  it('reports an engine that leaves something out', async () => {
    const lost = columnLayout(lampOutline, (graph) => Promise.resolve({ id: graph.id }));
    await expect(lost).rejects.toThrow(FaultlineError);
    await expect(lost).rejects.toThrow('FL901');
  });
});

const band = { x: 100, y: 10, width: 200, height: 30 };
const vertical = (x: number, from = 0, to = 100) => [
  { x, y: from },
  { x, y: to },
];

describe('headerPlace', () => {
  it.each([
    ['nothing crosses', [], 0],
    ['what crosses leaves room', [vertical(170)], 0],
    ['a line touches the words', [vertical(120)], 24],
    ['there is room only behind the second line', [vertical(120), vertical(180)], 84],
    ['lines end above and start below', [vertical(120, 0, 10), vertical(130, 40, 90)], 0],
    ['a line passes on the left', [vertical(40), vertical(120)], 24],
  ])('finds a place when %s', (_when, ways, expected) => {
    expect(headerPlace(band, 60, ways)).toEqual({ shift: expected, needed: 0 });
  });

  it('asks for a wider state when there is no room', () => {
    const ways = [130, 170, 210, 260].map((x) => vertical(x));
    // The last line is at 260: the words fit between 264 and 324.
    expect(headerPlace(band, 60, ways)).toEqual({ shift: 0, needed: 224 });
  });

  it('avoids the whole of a line that runs along', () => {
    const way = [
      { x: 80, y: 20 },
      { x: 150, y: 20 },
      { x: 150, y: 80 },
    ];
    expect(headerPlace(band, 60, [way]).shift).toBe(54);
  });
});

/** A chart whose states lead to one another by these arrows. */
function rowsOf(states: number, arrows: readonly (readonly [from: number, to: number])[]): number {
  const names = Array.from({ length: states }, (_, place) => `s${place}`);
  const chart = setup({}).createMachine({
    id: 'chart',
    initial: 's0',
    states: Object.fromEntries(
      names.map((name, place) => [
        name,
        {
          on: Object.fromEntries(
            arrows.filter(([from]) => from === place).map(([, to]) => [`to${to}`, `s${to}`]),
          ),
        },
      ]),
    ),
  });
  return rowsPassed(chartOutline(chart));
}

describe('chart size', () => {
  it('counts one row for an arrow to the next state, and none for a loop', () => {
    expect(
      rowsOf(3, [
        [0, 1],
        [1, 2],
        [2, 2],
      ]),
    ).toBe(2);
  });

  it('counts each row that an arrow passes, in either direction', () => {
    // 0 → 1 → 2 → 3, one arrow past them and one back.
    expect(
      rowsOf(4, [
        [0, 1],
        [1, 2],
        [2, 3],
        [0, 3],
        [3, 0],
      ]),
    ).toBe(3 + 3 + 3);
  });

  it('counts one row for each arrow of a star, however many states it has', () => {
    expect(
      rowsOf(
        600,
        Array.from({ length: 599 }, (_, to) => [0, to + 1] as const),
      ),
    ).toBe(599);
  });
});
