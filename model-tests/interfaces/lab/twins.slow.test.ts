import { modelOf, Simulation } from '#faultline';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';
import { hasBrowser } from '../../support/browser.ts';
import { clean, opened, placeIn, useLab } from '../../support/lab-browser.ts';

const steps = 12;
/** Opens the list next to each picture. */
const openAll = `for (const twin of document.querySelectorAll(
  '.message-list, [data-chart] > details',
)) twin.open = true`;

useLab();

describe.skipIf(!hasBrowser)('the text next to each picture matches the state of the model', () => {
  it.each(['two-phase-commit', 'ping-pong', 'raft'])(
    'has a text for each picture of %s that matches it step by step, and can be used to take steps',
    async (name) => {
      const protocol = everySpec.find(({ id }) => id === name);
      if (protocol === undefined) throw new Error(`There is no spec ${name}.`);
      const simulation = new Simulation(modelOf(protocol, { size: 'tiny' }));
      const page = await opened(`#${name}/tiny`);
      for (let step = 1; step <= steps; step += 1) {
        const choices = simulation.choices();
        if (choices.length === 0) break;
        // A different choice each time, sometimes the last ones, which are failures.
        const place = (step * step * 7 - 1) % choices.length;
        const label = choices[place]?.label ?? '';
        await page.evaluate(openAll);
        await page
          .locator(`.action[data-label=${JSON.stringify(label)}]`)
          .first()
          .press('Enter');
        simulation.take(place);
        expect(await placeIn(page)).toBe(`step ${step} of ${step}`);
        // A list may come with its picture, which is rendered later outside the viewport.
        const words = () => page.evaluate(openAll).then(() => wordsIn(page));
        await expect.poll(words, { message: label }).toEqual(wordsOf(simulation));
      }
      await clean(page, '#network, #charts, #spacetime, #steps');
    },
  );
});

/** The content of the lists next to the pictures. */
function wordsIn(page: Page): Promise<unknown> {
  return page.evaluate(`(() => {
    const all = (selector, within = document) => [...within.querySelectorAll(selector)];
    const text = (one, selector) => one.querySelector(selector)?.textContent.trim() ?? '';
    return {
      charts: all('[data-chart]').map((chart) => [
        chart.dataset.chart,
        ...all('.tree [aria-current=true]', chart).map((box) => box.dataset.path).sort(),
      ]),
      messages: all('#network .messages > li').map((row) => text(row, 'code').split('(')[0] + ' ' + text(row, '.route')).sort(),
      next: [...new Set(all('.action').map((one) => one.dataset.label))].sort(),
      steps: all('.steps button').slice(1).map((one) => Number(one.dataset.depth)),
    };
  })()`);
}

/** The expected content, from the state of the model. */
function wordsOf(simulation: Simulation): unknown {
  const { processes, messages } = simulation.state;
  return {
    charts: processes.map(({ id, state }) => [id, ...pathsIn(state).sort()]),
    messages: messages.map(({ type, from, to }) => `${type} ${from} → ${to}`).sort(),
    next: simulation
      .choices()
      .map(({ label }) => label)
      .sort(),
    steps: Array.from({ length: simulation.length }, (_, index) => index + 1),
  };
}

/**
 * The paths of the active states in an XState state value, including their parents. A crashed
 * process has none.
 */
function pathsIn(value: unknown, above = ''): string[] {
  if (typeof value === 'string') return [above + value];
  return Object.entries(value ?? {}).flatMap(([key, inside]) => [
    above + key,
    ...pathsIn(inside, `${above}${key}.`),
  ]);
}
