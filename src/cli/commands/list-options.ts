import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { helpOption, jsonOption, layoutOptions, specNote } from '../options/shared-options.ts';

/** The options and the help of `faultline list`. */
export const listDeclaration = {
  name: 'list',
  argument: '[<spec>]',
  takesParameters: false,
  says: 'Lists the bundled specs, or what a spec declares.',
  sections: [
    { title: 'Output', options: { json: jsonOption, ...layoutOptions, help: helpOption } },
  ],
  notes: specNote,
  examples: ['npx faultline list', 'npx faultline list raft'],
} as const satisfies CommandDeclaration;

/** A command line of `faultline list`. */
export type ListInput = InputOf<typeof listDeclaration>;
