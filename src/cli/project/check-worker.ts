// The process that checks one machine or protocol of a folder.
import '../load/processes/guarded-child.ts';
import { moduleUrl } from '../../base/package-files.ts';

await import(moduleUrl('cli/start'));
