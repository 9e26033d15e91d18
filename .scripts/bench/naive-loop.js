import { globalStateModels } from './global-state.js';

// Explores one model of `global-state.js` without XState or Faultline, in its own process, and
// reports the cost, including start-up. The argument is a row of `models.ts`, as for
// `explore-one.js`.
const { globalState } = JSON.parse(process.argv[2]);
const counts = search(globalStateModels[globalState]());
const { userCPUTime, systemCPUTime } = process.resourceUsage();
process.stdout.write(
  JSON.stringify({ ...counts, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6 }),
);

/** A breadth-first search that keeps the visited states as JSON. */
function search({ initialState, enabledEvents, update, isSafe }) {
  let level = [initialState()];
  const visited = new Set([JSON.stringify(level[0])]);
  let generated = 1;
  while (level.length > 0) {
    const nextLevel = [];
    for (const state of level) {
      if (!isSafe(state)) throw new Error(`The invariant fails in ${JSON.stringify(state)}.`);
      for (const event of enabledEvents(state)) {
        const next = { ...state, ...update(state, event) };
        generated += 1;
        if (visited.size < visited.add(JSON.stringify(next)).size) nextLevel.push(next);
      }
    }
    level = nextLevel;
  }
  return { distinct: visited.size, generated };
}
