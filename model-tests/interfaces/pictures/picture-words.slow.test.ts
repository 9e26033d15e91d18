import Elk from 'elkjs/lib/elk.bundled.js';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { graphSvg, modelOf, Simulation, spacetimeSvg, stateGraph, type Protocol } from '#faultline';
import {
  chartLayout,
  chartOutline,
  chartPicture,
  exploredSteps,
  flowLayout,
  flowPicture,
  pictureText,
  type LayoutEngine,
} from '#faultline/internal';
import { hasBrowser, launched } from '../../support/browser.ts';
import { everySpec } from '../../support/every-spec.ts';
import { strayWords } from '../../support/stray-words.ts';

const elk = new Elk.default();
const engine: LayoutEngine = (graph) => elk.layout(graph as never) as never;

/** One picture of each kind, with every chart of the smallest size. */
async function picturesOf(protocol: Protocol): Promise<readonly string[]> {
  const model = modelOf(protocol, { size: 'tiny' });
  const charts = [...model.processes, ...model.monitors].map(({ chart }) => chart);
  const simulation = new Simulation(model);
  for (let step = 0; step < 25; step += 1) {
    const { length } = simulation.choices();
    if (length > 0) simulation.take((step * 7) % length);
  }
  const drawn = [...new Set(charts)].map(async (chart) =>
    pictureText(chartPicture(await chartLayout(chartOutline(chart), engine))),
  );
  return [
    ...(await Promise.all(drawn)),
    pictureText(flowPicture(flowLayout(exploredSteps(protocol, { size: 'tiny', statesMax: 150 })))),
    spacetimeSvg(simulation.trace()),
    graphSvg(stateGraph(protocol, { size: 'tiny', statesMax: 30 })),
    graphSvg(stateGraph(protocol, { size: 'tiny', statesMax: 200 }), { view: 'charts' }),
  ];
}

describe.runIf(hasBrowser)('the texts of a picture stay in their boxes', () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await launched();
    page = await browser.newPage();
  });
  afterAll(() => browser.close());

  it.each(everySpec.map((protocol) => [protocol.id, protocol] as const))(
    'in fonts much wider than Helvetica: %s',
    async (_id, protocol) => {
      for (const svg of await picturesOf(protocol)) {
        for (const font of ['monospace', 'sans-serif']) {
          expect(await strayWords(page, svg, font)).toEqual([]);
        }
      }
    },
  );

  it('and the test detects when they do not', async () => {
    const stray = [];
    for (const svg of await picturesOf(everySpec[0] as Protocol)) {
      const free = svg.replaceAll(/ textLength="[^"]*"/g, '');
      stray.push(...(await strayWords(page, free, 'monospace')));
    }
    expect(stray).not.toEqual([]);
  });
});
