import { options, render } from 'preact';
import { inReadingOrder } from '../report/text-layout.ts';
import { catalogLink } from '../report/pictures/header.ts';
import { applyTheme, pageState, pageWithout, problemOf, specs } from './state/page.ts';
import { loadSpecs } from './state/spec-files.ts';
import { App } from './views/front-page.tsx';

// Escape the characters that change the direction of text, because any text on the page may come
// from a user's file.
const created = options.vnode?.bind(options);
options.vnode = (node) => {
  if (typeof node.props === 'string') Object.assign(node, { props: inReadingOrder(node.props) });
  created?.(node);
};
applyTheme();
addEventListener('popstate', () => void showAddress());
const place = document.getElementById('lab') as HTMLElement;
place.replaceChildren();
render(<App openFile={openFile} />, place);
void showAddress();

/** Shows the page that the address stands for, and loads the rest of the lab if needed. */
async function showAddress(): Promise<void> {
  try {
    if (specs.value.length === 0) specs.value = await loadSpecs();
    const own = specs.value.find(({ path }) => path !== undefined);
    if (own !== undefined && location.hash === '' && pageState.value.kind === 'loading') {
      // The lab was started for this protocol or its lesson. A link to `#` still leads to the front
      // page.
      const [lesson] = own.lessons;
      history.replaceState(null, '', `#${own.name}${lesson ? `?n=${lesson.id}` : ''}`);
    }
    const isList = location.hash.length < 2 || location.hash === catalogLink;
    if (isList && pageState.value.kind === 'loading') {
      pageState.value = pageWithout(location.hash);
      return;
    }
    const { openPage } = await import('./lab.ts');
    await openPage(location.hash);
  } catch (error) {
    pageState.value = { kind: 'failed', problem: problemOf(error) };
  }
}

/** Opens a trace file, and loads the rest of the lab first. */
async function openFile(file: File | undefined): Promise<void> {
  if (file === undefined) return;
  const { openTraceFile } = await import('./lab.ts');
  await openTraceFile(await file.text());
}
