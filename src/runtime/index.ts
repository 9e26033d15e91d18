/**
 * Runs the processes of a checked protocol for real: with timers, messages and storage.
 *
 * @module faultline/runtime
 */

// Run a process.
export { runProcess, type RunningProcess, type RunOptions } from './run-process.ts';

// Connect it to others.
export {
  memoryNetwork,
  type TransportFrame as Frame,
  type MemoryNetwork,
  type Transport,
} from './transport.ts';
export { tcpTransport, type TcpOptions } from './tcp.ts';
export { natsTransport, type NatsConnection, type NatsOptions } from './nats.ts';

// Keep its data.
export { fileStorage, memoryStorage, type Storage } from './storage.ts';
export type { EventData } from '../engine/system/action.ts';
export type { LoggedEvent } from '../traces/logs/logged-event.ts';
