#!/usr/bin/env node
/// <reference types="node" />
import { updateBuild } from './clone-build.ts';
import { requireNode } from './node-version.ts';
import { isSource, moduleUrl } from '../base/package-files.ts';

try {
  requireNode();
  if (!isSource) await updateBuild('code', 'specs');
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 2;
}
// The build may just have replaced every other module, so none may be loaded before this line.
if (process.exitCode === undefined) await import(moduleUrl('cli/start'));
