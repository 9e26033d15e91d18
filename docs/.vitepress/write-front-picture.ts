import { readFileSync, writeFileSync } from 'node:fs';
import { raft } from '../../specs/raft/spec.ts';
import { drawInFlight } from '../../src/report/pictures/network/network-drawing.ts';
import { inFlightPicture } from '../../src/report/pictures/network/network-picture.ts';
import { unusedMessages } from '../../src/report/pictures/network/network-step.ts';
import { pictureText } from '../../src/report/pictures/svg.ts';
import { linkIn } from '../../src/traces/files/link.ts';
import { openLink } from '../../src/traces/files/trace-link.ts';
import { selectedNode } from '../../src/traces/simulation/run.ts';
import type { Step } from '../../src/traces/simulation/step.ts';

// Draws the moment at which the front page of the site starts. It is shown until the lab has
// loaded, and without scripts.
const page = readFileSync('docs/index.md', 'utf8');
const [, link = ''] = /<protocol-lab [^>]*link="([^"]+)"/.exec(page) ?? [];
const step = selectedNode(openLink(raft, linkIn(link.replaceAll('&amp;', '&'))!).session);
const picture = inFlightPicture(step, {
  room: { width: 748, height: 496, isTouched: false },
  omittedAt: ({ state }: Step) => unusedMessages(state.messages, [], ['appendEntries*']),
  isRunning: true,
  logs: 'elsewhere',
});
const svg = pictureText(drawInFlight(picture, 'Two leaders at once'));
// The page shows through the crack.
writeFileSync('docs/public/two-leaders.svg', svg.replace(/<rect class="backdrop"[^>]*>/, ''));
