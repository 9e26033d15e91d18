import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import { types } from 'node:util';
import { replaceFunction } from '../../base/global-wrappers.ts';
import { currentCallSite } from './call-sites.ts';
import { codeOf, type Spy } from './client-shapes.ts';
import { mockedRequest, savedMock, type SearchNote } from './notes.ts';
import type { Sockets } from './sockets.ts';
import { callingTask, runIn } from './task.ts';
import { watchCalls } from './unscheduled-calls.ts';

/** Node announces on these channels that `fetch` or `node:http` sends a request. */
const sendChannels = ['undici:client:sendHeaders', 'http.client.request.start'];
const responseChannel = 'http.client.response.finish';

/**
 * Detects HTTP requests that a mock answers without a socket. Calls of a mocked `fetch` become
 * steps. Other mocked requests get a note in the result.
 */
export class MockedHttp {
  /**
   * Whether a call of `fetch` turned out to be mocked after it had already run unscheduled. The
   * schedule must then be repeated.
   */
  hasLearned = false;
  readonly #sockets: Sockets;
  readonly #ignoredPorts: readonly number[];
  readonly #mockedHosts = new Set<string>();
  #sentCount = 0;
  /** The global `fetch` of the last schedule. */
  #latest: (typeof fetch & Partial<Spy>) | undefined;
  /** If that `fetch` is a spy, how many of its calls have been examined. */
  #callCount: number | undefined;
  /**
   * Whether the running call of `fetch` went through the global variable, and not through a saved
   * reference.
   */
  #isWatched = false;
  #restore: (() => void) | undefined;

  constructor(sockets: Sockets, ignoredPorts: readonly number[]) {
    this.#sockets = sockets;
    this.#ignoredPorts = ignoredPorts;
    for (const channel of sendChannels) subscribe(channel, this.#onSend);
    subscribe(responseChannel, this.#onResponse);
  }

  close(): void {
    this.restoreFetch();
    for (const channel of sendChannels) unsubscribe(channel, this.#onSend);
    unsubscribe(responseChannel, this.#onResponse);
  }

  /**
   * Watches the global `fetch`. A test may replace it in each schedule, so this is done when the
   * tasks begin.
   */
  watchFetch(): void {
    const original = globalThis.fetch as typeof fetch | undefined;
    if (original === undefined || this.#restore !== undefined) return;
    this.#latest = original;
    this.#callCount = this.#latest.mock?.calls?.length;
    const watched = new Proxy(original, {
      apply: (_, self, args: Parameters<typeof fetch>) => {
        const send = () => {
          this.#isWatched = true;
          try {
            return Reflect.apply(original, self, args);
          } finally {
            this.#isWatched = false;
          }
        };
        return this.#fetch(send, ...args);
      },
    });
    this.#restore = replaceFunction(globalThis, 'fetch', watched);
  }

  /**
   * Whether the global `fetch` of the last schedule may be a mock. Proxies don't count, because the
   * inspector can't set a breakpoint on them.
   */
  get isReplaced(): boolean {
    const latest = this.#latest;
    if (latest === undefined || types.isProxy(latest)) return false;
    return !codeOf(latest).includes('internal/deps/undici');
  }

  /**
   * Watches whether a task calls the mock of `fetch` through a saved reference, so that the call is
   * no step. Returns a function that ends the watch.
   */
  readonly watchSavedFetch = (note: (note: SearchNote) => void): (() => void) => {
    let saved: { readonly task: string; readonly sentCount: number } | undefined;
    const noteCall = () => {
      const task = this.#isWatched ? undefined : callingTask();
      const call = task && { task: task.name, sentCount: this.#sentCount };
      const before = this.#callCount;
      // All spies share their code, so a breakpoint hits for any spy. Check that the call count of
      // this one has changed.
      queueMicrotask(() => {
        this.#callCount = this.#latest?.mock?.calls?.length;
        if (before === undefined || before !== this.#callCount) saved ??= call;
      });
    };
    // A missed call would be a wrong pass, so a spy's implementation is watched as well.
    const implementation = this.#latest!.getMockImplementation?.();
    const end = watchCalls([this.#latest!, ...(implementation ? [implementation] : [])], noteCall);
    return () => {
      end();
      // If a request reached a socket, the function wasn't a mock but a wrapper, as monitoring
      // tools install.
      if (saved?.sentCount === this.#sentCount) note(savedMock(saved.task));
    };
  };

  restoreFetch(): void {
    this.#restore?.();
    this.#restore = undefined;
  }

  #fetch(send: () => Promise<Response>, ...[input, init]: Parameters<typeof fetch>): unknown {
    const task = callingTask();
    const request = input as Partial<Request> | undefined;
    const address = request?.url ?? (input as string | URL | undefined)?.toString() ?? '';
    const base = 'http://localhost';
    if (task === undefined || !URL.canParse(address, base)) return send();
    const { protocol, hostname, port, pathname, search } = new URL(address, base);
    if (!protocol.startsWith('http') || this.#ignoredPorts.includes(Number(port))) return send();
    if (this.#mockedHosts.has(hostname)) {
      const method = (init?.method ?? request?.method ?? 'GET').toUpperCase();
      return task.call({
        label: `${method} ${pathname}${search}`,
        access: { target: pathname, isRead: method === 'GET' },
        place: currentCallSite(),
        begin: () => runIn({ task, client: { timerCount: 0 } }, send),
      });
    }
    const sentBefore = this.#sentCount;
    return Promise.resolve(send()).then((response) => {
      if (this.#sentCount === sentBefore && !this.#mockedHosts.has(hostname)) {
        this.#mockedHosts.add(hostname);
        this.hasLearned = true;
      }
      return response;
    });
  }

  readonly #onSend = (): void => {
    this.#sentCount += 1;
  };

  readonly #onResponse = (message: unknown): void => {
    const { socket, method, path } = (message as { request: ClientRequest }).request;
    const task = callingTask();
    if (task === undefined || socket === null || !task.host.format.watchesMocks) return;
    const isReal =
      this.#sockets.all.some((connection) => connection.socket === socket) ||
      this.#ignoredPorts.includes(socket.remotePort ?? 0);
    if (!isReal) task.host.note(mockedRequest(task.name, `${method} ${path}`));
  };
}
