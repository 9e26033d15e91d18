import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline } from '../cli/support/faultline.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';

const page = readPage('docs/reference/protocol.md');
const faultsPage = readPage('docs/reference/faults.md');
const folder = mkdtempSync(join(tmpdir(), 'faultline-fields-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The interfaces that a user fills in, by source file. */
const interfaces = {
  'src/protocol/protocol.ts': ['Mutation', 'ProtocolDeclaration'],
  'src/protocol/role.ts': ['ActorAnswers', 'RoleOptions'],
  'src/protocol/faults.ts': [
    ...['FaultScope', 'Budget', 'Network', 'CrashFault', 'PartitionFault', 'DriftFault'],
    ...['Faults', 'Time'],
  ],
};

const fields = Object.entries(interfaces).flatMap(([path, names]) =>
  names.flatMap((name) => {
    const [, body = ''] =
      new RegExp(`^export interface ${name}\\b[^]*?\\{\\n([^]*?)^\\}`, 'm').exec(readPage(path)) ??
      [];
    return [...body.matchAll(/^ {2}readonly (\w+)\??:/gm)].map(([, field = '']) => field);
  }),
);

describe('The page about the fields of a protocol', () => {
  it('names every field, together with the page about faults', () => {
    expect(fields.length).toBeGreaterThan(50);
    const isNamed = (field: string) =>
      new RegExp(`\`[^\`\\n]*\\b${field}\\b[^\`\\n]*\``).test(page + faultsPage);
    expect(fields.filter((field) => !isNamed(field))).toEqual([]);
  });

  it('has an example with a known weakness and a bug', async () => {
    const { text = '' } = codeBlocksIn(page).find(({ name }) => name === 'cafe.ts') ?? {};
    writeFileSync(join(folder, 'cafe.ts'), text);
    const check = (...options: string[]) =>
      faultline(['check', 'cafe.ts', ...options], { cwd: folder });
    expect((await check('--size', 'lossy')).stdout).toContain('Known weakness: ');
    const broken = await check('--mutation', 'forgetful');
    expect(broken.code).toBe(1);
    expect(broken.stdout).toContain('nobody waits forever (allServed)');
  });
});
