import { dirname } from 'node:path';
import { expect } from 'vitest';
import { pingPong } from '../../../specs/ping-pong/spec.ts';
import { exitCodeOf } from '../../../src/cli/options/options.ts';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { checkWithThree } from '../../searches/cluster/three-processes.ts';
import { lampSpec, neverPressed, staysDark, staysUp } from './lamps.ts';
import { jsonOf, says, written, type Rows } from './row.ts';

const abstract = 'two-phase-commit-abstract --size tiny';
const commit = 'two-phase-commit --participants 1';

function machine(name: string, config: string): string {
  const code = `import { assign, createMachine } from 'xstate'; export const machine = createMachine(${config});`;
  return written(`${name}/machine.ts`, code);
}

const counter = `{ context: { n: 0 }, on: { add: { actions: assign({ n: ({ context }) => context.n + 1 }) } } }`;

const blinks =
  "properties: ({ alwaysReachable, reachable }) => ({ blinks: alwaysReachable('it is off', isOff), lit: reachable('it is lit', (view) => !isOff(view)) })";

/** The rows about searches whose options or models leave something out. */
export const searchRows: Rows = {
  check: {
    'the protocol declares no properties': async () => {
      const line = `check ${lampSpec('bare')}`;
      expect(await jsonOf(line)).toMatchObject({ properties: [] });
      return says(line, 'Nothing was checked: there are no properties.');
    },
    'none of its properties applies to these parameters': async () => {
      const dark = "{ ...invariant('it is dark', isOff), asked: ({ strict }) => strict }";
      const fields = `parameters: { strict: boolean() }, properties: ({ invariant }) => ({ dark: ${dark} })`;
      const line = `check ${lampSpec('unasked', fields)}`;
      expect(await jsonOf(line)).toMatchObject({ verdict: 'unknown', notAsked: ['dark'] });
      return says(line, 'there are no properties for these parameters');
    },
    'no step is possible': () =>
      says(`check ${lampSpec('still', neverPressed)}`, 'No step is possible', 'state on'),
    '`--only` leaves out properties': async () => {
      const line = `check ${commit} --only agreement`;
      const skipped = expect.arrayContaining(['decides']) as unknown;
      expect(await jsonOf(line)).toMatchObject({ skipped });
      expect(await jsonOf(`${line} --faults-up-to 0`)).toMatchObject({ skipped });
      await says(`${line} --faults-up-to 0`, 'Left out by --only: ');
      return says(line, 'Left out by --only: ');
    },
    '`--depth-max` or a constraint cuts off states': async () => {
      const line = `check ${lampSpec('shallow', staysDark)} --depth-max 1`;
      expect(await jsonOf(line)).toMatchObject({ verdict: 'holds in bounds', frontier: 1 });
      const constrained = lampSpec('constrained', `${staysUp}, constraint: isOff`);
      await says(
        `check ${constrained}`,
        'Holds within the constraint',
        'the constraint cut off 1 step',
      );
      return says(line, 'Holds in every run with up to 0 steps');
    },
    '`--faults-up-to` allows fewer faults than the protocol': async () => {
      const line = `check ${commit} --crashes 1 --faults-up-to 0`;
      expect(await jsonOf(line)).toMatchObject({ verdict: 'holds in bounds', faultsPossible: 1 });
      return says(line, 'Holds in bounds without a fault; up to 1 can occur.');
    },
    '`--symmetry` or `--cluster` skips liveness properties': async () => {
      const [shared] = await checkWithThree(pingPong, { size: 'tiny' });
      expect(shared?.properties.map(({ why }) => why).join()).toContain('no liveness properties');
      expect(shared && exitCodeOf(shared)).toBe(3);
      const line = 'check two-phase-commit --participants 2 --crashes 0 --symmetry';
      return says(line, 'decides no liveness properties', 'Unknown.');
    },
    "an expected violation doesn't happen, or a mutation isn't caught": async () => {
      const expected = lampSpec('mended', `${staysUp}, expectations: { up: 'violated' }`);
      await says(`check ${expected}`, 'A violation was expected and did not happen: up.');
      return says(`check ${commit} --mutation send-before-log --crashes 0`, 'is not caught');
    },
    '`--watch` is ended, whatever the last check said': async () => {
      const { code } = await faultline(['check', lampSpec('watched', staysUp), '--watch'], {
        onStderr: (text, child) => text.includes('Waiting for changes.') && child.kill('SIGINT'),
      });
      return code;
    },
    'a folder has a protocol without properties': () =>
      says(`check ${dirname(lampSpec('bare'))}`, 'no properties to check, 2 states', '1 checked.'),
    'a single machine has more states than the limit': async () => {
      const line = `check ${machine('counter', counter)} --states-max 20`;
      expect(await jsonOf(line)).toMatchObject({
        verdict: 'no violation found',
        ending: 'statesMax',
      });
      await says(`check ${machine('counter', counter)} --depth-max 5`, 'every path of up to');
      return says(line, 'Visited 20 states', 'every path of up to 18 events');
    },
    "a part of a single machine can't be explored": () => {
      const config = `{ initial: 'a', states: { a: { on: { skip: 'c' }, after: { 1: { guard: 'isFree', target: 'b' } } }, b: {}, c: {} } }`;
      return says(`check ${machine('unexplored', config)}`, 'not explored', 'isFree');
    },
    'a limit keeps a single machine in its initial state': () =>
      says(`check ${machine('counter', counter)} --states-max 1`, 'Only the initial state'),
    'generated payloads keep it there': async () => {
      const guard = '({ event }) => event.code.length * 3 === 51';
      const config = `{ initial: 'a', states: { a: { on: { go: { guard: ${guard}, target: 'b' } } }, b: {} } }`;
      const line = `check ${machine('locked', config)}`;
      expect(await jsonOf(line)).toMatchObject({
        machine: { reached: { states: { count: 1, all: 2 } } },
      });
      return says(
        line,
        'not reached with generated payloads: b',
        'Only the initial state was visited',
      );
    },
  },
  walk: {
    'the walks find no violation': async () => {
      const line = `walk ${abstract} --walks 20 --seed 1`;
      expect(await jsonOf(line)).toMatchObject({ verdict: 'no violation found', walks: 20 });
      return says(line, '20 walks', 'states that they did not visit are unchecked');
    },
    'they meet no fault, witness, fair behavior or expected violation': async () => {
      const line = `walk ${commit} --mutation send-before-log --walks 2 --depth 2 --fault-weight 0 --seed 1`;
      expect(await jsonOf(line)).toMatchObject({ faultSteps: 0, steps: 2 });
      return says(
        line,
        'No walk had a fault',
        'Not reached: canCommit',
        'Not judged on any walk: ',
        'A violation was expected, but not found: agreement',
      );
    },
    'the protocol declares no properties': () =>
      says(`walk ${lampSpec('bare')} --walks 2`, 'Nothing was checked: there are no properties.'),
    'they take no step, or can judge no property': async () => {
      const never = "properties: ({ reachable }) => ({ odd: reachable('it is odd', () => false) })";
      const unjudged = `walk ${lampSpec('unjudged', never)} --walks 2`;
      expect(await says(unjudged, 'could judge no property')).toBe(3);
      expect(await jsonOf(`walk ${abstract} --depth 1`)).toMatchObject({ verdict: 'unknown' });
      return says(`walk ${lampSpec('still', neverPressed)} --walks 2`, 'the walks took no step');
    },
  },
  simulate: {
    'the input ends': async () => {
      const lit =
        "properties: ({ invariant }) => ({ lit: invariant('it is lit', (view) => !isOff(view)) })";
      const { code, stdout } = await faultline(['simulate', lampSpec('unlit', lit)], {
        input: '1\n1\n',
      });
      // In the initial state, and after the second step.
      expect(stdout.match(/it is lit/g)).toHaveLength(2);
      return code;
    },
  },
  mutate: {
    'every mutant is caught': () =>
      says(`mutate ${lampSpec('blinks', blinks)}`, '2 mutants, 2 caught', 'caught by blinks'),
    'survivors change no reachable state, or the spec allows them': () => {
      const mutants = "['lamp:off.on.press:without', 'lamp:on.on.press:without']";
      const allowed = `${staysUp}, survivors: [{ because: 'a lamp may get stuck', mutants: ${mutants} }]`;
      return says(`mutate ${lampSpec('allowed', allowed)}`, '2 survive', 'a lamp may get stuck');
    },
    'a search is cut off': () =>
      says(`mutate ${lampSpec('blinks', blinks)} --states-max 1`, 'limit'),
  },
  graph: {
    'the graph has every state': async () => {
      expect(await jsonOf(`graph ${lampSpec('bare')}`)).toMatchObject({ complete: true });
      return says(`graph ${lampSpec('bare')}`, 'digraph');
    },
    'the limit or a constraint cuts off states': async () => {
      const line = `graph ${abstract} --states-max 5`;
      expect(await jsonOf(line)).toMatchObject({ complete: false });
      return says(line, 'The graph is incomplete: it has the first 5 states.');
    },
  },
  list: {
    'it prints what a spec declares': async () => {
      expect(JSON.stringify(await jsonOf('list ping-pong'))).not.toContain('"verdict"');
      return says('list ping-pong', 'canFinish');
    },
  },
};
