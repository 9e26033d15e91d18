// Runs one command line after another in the same process. The arguments of each come as a message,
// with the folder to be in; what the program would have printed and its exit code go back.
import { pathToFileURL } from 'node:url';
import { transform } from 'esbuild';

const modules = pathToFileURL(`${process.argv[2]}/`);
const { parseCommandLine } = await import(new URL('command-line.js', modules).href);
const { reportFailure } = await import(new URL('failure.js', modules).href);

// The process of esbuild keeps the folder in which it starts. It finds no files once a test has
// deleted that folder.
await transform('');

let printed = { stdout: '', stderr: '' };
for (const stream of /** @type {const} */ (['stdout', 'stderr'])) {
  process[stream].write = (text) => {
    printed[stream] += text;
    return true;
  };
}

process.on('message', async ({ words, cwd }) => {
  process.chdir(cwd);
  printed = { stdout: '', stderr: '' };
  const code = await parseCommandLine(words)
    .then(({ run }) => run())
    .catch(reportFailure);
  process.send({ code, signal: null, ...printed });
});
