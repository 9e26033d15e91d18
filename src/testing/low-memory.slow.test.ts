import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

it('ends checks before the heap is full, and ignores their garbage in later checks', () => {
  const script = `
    import { assign, createMachine } from 'xstate';
    import { check, checkSync, defineProtocol, role } from '${new URL('../index.ts', import.meta.url).href}';
    const add = assign({ entries: ({ context, event }) => [...context.entries, { user: event.user }] });
    const journal = createMachine({ context: { entries: [] }, on: { add: { actions: add } } });
    const protocol = defineProtocol({
      id: 'journal',
      roles: () => ({ journal: role(journal, { stimuli: [1, 2, 3].map((user) => ({ type: 'add', user })) }) }),
      properties: ({ invariant }) => ({
        named: invariant('entries have users', (view) => view.process('journal').context.entries.every(({ user }) => user > 0)),
      }),
    });
    for (const eventsMax of [30, 8]) console.log(checkSync(protocol, { eventsMax }).ending);
    for (const eventsMax of [30, 8]) console.log((await check(protocol, { eventsMax })).ending);`;
  const argv = ['--max-old-space-size=96', '--input-type=module', '--eval', script];
  expect(spawnSync(process.execPath, argv, { encoding: 'utf8' }).stdout).toBe(
    'bytesMax\ncomplete\n'.repeat(2),
  );
});
