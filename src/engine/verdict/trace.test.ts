import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import type { Network } from '../../protocol/faults.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role, type Envelope, type Received, type Sent } from '../../protocol/role.ts';
import { broadcast, send } from '../../protocol/send.ts';
import type { ProcessRecord, StateRecord } from '../system/state-record.ts';
import { checkSync } from '../../check/check.ts';
import { changesBetween, verifyTrace, type Trace, type TraceStep } from './trace.ts';

const idle: ProcessRecord = {
  id: 'p',
  role: 'p',
  alive: true,
  state: 'idle',
  context: { count: 0 },
  timers: [],
};
const other: ProcessRecord = { ...idle, id: 'q' };
const note: Envelope = { type: 'note', from: 'p', to: 'q' };

function state(
  processes: readonly ProcessRecord[],
  messages: readonly Envelope[] = [],
): StateRecord {
  return { processes, messages };
}

function changed(changes: Partial<ProcessRecord>) {
  return changesBetween(state([idle, other]), state([{ ...idle, ...changes }, other]));
}

describe('changesBetween', () => {
  it('finds nothing when only the message order differs', () => {
    const reminder = { ...note, type: 'reminder' };
    const before = state([idle], [note, reminder]);
    expect(changesBetween(before, state([{ ...idle }], [reminder, note]))).toEqual([]);
  });

  it.each([
    [{ state: { busy: 'here' } }, 'state', 'idle', { busy: 'here' }],
    [{ alive: false }, 'alive', true, false],
    [{ timers: ['retry'] }, 'timers', [], ['retry']],
    [{ context: { count: 1 } }, 'context.count', 0, 1],
    [{ context: { count: [0] } }, 'context.count', 0, [0]],
  ] as const)('finds %j', (changes, field, before, after) => {
    expect(changed(changes)).toEqual([{ kind: 'process', process: 'p', field, before, after }]);
  });

  it('finds added and removed context keys', () => {
    expect(changed({ context: { peer: 'q' } })).toStrictEqual([
      { kind: 'process', process: 'p', field: 'context.count', before: 0, after: undefined },
      { kind: 'process', process: 'p', field: 'context.peer', before: undefined, after: 'q' },
    ]);
  });

  it('counts equal messages', () => {
    const [one, two, three] = [1, 2, 3].map((count) =>
      state(
        [],
        Array.from({ length: count }, () => ({ ...note })),
      ),
    ) as [StateRecord, StateRecord, StateRecord];
    expect(changesBetween(one, three)).toEqual([
      { kind: 'sent', message: note },
      { kind: 'sent', message: note },
    ]);
    expect(changesBetween(two, one)).toEqual([{ kind: 'gone', message: note }]);
  });

  it('lists processes in order, then removed messages, then sent ones', () => {
    const answer = { ...note, type: 'answer' };
    const after = state(
      [
        { ...idle, state: 'done' },
        { ...other, alive: false },
      ],
      [answer],
    );
    expect(
      changesBetween(state([idle, other], [note]), after).map((change) =>
        change.kind === 'process' ? `${change.process} ${change.field}` : change.kind,
      ),
    ).toEqual(['p state', 'q alive', 'gone', 'sent']);
  });
});

type Note = { readonly type: 'a' | 'b' };

const sender = setup({
  types: { events: {} as { readonly type: 'go' }, emitted: {} as Sent<Note> },
  actions: {
    sendA: send('receiver', { type: 'a' }),
    sendB: broadcast(['receiver'], { type: 'b' }),
  },
}).createMachine({
  id: 'sender',
  initial: 'ready',
  states: {
    ready: { on: { go: { target: 'done', actions: ['sendA', 'sendB', 'sendA'] } } },
    done: { type: 'final' },
  },
});

const receiver = setup({ types: { events: {} as Received<Note> } }).createMachine({
  id: 'receiver',
});

/** Sends a, b, a, one of which can be lost. `left` is in flight at the end. */
function letters(order: Network['order'], left: string): Protocol {
  return defineProtocol({
    id: 'letters',
    title: 'Letters',
    roles: () => ({
      sender: role(sender, { stimuli: [{ type: 'go' }] }),
      receiver: role(receiver),
    }),
    network: { order, loss: { max: 1 } },
    properties: ({ reachable }) => ({
      canLeave: reachable('these are in flight', (view) => {
        return view.messages.map(({ type }) => type).join('') === left;
      }),
    }),
  });
}

function traceOf(order: Network['order'], left: string): Trace {
  return checkSync(letters(order, left)).properties[0]?.trace as Trace;
}

describe('verifyTrace', () => {
  it.each([
    { left: 'ba', last: 'deliver a sender → receiver' },
    { left: 'aa', last: 'drop b sender → receiver' },
    { left: 'ab', last: 'drop a sender → receiver, number 3 in the queue' },
  ])('accepts $left left in a queue', ({ left, last }) => {
    const trace = traceOf('fifo', left);
    expect(trace.steps.map(({ label }) => label)).toEqual(['stimulus go at sender', last]);
    expect(() => {
      verifyTrace(trace);
    }).not.toThrow();
  });

  const trace = traceOf('fifo', 'ab');

  it.each([
    {
      what: 'a step that was taken out',
      tampered: { ...trace, steps: trace.steps.slice(1) },
      says: 'The action "drop a sender → receiver, number 3 in the queue" is not enabled here.',
    },
    {
      what: 'another process',
      tampered: withStep(0, {
        action: { kind: 'stimulus', process: 'stranger', event: { type: 'go' } },
      }),
      says: 'The action "stimulus go at stranger" is not enabled here.',
    },
    {
      what: 'a stimulus that is not declared',
      tampered: withStep(0, {
        action: { kind: 'stimulus', process: 'sender', event: { type: 'a' } },
      }),
      says: 'The action "stimulus a at sender" is not enabled here.',
    },
    {
      what: 'a fault that is not declared',
      tampered: withStep(1, { action: { kind: 'crash', process: 'sender' } }),
      says: 'The action "crash sender" is not enabled here.',
    },
    {
      what: 'a place without such a message',
      tampered: withStep(1, { action: { ...dropOf(), place: 2 } }),
      says: 'The action "drop a sender → receiver, number 2 in the queue" is not enabled here.',
    },
    {
      what: 'another place',
      tampered: withStep(1, { action: dropOf() }),
      says: 'Action 2 ("drop a sender → receiver") leads to a different state when the trace is replayed.',
    },
    {
      what: 'another initial state',
      tampered: {
        ...trace,
        start: { ...trace.start, messages: [{ type: 'a', from: 'sender', to: 'receiver' }] },
      },
      says: 'The initial state leads to a different state when the trace is replayed.',
    },
    {
      what: 'a state with another context',
      tampered: withStep(0, { state: edited((process) => ({ ...process, context: { lost: 1 } })) }),
      says: 'Action 1 ("stimulus go at sender") leads to a different state when the trace is replayed.',
    },
    {
      what: 'a state in which a process is down',
      tampered: withStep(0, { state: edited((process) => ({ ...process, alive: false })) }),
      says: 'Action 1 ("stimulus go at sender") leads to a different state when the trace is replayed.',
    },
  ])('refuses $what', ({ tampered, says }) => {
    expect(() => {
      verifyTrace(tampered);
    }).toThrow(expect.objectContaining({ code: 'FL402', problem: says }));
  });

  it('compares message order only within queues', () => {
    const reversed = (found: Trace): Trace => {
      const [go, drop] = found.steps as [TraceStep, TraceStep];
      const messages = drop.state.messages.toReversed();
      return { ...found, steps: [go, { ...drop, state: { ...drop.state, messages } }] };
    };
    const unordered = traceOf('unordered', 'ab');
    expect(() => {
      verifyTrace(reversed(unordered));
    }).not.toThrow();
    expect(() => {
      verifyTrace(reversed(trace));
    }).toThrow(
      'Action 2 ("drop a sender → receiver, number 3 in the queue") leads to a different state',
    );
  });

  function dropOf() {
    return { kind: 'drop', process: 'receiver', from: 'sender', message: { type: 'a' } } as const;
  }

  function withStep(at: number, changes: Partial<TraceStep>): Trace {
    const steps = trace.steps.map((step, index) => (index === at ? { ...step, ...changes } : step));
    return { ...trace, steps };
  }

  function edited(
    edit: (process: StateRecord['processes'][number]) => StateRecord['processes'][number],
  ): StateRecord {
    const { processes, messages } = trace.steps[0]?.state as StateRecord;
    return { processes: processes.map(edit), messages };
  }
});
