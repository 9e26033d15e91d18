import { describe, expect, it } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { choice, integer } from '../../protocol/parameters.ts';
import { propertiesFor } from '../../protocol/property.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { asServer } from '../../protocol/server.ts';
import { shape } from '../../protocol/shape.ts';
import { checkSync } from '../../check/check.ts';
import { ModelStepper, type Enabled } from '../simulation/stepper.ts';
import { linkIn, linkText, type Link } from './link.ts';
import { replayTrace } from './replay.ts';
import { traceToJson } from './trace-file.ts';
import { checkDigits } from './check-digits.ts';
import { linkTextTo, linkToTrace, traceOfLink } from './trace-link.ts';

const counter = setup({
  types: { context: {} as { readonly count: number }, events: {} as { type: 'up' | 'down' } },
  actions: {
    up: assign({ count: ({ context }) => Math.min(3, context.count + 1) }),
    down: assign({ count: ({ context }) => Math.max(0, context.count - 1) }),
  },
}).createMachine({
  id: 'counter',
  context: { count: 0 },
  on: { up: { actions: 'up' }, down: { actions: 'down' } },
});

const parameters = { most: integer({ min: 1, max: 5, default: 2, says: 'how high' }) };
const roles = () => ({
  counter: role(counter, { stimuli: [{ type: 'up' }, { type: 'down' }] }),
});
const { invariant, leadsTo } = propertiesFor<typeof roles>();

const counting = defineProtocol({
  id: 'counting',
  title: 'Counting',
  parameters,
  roles,
  sizes: { tiny: { most: 2 }, small: { most: 3 } },
  faults: { crash: { roles: ['counter'], max: 0 } },
  properties: {
    low: invariant('it stays low', (view) => view.process('counter').context.count < 2),
    ends: leadsTo('what goes up comes down', {
      whenever: (view) => view.process('counter').context.count > 0,
      eventually: (view) => view.process('counter').context.count === 0,
    }),
  },
});

function traceOf(name: string, choices = {}) {
  const { properties } = checkSync(counting, { keepGoing: true, ...choices });
  const trace = properties.find((property) => property.name === name)?.trace;
  if (trace === undefined) throw new Error(`"${name}" has no trace.`);
  return trace;
}

describe('trace link', () => {
  describe('linkToTrace', () => {
    it.each([
      { choices: {}, place: '#counting/-?t=' },
      { choices: { size: 'small' }, place: '#counting/small?t=' },
      { choices: { parameters: { most: 5 } }, place: '#counting/-?q=most:5&t=' },
      {
        choices: { faults: { crash: { roles: ['counter'], max: 1 } } },
        place: '#counting/-?f=c1&t=',
      },
    ])('includes only what was selected: $place', ({ choices, place }) => {
      const link = linkToTrace(traceOf('low', choices), 'counting');
      expect(link && linkText(link).startsWith(place)).toBe(true);
    });

    it('restores the same steps and the same violation', () => {
      const trace = traceOf('low');
      const link = linkToTrace(trace, 'counting');
      const { trace: again, violated } = traceOfLink(
        counting,
        linkIn(linkText(link as NonNullable<typeof link>)) as NonNullable<typeof link>,
      );
      expect(again.steps).toEqual(trace.steps);
      expect(violated).toEqual({ name: 'low', kind: 'invariant', says: 'it stays low' });
    });

    it('stores the cycle of an infinite behavior', () => {
      const trace = traceOf('ends');
      const link = linkToTrace(trace, 'counting');
      expect(link?.cycleStart).toBe(trace.cycle?.start);
      const { trace: again, violated } = traceOfLink(counting, link as NonNullable<typeof link>);
      expect(again.cycle).toEqual(trace.cycle);
      expect(violated?.name).toBe('ends');
    });

    it('recognizes a state whose keys were added in a different order', () => {
      const noting = setup({
        types: { context: {} as { readonly seen: Readonly<Record<string, true>> } },
      }).createMachine({
        id: 'notes',
        context: { seen: {} },
        on: {
          '*': {
            actions: assign({
              seen: ({ context, event }) => ({ ...context.seen, [event.type]: true as const }),
            }),
          },
        },
      });
      const notes = defineProtocol({
        id: 'notes',
        title: 'Notes',
        roles: () => ({ notes: role(noting, { stimuli: [{ type: 'a' }, { type: 'b' }] }) }),
      });
      const stepper = new ModelStepper(modelOf(notes));
      const start = stepper.starts[0] as Int32Array;
      const path = (...choices: readonly number[]) => {
        const taken = choices.reduce<readonly Enabled[]>((before, choice) => {
          const slots = before.at(-1)?.slots ?? start;
          return [...before, stepper.enabled(slots)[choice] as Enabled];
        }, []);
        const states = [start, ...taken.map(({ slots }) => slots)];
        return stepper.trace(
          states,
          taken.map(({ action }) => action),
        );
      };
      path(0, 1);
      const link = linkToTrace(path(1, 0), 'notes') as Link;
      expect(link.choices).toEqual([1, 0]);
      expect(traceOfLink(notes, link).trace.steps).toHaveLength(2);
    });

    it("returns nothing when a link can't hold the model", () => {
      expect(
        linkToTrace(traceOf('low', { network: { order: 'fifo' } }), 'counting'),
      ).toBeUndefined();
    });
  });

  it('restores every step of a long link, including its cycle', () => {
    const stepper = new ModelStepper(modelOf(counting));
    const enabled = stepper.enabled(stepper.starts[0] as Int32Array);
    const up = enabled.findIndex(({ label }) => label === 'stimulus up at counter');
    const above = stepper.enabled(enabled[up]?.slots as Int32Array);
    const down = above.findIndex(({ label }) => label === 'stimulus down at counter');
    const choices = Array.from({ length: 3000 }, (_, step) => (step % 2 === 0 ? up : down));
    const link: Link = {
      ...(linkIn('#counting/tiny') as Link),
      choices,
      selected: 2500,
      cycleStart: 2998,
    };
    expect(linkIn(linkText(link))).toEqual(link);
    expect(traceOfLink(counting, link).trace.steps).toHaveLength(3000);
  });

  describe('A trace stored before the protocol had a parameter', () => {
    const withPace = defineProtocol({
      id: 'counting',
      title: 'Counting',
      parameters: { pace: choice(['double', 'single'], { legacy: 'single' }) },
      roles: ({ pace }) => ({
        counter: role(
          pace === 'single'
            ? counter
            : counter.provide({
                actions: { up: assign({ count: ({ context }) => context.count + 2 }) },
              }),
          { stimuli: [{ type: 'up' }, { type: 'down' }] },
        ),
      }),
      properties: {
        low: invariant('it stays low', (view) => view.process('counter').context.count < 2),
      },
    });
    const stored = traceOf('low');

    it('opens with the legacy value, as a link and as a file', () => {
      const link = linkToTrace(stored, 'counting') as Link;
      const older = { ...link, settings: { ...link.settings, parameters: {} } };
      const { trace, violated } = traceOfLink(withPace, older);
      expect([trace.model.parameters, violated?.name]).toEqual([{ pace: 'single' }, 'low']);
      expect(trace.steps).toEqual(stored.steps);
      const property = {
        name: 'low',
        kind: 'invariant',
        says: 'it stays low',
        verdict: 'violated',
      } as const;
      const file = { ...traceToJson(stored, { spec: 'counting', property }), parameters: {} };
      expect(replayTrace(withPace, file).model.parameters).toEqual({ pace: 'single' });
    });

    it('opens with the default value if its steps fit', () => {
      const { properties } = checkSync(withPace);
      const link = linkToTrace(
        properties[0]?.trace as NonNullable<typeof stored>,
        'counting',
      ) as Link;
      expect(link.settings.parameters).toEqual({});
      expect(traceOfLink(withPace, link).trace.model.parameters).toEqual({ pace: 'double' });
    });
  });
});

describe('checkDigits', () => {
  it('differ for different texts', () => {
    // The published FNV-1a of "a" is e40c292c.
    expect(checkDigits('a')).toBe('e40c29');
    expect(checkDigits('')).toBe('811c9d');
  });
});

it('opens a link that was made before the connections of a server kept their order', () => {
  const client = setup({}).createMachine({
    entry: emit(() => ({ type: 'up', to: 'server' })),
    initial: 'idle',
    states: { idle: { on: { leave: 'gone' } }, gone: {} },
  });
  const protocolWith = (isOrdered: boolean) =>
    defineProtocol({
      id: 'served',
      roles: () => ({
        server: asServer(role(counter), { isOrdered, requests: { up: shape.any } }),
        client: role(client, { stimuli: ['leave'] }),
      }),
      properties: (tools) => ({
        zero: tools.invariant('it stays 0', (view) => view.process('server').context.count === 0),
      }),
    });
  const [earlier] = checkSync(protocolWith(false)).properties;
  const link = { ...linkIn(linkTextTo(earlier!.trace!, 'served')!)!, serverRules: undefined };
  const { steps } = traceOfLink(protocolWith(true), link).trace;
  expect(steps.map(({ label }) => label)).toEqual(['deliver up client → server']);
});
