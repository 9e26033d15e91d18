import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { iconPaths, logoHtml, type IconName } from '../../report/theme.ts';
import { catalogLink, sitePath, switchTheme } from '../state/page.ts';

interface HeaderProps {
  /** The part of the site that the page belongs to. */
  readonly current: 'Learn' | 'Lab' | 'Protocols';
  /** Links that skip parts of the page. */
  readonly children?: ComponentChildren;
}

/** The header that the lab shares with the site and the stories. Without a site, it leads only to the lab's own pages. */
export function SiteHeader({ current, children }: HeaderProps) {
  const site = sitePath();
  const links =
    site === undefined
      ? { Learn: '#', Protocols: catalogLink }
      : {
          Learn: `${site}learn/`,
          Lab: '#',
          Protocols: `${site}protocols/`,
          Guide: `${site}guide/your-machine.html`,
          Reference: `${site}reference/`,
        };
  const here = current in links ? current : 'Protocols';
  return (
    <header class="top">
      {children}
      <a class="brand" href={site ?? '#'}>
        <span dangerouslySetInnerHTML={{ __html: logoHtml }} />
        Faultline
      </a>
      <nav aria-label="Site">
        {Object.entries(links).map(([title, link]) => (
          <a key={title} href={link} aria-current={title === here ? 'page' : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <button
        type="button"
        class="btn quiet"
        id="theme"
        aria-label="Switch between light and dark"
        onClick={switchTheme}
      >
        <Icon name="moon" />
      </button>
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

/** The menu with everything that is rarely needed. It closes after a choice, or a click elsewhere. */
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
    // Before the choice takes effect, so that a dialog returns the focus to the menu's button.
    document.addEventListener('click', close, true);
    return () => document.removeEventListener('click', close, true);
  }, []);
  return (
    <details class="menu" ref={menu}>
      <summary class="btn quiet" aria-label="Menu">
        <Icon name="more" />
      </summary>
      <div>{children}</div>
    </details>
  );
}
