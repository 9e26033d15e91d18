import { exploredSteps, flowLayout, mergedSteps, type FlowLayout } from '#faultline/internal';
import { describe, expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { flowFaults } from '../../support/flow-faults.ts';

describe('the picture of a message flow', () => {
  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'can be shown: %s',
    (_id, protocol) => {
      const [size = '', other = size] = Object.keys(protocol.sizes);
      // Most message types occur early in the search.
      const steps = [size, other].map((one) =>
        exploredSteps(protocol, { size: one, statesMax: 150 }),
      );
      const merged = mergedSteps(steps);
      expect(merged && flowFaults(flowLayout(merged))).toEqual([]);
    },
  );

  it('is checked for labels that overlap, stick out or cross a line', () => {
    const text = { text: 'ask', x: 50, y: 40, anchor: 'middle', width: 30 } as const;
    const lane = { role: 'client', box: { x: 0, y: 0, width: 9, height: 9 }, x: 60, bottom: 90 };
    const row = {
      type: 'ask',
      from: 'client',
      to: 'client',
      points: [],
      label: text,
      size: text,
    };
    const picture = { title: '', caption: '', height: 90, lanes: [lane] };
    const layout: FlowLayout = { ...picture, width: 60, rows: [{ ...row, states: [] }] };
    expect(flowFaults(layout)).toEqual([
      '"ask" sticks out',
      '"ask" stands on the line of client',
      '"ask" and "ask" overlap',
      '"ask" sticks out',
      '"ask" stands on the line of client',
    ]);
  });
});
