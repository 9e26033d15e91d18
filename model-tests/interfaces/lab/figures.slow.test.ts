import { describe, expect, it } from 'vitest';
import { hasBrowser } from '../../support/browser.ts';
import { filesIn, opened, transferred, zipped, useLab } from '../../support/lab-browser.ts';

/** The number of steps in the link, and the total after more steps are taken. */
const before = 180;
const all = 190;
const link = `#microservices/tiny?t=0${'.0'.repeat(before)}`;

/**
 * Opens the link, takes the first possible action until all steps are there, goes back by as many
 * steps, and jumps to the beginning and to the end.
 *
 * Measures, in milliseconds, how long the page is busy each time: until all views are updated and
 * laid out, and until they are painted. It reports the median and the maximum. Each measurement
 * begins at the start of a frame, so that it includes no wait for the next one, and after the page
 * has been idle.
 */
const measure = `async () => {
  const rest = (ms) => new Promise((done) => setTimeout(done, ms));
  const place = () => document.querySelector('.place').textContent;
  const timed = async (deeds) => {
    const [updated, painted] = [[], []];
    for (const [deed, end] of deeds) {
      await rest(100);
      await new Promise((done) => requestAnimationFrame(async () => {
        const begin = performance.now();
        deed();
        // All views are redrawn at once, before any other event.
        for (let turn = 0; turn < 10 && place() !== end; turn += 1) await null;
        while (place() !== end) await rest(0);
        document.body.getBoundingClientRect();
        updated.push(performance.now() - begin);
        await rest(0);
        painted.push(performance.now() - begin);
        done();
      }));
    }
    const figures = (times) => {
      times.sort((one, other) => one - other);
      return [times[times.length >> 1], times.at(-1)].map((time) => Math.round(time * 10) / 10);
    };
    return { updated: figures(updated), painted: figures(painted) };
  };
  const key = (name) => () =>
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: name, bubbles: true, cancelable: true }));
  await rest(500);
  const following = await timed([[() => (location.hash = '${link}'), 'step ${before} of ${before}']]);
  await rest(500);
  const places = Array.from({ length: ${all - before} }, (_, index) => ${before} + 1 + index);
  const acting = await timed(places.map((step) => [key('1'), 'step ' + step + ' of ' + step]));
  const back = places.map((step) => ${all + before} - step);
  const stepping = await timed(back.map((step) => [key('ArrowLeft'), 'step ' + step + ' of ${all}']));
  const ends = [[key('Home'), 'step 0 of ${all}'], [key('End'), 'step ${all} of ${all}']];
  const jumping = await timed(Array(${(all - before) / 2}).fill(ends).flat());
  return { following, acting, stepping, jumping };
}`;

useLab();

describe.skipIf(!hasBrowser)(
  'the size of the lab in bytes, and measurements of its speed, which no test asserts',
  () => {
    it('stays within its size limits', () => {
      expect(transferred('main.js')).toBeLessThanOrEqual(60_000);
      expect(transferred('style.css')).toBeLessThanOrEqual(11_000);
      const large = filesIn('specs').filter((file) => zipped(file) > 16_000);
      expect(large).toEqual([]);
      // Loaded later: the page of a protocol with everything that it imports, and the checker in
      // its worker.
      const parts = filesIn('parts').map((file) => zipped(file));
      const sizes = {
        entry: transferred('main.js'),
        style: transferred('style.css'),
        worker: transferred('worker.js'),
        // The rest of what it imports is there already.
        editor: zipped('editor.js'),
        'largest part': Math.max(...parts),
        'all parts': parts.reduce((sum, bytes) => sum + bytes, 0),
        'largest spec': Math.max(...filesIn('specs').map((file) => zipped(file))),
      };
      console.log('Bytes of the lab, as gzip sends them:', sizes);
      expect(sizes.worker).toBeLessThanOrEqual(436_000);
      expect(sizes.editor).toBeLessThanOrEqual(180_000);
      // Protocols that others build on are parts, too, and so are the searches that take turns, and
      // what they share with the worker.
      expect(sizes['all parts']).toBeLessThanOrEqual(855_000);
    });

    it('reports its speed', async () => {
      const begin = performance.now();
      const page = await opened('#microservices/tiny');
      const opening = Math.round(performance.now() - begin);
      const figures = await page.evaluate<Readonly<Record<string, unknown>>>(`(${measure})()`);
      const drawn = await page.locator('svg *').count();
      expect(drawn).toBeLessThanOrEqual(2000);
      console.log(
        'Milliseconds of the lab, median and longest; a step should take 16, and never more than 50:',
        {
          opening,
          ...figures,
        },
      );
      console.log(
        `  with ${all} steps of microservices and its five processes; ${drawn} shapes drawn.`,
      );
    });
  },
);
