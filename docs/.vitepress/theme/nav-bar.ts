import { useData, withBase } from 'vitepress';
import { VPNavBarSearch } from 'vitepress/theme-without-fonts';
import { defineComponent, h, onMounted, ref, type VNode } from 'vue';
import { searchQuery, siteSections } from '../../../src/report/pictures/header.ts';
import { iconHtml, logoHtml, type IconName } from '../../../src/report/pictures/theme.ts';

/**
 * The header that the lab and the stories have too, with the search itself. It replaces that of
 * VitePress.
 */
export default defineComponent(() => {
  const { isDark, page } = useData();
  const sections = ref<HTMLElement>();
  const linkTo = ([title, path]: readonly [string, string]) => {
    const isCurrent = folderOf(path) === sectionOf(page.value.relativePath);
    const link = {
      href: withBase(`/${path.replace(/(?<!lab\/)index\.html$/, '')}`),
      // The lab isn't a page of VitePress, so its router must not handle the link.
      target: title === 'Lab' ? '_self' : null,
      'aria-current': isCurrent ? 'page' : null,
      onClick: () => sections.value?.togglePopover(false),
    };
    return h('a', link, title);
  };
  // The lab and the stories send their readers here to search.
  onMounted(() => {
    if (location.search !== searchQuery) return;
    history.replaceState(history.state, '', location.pathname);
    document.querySelector<HTMLElement>('.top .search')?.click();
  });
  return () =>
    h('div', { class: 'top' }, [
      h('a', { class: 'brand', href: withBase('/'), innerHTML: `${logoHtml}Faultline` }),
      h(
        'nav',
        { 'aria-label': 'Site', id: 'sections', popover: '', ref: sections },
        Object.entries(siteSections).map(linkTo),
      ),
      h(VPNavBarSearch),
      button('moon', {
        class: 'theme',
        'aria-label': 'Switch between light and dark',
        onClick: () => (isDark.value = !isDark.value),
      }),
      button('menu', {
        class: 'sections',
        'aria-label': 'Menu of the site',
        popovertarget: 'sections',
      }),
    ]);
});

/** The folder of the section that a page belongs to. */
function sectionOf(page: string): string {
  return /^(?:how-it-works|adr|benchmarks|references)/.test(page) ? 'reference' : folderOf(page);
}

function folderOf(path: string): string {
  return path.split('/')[0] ?? '';
}

function button(icon: IconName, attributes: { class: string } & Record<string, unknown>): VNode {
  return h('button', {
    ...attributes,
    type: 'button',
    class: `btn quiet ${attributes.class}`,
    innerHTML: iconHtml(icon),
  });
}
