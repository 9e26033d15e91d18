// Reads a JSON report of Vitest. It prints "PASSED FAILED SKIPPED WITHOUT_TOOL", and lists skipped
// tests and the slowest files on stderr. It appends the failures to the file that is its second
// argument. A test file that did not load is one.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

/** It skips a bug that only one version of etcd has. All other skipped tests lack a tool. */
const skipsForOtherReason = 'model-tests/compared-with/real-servers/etcd-lock.long.test.ts';

const [path = '', failuresPath = ''] = process.argv.slice(2);
const report = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
const files = (report?.testResults ?? []).map((file) => ({
  name: relative('.', file.name),
  seconds: (file.endTime - file.startTime) / 1000,
  failures: failuresOf(file),
  isUnloaded: file.status === 'failed' && file.assertionResults.length === 0,
  skipped: file.assertionResults.filter(({ status }) => !['passed', 'failed'].includes(status)),
}));

console.error('\nThe slowest files, in seconds:');
for (const { name, seconds } of files.toSorted((a, b) => b.seconds - a.seconds).slice(0, 15)) {
  console.error(`${seconds.toFixed(0).padStart(6)}  ${name}`);
}
const skips = files.flatMap(({ name, skipped }) => skipped.map(({ title }) => ({ name, title })));
for (const { name, title } of skips) console.error(`Skipped: ${name}: ${title}`);
for (const { name, failures } of files) {
  for (const failure of failures) appendFileSync(failuresPath, `FAILED: ${name}: ${failure}\n`);
}

console.log(
  report?.numPassedTests ?? 0,
  (report?.numFailedTests ?? 0) + files.filter(({ isUnloaded }) => isUnloaded).length,
  skips.length,
  skips.filter(({ name }) => name !== skipsForOtherReason).length,
);

/**
 * The failed tests of a file, each with the start of its message, or else the error of the file
 * itself.
 */
function failuresOf({ status, message = '', assertionResults }) {
  const failed = assertionResults
    .filter((test) => test.status === 'failed')
    .map(({ fullName, failureMessages }) => `${fullName}\n  ${failureMessages[0]?.slice(0, 600)}`);
  return status === 'failed' && failed.length === 0 ? [message.slice(0, 600)] : failed;
}
