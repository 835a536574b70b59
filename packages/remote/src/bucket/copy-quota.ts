/** Enforces remote.log.manager.copy.max.bytes.per.second across the concurrent uploads of a broker. */
import { Chunks, crc32cOf, sleep, TokenBucket, type Millis, type ObjectBody, type World } from '@tidelog/base';
import { partsOf } from './object-body.ts';

/** Uploads may get this far ahead of the rate, so that a generous quota needs no timers. */
const burstMs: Millis = 50;

export class CopyQuota {
  readonly #bytesPerSecond: () => number;
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #tokens: TokenBucket;
  /** The last wait of each kind of upload. */
  readonly #queues = new Map<string, Promise<void>>();
  #waiting = 0;

  constructor(world: Pick<World, 'clock' | 'timers'>, bytesPerSecond: () => number) {
    this.#world = world;
    this.#tokens = new TokenBucket({ burstMs, initialCreditMs: burstMs }, world.clock.monotonic());
    this.#bytesPerSecond = bytesPerSecond;
  }

  get isThrottling(): boolean {
    return this.#waiting > 0;
  }

  /**
   * Returns a body that yields the same content no faster than the quota allows. Each kind of upload gets an equal
   * share, so that many concurrent segments cannot starve the tails.
   */
  throttle(body: ObjectBody, kind = ''): ObjectBody {
    return {
      size: body instanceof Chunks ? body.byteLength : body.size,
      crc32c: body instanceof Chunks ? crc32cOf(body) : body.crc32c,
      read: (purpose) => (purpose === 'checksum' ? partsOf(body, purpose) : this.#paced(partsOf(body), kind)),
    };
  }

  /**
   * Splits the parts into smaller ones if the quota is low, because an object store closes a connection that is idle
   * for too long.
   */
  async *#paced(parts: AsyncIterable<Chunks>, kind: string): AsyncGenerator<Chunks> {
    for await (const part of parts) {
      for (let from = 0; from < part.byteLength;) {
        const rate = this.#bytesPerSecond();
        const to = Math.min(part.byteLength, from + Math.ceil((rate * burstMs) / 1000));
        const wait = this.#take(to - from, rate, this.#queues.get(kind));
        this.#queues.set(kind, wait);
        this.#waiting++;
        await wait;
        this.#waiting--;
        yield part.slice(from, to);
        from = to;
      }
    }
  }

  async #take(bytes: number, rate: number, previous: Promise<void> | undefined): Promise<void> {
    await previous;
    const delayMs = this.#tokens.take(bytes, rate, this.#world.clock.monotonic());
    if (delayMs > 0) await sleep(this.#world, delayMs);
  }
}
