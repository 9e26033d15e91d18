/** A pair of tokens. The refresh token is valid once. */
export interface Tokens {
  readonly access: string;
  readonly refresh: string;
  readonly expiresAt: number;
}

export interface AuthServer {
  readonly refresh: (token: string) => Promise<Tokens>;
}

/** Keeps the access token of a user, and renews it when it has expired. */
export class Session {
  readonly #server: AuthServer;
  #tokens: Tokens;

  constructor(server: AuthServer, tokens: Tokens) {
    this.#server = server;
    this.#tokens = tokens;
  }

  async accessToken(): Promise<string> {
    if (this.#tokens.expiresAt <= Date.now()) {
      this.#tokens = await this.#server.refresh(this.#tokens.refresh);
    }
    return this.#tokens.access;
  }
}

/** Lets all callers wait for the same renewal. */
export class SafeSession {
  readonly #server: AuthServer;
  #tokens: Promise<Tokens>;

  constructor(server: AuthServer, tokens: Tokens) {
    this.#server = server;
    this.#tokens = Promise.resolve(tokens);
  }

  async accessToken(): Promise<string> {
    this.#tokens = this.#tokens.then((tokens) =>
      tokens.expiresAt <= Date.now() ? this.#server.refresh(tokens.refresh) : tokens,
    );
    return (await this.#tokens).access;
  }
}
