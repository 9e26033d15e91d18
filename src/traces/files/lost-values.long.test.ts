import { fc, test } from '@fast-check/vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { describe, expect, it } from 'vitest';
import { propertiesFor } from '../../protocol/property.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { checkSync } from '../../check/check.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { replayTrace, traceFromJson } from './replay.ts';
import { traceToJson, withLostValues, withoutLostValues, type TraceFile } from './trace-file.ts';

const { data } = fc.letrec((tie) => ({
  data: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, undefined, 0, -0, '', 'undefined', '-0'),
    fc.array(tie('data'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('a', '#value'), tie('data'), {
      maxKeys: 2,
      noNullPrototype: true,
    }),
  ),
}));

test.prop([data], { numRuns: 1000 })('JSON preserves every context value', (value) => {
  const file = { start: { processes: [{ context: { value } }] }, steps: [] } as never;
  const text = JSON.stringify(withoutLostValues(file));
  expect(withLostValues(JSON.parse(text) as never)).toStrictEqual(file);
});

describe('a trace with an answer and undefined', () => {
  const chart = createMachine({
    id: 'loader',
    context: { value: undefined as unknown, list: [-0] },
    initial: 'loading',
    states: {
      loading: {
        invoke: {
          src: fromPromise(async () => Promise.resolve()),
          onDone: {
            target: 'ready',
            actions: assign({ value: ({ event }) => [event.output as unknown] }),
          },
        },
      },
      ready: {},
    },
  });
  const { invariant } = propertiesFor();
  const protocol = defineProtocol({
    id: 'loader',
    title: 'Loader',
    roles: () => ({
      loader: role(chart, { actors: { 'invoke in loading': { done: [undefined] } } }),
    }),
    properties: {
      waits: invariant('it loads', (view) => view.process('loader').matches('loading')),
    },
  });

  it('is written in version 2 and replays', async () => {
    const [property] = checkSync(protocol).properties;
    const trace = property?.trace as Trace;
    const file = traceToJson(trace, { spec: 'loader.ts', property: property });
    expect(file.version).toBe(2);
    const read: TraceFile = await traceFromJson(JSON.stringify(file));
    const again = replayTrace(protocol, read);
    expect(again.steps.map(({ label }) => label)).toEqual(['invoke in loading is done at loader']);
    expect(again.start).toStrictEqual(trace.start);
    expect(again.steps[0]?.state).toStrictEqual(trace.steps[0]?.state);
  });
});
