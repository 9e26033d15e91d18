import { setImmediate } from 'node:timers/promises';
import { check } from 'faultline';
import { isLiveness } from '../../src/protocol/property.ts';
import { tuneV8 } from '../../dist/src/cli/v8-flags.js';

// Explores one model in its own process and reports the cost, including start-up. It is plain
// JavaScript, so that the measurement includes the package but no loader.
const {
  spec,
  shape,
  globalState,
  bounds,
  size,
  parameters,
  liveness,
  symmetry,
  symbolic,
  auto,
  only,
  workers = 1,
} = JSON.parse(process.argv[2]);
// As in the command. XState alone runs as in any program.
if (shape !== 'plain loop') tuneV8();
let pausedAt = 0;
const result = await explore();
const { distinctStates, generatedStates, localSteps } = result;
const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
const cost = {
  distinct: distinctStates,
  generated: generatedStates,
  cpuSeconds: (userCPUTime + systemCPUTime) / 1e6,
  // `performance.now()` counts from the start of the process.
  wallSeconds: performance.now() / 1000,
  workers,
  peakRssBytes: maxRSS * 1024,
  localSteps,
  ...(symbolic && { exactStates: result.symbolic.states, verdicts: livenessVerdicts() }),
  ...(auto && {
    exactStates: result.symbolic?.states ?? String(distinctStates),
    decidedBy: (result.searches ?? []).flatMap(({ name, decided }) =>
      decided.length > 0 ? name : [],
    ),
  }),
};
process.stdout.write(JSON.stringify(cost));

function livenessVerdicts() {
  return result.properties
    .filter(({ name }) => isLiveness(result.model.properties[name]))
    .map(({ name, verdict }) => `${name}: ${verdict}`);
}

async function explore() {
  if (shape === 'plain loop') return (await import('./shapes.js')).plainLoop();
  const protocol = await loadProtocol();
  const asked = Object.entries(protocol.properties).filter(
    ([name, one]) => (liveness || !isLiveness(one)) && (only?.includes(name) ?? true),
  );
  const reduced = {
    ...protocol,
    properties: Object.fromEntries(asked),
    expectationsFor: () => ({}),
  };
  const whole = auto ? withoutObsolete(protocol) : protocol;
  return check(liveness && only === undefined ? whole : reduced, {
    search: auto ? 'auto' : 'breadth-first',
    ...(size && { size }),
    parameters,
    symmetry,
    symbolic,
    keepGoing: true,
    pause,
    workers,
  });
}

async function loadProtocol() {
  if (spec !== undefined) {
    const exported = Object.values(await import(`faultline/specs/${spec}`));
    return exported.find(({ kind }) => kind === 'protocol');
  }
  const { shapes, globalStateProtocol } = await import('./shapes.js');
  return globalState === undefined ? shapes[shape] : globalStateProtocol(globalState, bounds);
}

function withoutObsolete(protocol) {
  const rolesFor = (values) =>
    Object.fromEntries(
      Object.entries(protocol.rolesFor(values)).map(([name, role]) => [
        name,
        { ...role, obsolete: undefined },
      ]),
    );
  return { ...protocol, rolesFor };
}

/** Lets the timers of `tuneV8` fire. */
async function pause() {
  if (performance.now() < pausedAt + 50) return;
  await setImmediate();
  pausedAt = performance.now();
}
