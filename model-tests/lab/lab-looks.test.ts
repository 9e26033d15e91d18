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

describe('the looks of processes', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'are declared, and can be drawn along walks: %s',
    (_, protocol) => {
      expect(Object.keys(protocol.looks)).not.toEqual([]);
      for (const size of Object.keys(protocol.sizes)) {
        for (const step of walk(protocol, size, 7)) {
          const drawing = drawingOf(step);
          expect(drawing.problems).toEqual([]);
          expect(JSON.stringify(drawing)).not.toMatch(/undefined|null|NaN|object/);
        }
      }
    },
  );
});
