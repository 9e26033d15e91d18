/*
 * The script of the page that `playerHtml` generates to play a run. It opens at the step in the
 * URL, such as `#7`, or else at the end of a run or the beginning of a story. Each process keeps
 * its DOM element between pictures, so that its color and progress bar animate.
 */
import { themeKey } from '../report/pictures/header.ts';

interface Film {
  readonly size: readonly [width: number, height: number];
  /** For the initial state and each step, the indexes of its pictures in `parts`. */
  readonly pictures: readonly (readonly number[])[];
}

interface PlayerData {
  /** Pieces of SVG, each a text or a list of other pieces. */
  readonly parts: readonly (string | readonly number[])[];
  readonly films: readonly Film[];
  /** The captions, as HTML. */
  readonly says: readonly string[];
  /** The steps at which playing stops. */
  readonly stops: readonly number[];
}

const pictureMs = 750;

const byId = (id: string) => document.getElementById(id)!;
const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)];

const { parts, films, says, stops } = JSON.parse(byId('data').textContent) as PlayerData;
const steps = all('button[data-step]');
const events = all('#diagram [data-step]');
const isStory = document.getElementById('onward') !== null;
const isCalm = matchMedia('(prefers-reduced-motion: reduce)').matches;
const moment = document.getElementById('moment');
const caption = byId('caption');
const slider = byId('place') as HTMLInputElement;

let now = Number(location.hash.slice(1) || (isStory ? 0 : steps.length)) || 0;
let film: Film | undefined;
let pictureTimer: ReturnType<typeof setTimeout> | undefined;
let stepTimer: ReturnType<typeof setTimeout> | undefined;

offerThemes();
offerControls();
addEventListener('resize', fit);
fit();
if (isStory && !isCalm && now === 0) playFrom(0);

function offerThemes(): void {
  const { dataset } = document.documentElement;
  const systemTheme = () => (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  try {
    dataset.theme = localStorage.getItem(themeKey) ?? 'auto';
  } catch {
    // A browser may deny storage to a page from a disk.
  }
  byId('theme').onclick = () => {
    const shown = /light|dark/.test(dataset.theme ?? '') ? dataset.theme : systemTheme();
    dataset.theme = shown === 'dark' ? 'light' : 'dark';
    try {
      localStorage.setItem(themeKey, dataset.theme === systemTheme() ? 'auto' : dataset.theme);
    } catch {
      // If storage is blocked, the chosen theme lasts until the page is closed.
    }
  };
}

function offerControls(): void {
  byId('play').onclick = () =>
    stepTimer === undefined ? playFrom(now === steps.length ? 0 : now + 1) : stopPlaying();
  slider.oninput = () => goTo(Number(slider.value));
  byId(isStory ? 'more' : 'next').onclick = () => goTo(now + 1, true);
  if (!isStory) byId('back').onclick = () => goTo(now - 1);
  for (const [index, button] of steps.entries()) button.onclick = () => goTo(index + 1, true);
  for (const event of events) event.onclick = () => goTo(Number(event.dataset.step), true);
  addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const targets = { ArrowLeft: now - 1, ArrowRight: now + 1, Home: 0, End: steps.length };
    if (!(event.key in targets)) return;
    event.preventDefault();
    goTo(targets[event.key as keyof typeof targets], event.key === 'ArrowRight');
  });
  byId('controls').hidden = false;
  all('ol')[0]?.classList.add('played');
}

/**
 * Chooses the set of pictures that suits the width of the window, and makes room for the longest
 * caption.
 */
function fit(): void {
  film = films.at(innerWidth <= 640 ? -1 : 0);
  const [width, height] = film?.size ?? [];
  for (const [name, value] of Object.entries({
    width,
    height,
    viewBox: `0 0 ${width} ${height}`,
  })) {
    moment?.parentElement?.setAttribute(name, `${value}`);
  }
  if (isStory) {
    caption.style.minHeight = '';
    const heights = says.map((text) => {
      caption.innerHTML = text;
      return caption.offsetHeight;
    });
    caption.style.minHeight = `${Math.max(...heights)}px`;
  }
  hideOverlappingNames();
  show(now);
}

/** Hides the names on the timeline that would cover a more important one. */
function hideOverlappingNames(): void {
  const taken: DOMRect[] = [];
  const marks = all('.moment').sort((a, b) => Number(a.dataset.rank) - Number(b.dataset.rank));
  for (const mark of marks) {
    const name = mark.firstChild as HTMLElement;
    name.hidden = false;
    const box = name.getBoundingClientRect();
    name.hidden =
      box.right > innerWidth ||
      taken.some(({ left, right }) => box.left < right + 8 && left < box.right + 8);
    if (!name.hidden) taken.push(box);
  }
}

function goTo(step: number, isAnimated = false): void {
  stopPlaying();
  show(step, isAnimated);
}

function playFrom(step: number): void {
  byId('play').ariaLabel = 'Pause';
  show(step, true);
  const readingMs = (now === 0 ? 0 : 1000) + 240 * caption.textContent.split(' ').length;
  const stayMs = Math.max(readingMs, 1000 + pictureMs * currentPictures().length);
  if (now === steps.length || stops.includes(now)) stopPlaying();
  else stepTimer = setTimeout(playFrom, stayMs, now + 1);
}

function stopPlaying(): void {
  clearTimeout(stepTimer);
  stepTimer = undefined;
  byId('play').ariaLabel = 'Play';
}

function show(step: number, isAnimated = false): void {
  clearTimeout(pictureTimer);
  now = Math.max(0, Math.min(steps.length, step));
  const isOver = now === steps.length;
  caption.innerHTML = `${now === 0 || isStory ? '' : `${now}. `}${says[now]}`;
  for (const [index, button] of steps.entries()) {
    if (index + 1 === now) button.setAttribute('aria-current', 'step');
    else button.removeAttribute('aria-current');
    button.parentElement?.classList.toggle('later', index + 1 > now);
  }
  for (const { dataset } of events) dataset.cause = dataset.step === `${now}` ? 'itself' : '';
  slider.value = `${now}`;
  slider.parentElement?.style.setProperty('--done', `${now / steps.length}`);
  if (isStory) {
    const hadFocus = document.activeElement === byId('more');
    byId('more').hidden = isOver;
    byId('onward').hidden = !isOver;
    if (hadFocus && isOver) byId('onward').focus();
  } else {
    byId('end').hidden = !isOver;
    byId('back').toggleAttribute('disabled', now === 0);
    byId('next').toggleAttribute('disabled', isOver);
  }
  drawFrom(isAnimated && !isCalm ? 0 : Math.max(0, currentPictures().length - 1));
  history.replaceState(null, '', `#${now}`);
}

function currentPictures(): readonly number[] {
  return film?.pictures[now] ?? [];
}

/** Draws a picture of the current step, and later those that follow it. */
function drawFrom(index: number): void {
  const pictures = currentPictures();
  if (index + 1 < pictures.length) pictureTimer = setTimeout(drawFrom, pictureMs, index + 1);
  if (moment === null) return;
  const picture = pictures[index];
  const fresh = moment.cloneNode() as Element;
  fresh.innerHTML =
    picture === undefined
      ? '<text x="20" y="30">Only later steps have pictures.</text>'
      : unpack(picture);
  const isProcess = (element: Element) => element.hasAttribute('data-thing');
  for (const old of [...moment.children]) if (!isProcess(old)) old.remove();
  const processes = [...moment.children];
  for (const part of [...fresh.children]) {
    const old = isProcess(part) ? processes.shift() : undefined;
    if (old === undefined) moment.insertBefore(part, processes[0] ?? null);
    else morph(old, part);
  }
  for (const old of processes) old.remove();
}

function unpack(index: number): string {
  const part = parts[index] ?? '';
  return typeof part === 'string' ? part : part.map(unpack).join('');
}

/** Updates a DOM node in place to match another, and keeps as many of its elements as possible. */
function morph(old: ChildNode, fresh: ChildNode): void {
  if (old.nodeName !== fresh.nodeName || !(old instanceof Element && fresh instanceof Element)) {
    old.replaceWith(fresh);
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) old.setAttribute(name, value);
  const before = [...old.childNodes];
  const after = [...fresh.childNodes];
  for (const [index, child] of after.entries()) {
    const kept = before[index];
    if (kept === undefined) old.append(child);
    else morph(kept, child);
  }
  for (const child of before.slice(after.length)) child.remove();
}
