import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import {
  choiceOption,
  countOption,
  pathOption,
  switchOption,
  textOption,
} from '../options/option-kinds.ts';
import {
  closedPipeExit,
  exchangeFormatsText,
  faultSection,
  helpOption,
  interruptedExit,
  layoutOptions,
  memoryOption,
  modelSection,
  precedenceNote,
  specNote,
  themeOption,
  timeSection,
  traceFormatOption,
} from '../options/shared-options.ts';

/** The options and the help of `faultline check`. */
export const checkDeclaration = {
  name: 'check',
  argument: '<spec>',
  takesParameters: true,
  says: 'Explores every reachable state and checks all properties.',
  sections: [
    modelSection,
    {
      title: 'Output',
      options: {
        only: textOption('<names>', 'check only these properties, such as mutex,progress'),
        watch: switchOption('check again whenever the file or one of its imports changes'),
        verbose: switchOption('print every property, all counterexamples, and what never happened'),
        json: switchOption('print JSON, the same as --format json'),
        save: pathOption(
          '<folder>',
          `save each counterexample and witness there, for \`replay\`; with --format ${exchangeFormatsText}, also in that format`,
        ),
        help: helpOption,
      },
    },
    faultSection,
    timeSection,
    {
      title: 'Limits',
      isAdvanced: true,
      options: {
        statesMax: countOption('stop after n distinct states'),
        depthMax: countOption('explore paths of at most n states'),
        memoryMax: memoryOption,
        keepGoing: switchOption('continue after a violation until everything is decided'),
        checkpoint: pathOption(
          '<folder>',
          'save the search there every 30 seconds, and when it is stopped or reaches a limit',
        ),
        resume: switchOption('continue from the checkpoint, if there is one'),
      },
    },
    {
      title: 'Several machines',
      isAdvanced: true,
      options: {
        cluster: textOption(
          '<url>',
          'share the search with other processes over this NATS server, such as nats://host:4222; skips liveness properties',
        ),
        job: textOption('<name>', 'the name of the job, the same for all its processes'),
        shards: countOption('the number of --workers on all machines together (default: 2)'),
        clusterShards: countOption('the same, for a spec with a parameter called shards'),
      },
    },
    {
      title: 'Findings',
      isAdvanced: true,
      options: {
        stuck: choiceOption(
          '<word>',
          ['warning', 'error'],
          'how to report a machine that gets stuck: warning (default) or error',
        ),
        ignored: choiceOption(
          '<word>',
          ['note', 'error'],
          'how to report an event or message that a state ignores: note (default) or error',
        ),
        restore: switchOption(
          'for a machine: check that it goes on as before if the page reloads and restores its persisted snapshot',
        ),
      },
    },
    {
      title: 'Search',
      isAdvanced: true,
      options: {
        search: choiceOption(
          '<name>',
          ['auto', 'plain'],
          'auto: several searches take turns (default); plain: only the one that stores every state (default with --json). Any other flag that names a search, and a limit on states or depth, also means that search alone',
        ),
        symbolic: switchOption(
          'hold sets of states as decision diagrams, for many similar processes',
        ),
        symmetry: switchOption(
          'merge states that differ only by a permutation of symmetric processes; skips liveness properties',
        ),
        profile: switchOption(
          'say where the states come from: the values of each key and type of message, and messages without any effect',
        ),
        compareAll: switchOption(
          'compare all merged states, however long it takes; the result says if some were left out',
        ),
        workers: countOption(
          'use up to n threads in a large breadth-first search (default: 1); the result is the same for any number',
        ),
        lowMemory: {
          ...switchOption(
            'store visited states without their parents: uses 80 % of the memory, but takes longer to show a counterexample',
          ),
          alias: 'depthFirst',
        },
        shorten: { ...switchOption('no effect: counterexamples are the shortest'), isHidden: true },
        faultsUpTo: countOption(
          'check with 0 faults, then with at most 1, 2, … n; stop at the first number that violates a property',
          0,
        ),
      },
    },
    {
      title: 'Formats',
      isAdvanced: true,
      options: {
        format: traceFormatOption(
          'text (default) or json; or print only the counterexample, and the verdict to stderr:',
        ),
        mermaid: switchOption('the same as --format mermaid'),
        theme: themeOption,
        ...layoutOptions,
      },
    },
  ],
  notes: [
    ...specNote,
    '',
    'A folder or a glob, such as src/, gets a line for each machine and protocol.',
    '',
    ...precedenceNote,
  ],
  exits: {
    holds: 'every property holds, or is violated as the spec expects',
    violated:
      'a property is violated, also if a mutation has to violate it; or a\nmachine throws an error',
    refused: 'error in the command line or the spec, or a file cannot be written',
    unknown: 'unknown: a limit was reached before all properties were decided',
    interrupted: interruptedExit,
    closedPipe: closedPipeExit,
  },
  examples: [
    'npx faultline check two-phase-commit-abstract --size small',
    'npx faultline check my-protocol.ts --participants 4 --crashes 1 --no-restart',
  ],
} as const satisfies CommandDeclaration;

/** A command line of `faultline check`. */
export type CheckInput = InputOf<typeof checkDeclaration>;
