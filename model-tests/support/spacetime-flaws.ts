import * as fc from 'fast-check';
import {
  modelOf,
  Simulation,
  spacetimePages,
  type Network,
  type Protocol,
  type Spacetime,
  type Trace,
} from '#faultline';

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Finds flaws in the space-time diagrams of random walks of a protocol. */
export async function flawsOf(
  protocol: Protocol,
  { numRuns, stepsMax }: { readonly numRuns: number; readonly stepsMax: number },
): Promise<readonly string[]> {
  const simulations = [false, true].map((hasFaults) => simulationOf(protocol, hasFaults));
  const walk = fc.record({
    choices: fc.array(fc.nat(), { minLength: stepsMax / 2, maxLength: stepsMax }),
    stepsPerPage: fc.integer({ min: 3, max: stepsMax }),
    hasFaults: fc.boolean(),
  });
  return (await fc.sample(walk, { numRuns })).flatMap(({ choices, stepsPerPage, hasFaults }) => {
    const trace = walked(simulations[Number(hasFaults)] as Simulation, choices);
    const [whole] = spacetimePages(trace, { stepsPerPage: Infinity });
    return [
      ...spacetimePages(trace, { stepsPerPage }).flatMap(flawsOfPage),
      ...strayArrows(whole as Spacetime, trace),
      ...strayTimers(whole as Spacetime, trace),
      ...strayCuts(whole as Spacetime),
    ];
  });
}

/**
 * Finds overlapping texts, texts and arrows outside the page, and chips that are not on their lane.
 */
export function flawsOfPage(page: Spacetime): readonly string[] {
  return [...collisions(page), ...outside(page), ...wideChips(page)];
}

/**
 * The smallest model. With faults, messages can be lost and duplicated, and processes can crash.
 */
function simulationOf(protocol: Protocol, hasFaults: boolean): Simulation {
  const model = modelOf(protocol, { size: 'tiny' });
  if (!hasFaults) return new Simulation(model);
  const network: Network = { ...model.network, loss: { max: 3 }, duplication: { max: 3 } };
  const some = { max: 2 };
  const faults = {
    crash: { ...some, restart: true },
    pause: some,
    partition: { ...some, messages: 'dropped' as const },
  };
  const keeps = model.network.delivery === 'keeps';
  return new Simulation({ ...model, network: keeps ? model.network : network, faults });
}

function walked(simulation: Simulation, choices: readonly number[]): Trace {
  simulation.begin(0);
  for (const choice of choices) {
    const { length } = simulation.choices();
    if (length === 0) break;
    simulation.take(choice % length);
  }
  return simulation.trace();
}

/** Finds texts that overlap, including chips and names. */
function collisions(page: Spacetime): readonly string[] {
  const { happenings, lanes, arrows, heading, legend, body } = page;
  // A label on another page is cut off.
  const isShown = ({ y }: Box) => y >= body.top && y <= body.bottom;
  const texts = [
    ...heading.map(({ label }) => labelled(label)),
    ...lanes.flatMap(({ name, state, timers, final }) => [
      labelled(name),
      ...[state, timers, final].flatMap((chip) => (chip ? [{ says: chip.text, box: chip }] : [])),
    ]),
    ...happenings.flatMap(({ label, chips }) => [
      labelled(label),
      ...chips.map((chip) => ({ says: chip.text, box: chip })),
    ]),
    ...arrows.flatMap(({ label }) => (label && isShown(label) ? [labelled(label)] : [])),
    ...legend.map(({ label }) => labelled(label)),
  ];
  return texts.flatMap(({ says, box }, index) =>
    texts
      .slice(index + 1)
      .filter((other) => overlap(box, other.box))
      .map((other) => `${says} and ${other.says}`),
  );
}

function labelled(label: Box & { readonly lines: readonly string[] }) {
  return { says: label.lines.join(' '), box: label };
}

function overlap(one: Box, other: Box): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}

/** Finds texts and arrows outside the page. */
function outside(page: Spacetime): readonly string[] {
  const { happenings, arrows, width, height, body } = page;
  const isOut = (x: number, y: number) => !(x >= 0 && x <= width && y >= 0 && y <= height);
  const isBeyond = ({ y }: { y: number }) => y < body.top - 0.01 || y > body.bottom + 0.01;
  return [
    ...happenings
      .flatMap(({ label, chips }) => [labelled(label).box, ...chips])
      .filter((box) => isOut(box.x, box.y) || isOut(box.x + box.width, box.y + box.height))
      .map(({ x, y }) => `a text at ${x} ${y}`),
    ...arrows.filter(({ way }) => !page.isPage && way.some(isBeyond)).map(({ says }) => says),
  ];
}

/** Finds chips that reach into the next lane, or are not on their own. */
function wideChips({ lanes, happenings, gap }: Spacetime): readonly string[] {
  return happenings.flatMap(({ lane, chips, step }) => {
    const at = lanes[lane ?? -1]?.x;
    return chips
      .filter(({ x, width }) => at !== undefined && Math.abs(x + width / 2 - at) > 0.5)
      .concat(chips.filter(({ width }) => width >= gap))
      .map(({ text }) => `${text} in step ${step}`);
  });
}

/**
 * Finds arrows that do not start where their message was sent, or do not end where it was
 * delivered.
 */
function strayArrows({ arrows, rows, lanes, body }: Spacetime, trace: Trace): readonly string[] {
  const laneOf = (process: string) => lanes.find((lane) => lane.process === process)?.x;
  const arrived = arrows.filter(({ end }) => end === 'received').map(({ endsIn }) => endsIn);
  const deliveries = [...trace.steps.keys()].filter((index) => {
    const { action } = trace.steps[index] as Trace['steps'][number];
    return action.kind === 'deliver';
  });
  return [
    ...deliveries
      .filter((index) => !arrived.includes(index + 1))
      .map((index) => `step ${index + 1}`),
    ...arrows
      .filter(({ way, sentIn, endsIn, end, isCopy, sender }) => {
        const first = way[0];
        const last = way.at(-1);
        const starts = first?.y === (sentIn === 0 ? body.top : rows[sentIn - 1]?.y);
        const leaves = isCopy || first?.x === lanes[sender]?.x;
        const falls = way.every(({ y }, index) => y >= (way[index - 1]?.y ?? 0));
        if (end !== 'received') return !(starts && leaves && falls);
        const { action } = trace.steps[(endsIn ?? 0) - 1] as Trace['steps'][number];
        const arrives = 'process' in action && last?.x === laneOf(action.process);
        return !(starts && leaves && falls && arrives && last?.y === rows[(endsIn ?? 0) - 1]?.y);
      })
      .map(({ says }) => says),
  ];
}

/** Finds steps after which the running timers differ from the timer lines. */
function strayTimers({ timers, rows }: Spacetime, { steps }: Trace): readonly string[] {
  return steps.flatMap(({ state }, index) => {
    const y = rows[index]?.y ?? 0;
    const drawn = timers.filter(({ top, bottom }) => top <= y && y < bottom);
    const named = drawn.map(({ process, timer }) => `${process} ${timer}`).sort();
    const run = state.processes.flatMap(({ id, timers: names }) =>
      [...new Set(names)].map((name) => `${id} ${name}`),
    );
    return named.join() === run.sort().join() ? [] : [`the timers after step ${index + 1}`];
  });
}

/** Finds messages dropped on sending whose arrow does not end at the partition that drops them. */
function strayCuts({ arrows, cuts }: Spacetime): readonly string[] {
  return arrows
    .filter(({ end, sentIn, endsIn }) => end === 'lost' && sentIn === endsIn)
    .filter(({ way }) => {
      const { x, y } = way.at(-1) as { x: number; y: number };
      return !cuts.some((cut) => overlap({ x, y, width: 0.1, height: 0.1 }, widened(cut)));
    })
    .map(({ says }) => says);
}

function widened({ x, width, y, height }: Box): Box {
  return { x: x - 1, width: width + 2, y, height };
}
