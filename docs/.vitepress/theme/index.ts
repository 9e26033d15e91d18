import { type Theme, useData, withBase } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { defineComponent, h, shallowRef, type VNode } from 'vue';
import twoLeaders from '../../pictures/two-leaders.svg';
import './site.css';

const theme: Theme = {
  extends: DefaultTheme,
  Layout: () =>
    h(DefaultTheme.Layout, null, {
      'home-hero-image': story,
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
    h('p', { class: 'install-notice' }, [link(), ' before you run the commands on this page.']);
});

/** The stories at the top of the front page, by their addresses in the lab. */
const stories = [
  { title: 'Two leaders', link: '#raft?n=two-leaders.0' },
  { title: 'One lock, two holders', link: '#redis-lock?n=a-lock-for-two.0' },
  { title: 'One crash blocks all', link: '#two-phase-commit?n=one-crash-blocks-all.0' },
] as const;
const chosen = shallowRef<(typeof stories)[number]>(stories[0]);

/** The story that the reader has chosen. Without scripts, the last picture of the first one is shown. */
function story(): VNode {
  const { link } = chosen.value;
  const choices = stories.map((one) =>
    h(
      'button',
      {
        type: 'button',
        'aria-pressed': one === chosen.value,
        onClick: () => (chosen.value = one),
      },
      one.title,
    ),
  );
  const picture = h('img', { src: twoLeaders, alt: 'Raft elects a second leader' });
  return h('figure', { class: 'story' }, [
    h('figcaption', choices),
    // The element reads its link only once, so each story has its own.
    h(
      'protocol-lab',
      { key: link, link, view: 'stage' },
      link === stories[0].link ? [picture] : [],
    ),
  ]);
}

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
