/** A least-recently-used cache of decoded objects. Objects are immutable, so an entry never becomes stale. */
export interface ObjectCacheOptions<T> {
  /** The limit on the total weight. The most recently added entry is kept even if it is heavier. */
  readonly maxWeight: number;
  weigh(value: T): number;
}

export class ObjectCache<T> {
  readonly #options: ObjectCacheOptions<T>;
  /** The entries, least recently used first. */
  readonly #values = new Map<string, T>();
  readonly #loading = new Map<string, Promise<T>>();
  #weight = 0;

  constructor(options: ObjectCacheOptions<T>) {
    this.#options = options;
  }

  peek(key: string): T | undefined {
    const value = this.#values.get(key);
    if (value === undefined) return undefined;
    this.#values.delete(key);
    this.#values.set(key, value);
    return value;
  }

  /** Returns the cached value or downloads it. Concurrent callers share one download, and a failure is not cached. */
  async load(key: string, download: () => Promise<T>): Promise<T> {
    const known = this.peek(key) ?? this.#loading.get(key);
    if (known !== undefined) return known;
    const loading = download();
    this.#loading.set(key, loading);
    try {
      const value = await loading;
      this.add(key, value);
      return value;
    } finally {
      this.#loading.delete(key);
    }
  }

  add(key: string, value: T): void {
    this.delete(key);
    this.#weight += this.#options.weigh(value);
    for (const oldest of this.#values.keys()) {
      if (this.#weight <= this.#options.maxWeight) break;
      this.delete(oldest);
    }
    this.#values.set(key, value);
  }

  delete(key: string): void {
    const value = this.#values.get(key);
    if (value === undefined) return;
    this.#values.delete(key);
    this.#weight -= this.#options.weigh(value);
  }
}
