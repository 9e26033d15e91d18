import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { fullLabelOf } from '../../engine/system/action.ts';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { selectedNode } from '../simulation/run.ts';
import { choicesTo, runOfScript } from '../simulation/script.ts';
import { stateGraph } from '../simulation/state-graph.ts';
import { ModelStepper } from '../simulation/stepper.ts';
import { storyProgress, taskChecker } from './follow-lesson.ts';
import type { Goal, Lesson } from './lesson.ts';
import { adviseOnTask, restOfSolution } from './tutor.ts';

const payer = createMachine({
  context: { payee: '' },
  initial: 'open',
  states: {
    open: {
      on: { pay: { target: 'paid', actions: assign({ payee: ({ event }) => String(event.to) }) } },
    },
    paid: { on: { thank: 'thanked' } },
    thanked: { on: { leave: 'gone' } },
    gone: {},
  },
});

const stimuli = [
  { type: 'pay', to: 'bob' },
  { type: 'pay', to: 'cy' },
  { type: 'thank', from: 'bob' },
  { type: 'thank', from: 'cy' },
  { type: 'leave', to: 'home' },
];
const bank = defineProtocol({ id: 'bank', roles: () => ({ ann: role(payer, { stimuli }) }) });
const stepper = new ModelStepper(modelOf(bank, {}));

const payBob = 'stimulus pay(to=bob) at ann';
const payCy = 'stimulus pay(to=cy) at ann';
const pay = 'stimulus pay at ann';
const after = (...steps: string[]) => selectedNode(runOfScript(stepper, { steps }));

/** A task and a story in which the payee gets paid. */
function lessonFor(payee: string, solution: readonly string[]): Lesson {
  const goal: Goal = ({ view }) => view.process('ann').context.payee === payee;
  const shared = { say: '', because: '', goal };
  const stages = [
    { kind: 'do', ...shared, hints: [''], solution },
    { kind: 'tell', ...shared, afresh: true, parts: [{ say: '', steps: solution }] },
  ] as const;
  return { kind: 'lesson', id: 'pay', title: '', about: '', stages };
}

describe('Stimuli that differ only in from or to', () => {
  it('have edges with different labels, and other stimuli keep theirs', () => {
    expect([...new Set(stateGraph(bank).edges.map(({ label }) => label))]).toEqual([
      payBob,
      payCy,
      'stimulus thank(from=bob) at ann',
      'stimulus thank(from=cy) at ann',
      'stimulus leave at ann',
    ]);
  });

  it('are graded as they were taken, and older homework means the first', () => {
    const solves = (payee: string, step: string) =>
      taskChecker(bank, lessonFor(payee, [step]))(0, [step]);
    expect([solves('cy', payCy), solves('cy', payBob)]).toEqual([true, false]);
    expect([solves('bob', pay), solves('cy', 'stimulus pay(to=c*')]).toEqual([true, true]);
  });

  it('are told apart from the solution of a task', () => {
    const task = { lesson: lessonFor('bob', [pay]), stage: 0 };
    expect(restOfSolution(task, after(payBob))).toEqual([]);
    expect(restOfSolution(task, after(payCy))).toBeUndefined();
  });

  it('can be named in a solution and in a story', () => {
    const lesson = lessonFor('cy', [payCy]);
    // With a search that is cut off at once, the hint comes from the solution.
    const { way } = adviseOnTask({ lesson, stage: 0 }, after(), () => true);
    expect(way?.actions.map(fullLabelOf)).toEqual([payCy]);
    expect(storyProgress(lesson, 1, [after(payCy).taken!.action])?.parts).toBe(1);
    expect(storyProgress(lesson, 1, [after(payBob).taken!.action])).toBeUndefined();
  });

  it('keep their choice in a link, although they lead to the same state', () => {
    expect(choicesTo(after(payBob, 'stimulus thank(from=cy) at ann')).choices).toEqual([0, 1]);
  });
});
