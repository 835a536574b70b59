/**
 * The interface to an object store, for tiered storage and backup. Objects are immutable and keys are never reused, so
 * four operations suffice and none of them is conditional.
 */
import type { Chunks } from '../bytes/chunks.ts';

/**
 * An object store. Keys are relative to the prefix in `remote.storage.url`. A call rejects with a `BucketError`. The
 * bucket that `openBucket` returns has already retried by then.
 */
export interface Bucket {
  /** True while the copy quota or a slow link delays uploads. */
  readonly isThrottling?: boolean;
  /**
   * Stores an object atomically and durably. After a failure, the complete object may exist or may appear later. An
   * error that the body's source throws is passed on unchanged.
   */
  put(key: string, body: ObjectBody, options?: PutOptions): Promise<void>;
  /** Returns an object or a range of it. The result is shorter than the range only if the object ends first. */
  get(key: string, options?: GetOptions): Promise<Buffer>;
  /** Returns one page of the objects whose keys start with `prefix`, in ascending order of their keys. */
  list(prefix: string, options?: ListOptions): Promise<ObjectPage>;
  /** Deletes an object. A missing object is not an error. */
  delete(key: string, options?: BucketCallOptions): Promise<void>;
  /** Makes later requests read the credentials from their source again. */
  reloadCredentials?(): void;
  /** Closes the connections to the store. */
  close?(): void;
}

export type ObjectBody = Chunks | ObjectSource;

/** The content of an object that is too large to hold in memory. */
export interface ObjectSource {
  readonly size: number;
  readonly crc32c: number;
  /**
   * Yields the content from its start. It may be called more than once. A read for a checksum is not throttled, and
   * each of its parts is valid only until the next one is requested.
   */
  read(purpose?: 'checksum'): AsyncIterable<Chunks>;
}

export interface BucketCallOptions {
  /** Aborted when the caller no longer waits for the result. An implementation may ignore it. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a part of a long response has arrived. */
  readonly onProgress?: (() => void) | undefined;
}

export interface PutOptions extends BucketCallOptions {
  /**
   * Applies remote.log.manager.copy.max.bytes.per.second. Set it for records, but not for the small objects that refer
   * to them, which must not wait for a backlog.
   */
  readonly isThrottled?: boolean | undefined;
  /** The monotonic time in milliseconds at which the upload fails with `timeout`, even if it is making progress. */
  readonly deadline?: number | undefined;
}

export interface ByteRange {
  readonly position: number;
  /** At least 1. */
  readonly length: number;
}

export interface GetOptions extends BucketCallOptions {
  readonly range?: ByteRange | undefined;
}

export interface ListOptions extends BucketCallOptions {
  /** Lists only keys after this one. */
  readonly after?: string | undefined;
}

export interface ListedObject {
  readonly key: string;
  readonly size: number;
}

export interface ObjectPage {
  readonly objects: readonly ListedObject[];
  readonly hasMore: boolean;
}

export type BucketErrorKind =
  /** The object does not exist. */
  | 'notFound'
  /** The object is truncated or fails its checksum. */
  | 'corrupt'
  /** Another version of Tidelog wrote the object. It is intact, so it must not be skipped, replaced or deleted. */
  | 'unknownFormat'
  /** The credentials are missing, wrong or lack a permission. */
  | 'denied'
  /** The bucket does not exist at this endpoint and region. */
  | 'noBucket'
  | 'timeout'
  /** The store is unreachable, throttles requests or failed internally. */
  | 'unavailable';

/** A failed request to the object store, or an object that cannot be decoded. */
export class BucketError extends Error {
  override readonly name = 'BucketError';
  readonly kind: BucketErrorKind;
  readonly key: string;
  /** The message without the key. */
  readonly detail: string;

  constructor(kind: BucketErrorKind, key: string, detail: string, options?: ErrorOptions) {
    super(key === '' ? detail : `${key}: ${detail}`, options);
    this.kind = kind;
    this.key = key;
    this.detail = detail;
  }

  /** True if a retry can succeed without an operator's help. */
  get isTransient(): boolean {
    return this.kind === 'timeout' || this.kind === 'unavailable';
  }

  /** True if this object is lost, while the store itself works. */
  get isObjectFault(): boolean {
    return this.kind === 'notFound' || this.kind === 'corrupt';
  }
}
