import { subscribe } from 'node:diagnostics_channel';
import fs from 'node:fs';

// With `node --import`, appends each finished job of the command's pool to a file, as a line of JSON.
if (process.send === undefined) {
  // The guard against side effects will replace these functions.
  const { openSync, writeSync } = fs;
  const file = openSync(process.env.FAULTLINE_JOBS_FILE, 'a');
  subscribe('faultline:job', (job) => writeSync(file, `${JSON.stringify(job)}\n`));
}
