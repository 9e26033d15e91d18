import type { Host } from './host.ts';

/** The bugs that can be planted in a {@link LockServer} or a {@link LockClient}. */
export const lockBugs = [
  'deletes the key of another client',
  'deletes the key of a later attempt',
  'keeps the expiry of a deleted key',
  'does not renew the expiry',
  'does not save a deletion',
  'holds with two of five',
  'counts a reply of an earlier attempt',
  'counts a reply of another server',
  'keeps the grants when it extends',
  'keeps the validity timer after a release',
] as const;

/** One of {@link lockBugs}. */
export type LockBug = (typeof lockBugs)[number];

interface Token {
  readonly client: string;
  readonly attempt: number;
}

interface Message {
  readonly type: string;
  readonly from: string;
  readonly token: Token;
}

interface Saved {
  readonly key: Token | null;
  readonly fence: number;
}

/** A Redis server with one key, as a plain class. */
export class LockServer {
  readonly #host: Host<Saved>;
  readonly #bug: LockBug | undefined;
  #key: Token | null = null;
  #fence: number;
  #cancel: (() => void) | undefined;

  constructor(host: Host<Saved>, bug?: LockBug) {
    this.#host = host;
    this.#bug = bug;
    this.#fence = host.disk?.fence ?? 0;
    this.#setKey(host.disk?.key ?? null);
  }

  receive({ type, from: to, token }: Message): void {
    const isClient = this.#key?.client === token.client;
    const isAttempt = this.#key?.attempt === token.attempt;
    if (type === 'compareAndDelete') {
      const mayBeOther = isClient || this.#bug === 'deletes the key of another client';
      if (mayBeOther && (isAttempt || this.#bug === 'deletes the key of a later attempt'))
        this.#setKey(null);
    } else if (type === 'compareAndExpire') {
      if (isClient && isAttempt && this.#bug !== 'does not renew the expiry') this.#setKey(token);
      this.#host.send({ type: isClient && isAttempt ? 'extended' : 'notExtended', to, token });
    } else if (this.#key === null) {
      this.#fence += 1;
      this.#setKey(token);
      this.#host.send({ type: 'ok', to, token, fence: this.#fence });
    } else this.#host.send({ type: 'nil', to, token });
  }

  #setKey(key: Token | null): void {
    const bug = key === null ? this.#bug : undefined;
    this.#key = key;
    if (bug !== 'keeps the expiry of a deleted key') this.#cancel?.();
    if (bug !== 'does not save a deletion') this.#host.save({ key, fence: this.#fence });
    if (key !== null) this.#cancel = this.#host.startTimer('ttl', () => this.#setKey(null));
  }
}

interface ClientOptions {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly attempts: number;
  readonly extensions: number;
}

/** A Redlock client as a plain class. */
export class LockClient {
  readonly #options: ClientOptions;
  readonly #host: Host;
  readonly #bug: LockBug | undefined;
  #state: 'idle' | 'set' | 'compareAndExpire' | 'holding' = 'idle';
  #attempt = 0;
  #extended = 0;
  #asked = 0;
  #granted = 0;
  #cancelValidity: (() => void) | undefined;
  #cancelRequest: (() => void) | undefined;

  constructor(options: ClientOptions, host: Host, bug?: LockBug) {
    this.#options = options;
    this.#host = host;
    this.#bug = bug;
  }

  receive(event: Message): void {
    const { attempts, extensions } = this.#options;
    switch (event.type) {
      case 'acquire':
        if (this.#state !== 'idle' || this.#attempt === attempts) return;
        this.#attempt += 1;
        return this.#startRound('set');
      case 'extend':
        if (this.#state !== 'holding' || this.#extended === extensions) return;
        this.#extended += 1;
        return this.#startRound('compareAndExpire');
      case 'release':
        if (this.#state !== 'holding') return;
        if (this.#bug === 'keeps the validity timer after a release')
          this.#cancelValidity = undefined;
        return this.#release();
      default:
        return this.#onReply(event);
    }
  }

  #onReply({ type, from, token }: Message): void {
    if (this.#state !== (type === 'ok' || type === 'nil' ? 'set' : 'compareAndExpire')) return;
    if (
      from !== this.#options.nodes[this.#asked] &&
      this.#bug !== 'counts a reply of another server'
    )
      return;
    if (token.attempt !== this.#attempt && this.#bug !== 'counts a reply of an earlier attempt')
      return;
    if (type === 'ok' || type === 'extended') this.#granted += 1;
    this.#ask(this.#asked + 1);
  }

  #startRound(request: 'set' | 'compareAndExpire'): void {
    this.#state = request;
    if (request === 'set' || this.#bug !== 'keeps the grants when it extends') this.#granted = 0;
    this.#cancelValidity?.();
    this.#cancelValidity = this.#host.startTimer('validity', () => this.#release());
    this.#ask(0);
  }

  #ask(index: number): void {
    const { nodes } = this.#options;
    const to = nodes[index];
    this.#cancelRequest?.();
    this.#asked = index;
    if (to !== undefined) {
      this.#host.send({ type: this.#state, to, token: this.#token });
      this.#cancelRequest = this.#host.startTimer('nodeTimeout', () => this.#ask(index + 1));
      return;
    }
    const needed = Math.floor(nodes.length / 2) + Number(this.#bug !== 'holds with two of five');
    if (this.#granted >= needed) this.#state = 'holding';
    else this.#release();
  }

  #release(): void {
    this.#state = 'idle';
    this.#cancelValidity?.();
    this.#cancelRequest?.();
    for (const to of this.#options.nodes)
      this.#host.send({ type: 'compareAndDelete', to, token: this.#token });
  }

  get #token(): Token {
    return { client: this.#options.id, attempt: this.#attempt };
  }
}
