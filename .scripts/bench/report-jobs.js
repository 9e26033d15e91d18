import { subscribe } from 'node:diagnostics_channel';
import { appendFileSync } from 'node:fs';

// With `node --import`, appends each finished job of the command's pool to a file, as a line of
// JSON.
if (process.send === undefined) {
  const report = (job) =>
    appendFileSync(process.env.FAULTLINE_JOBS_FILE, `${JSON.stringify(job)}\n`);
  subscribe('faultline:job', report);
  subscribe('child_process', ({ process: child }) =>
    child.on('message', (message) => message?.finishedJob && report(message.finishedJob)),
  );
} else {
  // A guarded command can't write the file.
  subscribe('faultline:job', (finishedJob) => process.send({ finishedJob }));
}
