import { lessonPlace, open } from '../state/lab.ts';
import { showOnly } from '../state/layout.ts';
import { notices } from '../state/page.ts';
import { openTraceFile, show } from './open.ts';
import type { Run } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';

/** Takes the steps of a run that `faultline run --lab` reports, while it goes on. */
export function followRun(): void {
  const events = new EventSource('run');
  // The last step of the run, which need not be the selected one.
  let last = 0;
  let done = Promise.resolve();
  const on = (name: string, act: (data: string) => void | Promise<void>) => {
    events.addEventListener(name, ({ data }: MessageEvent<string>) => {
      done = done.then(() => act(data));
    });
  };
  on('trace', async (trace) => {
    last = 0;
    await openTraceFile(trace);
    lessonPlace.value = undefined;
    showOnly(['network', 'properties', 'spacetime']);
    notices.value = ['This is a real run. Click an earlier step to stay there.'];
  });
  on('steps', (data) => {
    const labels = JSON.parse(data) as readonly string[];
    const shown = open.value;
    if (shown === undefined) return;
    const { session } = shown;
    const followed = follow({ ...session, selected: last }, { steps: labels });
    const isAtEnd = session.selected === last;
    last = followed.session.selected;
    show(isAtEnd ? followed.session : staying(session, followed.session));
    if (followed.steps === labels.length) return;
    events.close();
    notices.value = [`The lab can't follow the run: "${String(labels[followed.steps])}".`];
  });
  on('end', (data) => {
    events.close();
    const isWhole = JSON.parse(data) as boolean;
    notices.value = [isWhole ? 'The run has ended.' : 'The run was longer than the lab can show.'];
  });
}

/**
 * The longer run, with the selection of the shorter one, so that new steps don't move the
 * selection.
 */
function staying({ selected }: Run, longer: Run): Run {
  return { ...longer, selected };
}
