import { inspect, isDeepStrictEqual } from 'node:util';
import { shortened } from '../../report/text-layout.ts';
import type { InstanceEffect, InstanceOutput } from './instance.ts';
import { readableData } from './messages.ts';
import { ProgramInstance } from './program-instance.ts';

/**
 * Repeats the steps of each program of a run alone, with the same inputs, and compares all that
 * they do.
 *
 * This exposes a real clock, real randomness, and variables that outlive a start. Unlike a
 * repetition of the whole run, it also exposes a variable through which processes talk to each
 * other, even if each run resets it. A cache that changes no result passes.
 *
 * @throws FaultlineError `FL220` for the first difference.
 *
 * Cost: about that of the run.
 */
export async function requireRepeatable(programs: readonly ProgramInstance[]): Promise<void> {
  // Go in reverse order, so that a restarted process doesn't find the values that it left in a
  // shared variable before its crash.
  for (const { setup, log } of programs.toReversed()) {
    let step = 0;
    const replica = new ProgramInstance({ ...setup, mayLog: false, countSteps: () => step });
    try {
      for (const { number, input, clockMs, output } of log) {
        step = number;
        const difference = findDifference(output, await replica.step(input, clockMs));
        if (difference !== undefined) throw replica.differ(`it doesn't repeat: ${difference}`);
      }
    } finally {
      replica.stop();
    }
  }
}

function findDifference(first: InstanceOutput, second: InstanceOutput): string | undefined {
  const was = listFacts(first);
  const is = listFacts(second);
  const at = was.findIndex(
    (fact, index) => !isDeepStrictEqual(fact, is[index]) && factText(fact) !== factText(is[index]),
  );
  if (at < 0) return undefined;
  const describe = ([verb, value]: Fact) =>
    `${verb} ${shortened(JSON.stringify(readableData(value)), 200, '…')}`;
  return `in the run it ${describe(was[at]!)}, but alone and with the same inputs it ${describe(is[at]!)}`;
}

type Fact = readonly [verb: string, value: unknown];

/**
 * Formats a result for comparison as text, without stack traces. Deep equality is too strict:
 * invalid dates are never equal, and stacks differ between a run and its replay.
 */
function factText(fact: Fact | undefined): string {
  const whole = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity };
  return inspect(fact, { ...whole, customInspect: false }).replaceAll(/\\+n {4}at [^\\'"]*/g, '');
}

function listFacts({ effects, thrown, context, timers, stimuli, answers }: InstanceOutput): Fact[] {
  return [
    ...effects.map(describeEffect),
    ...(thrown === undefined ? [] : [['throws', thrownText(thrown.error)] as const]),
    ['ends in the state', context],
    ['has its next timer at', timers[0]?.dueMs],
    ['accepts', stimuli.map(({ type }) => type)],
    ['calls', answers.map(({ actor }) => actor)],
  ];
}

function describeEffect(effect: InstanceEffect): Fact {
  switch (effect.kind) {
    case 'send':
      return [`sends ${JSON.stringify(effect.to)}`, effect.packet.body];
    case 'write':
      return [`stores under "${effect.key}"`, effect.value];
    case 'observe':
      return ['observes', effect.event];
    case 'bind':
      return ['listens on', effect.endpoint];
  }
}

/** Whatever a program has thrown, as text without a stack. */
export function thrownText(error: unknown): string {
  const { name, message } = Object(error) as Partial<Error>;
  return typeof message === 'string' ? `${name ?? 'Error'}: ${message}` : inspect(error);
}
