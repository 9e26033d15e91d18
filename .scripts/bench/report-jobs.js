import { subscribe } from 'node:diagnostics_channel';
import { openSync, writeSync } from 'node:fs';

// With `node --import`, appends each finished job of the command's pool to a file, as a line of JSON.
if (process.send === undefined) {
  // Later, the guard against side effects would keep the file from being opened.
  const file = openSync(process.env.FAULTLINE_JOBS_FILE, 'a');
  subscribe('faultline:job', (job) => writeSync(file, `${JSON.stringify(job)}\n`));
}
