import { listenToKeys } from './commands/keyboard.ts';
import { followRun } from './commands/live-run.ts';
import { followFile } from './commands/new-version.ts';
import { playBeats } from './commands/player.ts';
import { open } from './state/lab.ts';
import { labView, specs } from './state/page.ts';
import { LabPage } from './views/lab-page.tsx';

export { openAddress, openTraceFile } from './commands/open.ts';

// The part of the lab that plays protocols. The front page does not load it.
labView.value = LabPage;
listenToKeys();
playBeats();
if (specs.value.some(({ isWatched }) => isWatched)) followFile();
// `faultline run --lab` opens this address. The run continues the protocol that the page opens first.
if (location.search === '?run') {
  const stop = open.subscribe((shown) => {
    if (shown === undefined) return;
    queueMicrotask(() => stop());
    followRun();
  });
}
