import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { loadLab } from '../../src/cli/lab/archive.ts';
import { withWholeScript } from '../../src/cli/lab/whole-script.ts';
import { headerHtml } from '../../src/report/pictures/header.ts';
import { storyPlace } from '../../src/report/pictures/network/player-page.ts';

// Puts the lab beside the pages, whose interactive figures load it from there, and links it to the
// site.
const lab = 'docs/public/lab';
rmSync(lab, { recursive: true, force: true });
for (const [path, text] of await withWholeScript(await loadLab())) {
  mkdirSync(dirname(`${lab}/${path}`), { recursive: true });
  writeFileSync(`${lab}/${path}`, path.endsWith('.html') ? linkToSite(path, text) : text);
}

function linkToSite(path: string, page: string): string {
  return path.startsWith('stories/')
    ? page.replace(headerHtml(storyPlace), headerHtml({ ...storyPlace, site: '../../' }))
    : page.replace('</head>', '<meta name="faultline-docs" content="../"></head>');
}
