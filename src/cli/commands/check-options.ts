import type { CommandDeclaration, InputOf } from '../options/declaration.ts';
import {
  choiceOption,
  countOption,
  workBudgetsOption,
  durationOption,
  pathOption,
  switchOption,
  textOption,
  threadsOption,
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
        verbose: switchOption(
          'print every property, counterexample and unexercised part of a chart',
        ),
        json: switchOption('print JSON, the same as --format json'),
        save: pathOption(
          '<folder>',
          `save each counterexample and witness in this folder, for \`replay\`. Add --format to also save them as ${exchangeFormatsText}`,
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
        budget: workBudgetsOption(
          'let each process of a role take a stimulus or a timer at most n times, such as writer.begin=3; can be repeated',
        ),
        eventsMax: countOption(
          'check every run with at most n timeouts and stimuli; a timed model counts ticks instead of timeouts',
          0,
        ),
        copiesMax: countOption(
          'if messages pile up, check liveness, deadlocks and traps with at most n copies of each message in flight',
        ),
        roundsMax: countOption(
          'if roles count terms, ballots or epochs, check safety while none of them exceeds n',
        ),
        sampledAfterMs: countOption(
          'if the code reads the clock, accept that waits of over n milliseconds are only sampled',
          0,
        ),
        memoryMax: memoryOption,
        timeMax: durationOption(
          'stop after this time, such as 30s or 5m, with the verdicts so far; in a folder, each spec gets this time',
        ),
        keepGoing: switchOption('continue after a violation until every property is decided'),
        checkpoint: pathOption(
          '<folder>',
          'save the search in this folder every 30 seconds, and when the search stops early',
        ),
        resume: switchOption('continue from the checkpoint, if there is one'),
      },
    },
    {
      title: 'Cluster',
      isAdvanced: true,
      options: {
        cluster: textOption(
          '<url>',
          'distribute the search over several computers through this NATS server, such as nats://host:4222 (skips liveness properties)',
        ),
        job: textOption('<name>', 'the name of the search; pass the same name on every computer'),
        shards: countOption('the sum of --workers over all computers (default: 2)'),
        clusterShards: countOption('replaces --shards if the spec has a parameter called shards'),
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
          'check that a single machine still works after it is restored from a persisted snapshot',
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
          '"auto" (default) alternates between several kinds of search. "plain" runs one breadth-first search, whose counts other tools can reproduce. See docs/reference/search-modes.md',
        ),
        symbolic: switchOption(
          'store sets of states as decision diagrams, which helps with many similar processes',
        ),
        symmetry: switchOption(
          'merge states that differ only by swapping interchangeable processes (skips liveness properties)',
        ),
        profile: switchOption('show which context fields and messages cause the most states'),
        compareAll: switchOption(
          "verify for every state that key order and shared objects don't affect a chart (by default, a large check verifies a sample)",
        ),
        workers: threadsOption(
          'use up to n threads in a large breadth-first search, or "auto" for all cores (default: 1); for a folder, run up to n checks at once (default: all cores)',
        ),
        lowMemory: switchOption(
          'save 4 bytes per state by not storing its predecessor; a counterexample then takes longer to build',
        ),
        faultsUpTo: countOption(
          'check with 0 faults, then with 1, and so on up to n; stop at the first violation',
          0,
        ),
      },
    },
    {
      title: 'Formats',
      isAdvanced: true,
      options: {
        format: traceFormatOption(
          'text (default) or json. The other formats print the counterexample to stdout and the verdict to stderr:',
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
    'Pass a folder or a glob, such as src/, to check every machine and protocol in',
    'it.',
    '',
    ...precedenceNote,
  ],
  exits: {
    holds: 'every property holds, or is violated as the spec expects',
    violated: 'a property is violated (even with --mutation), or a machine throws',
    refused: 'error in the command line or the spec, or a file cannot be written',
    unknown: 'the search reached a limit, or needs a bound that you have not declared',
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
