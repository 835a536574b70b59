/** Enforces remote.log.manager.copy.max.bytes.per.second across the concurrent uploads of a broker. */
import { Chunks, type Bucket, type Millis, type ObjectBody, type World } from '@tidelog/core';

/** Uploads may get this far ahead of the rate, so that a generous quota needs no timers. */
const burstMs: Millis = 50;

export class CopyQuota {
  readonly #bytesPerSecond: () => number;
  readonly #world: Pick<World, 'clock' | 'timers'>;
  /** The time at which the bytes sent so far no longer exceed the quota. */
  #busyUntil: Millis = 0;

  constructor(world: Pick<World, 'clock' | 'timers'>, bytesPerSecond: () => number) {
    this.#world = world;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Returns a view of the bucket whose streamed uploads are throttled. */
  throttle(bucket: Bucket): Bucket {
    return {
      put: (key, body, options) => bucket.put(key, this.#throttled(body), options),
      get: (key, options) => bucket.get(key, options),
      list: (prefix, options) => bucket.list(prefix, options),
      delete: (key, options) => bucket.delete(key, options),
    };
  }

  #throttled(body: ObjectBody): ObjectBody {
    if (body instanceof Chunks) return body;
    return {
      size: body.size,
      crc32c: body.crc32c,
      read: (purpose) => (purpose === 'checksum' ? body.read(purpose) : this.#paced(body.read())),
    };
  }

  /**
   * Splits the parts into smaller ones if the quota is low, because an object store closes a connection that is idle
   * for too long.
   */
  async *#paced(parts: AsyncIterable<Chunks>): AsyncGenerator<Chunks> {
    const { clock, timers } = this.#world;
    for await (const part of parts) {
      for (let from = 0; from < part.byteLength;) {
        const rate = this.#bytesPerSecond();
        const to = Math.min(part.byteLength, from + Math.ceil((rate * burstMs) / 1000));
        const now = clock.monotonic();
        this.#busyUntil = Math.max(this.#busyUntil, now) + ((to - from) * 1000) / rate;
        const delayMs = this.#busyUntil - now - burstMs;
        if (delayMs > 0) await new Promise<void>((resolve) => void timers.after(delayMs, resolve));
        yield part.slice(from, to);
        from = to;
      }
    }
  }
}
