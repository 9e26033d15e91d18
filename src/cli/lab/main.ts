import { reportFailure } from '../failure.ts';
import { packageFolder } from '../../base/package-files.ts';
import { saveLab } from './archive.ts';
import { buildLab } from './build.ts';

// The script with which `npm run build` builds the lab.
try {
  saveLab(await buildLab(packageFolder));
} catch (error) {
  process.exitCode = reportFailure(error);
}
