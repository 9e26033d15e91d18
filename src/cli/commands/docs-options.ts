import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, namesOption, pathOption, switchOption } from '../options/option-kinds.ts';
import {
  closedPipeExit,
  eventsOption,
  helpOption,
  memoryOption,
  specNote,
} from '../options/shared-options.ts';

/** The options and the help of `faultline docs`. */
export const docsDeclaration = {
  name: 'docs',
  argument: '<spec…>',
  takesParameters: false,
  says: 'Writes a page for each machine and protocol, and an index.',
  sections: [
    {
      title: 'Output',
      options: {
        out: pathOption('<folder>', 'the folder for the pages (default: docs)'),
        into: pathOption(
          '<file>',
          'instead of pages, fill the marked sections of a file such as README.md with charts and tables',
        ),
        check: switchOption('write nothing; list the files that are out of date'),
        events: eventsOption,
        help: helpOption,
      },
    },
    {
      title: 'Checks',
      options: {
        findings: switchOption('add what a check finds to the page of each machine'),
        size: namesOption(
          'check only these sizes, such as tiny,small; skips mutations unless you name them',
        ),
        mutation: namesOption('check only these mutations'),
        statesMax: countOption(
          'stop each check after n states (default: 200000, or 5000000 for a mutation)',
        ),
        memoryMax: memoryOption,
      },
    },
  ],
  notes: [
    'A <spec> can also be a folder or a glob, such as src/. A file that does not load',
    'is reported, and stops no other.',
    '',
    'For a protocol, every size and every mutation is checked. The page lists what',
    'was left out. Results are cached in <folder>/.faultline-docs.json, so an',
    'unchanged spec is not checked again. The page starts with the text of the',
    'README.md next to the spec, if there is one.',
    '',
    ...specNote,
  ],
  exits: {
    holds: 'the pages were written, or are up to date',
    violated: 'with --check: a file is out of date',
    refused: 'error in the command line or a spec, or a file cannot be written',
    interrupted: 'Ctrl-C, SIGTERM or SIGHUP: the results so far stay in the cache',
    closedPipe: closedPipeExit,
  },
  examples: [
    'npx faultline docs paxos my-protocol.ts --out docs/protocols',
    'npx faultline docs raft --size tiny --out docs/protocols',
  ],
} as const satisfies CommandDeclaration;

/** A command line of `faultline docs`. */
export type DocsInput = InputOf<typeof docsDeclaration>;
