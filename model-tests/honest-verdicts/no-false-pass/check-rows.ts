import { defineProtocol, role } from '#faultline';
import { expectHolds } from 'faultline/testing';
import { expect, vi } from 'vitest';
import { createMachine } from 'xstate';
import { faultline } from '../../interfaces/cli/support/faultline.ts';
import { jsonOf, says, written, type Rows } from './row.ts';

const abstract = 'two-phase-commit-abstract --size tiny';

/** A protocol in which a client counts its attempts, with more fields of `defineProtocol`. */
function counting(name: string, fields: string): string {
  const code = `
    import { defineProtocol, role, send } from 'faultline';
    import { assign, createMachine } from 'xstate';
    const count = assign({ attempt: ({ context }) => context.attempt + 1 });
    const client = createMachine({
      context: { attempt: 0, error: null },
      initial: 'asking',
      on: { done: { guard: ({ context }) => context.attempt === 0, target: '.served' } },
      entry: send('client', { type: 'done' }),
      states: { asking: { after: { 1: { target: 'asking', reenter: true, actions: count } } }, served: {} },
    });
    export const spec = defineProtocol({ id: 'counting', roles: () => ({ client: role(client) }), ${fields} });`;
  return written(`${name}.ts`, code);
}

/** The same with up to three attempts, and one property. */
function bounded(name: string, kind: string, test: string): string {
  const constraint = "constraint: (view) => view.process('client').context.attempt <= 3";
  const property = `${kind}('it is so', (view) => ${test})`;
  return counting(name, `${constraint}, properties: ({ ${kind} }) => ({ asked: ${property} })`);
}

/** The rows about `check` of a protocol. */
export const checkRows: Rows = {
  check: {
    'every state was visited': async () => {
      expect(await jsonOf(`check ${abstract}`)).toMatchObject({
        verdict: 'holds',
        ending: 'complete',
        distinctStates: 288,
      });
      return says(`check ${abstract}`, '288 states');
    },
    '`--symbolic` visited every state': async () => {
      const line = 'check two-phase-commit-abstract --resource-managers 7 --symbolic';
      expect(await jsonOf(line)).toMatchObject({
        symbolic: { states: '296448' },
        coverage: { complete: true },
      });
      return says(line, 'Holds in all 296 448 states');
    },
    // The limit also applies to the process, and a warm one may have grown beyond it.
    '`--symbolic` reached the limit on memory': async () => {
      const line = 'check two-phase-commit --participants 8 --symbolic --memory-max 16';
      const { code, stdout } = await faultline(line.split(' '));
      expect(stdout.replaceAll(/\s+/g, ' ')).toContain('memory was reached after at least');
      return code;
    },
    'a limit on states or memory was reached': () =>
      says(`check ${abstract} --states-max 10`, 'Unknown.'),
    'a value was still growing at that limit': async () => {
      const line = `check ${counting('growing', '')} --states-max 40`;
      expect(await jsonOf(line)).toMatchObject({
        growth: [{ what: 'attempt of client', most: 20 }],
      });
      return says(line, 'Grew during the search: attempt of client (20).');
    },
    'the bounds cut off behaviors that wait for a liveness goal': async () => {
      const line = `check ${bounded('livelock', 'eventually', "view.process('client').matches('served')")}`;
      expect(await jsonOf(line)).toMatchObject({ properties: [{ cutOff: { stepsToBounds: 3 } }] });
      return says(line, 'After 1 step, the goal of asked can no longer be reached');
    },
    'a property asks for a context key that no chart sets': () => {
      const line = `check ${bounded('key', 'invariant', "view.process('client').context.attempts !== 9")}`;
      return says(line, '[FL310] The property asked reads "attempts"', 'write "attempt"');
    },
    'a property asks for a message type that is never sent': async () => {
      const line = `check ${bounded('type', 'invariant', "view.inFlight('gone').length < 2")}`;
      expect(await jsonOf(line)).toMatchObject({ properties: [{ missing: [{ name: 'gone' }] }] });
      return says(line, 'the message type "gone"', 'The nearest name is "done"');
    },
    'all that an invariant reads has one value in every state': async () => {
      const line = `check ${bounded('constant', 'invariant', "view.process('client').context.error !== 'lost'")}`;
      expect(await jsonOf(line)).toMatchObject({ properties: [{ constants: [{ key: 'error' }] }] });
      return says(line, 'reads the same data in every state: error is null in client');
    },
  },
  expectHolds: {
    "a property is cut off or can't fail, as for `check`": () => {
      const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
      expectHolds(
        defineProtocol({
          id: 'silent',
          roles: () => ({ node: role(createMachine({ context: { term: 0 } })) }),
          properties: ({ invariant }) => ({
            low: invariant('it is low', (view) => view.process('node').context.term < 9),
          }),
        }),
      );
      const warnings = warn.mock.calls.join();
      warn.mockRestore();
      expect(warnings).toContain('term is 0 in node');
      return 'passes';
    },
  },
};
