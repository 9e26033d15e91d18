// Part of `npm run build`: lets `npx faultline` run this clone. npm links only the commands of dependencies. On Windows, where
// a link isn't enough, `npx` makes a copy of its own, which takes some seconds.
import { chmodSync, existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';

if (process.platform !== 'win32') {
  const link = new URL('../node_modules/.bin/faultline', import.meta.url);
  rmSync(link, { force: true });
  symlinkSync('../../dist/src/cli/main.js', link);
  chmodSync(link, 0o755);
  linkForTypeDoc();
}

/** Lets `typedoc --plugin faultline/typedoc` run this clone, too. TypeDoc imports a plugin from its own folder. */
function linkForTypeDoc() {
  const typedoc = new URL('../node_modules/typedoc/', import.meta.url);
  if (!existsSync(typedoc)) return;
  mkdirSync(new URL('node_modules', typedoc), { recursive: true });
  const link = new URL('node_modules/faultline', typedoc);
  rmSync(link, { force: true });
  symlinkSync('../../..', link);
}
