/** Enforces remote.log.manager.copy.max.bytes.per.second across the concurrent uploads of a broker. */
import { Chunks, sleep, TokenBucket, type Bucket, type Millis, type ObjectBody, type World } from '@tidelog/core';

/** Uploads may get this far ahead of the rate, so that a generous quota needs no timers. */
const burstMs: Millis = 50;

export class CopyQuota {
  readonly #bytesPerSecond: () => number;
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #tokens: TokenBucket;

  constructor(world: Pick<World, 'clock' | 'timers'>, bytesPerSecond: () => number) {
    this.#world = world;
    this.#tokens = new TokenBucket({ burstMs, initialCreditMs: burstMs }, world.clock.monotonic());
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
    for await (const part of parts) {
      for (let from = 0; from < part.byteLength;) {
        const rate = this.#bytesPerSecond();
        const to = Math.min(part.byteLength, from + Math.ceil((rate * burstMs) / 1000));
        const delayMs = this.#tokens.take(to - from, rate, this.#world.clock.monotonic());
        if (delayMs > 0) await sleep(this.#world, delayMs);
        yield part.slice(from, to);
        from = to;
      }
    }
  }
}
