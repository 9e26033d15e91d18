/**
 * Leaves out most stimuli of a list that keeps growing. If a role offers a stimulus for each item
 * of its data, such as an edit of each of 300 rows, a single step of a run would cost 300 local
 * steps. Every run with fewer stimuli is still a run of the model.
 */
import { hasClocks, type Model } from '../../protocol/model.ts';
import type { StimulusSample } from '../../protocol/process-declarations.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { Property } from '../../protocol/property.ts';
import type { NamedStimulus } from '../../protocol/stimulus-objects.ts';
import { Random } from '../../base/random.ts';

/**
 * The stimuli of a type are sampled only if a state offers more than this many of them, and if
 * their count has had more than this many different values in the process's states. A fixed set of
 * commands is thus never sampled.
 */
const unsampledMax = 12;
/**
 * Now and then, a state offers its whole list of stimuli instead of a sample. This happens at most
 * once for each length of the list, and never for a list longer than `lengthMax`. Together, the
 * whole lists have at most `share` times as many stimuli as the samples so far.
 */
const wholeLists = { lengthMax: 256, share: 1 / 3 };

/** A sample has the first stimulus of a type, the last, and a random one in between. */
const sampleSize = 3;

/** The only stimulus that a run wants next: the first or the last one of a type, or none. */
export type Focus = { readonly type: string; readonly at: 0 | -1 } | 'none';

/** Offers three of many stimuli of one type: the first, the last, and a random one in between. */
export class SampledStimuli {
  /** The model that offers only the sampled stimuli. */
  readonly model: Model;
  /** The original model, which offers all stimuli. */
  readonly whole: Model;
  /**
   * While this is set, a process that has many stimuli in a new local state offers only the one
   * that is named here, if any. The system caches that offer.
   */
  focus: Focus | undefined;
  readonly #random = new Random(0);
  readonly #wholeLengths = new Set<number>();
  /**
   * A state with many stimuli usually offers only a sample of them. It may offer all if their
   * number is at most this credit, which then falls by that number. Each sample adds to the credit:
   * see `wholeLists`.
   */
  #credit = 0;

  constructor(whole: Model) {
    const isSampled = !Object.values(whole.properties).some((one) => needsAllStimuli(one, whole));
    const processes = whole.processes.map((one) => {
      const lengths = new Map<string, Set<number>>();
      const sampleStimuli = () => this.#nextSample(lengths);
      return isSampled && one.chooseStimuli ? { ...one, sampleStimuli } : one;
    });
    this.whole = whole;
    this.model = { ...whole, processes };
  }

  /**
   * Makes the function that picks which stimuli a process offers in its next new local state.
   *
   * @param lengths - For each type of stimulus, the different numbers of such stimuli that the
   *   process's states have had. A type is only sampled if there are many, as for a growing list,
   *   and unlike for a fixed set of commands.
   */
  #nextSample(lengths: Map<string, Set<number>>): StimulusSample {
    const { focus } = this;
    const fraction = this.#random.fraction();
    const isMany = ([type, { length }]: [string, readonly NamedStimulus[]]) =>
      lengths.getOrInsertComputed(type, () => new Set<number>()).add(length).size > unsampledMax &&
      length > unsampledMax;
    let isWhole: boolean | undefined;
    return (all) => {
      const byType = Map.groupBy(all, ({ name }) => name.type);
      const many = new Set([...byType].filter(isMany).map(([, some]) => some));
      if (many.size === 0) return all;
      isWhole ??= !focus && this.#takesWhole(all.length, sampleSize * byType.size);
      if (isWhole) return all;
      if (focus === 'none') return [];
      const wanted = focus && byType.get(focus.type)?.at(focus.at);
      if (wanted !== undefined) return [wanted];
      return [...byType.values()].flatMap((some) =>
        many.has(some)
          ? [some[0]!, some[1 + Math.floor(fraction * (some.length - 2))]!, some.at(-1)!]
          : some,
      );
    };
  }

  #takesWhole(length: number, sampled: number): boolean {
    this.#credit += wholeLists.share * sampled;
    const isCheap = length <= Math.min(this.#credit, wholeLists.lengthMax);
    if (!isCheap || this.#wholeLengths.has(length)) return false;
    this.#wholeLengths.add(length);
    this.#credit -= length;
    return true;
  }
}

/**
 * Whether a property could wrongly look violated if only a sample of the stimuli is offered. An
 * omitted stimulus could lead to the goal, be demanded by fairness, or end a deadlock at a later
 * time.
 */
function needsAllStimuli(property: Property, model: Model): boolean {
  const isFair =
    'fairness' in property && property.fairness.some(({ of }) => of.kind === 'stimulus');
  const isTimedDeadlock = hasClocks(model) && hasTrait(property, 'readsDeadlocks');
  return isFair || isTimedDeadlock || hasTrait(property, 'needsGoalSearch');
}
