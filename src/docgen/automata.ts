/** Draws the automaton of each role, for the top of a protocol's page. */
import { exploredSteps, type ExploredSteps } from '../check/coverage/explored-steps.ts';
import { optionsIn } from '../protocol/groups.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { automataOf, automatonPicture } from '../report/pictures/chart/automaton.ts';
import { pictureText } from '../report/pictures/svg.ts';
import { choicesOf } from '../traces/files/link.ts';
import { loadEngine, marked } from './figures.ts';
import { image, joined, type Part } from './markdown.ts';
import { settingsIn, type FigureSources } from './readme-figures.ts';
import { fileName, type Study } from './study.ts';

/** The sentence that introduces the automata of a protocol. */
export const automataLegend =
  'A process rests in these states. An arrow says what it receives, and after the slash what it sends:';

/**
 * The limit on states for the search that finds the automata. That search can't be interrupted, so
 * it must be short.
 */
const statesMax = 200_000;

/**
 * Draws the automaton of each role from the steps that the checks have explored. Undefined if there
 * are none.
 *
 * @param options - The options of `draw` with which a README has chosen the model.
 */
export async function automataFigures(
  { protocol, study, keep }: FigureSources,
  options: readonly string[] | undefined,
): Promise<Part> {
  const explored =
    options === undefined
      ? richestSteps(protocol, study)
      : chosenSteps(protocol, options, study.steps);
  if (explored === undefined) return undefined;
  const engine = await loadEngine();
  const pictures: string[] = [];
  for (const automaton of automataOf(explored)) {
    const role = automaton.outline.id;
    const svg = marked(pictureText(await automatonPicture(automaton, engine)));
    pictures.push(
      image(`The automaton of ${role}`, keep(`${fileName(`automaton-${role}`)}.svg`, svg)),
    );
  }
  return pictures.length === 0 ? undefined : joined(automataLegend, ...pictures);
}

/**
 * Explores the steps of the model that command-line options of `faultline draw` select. Reuses
 * `known` if that size was explored completely.
 */
export function chosenSteps(
  protocol: Protocol,
  options: readonly string[],
  known: readonly ExploredSteps[] = [],
): ExploredSteps {
  const isOfSize = ({ model }: ExploredSteps) => options.join(' ') === `--size ${model.size}`;
  return (
    known.find((steps) => steps.isExplored === true && isOfSize(steps)) ??
    exploredSteps(protocol, { ...choicesOf(protocol, settingsIn(protocol, options)), statesMax })
  );
}

/**
 * The explored steps of the size with the most kinds of steps. It prefers sizes without options
 * whose search has finished.
 */
function richestSteps(protocol: Protocol, { steps }: Study): ExploredSteps | undefined {
  const isCore = ({ model }: ExploredSteps) => optionsIn(protocol, model.parameters).length === 0;
  return steps.toSorted(
    (one, other) =>
      Number(isCore(other)) - Number(isCore(one)) ||
      Number(other.isExplored === true) - Number(one.isExplored === true) ||
      (other.roleSteps?.length ?? 0) - (one.roleSteps?.length ?? 0),
  )[0];
}
