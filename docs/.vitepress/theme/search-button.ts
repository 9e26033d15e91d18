import { defineComponent, h } from 'vue';
import { iconHtml } from '../../../src/report/pictures/theme.ts';

/**
 * Opens the search. The stylesheet adds the shortcut, so that it isn't part of the button's name.
 */
export default defineComponent(
  () => () =>
    h('button', {
      type: 'button',
      class: 'btn search',
      'aria-label': 'Search',
      'aria-keyshortcuts': '/',
      innerHTML: `${iconHtml('find')}<span>Search</span><kbd aria-hidden="true"></kbd>`,
    }),
);
