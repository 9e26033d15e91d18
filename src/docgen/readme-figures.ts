import { FaultlineError } from '../base/errors.ts';
import { check } from '../check/check.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import { worstViolation } from '../engine/verdict/verdict.ts';
import { faultKinds } from '../protocol/faults.ts';
import { modelOf } from '../protocol/model.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { changedFaultTexts, chosenParametersText } from '../report/text/model-text.ts';
import { counted } from '../report/text-layout.ts';
import {
  choicesOf,
  linkedBudgets,
  linkedSettings,
  linkIn,
  settingsFor,
  type Settings,
} from '../traces/files/link.ts';
import { replayTrace } from '../traces/files/replay.ts';
import { textbookTrace } from '../traces/files/textbook-trace.ts';
import { traceOfLink } from '../traces/files/trace-link.ts';
import { toldRun } from '../traces/simulation/told-run.ts';
import { chartFigure, traceFigure } from './figures.ts';
import { asking } from './catching-sizes.ts';
import { sentence } from './markdown.ts';
import { monitorsOf, rolesOf, type Study } from './study.ts';
import type { AsyncCheckOptions } from '../searches/options.ts';
import type { TraceProperty } from '../traces/simulation/explain-trace.ts';

/** What the figures of an introduction are made of. */
export interface FigureSources {
  readonly protocol: Protocol;
  readonly study: Study;
  /** Saves a file, and returns its path relative to the page. */
  readonly keep: (name: string, text: string) => string;
  readonly search: FigureSearch;
}

/** How the search for a counterexample can be limited and interrupted. */
export type FigureSearch = Pick<
  AsyncCheckOptions,
  'signal' | 'pause' | 'bytesMax' | 'isShortOfMemory'
>;

/**
 * The limit on states for the counterexamples of an introduction. The page's own limits only apply
 * to its tables.
 */
const figureStatesMax = 5_000_000;

const marks = /^<!-- figure: (.+) -->$/gm;

/** A violation that a figure shows in the unaltered charts. */
export interface ShownFailure {
  readonly property: string;
  /** What happens, or in which model, as a sentence in Markdown. */
  readonly how: string;
}

/** An introduction with its figures. */
export interface Illustrated {
  readonly text: string;
  /**
   * The violations that the figures show, in their order. The first is the protocol's famous
   * counterexample.
   */
  readonly failures: readonly ShownFailure[];
}

const automataMark = /^<!-- figure: automata \S+(.*) -->$\n*/m;

/**
 * Removes the placeholder for the automata from an introduction, because the page decides where
 * they go.
 */
export function withoutAutomata(prose: string) {
  const options = automataMark.exec(prose)?.[1]?.split(/\s+/).filter(Boolean);
  return { options, rest: prose.replace(automataMark, '') };
}

/**
 * Draws the figures of an introduction, which `proseOf` has marked with their commands.
 *
 * @throws FaultlineError `FL601` for a figure that can't be drawn: the text around it would make no
 *   sense without it.
 */
export async function withFigures(prose: string, sources: FigureSources): Promise<Illustrated> {
  const figures = new Map<string, Figure>();
  for (const [, command = ''] of prose.matchAll(marks)) {
    try {
      figures.set(command, await figureOf(command, `figure-${figures.size + 1}`, sources));
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      const problem = `The figure "${command}" in the README of "${sources.protocol.id}" cannot be drawn. ${error.problem}`;
      throw new FaultlineError('FL601', problem, error.fix, { cause: error });
    }
  }
  return {
    text: prose.replace(marks, (_, command: string) => figures.get(command)?.shown ?? ''),
    failures: [...figures.values()].flatMap(({ failure }) => failure ?? []),
  };
}

interface Figure {
  readonly shown: string;
  readonly failure?: ShownFailure | undefined;
}

async function figureOf(command: string, file: string, sources: FigureSources): Promise<Figure> {
  const { protocol, keep, search } = sources;
  const [verb, argument = '', ...argv] = command.split(/\s+/);
  if (verb === 'draw') return { shown: await chartOf(argv[1] ?? '', sources) };
  if (verb === 'replay') {
    const link = linkIn(argument.replaceAll(/^.*?(?=#)|['"]$/g, ''));
    if (link === undefined || !argument.includes('#')) {
      throw undrawable(
        'Only links are replayed.',
        'write a link to the lab: replay #spec/size?t=….',
      );
    }
    const { trace, violated } = traceOfLink(protocol, link);
    const shown = traceFigure(trace, violated, { file, keep });
    return { shown, failure: violated && failureIn(trace, violated) };
  }
  const { trace, property } =
    knownCounterexample(argv, sources) ?? (await counterexampleOf(protocol, argv, search));
  const told = textbookTrace(trace, {
    spec: protocol.id,
    property: { ...property, verdict: 'violated' },
  });
  const shown = traceFigure(told ?? trace, property, { file, keep });
  return { shown, failure: failureIn(told ?? trace, property) };
}

/**
 * The failure that a counterexample shows. Undefined if a mutation has changed the protocol itself,
 * and not only its environment.
 */
function failureIn(trace: Trace, { name }: TraceProperty): ShownFailure | undefined {
  const { model } = trace;
  const mutation = model.protocol.mutations[model.mutation ?? ''];
  if (mutation !== undefined) {
    const { charts, durable, faults, network, time } = mutation;
    if ((charts ?? durable) !== undefined || (faults ?? network ?? time) === undefined)
      return undefined;
  }
  const settings = [chosenParametersText(model), ...changedFaultTexts(model)].filter(Boolean);
  const circumstance =
    mutation === undefined
      ? `in this model: ${settings.join('. ') || 'the defaults'}`
      : `if ${mutation.says}`;
  const how = toldRun(trace, name)?.title ?? `A run violates it ${circumstance}`;
  return { property: name, how: sentence(how) };
}

interface Counterexample {
  readonly trace: Trace;
  readonly property: TraceProperty;
}

/** The counterexample of a mutation that the study has already found. */
function knownCounterexample(
  [flag, mutation, ...more]: readonly string[],
  { protocol, study }: FigureSources,
): Counterexample | undefined {
  if (flag !== '--mutation' || more.length > 0) return undefined;
  const property = study.mutations
    .find((one) => one.mutation === mutation)
    ?.properties.find(({ verdict, trace }) => verdict === 'violated' && trace !== null);
  return property && { trace: replayTrace(protocol, property.trace!), property };
}

/** The chart of a role or a monitor. The counts of the checks are left to the report. */
async function chartOf(name: string, { protocol, study, keep }: FigureSources) {
  const charted = [...rolesOf(study), ...monitorsOf(study)].find((one) => one.name === name);
  const { processes } = modelOf(protocol);
  const chart = (charted?.part ?? processes.find(({ role }) => role === name))?.chart;
  if (chart !== undefined) return (await chartFigure(name, chart, keep)).shown;
  const roles = [...new Set(processes.map(({ role }) => role))];
  throw undrawable(`There is no chart "${name}".`, `name one of ${roles.join(', ')}.`);
}

/**
 * Reads the options of `check` that choose a model. If a parameter and a kind of fault share a
 * name, the option sets the parameter, as on the command line.
 */
export function settingsIn(protocol: Protocol, argv: readonly string[]): Settings {
  const options = ` ${argv.join(' ')}`.split(' --').slice(1);
  return options.reduce(
    (settings: Settings, option) => {
      const [flag = '', value = String(!option.startsWith('no-'))] = option
        .replace(/^no-/, '')
        .split(/[ =]/);
      const name = flag.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
      if (Object.hasOwn(protocol.parameters, name)) {
        return { ...settings, parameters: { ...settings.parameters, [name]: value } };
      }
      if (name === 'size' || name === 'mutation') return { ...settings, [name]: value };
      const budget =
        linkedSettings.find((one) => one.name === name) ??
        linkedBudgets.find((one) =>
          [one.name, faultKinds[one.kind].counter].some((word) => word === name),
        );
      const count =
        budget && 'isSwitch' in budget && budget.isSwitch
          ? String(['false', 'true'].indexOf(value))
          : value;
      if (budget !== undefined && /^\d+$/.test(count)) {
        return { ...settings, budgets: { ...settings.budgets, [budget.name]: Number(count) } };
      }
      throw undrawable(
        `A figure can't have the option "--${option}".`,
        'use only --size, --mutation, --only with one property, parameters and numbers of faults, or replay a link to the lab.',
      );
    },
    settingsFor(protocol.id, undefined),
  );
}

async function counterexampleOf(
  protocol: Protocol,
  argv: readonly string[],
  search: FigureSearch,
): Promise<Counterexample> {
  const at = argv.indexOf('--only');
  const only = at < 0 || Object.hasOwn(protocol.parameters, 'only') ? undefined : argv[at + 1];
  const settings = settingsIn(protocol, only === undefined ? argv : argv.toSpliced(at, 2));
  const choices = choicesOf(protocol, settings);
  const aimed = only ?? protocol.mutations[settings.mutation ?? '']?.violates;
  const asked = aimed === undefined ? protocol : asking(protocol, aimed);
  const result = await check(asked, { ...choices, ...search, statesMax: figureStatesMax });
  const property = [worstViolation(result), ...result.properties].find(
    (one) => one?.verdict === 'violated' && one.trace !== undefined,
  );
  if (property?.trace !== undefined) return { trace: property.trace, property };
  const states = counted(result.distinctStates, 'state');
  throw undrawable(
    `The check finds no counterexample in ${result.isExplored ? 'all' : 'the first'} ${states}.`,
    'choose a model with a violation, or remove the figure and the text about it.',
  );
}

function undrawable(problem: string, fix: string): FaultlineError {
  return new FaultlineError('FL601', problem, fix);
}
