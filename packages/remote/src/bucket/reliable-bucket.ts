/**
 * Adds to an object store what every caller needs: deadlines, retries, reloading of credentials and the copy quota. It
 * also tracks whether the store works, for the health report.
 */
import {
  backoffMs,
  BucketError,
  Chunks,
  noMetrics,
  sleep,
  type Backoff,
  type Bucket,
  type BucketCallOptions,
  type BucketErrorKind,
  type Counter,
  type GetOptions,
  type ListOptions,
  type Metrics,
  type Millis,
  type ObjectBody,
  type ObjectPage,
  type PutOptions,
  type Timer,
  type World,
} from '@tidelog/base';
import { Semaphore } from '@tidelog/log';
import { generationsPrefix } from '../format/keys.ts';
import { CopyQuota } from './copy-quota.ts';
import { kindOf, PartialFailures, type BucketFailure, type BucketRequest } from './partial-failures.ts';
import { UploadTimeouts } from './upload-timeouts.ts';

export interface ReliableBucketOptions {
  /** remote.storage.request.timeout.ms */
  readonly requestTimeoutMs?: Millis | undefined;
  /** Returns the current remote.log.manager.copy.max.bytes.per.second. Unlimited by default. */
  readonly copyBytesPerSecond?: (() => number) | undefined;
  readonly metrics?: Metrics | undefined;
}

/**
 * The number of failures of each kind after which a call fails. If 5% of the requests fail, one call in three million
 * does. A denied request is repeated once, with reloaded credentials.
 */
const maxFailures: Readonly<Record<BucketErrorKind, number>> = {
  unavailable: 5,
  timeout: 3,
  denied: 2,
  noBucket: 1,
  notFound: 1,
  corrupt: 1,
  unknownFormat: 1,
};
const backoff: Backoff = { baseMs: 50, maxMs: 1000 };
const defaultTimeoutMs: Millis = 5000;
/** Protects a source of credentials, such as AWS STS, while the store denies every request. */
const minReloadIntervalMs: Millis = 1000;
/** One timeout may be a hung request. After two in a row, the link counts as slow. */
const maxFactorOfFastLink = 2;
/** The part of a streamed body that may still be in socket buffers when its source ends. */
const maxBufferedBytes = 8 * 1024 * 1024;
/** By default, the attempts of a listing that skips delete markers get 5 seconds, 80 seconds and 21 minutes. */
const scanTimeoutGrowth = 16;

interface Request {
  readonly signal: AbortSignal;
  /** Restarts the deadline, with time for transferring `bytes`. */
  extend(bytes: number): void;
  /** Suspends the deadline until the next `extend`. */
  suspend(): void;
  /** Reports that a part of the response has arrived. */
  readonly onProgress: () => void;
}

interface InFlight {
  readonly cancel: () => void;
  /** When the last part of the response arrived. */
  receivedAt: Millis;
}

interface Call<T> extends BucketRequest {
  readonly signal: AbortSignal | undefined;
  readonly deadline?: Millis | undefined;
  readonly body?: ObjectBody;
  readonly send: (request: Request) => Promise<T>;
}

class NoResponseError extends BucketError {}

class DeadlineError extends BucketError {
  constructor(key: string) {
    const advice = 'Check the throughput of the object store and remote.log.manager.copy.max.bytes.per.second';
    super('timeout', key, `the upload did not complete in time. ${advice}`);
  }
}

export class ReliableBucket implements Bucket {
  readonly #bucket: Bucket;
  readonly #world: Pick<World, 'clock' | 'timers' | 'random'>;
  readonly #timeouts: UploadTimeouts;
  readonly #slowLink = new Semaphore(1);
  readonly #quota: CopyQuota;
  readonly #requests: Counter;
  readonly #errors: Counter;
  /** Oldest first. */
  readonly #inFlight = new Set<InFlight>();
  readonly #partialFailures: PartialFailures;
  #failure: BucketFailure | undefined;
  #reloadedAt: Millis = -Infinity;
  /** The uploads that hold or wait for `#slowLink`. */
  #slowUploads = 0;
  #isClosed = false;

  constructor(bucket: Bucket, world: Pick<World, 'clock' | 'timers' | 'random'>, options: ReliableBucketOptions = {}) {
    const { requestTimeoutMs = defaultTimeoutMs, copyBytesPerSecond = () => Infinity, metrics = noMetrics } = options;
    this.#bucket = bucket;
    this.#world = world;
    this.#timeouts = new UploadTimeouts(requestTimeoutMs);
    this.#quota = new CopyQuota(world, copyBytesPerSecond);
    this.#partialFailures = new PartialFailures(world.clock);
    this.#requests = metrics.counter({
      name: 'tidelog_remote_requests_total',
      help: 'Requests to the object store, including retries.',
      labels: ['operation'],
    });
    this.#errors = metrics.counter({
      name: 'tidelog_remote_request_errors_total',
      help: 'Failed requests to the object store, including those whose retry succeeded.',
      labels: ['operation', 'error'],
    });
  }

  /** The latest failure, if no request has succeeded since. */
  get failure(): BucketFailure | undefined {
    return this.#failure;
  }

  /** The failure of a kind of request that keeps failing while others succeed. */
  get partialFailure(): BucketFailure | undefined {
    return this.#partialFailures.oldest;
  }

  get isThrottling(): boolean {
    return this.#quota.isThrottling || this.#slowUploads > 0;
  }

  /** For a streamed body, the deadline applies to each part and excludes the time that a quota delays the source. */
  put(key: string, body: ObjectBody, { signal, isThrottled, deadline }: PutOptions = {}): Promise<void> {
    const paced = isThrottled === true ? this.#quota.throttle(body, kindOf({ operation: 'put', key })) : body;
    const send = (request: Request): Promise<void> => {
      if (paced instanceof Chunks) request.extend(paced.byteLength);
      return this.#bucket.put(key, withProgress(paced, request), optionsOf(request));
    };
    return this.#run({ operation: 'put', key, signal, deadline, body, send });
  }

  get(key: string, { range, signal }: GetOptions = {}): Promise<Buffer> {
    const send = (request: Request): Promise<Buffer> => this.#bucket.get(key, { range, ...optionsOf(request) });
    return this.#run({ operation: 'get', key, signal, send });
  }

  list(prefix: string, { after, signal }: ListOptions = {}): Promise<ObjectPage> {
    const send = (request: Request): Promise<ObjectPage> => this.#bucket.list(prefix, { after, ...optionsOf(request) });
    return this.#run({ operation: 'list', key: prefix, signal, send });
  }

  delete(key: string, { signal }: BucketCallOptions = {}): Promise<void> {
    const send = (request: Request): Promise<void> => this.#bucket.delete(key, optionsOf(request));
    return this.#run({ operation: 'delete', key, signal, send });
  }

  /** Fails the requests in flight and all later ones. */
  close(): void {
    this.#isClosed = true;
    for (const { cancel } of this.#inFlight) cancel();
    this.#bucket.close?.();
  }

  async #run<T>(call: Call<T>): Promise<T> {
    const failures: BucketErrorKind[] = [];
    const count = (kind: BucketErrorKind): number => failures.filter((one) => one === kind).length;
    using start = this.#partialFailures.begin(call);
    for (;;) {
      try {
        // A hung request is replaced soon, but a store that is only slow gets more time with each attempt.
        const timeouts = count('timeout');
        const factor = 2 ** timeouts;
        const isScan = timeouts > 0 && (await this.#isSkippingMarkers(call));
        const minTimeoutMs = isScan ? scanTimeoutGrowth ** timeouts * this.#timeouts.timeoutMs(1, 0) : 0;
        const result = await (call.body
          ? this.#attemptUpload(call, call.body, factor)
          : this.#attempt(call, factor, minTimeoutMs));
        this.#failure = undefined;
        this.#partialFailures.onSucceeded(call);
        return result;
      } catch (error) {
        if (!(error instanceof BucketError) || this.#isCanceled(call)) throw error;
        this.#onError(call, error);
        failures.push(error.kind);
        if (error instanceof DeadlineError || count(error.kind) >= maxFailures[error.kind]) {
          if (error.isObjectFault) this.#partialFailures.onSucceeded(call);
          else this.#partialFailures.onFailed(call, start, error);
          throw error;
        }
      }
      await sleep(this.#world, backoffMs(failures.length, backoff, this.#world.random));
    }
  }

  /**
   * Explains a timeout. A versioned store can be silent for minutes while a listing skips delete markers. Unlike in an
   * outage, it still lists the claims, which have almost no markers.
   */
  async #isSkippingMarkers({ operation, key, signal }: Call<unknown>): Promise<boolean> {
    if (operation !== 'list' || key === generationsPrefix) return false;
    const send = (request: Request): Promise<ObjectPage> => this.#bucket.list(generationsPrefix, optionsOf(request));
    const [claims] = await Promise.allSettled([this.#attempt({ operation, key: generationsPrefix, signal, send }, 1)]);
    return claims.status === 'fulfilled';
  }

  #isCanceled({ signal }: Call<unknown>): boolean {
    return this.#isClosed || signal?.aborted === true;
  }

  /**
   * On a slow link, streamed bodies (segments) are sent one at a time. Each then completes sooner, and tails and
   * checkpoints get a larger share of the link.
   */
  #attemptUpload<T>(call: Call<T>, body: ObjectBody, minFactor: number): Promise<T> {
    const { clock } = this.#world;
    const size = body instanceof Chunks ? body.byteLength : body.size;
    const attempt = async (): Promise<T> => {
      const factor = Math.max(minFactor, this.#timeouts.factorOf(size));
      const startedAt = clock.monotonic();
      try {
        const result = await this.#attempt(call, factor);
        this.#timeouts.onSucceeded(size, clock.monotonic() - startedAt);
        return result;
      } catch (error) {
        if (error instanceof NoResponseError) this.#timeouts.onTimedOut(size, factor);
        throw error;
      }
    };
    if (body instanceof Chunks || this.#timeouts.factorOf(size) <= maxFactorOfFastLink) return attempt();
    this.#slowUploads++;
    return this.#slowLink.run(attempt).finally(() => this.#slowUploads--);
  }

  /** Returns true if an older request is receiving its response, which can take all of a slow link. */
  #isStarved(request: InFlight, timeoutMs: Millis): boolean {
    const since = this.#world.clock.monotonic() - timeoutMs;
    return this.#inFlight.values().find((one) => one === request || one.receivedAt > since) !== request;
  }

  async #attempt<T>(call: Call<T>, timeoutFactor: number, minTimeoutMs: Millis = 0): Promise<T> {
    const { operation, key, signal, deadline, send } = call;
    const canceled = (): BucketError =>
      new BucketError('unavailable', key, this.#isClosed ? 'the node is shutting down' : 'the request was canceled');
    if (this.#isCanceled(call)) throw canceled();
    const controller = new AbortController();
    const { promise: aborted, reject } = Promise.withResolvers<never>();
    const abort = (error: BucketError): void => {
      reject(error);
      controller.abort(error);
    };
    const cancel = (): void => abort(canceled());
    const request: InFlight = { cancel, receivedAt: -Infinity };
    const arm = (bytes: number): Timer => {
      const timeoutMs = Math.max(minTimeoutMs, this.#timeouts.timeoutMs(timeoutFactor, bytes));
      return this.#world.timers.after(timeoutMs, () => {
        if (this.#isStarved(request, timeoutMs)) extend(0);
        else abort(new NoResponseError('timeout', key, `the object store did not respond within ${timeoutMs} ms`));
      });
    };
    let timer = arm(0);
    const leftMs = deadline === undefined ? undefined : Math.max(0, deadline - this.#world.clock.monotonic());
    const expiry =
      leftMs === undefined ? undefined : this.#world.timers.after(leftMs, () => abort(new DeadlineError(key)));
    const extend = (bytes: number): void => {
      timer.cancel();
      if (this.#inFlight.has(request)) timer = arm(bytes);
    };
    const onProgress = (): void => {
      request.receivedAt = this.#world.clock.monotonic();
      extend(0);
    };
    const suspend = (): void => timer.cancel();
    this.#inFlight.add(request);
    signal?.addEventListener('abort', cancel);
    this.#requests.add(1, { operation });
    try {
      return await Promise.race([aborted, send({ signal: controller.signal, extend, suspend, onProgress })]);
    } finally {
      timer.cancel();
      expiry?.cancel();
      this.#inFlight.delete(request);
      signal?.removeEventListener('abort', cancel);
    }
  }

  #onError({ operation }: Call<unknown>, { kind, detail: message, isObjectFault }: BucketError): void {
    const { clock } = this.#world;
    this.#errors.add(1, { operation, error: kind });
    this.#failure = isObjectFault ? undefined : { kind, message, since: this.#failure?.since ?? clock.wall() };
    if (kind !== 'denied' || clock.monotonic() - this.#reloadedAt < minReloadIntervalMs) return;
    this.#reloadedAt = clock.monotonic();
    this.#bucket.reloadCredentials?.();
  }
}

function optionsOf({ signal, onProgress }: Request): BucketCallOptions {
  return { signal, onProgress };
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
