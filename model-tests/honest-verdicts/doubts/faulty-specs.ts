/** A spec as the text of its files. The first one exports it as `protocol`. */
export interface WrittenSpec {
  readonly files: Readonly<Record<string, string>>;
  /**
   * What the command must say. Undefined if it may have no doubt. A text that begins with an error
   * code rejects the spec, or with FL310 leaves it unknown.
   */
  readonly says?: string;
  /** What `expectHolds` says instead. */
  readonly librarySays?: string;
  /** Whether only all states together show the fault, so that random walks have no doubt. */
  readonly needsAllStates?: boolean;
}

const imports = `import { defineProtocol, linearizable, monitor, observer, reply, role, send } from 'faultline';
import { assign, createMachine, emit, fromPromise, raise } from 'xstate';
`;

/** A lock that is granted to every client, with a monitor that ought to notice. */
function lock(rule: string, says?: string): WrittenSpec {
  const text = `${imports}
const server = createMachine({ on: { ask: { actions: reply({ type: 'grant' }) } } });
const client = createMachine({ initial: 'idle', states: {
  idle: { on: { start: { target: 'waiting', actions: send('server', { type: 'ask' }) } } },
  waiting: { on: { grant: { target: 'inside', actions: emit({ type: 'entered', lease: { term: 1 } }) } } },
  inside: { after: { 5: { target: 'done', actions: emit({ type: 'left' }) } } },
  done: {},
  lost: { entry: emit({ type: 'panicked' }) } } });
const roles = () => ({ server: role(server), client: role(client, { count: 2, stimuli: ['start'] }) });
const register = { initial: 0, invoke: (state) => ({ state, answer: 0 }) };
export const protocol = defineProtocol({ id: 'lock', roles, monitors: { mutex: ${rule} } });
`;
  return { files: { 'spec.mjs': text }, ...(says !== undefined && { says }) };
}

const observing = (rules: string) =>
  `monitor('one holder', observer({ holder: null }, { ${rules} }))`;
const chart = (states: string) =>
  `monitor('one holder', createMachine({ initial: 'free', states: { ${states} } }))`;

/** Each client gets the answer 0, which a counter gives only once. */
const counting = (invoke: string) =>
  `linearizable('atomic', { initial: { count: 0 }, invoke: ${invoke} }, { entered: ({ from }) => ({ client: from, call: { amount: 1 }, answer: 0 }) })`;

/** Monitors that can't fail, and some that only look like it. */
export const monitorSpecs: Readonly<Record<string, WrittenSpec>> = {
  'waits for a message': lock(
    observing('grant: () => false'),
    'waits for "grant", which is a message',
  ),
  'misspells an observation': lock(
    chart("free: { on: { enterd: 'bad' } }, bad: { tags: 'violation' }"),
    '[FL310] The monitor mutex asks for the observation "enterd", which no chart has. Fix: write "entered".',
  ),
  // The chart has this observation, so a longer walk might still make it.
  'waits for an observation of an unreachable state': {
    ...lock(
      observing(
        'panicked: ({ holder }) => holder === null && {}, left: ({ holder }, { from }) => holder !== from && {}',
      ),
      'waits for "panicked", which no process ever emits.',
    ),
    needsAllStates: true,
  },
  'compares with an observation that is never made': {
    ...lock(
      observing("panicked: (_, { from }) => from !== 'client1' && {}"),
      'waits for "panicked", which no process ever emits.',
    ),
    needsAllStates: true,
  },
  'reads a missing field': lock(
    observing('entered: ({ holder }, { form }) => (holder ?? form) === form && { holder: form }'),
    '[FL310] The monitor mutex reads "form", which no observation "entered" ever has. Fix: write "from".',
  ),
  'reads a field of another observation': lock(
    observing('entered: () => ({}), left: (_, { lease }) => lease === undefined && {}'),
    'reads the field "lease", which no observation "left" has',
  ),
  'reads a missing field inside another': lock(
    observing('entered: (_, { lease }) => !(lease.trem > 0) && {}'),
    '[FL310] The monitor mutex reads "lease.trem", which no observation "entered" ever has. Fix: write "lease.term".',
  ),
  'misspells its own memory': lock(
    observing(
      'entered: ({ holdr }, { from }) => !holdr && { holder: from }, left: () => ({ holder: null })',
    ),
    '[FL310] The monitor mutex reads "holdr", which no context of mutex ever has. Fix: write "holder".',
  ),
  'misspells the tag': lock(
    chart(
      "free: { on: { entered: 'taken' } }, taken: { tags: 'hot', on: { entered: 'twice', left: 'free' } }, twice: { tags: 'error' }",
    ),
    'has the tag "error", which no property reads. The nearest name is "violation".',
  ),
  'misspells one of two tags': lock(
    chart(
      "free: { on: { entered: 'taken' } }, taken: { on: { entered: 'twice' } }, twice: { tags: 'Violation' }, never: { tags: 'violation' }",
    ),
    'has the tag "Violation"',
  ),
  'records calls, but no answers': lock(
    "linearizable('atomic', register, { entered: ({ from }) => ({ client: from, call: 'get' }), lefft: ({ from }) => ({ client: from, answer: 1 }) })",
    '[FL310] The monitor mutex asks for the observation "lefft"',
  ),
  'records answers only if a missing field is set': lock(
    "linearizable('atomic', register, { entered: ({ from }) => ({ client: from, call: 'get' }), left: ({ from, ok }) => (ok ? { client: from, answer: 1 } : undefined) })",
    '[FL310] The monitor mutex reads "ok"',
  ),
  'forbids an observation that a chart can make': lock(observing('panicked: () => false')),
  'looks processes up in its memory': lock(
    observing('entered: (memory, { from }) => memory[from] === undefined && {}'),
  ),
  'reads a field that some events of its wildcard have': lock(
    observing("'*': (_, { lease }) => lease?.term !== 2 && {}"),
  ),
  'raises its own event': lock(
    chart(
      "free: { on: { entered: { actions: raise({ type: 'noted' }) }, noted: 'taken' } }, taken: {}, bad: { tags: 'violation' }",
    ),
  ),
};

/** More monitors, with data of other shapes. */
export const moreMonitorSpecs: Readonly<Record<string, WrittenSpec>> = {
  'records calls and has no rule for answers': lock(
    "linearizable('atomic', register, { entered: ({ from }) => ({ client: from, call: 'get' }) })",
    'never records an answer',
  ),
  'records answers only for a misspelled process': lock(
    "linearizable('atomic', register, { entered: ({ from }) => ({ client: from, call: 'get' }), left: ({ from }) => (from === 'clint1' ? { client: from, answer: 1 } : undefined) })",
    'never records an answer',
  ),
  'reads a missing field of a call': lock(
    counting(
      '(state, call) => ({ state: { count: state.count + (call.amuont ?? 0) }, answer: state.count })',
    ),
    '[FL310] The monitor mutex reads "amuont", which no call of "invoke" ever has. Fix: write "amount".',
  ),
  'reads a missing field of the sequential state': lock(
    counting(
      '(state, call) => ({ state: { count: state.count + call.amount }, answer: state.cuont ?? 0 })',
    ),
    '[FL310] The monitor mutex reads "cuont", which no state of "invoke" ever has. Fix: write "count".',
  ),
  'asks a Set for its length': lock(
    "monitor('one holder', observer({ inside: new Set() }, { entered: ({ inside }, { from }) => !(inside.length > 0) && { inside: new Set([...inside, from]) } }))",
    '[FL310] The monitor mutex reads "inside.length", which no context of mutex ever has. Fix: read a key that exists, such as "inside.size".',
  ),
  'asks a list for its size, in a chart': lock(
    "monitor('one holder', createMachine({ context: { inside: [] }, initial: 'fine', states: { bad: { tags: 'violation' }, fine: { on: { entered: [{ guard: ({ context }) => context.inside.size > 0, target: 'bad' }, { actions: assign({ inside: ({ context, event }) => [...context.inside, event.from] }) }] } } } }))",
    '[FL310] The monitor mutex reads "inside.size", which no context of mutex ever has. Fix: read a key that exists, such as "inside.length".',
  ),
  'reads a missing field of the records in a Set': lock(
    "monitor('one holder', observer({ leases: new Set() }, { entered: ({ leases }, { lease }) => ![...leases].some((one) => one.trem === lease.term) && { leases: new Set([lease]) } }))",
    '[FL310] The monitor mutex reads "leases[].trem"',
  ),
  'tests for a missing field': lock(
    observing("entered: (_, event) => !('leas' in event) && {}"),
    '[FL310] The monitor mutex reads "leas"',
  ),
  'reads a missing field of a record whose keys vary': lock(
    "monitor('one holder', observer({ last: {} }, { entered: ({ last }, { from }) => !last.isInside && { last: { holder: from } } }))",
    '[FL310] The monitor mutex reads "last.isInside"',
  ),
  'looks up computed keys that resemble each other': lock(
    "monitor('no second term', observer({ seen: {} }, { entered: ({ seen }, { from, lease }) => !seen[`${from}:${lease.term + 1}`] && { seen: { ...seen, [`${from}:${lease.term}`]: true } } }))",
  ),
  'looks up listed keys that resemble each other': lock(
    "monitor('only x', observer({ seen: { x: 1 } }, { entered: ({ seen }) => ['y', 'z'].every((key) => !seen[key]) && {} }))",
  ),
  'reads a field that only some entries of a table get': lock(
    "monitor('once', observer({ of: { client1: { n: 0 }, client2: { n: 0 } } }, { entered: ({ of }, { from }) => !of[from].done && (from === 'client1' ? { of: { ...of, client1: { done: true } } } : {}) }))",
  ),
  'reads an option that no call uses': lock(
    "linearizable('atomic', { initial: 0, invoke: (state, { range }) => ({ state, answer: range.limit ?? 0 }) }, { entered: ({ from }) => ({ client: from, call: { range: { key: 'color' } }, answer: 0 }) })",
  ),
  'has a table as its sequential state': lock(
    "linearizable('atomic', { initial: {}, invoke: (state, { key }) => ({ state, answer: state[key] ?? 0 }) }, { entered: ({ from }) => ({ client: from, call: { key: 'color' }, answer: 0 }) })",
  ),
};

/** A job that is abandoned if `isSpent` says so, and calls `spend` on each failure. */
function job(helpers: string, says?: string, more: Partial<WrittenSpec> = {}): WrittenSpec {
  const text = `${imports}${helpers}
const job = createMachine({ context: { failures: 0, notes: [] }, initial: 'trying', states: {
  trying: { on: { fail: [
    { guard: ({ context }) => isSpent(context), target: 'abandoned' },
    { guard: ({ context }) => context.failures < 40, actions: assign(({ context }) => (spend(context), { failures: context.failures + 1 })) } ] } },
  abandoned: {} } });
export const protocol = defineProtocol({ id: 'job', roles: () => ({ job: role(job, { stimuli: ['fail'] }) }),
  properties: ({ invariant }) => ({ kept: invariant('kept', (view) => !view.process('job').matches('abandoned')) }) });
`;
  return {
    ...more,
    files: { 'spec.mjs': text, ...more.files },
    ...(says !== undefined && { says }),
  };
}

const ofBudget = 'const spend = () => budget.spend(), isSpent = () => budget.isSpent();';
const counter =
  'let used = 0; export const spend = () => { used += 1; }, isSpent = () => used > 1e6;';
/** Without a fresh copy of the modules, nothing shows that a write changes no step. */
const refusesUsed = { librarySays: '[FL214] A chart or a property depends on the variable "used"' };
const lateNote = 'if (context.failures === 20) context.notes.push(1);';
const hasNotes = 'isSpent = (context) => context.notes.length > 0';

const inPackage = (code: string) => ({
  'node_modules/budget/package.json': '{ "type": "module", "exports": "./index.js" }',
  'node_modules/budget/index.js': code,
});

function randomInput(declaration: string, others: WrittenSpec['files'] = {}): WrittenSpec {
  const { files } = job(`${declaration} const spend = () => {}, isSpent = () => false;`);
  const text = files['spec.mjs']!.replace('role(job, {', 'role(job, { input: { seed },');
  const [file = 'spec.mjs'] = Object.keys(others);
  return {
    files: { 'spec.mjs': text, ...others },
    says: declaration.includes('floor')
      ? '[FL206]'
      : 'the random numbers in the input of role "job"',
    librarySays: `Only \`faultline check\` can see whether the protocol differs each time that ${file} is loaded.`,
  };
}

/**
 * Charts that use something outside their context. Repeating some steps shows no effect of most
 * writes.
 */
export const outerSpecs: Readonly<Record<string, WrittenSpec>> = {
  'counts in its module': job(counter, 'outer variable used', refusesUsed),
  'counts in an imported module': job(
    "import { spend, isSpent } from './budget.mjs';",
    'outer variable used',
    { ...refusesUsed, files: { 'budget.mjs': counter } },
  ),
  'counts in a closure': job(
    `const budget = ((used) => ({ spend: () => { used++; }, isSpent: () => used > 1e6 }))(0); ${ofBudget}`,
    'outer variable used',
    refusesUsed,
  ),
  'counts in a private field': job(
    `class Budget { #used = 0; spend() { this.#used++; } isSpent() { return this.#used > 1e6; } }
const budget = new Budget(); ${ofBudget}`,
    'outer variable budget',
  ),
  'counts through an argument': job(
    `const tally = { used: 0 }; const bump = (one) => { one.used++; };
const spend = () => bump(tally), isSpent = () => tally.used > 1e6;`,
    'outer variable tally',
  ),
  'counts in a bound function': job(
    `function add() { return ++this.used; } const next = add.bind({ used: 0 });
const spend = () => {}, isSpent = () => next() > 1e6;`,
    'outer variable next',
  ),
  'counts in globalThis': job(
    'globalThis.used = 0; const spend = () => { globalThis.used++; }, isSpent = () => globalThis.used > 1e6;',
    'outer variable globalThis.used',
  ),
  'swallows the error of a write': job(
    `const spend = (context) => { try { ${lateNote} } catch {} }, ${hasNotes};`,
    '[FL207]',
  ),
  'writes outside strict mode': job("import { spend, isSpent } from './budget.cjs';", '[FL207]', {
    files: {
      'budget.cjs': `exports.spend = (context) => { if (context.failures === 20) context.notes[0] = 1; };
exports.${hasNotes};`,
    },
  }),
  'counts in a generator': job(
    `const ids = (function* () { for (let id = 0; ; id++) yield id; })(); const take = ids.next.bind(ids);
const spend = () => {}, isSpent = () => take().value > 1e6;`,
    undefined,
    { librarySays: 'Only `faultline check` can see whether the steps change take.' },
  ),
  'has taken the clock': job(
    'const { now } = Date; const spend = () => {}, isSpent = () => now() < 0;',
    '[FL206]',
  ),
  'has imported a source of random values': job(
    "import { randomInt } from 'node:crypto'; const spend = () => {}, isSpent = () => randomInt(1e9) === 0;",
    '[FL206]',
  ),
  'reads constants, beside a counter that it never uses': job(
    `let made = 0; const limits = new Map([['failures', 50]]);
class Policy { #max = 50; allows(count) { return count < this.#max; } } const policy = new Policy();
const tools = { max: (name) => Math.max(limits.get(name), 1), make: () => made++ };
const spend = () => {}, isSpent = ({ failures }) => failures > tools.max('failures') || !policy.allows(failures);`,
  ),
};

/** Charts that depend on a package, or on the moment at which their module is loaded. */
export const loadedSpecs: Readonly<Record<string, WrittenSpec>> = {
  'counts in a package': job("import { spend, isSpent } from 'budget';", undefined, {
    files: inPackage(counter),
    librarySays: 'Only `faultline check` can see whether the steps change isSpent, spend.',
  }),
  'uses pure functions of a package': job("import { spend, isSpent } from 'budget';", undefined, {
    files: inPackage(
      'const limits = { failures: 50 }; export const spend = () => {}, isSpent = ({ failures }) => failures > limits.failures;',
    ),
  }),
  'has random values only in code that a check skips': job(
    `const newId = () => Math.random(); const spend = () => {}, isSpent = () => false;
export const services = { load: async () => newId(), stamp() { return Date.now(); } };`,
  ),
  'has an input that is random at each load': randomInput('const seed = Math.random();'),
  'has a random input from a helper': randomInput(
    'function draw() { return Array.from({ length: 9 }, () => Math.floor(Math.random() * 99)); } const seed = draw();',
  ),
  'imports a random input': randomInput("import { seed } from './seed.mjs';", {
    'seed.mjs': 'export const seed = Math.random();',
  }),
};

/** An election whose candidates win by a stimulus. */
function election(stimuli: string, says: string, needsAllStates = false): WrittenSpec {
  const text = `${imports}
const node = createMachine({ context: { disk: { term: 0 } }, initial: 'follower', states: {
  follower: { after: { 10: { target: 'candidate', actions: assign({ disk: { term: 1 } }) } } },
  candidate: { on: { win: 'leader' } }, leader: {} } });
export const protocol = defineProtocol({ id: 'election', roles: () => ({ node: role(node, { count: 2, stimuli: ${stimuli} }) }),
  properties: ({ invariant }) => ({ one: invariant('one leader', (view) => view.count('node', (one) => one.matches('leader')) <= 1) }) });
`;
  return { files: { 'spec.mjs': text }, says, needsAllStates };
}

/** Functions `stimuli` that never offer an event. */
export const stimuliSpecs: Readonly<Record<string, WrittenSpec>> = {
  'misspells a key inside another': election(
    "({ context }) => (context.disk.trem > 0 ? ['win'] : [])",
    '[FL310] The function "stimuli" of role "node" reads "disk.trem", which no context of node ever has. Fix: write "disk.term".',
  ),
  'offers only misspelled events': election(
    "({ context }) => (context.disk.term > 0 ? ['wn'] : [])",
    '[FL104] The stimuli of "node" name the event "wn"',
  ),
  'misspells a process': election(
    "({ id }) => (id.startsWith('nodes') ? ['win'] : [])",
    'never offered an event',
    true,
  ),
};

/**
 * Two clients that may both work, with one property. `working` adds to the state in which they do.
 */
function shift(
  property: string,
  says: string | undefined,
  { working = '', fields = '', needsAllStates = false } = {},
): WrittenSpec {
  const text = `${imports}
const server = createMachine({ on: { ask: { actions: reply({ type: 'grant' }) } } });
const client = createMachine({ context: { working: false, limit: 1, shifts: {} }, initial: 'idle', states: {
  idle: { on: { start: { target: 'waiting', actions: send('server', { type: 'ask' }) } } },
  waiting: { on: { grant: { target: 'working', actions: assign({ working: true, shifts: { day: { hours: 8 } } }) } } },
  working: { ${working} }, fired: {} } });
const clients = (view) => view.processes.filter(({ role }) => role === 'client');
export const protocol = defineProtocol({ id: 'shift', ${fields}
  roles: () => ({ server: role(server), client: role(client, { count: 2, stimuli: ['start'] }) }),
  properties: ({ invariant, leadsTo }) => ({ rule: ${property} }) });
`;
  return { files: { 'spec.mjs': text }, needsAllStates, ...(says !== undefined && { says }) };
}

const ofEach = (test: string) =>
  `invariant('all is well', (view) => clients(view).every(({ context }) => ${test}))`;
const neverFired =
  "invariant('all stay', (view) => !clients(view).some((one) => one.matches('fired')))";

/** Properties that can't fail or that rest on an assumption, and one that only looks like it. */
export const propertySpecs: Readonly<Record<string, WrittenSpec>> = {
  'misspells a key': shift(
    ofEach('context.wroking !== true'),
    '[FL310] The property rule reads "wroking"',
  ),
  'reads a key that is never set': shift(ofEach('!context.isLate'), 'asks for the key "isLate"', {
    working: 'on: { never: { actions: assign({ isLate: true }) } }',
    needsAllStates: true,
  }),
  'misspells a key inside a value': shift(
    ofEach('!(context.shifts.day?.huors > 7)'),
    '[FL310] The property rule reads "shifts.day.huors"',
  ),
  'reads a record whose keys come': shift(ofEach('!(context.shifts.day?.hours > 8)'), undefined),
  'misspells a message': shift(
    "invariant('no grant', (view) => view.inFlight('grnat').length === 0)",
    '[FL310] The property rule asks for the message "grnat"',
  ),
  'reads only constants': shift(
    ofEach('context.limit === 1'),
    'reads the same data in every state',
    { needsAllStates: true },
  ),
  'has a premise that is never true': shift(
    "leadsTo('it ends', { whenever: (view) => view.process('client1').matches('fired'), eventually: (view) => view.process('client1').matches('idle') })",
    'premise of rule is never true',
    { needsAllStates: true },
  ),
  'assumes that an action does nothing': shift(
    neverFired,
    'these do nothing to the protocol: track',
    {
      working: 'entry: function track() {}',
    },
  ),
  'assumes that a promise never fails': shift(neverFired, 'because there is no onError', {
    working: "invoke: { id: 'save', src: fromPromise(async () => {}), onDone: {} }",
  }),
  'depends on a timer beyond the horizon': shift(neverFired, 'the check ends before that', {
    working: "after: { 50: 'fired' }",
    fields: "time: { timeouts: 'timed', tick: 1, horizon: 4 },",
  }),
};
