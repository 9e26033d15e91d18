import { enabledHere } from '../traces/simulation/run.ts';
import { offerDiscardedRuns } from './commands/discarded-runs.ts';
import { listenToKeys } from './commands/keyboard.ts';
import { followRun } from './commands/live-run.ts';
import { followFile } from './commands/new-version.ts';
import { openAddress, writePendingLink } from './commands/open.ts';
import { passTime } from './commands/pass-time.ts';
import { playBeats, playing } from './commands/player.ts';
import { listenToPresses } from './commands/press.ts';
import { open } from './state/lab.ts';
import { isSimple, prefersNoMotion } from './state/layout.ts';
import { labView, notices, specs } from './state/page.ts';
import { LabPage } from './views/lab-page.tsx';

export { openTraceFile } from './commands/open.ts';

/**
 * Opens the page that an address stands for. A bundled protocol that starts with timers runs at
 * once.
 */
export async function openPage(hash: string): Promise<void> {
  await openAddress(hash);
  const shown = open.value;
  if (shown?.entry.opening === undefined || hash !== `#${shown.entry.name}`) return;
  const hasTimer = enabledHere(shown).some(({ action }) => action.kind === 'timeout');
  // Playing would close the notices, which may offer the way back to the previous run.
  if (notices.value.length > 0) return;
  if (hasTimer && isSimple.value && !prefersNoMotion.value && playing.value === 'no') passTime();
}

// The part of the lab that plays protocols. The front page does not load it.
labView.value = LabPage;
listenToKeys();
listenToPresses();
playBeats();
offerDiscardedRuns();
// The back button should return to the last step before a link was followed.
addEventListener('click', ({ target }) => {
  if (target instanceof Element && target.closest('a') !== null) writePendingLink();
});
if (specs.value.some(({ isWatched }) => isWatched)) followFile();
// `faultline run --lab` opens this address. The run continues the protocol that the page opens
// first.
if (location.search === '?run') {
  const stop = open.subscribe((shown) => {
    if (shown === undefined) return;
    queueMicrotask(() => stop());
    followRun();
  });
}
