import { FaultlineError } from '../../base/errors.ts';
import {
  choicesText,
  isViolated,
  judgementsText,
  takenStepText,
  violationsText,
  wholeStateText,
} from '../../report/text/simulation-text.ts';
import { jsonText, onOneLine, shellWord, type TextOptions } from '../../report/text-layout.ts';
import { traceText } from '../../api/reports.ts';
import { traceToJson } from '../../traces/files/trace-file.ts';
import type { Simulation } from '../../traces/simulation/simulation.ts';
import { failureText } from '../failure.ts';
import { writeText } from '../trace-files.ts';

/** The response to a line of input. */
export interface SessionReply {
  readonly text: string;
  /** Whether the session is over. */
  readonly ends: boolean;
  /** Whether the line was invalid. */
  readonly isRefused: boolean;
}

/** A simulation that is controlled by lines of text. */
export class SimulationSession {
  readonly #simulation: Simulation;
  readonly #spec: string;
  readonly #options: TextOptions;

  /** @param about - The name of the spec, for traces, and the text options. */
  constructor(
    simulation: Simulation,
    about: { readonly spec: string; readonly options: TextOptions },
  ) {
    this.#simulation = simulation;
    this.#spec = about.spec;
    this.#options = about.options;
  }

  /** The text before the first line of input. */
  opening(): string {
    const { protocol } = this.#simulation.model;
    const { strong } = this.#options.palette;
    const title = strong(onOneLine(protocol.title));
    return [title, this.#stateText(), ...this.#violations(), '', this.#whatNext()].join('\n');
  }

  /** Runs the command in a line. */
  answer(line: string): SessionReply {
    const command = commandIn(line);
    try {
      return { text: this.#do(command), ends: command.kind === 'quit', isRefused: false };
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      return { text: failureText(error, this.#options), ends: false, isRefused: true };
    }
  }

  #do(command: SessionCommand): string {
    const simulation = this.#simulation;
    switch (command.kind) {
      case 'take':
        return this.#take(command.number);
      case 'begin':
        simulation.begin(command.number - 1);
        return [this.#stateText(), ...this.#violations(), '', this.#whatNext()].join('\n');
      case 'undo':
        return this.#undo(command.steps);
      case 'list':
        return this.#whatNext();
      case 'state':
        return this.#stateText();
      case 'properties':
        return judgementsText(simulation.judge(), this.#options);
      case 'trace':
        return traceText(simulation.trace(), this.#options);
      case 'save':
        return this.#save(command.path);
      case 'help':
        return helpText;
      case 'quit':
        return '';
      case 'unknown':
        throw new FaultlineError('FL601', command.problem, command.fix);
    }
  }

  #take(number: number): string {
    const simulation = this.#simulation;
    const taken = simulation.take(number - 1);
    return [
      takenStepText(taken, simulation.length, this.#options),
      ...this.#violations(),
      '',
      this.#whatNext(),
    ].join('\n');
  }

  /** What the current state violates. No lines if it violates nothing. */
  #violations(): readonly string[] {
    const text = this.#orError(() => violationsText(this.#simulation.judge(), this.#options));
    return text === '' ? [] : [text];
  }

  #undo(steps: number): string {
    const undone = this.#simulation.undo(steps);
    const said =
      undone === 0
        ? 'No step has been taken.'
        : `Undid ${undone === 1 ? 'one step' : `${undone} steps`}; ${this.#simulation.length} left.`;
    return [said, '', this.#whatNext()].join('\n');
  }

  #stateText(): string {
    return wholeStateText(this.#simulation.state, this.#options, this.#simulation.model);
  }

  #whatNext(): string {
    return this.#orError(() => choicesText(this.#simulation.choices(), this.#options));
  }

  /**
   * Returns a text or, if the spec throws an error, its description. The session continues, so
   * `undo` still works.
   */
  #orError(text: () => string): string {
    try {
      return text();
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      return failureText(error, this.#options);
    }
  }

  /** Labels the trace as a counterexample if its last state violates a property. */
  #save(path: string): string {
    const simulation = this.#simulation;
    const violated = simulation.judge().find(isViolated);
    const property = violated && {
      ...violated.property,
      name: violated.name,
      verdict: 'violated' as const,
    };
    const file = traceToJson(simulation.trace(), { spec: this.#spec, property });
    writeText(path, jsonText(file));
    const what = violated === undefined ? '' : `, as a counterexample to ${violated.name}`;
    return `Saved to ${path}${what}. To replay it: npx faultline replay ${shellWord(path)}`;
  }
}

/** A command in a session. */
export type SessionCommand =
  | { readonly kind: 'take' | 'begin'; readonly number: number }
  | { readonly kind: 'undo'; readonly steps: number }
  | { readonly kind: 'save'; readonly path: string }
  | { readonly kind: 'list' | 'state' | 'properties' | 'trace' | 'help' | 'quit' }
  | { readonly kind: 'unknown'; readonly problem: string; readonly fix: string };

/** The help for the commands of a session. */
const helpText = [
  '  <number>      take the action with this number',
  '  list          list the possible actions; an empty line does the same',
  '  undo [n]      undo the last step, or the last n steps',
  '  state         show the complete state',
  '  properties    evaluate each property in this state and for the last step',
  '  trace         show the steps so far',
  '  save <file>   save the steps to a file for `faultline replay`',
  '  start [n]     start again, in the n-th initial state',
  '  help          show this help',
  '  quit          quit; so do Ctrl-D and Ctrl-C',
  '',
  'The first letter is enough, except for save (w) and start (b).',
].join('\n');

const names = ['list', 'undo', 'state', 'properties', 'trace', 'save', 'start', 'help', 'quit'];
const letters: ReadonlyMap<string, string> = new Map(
  Object.entries({
    l: 'list',
    u: 'undo',
    s: 'state',
    p: 'properties',
    t: 'trace',
    w: 'save',
    b: 'start',
    h: 'help',
    '?': 'help',
    q: 'quit',
  }),
);

/** Reads a line of a session. */
export function commandIn(line: string): SessionCommand {
  const [word = '', ...rest] = line.trim().split(/\s+/);
  const argument = rest.join(' ');
  if (word === '') return { kind: 'list' };
  if (/^\d+$/.test(word) && argument === '') return { kind: 'take', number: Number(word) };
  const name = letters.get(word) ?? word;
  switch (name) {
    case 'undo':
      return counted(name, argument, (steps) => ({ kind: 'undo', steps }));
    case 'start':
      return counted(name, argument, (number) => ({ kind: 'begin', number }));
    case 'save':
      if (argument !== '') return { kind: 'save', path: argument };
      return unknown('"save" needs the name of a file.', 'write `save trace.json`.');
    case 'list':
    case 'state':
    case 'properties':
    case 'trace':
    case 'help':
    case 'quit':
      if (argument === '') return { kind: name };
      return unknown(`"${name}" takes no argument, but has "${argument}".`, 'remove the argument.');
    default:
      return unknown(`There is no command "${line.trim()}".`, `use a number, ${names.join(', ')}.`);
  }
}

function counted(
  name: string,
  argument: string,
  make: (count: number) => SessionCommand,
): SessionCommand {
  if (argument === '') return make(1);
  if (/^[1-9]\d*$/.test(argument)) return make(Number(argument));
  const problem = `"${name}" has the invalid argument "${argument}".`;
  return unknown(problem, 'give a whole number, 1 or more, or none.');
}

function unknown(problem: string, fix: string): SessionCommand {
  return { kind: 'unknown', problem, fix };
}
