import { setFlagsFromString } from 'node:v8';

/**
 * Sets the flags with which checks are fastest. They apply to the whole process, so the library
 * never calls this.
 */
export function tuneV8(): void {
  // Node can't use the compiled code of its own modules once a flag has changed, and most commands
  // need these.
  for (const name of ['child_process', 'perf_hooks', 'tty', 'worker_threads'])
    process.getBuiltinModule(name);
  // At first, most steps lead to new states. V8 would conclude that their objects live long, and
  // allocate those of all later steps in the old generation: a third more memory.
  setFlagsFromString('--no-allocation-site-pretenuring');
}
