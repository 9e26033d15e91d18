import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { launched } from '../model-tests/support/browser.ts';
import { replaceInEditor } from '../model-tests/support/code-editor.ts';
import { startLab } from '../model-tests/support/lab-server.ts';

// Takes the pictures of the lab for the README and the guide: `npm run docs:screenshots`. It needs
// ffmpeg. Review them after every visible change of the lab.
const folder = process.argv[2] ?? fileURLToPath(new URL('../docs/pictures/', import.meta.url));

interface Picture {
  /** A GIF or a PNG. */
  readonly name: string;
  readonly hash: string;
  /** The arguments of `faultline lab`. */
  readonly words: readonly string[];
  readonly viewport: { readonly width: number; readonly height: number };
  /** Opens the address, and returns the frames. */
  readonly take: (page: Page, address: string) => Promise<readonly Buffer[]>;
}

const frameMs = 80;

const pictures: readonly Picture[] = [
  {
    name: 'two-leaders.gif',
    // server1 leads five servers, and a partition has just cut it off. Time does the rest.
    hash: '#raft/-?q=servers:5,candidates:5,terms:3&f=p1&w=server1.server2&t=0.0.2.0.4.0.r.s.7.9.i',
    words: [],
    viewport: { width: 748, height: 496 },
    take: filmTwoLeaders,
  },
  {
    name: 'lab-counterexample.png',
    hash: '#two-phase-commit/-?m=send-before-log&t=0.0.2.2.0.1.0.1&k=41c1ea',
    words: [],
    viewport: { width: 1280, height: 800 },
    take: async (page, address) => {
      await page.goto(address);
      await page.getByRole('tab', { name: 'Steps' }).click();
      return [await stillOf(page)];
    },
  },
  {
    name: 'lab-editor.png',
    hash: '#ping-pong/tiny?t=0.0',
    words: ['model-tests/sample-specs/ping-pong.ts'],
    viewport: { width: 1280, height: 800 },
    take: async (page, address) => {
      await page.goto(address);
      await page.getByRole('button', { name: 'Edit', exact: true }).click();
      await page.locator('.cm-content').waitFor();
      await replaceInEditor(page, 'messages.length <= 1', 'messages.length < 1');
      await page.locator('#editor .draft button').click();
      return [await stillOf(page)];
    },
  },
];

async function stillOf(page: Page): Promise<Buffer> {
  await page.mouse.move(0, 0);
  await page.evaluate('document.activeElement.blur(); scrollTo(0, 0)');
  await page.waitForTimeout(1500);
  return page.screenshot();
}

/** Films the live cluster as the site embeds it, until three seconds after it has two leaders. */
async function filmTwoLeaders(page: Page, address: string): Promise<readonly Buffer[]> {
  // The script moves the clock and the animations, so that a busy machine makes the same film.
  await page.clock.install();
  await page.goto(address);
  await page.setContent(
    `<body style="margin: 0"><iframe src="${address}&v=stage" style="display: block; width: 100vw; height: 100vh; border: 0"></iframe>`,
  );
  const lab = page.frames()[1]!;
  await lab.locator('.process').first().waitFor();
  await page.clock.pauseAt((await page.evaluate<number>('Date.now()')) + 500);
  await lab.addStyleTag({ content: '.play, .notices { display: none !important }' });
  const frames: Buffer[] = [];
  for (let leftMs = 3000; leftMs > 0;) {
    if (frames.length > 500) throw new Error('No second leader was elected.');
    await page.clock.runFor(frameMs);
    await lab.evaluate(
      `for (const one of document.getAnimations()) { one.pause(); one.currentTime = one.shownMs = (one.shownMs ?? 0) + ${frameMs}; }`,
    );
    frames.push(await page.screenshot());
    if ((await lab.locator('.process.solid').count()) > 1) leftMs -= frameMs;
  }
  // Ten seconds are enough. Where animations are off, the first frame is all that a reader sees.
  return [...frames.slice(-1), ...frames.slice(-10_000 / frameMs)];
}

/** Saves frames with a palette, to keep the file small. */
function save(frames: readonly Buffer[], name: string): void {
  const colors = frames.length > 1 ? 96 : 256;
  const filter = `split[a][b];[a]palettegen=max_colors=${colors}[p];[b][p]paletteuse=dither=none`;
  const input = ['-f', 'image2pipe', '-framerate', String(1000 / frameMs), '-i', '-'];
  execFileSync('ffmpeg', ['-v', 'error', '-y', ...input, '-vf', filter, join(folder, name)], {
    input: Buffer.concat(frames),
  });
}

const browser = await launched();
try {
  for (const { name, hash, words, viewport, take } of pictures) {
    const server = await startLab(...words);
    try {
      const page = await browser.newPage({ viewport, colorScheme: 'light' });
      save(await take(page, server.address + hash), name);
      await page.close();
    } finally {
      server.stop();
    }
  }
} finally {
  await browser.close();
}
