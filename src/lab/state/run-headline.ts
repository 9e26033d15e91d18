import { showsWitness } from '../../protocol/property-scopes.ts';
import { capitalized } from '../../report/text-layout.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { blockedProperty } from '../session/violations.ts';
import { harmClaim, harmOf, isTradeOff, mainAmong } from './what-goes-wrong.ts';

/** What the top of the page says about the reader's own run. */
export interface RunHeadline {
  /**
   * The color of the headline: `good` if the run is safe, `bad` if it has gone wrong, and otherwise
   * undefined.
   */
  readonly tone: 'good' | 'bad' | undefined;
  /** The result in a few words: `Safe so far`. */
  readonly word: string;
  /** What holds or what has broken, as sentences. */
  readonly claim: string;
  /** The name of the property that holds, if `claim` states one. */
  readonly kept?: string | undefined;
  /** The step at which the run went wrong, if `word` names one. */
  readonly harmful?: Step | undefined;
}

/** The facts about a run that its headline needs, but that a single step doesn't have. */
interface RunContext {
  /** The property that the reader has asked about. */
  readonly chosen?: string | undefined;
  /** The liveness properties that the run violates, if the step is in its cycle. */
  readonly starved?: readonly string[] | undefined;
}

/**
 * Makes the headline for a run up to a step. It names one property: the one that the mutation
 * targets, else the latest one violated, else one that the protocol gives up by design, else the
 * main safety property.
 */
export function runHeadline(step: Step, { chosen, starved = [] }: RunContext = {}): RunHeadline {
  const { model, depth } = step;
  // No property is judged in a step with an error.
  if (step.path.some(({ problem }) => problem !== undefined)) {
    return { tone: 'bad', word: 'Stopped', claim: 'The spec throws an error.' };
  }
  const brokenAt = new Map(starved.map((name) => [name, depth]));
  for (const one of step.path.toReversed()) {
    for (const name of one.violated) brokenAt.set(name, one.depth);
  }
  if (brokenAt.size === 0) return safeHeadline(step);
  const harms = [...brokenAt].filter(([name]) => !isTradeOff(model, name));
  const aimed = model.protocol.mutations[model.mutation ?? '']?.violates;
  const ofRule = harms.filter(([name]) => name === aimed);
  const broken = [ofRule, harms].find(({ length }) => length > 0) ?? [...brokenAt];
  const at = Math.max(...broken.map(([, since]) => since));
  const latest = broken.flatMap(([name, since]) => (since === at ? name : []));
  const name = latest.find((one) => one === chosen) ?? mainAmong(model, latest)!;
  const claim = harmClaim(model, name, starved.includes(name) ? step : undefined);
  const place = at === 0 ? 'from the start' : `at step ${at}`;
  const when = starved.includes(name) ? 'if it goes on like this' : place;
  const harmful = starved.includes(name) ? undefined : step.path[at];
  return harms.length > 0
    ? { tone: 'bad', word: `Broken ${when}`, claim, harmful }
    : { tone: undefined, word: `A trade-off ${when}`, claim };
}

/** A finite run violates no liveness property, but it may be unable to meet one. */
function safeHeadline(step: Step): RunHeadline {
  const { model, judged } = step;
  const { outage } = step.looks;
  const kept = judged.flatMap(({ name, property, is }) =>
    is === 'not judged' || showsWitness(property.kind) ? [] : name,
  );
  const name = mainAmong(model, kept);
  const main = model.properties[name ?? ''];
  // Name the outage without claiming that nothing can complete: earlier votes still count,
  // and a mutation may need fewer votes.
  if (main !== undefined && outage !== undefined) {
    return { tone: undefined, word: 'Safe so far', claim: `${capitalized(outage)}.` };
  }
  const blocked = blockedProperty(step);
  if (blocked !== undefined) {
    const claim = `As things stand, ${harmOf(model, blocked)}.`;
    return { tone: undefined, word: main === undefined ? 'Blocked' : 'Safe, but blocked', claim };
  }
  return main === undefined
    ? { tone: undefined, word: 'Not judged', claim: 'The protocol has no safety property.' }
    : { tone: 'good', word: 'Safe so far', claim: `${capitalized(main.says)}.`, kept: name };
}
