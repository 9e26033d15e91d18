import { checkSync, defineProtocol, role, type Monitor } from '#faultline';
import { createMachine, emit, type AnyEventObject } from 'xstate';

/**
 * The names of the monitors that some interleaving of these observations violates.
 *
 * @param scripts - For each of the processes `a`, `b` and so on, what it observes, one event per
 *   step.
 */
export function violatedMonitors(
  monitors: Readonly<Record<string, Monitor>>,
  ...scripts: readonly (readonly AnyEventObject[])[]
): string[] {
  const roles = () =>
    Object.fromEntries(scripts.map((script, at) => ['abcdef'.charAt(at), scriptedRole(script)]));
  const { properties } = checkSync(defineProtocol({ id: 'observed', roles, monitors }));
  return properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);
}

function scriptedRole(script: readonly AnyEventObject[]) {
  const steps = script.map(
    (event, at) =>
      [`step${at}`, { on: { next: { target: `step${at + 1}`, actions: emit(event) } } }] as const,
  );
  const states = { ...Object.fromEntries(steps), [`step${script.length}`]: {} };
  return role(createMachine({ id: 'script', initial: 'step0', states }), {
    stimuli: [{ type: 'next' }],
  });
}
