import { createMachine } from 'xstate';
import { expect, it } from 'vitest';
import { chartOutline } from '../engine/statechart/chart-outline.ts';
import { chartTables } from './roles.ts';

it('lists what the machine itself does, its actors, and where a reset leads', () => {
  const machine = createMachine({
    id: 'm',
    entry: 'open',
    initial: 'a',
    states: {
      a: { invoke: { src: 'tick' }, on: { RESET: '#m', BEEP: { actions: 'beep' } } },
      b: { initial: 'c', on: { AGAIN: { target: '.c', reenter: true } }, states: { c: {} } },
    },
  });
  const rows = chartTables(chartOutline(machine), () => undefined).split('\n');
  expect(rows.filter((row) => row.startsWith('| ') && !row.includes('---'))).toEqual([
    ...['| state | kind | on entry | runs |', '| the whole machine |  | `open` |  |'],
    ...['| `a` |  |  | `tick` |', '| `b` | begins in `b.c` |  |  |', '| `b.c` |  |  |  |'],
    ...['| in | when | then | goes to |', '| `a` | `RESET` |  | the start of the machine |'],
    ...['| `a` | `BEEP` | `beep` |  |', '| `b` | `AGAIN` |  | `b.c`, re-entering `b` |'],
  ]);
});
