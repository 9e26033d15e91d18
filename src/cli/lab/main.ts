import { join } from 'node:path';
import { packageFolder } from '../../package-files.ts';
import { buildLab } from './build.ts';

// Part of `npm run build`: the package includes the lab.
await buildLab(packageFolder, join(packageFolder, 'dist/lab'));
