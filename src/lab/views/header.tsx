import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { headerHtml, type HeaderPlace } from '../../report/pictures/header.ts';
import { iconPaths, type IconName } from '../../report/pictures/theme.ts';
import { sitePath, switchTheme } from '../state/page.ts';

interface HeaderProps extends Pick<HeaderPlace, 'current'> {
  /** Links that skip parts of the page. */
  readonly children?: ComponentChildren;
}

/** The header that the lab shares with the site and the stories. */
export function SiteHeader({ current, children }: HeaderProps) {
  return (
    <header>
      {children}
      <div
        class="top"
        onClick={({ target }) => (target as Element).closest('#theme') && switchTheme()}
        dangerouslySetInnerHTML={{ __html: headerHtml({ lab: '', site: sitePath(), current }) }}
      />
    </header>
  );
}

/** An icon, hidden from screen readers. */
export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="i" viewBox="0 0 24 24" aria-hidden="true">
      {iconPaths(name).map((path, index) => (
        <path key={index} {...path} />
      ))}
    </svg>
  );
}

/**
 * The menu with everything that is rarely needed. It closes after a choice, or a click elsewhere.
 */
export function Menu({ children }: { readonly children: ComponentChildren }) {
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const close = ({ target }: MouseEvent) => {
      const own = menu.current;
      if (own?.open !== true || !(target instanceof Element)) return;
      const isChoice = target.matches('.menu > div > :is(button, a)');
      if (isChoice && own.contains(document.activeElement)) own.querySelector('summary')?.focus();
      if (isChoice || !own.contains(target)) own.open = false;
    };
    // Listen in the capture phase, so that the menu closes before a choice opens a dialog. The
    // dialog then returns the focus to the menu's button.
    document.addEventListener('click', close, true);
    return () => document.removeEventListener('click', close, true);
  }, []);
  return (
    <details
      class="menu"
      ref={menu}
      onChange={({ target, currentTarget }) => {
        if (!(target instanceof HTMLSelectElement)) return;
        currentTarget.open = false;
        currentTarget.querySelector('summary')?.focus();
      }}
    >
      <summary class="btn quiet" aria-label="Menu">
        <Icon name="more" />
      </summary>
      <div>{children}</div>
    </details>
  );
}
