import { describe, expect, it } from 'vitest';
import { createMachine, emit } from 'xstate';
import { checkSync } from '../../check/check.ts';
import { linearizable, type Told } from '../../protocol/linearizable.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { traceToJson } from '../../traces/files/trace-file.ts';
import { parseTraceFile } from '../../traces/files/trace-schema.ts';
import { plainPalette } from '../text-layout.ts';
import { traceText } from './trace-text.ts';

function counterexample(protocol: Protocol) {
  const [property] = checkSync(protocol).properties;
  const trace = property!.trace!;
  const text = traceText(trace, { columns: 100, unicode: true, palette: plainPalette, property });
  const file = parseTraceFile(JSON.stringify(traceToJson(trace, { spec: 'a', property })));
  return { lines: text.split('\n'), file };
}

describe('A trace of a role with several inputs', () => {
  it.each<[unknown, unknown, string]>([
    [{ id: 1, disk: { free: 9 } }, { id: 1, disk: { free: 0 } }, 'node starts with disk.free=0'],
    [3, 0, 'node starts with input=0'],
  ])('tells %j from %j', (good, bad, line) => {
    const chart = createMachine({ context: ({ input }) => ({ text: JSON.stringify(input) }) });
    const { lines, file } = counterexample(
      defineProtocol({
        id: 'a',
        roles: () => ({ node: role(chart, { inputs: [good, bad] as never }) }),
        properties: ({ invariant }) => ({
          free: invariant(
            'it is free',
            (view) => !JSON.stringify(view.process('node').context).includes('0'),
          ),
        }),
      }),
    );
    expect(lines[0]).toBe(line);
    expect(file.inputs).toEqual([{ process: 'node', index: 1, input: bad }]);
  });
});

describe('A violation of linearizability', () => {
  /** A counter whose reports come one in each step. */
  function reporting(...reports: readonly Told<string, number>[]) {
    const states = reports.map((report, at) => {
      const next = { target: `s${at + 1}`, actions: emit({ type: 'told', report }) };
      return [`s${at}`, { on: { next } }] as const;
    });
    const chart = createMachine({
      initial: 's0',
      states: { ...Object.fromEntries(states), [`s${reports.length}`]: {} } as never,
    });
    const counter = {
      initial: 0,
      invoke: (last: number) => ({ state: last + 1, answer: last + 1 }),
    };
    const atomic = linearizable<number, string, number>('it counts', counter, {
      told: ({ report }: { report: Told<string, number> }) => report,
    });
    const roles = () => ({ node: role(chart, { stimuli: ['next'] }) });
    return counterexample(defineProtocol({ id: 'a', roles, monitors: { atomic } }));
  }

  it('shows overlaps, an abandoned call, and the unexplained answer', () => {
    const { lines, file } = reporting(
      { client: 'ann', call: 'add' },
      { client: 'ann', call: 'add', answer: 1 },
      { client: 'bob', call: 'add' },
      { client: 'bob', answer: 1 },
    );
    expect(lines.slice(-5, -1)).toEqual([
      '  #1 ann: add, abandoned (from step 1 on, overlaps #2, #3)',
      '  #2 ann: add → 1 (step 2, overlaps #1)',
      '✗ #3 bob: add → 1 (steps 3 to 4, overlaps #1)',
      'No order of the calls explains why bob gets the answer 1 to add.',
    ]);
    expect(file.history?.map(({ status }) => status)).toEqual([
      'abandoned',
      'answered',
      'unexplained',
    ]);
  });

  it('shows a second answer', () => {
    const { lines } = reporting(
      { client: 'ann', call: 'add', answer: 1 },
      { client: 'ann', answer: 2 },
    );
    expect(lines.slice(-4, -1)).toEqual([
      '  #1 ann: add → 1 (step 1)',
      '✗ #1 ann: add → 2 (steps 1 to 2)',
      'ann gets a second, different answer 2 to add.',
    ]);
  });
});
