/* oxlint-disable typescript/no-explicit-any -- The helpers take whatever an action gets. */
// Helpers and plain functions that send, or that change what a guard reads.
import { checkSync, defineProtocol, role } from 'faultline';
import { expectHolds } from 'faultline/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';

const job = createMachine({});

/** The reader looks once, before the writer takes its second step. */
function protocolOf(action: unknown, guard: () => boolean = () => false) {
  const reader = createMachine({
    initial: 'fine',
    states: { fine: { on: { look: { guard, target: 'bad' } } }, bad: {} },
  });
  const writer = createMachine({
    context: ({ spawn }) => ({ log: [], count: 0, jobs: [spawn(job)] }),
    initial: 'idle',
    states: {
      idle: { on: { go: 'ready' } },
      ready: { on: { go: { target: 'done', actions: action as never } } },
      done: {},
    },
  });
  return defineProtocol({
    id: 'effects',
    roles: () => ({
      reader: role(reader, { stimuli: ['look'] }),
      writer: role(writer, { stimuli: ['go'] }),
    }),
    properties: ({ invariant }) => ({
      fine: invariant('it is fine', (view) => view.process('reader').matches('fine')),
    }),
  });
}

const retry = ({ self }: any) => self.send({ type: 'go' });
const tellAll = (actors: any[]) => actors.forEach((actor) => actor.send({ type: 'go' }));
const note = (list: any, item: unknown) => void list.push(item);
const socket = { send: (_: unknown) => undefined };
const report = ({ count }: any) => socket.send(count);
const idOf = ({ self }: any) => self.id;

describe('A plain function', () => {
  it.each<[RegExp, (given: any) => unknown]>([
    [/FL205.*takes "self"/, (given) => retry(given)],
    [/FL205.*takes "context.jobs"/, ({ context }) => tellAll(context.jobs)],
    [/FL207.*changes "context.count"/, ({ context }) => (context.count += 1)],
    [/FL207.*changes "context.log"/, ({ context }) => note(context.log, 1)],
  ])('is refused with %s', (error, action) => {
    expect(() => checkSync(protocolOf(action))).toThrow(error);
  });

  it.each<[string, (given: any) => unknown]>([
    ['sends data elsewhere', ({ context }) => report(context)],
    ['logs its id', (given) => idOf(given)],
    ['changes a copy', ({ context: { jobs, ...rest } }) => (rest.count = jobs.length)],
    ['changes a new list', ({ context }) => note([...context.log], 1)],
  ])('is accepted if it %s', (_, action) => {
    expect(checkSync(protocolOf(action)).verdict).toBe('holds');
  });

  it('is refused if it changes a variable that a guard reads', () => {
    let isLocked = false;
    const rows = new Map<string, number>();
    const save = () => rows.set('key', 1);
    const isSaved = () => rows.has('key');
    expect(() =>
      checkSync(
        protocolOf(
          () => (isLocked = true),
          () => isLocked,
        ),
      ),
    ).toThrow(/FL214.*"isLocked"/);
    expect(() =>
      checkSync(
        protocolOf(
          () => save(),
          () => isSaved(),
        ),
      ),
    ).toThrow(/FL214.*"rows"/);
  });

  it('is accepted if a guard reads only another field of what it changes', () => {
    const stats = { calls: 0, isStrict: false };
    expect(
      checkSync(
        protocolOf(
          () => stats.calls++,
          () => stats.isStrict,
        ),
      ).verdict,
    ).toBe('holds');
  });
});

describe('A variable that a helper writes', () => {
  const calling = (helper: () => unknown) => assign(() => (helper(), {}));

  it('is refused by `check` if an earlier step depends on it', () => {
    const rows = new Set<string>();
    const door = new (class {
      #isOpen = false;
      open = () => (this.#isOpen = true);
      isOpen = () => this.#isOpen;
    })();
    for (const protocol of [
      protocolOf(
        calling(() => rows.add('key')),
        () => rows.size > 0,
      ),
      protocolOf(calling(door.open), door.isOpen),
    ])
      expect(() => checkSync(protocol)).toThrow(/FL214.*reader, in state "fine" on event "look"/);
  });

  it('is refused by `expectHolds` even if no step has shown its effect', () => {
    let used = 0;
    const rows = new Map<string, number>();
    expect(() =>
      expectHolds(
        protocolOf(
          calling(() => used++),
          () => used > 1e6,
        ),
      ),
    ).toThrow(/FL214.*"used"/);
    expect(() =>
      expectHolds(
        protocolOf(
          calling(() => rows.set('a', 1)),
          () => rows.has('b'),
        ),
      ),
    ).toThrow(/FL214.*"rows"/);
  });

  it('is accepted if it is a cache', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    onTestFinished(() => warn.mockRestore());
    const cache = new Map<number, number>();
    const fill = (key: number) => cache.set(key, key * key).get(key)!;
    const square = (key: number) => cache.get(key) ?? fill(key);
    expect(
      expectHolds(
        protocolOf(
          calling(() => square(2)),
          () => square(3) > 9,
        ),
      ).verdict,
    ).toBe('holds');
  });
});
