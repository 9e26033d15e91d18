import { modelOf } from '#faultline';
import { expect, it } from 'vitest';
import { paxos } from '../../../specs/paxos/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { networkElement } from '../../../src/report/pictures/network/links.ts';
import { inFlightPicture } from '../../../src/report/pictures/network/network-picture.ts';
import { begin, tipOf } from '../../../src/traces/simulation/run.ts';
import { ModelStepper } from '../../../src/traces/simulation/stepper.ts';

const rooms = [
  [358, 320],
  [512, 450],
  [768, 400],
  [824, 450],
  [890, 680],
  [1200, 760],
] as const;

// Each of two clients talks to each server. Redlock's clients also use a file, and Paxos's three
// acceptors tell a learner. In a small picture, five servers take two rows, and hide each other.
it.each([
  ['Redlock', modelOf(redlock, {}), [8, 8, 8, 8, 8, 8]],
  [
    'Redlock with five servers',
    modelOf(redlock, { parameters: { nodes: 5 } }),
    [2, 2, 12, 12, 12, 12],
  ],
  ['Paxos', modelOf(paxos, {}), [9, 9, 9, 9, 9, 9]],
])('draws all lines between two roles of %s, or none', (_, model, expected) => {
  const step = tipOf(begin(new ModelStepper(model)));
  const counts = rooms.map(([width, height]) => {
    const picture = inFlightPicture(step, { room: { width, height, isTouched: false } });
    return String(networkElement(picture).attributes.d).split('M').length - 1;
  });
  expect(counts).toEqual(expected);
});
