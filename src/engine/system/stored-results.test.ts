import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { QUIET } from '../explore/kernel/fields.ts';
import { TestTable } from '../explore/test-table.ts';
import { compileStatePredicate } from './predicate.ts';
import { initialStates, packedState } from './steps.ts';
import { System } from './system.ts';

it('keeps a table of results although a known state is tested again and again, as after a round of threads', () => {
  const protocol = defineProtocol({ id: 'idle', roles: () => ({ idle: role(createMachine({})) }) });
  const system = new System(modelOf(protocol));
  const test = compileStatePredicate(system, 'alive', (view) => view.process('idle').alive);
  const words = packedState(system, initialStates(system)[0]!);
  expect(test(words, 0)).toBe(true);
  const table = new TestTable(system, 'state', [test.tree], 0);
  for (let count = 0; count < 40_000; count += 1) table.keep(QUIET, words, 0, words, 0);
  table.closeIfUseless(1);
  expect(table.address).not.toBe(0);
});
