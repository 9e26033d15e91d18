import { signal } from '@preact/signals';
import type { Progress } from '../../engine/explore/breadth-first.ts';
import { faultKinds } from '../../protocol/faults.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { PropertyKind } from '../../protocol/property.ts';
import type { WordedDoubt } from '../../report/text/doubts.ts';
import { shellWord } from '../../report/text-layout.ts';
import { linkedBudgets, linkedSettings, type Settings } from '../../traces/files/link.ts';
import type { TraceFile } from '../../traces/files/trace-file.ts';
import type { NearestViolation } from '../../traces/simulation/nearest-violation.ts';
import type { StateGraph } from '../../traces/simulation/state-graph.ts';
import type { Advice } from '../../traces/lessons/tutor.ts';
import type { SearchOrder, Verdict } from '../../engine/verdict/verdict.ts';
import type { RunChoices } from '../../traces/simulation/script.ts';
import type { BoundOffer } from '../../check/offer.ts';
import type { CheckResult } from '../../check/result.ts';

/** The model that a request is about. */
export interface ModelOrder {
  /** The absolute address of the spec's code. */
  readonly module: string;
  /** The id of the protocol. */
  readonly protocol: string;
  readonly settings: Settings;
}

/** What a worker is asked to do with a model. */
export type WorkerTask =
  /**
   * For a draft, the first size is checked, because the text in the editor may have other sizes
   * than the file.
   */
  | { readonly kind: 'check'; readonly options: LabSearchOptions; readonly isDraft?: boolean }
  | ({ readonly kind: 'answer' } & AnswerLimits)
  /** The nearest violation from a state, of any property by default. */
  | { readonly kind: 'hint'; readonly from: RunChoices; readonly property: string | undefined }
  /** A solution of a task from a state. The lesson is given by its id. */
  | {
      readonly kind: 'advice';
      readonly from: RunChoices;
      readonly lesson: string;
      readonly stage: number;
    }
  /** Removes unnecessary steps from a counterexample. */
  | { readonly kind: 'shorten'; readonly from: RunChoices; readonly property: string };

/** How far to look for an answer to "Can it go wrong?". */
export interface AnswerLimits {
  /** The most states of each search; undefined for as many as fit into memory. */
  readonly statesMax: number | undefined;
}

/** The answer to "Can it go wrong?", as the top of the page shows it. */
export interface Headline {
  readonly word: 'Yes' | 'No' | 'Not known yet';
  /**
   * A sentence on the property that holds, or on what goes wrong. Empty if the answer is not known.
   */
  readonly claim: string;
  /** What the answer is limited to: `with 3 servers`. */
  readonly scope?: string;
  /** One line on what was checked to get the answer. */
  readonly line: string;
  /** Everything that was checked, in paragraphs. */
  readonly details: readonly string[];
  /** The link to a run that goes wrong, and the property that it violates. */
  readonly run?: { readonly link: string; readonly property: string };
  /** If the answer is "No": the extra failures that were also checked, each with a line of text. */
  readonly covered?: readonly (Pick<Settings, 'budgets'> & { readonly line: string })[];
  /** Whether a search with a higher limit could tell more. */
  readonly hasMore?: boolean;
  readonly leftOut?: LeftOut | undefined;
  /** Present if the answer is not known only because the check has chosen its own bound. */
  readonly accept?: Acceptance;
}

/**
 * How to declare a bound that a check has chosen: a line for the protocol, and the equivalent
 * command-line options.
 */
export type Acceptance = Pick<BoundOffer, 'line' | 'acceptWith' | 'isRaised'>;

/** A bound that a check has chosen, and within which it has found no violation. */
export interface ChosenBound {
  /** The runs that were checked completely, such as `with up to 3 × begin for each writer`. */
  readonly scope: string;
  /**
   * Sentences on what keeps growing, and how far random runs took it, with a leading space. Empty
   * if only time was bounded.
   */
  readonly beyond: string;
  readonly accept: Acceptance;
}

/**
 * The answer to a report of progress. A check waits for it, so the page can stop it and continue it
 * later.
 */
export type ContinueOrder = 'continue';

/** The progress of a check. */
export interface SearchCounters extends Omit<Progress, 'remaining'> {
  /** The liveness property being checked, after the exploration. */
  readonly liveness?: string | undefined;
  /** Present for a symbolic search, which knows only the number of states. */
  readonly symbolic?: object | undefined;
}

/** The result for one property. */
export interface CheckedProperty {
  readonly name: string;
  readonly kind: PropertyKind;
  readonly says: string;
  readonly verdict: Verdict;
  readonly expected: 'holds' | 'violated';
  /** Whether the verdict is `unknown` although a search within some bound was complete. */
  readonly isCovered?: boolean;
  /** The counterexample or witness. */
  readonly trace: TraceFile | undefined;
  /** For an infinite counterexample, why fairness does not rule it out. */
  readonly fairBecause: readonly string[];
}

/** The result of a check. */
export interface CheckedModel extends Omit<SearchCounters, 'liveness'> {
  /** The search options used. */
  readonly options: LabSearchOptions;
  readonly symbolic?: CheckResult['symbolic'];
  /**
   * Whether the plain search ended at its limit on states, and the count is that of a search with
   * fewer states.
   */
  readonly isReduced?: boolean;
  /**
   * Sentences on how many copies of a resent message the verdict covers. Undefined if the search
   * covered every state.
   */
  readonly repeats?: string | undefined;
  /** The unexercised parts of the spec, in a sentence; undefined if there are none. */
  readonly never: string | undefined;
  /** The transitions that are never taken, by role; empty if the exploration was incomplete. */
  readonly untaken: Readonly<Record<string, readonly string[]>>;
  readonly leftOut?: LeftOut | undefined;
  /** The bound within which all runs were checked. Present only if the model has longer runs. */
  readonly bound?: CheckResult['bound'];
  /**
   * The bound that the check has chosen. Present if the verdict is `unknown` only because the
   * protocol doesn't declare that bound.
   */
  readonly chosen?: ChosenBound | undefined;
  /** The kinds of faults that the model leaves out, such as `crashes`. */
  readonly untried?: readonly string[];
  /** The warnings that weaken the verdict. */
  readonly doubts: readonly WordedDoubt[];
  readonly verdict: Verdict;
  readonly ending: CheckResult['ending'];
  readonly properties: readonly CheckedProperty[];
}

/** A position in the code that the server made from the file. */
export interface ModulePlace {
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

/** A message from the worker about a check. */
export type CheckNews =
  | { readonly kind: 'progress'; readonly counters: SearchCounters }
  | { readonly kind: 'result'; readonly checked: CheckedModel }
  | { readonly kind: 'looking'; readonly line: string }
  | { readonly kind: 'answer'; readonly headline: Headline }
  | { readonly kind: 'hint'; readonly hint: NearestViolation }
  /**
   * The tutor's advice. A `first advice` comes from a short search, and the result of a longer
   * search follows.
   */
  | { readonly kind: 'advice' | 'first advice'; readonly advice: Advice }
  | { readonly kind: 'shortened'; readonly trace: TraceFile }
  | {
      readonly kind: 'failed';
      readonly problem: string;
      /** The trace to the error, if the spec threw it in some state. */
      readonly trace: TraceFile | undefined;
      /** The position in the code of the user's own spec. */
      readonly place?: ModulePlace | undefined;
    };

/** The status of a check. */
export type Checking =
  | { readonly kind: 'none' }
  | {
      readonly kind: 'running';
      readonly counters: SearchCounters;
      readonly seconds: number;
      readonly stop: () => void;
    }
  | {
      readonly kind: 'stopped';
      readonly counters: SearchCounters;
      readonly seconds: number;
      /** Continues where the check has stopped. */
      readonly resume: () => void;
    }
  | { readonly kind: 'done'; readonly checked: CheckedModel; readonly seconds: number }
  | Extract<CheckNews, { kind: 'failed' }>;

/** A request to explore the states of a model. */
export interface GraphOrder extends ModelOrder {
  readonly kind: 'graph';
  /** The largest graph to return. */
  readonly statesMax: number;
}

/** A graph without its model, which cannot be sent. */
export type FoundGraph = Omit<StateGraph, 'model'>;

/** A trace into a state space that is too large to draw. */
export interface Sample {
  /** A description of its last state, such as `a state at the greatest depth`. */
  readonly says: string;
  readonly trace: TraceFile;
}

/** Statistics about a state space. */
export interface Statistics {
  /** The number of states found before the search ended. */
  readonly distinct: number;
  readonly generated: number;
  /** The number of states at each depth. */
  readonly layers: readonly number[];
  readonly samples: readonly Sample[];
}

/** The result of an exploration. */
export type ExploreReply =
  | { readonly kind: 'graph'; readonly graph: FoundGraph; readonly statistics: Statistics }
  | { readonly kind: 'large'; readonly statistics: Statistics };

/** A message from the worker about an exploration. */
export type GraphNews =
  | { readonly kind: 'progress'; readonly counters: SearchCounters }
  | { readonly kind: 'explored'; readonly explored: ExploreReply }
  | { readonly kind: 'failed'; readonly problem: string };

/** The search options that the browser supports. */
export interface LabSearchOptions {
  readonly search: SearchOrder;
  /** Whether to merge symmetric states. */
  readonly symmetry: boolean;
  /** The maximum number of states; undefined for as many as fit into memory. */
  readonly statesMax: number | undefined;
  /** The maximum depth, where initial states have depth 1; undefined for no limit. */
  readonly depthMax: number | undefined;
}

/** The options of a check that the reader hasn't changed. It ends after some seconds. */
export const usualSearch: LabSearchOptions & { readonly statesMax: number } = {
  search: 'breadth-first',
  symmetry: false,
  statesMax: 2_000_000,
  depthMax: undefined,
};

/** The options for the next check. */
export const searchOptions = signal<LabSearchOptions>(usualSearch);

/** Changes the options, and ignores invalid values. */
export function setSearchOptions(changes: Partial<LabSearchOptions>): void {
  const next = { ...searchOptions.value, ...changes };
  if (!isLimit(next.statesMax) || !isLimit(next.depthMax)) return;
  searchOptions.value = next;
}

function isLimit(number: number | undefined): boolean {
  return number === undefined || (Number.isInteger(number) && number >= 1);
}

type Judged = { readonly verdict: Verdict; readonly kind?: PropertyKind };

/**
 * Describes a verdict, including expected violations, which do not change it. A goal that no run
 * reaches isn't called a violation.
 */
export function verdictText({
  verdict,
  kind,
  leftOut,
  chosen,
  isCovered = chosen !== undefined,
  properties = [],
}: Judged &
  Pick<CheckedModel, 'leftOut' | 'chosen'> &
  Pick<CheckedProperty, 'isCovered'> & { properties?: readonly Judged[] }) {
  if (isCovered)
    return `unknown: no violation ${leftOut === 'times' ? 'at sampled times' : 'in bounds'}`;
  if (verdict === 'violated' && showsWitness(kind)) return 'not reached in this model';
  const isBroken = properties.some((one) => one.verdict === 'violated' && !showsWitness(one.kind));
  const but = isBroken && verdict !== 'violated' ? ', except for expected violations' : '';
  const isSampled = verdict === 'holds in bounds' && leftOut === 'times';
  return `${verdict}${isSampled ? ', at sampled times' : ''}${but}`;
}

/**
 * What a check in the browser can't cover completely. That takes the zone search, which needs
 * Node's inspector.
 */
export type LeftOut = 'times' | 'waits' | 'counters';

/** For each gap of a check in the browser, the text that introduces the command that closes it. */
export const leftOutTexts = {
  times: 'A browser can miss a bug in a narrow window of time. To check every millisecond, run',
  waits: 'A browser goes tick by tick. To get through long waits, run',
  counters: 'A browser checks runs up to a bound. To try a proof for all runs, run',
} satisfies Record<LeftOut, string>;

/**
 * A sentence, with a leading space, that names the kinds of faults that a pass doesn't cover. Empty
 * if there are none.
 */
export function notTriedText(untried: readonly string[] = []): string {
  return untried.length === 0 ? '' : ` Not tried: ${untried.join(', ')}.`;
}

/** The words before the line that accepts a bound. */
export function acceptText({ isRaised }: Acceptance): string {
  const which = isRaised ? 'a higher bound, within which each goal is reached' : 'this bound';
  return `To accept ${which}, put this line into the protocol:`;
}

/**
 * The equivalent command, without the state limit of the browser.
 *
 * @param path - The path of your own protocol; by default, the spec is a bundled one.
 * @param declared - The protocol's parameters, which take precedence over options with the same
 *   names.
 */
export function commandFor(
  settings: Settings,
  { search, symmetry, depthMax }: LabSearchOptions,
  path = settings.spec,
  declared: object = {},
): string {
  const { size, parameters, budgets, mutation } = settings;
  const counted = linkedBudgets.flatMap(({ kind, part, name }) => {
    const max = budgets[name];
    // The help lists a fault of the network under the key that declares it.
    const option = part === 'network' ? name : faultKinds[kind].counter;
    const flag = option in declared ? `option:${option}` : option;
    return max === undefined ? [] : [[flag, String(max)] as const];
  });
  const others = linkedSettings.flatMap(({ name, isSwitch }) => {
    const flag = name.replace(/[A-Z]/g, '-$&').toLowerCase();
    const value = budgets[name];
    if (value === undefined) return [];
    return isSwitch ? `--${value > 0 ? '' : 'no-'}${flag}` : `--${flag}=${value}`;
  });
  const argv = [
    'npx',
    'faultline',
    'check',
    path,
    ...(size === undefined ? [] : ['--size', size]),
    ...(mutation === undefined ? [] : ['--mutation', mutation]),
    ...[...Object.entries(parameters), ...counted].map(([name, value]) => `--${name}=${value}`),
    ...others,
    ...(search === 'depth-first' ? ['--low-memory'] : []),
    ...(symmetry ? ['--symmetry'] : []),
    ...(depthMax === undefined ? [] : [`--depth-max=${depthMax}`]),
  ];
  return argv.map(shellWord).join(' ');
}

/**
 * What a check without a violation has shown. It guarantees nothing about states that it hasn't
 * reached.
 */
export function unviolatedText({
  distinct,
  ending,
  leftOut,
  chosen,
  untried,
}: Pick<CheckedModel, 'distinct' | 'ending' | 'leftOut' | 'chosen' | 'untried'>): string {
  const states = `${distinct.toLocaleString('en')} ${distinct === 1 ? 'state' : 'states'}`;
  const more = leftOut ? ` ${leftOutTexts[leftOut]} “npx faultline check” on this file.` : '';
  if (chosen !== undefined) {
    const { scope, beyond, accept } = chosen;
    return `No violation ${scope}.${beyond}${more} ${acceptText(accept)} ${accept.line}`;
  }
  return ending === 'complete'
    ? `No violation in ${states}.${notTriedText(untried)}${more}`
    : `No violation in the first ${states}. The others are not checked yet.`;
}
