/**
 * Lets a protocol declare a well-known counterexample, which a check shows in place of a shortest
 * one.
 */
import { FaultlineError, requireKeys, requireKind, type Keys } from '../base/errors.ts';
import { didYouMean } from './nearest.ts';

/**
 * A well-known counterexample, told in a few scenes. A check shows it only if a replay of its steps
 * violates its property. With a mutation, a successful replay replaces the search. Without a
 * mutation, the search must find a violation too.
 *
 * @example
 * const blocked = {
 *   title: 'A participant blocks if the coordinator crashes.',
 *   violates: 'neverBlocks',
 *   scenes: [
 *     { says: 'It votes yes.', steps: ['stimulus begin*', 'deliver prepare*', 'stimulus chooseYes*'] },
 *     { says: 'The coordinator crashes.', steps: ['crash coordinator', 'timeout decisionTimeout*'] },
 *     { says: 'It asks in vain.', steps: ['timeout decisionTimeout*'], repeats: true },
 *   ],
 * };
 */
export interface TextbookRun {
  /** What the run shows, in one sentence. */
  readonly title: string;
  /** The name of the property that it violates. */
  readonly violates: string;
  /** The name of the mutation that it needs, if any. */
  readonly mutation?: string;
  /** The scenes, in order. A slide has room for about five. */
  readonly scenes: readonly TextbookScene[];
}

/** Consecutive steps of a textbook run. */
interface TextbookScene {
  /** What happens, in a short sentence. */
  readonly says: string;
  /**
   * The labels of the steps, in which `*` stands for any text: `deliver vote* server2 → server1`.
   */
  readonly steps: readonly string[];
  /**
   * Whether the run repeats forever from this scene on, as the counterexample to a liveness
   * property does.
   */
  readonly repeats?: boolean;
}

const runKeys: Keys<TextbookRun> = { title: true, violates: true, mutation: true, scenes: true };
const sceneKeys: Keys<TextbookScene> = { says: true, steps: true, repeats: true };

/**
 * Checks what a protocol declares as its textbook runs.
 *
 * @param known - The names of its properties and mutations.
 * @throws FaultlineError `FL108` for an unknown key or a value of the wrong kind, `FL105` for an
 *   unknown name.
 */
export function checkedTextbookRuns(
  runs: readonly TextbookRun[],
  known: Readonly<Record<'property' | 'mutation', readonly string[]>>,
): readonly TextbookRun[] {
  const isText = (value: unknown) => typeof value === 'string';
  const scene = "{ says: '…', steps: ['…'] }";
  const example = `{ title: '…', violates: '…', scenes: [${scene}] }`;
  requireKind('"textbookRuns"', runs, `[${example}]`, Array.isArray(runs));
  for (const run of runs) {
    requireKeys('A textbook run', run, runKeys);
    const { title, violates, scenes } = run;
    const hasScenes = Array.isArray(scenes) && scenes.length > 0;
    requireKind('A textbook run', run, example, isText(title) && isText(violates) && hasScenes);
    for (const [kind, name] of [
      ['property', violates],
      ['mutation', run.mutation],
    ] as const) {
      if (name === undefined || known[kind].includes(name)) continue;
      const fix = didYouMean(name, known[kind], `name a ${kind} of this protocol.`);
      throw new FaultlineError(
        'FL105',
        `The run "${title}" has the unknown ${kind} "${name}".`,
        fix,
      );
    }
    for (const one of run.scenes) {
      const what = `A scene of "${title}"`;
      requireKeys(what, one, sceneKeys);
      const hasSteps = Array.isArray(one.steps) && one.steps.length > 0 && one.steps.every(isText);
      requireKind(what, one, scene, isText(one.says) && hasSteps);
    }
  }
  return runs;
}

/** The labels of all steps of a run, and the number of steps before its cycle, if it has one. */
export function scriptOfScenes({ scenes }: TextbookRun) {
  const labelsOf = (some: readonly TextbookScene[]) => some.flatMap(({ steps }) => steps);
  const first = scenes.findIndex(({ repeats }) => repeats);
  return {
    steps: labelsOf(scenes),
    cycleStart: first < 0 ? undefined : labelsOf(scenes.slice(0, first)).length,
  };
}
