// What a user's own file imports as `faultline` in the lab. The pages of bundled specs don't load
// the code for machines.
export * from './for-specs.ts';
export { program } from '../protocol/program.ts';
export { machineFromJson } from '../check/machine/machine-from-json.ts';
export { protocolOfMachine } from '../check/machine/protocol-of-machine.ts';
