import { readFileSync } from 'node:fs';
import { basename, extname, resolve } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';
import type { MachineNotes } from '../../protocol/machine.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { isObject } from '../../protocol/records.ts';
import { decodeText } from '../../report/decode-text.ts';
import { machineFromConfig } from '../../check/machine/machine-from-json.ts';
import {
  machineMadeBy,
  machineMethodOf,
  makesMachine,
} from '../../check/machine/machine-factories.ts';
import { protocolOfMachine } from '../../check/machine/protocol-of-machine.ts';
import { refuseRenamedKeys, requireXState5 } from '../../engine/statechart/xstate4.ts';
import { callFactory, guard } from './guard.ts';
import { exportMachineFix, UnguardedFactoryError } from './factories.ts';
import type { Exports } from './import-file.ts';
import { runsXState4 } from './xstate-version.ts';

/** A machine of XState. */
export type Machine = NonNullable<Protocol['machine']>['chart'];

/**
 * The name of the export that the bundler adds to a file, to expose the machines that the file
 * doesn't export.
 */
export const hiddenMachines = 'faultline$$machines';

/** The name of the export that says what is missing in a file that was loaded partly. */
export const unloadedExport = 'faultline$$unloaded';

/** The requested export of a file. */
export interface ExportChoice {
  /** The file, as the user typed it. */
  readonly path: string;
  /** The text after the `#`: the id of a protocol, or the name of a machine. */
  readonly id: string | undefined;
  /** What to assume about the environment of a single machine, such as its input and events. */
  readonly notes: MachineNotes;
}

/**
 * Selects the protocol of a file. A machine becomes a protocol with a single process, but only if
 * it is requested or the file exports no protocol.
 *
 * @throws FaultlineError `FL603` if the file exports neither, or several.
 */
export function chosenProtocol(module: Exports, { path, id, notes }: ExportChoice): Protocol {
  const exports = allExports(module);
  const protocols = protocolsIn(exports);
  const isWanted = ({ name, machine }: NamedMachine) =>
    id === undefined || id === name || id === machine.id;
  const ready = machinesIn(exports, path);
  const isReady = protocols.length > 0 || ready.some(isWanted);
  const made = isReady ? [] : machinesIn(machinesMade(exports, path, notes), path);
  // If a file declares a protocol but doesn't export it, its machines are only parts, and shouldn't
  // be checked alone.
  const isPart = id === undefined && !isReady && hiddenResult(path, 'defineProtocol') !== undefined;
  const isFound = isReady || isPart || made.some(isWanted);
  const hidden = isFound ? [] : machinesIn(hiddenIn(module), path);
  const machines = [...ready, ...made, ...hidden];
  const wantedProtocols = protocols.filter((protocol) => id === undefined || protocol.id === id);
  if (wantedProtocols.length === 1) return wantedProtocols[0]!;
  if (new Set(wantedProtocols.map((one) => one.id)).size === 1) {
    const problem = `The file "${path}" exports ${wantedProtocols.length} protocols with the id "${wantedProtocols[0]!.id}".`;
    throw new FaultlineError('FL603', problem, 'give each of them its own id.');
  }
  const wantedMachines = machines.filter(isWanted);
  if (wantedMachines.length === 1 && wantedProtocols.length === 0) {
    const { name, machine } = wantedMachines[0]!;
    const unloaded = module[unloadedExport] as MachineNotes['unloaded'];
    requireRunnable(machine, name, path);
    return protocolOfMachine(machine, { ...notes, name, unloaded });
  }
  if (protocols.length + machines.length === 0) throw nothingFound(path, exports);
  throw severalFound(
    { path, id },
    protocols.map((protocol) => protocol.id),
    machines.map(({ name }) => name),
  );
}

/**
 * Refuses a machine that XState 5 would not run as its own project does.
 *
 * @throws FaultlineError `FL219`.
 */
export function requireRunnable({ config, implementations }: Machine, name: string, path: string) {
  requireXState5(config, name, implementations);
  if (runsXState4(resolve(path))) refuseRenamedKeys(config, name);
}

/** A machine that a command can ask a file for, by its name. */
export interface OfferedMachine extends NamedMachine {
  readonly access: 'exported' | 'made' | 'hidden';
}

/**
 * All protocols and machines of a file, also those that its functions make with generated
 * arguments.
 */
export function offeredBy(
  module: Exports,
  path: string,
): { readonly protocols: readonly Protocol[]; readonly machines: readonly OfferedMachine[] } {
  const exports = allExports(module);
  const protocols = protocolsIn(exports);
  const listed = (access: OfferedMachine['access'], found: Exports) =>
    machinesIn(found, path).map((one) => ({ ...one, access }));
  const ready = [...listed('exported', exports), ...listed('hidden', hiddenIn(module))];
  if (protocols.length > 0) return { protocols, machines: ready };
  // An exported configuration for `createMachine` counts as a machine only if the file makes no
  // machine itself.
  const makers = Object.entries(exports).filter(
    ([, one]) => typeof one === 'function' || ready.length === 0,
  );
  const made = listed(
    'made',
    Object.fromEntries(makers.map(([name, one]) => [name, madeOf(one, {})])),
  );
  // Also call unexported factories. A command can't ask for their machines by name, but the
  // listeners for new machines then record them.
  for (const one of Object.values(hiddenIn(module))) if (typeof one === 'function') madeOf(one, {});
  return { protocols, machines: [...ready, ...made] };
}

/** Whether a file exports a protocol, or the one with this id. If not, it may export a machine. */
export function hasProtocol(module: Exports, id: string | undefined): boolean {
  return protocolsIn(allExports(module)).some((one) => id === undefined || one.id === id);
}

/** Whether a file has a machine or a function that makes one, and no protocol. */
export function hasMachine(module: Exports, path: string): boolean {
  const exports = { ...hiddenIn(module), ...allExports(module) };
  const hasOne = machinesIn(exports, path).length > 0 || Object.values(exports).some(isFactory);
  return hasOne && !hasProtocol(module, undefined);
}

/**
 * All exports of a module by name, including those of a CommonJS module, which arrive as fields of
 * `default`.
 */
function allExports(module: Exports): Exports {
  const { default: whole, [hiddenMachines]: _, [unloadedExport]: __, ...named } = module;
  const isNamespace = isObject(whole) && !isMachine(whole) && !isProtocol(whole);
  return { ...(isNamespace && whole), default: whole, ...named };
}

/** The machines that a file makes and doesn't export. */
export function hiddenIn({ [hiddenMachines]: hidden }: Exports): Exports {
  return isObject(hidden) ? hidden : {};
}

function protocolsIn(exports: Exports): readonly Protocol[] {
  return [...new Set(Object.values(exports).filter(isProtocol))];
}

/** Whether an export of a module is a protocol. */
export function isProtocol(value: unknown): value is Protocol {
  return isObject(value) && value.kind === 'protocol';
}

/** A machine, and the name of its export or variable. */
export interface NamedMachine {
  readonly name: string;
  readonly machine: Machine;
}

/**
 * The machines that a file exports, each under the first of its names. The name `default` doesn't
 * count.
 */
function machinesIn(exports: Exports, path: string): readonly NamedMachine[] {
  const names = new Map<Machine, string>();
  for (const [name, value] of Object.entries(exports)) {
    if (name === 'default' || !isMachine(value) || names.has(value)) continue;
    names.set(value, name);
  }
  const { default: unnamed } = exports;
  if (isMachine(unnamed) && !names.has(unnamed)) names.set(unnamed, nameOfDefault(unnamed, path));
  return [...names].map(([machine, name]) => ({ name, machine }));
}

/**
 * The machines that a file exports in another form: as a function that makes one, or as what
 * `createMachine` takes.
 *
 * @throws FaultlineError `FL603` if the only function needs arguments, or if this process isn't
 *   guarded.
 */
function machinesMade(exports: Exports, path: string, notes: MachineNotes): Exports {
  const factory = Object.keys(exports).find((name) => isFactory(exports[name]));
  if (factory !== undefined && !guard.isOn) throw new UnguardedFactoryError(path, factory);
  const made = Object.entries(exports).map(([name, one]) => [name, madeOf(one, notes)] as const);
  const needy = made.find(([, result]) => result instanceof Error)?.[0];
  if (needy === undefined || made.some(([, result]) => isMachine(result))) {
    return Object.fromEntries(made);
  }
  throw new FaultlineError(
    'FL603',
    `The file "${path}" exports the function "${needy}", but Faultline doesn't know which arguments to pass to it to get a machine.`,
    exportMachineFix(path, needy, 'check'),
  );
}

/** The machine of a configuration or of a function, or an error. Undefined for any other value. */
export function madeOf(value: unknown, notes: MachineNotes): unknown {
  if (typeof value !== 'function') return isMachine(value) ? undefined : machineFromConfig(value);
  const make = makerOf(value);
  return make && resultOf(make as () => Machine, notes);
}

function isFactory(value: unknown): boolean {
  return typeof value === 'function' && makerOf(value) !== undefined;
}

/** The function itself or the method of a class, whichever makes a machine. */
function makerOf(value: object): object | undefined {
  return machineMethodOf(value) ?? (makesMachine(value) ? value : undefined);
}

/** The machine that a function makes, or an error if no arguments could be generated for it. */
function resultOf(make: () => Machine, notes: MachineNotes): unknown {
  try {
    const result: unknown = callFactory(() => machineMadeBy(make, notes));
    return isMachine(result) ? result : new Error('no machine');
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

function isMachine(value: unknown): value is Machine {
  const { getInitialSnapshot, root } = (value ?? {}) as Partial<Machine>;
  return typeof getInitialSnapshot === 'function' && typeof root === 'object';
}

/** XState gives this id to a machine without one. */
const noId = '(machine)';

function nameOfDefault({ id }: Machine, path: string): string {
  return id === noId ? basename(path, extname(path)) : id;
}

function nothingFound(path: string, exports: Exports): FaultlineError {
  const what = `The file "${path}" exports neither a machine nor a protocol`;
  const actor = Object.keys(exports).find((name) => {
    const { logic } = (exports[name] ?? {}) as { readonly logic?: unknown };
    return isMachine(logic);
  });
  // Look for an unexported protocol before a machine, because a protocol's file also has machines
  // as its charts.
  for (const [kind, made] of [
    ['protocol', 'defineProtocol'],
    ['machine', 'createMachine'],
  ] as const) {
    const hidden = hiddenResult(path, made);
    if (hidden === undefined) continue;
    return new FaultlineError(
      'FL603',
      `${what}. It creates the ${kind} "${hidden}" without exporting it.`,
      `write "export" in front of it: export const ${hidden} = …`,
    );
  }
  return new FaultlineError(
    'FL603',
    actor === undefined ? `${what}.` : `${what}, only the actor "${actor}".`,
    'export a machine, export const myMachine = createMachine({ … }), or the result of defineProtocol.',
  );
}

/**
 * The name of an unexported top-level variable that holds the result of calling the function
 * `made`, such as `createMachine`.
 */
function hiddenResult(path: string, made: string): string | undefined {
  const source = decodeText(readFileSync(path));
  const end = source.search(new RegExp(`\\b${made}\\(`));
  const before = source.slice(0, Math.max(0, end));
  const starts = /^(export )?(?:(?:const|let|var) (\w+)|(?:async )?function\b|class\b)/gm;
  const declaration = [...before.matchAll(starts)].at(-1);
  return declaration?.[1] === undefined ? declaration?.[2] : undefined;
}

function severalFound(
  { path, id }: Pick<ExportChoice, 'path' | 'id'>,
  protocols: readonly string[],
  machines: readonly string[],
): FaultlineError {
  const found = protocols.length > 0 && id === undefined ? protocols : [...protocols, ...machines];
  const kind = protocols.length > 0 ? 'protocol' : 'machine';
  return new FaultlineError(
    'FL603',
    id === undefined
      ? `The file "${path}" exports ${found.length} ${kind}s: ${found.join(', ')}.`
      : `The file "${path}" exports no ${kind} "${id}".`,
    `choose one: ${found.map((one) => `${path}#${one}`).join(', ')}.`,
  );
}
