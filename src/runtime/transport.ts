import type { ProcessId } from '../protocol/role.ts';

/** What processes send each other: a message, or the acknowledgment of earlier ones. */
export interface TransportFrame {
  readonly from: ProcessId;
  readonly to: ProcessId;
  /** The message with its fields, without `from` and `to`. Absent from a mere acknowledgment. */
  readonly message?: Readonly<Record<string, unknown>> & { readonly type: string };
  /** Set only if the protocol's network doesn't lose messages. */
  readonly delivery?: Delivery;
}

/** Numbers that make delivery reliable: see `reliable-delivery.ts`. */
export interface Delivery {
  /** Identifies the sender's outbox. A sender that has lost its storage starts another one. */
  readonly outbox: string;
  /**
   * The number of this message, counted from 1 for each receiver. Absent from an acknowledgment.
   */
  readonly number?: number;
  /** The lowest number that the receiver has not acknowledged yet. */
  readonly first?: number;
  /**
   * Acknowledges all messages up to this number. In an acknowledgment, `outbox` names the outbox
   * that those messages came from.
   */
  readonly acknowledged?: number;
}

/**
 * Carries frames between processes. It may lose, repeat and reorder them; `runProcess` repairs what
 * the protocol's network doesn't allow.
 */
export interface Transport {
  /**
   * The maximum size of a frame as JSON, in bytes. A process that would send a larger one ends with
   * an error.
   */
  readonly frameBytesMax?: number;
  /**
   * Starts to receive.
   *
   * @param process - The process that receives.
   * @param receive - Takes each frame. It never throws.
   * @param fail - Ends the process with an error, if the transport can't go on.
   * @param user - The id of the process's protocol, and its callbacks for problems.
   */
  start(
    process: ProcessId,
    receive: (frame: TransportFrame) => void,
    fail: (error: Error) => void,
    user?: TransportUser,
  ): Promise<void>;
  /** Sends a frame, if possible. It returns immediately and never throws. */
  send(frame: TransportFrame): void;
  /** Stops receiving and closes all connections. */
  stop(): Promise<void>;
}

/** The process that uses a {@link Transport}. */
export interface TransportUser {
  /**
   * The id of the process's protocol. Processes of different protocols can't talk to each other.
   */
  readonly protocol: string;
  /** Reports a problem that doesn't end the process, such as a peer with another secret. */
  readonly report: (error: Error) => void;
  /**
   * Reports that a frame can never reach its receiver, so that it doesn't block the frames behind
   * it.
   */
  readonly refuse: (frame: TransportFrame) => void;
}

/** A network within one program, for tests. */
export interface MemoryNetwork {
  /** Makes the transport of one process. */
  transport(): Transport;
  /** Whether a frame gets through. Assign a function to cut links or lose messages. */
  passes: (frame: TransportFrame) => boolean;
}

/** Makes a network within one program. Each frame is copied, as a real network does. */
export function memoryNetwork(): MemoryNetwork {
  /**
   * The receive functions of each process. If a process is started twice, the later start receives
   * until it stops.
   */
  const receivers = new Map<ProcessId, readonly ((frame: TransportFrame) => void)[]>();
  const network: MemoryNetwork = {
    passes: () => true,
    transport() {
      let stop = (): void => undefined;
      return {
        start: (process, receive) => {
          receivers.set(process, [receive, ...(receivers.get(process) ?? [])]);
          stop = () => {
            const others = receivers.get(process)?.filter((one) => one !== receive);
            receivers.set(process, others ?? []);
          };
          return Promise.resolve();
        },
        send: (frame) => {
          const copy = JSON.parse(JSON.stringify(frame)) as TransportFrame;
          setImmediate(() => {
            if (network.passes(copy)) receivers.get(copy.to)?.[0]?.(copy);
          });
        },
        stop: () => {
          stop();
          return Promise.resolve();
        },
      };
    },
  };
  return network;
}

/** Parses a frame from JSON. Undefined if the text isn't a frame. */
export function frameIn(text: string): TransportFrame | undefined {
  try {
    const frame = JSON.parse(text) as Partial<TransportFrame> | null;
    return typeof frame?.from === 'string' && typeof frame.to === 'string'
      ? (frame as TransportFrame)
      : undefined;
  } catch {
    return undefined;
  }
}
