import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

/** The new address of each page that has moved. Both addresses start at the top of the site. */
export const redirects: Readonly<Record<string, string>> = {
  'guide/actors.html': 'guide/write-a-spec.html#actors',
  'guide/ci.html': 'guide/testing.html#ci',
  'guide/cluster.html': 'guide/large-models.html#several-machines',
  'guide/coming-from.html': 'reference/other-tools.html',
  'guide/draw.html': 'guide/documentation.html#draw-a-chart',
  'guide/liveness.html': 'guide/properties.html#liveness',
  'guide/services.html': 'guide/model-your-code.html#ready-made-services',
  'guide/state-logs.html': 'reference/logs.html#logs-of-states',
  'reference/exports.html': 'reference/formats.html',
  'reference/verdict-cases.html': 'reference/verdicts.html#what-does-a-green-result-cover',
};

/** Writes a redirecting page at each old address, because a static host can't redirect by itself. */
export function writeRedirects(site: string): void {
  for (const [from, to] of Object.entries(redirects)) {
    const file = join(site, from);
    mkdirSync(dirname(file), { recursive: true });
    // A relative link works under any base path, and from a disk.
    writeFileSync(file, renderRedirect(posix.relative(posix.dirname(from), to)));
  }
}

function renderRedirect(link: string): string {
  // A page that moved as a whole still has its headings, so the visitor's anchor stays valid.
  const anchor = link.includes('#') ? '' : ' + location.hash';
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="robots" content="noindex">
<title>This page has moved</title>
<script>location.replace(${JSON.stringify(link)}${anchor});</script>
<noscript><meta http-equiv="refresh" content="0; url=${link}"></noscript>
<p>This page has moved to <a href="${link}">a new address</a>.</p>
</html>
`;
}
