import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { labelOf } from '../../engine/system/action.ts';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { selectedNode } from '../simulation/run.ts';
import { runOfScript } from '../simulation/script.ts';
import { ModelStepper } from '../simulation/stepper.ts';
import { violates, type DoStage, type Goal, type Lesson } from './lesson.ts';
import { adviseOnTask } from './tutor.ts';

/**
 * A walker goes from the hall to the garden, directly or through the kitchen. From the cellar,
 * stairs lead down forever.
 */
const house = defineProtocol({
  id: 'house',
  title: 'A house',
  sizes: { tiny: {} },
  roles: () => ({
    walker: role(
      createMachine({
        context: { floor: 0 },
        initial: 'hall',
        states: {
          hall: { on: { left: 'kitchen', out: 'garden', right: 'pit', down: 'cellar' } },
          kitchen: { on: { out: 'garden', right: 'hall' } },
          garden: {},
          pit: { on: { down: 'bottom' } },
          bottom: {},
          cellar: {
            on: {
              down: { actions: assign({ floor: ({ context }) => Number(context.floor) + 1 }) },
            },
          },
        },
      }),
      { stimuli: [{ type: 'left' }, { type: 'out' }, { type: 'right' }, { type: 'down' }] },
    ),
  }),
  constraint: (view) => view.process('walker').context.floor <= 2,
  properties: ({ invariant, stepInvariant }) => ({
    hungry: invariant('it is not in the kitchen', (view) => {
      return !view.process('walker').matches('kitchen');
    }),
    frontDoor: stepInvariant('it never takes the back door', (before, after) => {
      return !(
        before.process('walker').matches('kitchen') && after.process('walker').matches('garden')
      );
    }),
  }),
});

const stepper = new ModelStepper(modelOf(house, {}));
const labelsOf = (moves: string) =>
  moves.split(' ').flatMap((move) => (move === '' ? [] : `stimulus ${move} at walker`));
const isIn =
  (room: string): Goal =>
  ({ view }) =>
    view.process('walker').matches(room);

function placeOf(task: Partial<DoStage>) {
  const texts = { say: '', hints: [''], because: '' };
  const stage: DoStage = { kind: 'do', ...texts, goal: isIn('garden'), solution: [], ...task };
  const lesson: Lesson = { kind: 'lesson', id: 'walk', title: '', about: '', stages: [stage] };
  return { lesson, stage: 0 };
}

/** The step after which the task is hopeless, the steps that the way keeps, and its moves. */
function advice(moves: string, task: Partial<DoStage>, { statesMax = 200 } = {}) {
  const step = selectedNode(runOfScript(stepper, { steps: labelsOf(moves) }));
  const isEnough = (states: number) => states > statesMax;
  const { lostAt, way } = adviseOnTask(placeOf(task), step, isEnough);
  return [lostAt, way?.from, way?.actions.map((action) => labelOf(action).split(' ')[1]).join(' ')];
}

describe('the advice on a task', () => {
  const detour = { solution: labelsOf('left out') };

  it('is a shortest way, also if the author has a longer one', () => {
    expect(advice('', detour)).toEqual([undefined, 0, 'out']);
    expect(advice('left right left', detour)).toEqual([undefined, 3, 'out']);
  });

  it('names the first hopeless move, not the last one', () => {
    expect(advice('left right right down', detour)).toEqual([3, 2, 'out']);
  });

  it('visits a hopeless state once, however many moves it goes back', () => {
    const step = selectedNode(runOfScript(stepper, { steps: labelsOf('right down') }));
    const sizes: number[] = [];
    const isEnough = (states: number) => sizes.push(states) < 0;
    expect(adviseOnTask(placeOf({}), step, isEnough).lostAt).toBe(1);
    // Only the search from the hall finds a new state, the kitchen, before it reaches the garden.
    expect(sizes).toEqual([2]);
  });

  it('asks a goal about few states, if it reads little of them', () => {
    let calls = 0;
    const goal: Goal = (moment) => {
      calls += 1;
      return isIn('garden')(moment);
    };
    advice('down down down down', { goal }, { statesMax: 100 });
    expect(calls).toBeLessThan(50);
  });

  it('counts the steps of a task that limits them', () => {
    expect(advice('left right', { ...detour, stepsMax: 3 })).toEqual([undefined, 2, 'out']);
    expect(advice('left right', { ...detour, stepsMax: 2 })).toEqual([2, 1, 'out']);
  });

  it('gives no verdict if the search is cut off, and goes back to the author’s way', () => {
    expect(advice('down down down down', detour)).toEqual([undefined, 0, 'left out']);
    expect(advice('left right', detour, { statesMax: 0 })).toEqual([undefined, 2, 'out']);
  });

  it('says when its proof covers only the runs within the bounds', () => {
    const adviceAfter = (moves: string) => {
      const step = selectedNode(runOfScript(stepper, { steps: labelsOf(moves) }));
      return adviseOnTask(placeOf(detour), step, (states) => states > 50);
    };
    expect(adviceAfter('down down')).toMatchObject({ lostAt: 1, isInBounds: true });
    expect(adviceAfter('right down')).toMatchObject({ lostAt: 1, isInBounds: false });
  });

  it('leads beyond the bounds if only that reaches the goal', () => {
    const goal: Goal = (moment) =>
      isIn('garden')(moment) || moment.view.process('walker').context.floor === 5;
    expect(advice('down down down', { ...detour, goal })).toEqual([undefined, 3, 'down down down']);
  });

  it('ignores bounds that the author’s solution leaves', () => {
    const goal: Goal = ({ view }) => view.process('walker').context.floor === -1;
    const solution = labelsOf('down down down down');
    expect(advice('down', { goal, solution })).toEqual([undefined, undefined, undefined]);
  });

  it('has no way if no run reaches the goal', () => {
    expect(advice('left', { goal: () => false })).toEqual([0, undefined, undefined]);
  });

  // Each way ends in a state that a shorter one has reached before.
  it.each<[string, Goal, string]>([
    ['steps', (moment) => isIn('garden')(moment) && moment.steps.length === 3, 'left right out'],
    ['violated', violates('frontDoor'), 'left out'],
    [
      'wereViolated',
      (moment) => isIn('pit')(moment) && moment.wereViolated.includes('hungry'),
      'left right right',
    ],
    [
      'a copy of the moment',
      ({ view, ...path }) => view.process('walker').matches('kitchen') && path.isAgain,
      'left right left',
    ],
    ['isAgain', (moment) => isIn('kitchen')(moment) && moment.isAgain, 'left right left'],
  ])('keeps paths apart for a goal that reads %s', (_, goal, way) => {
    expect(advice('', { goal })).toEqual([undefined, 0, way]);
  });
});

describe('the advice on a task whose spec throws an error', () => {
  const fail = () => {
    throw new Error('rotten');
  };

  /** The walker is outside on the balcony and, a step farther away, in the garden. */
  function adviceIn(rotten: 'action' | 'property' | 'constraint', task: Partial<DoStage>) {
    const walker = createMachine({
      initial: 'hall',
      states: {
        hall: { on: { out: 'balcony', left: 'kitchen' } },
        kitchen: { on: { out: 'garden' } },
        balcony: { on: rotten === 'action' ? { out: { actions: assign(fail) } } : {} },
        garden: {},
      },
    });
    const protocol = defineProtocol({
      id: 'ruin',
      title: 'A ruin',
      sizes: { tiny: {} },
      roles: () => ({ walker: role(walker, { stimuli: [{ type: 'out' }, { type: 'left' }] }) }),
      constraint: (view) =>
        rotten !== 'constraint' || !view.process('walker').matches('balcony') || fail(),
      properties: ({ invariant }) => ({
        safe: invariant('it is safe', (view) => {
          return rotten !== 'property' || !view.process('walker').matches('balcony') || fail();
        }),
      }),
    });
    const step = selectedNode(runOfScript(new ModelStepper(modelOf(protocol, {})), { steps: [] }));
    const { lostAt, way } = adviseOnTask(placeOf(task), step, () => false);
    return [lostAt, way?.actions.map(labelOf)];
  }

  it.each(['action', 'property'] as const)('avoids a goal state whose %s throws', (rotten) => {
    const goal: Goal = (moment) => isIn('balcony')(moment) || isIn('garden')(moment);
    expect(adviceIn(rotten, { goal })).toEqual([undefined, labelsOf('left out')]);
  });

  it('gives no verdict if an action throws on the author’s way', () => {
    const task = { goal: () => false, solution: labelsOf('out out') };
    expect(adviceIn('action', task)).toEqual([undefined, undefined]);
  });

  it('goes on through a state whose constraint throws', () => {
    expect(adviceIn('constraint', { goal: () => false })).toEqual([0, undefined]);
  });
});
