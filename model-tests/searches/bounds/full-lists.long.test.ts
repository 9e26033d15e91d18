import { checkSync, defineProtocol, modelOf, propertiesFor, role, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { finish } from '../../../src/engine/explore/pausable.ts';
import type { Property } from '../../../src/protocol/property.ts';
import type { View } from '../../../src/protocol/view.ts';
import { Climb } from '../../../src/searches/climb/climb.ts';
import { partKey } from '../../../src/searches/coverage-log.ts';
import { partsOnTrace } from '../../../src/searches/exercised-parts.ts';

/** A mailer that only looks at the head of its queue. Bounced mails stay there. */
function mailer(window: number): Protocol {
  const chart = createMachine({
    types: {
      context: {} as { queue: readonly string[] },
      events: {} as { type: 'mail'; to: string },
    },
    context: { queue: [] },
    on: {
      mail: { actions: assign({ queue: ({ context, event }) => [...context.queue, event.to] }) },
    },
    initial: 'resting',
    states: {
      resting: { after: { 500: 'sending' } },
      sending: {
        after: {
          100: {
            target: 'resting',
            actions: assign({
              queue: ({ context }) =>
                context.queue.filter((to, at) => at >= window || to === 'nobody'),
            }),
          },
        },
      },
    },
  });
  const stimuli = ['nobody', 'customer'].map((to) => ({ type: 'mail' as const, to }));
  return defineProtocol({
    id: 'mailer',
    roles: () => ({ mailer: role(chart, { stimuli }) }),
    properties: ({ leadsTo }) => ({
      reached: leadsTo('a mail to a customer gets into the window', {
        whenever: (view) => view.process('mailer').context.queue.includes('customer'),
        eventually: (view) =>
          view.process('mailer').context.queue.slice(0, window).includes('customer'),
      }),
    }),
  });
}

/**
 * An upload whose last step fails again and again once it has too many parts. That step changes
 * nothing.
 */
function upload(partsMax: number): Protocol {
  const chart = createMachine({
    types: { context: {} as { parts: readonly number[] } },
    context: { parts: [] },
    initial: 'open',
    states: {
      open: {
        on: {
          add: { actions: assign({ parts: ({ context }) => [...context.parts, 1] }) },
          close: 'closing',
        },
      },
      closing: {
        after: {
          200: [
            {
              guard: ({ context }) => context.parts.length > partsMax,
              target: 'closing',
              reenter: true,
            },
            { target: 'closed' },
          ],
        },
      },
      closed: {},
    },
  });
  return defineProtocol({
    id: 'upload',
    roles: () => ({ upload: role(chart, { stimuli: ['add', 'close'] }) }),
    properties: ({ leadsTo }) => ({
      closes: leadsTo('an upload that is closing gets closed', {
        whenever: (view) => view.process('upload').matches('closing'),
        eventually: (view) => view.process('upload').matches('closed'),
      }),
    }),
  });
}

describe('The climb finds a livelock', () => {
  it('that needs a whole batch of equal items', () => {
    const { verdict, trace } = checkSync(mailer(60)).properties[0]!;
    expect(verdict).toBe('violated');
    expect(trace!.steps.length - trace!.cycle!.start).toBe(2);
    expect(trace!.steps.filter(({ action }) => action.kind === 'stimulus')).toHaveLength(61);
  });

  it('in which one step repeats without a change', () => {
    const climb = new Climb(modelOf(upload(300)));
    while (!climb.isDone && climb.runs.findings.length === 0) climb.advance(100_000);
    const { steps, cycle } = finish(climb.runs.findings[0]!.trace());
    expect(steps.slice(cycle!.start).map(({ action }) => action.kind)).toEqual(['timeout']);
  });
});

describe('A trace from beyond a bound exercises the premise', () => {
  const isFull = (view: View) => (view.process('upload').context.parts as number[]).length > 40;
  const isClosed = (view: View) => view.process('upload').matches('closed');
  const { invariant, leadsTo } = propertiesFor();
  const premisesOnTrace = (properties: Record<string, Property>) => {
    const roles = upload(40).rolesFor;
    const climb = new Climb(modelOf(defineProtocol({ id: 'full', roles, properties })));
    while (!climb.isDone && climb.runs.findings.length === 0) climb.advance(100_000);
    const parts = partsOnTrace(finish(climb.runs.findings[0]!.trace()));
    return Object.keys(properties).filter((name) =>
      parts.has(partKey({ kind: 'premise', role: null, name })),
    );
  };

  it('of the property that it violates', () => {
    const closes = leadsTo('a full upload closes', { whenever: isFull, eventually: isClosed });
    expect(premisesOnTrace({ closes })).toEqual(['closes']);
  });

  it('of another property, if that is true in one of its states', () => {
    const small = invariant('it is small', (view: View) => !isFull(view));
    const stays = leadsTo('it stays full', { whenever: isFull, eventually: isFull });
    const never = leadsTo('it is unused', { whenever: () => false, eventually: isClosed });
    expect(premisesOnTrace({ small, stays, never })).toEqual(['stays']);
  });
});

/**
 * A table that offers one stimulus for each row. Only that of one row does anything once the table
 * is full.
 */
function table(
  rowsMax: number,
  property: (tools: ReturnType<typeof propertiesFor>) => Property,
  touched = 2,
  failures: readonly 'touch'[] = [],
) {
  const chart = createMachine({
    types: {
      context: {} as { rows: readonly number[]; touches: number },
      events: {} as { type: 'add' } | { type: 'touch'; row: number },
    },
    context: { rows: [], touches: 0 },
    on: {
      add: {
        guard: ({ context }) => context.rows.length < rowsMax,
        actions: assign({ rows: ({ context }) => [...context.rows, context.rows.length] }),
      },
      touch: {
        guard: ({ context, event }) => context.rows.length === rowsMax && event.row === touched,
        actions: assign({ touches: ({ context }) => context.touches + 1 }),
      },
    },
  });
  const stimuli = ({ context }: { context: { rows: readonly number[] } }) => [
    { type: 'add' as const },
    ...context.rows.map((row) => ({ type: 'touch' as const, row })),
  ];
  return modelOf(
    defineProtocol({
      id: 'table',
      roles: () => ({ table: role(chart, { stimuli, failures }) }),
      properties: { own: property(propertiesFor()) },
    }),
  );
}

describe('The climb with a sample of many stimuli', () => {
  const findingsIn = (model: ReturnType<typeof table>) => {
    const climb = new Climb(model);
    while (climb.work < 1_000_000 && !climb.isDone) climb.advance(100_000);
    return climb.runs.findings;
  };

  it('has traces of the whole model', () => {
    const model = table(200, ({ invariant }) =>
      invariant(
        'it is small',
        (view) => (view.process('table').context.rows as readonly number[]).length < 150,
      ),
    );
    const trace = finish(findingsIn(model)[0]!.trace());
    expect(trace.model.processes).toBe(model.processes);
    expect(trace.steps).toHaveLength(150);
  });

  it('takes every command of a fixed set', () => {
    const keys = Array.from({ length: 20 }, (_, at) => at);
    const chart = createMachine({
      types: {
        context: {} as { keys: readonly number[]; puts: number },
        events: {} as { type: 'put'; key: number },
      },
      context: { keys, puts: 0 },
      on: {
        put: {
          guard: ({ event }) => event.key === 7,
          actions: assign({ puts: ({ context }) => context.puts + 1 }),
        },
      },
    });
    const stimuli = ({ context }: { context: { keys: readonly number[] } }) =>
      context.keys.map((key) => ({ type: 'put' as const, key }));
    const protocol = defineProtocol({
      id: 'commands',
      roles: () => ({ store: role(chart, { stimuli }) }),
      properties: ({ invariant }) => ({
        few: invariant('it has few puts', (view) => view.process('store').context.puts < 100),
      }),
    });
    expect(finish(findingsIn(modelOf(protocol))[0]!.trace()).steps).toHaveLength(100);
  });

  it('takes no state for a deadlock in which it has left out the only step', () => {
    const model = table(60, ({ deadlockFree }) => deadlockFree('it goes on'));
    expect(findingsIn(model)).toEqual([]);
  });

  it('finds a deadlock in which all of many stimuli are ignored', () => {
    const model = table(60, ({ deadlockFree }) => deadlockFree('it goes on'), -1);
    expect(finish(findingsIn(model)[0]!.trace()).steps).toHaveLength(60);
  });

  it.each([5, 60])('finds a deadlock that only a failure ends, with %i rows', (rows) => {
    const model = table(rows, ({ deadlockFree }) => deadlockFree('it goes on'), 2, ['touch']);
    expect(finish(findingsIn(model)[0]!.trace()).steps).toHaveLength(rows);
  });

  it('takes no paused process for a deadlock', () => {
    const model = table(60, ({ deadlockFree }) => deadlockFree('it goes on'));
    expect(findingsIn({ ...model, faults: { pause: { max: 1 } } })).toEqual([]);
  });

  it('takes no state for a trap whose way out it would leave out', () => {
    const model = table(30, ({ alwaysReachable }) =>
      alwaysReachable('a touch', (view) => view.process('table').context.touches !== 0),
    );
    expect(findingsIn(model)).toEqual([]);
  });
});
