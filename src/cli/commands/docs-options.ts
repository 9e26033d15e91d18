import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import { countOption, namesOption, pathOption, switchOption } from '../options/option-kinds.ts';
import {
  closedPipeExit,
  eventsOption,
  helpOption,
  memoryOption,
  specNote,
  workersOption,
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
        findings: switchOption('check each machine, and add the findings to its page'),
        size: namesOption(
          'check only these sizes, such as tiny,small, and only the mutations that --mutation names',
        ),
        mutation: namesOption('check only these mutations'),
        statesMax: countOption(
          'stop each check after n states (default: 200000, or 5000000 for a mutation)',
        ),
        memoryMax: memoryOption,
        workers: workersOption,
      },
    },
  ],
  notes: [
    'A <spec> can also be a folder or a glob, such as src/. Faultline reports and',
    'skips files that fail to load.',
    '',
    'Faultline checks every size and mutation of a protocol, and caches the results',
    'in <folder>/.faultline-docs.json. If a README.md is next to the spec, the page',
    'starts with its text.',
    '',
    ...specNote,
  ],
  exits: {
    holds: 'the pages were written, or are up to date',
    violated: '--check found a file that is out of date',
    refused: 'error in the command line or a spec, or a file cannot be written',
    interrupted: 'you interrupted the command; finished results stay in the cache',
    closedPipe: closedPipeExit,
  },
  examples: [
    'npx faultline docs paxos my-protocol.ts --out docs/protocols',
    'npx faultline docs raft --size tiny --out docs/protocols',
  ],
} as const satisfies CommandDeclaration;

/** A command line of `faultline docs`. */
export type DocsInput = InputOf<typeof docsDeclaration>;
