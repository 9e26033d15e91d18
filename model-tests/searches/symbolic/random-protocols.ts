import { checkSync, type Protocol } from '#faultline';
import * as fc from 'fast-check';
import {
  protocolFromSketch,
  type SketchView,
} from '../../compared-with/naive-checker/protocol-from-sketch.ts';
import {
  protocolSketch,
  type ProtocolSketch,
} from '../../compared-with/naive-checker/protocol-sketch.ts';
import { agreedIn, harshTuning, withDiagrams } from './comparison.ts';

/** Random protocols with more states are left out: many have infinitely many. */
const statesMax = 600;

/**
 * Checks random protocols with both searches. Three in four symbolic searches use settings that
 * stress the engine.
 *
 * @returns The findings of both for each protocol that is small enough.
 */
export async function* comparedAtRandom(seed: number, count: number) {
  for (const [index, drawn] of (
    await fc.sample(protocolSketch, { seed, numRuns: count })
  ).entries()) {
    const sketch = smaller(drawn, index);
    const protocol = withCounting(protocolFromSketch(sketch), sketch, index);
    const plain = checkSync(protocol, { search: 'breadth-first', statesMax, keepGoing: true });
    if (plain.ending !== 'complete') continue;
    const tuning = index % 4 === 0 ? {} : harshTuning(seed + index);
    const symbolic = await withDiagrams(protocol, { keepGoing: true }, tuning);
    yield { index, sketch, plain, symbolic };
  }
}

/** What the results for a random protocol must agree on. */
export function agreedAtRandom(result: Parameters<typeof agreedIn>[0]) {
  // With a constraint, the plain search also counts some steps from states outside it.
  const { complete, items } = result.coverage;
  return {
    ...agreedIn(result),
    complete,
    items: complete && items.map((item) => JSON.stringify(item)).sort(),
  };
}

/**
 * Most sketches have too many states. This one has two roles, at most two faults, and often a limit
 * on messages.
 */
export function smaller(sketch: ProtocolSketch, index: number): ProtocolSketch {
  const { roles, failures, messagesMax } = sketch;
  const mayGrow = failures.network.order !== 'set' && index % 3 !== 0;
  return {
    ...sketch,
    roles: roles.slice(0, 2).map((role, at) => ({
      ...role,
      lamp: role.lamp && at === 1,
      counts: index % 7 === 0 ? role.counts : role.counts.slice(0, 1),
    })),
    failures: { ...failures, total: index % 4 === 1 ? 2 : 1 },
    messagesMax: messagesMax ?? (mayGrow ? 1 : undefined),
  };
}

/** Adds properties with `view.count`, and sometimes a constraint that reads processes. */
function withCounting(protocol: Protocol, { roles }: ProtocolSketch, index: number): Protocol {
  const role = `r${roles.length - 2}`;
  const countOf = ({ context }: SketchView['processes'][number]) =>
    (context as { readonly count: number }).count;
  const ahead = (view: SketchView) => {
    const [first] = view.all(role);
    return view.count(role, (one) => one !== first && countOf(one) > countOf(first!));
  };
  const moved = (before: SketchView, after: SketchView) =>
    after.count(role, (one) => one.hasTag('middle') && !before.process(one.id).hasTag('middle'));
  const { reachable, stepInvariant } = protocol.properties;
  const properties = {
    ...protocol.properties,
    ahead: { ...reachable, holds: (view: SketchView) => ahead(view) === 1 },
    middle: {
      ...reachable,
      holds: (view: SketchView) =>
        view.count(role, (one) => one.hasTag('middle')) === 1 + (index % 2),
    },
    moved: { ...stepInvariant, holds: (a: SketchView, b: SketchView) => moved(a, b) === 0 },
  };
  const isBounded = protocol.constraint === undefined && index % 5 === 0;
  const staysLow = (view: SketchView) => view.count(role, (one) => !one.alive || one.paused) < 2;
  return { ...protocol, properties, ...(isBounded && { constraint: staysLow }) } as Protocol;
}
