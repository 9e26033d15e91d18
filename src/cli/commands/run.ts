import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { modulePath } from '../../base/package-files.ts';
import { modelOf } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import { stepsOf } from '../../traces/simulation/step.ts';
import { LiveSequenceChart } from '../../report/text/sequence-chart.ts';
import { counted, durationText, onOneLine } from '../../report/text-layout.ts';
import { traceText } from '../../api/reports.ts';
import { chaosCounts, planChaos, type ChaosEvent, type ChaosKind } from '../../runtime/chaos.ts';
import { runProtocol } from '../../runtime/run-protocol.ts';
import { modelForLogs, type LoggedEvent } from '../../traces/logs/logged-event.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { coverageFile } from '../coverage-file.ts';
import { failureText } from '../failure.ts';
import { FollowedRun } from '../followed-run.ts';
import type { LabRun } from '../lab/live-run.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { flagFor, flagOf, type CommandRun } from '../options/options.ts';
import { endingSignals } from '../exit.ts';
import { exitCodes } from '../exit.ts';
import type { ChildTask } from '../run-child.ts';
import { writing } from '../load/guard.ts';
import type { FoundSpec } from '../load/specs.ts';
import { temporaryFolder } from '../load/temporary-folder.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { inShell, makeFolder, printText, replayHint, saveTraces } from '../trace-files.ts';
import type { RunInput } from './run-options.ts';

const secondsDefault = 10;
const stimuliPerSecond = 5;

/** `faultline run`. */
export const runCommand: CommandRun<RunInput> = async (typed) => {
  const open = await openSpec(typed);
  const { found, given } = open;
  const plan = planOf(given);
  makeFolder(given.options.save);
  const choices = await modelChoices(open);
  const model = modelForLogs(found.protocol, choices);
  const data = temporaryFolder('faultline-run-');
  const coverage = coverageFile(given);
  const followed = new FollowedRun(model, plan.log ?? join(data, 'log.ndjson'), {
    coverage: coverage !== undefined,
    isWatched: process.stdout.isTTY === true || given.options.lab === true,
  });
  const live = await labOf(given, found, followed);
  const screen = screenOf(followed, given, live);
  const end = new AbortController();
  const interrupted = new AbortController();
  const interrupt = () => {
    interrupted.abort();
    end.abort();
  };
  for (const name of endingSignals) process.once(name, interrupt);
  const chaos = planChaos(model, plan.chaos, plan);
  let faultCount = 0;
  const started = performance.now();
  try {
    await runProtocol({
      model,
      seed: plan.seed,
      durationMs: plan.durationMs,
      chaos,
      stimulusEveryMs: 1000 / stimuliPerSecond / plan.speed,
      childModule: modulePath('cli/run-child'),
      childArguments: (process) => {
        const { size, parameters, mutation } = choices;
        // The index makes the file name safe: macOS and Windows treat `a` and `A` as one name, and
        // Windows reserves names such as `aux`.
        const name = `${model.processes.findIndex(({ id }) => id === process)}-${process}`;
        const storage = join(data, `${name}.log`);
        const { speed } = plan;
        const task: ChildTask = {
          spec: found.spec,
          notes: found.notes ?? {},
          process,
          choices: { size, parameters, mutation },
          storage,
          speed,
          isOnTime: plan.chaos.size === 0,
          startedAt: Math.floor(performance.timeOrigin),
        };
        // The settings go into a file, because an argument holds only 128 KiB, and the events of a
        // machine can be larger.
        const file = join(data, `${name}.json`);
        writeFileSync(file, JSON.stringify(task));
        return [file];
      },
      onEvent: (event) => {
        screen.event(event);
        if (followed.isOver) end.abort();
      },
      onChaos: (event, isOver) => {
        if (!isOver) faultCount += 1;
        screen.chaos(event, isOver);
      },
      signal: end.signal,
    });
    await followed.close();
    coverage?.append(followed.visited, 'runs', found.spec);
    const { timeouts } = modelOf(found.protocol, choices).time;
    const breaksTiming = plan.chaos.size > 0 && timeouts !== 'nondeterministic';
    const faults =
      chaos.length === 0 ? '' : `, with ${faultCount} of ${counted(chaos.length, 'fault')}`;
    const interruption = interrupted.signal.aborted
      ? `The run was interrupted after ${durationText((performance.now() - started) / 1000)} of ${durationText(plan.durationMs / 1000)}${faults}.`
      : undefined;
    const about = { spec: found.spec, breaksTiming, interruption };
    const code = await report(followed, given, { ...plan, ...about });
    if (live !== undefined && !interrupted.signal.aborted) {
      live.end();
      writeOut('The lab stays open. Ctrl-C closes it.\n');
      await once(interrupted.signal, 'abort');
    }
    return code;
  } finally {
    live?.close();
    for (const name of endingSignals) process.removeListener(name, interrupt);
    rmSync(data, { recursive: true, force: true });
  }
};

/** The lab that follows the run, if `--lab` asks for one. Its code is loaded only then. */
async function labOf(
  given: RunInput,
  found: FoundSpec,
  { model, start }: FollowedRun,
): Promise<LabRun | undefined> {
  if (given.options.lab !== true) return undefined;
  const { serveRun } = await import('../lab/live-run.ts');
  const live = await serveRun(found, model, start);
  writeOut(`Watch it in the lab: ${live.address}\n`);
  return live;
}

interface Plan {
  readonly durationMs: number;
  readonly seed: number;
  readonly speed: number;
  readonly chaos: ReadonlyMap<ChaosKind, number>;
  /** Where to save the log and a counterexample. */
  readonly log: string | undefined;
  readonly folder: string;
}

const folderDefault = 'traces';

function planOf(given: RunInput): Plan {
  const chaos = given.options.chaos;
  return {
    durationMs: 1000 * (given.options.seconds ?? secondsDefault),
    seed: given.options.seed ?? randomInt(1, 1_000_000),
    speed: given.options.speed ?? 1,
    chaos: chaos === undefined ? new Map() : chaosCounts(chaos),
    log: given.options.log,
    folder: given.options.save ?? folderDefault,
  };
}

interface Screen {
  readonly event: (event: LoggedEvent) => void;
  readonly chaos: (event: ChaosEvent, isOver: boolean) => void;
}

/** Draws the run while it happens, if the output is a terminal. */
function screenOf(followed: FollowedRun, given: RunInput, live: LabRun | undefined): Screen {
  const options = textOptions(given);
  const { stdout } = process;
  const isWatched = stdout.isTTY === true;
  const { start } = followed;
  const chart = isWatched ? LiveSequenceChart.of(start, options) : undefined;
  const print = (lines: readonly string[]) => {
    for (const line of lines) writeOut(`${line}\n`);
  };
  if (chart !== undefined) print(chart.heading);
  return {
    event: (event) => {
      const steps = followed.take(event);
      live?.add(steps);
      // Keep only the latest steps, and drop the earlier messages, because a run can go on for
      // days.
      const latest = {
        model: followed.model,
        initial: 0,
        start: { ...start, messages: [] },
        steps,
      };
      for (const step of stepsOf(latest)) {
        if (chart !== undefined) print(chart.step(step));
        else if (isWatched) print([step.taken.label]);
      }
    },
    chaos: ({ kind, processes }, isOver) => {
      if (isWatched)
        print([options.palette.warn(`${isOver ? 'end of ' : ''}${kind}: ${processes.join(', ')}`)]);
    },
  };
}

interface ReportedRun {
  readonly spec: string;
  /** Whether the run had faults, and the protocol restricts when timers fire. */
  readonly breaksTiming: boolean;
  /** How far the run got, if a signal has ended it. */
  readonly interruption: string | undefined;
}

async function report(
  followed: FollowedRun,
  given: RunInput,
  { seed, folder, log, spec, breaksTiming, interruption }: Plan & ReportedRun,
): Promise<(typeof exitCodes)[keyof typeof exitCodes]> {
  const { model, unexplained, violated, tally } = followed;
  const options = textOptions(given);
  const ran = [
    counted(tally.count('received'), 'message'),
    counted(tally.count('timer'), 'timeout'),
    counted(tally.count('crashed'), 'crash', 'crashes'),
  ].join(', ');
  const lines = [
    `Ran ${onOneLine(model.protocol.title)} with ${counted(model.processes.length, 'process')}: ${ran} (${flagFor('seed', model.protocol.parameters)} ${seed}).`,
  ];
  if (log !== undefined) lines.push(`The log is in ${log}.`);
  if (unexplained !== undefined) {
    lines.push(
      `✗ The run is not a behavior of the protocol: ${unexplained.why}`,
      ...unexplained.allowed.map((label) => `  It could have been: ${label}`),
    );
    await printText(`${lines.join('\n')}\n`);
    return exitCodes.violated;
  }
  const explained = 'Every step is a behavior of the protocol.';
  if (violated === undefined) {
    const ending = tally.ending(explained);
    lines.push(...ending.lines, ...(interruption === undefined ? [] : [interruption]));
    await printText(`${lines.join('\n')}\n`);
    return interruption === undefined ? ending.code : exitCodes.interrupted;
  }
  lines.push(`✓ ${explained}`);
  const property = resultOf(violated, model.properties[violated] as Property, followed);
  const result = { model, properties: [property] };
  const { trace } = property;
  const drawn =
    trace === undefined
      ? [`✗ Violated: ${property.says} (${violated}).`]
      : ['', traceText(trace, { ...options, property })];
  if (breaksTiming) {
    drawn.push(
      '',
      'The protocol makes assumptions about time that the faults of this run may break.',
    );
  }
  await printText(`${[...lines, ...drawn].join('\n')}\n`);
  try {
    // Always save the counterexample, because the next run may not reproduce it.
    makeFolder(folder);
    if (followed.readsClock) {
      await printText(`\n${keepLog(followed, given, { folder, log, spec, seed })}\n`);
      return exitCodes.violated;
    }
    await saveTraces(result, { folder, spec });
  } catch (error) {
    writeOut(
      `\nThe counterexample is not saved:\n${failureText(error, options)}\n`,
      process.stderr,
    );
    return exitCodes.violated;
  }
  const hint = replayHint(result, { argv: given.argv, folder, spec });
  if (hint !== undefined) await printText(`\n${hint}\n`);
  return exitCodes.violated;
}

/**
 * Keeps the log of a run that has read the clock, and returns the command that shows its violation
 * again.
 */
function keepLog(
  { model, path }: FollowedRun,
  { options: { size } }: RunInput,
  { folder, log, spec, seed }: Pick<Plan & ReportedRun, 'folder' | 'log' | 'spec' | 'seed'>,
): string {
  const { protocol, parameters, mutation } = model;
  const kept = log ?? join(folder, `${protocol.id}.${seed}.ndjson`);
  if (log === undefined) writing(kept, () => copyFileSync(path, kept));
  const option = (name: string, value: string | undefined) =>
    value === undefined ? [] : [flagFor(name, protocol.parameters), value];
  const command = inShell([
    'validate',
    kept,
    ...option('spec', spec),
    ...option('size', size),
    ...option('mutation', mutation),
    ...Object.entries(parameters).map(([name, value]) => `${flagOf(name)}=${String(value)}`),
  ]);
  return `The run has read the real clock, so only its log can repeat it:\n  ${command}`;
}

function resultOf(name: string, property: Property, followed: FollowedRun): PropertyResult {
  const { kind, says, source } = property;
  return {
    name,
    kind,
    says,
    source,
    verdict: 'violated',
    expected: 'holds',
    trace: followed.trace(),
  };
}
