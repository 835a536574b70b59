/**
 * Puts a deadline on every request to a bucket, because HTTP clients wait forever for a silent server. It also tracks
 * whether the store works, for the health report. Callers decide whether to retry.
 */
import {
  BucketError,
  Chunks,
  type Bucket,
  type BucketErrorKind,
  type GetOptions,
  type ListOptions,
  type Millis,
  type ObjectBody,
  type ObjectPage,
  type Timer,
  type World,
} from '@tidelog/core';

/** The latest failure, if no request has succeeded since. */
export interface BucketFailure {
  readonly kind: BucketErrorKind;
  readonly message: string;
  /** The wall-clock time of the first of the consecutive failures. */
  readonly since: Millis;
}

export const requestTimeoutMs: Millis = 30_000;
/** A transfer may be as slow as 256 KiB/s, on top of the request timeout. */
const minBytesPerMs = (256 * 1024) / 1000;
/** The part of a streamed body that may still be in socket buffers when its source ends. */
const maxBufferedBytes = 8 * 1024 * 1024;

interface Request {
  readonly signal: AbortSignal;
  /** Restarts the deadline, with time for transferring `bytes`. */
  extend(bytes: number): void;
  /** Suspends the deadline until the next `extend`. */
  suspend(): void;
}

export class DeadlineBucket implements Bucket {
  readonly #bucket: Bucket;
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #inFlight = new Set<() => void>();
  #failure: BucketFailure | undefined;
  #isClosed = false;

  constructor(bucket: Bucket, world: Pick<World, 'clock' | 'timers'>) {
    this.#bucket = bucket;
    this.#world = world;
  }

  get failure(): BucketFailure | undefined {
    return this.#failure;
  }

  /** For a streamed body, the deadline applies to each part and excludes the time that a quota delays the source. */
  put(key: string, body: ObjectBody): Promise<void> {
    return this.#run(key, (request) => {
      if (body instanceof Chunks) request.extend(body.byteLength);
      return this.#bucket.put(key, withProgress(body, request), { signal: request.signal });
    });
  }

  get(key: string, { range }: GetOptions = {}): Promise<Buffer> {
    return this.#run(key, (request) => {
      request.extend(range?.length ?? 0);
      return this.#bucket.get(key, { range, signal: request.signal });
    });
  }

  list(prefix: string, { after }: ListOptions = {}): Promise<ObjectPage> {
    return this.#run(prefix, ({ signal }) => this.#bucket.list(prefix, { after, signal }));
  }

  delete(key: string): Promise<void> {
    return this.#run(key, ({ signal }) => this.#bucket.delete(key, { signal }));
  }

  /** Fails the requests in flight and all later ones. */
  close(): void {
    this.#isClosed = true;
    for (const abort of this.#inFlight) abort();
    this.#bucket.close?.();
  }

  async #run<T>(key: string, send: (request: Request) => Promise<T>): Promise<T> {
    const closed = (): BucketError => new BucketError('unavailable', key, 'the node is shutting down');
    if (this.#isClosed) throw closed();
    const controller = new AbortController();
    const { promise: aborted, reject } = Promise.withResolvers<never>();
    const abort = (error: BucketError): void => {
      reject(error);
      controller.abort(error);
    };
    const onClose = (): void => abort(closed());
    const arm = (bytes: number): Timer => {
      const timeoutMs = requestTimeoutMs + Math.ceil(bytes / minBytesPerMs);
      const detail = `the object store did not respond within ${timeoutMs} ms`;
      return this.#world.timers.after(timeoutMs, () => abort(new BucketError('timeout', key, detail)));
    };
    let timer = arm(0);
    const extend = (bytes: number): void => {
      timer.cancel();
      if (this.#inFlight.has(onClose)) timer = arm(bytes);
    };
    this.#inFlight.add(onClose);
    try {
      const result = await Promise.race([
        aborted,
        send({ signal: controller.signal, extend, suspend: () => timer.cancel() }),
      ]);
      this.#failure = undefined;
      return result;
    } catch (error) {
      if (error instanceof BucketError) this.#onError(error);
      throw error;
    } finally {
      timer.cancel();
      this.#inFlight.delete(onClose);
    }
  }

  #onError({ kind, detail: message, isObjectFault }: BucketError): void {
    const since = this.#failure?.since ?? this.#world.clock.wall();
    this.#failure = isObjectFault ? undefined : { kind, message, since };
  }
}

function withProgress(body: ObjectBody, request: Request): ObjectBody {
  if (body instanceof Chunks) return body;
  return {
    size: body.size,
    crc32c: body.crc32c,
    async *read(purpose) {
      request.suspend();
      try {
        for await (const part of body.read(purpose)) {
          request.signal.throwIfAborted();
          request.extend(part.byteLength);
          yield part;
          request.suspend();
        }
      } finally {
        request.extend(Math.min(body.size, maxBufferedBytes));
      }
    },
  };
}
