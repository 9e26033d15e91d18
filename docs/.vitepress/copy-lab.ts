import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { headerHtml } from '../../src/pictures/header.ts';
import { storyPlace } from '../../src/pictures/network/player-page.ts';

// Puts the lab beside the pages, whose interactive figures load it from there, and links it to the site.
const lab = 'docs/public/lab';
rmSync(lab, { recursive: true, force: true });
cpSync('dist/lab', lab, { recursive: true });
replaceIn('index.html', '</head>', '<meta name="faultline-docs" content="../"></head>');
for (const story of readdirSync(`${lab}/stories`)) {
  const linked = headerHtml({ ...storyPlace, site: '../../' });
  replaceIn(`stories/${story}`, headerHtml(storyPlace), linked);
}

function replaceIn(page: string, old: string, replacement: string): void {
  const text = readFileSync(`${lab}/${page}`, 'utf8');
  if (!text.includes(old)) throw new Error(`The lab's ${page} is outdated. Run: npm run build`);
  writeFileSync(`${lab}/${page}`, text.replace(old, replacement));
}
