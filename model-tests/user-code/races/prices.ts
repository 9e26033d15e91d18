/** A table of prices. */
export interface PriceTable {
  readonly read: (product: string) => Promise<number>;
  readonly write: (product: string, price: number) => Promise<void>;
}

/** Keeps prices in memory, and forgets one when it changes. */
export class PriceCache {
  readonly #table: PriceTable;
  readonly #known = new Map<string, number>();

  constructor(table: PriceTable) {
    this.#table = table;
  }

  async get(product: string): Promise<number> {
    const known = this.#known.get(product);
    if (known !== undefined) return known;
    const price = await this.#table.read(product);
    this.#known.set(product, price);
    return price;
  }

  async set(product: string, price: number): Promise<void> {
    await this.#table.write(product, price);
    this.#known.delete(product);
  }
}

/** Keeps a price only if nothing has changed while it was read. */
export class SafePriceCache {
  readonly #table: PriceTable;
  readonly #known = new Map<string, number>();
  #changes = 0;

  constructor(table: PriceTable) {
    this.#table = table;
  }

  async get(product: string): Promise<number> {
    const known = this.#known.get(product);
    if (known !== undefined) return known;
    const changes = this.#changes;
    const price = await this.#table.read(product);
    if (changes === this.#changes) this.#known.set(product, price);
    return price;
  }

  async set(product: string, price: number): Promise<void> {
    this.#changes += 1;
    this.#known.delete(product);
    await this.#table.write(product, price);
    this.#changes += 1;
    this.#known.delete(product);
  }
}
