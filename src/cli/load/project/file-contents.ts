import type { MachineDescription } from '../../../check/machine/description.ts';

/** The machines and protocols of a file, as plain data. */
export interface FileContents {
  /** The file, as the user would type it. */
  readonly path: string;
  readonly machines: readonly FoundMachine[];
  readonly protocols: readonly FoundProtocol[];
  /** Why the file, or a machine in it, is left out. */
  readonly problems: readonly string[];
}

/** A machine of a project. */
export interface FoundMachine extends MachineDescription {
  /**
   * How the file provides the machine. An `inner` machine has no name by which a command could ask
   * for it.
   */
  readonly access: 'exported' | 'made' | 'hidden' | 'inner' | 'imported';
  /** The name of its export or variable, and all names under which it is exported. */
  readonly name: string;
  readonly exports: readonly string[];
  /** Absolute path of the file that calls `createMachine`. */
  readonly file: string;
  /** The line of that call, if it is known. */
  readonly line: number | undefined;
  /**
   * Whether the machine may declare TypeScript types, so that running the compiler is worthwhile.
   */
  readonly mayHaveTypes: boolean;
}

/** A protocol of a project. */
export interface FoundProtocol {
  /**
   * A key that is the same in all files that export this protocol, and differs for another protocol
   * with the same id.
   */
  readonly key: string;
  readonly id: string;
  readonly title: string;
  readonly exports: readonly string[];
  /** The chart of each role and monitor, by name. */
  readonly charts: readonly (readonly [name: string, chart: FoundMachine])[];
}
