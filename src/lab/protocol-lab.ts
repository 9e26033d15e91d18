/**
 * An interactive figure: `<protocol-lab link="#two-phase-commit/tiny?t=0.1">`. Its content, a
 * static picture, is shown until the reader starts it, and always without JavaScript.
 *
 * With `view="stage"`, it shows only the processes and their messages, and plays the steps after
 * the selected one (`s=0` for all) as soon as it is visible.
 *
 * The element loads the lab next to this file once the button is pressed or, for the stage, once
 * the page is loaded and the element is visible.
 */
class ProtocolLab extends HTMLElement {
  readonly #followTheme = new MutationObserver(() => {
    this.#takeTheme();
  });
  #seen: IntersectionObserver | undefined;
  #frame: HTMLIFrameElement | undefined;

  connectedCallback(): void {
    // The host page owns the content; the element only shows or hides it.
    const root = this.shadowRoot ?? this.attachShadow({ mode: 'open' });
    this.#frame = undefined;
    const picture = document.createElement('slot');
    if (this.#isStage) {
      root.replaceChildren(styleOf(root), picture);
      this.#seen = new IntersectionObserver(
        (entries) => {
          if (entries.some(({ isIntersecting }) => isIntersecting)) this.#playStage(picture);
        },
        // Wait until part of the figure is visible, or a short run would end before it is in view.
        { threshold: 0.3 },
      );
      // Let the host page finish loading first.
      if (document.readyState === 'complete') this.#seen.observe(this);
      else window.addEventListener('load', () => this.#seen?.observe(this), { once: true });
    } else this.#offer(root, picture);
    this.#followTheme.observe(document.documentElement, { attributeFilter: ['class', 'style'] });
  }

  /** Shows the element's static picture, and a button that replaces the picture by the lab. */
  #offer(root: ShadowRoot, picture: HTMLSlotElement): void {
    const play = document.createElement('button');
    play.type = 'button';
    play.textContent = playText;
    play.addEventListener('click', () => {
      const isPlayed = this.#frame === undefined;
      if (isPlayed) root.insertBefore((this.#frame = this.#newFrame()), picture);
      else {
        this.#frame?.remove();
        this.#frame = undefined;
      }
      picture.hidden = isPlayed;
      play.textContent = isPlayed ? 'Show the picture' : playText;
    });
    const whole = document.createElement('a');
    whole.href = this.#address;
    whole.textContent = 'Open in the lab';
    const deeds = document.createElement('p');
    deeds.append(play, ' ', whole);
    root.replaceChildren(styleOf(root), picture, deeds);
  }

  /** Replaces the static picture by the animated view of processes and messages. */
  #playStage(picture: HTMLSlotElement): void {
    this.#seen?.disconnect();
    const frame = (this.#frame = this.#newFrame());
    frame.className = 'stage';
    frame.part.add('stage');
    picture.replaceWith(frame);
  }

  get #isStage(): boolean {
    return this.getAttribute('view') === 'stage';
  }

  disconnectedCallback(): void {
    this.#followTheme.disconnect();
    this.#seen?.disconnect();
  }

  get #address(): string {
    const link = this.getAttribute('link') ?? '';
    const view = this.#isStage ? `${link.includes('?') ? '&' : '?'}v=stage` : '';
    return new URL(`index.html${link}${view}`, import.meta.url).href;
  }

  #newFrame(): HTMLIFrameElement {
    const frame = document.createElement('iframe');
    frame.title = 'The lab';
    frame.src = this.#address;
    frame.addEventListener('load', () => {
      this.#takeTheme();
      // Only the full lab takes the focus, because the reader has clicked to open it. A figure
      // starts by itself.
      if (!this.#isStage) frame.focus();
    });
    return frame;
  }

  /** Applies the color scheme of the host page to the lab. */
  #takeTheme(): void {
    const page = this.#frame?.contentDocument?.documentElement;
    const { colorScheme } = getComputedStyle(document.documentElement);
    if (page) page.dataset.theme = colorScheme.startsWith('dark') ? 'dark' : 'light';
  }
}

const playText = 'Try it';

function styleOf(root: ShadowRoot): HTMLStyleElement {
  const style = root.ownerDocument.createElement('style');
  style.textContent = `
    :host { display: block; }
    [hidden] { display: none; }
    iframe { width: 100%; height: min(80vh, 48rem); border: 1px solid currentcolor; border-radius: 4px; }
    .stage { height: auto; aspect-ratio: 6 / 5; min-height: 30rem; max-height: 90vh; border: 0; }
    @media (max-width: 640px) { .stage { min-height: 38rem; } }
    p { margin: 0.5rem 0; }
    a { color: inherit; margin-inline-start: 0.75rem; }
    button, a { font: inherit; padding: 0.25rem 0.75rem; min-height: 24px; }
    button { color: inherit; background: none; border: 1px solid currentcolor; border-radius: 4px; cursor: pointer; }
  `;
  return style;
}

if (customElements.get('protocol-lab') === undefined) {
  customElements.define('protocol-lab', ProtocolLab);
}
