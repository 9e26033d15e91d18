import { describe, expect, it } from 'vitest';
import { modelOf } from '../../src/protocol/model.ts';
import type { Protocol } from '../../src/protocol/protocol.ts';
import { drawingOf } from '../../src/report/network/process-look.ts';
import { Step } from '../../src/traces/simulation/step.ts';
import { ModelStepper } from '../../src/traces/simulation/stepper.ts';
import { everySpec } from '../support/every-spec.ts';

/** The steps of a fixed, irregular walk. */
function walk(protocol: Protocol, size: string, seed: number): readonly Step[] {
  const stepper = new ModelStepper(modelOf(protocol, { size }));
  let step = new Step({ stepper, slots: stepper.starts[0] as Int32Array, choice: 0 });
  for (let random = seed; step.depth < 30 && step.enabled.length > 0;) {
    random = (random * 48271) % 2147483647;
    const choice = random % step.enabled.length;
    step = step.after(choice, step.enabled[choice]!);
  }
  return step.path;
}

const walks = new Map<Protocol, readonly Step[]>();

/** The steps of one walk in each size. */
function walksOf(protocol: Protocol): readonly Step[] {
  const steps =
    walks.get(protocol) ?? Object.keys(protocol.sizes).flatMap((size) => walk(protocol, size, 7));
  walks.set(protocol, steps);
  return steps;
}

describe('the looks of processes', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'are declared, and can be drawn along walks: %s',
    (_, protocol) => {
      expect(Object.keys(protocol.looks)).not.toEqual([]);
      for (const step of walksOf(protocol)) {
        const drawing = drawingOf(step);
        expect(drawing.problems).toEqual([]);
        expect(JSON.stringify(drawing)).not.toMatch(/undefined|null|NaN|object/);
      }
    },
  );

  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'come with a phrase for each message, timer and stimulus: %s',
    (_, protocol) => {
      const steps = walksOf(protocol).flatMap(({ enabled }) => enabled);
      const unsaid = steps
        .filter(({ action }) => ['deliver', 'stimulus', 'timeout'].includes(action.kind))
        .filter(({ says }) => says === undefined || /undefined|null|NaN|object/.test(says));
      expect([...new Set(unsaid.map(({ label }) => label))]).toEqual([]);
    },
  );
});
