import type { SituationSteps } from '../../protocol/view.ts';
import { budgetsOf } from '../../traces/files/link.ts';
import { whyNoFailureOf } from '../session/faults.ts';
import { open, type OpenProtocol } from '../state/lab.ts';
import { notices, problemOf } from '../state/page.ts';
import { offerReturn } from './discarded-runs.ts';
import { show, showPlay } from './open.ts';
import { playSteps } from './player.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import { inOtherModel, type Play } from '../session/play.ts';

/**
 * Plays one of the spec's prepared scenarios (`situations`) from the selected state. If one of its
 * steps is not possible, nothing changes and the reader is told why.
 */
export function playSituation(title: string): void {
  const before = open.value;
  if (before === undefined) return;
  try {
    const situation = before.loaded.protocol.situations[title] ?? [];
    const steps =
      typeof situation === 'function' ? situation(selectedNode(before.session).view) : situation;
    const play = allowing(before, steps);
    const made = follow(play.session, { steps });
    const missing = steps[made.steps];
    if (missing !== undefined) {
      const place = `${made.steps + 1} of ${steps.length}`;
      const why = whyMissing({ ...play, session: made.session }, missing);
      notices.value = [`"${title}" is not possible from here. Step ${place}, ${why}.`];
      return;
    }
    if (play === before) show(made.session, 'place');
    else showPlay({ ...play, session: made.session });
    playSteps(selectedNode(play.session).depth);
    scrollToStage();
    const count = steps.length === 1 ? '1 step was' : `${steps.length} steps were`;
    offerReturn(`${count} taken: ${title}.`, before);
  } catch (error) {
    notices.value = [problemOf(error)];
  }
}

/**
 * Scrolls to the picture that plays the steps, because the buttons of situations are far below it.
 */
function scrollToStage(): void {
  const stage = document.querySelector('.stage-picture');
  const { top, bottom } = stage?.getBoundingClientRect() ?? { top: 0, bottom: 0 };
  const middle = (top + bottom) / 2;
  if (middle < 0 || middle > 0.8 * innerHeight) stage?.scrollIntoView({ block: 'center' });
}

/** The open protocol, in a model that allows the partition which the situation needs. */
function allowing(shown: OpenProtocol, steps: SituationSteps): Play {
  const parts = steps.flat().some((label) => label.startsWith('partition'));
  if (!parts || (budgetsOf(shown.model).partition ?? 0) !== 0) return shown;
  return inOtherModel(shown, { budgets: { ...shown.settings.budgets, partition: 1 } }).play;
}

/** Explains which step is not possible: `"crash coordinator", is not possible: …`. */
function whyMissing({ model, session }: Play, step: SituationSteps[number]): string {
  const label = [step].flat()[0]?.replace('*', '…') ?? '';
  const { faults } = selectedNode(session).view;
  const [kind = ''] = label.split(' ');
  const why = whyNoFailureOf(model, faults, kind);
  return `"${label}", is not possible${why === undefined ? '' : `: ${why}`}`;
}
