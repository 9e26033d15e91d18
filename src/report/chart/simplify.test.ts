import { describe, expect, it } from 'vitest';
import { lampOutline } from '../samples.fixture.ts';
import { arrowTexts, noNotes, stateTexts } from './labels.ts';
import { drawnOutline, everything, insideOf, moreClosed, simplification } from './simplify.ts';

type Outline = typeof lampOutline;
const arrowOf = ({ arrows }: Outline, name: string) =>
  arrows.find((one) => one.name === name) as (typeof arrows)[number];
const stateOf = ({ states }: Outline, path: string) =>
  states.find((one) => one.path === path) as (typeof states)[number];

describe('drawnOutline', () => {
  it('writes where a listed arrow leads into the state in which it starts', () => {
    const listed = new Set(['off.on.press[0]', 'on.onDone']);
    const drawn = drawnOutline(lampOutline, { ...everything, listed });
    expect(arrowOf(drawn, 'off.on.press[0]').targets).toEqual([]);
    expect(stateTexts(stateOf(drawn, 'off'), { ...drawn, notes: noNotes })).toContain(
      '1. press [hasPower] → on / glow, hum',
    );
    expect(arrowTexts(arrowOf(drawn, 'on.onDone'), { ...drawn, notes: noNotes })).toEqual([
      'done → last',
    ]);
  });

  it('says where a state starts again that is neither left nor entered', () => {
    const restart = { ...lampOutline.arrows[0], source: 'on.colour', targets: ['on.colour'] };
    const arrows = [restart] as Outline['arrows'];
    const drawn = drawnOutline({ ...lampOutline, arrows }, everything);
    expect(drawn.arrows).toMatchObject([{ targets: [], leadsTo: 'red' }]);
  });

  it('counts the states inside a closed one, and keeps the arrows from and to them', () => {
    const drawn = drawnOutline(lampOutline, { ...everything, closed: new Set(['on']) });
    expect(drawn.states.map(({ path }) => path)).toEqual(['', 'off', 'on', 'broken']);
    expect(stateOf(drawn, 'on')).toMatchObject({ kind: 'atomic', initial: null, hidden: 4 });
    expect(arrowOf(drawn, 'off.on.press[0]').targets).toEqual(['on']);
    expect(arrowOf(drawn, 'on.onDone')).toMatchObject({ targets: [], leadsTo: 'last' });
    expect(arrowOf(drawn, 'on.heat.always')).toBeUndefined();
  });
});

describe('moreClosed', () => {
  const box = (height: number) => ({ x: 0, y: 0, width: 10, height });
  const states = [
    { path: '', kind: 'compound', box: box(100) },
    { path: 'on', kind: 'compound', box: box(90) },
    { path: 'on.left', kind: 'compound', box: box(20) },
    { path: 'on.right', kind: 'parallel', box: box(10) },
    { path: 'on.simple', kind: 'atomic', box: box(40) },
    { path: 'off', kind: 'compound', box: box(9) },
  ] as const;

  it('closes the largest innermost states together, then those around them, never the chart', () => {
    const first = moreClosed(states, new Set(['closed']));
    expect([...first]).toEqual(['closed', 'on.left', 'on.right']);
    const rest = states.filter(({ path }) => !first.has(path));
    expect([...moreClosed(rest, first)].slice(3)).toEqual(['on']);
    expect(moreClosed(states.slice(0, 1), first)).toEqual(first);
  });
});

describe('insideOf', () => {
  it('is a chart of what is inside a state', () => {
    const inside = insideOf(lampOutline, 'on') as Outline;
    expect(inside.states[0]).toMatchObject({ path: 'on', parent: null });
    expect(inside.states).toHaveLength(5);
    expect(arrowOf(inside, 'on.after.patience')).toMatchObject({ targets: [], leadsTo: 'off' });
    expect(insideOf(lampOutline, 'o')).toBeUndefined();
  });
});

describe('simplification', () => {
  const line = (name: string, source: string, target: string, length: number) => {
    const points = [0, length].map((y) => ({ x: 0, y }));
    return { name, source, target, points };
  };
  const lines = [
    line('near', 'off', 'broken', 100),
    line('far', 'off', 'broken', 900),
    line('around', 'off', 'on', 100),
    line('again', 'off', 'on', 200),
    line('out', 'on.colour.red', 'off', 100),
  ];

  it.each([
    [500, ['far']],
    [0, ['again']],
  ])('leaves out lines that are longer than %d', (lengthMax, expected) => {
    const { listed } = simplification(lampOutline, lines, { before: everything, lengthMax });
    expect([...listed]).toEqual(expected);
  });

  it('keeps one line to the state to which most arrows lead, and one from there', () => {
    const [arrow] = lampOutline.arrows;
    const arrows = ['off', 'on', 'on.colour'].map((source) => {
      return { ...arrow, source, targets: ['broken'] };
    }) as Outline['arrows'];
    const long = [
      line('to it', 'off', 'broken', 900),
      line('longer', 'off', 'broken', 950),
      line('from it', 'broken', 'off', 900),
      line('elsewhere', 'off', 'other', 900),
    ];
    const options = { before: everything, lengthMax: 500 };
    const { listed } = simplification({ ...lampOutline, arrows }, long, options);
    expect([...listed]).toEqual(['longer', 'elsewhere']);
  });
});
