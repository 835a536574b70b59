/** A bucket in memory for tests. It records its requests, and a test can delay or fail each of them. */
import {
  BucketError,
  type Bucket,
  type ByteRange,
  type GetOptions,
  type ListOptions,
  type ObjectBody,
  type ObjectPage,
} from '@tidelog/base';
import { readBody } from '../bucket/object-body.ts';

export interface BucketRequest {
  readonly operation: 'put' | 'get' | 'list' | 'delete';
  /** The object's key, or the prefix of a listing. */
  readonly key: string;
  readonly range?: ByteRange | undefined;
  /** The key after which a listing starts. */
  readonly after?: string;
}

export class MemoryBucket implements Bucket {
  readonly objects: Map<string, Buffer> = new Map();
  readonly requests: BucketRequest[] = [];
  /** Runs before each request takes effect. The request waits for a returned promise and fails with a thrown error. */
  intercept: ((request: BucketRequest) => Promise<void> | void) | undefined;
  readonly #pageSize: number;

  constructor({ pageSize = 1000 }: { readonly pageSize?: number } = {}) {
    this.#pageSize = pageSize;
  }

  async put(key: string, body: ObjectBody): Promise<void> {
    const bytes = await readBody(body);
    await this.#begin({ operation: 'put', key });
    this.objects.set(key, bytes);
  }

  async get(key: string, { range }: GetOptions = {}): Promise<Buffer> {
    await this.#begin({ operation: 'get', key, range });
    const bytes = this.objects.get(key);
    if (bytes === undefined) throw new BucketError('notFound', key, 'the object does not exist');
    return Buffer.from(range === undefined ? bytes : bytes.subarray(range.position, range.position + range.length));
  }

  async list(prefix: string, { after = '' }: ListOptions = {}): Promise<ObjectPage> {
    await this.#begin({ operation: 'list', key: prefix, ...(after !== '' && { after }) });
    const all = [...this.objects]
      .filter(([key]) => key.startsWith(prefix) && key > after)
      .map(([key, bytes]) => ({ key, size: bytes.length }))
      .sort((a, b) => (a.key < b.key ? -1 : 1));
    return { objects: all.slice(0, this.#pageSize), hasMore: all.length > this.#pageSize };
  }

  async delete(key: string): Promise<void> {
    await this.#begin({ operation: 'delete', key });
    this.objects.delete(key);
  }

  async #begin(request: BucketRequest): Promise<void> {
    this.requests.push(request);
    await this.intercept?.(request);
  }
}
