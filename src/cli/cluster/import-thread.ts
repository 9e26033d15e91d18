// A thread that imports the module whose URL is its last argument. See `importScript`.
import { register } from 'node:module';

const url = process.argv.at(-1) ?? '';
// A loader such as tsx doesn't apply to the threads that a program starts.
const usesTsx = process.execArgv.some((argument) => argument.includes('tsx'));
if (url.endsWith('.ts') && (usesTsx || !Reflect.get(process.features, 'typescript'))) {
  register('tsx/esm', url, { data: {} });
}
void import(url);
