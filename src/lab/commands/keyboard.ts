import { signal } from '@preact/signals';
import { selectedNode } from '../../traces/simulation/run.ts';
import { lessonPlace, open } from '../state/lab.ts';
import {
  drawStateGraph,
  isFigure,
  isFilterWanted,
  isPresented,
  maximizedPane,
  reveal,
} from '../state/layout.ts';
import { storeValue, storedValue, pageState } from '../state/page.ts';
import { startChecking } from './check-model.ts';
import { copyLink } from './export.ts';
import { listedChoices, playStory, storyNow } from './lesson.ts';
import { writeAddress } from './open.ts';
import { canTimePass, passTime } from './pass-time.ts';
import { play, playing, stopPlaying } from './player.ts';
import { advance, goBack, isAtLastStep } from './presenter.ts';
import { goTo, takeAction } from './steps.ts';

/** Whether the list of keyboard shortcuts is open. */
export const helpIsOpen = signal(false);
/**
 * Whether single-letter shortcuts are on. Speech input and other input methods can trigger them by
 * accident.
 */
export const hasLetterShortcuts = signal(storedValue('letters') !== 'off');

/** Turns single-letter shortcuts on or off. */
export function enableLetterShortcuts(areOn: boolean): void {
  hasLetterShortcuts.value = areOn;
  storeValue('letters', areOn ? 'on' : 'off');
}

/** The keyboard shortcuts, as the help dialog lists them. */
export const keyList: readonly (readonly [keys: string, does: string])[] = [
  ['1 … 9', 'take one of the first nine actions'],
  ['← →', 'previous or next step'],
  ['Home End', 'first or last step of the branch'],
  ['Space', 'play or stop'],
  ['V', 'show only the picture, in large type; PageDown and PageUp step there, too'],
  ['Z', 'undo: one step back'],
  ['Shift+Z', 'redo: one step forward'],
  ['A', 'go to the actions'],
  ['F', 'go to the failures'],
  ['N', 'go to the messages: D drops one, and U duplicates it'],
  ['H', 'go to the statecharts'],
  ['P', 'go to the properties'],
  ['S', 'go to the processes'],
  ['T', 'go to the space-time diagram'],
  ['G', 'draw the state graph'],
  ['O', 'go to the lesson'],
  ['B', 'go to the branches'],
  ['C', 'check the protocol'],
  ['/', 'filter the actions'],
  ['L', 'copy the link'],
  ['E', 'go to the exports'],
  ['?', 'show this list'],
  ['Enter', 'on the title of a pane: maximize or restore it'],
  ['Esc', 'close'],
];

const panes: Readonly<Record<string, string>> = {
  a: 'actions',
  f: 'failures',
  n: 'network',
  h: 'charts',
  p: 'properties',
  s: 'state',
  t: 'spacetime',
  o: 'lesson',
  b: 'branches',
  e: 'export',
};

/** Installs the keyboard shortcuts. */
export function listenToKeys(): void {
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    // A remote control has to work even while the list of speeds has the focus.
    const isRemote = isPresented.value && event.key.startsWith('Page');
    if (pageState.value.kind !== 'lab' || (isTyping(event.target) && !isRemote)) return;
    if (doKey(event)) event.preventDefault();
  });
}

function doKey(event: KeyboardEvent): boolean {
  switch (event.key) {
    case 'ArrowLeft':
      return done(isPresented.value ? goBack : () => goTo({ by: -1 }));
    case 'ArrowRight':
      return done(isPresented.value ? advance : () => goTo({ by: 1 }));
    case 'Home':
      return done(() => goTo({ step: 0 }));
    case 'End':
      return done(() => goTo({ step: Infinity }));
    case 'PageDown':
    case 'PageUp':
      // Remote controls for presentations send these keys. Outside the presenter view, they scroll
      // as usual.
      return isPresented.value && done(event.key === 'PageDown' ? advance : goBack);
    case 'Escape':
      return done(() => {
        if (isPresented.value) present(false);
        helpIsOpen.value = false;
        document.querySelector('.menu[open]')?.removeAttribute('open');
        maximizedPane.value = '';
      });
    case ' ':
      if (isControl(event.target)) return false;
      return done(isPresented.value && storyNow.value !== undefined ? advance : playOrStop);
    default:
      return hasLetterShortcuts.value && doLetter(event);
  }
}

/** Opens or closes the presenter view: only the picture and the current step, in large type. */
export function present(isWanted: boolean): void {
  if (isFigure) return;
  isPresented.value = isWanted;
  writeAddress('place');
}

/**
 * Starts or stops playback of a lesson's story or of the steps. At the end of a run without a
 * lesson or a violation, it lets simulated time pass.
 */
export function playOrStop(): void {
  const session = open.value?.session;
  if (session === undefined) return;
  const isOver = !canTimePass(selectedNode(session)) || session.cycles.has(session.tip);
  const isFree = lessonPlace.value === undefined && playing.value === 'no';
  if (storyNow.value !== undefined) playStory();
  else if (isFree && isAtLastStep.value && !isOver) passTime();
  else play();
}

function doLetter({ key, shiftKey }: KeyboardEvent): boolean {
  if (key.toLowerCase() === 'v') return done(() => present(!isPresented.value));
  // The presenter view has no other controls, but the digits still choose actions.
  const isChosen = /^[1-9]$/.test(key) && storyNow.value === undefined;
  if (isPresented.value && !isChosen) return false;
  const pane = panes[key];
  if (pane !== undefined) return done(() => focusPane(pane));
  if (/^[1-9]$/.test(key)) {
    const choice = listedChoices.value[Number(key) - 1];
    return choice === undefined ? false : done(() => takeAction(choice));
  }
  switch (key.toLowerCase()) {
    case 'z':
      return done(() => goTo({ by: shiftKey ? 1 : -1 }));
    case 'c':
      return done(() => startChecking());
    case 'g':
      return done(() => {
        drawStateGraph(true);
        focusPane('graph');
      });
    case 'l':
      return done(() => void copyLink());
    case '/':
      return done(focusFilter);
    case '?':
      return done(() => {
        helpIsOpen.value = !helpIsOpen.value;
      });
    default:
      return false;
  }
}

function done(what: () => void): true {
  what();
  return true;
}

/** Scrolls to a pane and focuses its title; shows the pane first if it is hidden. */
export function focusPane(id: string): void {
  const isRevealed = reveal(id);
  const heading = document.getElementById(`${id}-title`);
  heading?.focus();
  if (isRevealed && document.activeElement !== heading) requestAnimationFrame(() => focusPane(id));
  else heading?.scrollIntoView({ block: 'nearest' });
}

/** Lists the actions, and focuses their filter. There is no list while time passes. */
function focusFilter(): void {
  if (playing.value === 'time') stopPlaying();
  isFilterWanted.value = true;
  reveal('actions');
  const focus = () => document.getElementById('filter')?.focus();
  focus();
  requestAnimationFrame(focus);
}

function isTyping(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement &&
    (target.matches('input:not([type=checkbox]), select, textarea') || target.isContentEditable)
  );
}

function isControl(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement && target.matches('button, a, summary, input, [role=button]')
  );
}
