/** Retries requests that fail transiently, for work that cannot be resumed cheaply, such as a restore. */
import {
  backoffMs,
  BucketError,
  RateLimitedLog,
  sleep,
  type Backoff,
  type Bucket,
  type Logger,
  type World,
} from '@tidelog/core';

export interface RetryOptions {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly logger: Logger;
  /** Returns false if a request that has failed this often must not be retried. */
  readonly mayRetry: (failures: number) => boolean;
}

const backoff: Backoff = { baseMs: 50, maxMs: 2000 };

export function withRetries(bucket: Bucket, { world, logger, mayRetry }: RetryOptions): Bucket {
  const log = new RateLimitedLog(world, logger);
  const retry = async <T>(request: () => Promise<T>): Promise<T> => {
    for (let failures = 1; ; failures++) {
      try {
        return await request();
      } catch (error) {
        if (!(error instanceof BucketError && error.isTransient && mayRetry(failures))) throw error;
        log.write('warn', 'retry', {}, `a request to remote storage failed: ${error.message}; retrying`);
      }
      await sleep(world, backoffMs(failures, backoff));
    }
  };
  return {
    put: (key, body) => retry(() => bucket.put(key, body)),
    get: (key, options) => retry(() => bucket.get(key, options)),
    list: (prefix, options) => retry(() => bucket.list(prefix, options)),
    delete: (key) => retry(() => bucket.delete(key)),
  };
}
