/**
 * Tracks whether a mouse button or a finger is down, so that playback can wait. A browser fires no
 * click if the pressed element is replaced before the release.
 */
import { signal } from '@preact/signals';

/** Whether the reader is in the middle of a click or a drag. */
export const isPressed = signal(false);

/**
 * The click of a finger comes within this many milliseconds after the release. A drag has no click.
 */
const clickDelayMs = 300;

/** Keeps {@link isPressed} up to date. */
export function listenToPresses(): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const set = (value: boolean) => {
    clearTimeout(timer);
    isPressed.value = value;
  };
  // Ignore presses that open a native menu, because no release event follows them.
  const press = ({ button, target }: PointerEvent) =>
    set(button === 0 && !(target instanceof HTMLSelectElement));
  addEventListener('pointerdown', press, true);
  addEventListener('pointerup', () => (timer = setTimeout(() => set(false), clickDelayMs)), true);
  for (const type of ['click', 'pointercancel', 'contextmenu', 'blur']) {
    addEventListener(type, () => set(false));
  }
}
