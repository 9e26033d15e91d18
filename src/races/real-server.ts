import { Socket } from 'node:net';
import { isInClient } from './task.ts';

/** Calls back when a client that a task has called writes to a socket. Returns a function that ends this. */
export function onClientWrite(noteWrite: () => void): () => void {
  const own = Object.getOwnPropertyDescriptor(Socket.prototype, 'write');
  const write = Reflect.get(Socket.prototype, 'write') as (...args: unknown[]) => boolean;
  function watchedWrite(this: Socket, ...args: unknown[]): boolean {
    if (isInClient()) noteWrite();
    return write.apply(this, args);
  }
  Object.defineProperty(Socket.prototype, 'write', {
    value: watchedWrite,
    configurable: true,
    writable: true,
  });
  return () => {
    Reflect.deleteProperty(Socket.prototype, 'write');
    if (own !== undefined) Object.defineProperty(Socket.prototype, 'write', own);
  };
}
