/** Rejects models with too many processes, partitions or initial states to fit into memory. */
import { FaultlineError } from '../base/errors.ts';
import { isInScope, type Faults, type Network, type PartitionFault, type Time } from './faults.ts';
import type { RoleRecord } from './role.ts';

/**
 * The maximum number of slots in a state: one for each process and, if every queue needs one, one
 * for each pair.
 */
const partsMax = 1000;

/** The maximum number of different partitions. */
const partitionsMax = 100_000;

/** The maximum number of combinations of inputs. */
const startsMax = 1_000_000;

/**
 * Rejects roles with too many processes, before a list of these processes is built.
 *
 * @throws FaultlineError `FL109`.
 * @internal
 */
export function validateCounts(roles: RoleRecord): void {
  const count = Object.values(roles).reduce((sum, role) => sum + (role.count ?? 1), 0);
  if (count > partsMax) refuseCount(count, partsMax);
}

/** The parts of a model that determine its size. */
interface Sized {
  readonly processes: readonly {
    readonly id: string;
    readonly role: string;
    readonly inputs: readonly unknown[];
  }[];
  readonly network: Network;
  readonly faults: Faults;
  readonly time: Time;
}

/**
 * Rejects a model that would run out of memory before anything is computed for it.
 *
 * @throws FaultlineError `FL109` for too many processes.
 * @internal
 */
export function validateLimits({ processes, network, faults, time }: Sized): void {
  const count = processes.length;
  const { partition } = faults;
  const mayPart = partition !== undefined && partition.max !== 0;
  const hasAllQueues =
    network.order === 'fifo' &&
    (mayPart || time.delayMax !== undefined || time.timeouts === 'accurate');
  const most = Math.floor((Math.sqrt(1 + 4 * partsMax) - 1) / 2);
  if (hasAllQueues && count > most) {
    refuseCount(count, most, ' in a "fifo" network with partitions, delayMax or accurate timeouts');
  }
  if (mayPart) checkPartitions(partition, processes);
  const starts = processes.reduce((product, { inputs }) => product * inputs.length, 1);
  if (starts > startsMax) {
    refuse(
      `${count} processes whose inputs can be combined in more than ${startsMax} ways`,
      'give fewer processes several inputs.',
    );
  }
}

function checkPartitions(fault: PartitionFault, processes: Sized['processes']): void {
  const { shapes = ['halves', 'isolated'] } = fault;
  const count = processes.filter((process) => isInScope(fault, process)).length;
  const ways = Math.max(
    shapes.includes('halves') ? halves(count) : 0,
    shapes.includes('bridge') ? count * halves(count - 1) : 0,
  );
  if (ways <= partitionsMax) return;
  refuse(
    `${count} processes that a partition splits into halves in more than ${partitionsMax} ways`,
    'let faults.partition.shapes be ["isolated"], or name fewer processes in faults.partition.processes.',
  );
}

/** The number of ways to split processes into two groups whose sizes differ by at most one. */
function halves(count: number): number {
  const smaller = Math.floor(count / 2);
  let ways = 1;
  for (let chosen = 1; chosen <= smaller; chosen += 1) {
    ways = (ways * (count - smaller + chosen)) / chosen;
  }
  return count % 2 === 0 ? ways / 2 : ways;
}

function refuseCount(count: number, most: number, where = ''): never {
  refuse(`${count} processes${where}: at most ${most} can be checked`, `have ${most} or fewer.`);
}

function refuse(what: string, fix: string): never {
  throw new FaultlineError('FL109', `The protocol has ${what}.`, fix);
}
