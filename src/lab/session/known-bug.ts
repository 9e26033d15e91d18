import { modelOf, type Model } from '../../protocol/model.ts';
import { scriptOfScenes } from '../../protocol/textbook-run.ts';
import { linkText, modelFor, settingsOf, type Settings } from '../../traces/files/link.ts';
import { linkToRun } from '../../traces/files/trace-link.ts';
import { stageStart, stepsOfStage } from '../../traces/lessons/follow-lesson.ts';
import type { Lesson } from '../../traces/lessons/lesson.ts';
import { begin, tipOf } from '../../traces/simulation/run.ts';
import { follow, type Script } from '../../traces/simulation/script.ts';
import { ModelStepper } from '../../traces/simulation/stepper.ts';
import { textbookRunsOf } from '../../traces/simulation/told-run.ts';
import { judgedOnCycle } from './violations.ts';

/**
 * The link to a run that shows the bug of a mutation, taken from the spec's textbook runs and
 * lessons without a search. The run is in the open model if it can be, and otherwise in the
 * smallest model that has the bug.
 *
 * @returns Undefined if the spec has no such run.
 */
export function linkToKnownBug(
  model: Model,
  own: Settings,
  lessons: readonly Lesson[],
): string | undefined {
  const { protocol, mutation } = model;
  const violates = protocol.mutations[mutation ?? '']?.violates;
  if (violates === undefined) return undefined;
  const scripts = [
    ...textbookRunsOf(model, violates).map(scriptOfScenes),
    ...lessons.flatMap(scriptsOfLesson).filter((script) => script.model?.mutation === mutation),
  ];
  if (scripts.length === 0) return undefined;
  const smallest = settingsOf(modelOf(protocol, { mutation }), own.spec).settings;
  for (const settings of [own, smallest]) {
    for (const script of scripts) {
      const start = begin(new ModelStepper(modelFor(protocol, settings), { recheckFirst: 0 }));
      const { session } = follow(start, script);
      const { path } = tipOf(session);
      const cycle = session.cycles.get(session.tip);
      const isShown =
        path.some(({ violated }) => violated.includes(violates)) ||
        (cycle !== undefined && judgedOnCycle(path, cycle.start, violates)?.kind === 'violated');
      if (isShown) return linkText(linkToRun(settings, session));
    }
  }
  return undefined;
}

/** For each stage of a lesson, the run up to its end. */
function scriptsOfLesson(lesson: Lesson): readonly Script[] {
  return lesson.stages.map((stage, index) => {
    const start = stageStart(lesson, index);
    return { ...start, steps: [...start.steps, ...stepsOfStage(stage)] };
  });
}
