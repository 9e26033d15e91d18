import { modelOf, type Protocol } from '#faultline';
import { TestModel } from '@xstate/test';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fromTransition } from 'xstate';
import { lamportClocks } from '../../../specs/lamport-clocks/spec.ts';
import { raft } from '../../../specs/raft/spec.ts';
import { redlock } from '../../../specs/redlock/spec.ts';
import { threePhaseCommit } from '../../../specs/three-phase-commit/spec.ts';
import { twoPhaseCommit } from '../../../specs/two-phase-commit/spec.ts';
import { vectorClocks } from '../../../specs/vector-clocks/spec.ts';
import { DrivenProcess } from '../../../src/testing/conformance/driven-process.ts';
import { expectConforms, type Implementation } from '../../../src/testing/index.ts';
import { TestScope } from '../../../src/testing/conformance/test-scope.ts';
import { localSteps, type LocalStepGraph } from '../../../src/testing/conformance/local-steps.ts';
import { LamportProcess, VectorProcess } from '../../model-based/implementations/clocks.ts';
import { adapt, type Host } from '../../model-based/implementations/host.ts';
import { RaftServer } from '../../model-based/implementations/raft-server.ts';
import { LockClient } from '../../model-based/implementations/redlock.ts';
import { ThreePhaseCoordinator } from '../../model-based/implementations/three-phase-commit.ts';
import { Participant } from '../../model-based/implementations/two-phase-commit.ts';

const roles = [
  implement(twoPhaseCommit, 'participant', Participant, 'does not save its yes'),
  implement(
    threePhaseCommit,
    'coordinator',
    ThreePhaseCoordinator,
    'aborts if an acknowledgment is missing',
  ),
  {
    ...implement(raft, 'server', RaftServer, 'does not save its vote'),
    parameters: { crashes: 1 },
  },
  implement(redlock, 'client', LockClient, 'keeps the validity timer after a release'),
  implement(lamportClocks, 'process', LamportProcess, 'ignores the timestamp of a message'),
  implement(vectorClocks, 'process', VectorProcess, 'ignores the timestamp of a message'),
];

/** How a comparison fails, as opposed to a mistake in the test. */
const difference = /deep-equal|timer too many|doesn't run/;

describe.each(roles)(
  '@xstate/test and the $role of $protocol.id',
  ({ protocol, parameters, role, bug, correct, broken }) => {
    it(`finds its own paths, which fail only if the class ${bug}`, async () => {
      const graph = localSteps(modelOf(protocol, { size: 'tiny', parameters })).find(
        (one) => one.declaration.role === role,
      )!;
      expect(graph.isComplete).toBe(true);
      expect(await driveShortestPaths(graph, correct)).toBe(graph.edges.length);
      await expect(driveShortestPaths(graph, broken)).rejects.toThrow(difference);
    });
  },
);

// `model-tests/model-based/` tests these three protocols in smaller models, and the others in this
// size.
const larger: readonly Protocol[] = [raft, lamportClocks, vectorClocks];

describe.each(roles.filter(({ protocol }) => larger.includes(protocol)))(
  '@xstate/test and the $role of $protocol.id, in a larger model,',
  ({ protocol, parameters, role, bug, correct, broken }) => {
    it(`runs the paths of expectConforms, which fail only if the class ${bug}`, async () => {
      const options = { size: 'tiny', parameters, role, TestModel };
      const [tested] = await expectConforms(protocol, { ...options, implementation: correct });
      expect(tested).not.toHaveProperty('complete');
      await expect(
        expectConforms(protocol, { ...options, implementation: broken }),
      ).rejects.toThrow(difference);
    });
  },
);

/** Pairs a role with its class, with and without a bug. */
function implement<Bug extends string>(
  protocol: Protocol,
  role: string,
  Class: new (input: never, host: Host, bug?: Bug) => { receive(event: never): void },
  bug: NoInfer<Bug>,
) {
  return {
    protocol,
    parameters: {},
    role,
    bug,
    correct: () => adapt((input: never, host) => new Class(input, host)),
    broken: () => adapt((input: never, host) => new Class(input, host, bug)),
  };
}

/**
 * Lets `@xstate/test` search the steps of a process, and drive an implementation along its shortest
 * paths. `@xstate/test` can't search the chart alone, because the other processes decide which
 * messages can arrive.
 *
 * @returns How many distinct steps were tested.
 */
async function driveShortestPaths(
  { declaration, edges }: LocalStepGraph,
  implementation: () => Implementation,
): Promise<number> {
  const events = edges.map((_, index) => ({ type: 'step' as const, index }));
  // The state of the model is the index of the last step, so paths to all states cover all steps.
  const logic = fromTransition((_, { index }: (typeof events)[number]) => index, -1);
  const model = new TestModel(logic, {
    events: ({ context }) => {
      const place = edges[context]?.to ?? 0;
      return events.filter(({ index }) => edges[index]!.from === place);
    },
  });
  const scope = new TestScope();
  onTestFinished(() => scope.close());
  const subject = new DrivenProcess(declaration, implementation, scope);
  const tested = new Set<number>();
  for (const path of model.getShortestPaths()) {
    await path.test({
      events: { step: ({ state }) => subject.take(edges[state.context]!.step) },
      states: {
        '*': ({ context }) => {
          if (context !== -1) tested.add(context);
        },
      },
    });
  }
  await subject.stop();
  return tested.size;
}
