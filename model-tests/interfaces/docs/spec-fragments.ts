import * as faultline from '#faultline';
import { expect } from 'vitest';
import { assign, createMachine, emit, fromPromise, setup } from 'xstate';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { runBlock } from './run-block.ts';

/** The text of the first code block of a page that contains these words. */
export function blockWith(page: string, words: string): string {
  const block = codeBlocksIn(page).find(({ text }) => text.includes(words));
  return block?.text ?? expect.unreachable(`no code block has "${words}"`);
}

/** Runs a module, which needs no imports, and returns the last protocol that it defines. */
export async function protocolIn(module: string): Promise<faultline.Protocol> {
  let protocol: faultline.Protocol | undefined;
  await runBlock(module.replace(/^export /gm, ''), {
    ...faultline,
    assign,
    createMachine,
    emit,
    fromPromise,
    setup,
    defineProtocol: (fields: Parameters<typeof faultline.defineProtocol>[0]) =>
      (protocol = faultline.defineProtocol(fields)),
  });
  return protocol ?? expect.unreachable('the module defines no protocol');
}

/**
 * The code of a protocol with a passive coordinator and two visitors.
 *
 * @param fields - The code of its other fields.
 * @param entry - The code of the actions with which a visitor enters.
 */
export function visitorsWith(fields: string, entry = "emit({ type: 'entered' })"): string {
  return `
const visitor = createMachine({
  initial: 'out',
  states: { out: { on: { go: 'in' } }, in: { entry: ${entry} } },
});
defineProtocol({
  id: 'guide',
  roles: () => ({
    coordinator: role(createMachine({})),
    visitor: role(visitor, { count: 2, stimuli: ['go'] }),
  }),
  ${fields}
});`;
}
