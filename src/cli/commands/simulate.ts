import { createInterface } from 'node:readline';
import { FaultlineError } from '../../base/errors.ts';
import { modelOf } from '../../protocol/model.ts';
import { Simulation } from '../../traces/simulation/simulation.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import type { FoundSpec } from '../load/specs.ts';
import { findOtherOption, flagOf, type CommandRun } from '../options/options.ts';
import { exitCodes, type ExitCode } from '../exit.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { savedTrace } from '../trace-files.ts';
import type { SimulateInput } from './simulate-options.ts';
import { SimulationSession } from './simulate-session.ts';

/** `faultline simulate`. */
export const simulateCommand: CommandRun<SimulateInput> = async (typed) => {
  const open = await openSpec(typed);
  const { found, given } = open;
  const from = given.options.from;
  const simulation =
    from === undefined
      ? new Simulation(modelOf(found.protocol, await modelChoices(open)))
      : await simulationFrom(from, found, given);
  const session = new SimulationSession(simulation, {
    spec: found.spec,
    options: textOptions(given),
  });
  return converse(session);
};

/**
 * The model and the steps of a saved trace, which cannot be combined with options for the model.
 */
async function simulationFrom(
  path: string,
  { protocol }: FoundSpec,
  given: SimulateInput,
): Promise<Simulation> {
  const chosen = findOtherOption(given, ['from', 'ascii', 'color']);
  if (chosen !== undefined) {
    throw new FaultlineError(
      'FL601',
      `--from and ${flagOf(chosen.name)} cannot be combined.`,
      'remove one of them; the trace already defines the model.',
    );
  }
  const trace = await savedTrace(path, protocol);
  const simulation = new Simulation(trace.model);
  simulation.follow(trace);
  return simulation;
}

/** Reads lines and responds to them, until the end of the input, `quit` or Ctrl-C. */
function converse(session: SimulationSession): Promise<ExitCode> {
  const { stdin, stdout } = process;
  const isTerminal = stdin.isTTY === true;
  const lines = createInterface({
    input: stdin,
    ...(isTerminal && { output: stdout }),
    prompt: '> ',
  });
  return new Promise((resolve) => {
    let code: ExitCode = exitCodes.holds;
    /**
     * Runs a computation with the default handling of Ctrl-C, which ends the process. A listener
     * would never run if a chart's guard loops forever.
     */
    const endable = <Value>(compute: () => Value): Value => {
      process.removeListener('SIGINT', interrupt);
      // In raw mode, Ctrl-C is a character, not a signal.
      if (isTerminal) stdin.setRawMode(false);
      try {
        return compute();
      } finally {
        if (isTerminal) stdin.setRawMode(true);
        process.on('SIGINT', interrupt);
      }
    };
    const end = (as: ExitCode) => {
      code = as;
      lines.close();
    };
    lines.on('line', (line) => {
      // Ignore lines that were buffered before the session ended.
      if (code !== exitCodes.holds) return;
      if (!isTerminal) writeOut(`> ${line}\n`);
      const { text, ends, isRefused } = endable(() => session.answer(line));
      // After an invalid command, the rest of a script would have unintended effects.
      const stops = isRefused && !isTerminal;
      if (text !== '') writeOut(`${text}\n`, stops ? process.stderr : stdout);
      if (ends || stops) end(stops ? exitCodes.refused : exitCodes.holds);
      else if (isTerminal) lines.prompt();
    });
    const interrupt = () => {
      end(exitCodes.interrupted);
    };
    lines.on('SIGINT', interrupt);
    process.on('SIGINT', interrupt);
    lines.on('close', () => {
      process.removeListener('SIGINT', interrupt);
      if (isTerminal) writeOut('\n');
      resolve(code);
    });
    writeOut(`${endable(() => session.opening())}\n`);
    if (isTerminal) lines.prompt();
  });
}
