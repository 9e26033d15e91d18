import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { withAids } from '../../check/aids.ts';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { PlainRun } from './plain-run.ts';

// A walker reaches the end in two steps, or in one jump.
const walker = createMachine({
  initial: 'start',
  states: {
    start: { on: { step: 'middle', jump: 'end' } },
    middle: { on: { step: 'end' } },
    end: {},
  },
});

const protocol = defineProtocol({
  id: 'walkers',
  roles: () => ({ walker: role(walker, { count: 2, stimuli: ['step', 'jump'] }) }),
  properties: ({ invariant }) => ({
    apart: invariant('the walkers are never both at the end', (view) =>
      view.all('walker').some((one) => !one.matches('end')),
    ),
  }),
});

/** Searches one state at a time until the search ends. */
function outcomeOf(model: ReturnType<typeof modelOf>) {
  const run = new PlainRun(model, withAids({}));
  while (run.advance(1));
  return run.outcome();
}

describe('The plain search', () => {
  it('visits each state once, and takes each step once', () => {
    expect(outcomeOf({ ...modelOf(protocol), properties: {} })).toMatchObject({
      ending: 'complete',
      distinctStates: 3 * 3,
      // The initial state, and the 3 transitions of each walker in each of the other walker's 3
      // states.
      generatedStates: 1 + 2 * 3 * 3,
      // The initial state, and one step of each walker.
      depth: 3,
    });
  });

  it('finds a shortest counterexample', () => {
    const [apart] = outcomeOf(modelOf(protocol)).properties;
    expect(apart?.verdict).toBe('violated');
    expect(apart?.trace?.steps.map(({ label }) => label)).toEqual([
      'stimulus jump at walker1',
      'stimulus jump at walker2',
    ]);
  });
});
