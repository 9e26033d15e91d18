import { describe, expect, it } from 'vitest';
import { lampOutline } from '../samples.fixture.ts';
import { drawnOutline, insideOf, withShortLabels } from './simplify.ts';

type Outline = typeof lampOutline;
const arrowOf = ({ arrows }: Outline, name: string) =>
  arrows.find((one) => one.name === name) as (typeof arrows)[number];
const stateOf = ({ states }: Outline, path: string) =>
  states.find((one) => one.path === path) as (typeof states)[number];

describe('drawnOutline', () => {
  it('says where a state starts again that is neither left nor entered', () => {
    const restart = { ...lampOutline.arrows[0], source: 'on.colour', targets: ['on.colour'] };
    const arrows = [restart] as Outline['arrows'];
    const drawn = drawnOutline({ ...lampOutline, arrows });
    expect(drawn.arrows).toMatchObject([{ targets: [], leadsTo: 'red' }]);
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

describe('withShortLabels', () => {
  it('keeps every state and arrow, and cuts long guards', () => {
    const guard = 'context.attempts < context.attemptsMax';
    const arrows = lampOutline.arrows.map((arrow) => ({ ...arrow, guard }));
    const short = withShortLabels({ ...lampOutline, arrows });
    expect(short.states.map(({ path }) => path)).toEqual(
      lampOutline.states.map(({ path }) => path),
    );
    expect(short.arrows.map(({ targets }) => targets)).toEqual(
      arrows.map(({ targets }) => targets),
    );
    expect(arrowOf(short, 'off.on.press[0]')).toMatchObject({
      guard: 'context.attempts < contex…',
      effects: [],
    });
    expect(stateOf(short, 'off').entry).toEqual([]);
  });
});
