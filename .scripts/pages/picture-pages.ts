import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { warmFaultline } from '../../model-tests/interfaces/cli/support/warm.ts';
import { codeBlocksIn } from '../../model-tests/support/code-blocks.ts';
import type { GeneratedPage } from './generated-page.ts';
import { readPage } from '../../model-tests/support/page-files.ts';

/** The pictures in the README and the guides, each with the command that draws it. */
const commands = {
  'send-before-log': 'check two-phase-commit --mutation send-before-log --format svg',
  'never-blocks': 'check two-phase-commit --size tiny --verbose --format svg',
  participant: 'draw two-phase-commit --size tiny --chart participant --coverage',
  messages: 'draw two-phase-commit --size tiny --flow',
  states: 'graph two-phase-commit-abstract --resource-managers 2 --format svg',
  'two-leaders': 'replay #raft/deposing?t=0.0.2.0.3.7.3&k=2d203e --format svg',
  'ping-pong': 'graph ping-pong --size patient --format svg',
  'for-ever': 'check ping-pong --size patient --format svg',
} as const;

/** A file for each picture. */
export const picturePages: readonly GeneratedPage[] = [
  ...Object.entries(commands).map(([name, command]) => ({
    path: `docs/pictures/${name}.svg`,
    render: async () => (await warmFaultline(command.split(' '))).stdout,
  })),
  { path: 'docs/pictures/order.svg', render: drawOrder },
];

/** Draws the machine that the guide to pictures prints. */
async function drawOrder(): Promise<string> {
  const blocks = codeBlocksIn(readPage('docs/guide/documentation.md'));
  const folder = mkdtempSync(join(tmpdir(), 'faultline-order-'));
  const file = join(folder, 'order.ts');
  try {
    writeFileSync(file, blocks.find(({ name }) => name === 'order.ts')?.text ?? '');
    return (await warmFaultline(['draw', file])).stdout;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
