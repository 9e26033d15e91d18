import { EventEmitter } from 'node:events';
import type { ProcessId } from '../../protocol/role.ts';
import type { Packet } from './instance.ts';
import type { ProgramInstance } from './program-instance.ts';

/** An address and a port of UDP. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** An endpoint on which a process listens, or has listened before a crash. */
export interface BoundEndpoint extends Endpoint {
  readonly process: ProcessId;
}

const isWildcard = (address: string) => address === '0.0.0.0' || address === '::';
const isLocal = (address: string) =>
  isWildcard(address) || ['127.0.0.1', 'localhost', '::1'].includes(address);
const isGroup = (address: string) => /^(?:22[4-9]\.|23\d\.|ff\w\w:)|\.255$/i.test(address);

/**
 * The processes that get a datagram. The id of a process is also its host name.
 *
 * @returns Undefined if the address could mean several processes.
 */
export function routeDatagram(
  bound: readonly BoundEndpoint[],
  { address, port }: Endpoint,
  processes: readonly ProcessId[],
): readonly ProcessId[] | undefined {
  if (processes.includes(address)) return [address];
  const find = (isMeant: (own: string) => boolean) => [
    ...new Set(
      bound.flatMap((one) => (one.port === port && isMeant(one.address) ? one.process : [])),
    ),
  ];
  if (isGroup(address)) return find(() => true);
  const exact = find((own) => own === address || (isLocal(own) && isLocal(address)));
  const found = exact.length > 0 ? exact : find(isWildcard);
  return found.length > 1 ? undefined : found;
}

/** The methods of a UDP socket that are no-ops in the simulation. */
const ignoredMethods = [
  ...['ref', 'unref', 'addMembership', 'dropMembership', 'setBroadcast', 'setTTL'],
  ...['setMulticastTTL', 'setMulticastLoopback', 'setMulticastInterface'],
  ...['setRecvBufferSize', 'setSendBufferSize'],
];

/** Simulates `node:dgram` for one program. Its datagrams become messages in the run's network. */
export class Datagrams {
  /** The sockets that listen, with their endpoints. */
  readonly sockets = new Map<EventEmitter, Endpoint>();
  readonly #program: ProgramInstance;
  #freePort: number;

  /** @param freePort - The first port to assign to sockets that don't ask for a specific port. */
  constructor(program: ProgramInstance, freePort: number) {
    this.#program = program;
    this.#freePort = freePort;
  }

  /** The program's replacement for `dgram.createSocket`. */
  open(onMessage: unknown): EventEmitter {
    const socket = new EventEmitter();
    let remote: readonly unknown[] = [];
    const announce = (event: string, callback: unknown) => {
      if (typeof callback === 'function') socket.once(event, callback as () => void);
      process.nextTick(() => socket.emit(event));
      return socket;
    };
    const bind = (...given: unknown[]) => {
      const { address = '0.0.0.0', port } = readEndpoint(given);
      const endpoint = { address, port: port === 0 ? this.#freePort++ : port };
      this.sockets.set(socket, endpoint);
      this.#program.addEffect({ kind: 'bind', endpoint });
      return announce('listening', given.at(-1));
    };
    if (typeof onMessage === 'function') socket.on('message', onMessage as () => void);
    for (const name of ignoredMethods) Reflect.set(socket, name, () => socket);
    return Object.assign(socket, {
      bind,
      address: () => ({ ...this.sockets.get(socket), family: 'IPv4' }),
      connect: (...given: unknown[]) => {
        remote = given;
        announce('connect', given.at(-1));
      },
      send: (data: Buffer | Buffer[], ...rest: unknown[]) => {
        if (!this.sockets.has(socket)) bind();
        const whole = Buffer.concat([data].flat().map((part) => Buffer.from(part)));
        const [offset = 0, length = whole.length] = (
          typeof rest[1] === 'number' ? rest.splice(0, 2) : []
        ) as number[];
        const { address = '127.0.0.1', port } = readEndpoint([...remote, ...rest]);
        this.#send(socket, whole.subarray(offset, offset + length), { address, port });
        const callback = rest.at(-1);
        if (typeof callback === 'function') process.nextTick(callback, null, length);
      },
      close: (callback: unknown) => {
        this.sockets.delete(socket);
        return announce('close', callback);
      },
    });
  }

  #send(socket: EventEmitter, body: Buffer, to: Endpoint): void {
    const program = this.#program;
    const { address, port } = this.sockets.get(socket)!;
    const host = isLocal(to.address) ? '127.0.0.1' : program.id;
    const source = { address: isWildcard(address) ? host : address, port };
    const type = program.nameMessage(body, 'datagram');
    const packet = { kind: 'datagram', type, body, source, port: to.port } as const;
    program.addEffect({ kind: 'send', to, packet });
  }

  receive({ body, source, port }: Packet & { readonly kind: 'datagram' }): void {
    for (const [socket, endpoint] of [...this.sockets]) {
      if (endpoint.port !== port) continue;
      const bytes = Buffer.from(body as Buffer);
      socket.emit('message', bytes, { ...source, family: 'IPv4', size: bytes.length });
    }
  }
}

/**
 * Reads `port, address` or `{ port, address }` from the arguments of a method. Without a port, the
 * result has 0.
 */
function readEndpoint([first, second]: readonly unknown[]) {
  const given = typeof first === 'object' ? first : { port: first, address: second };
  const { port, address } = (given ?? {}) as Partial<Record<keyof Endpoint, unknown>>;
  const hasAddress = typeof address === 'string' && address !== '';
  return { port: Number(port) || 0, address: hasAddress ? address : undefined };
}
