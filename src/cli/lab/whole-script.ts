import { posix } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { LabFiles } from './archive.ts';

/**
 * Joins all modules and data of the lab in `whole.js`, for a page that is opened from disk.
 *
 * The script is a function that is called with the data. Without a document, it acts as the worker.
 * Workers are started with the source text of the function, because browsers do not load them from
 * disk.
 */
export async function withWholeScript(lab: LabFiles): Promise<LabFiles> {
  const specs = [...lab.keys()].filter((path) => path.startsWith('specs/'));
  const modules = ['main.js', 'worker.js', ...specs].map(
    (path) => `'${path}': () => import('./${path}')`,
  );
  const { outputFiles } = await build({
    stdin: {
      contents: `
        import { startWholeLab } from './whole.js';
        startWholeLab({ modules: { ${modules.join()} }, data: faultlineData }, String(faultlineLab));`,
    },
    bundle: true,
    format: 'iife',
    target: 'es2025',
    minify: true,
    write: false,
    logLevel: 'silent',
    plugins: [modulesOf(lab)],
  });
  const data = [...lab]
    .filter(([path]) => path.endsWith('.json'))
    .map(([path, json]) => `${JSON.stringify(path)}:${json}`);
  const script = `function faultlineLab(faultlineData) {\n${outputFiles[0]!.text}}\nfaultlineLab({${data.join()}});\n`;
  return new Map([...lab, ['whole.js', script]]);
}

function modulesOf(lab: LabFiles): Plugin {
  return {
    name: 'lab',
    setup: (bundling) => {
      bundling.onResolve({ filter: /^\./ }, ({ importer, path }) => ({
        path: posix.join(posix.dirname(importer), path),
        namespace: 'lab',
      }));
      bundling.onLoad({ filter: /./, namespace: 'lab' }, ({ path }) => ({
        contents: lab.get(path)!,
      }));
    },
  };
}
