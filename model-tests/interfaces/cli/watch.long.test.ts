import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';

const protocolWith = (hours: string) => `
import { defineProtocol, role } from 'faultline';
import { clock } from './clock.ts';

export const clocks = defineProtocol({
  id: 'clocks',
  title: 'Clocks',
  roles: () => ({ clock: role(clock, { input: { hours: ${hours} }, stimuli: [{ type: 'tick' }] }) }),
  properties: ({ reachable }) => ({
    canStrike: reachable('a clock shows 1', (view) => view.process('clock').context.hour === 1),
  }),
});
`;

const clockThatAdds = (step: number) => `
import { assign, createMachine } from 'xstate';

export const clock = createMachine({
  context: ({ input }) => ({ hours: input.hours, hour: 0 }),
  on: {
    tick: { actions: assign(({ context }) => ({ hour: (context.hour + ${step}) % context.hours })) },
  },
});
`;

it('check --watch checks each version of a file and of its imports, also after an error', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-watch-'));
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
  };
  write('protocol.ts', protocolWith('12'));
  write('clock.ts', clockThatAdds(1));
  const changes = [
    () => write('protocol.ts', protocolWith('')),
    () => write('protocol.ts', protocolWith('24')),
    () => write('clock.ts', clockThatAdds(23)),
  ];
  let done = 0;
  const { code, stdout, stderr } = await faultline(['check', './protocol.ts', '--watch'], {
    cwd: folder,
    onStderr: (text, child) => {
      if (text.split('Waiting for changes.').length - 1 <= done) return;
      const change = changes[done];
      done += 1;
      if (change === undefined) child.kill('SIGINT');
      else change();
    },
  });
  rmSync(folder, { recursive: true });
  expect(code).toBe(130);
  expect(stdout.match(/Holds in all \d+ states/g)).toEqual([
    'Holds in all 12 states',
    'Holds in all 24 states',
    'Holds in all 24 states',
  ]);
  expect(stderr.match(/^Checking \.\/protocol\.ts/gm)).toHaveLength(4);
  expect(stderr.match(/\[FL\d+\]/g)).toEqual(['[FL603]']);
});
