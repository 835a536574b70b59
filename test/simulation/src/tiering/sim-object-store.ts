/**
 * A simulated object store. A request travels to the store, takes effect there atomically, and the response travels
 * back. A request that has been sent takes effect even if its sender has timed out or died in the meantime.
 */
import { BucketError, type Bucket, type Millis, type Random } from '@tidelog/base';
import { MemoryBucket, readBody } from '@tidelog/remote';
import type { Owner, Scheduler } from '../scheduler.ts';

export interface BucketFaults {
  /** The nodes whose requests fail immediately. */
  readonly rejected: Set<number>;
  /** The nodes whose requests get no response. */
  readonly ignored: Set<number>;
  /** The latency multiplier. A healthy store has 1. */
  slowness: number;
  /** The fraction of requests that fail. Half of them fail after they have taken effect. */
  errorRate: number;
  /** The fraction of writes that reach the store only after the sender's timeout. */
  lateRate: number;
}

/** A PUT or, if `content` is undefined, a DELETE. */
export interface Write {
  readonly node: number;
  readonly key: string;
  readonly content: Buffer | undefined;
}

const healthy = { slowness: 1, errorRate: 0, lateRate: 0 };
const latencyMs: Millis = 30;
/** Longer than the deadline of a node's requests. */
const lateMs: Millis = 32_000;
/** Small, so that listings span several pages. */
const pageSize = 50;

export class SimObjectStore {
  /** The content of the store. The oracle reads it without latency or faults. */
  readonly bucket: MemoryBucket;
  readonly faults: BucketFaults = { ...healthy, rejected: new Set(), ignored: new Set() };
  /** The listeners that are called just before a write takes effect. */
  readonly beforeWrite = new Set<(write: Write) => void>();
  /** The number of late writes that have not reached the store yet. */
  lateWrites = 0;
  readonly #scheduler: Scheduler;
  readonly #random: Random;

  constructor(scheduler: Scheduler, random: Random, bucket: MemoryBucket = new MemoryBucket({ pageSize })) {
    this.bucket = bucket;
    this.#scheduler = scheduler;
    this.#random = random;
  }

  /** Returns the store as one process sees it. */
  bucketOf(owner: Owner): Bucket {
    const { bucket } = this;
    const write = (key: string, content: Buffer | undefined): Promise<void> =>
      this.#send({ owner, key, isWrite: true }, () => {
        for (const listener of this.beforeWrite) listener({ node: owner.id, key, content });
        return content === undefined ? bucket.delete(key) : Promise.resolve(void bucket.objects.set(key, content));
      });
    return {
      put: async (key, body) => write(key, await readBody(body)),
      delete: (key) => write(key, undefined),
      get: (key, { range } = {}) => this.#send({ owner, key }, () => bucket.get(key, range && { range })),
      list: (key, { after } = {}) => this.#send({ owner, key }, () => bucket.list(key, { after })),
    };
  }

  heal(): void {
    Object.assign(this.faults, healthy);
    this.faults.rejected.clear();
    this.faults.ignored.clear();
  }

  #send<T>(
    { owner, key, isWrite = false }: { readonly owner: Owner; readonly key: string; readonly isWrite?: boolean },
    apply: () => Promise<T>,
  ): Promise<T> {
    const { rejected, ignored, errorRate, lateRate } = this.faults;
    const scheduler = this.#scheduler;
    const random = this.#random;
    return new Promise((resolve, reject) => {
      // A process that dies at a disk operation still runs to the end of its current event.
      if (owner.dead || ignored.has(owner.id)) return;
      const respond = (settle: () => void): void => void scheduler.after(this.#latency(), owner, 'bucket', settle);
      const fail = (): void => respond(() => reject(new BucketError('unavailable', key, 'simulated failure')));
      const draw = random.next();
      if (rejected.has(owner.id) || draw < errorRate / 2) return fail();
      const isLate = isWrite && random.next() < lateRate;
      if (isLate) this.lateWrites++;
      scheduler.after(isLate ? lateMs * (1 + random.next()) : this.#latency(), undefined, 'object store', () => {
        if (isLate) this.lateWrites--;
        apply().then(
          (result) => (draw < errorRate ? fail() : respond(() => resolve(result))),
          (error: Error) => respond(() => reject(error)),
        );
      });
    });
  }

  #latency(): Millis {
    return (1 + latencyMs * this.#random.next() ** 2) * this.faults.slowness;
  }
}
