import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { faultline, shell } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-help-'));
afterAll(() => rmSync(folder, { recursive: true }));

const myProtocol = `
import { defineProtocol, integer, role } from 'faultline';
import { createMachine } from 'xstate';

const idler = createMachine({ id: 'idler', initial: 'idle', states: { idle: {} } });

export const myProtocol = defineProtocol({
  id: 'my-protocol',
  title: 'My protocol',
  parameters: { participants: integer({ min: 1, max: 9, default: 1 }) },
  roles: ({ participants }) => ({ participant: role(idler, { count: participants }) }),
});
`;

const commands = ['list', 'check', 'walk', 'simulate', 'replay', 'graph', 'draw'] as const;

it('The help of each command gives examples that work', async () => {
  const helps = await Promise.all(commands.map((command) => faultline([command, '--help'])));
  writeFileSync(join(folder, 'my-protocol.ts'), myProtocol);
  const saving = 'faultline check two-phase-commit-abstract --save traces';
  expect(await shell(saving, { cwd: folder })).toMatchObject({ code: 0, stderr: '' });
  const examples = helps.flatMap(({ stdout }) =>
    [...stdout.matchAll(/^ {2}((?:printf .+)?npx faultline .+)$/gm)].map(
      ([, example]) => example as string,
    ),
  );
  expect(examples).toHaveLength(10);
  const outcomes = await Promise.all(
    // Graphviz may not be installed, so the input for `dot` goes to `cat`.
    examples.map((line) =>
      shell(line.replace('npx ', '').replace('| dot -Tsvg', '| cat'), { cwd: folder }),
    ),
  );
  for (const { code, stderr } of outcomes) {
    // On a busy machine, a walk may last long enough to report its progress.
    const errors = stderr.replaceAll(/^.* steps\/s\n/gm, '');
    expect({ code, errors }).toEqual({ code: 0, errors: '' });
  }
});
