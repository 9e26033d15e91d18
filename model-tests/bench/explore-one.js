import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { check, checkSync, searchWorkers } from 'faultline';

// Explores one model in its own process and reports the cost, including start-up. It is plain
// JavaScript, so that the measurement includes the package but no loader.
// As in src/cli/main.ts.
setFlagsFromString('--no-allocation-site-pretenuring');
const {
  spec,
  shape,
  size,
  parameters,
  liveness,
  symmetry,
  symbolic,
  only,
  workers = 1,
} = JSON.parse(process.argv[2]);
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
  ...(symbolic && { exactStates: result.symbolic.states }),
};
process.stdout.write(JSON.stringify(cost));

async function explore() {
  if (shape === 'plain loop') return (await import('./shapes.js')).plainLoop();
  const protocol =
    spec === undefined
      ? (await import('./shapes.js')).shapes[shape]
      : Object.values(await import(`faultline/specs/${spec}`)).find(
          ({ kind }) => kind === 'protocol',
        );
  const safety = Object.entries(protocol.properties).filter(
    ([name, one]) => !('fairness' in one) && name === (only ?? name),
  );
  const plain = {
    ...protocol,
    properties: Object.fromEntries(safety),
    expectationsFor: () => ({}),
  };
  return (symbolic ? check : checkSync)(liveness ? protocol : plain, {
    ...(size && { size }),
    parameters,
    symmetry,
    symbolic,
    keepGoing: true,
    ...(workers > 1 && { workers: searchWorkers(Worker, workers) }),
  });
}
