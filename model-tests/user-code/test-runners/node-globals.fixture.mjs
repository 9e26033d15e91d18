// Prints the observations of a script. Its arguments: "import", "require" or "none"; and "faked" to
// fake Date before that.
import { createRequire } from 'node:module';
import { mock } from 'node:test';
import { observeGlobals, runEachKind } from './observe-globals.fixture.cjs';

const [entry, start] = process.argv.slice(2);
const load = { import: (name) => import(name), require: createRequire(import.meta.url) }[entry];
const seen = [];
const observe = () => seen.push(observeGlobals());

if (start === 'faked') mock.timers.enable({ apis: ['Date'] });
const testing = await load?.('faultline/testing');
observe();
mock.timers.reset();
observe();
if (load) await runEachKind(testing, await load('faultline'), await load('xstate'));
observe();
mock.timers.enable();
// Node's fake Date prints its original in a way that no wrapper can change.
seen.push({ ...observeGlobals(), functions: [], subclass: [] });
mock.timers.reset();
mock.method(Date, 'now', () => 5);
seen.push(Date.now());
mock.restoreAll();
observe();
process.stdout.write(`\nseen: ${JSON.stringify(seen, undefined, 1)}`);
