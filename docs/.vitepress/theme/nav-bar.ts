import { useData, withBase } from 'vitepress';
import { type DefaultTheme, VPNavBarSearch } from 'vitepress/theme-without-fonts';
import { defineComponent, h, type VNode } from 'vue';
import { iconHtml, logoHtml, type IconName } from '../../../src/report/theme.ts';

/** The header that the lab and the stories have too. It replaces that of VitePress, whose menu it opens on a phone. */
export default defineComponent({
  props: { isScreenOpen: Boolean },
  emits: ['toggle-screen'],
  setup(props, { emit }) {
    const { theme, isDark, page } = useData<DefaultTheme.Config>();
    const linkTo = ({ text, link, target, activeMatch }: DefaultTheme.NavItemWithLink) => {
      const isCurrent =
        activeMatch !== undefined && new RegExp(activeMatch).test(`/${page.value.relativePath}`);
      return h(
        'a',
        { href: withBase(link), target, 'aria-current': isCurrent ? 'page' : null },
        text,
      );
    };
    const links = theme.value.nav as DefaultTheme.NavItemWithLink[];
    return () =>
      h('div', { class: 'top' }, [
        h('a', { class: 'brand', href: withBase('/'), innerHTML: `${logoHtml}Faultline` }),
        h('nav', { 'aria-label': 'Site' }, links.map(linkTo)),
        h(VPNavBarSearch),
        button('moon', {
          class: 'theme',
          'aria-label': 'Switch between light and dark',
          onClick: () => (isDark.value = !isDark.value),
        }),
        button(props.isScreenOpen ? 'cross' : 'menu', {
          class: 'menu',
          'aria-label': 'Menu of the site',
          'aria-expanded': props.isScreenOpen,
          onClick: () => emit('toggle-screen'),
        }),
      ]);
  },
});

function button(icon: IconName, attributes: { class: string } & Record<string, unknown>): VNode {
  return h('button', {
    ...attributes,
    type: 'button',
    class: `btn quiet ${attributes.class}`,
    innerHTML: iconHtml(icon),
  });
}
