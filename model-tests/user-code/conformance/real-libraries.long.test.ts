import { defineProtocol, role, send } from 'faultline';
import { adapt, expectConforms } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';

describe('A ghost field', () => {
  const chart = createMachine({ entry: send('peer', { type: 'hello', n: 1, origin: 'start' }) });
  const conforms = (ghostFields: string[], fields: object) =>
    expectConforms(
      defineProtocol({
        id: 'greeting',
        roles: () => ({ one: role(chart, { ghostFields }), peer: role(createMachine({})) }),
      }),
      {
        role: 'one',
        implementation: () =>
          adapt((_input, host) => {
            host.send({ type: 'hello', to: 'peer', ...fields });
            return { receive: () => undefined };
          }),
      },
    );

  it.each([{ n: 1 }, { n: 1, origin: 'elsewhere' }])("isn't compared: %j", async (fields) => {
    await expect(conforms(['origin'], fields)).resolves.toHaveLength(1);
  });

  it('has to be declared', async () => {
    await expect(conforms([], { n: 1 })).rejects.toThrow('origin');
  });

  it('hides no other field', async () => {
    await expect(conforms(['origin'], { n: 2 })).rejects.toThrow('n: 2');
  });

  it.each([[['to']], [['type']], ['origin']])("can't be %j", (given) => {
    expect(() => role(chart, { ghostFields: given as never })).toThrow('ghostFields');
  });
});

describe('A fractional delay', () => {
  const conforms = (chartMs: number, codeMs: number) => {
    const states = { waiting: { after: { wait: 'done' } }, done: {} };
    const chart = createMachine({ initial: 'waiting', states }, { delays: { wait: chartMs } });
    return expectConforms(defineProtocol({ id: 'wait', roles: () => ({ one: role(chart) }) }), {
      implementation: () =>
        adapt(() => {
          setTimeout(() => undefined, codeMs);
          return { receive: () => undefined };
        }),
    });
  };

  it.each([
    [1000, 1000.7],
    [20, 20.5],
    [337.5, 337.5],
    [337.5, 337],
  ])('is truncated: %d in the chart, %d in the code', async (chartMs, codeMs) => {
    await expect(conforms(chartMs, codeMs)).resolves.toHaveLength(1);
  });

  it("isn't rounded up", async () => {
    await expect(conforms(1000, 999.7)).rejects.toThrow('999.7 ms');
  });
});
