import { type Theme, useData, withBase } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { defineComponent, h } from 'vue';
import './site.css';
import './front-page.css';
import './learn.css';

const theme: Theme = {
  extends: DefaultTheme,
  Layout: () =>
    h(DefaultTheme.Layout, null, {
      'doc-before': () => h(InstallNotice),
    }),
  enhanceApp({ router }) {
    // Pages are written by a program too, which has no window.
    if (typeof window === 'undefined') return;
    router.onBeforeRouteChange = leadOnFromElsewhere;
    window.addEventListener('click', showWhole);
    window.addEventListener('keydown', (event) => {
      if (event.key === 'Enter') showWhole(event);
    });
  },
};

/** Until the package is on npm, `npx faultline` would download whatever package has its name. */
const InstallNotice = defineComponent(() => {
  const { frontmatter } = useData();
  const link = () => h('a', { href: withBase('/guide/install.html') }, 'Install Faultline');
  return () =>
    frontmatter.value.hasCommands === true &&
    h('aside', { class: 'install-notice', 'aria-label': 'Installation' }, [
      link(),
      ' before you run the commands on this page.',
    ]);
});

/** The menus stay when the page changes, so their relative links have to become absolute. */
function leadOnFromElsewhere(): void {
  for (const link of document.querySelectorAll<HTMLAnchorElement>('a[href^="."]')) {
    link.setAttribute('href', link.href);
  }
}

/** Opens a picture alone, in full size, where the page shows it smaller. */
function showWhole({ target }: Event): void {
  const figure = target instanceof Element ? target.closest('.figure') : null;
  const images = [...(figure?.querySelectorAll('img') ?? [])];
  const shown = images.find((image) => image.offsetWidth > 0);
  const isSmaller = shown !== undefined && shown.offsetWidth < Number(shown.getAttribute('width'));
  if (isSmaller) window.open(shown.src);
}

export default theme;
