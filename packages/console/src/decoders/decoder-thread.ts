/**
 * Runs the schema worker. Parsing an untrusted schema can take any amount of time and memory, so it has its own
 * bounded worker, whose failure does not interrupt the console's other requests. The worker stops when idle.
 */
import { silentLogger } from '@tidelog/base';
import { BoundedWorker, workerFile } from '@tidelog/base/worker';
import { messageOf, type Decoding, type Schema } from './core/decoding.ts';
import type { EncodeJob, Encoding } from './core/encoding.ts';
import type { Example } from './core/example.ts';
import type { DecodeJob, SchemaWorker } from './schema-worker.ts';

const maxMemoryBytes = 256 * 1024 * 1024;
const idleTimeoutMs = 60_000;
/** How long a schema is rejected after it has exceeded a limit, so that it cannot occupy the thread. */
const penaltyMs = 60_000;

export class DecoderThread {
  readonly #worker: BoundedWorker<SchemaWorker>;
  readonly #penalties = new Map<number, { readonly error: string; readonly until: number }>();
  #idleTimer: NodeJS.Timeout | undefined;
  /** Jobs run sequentially, so that an exceeded limit is attributed to the right schema. */
  #lastJob: Promise<unknown> = Promise.resolve();

  constructor(maxStallMs = 10_000) {
    const file = workerFile('schema-worker', import.meta.filename);
    // The user sees a failure next to the record, so it is not logged.
    this.#worker = new BoundedWorker({ name: 'schema worker', file, logger: silentLogger, maxMemoryBytes, maxStallMs });
  }

  /** Returns a result for each payload. It never rejects. */
  async decode(job: DecodeJob): Promise<readonly Decoding[]> {
    const results = await this.#enqueue(job.schema, () => this.#worker.call('decode', job));
    return 'error' in results ? job.payloads.map(() => results) : results;
  }

  /** Never rejects. */
  encode(job: EncodeJob): Promise<Encoding> {
    return this.#enqueue(job.schema, () => this.#worker.call('encode', job));
  }

  /** Never rejects. */
  example(schema: Schema): Promise<Example> {
    return this.#enqueue(schema, () => this.#worker.call('example', schema));
  }

  async close(): Promise<void> {
    clearTimeout(this.#idleTimer);
    await this.#worker.close();
  }

  #enqueue<T>(schema: Schema, call: () => Promise<T>): Promise<T | { readonly error: string }> {
    const result = this.#lastJob.then(() => this.#run(schema, call));
    this.#lastJob = result;
    return result;
  }

  async #run<T>(schema: Schema, call: () => Promise<T>): Promise<T | { readonly error: string }> {
    for (const [id, { until }] of this.#penalties) if (until < performance.now()) this.#penalties.delete(id);
    const penalty = this.#penalties.get(schema.id);
    if (penalty !== undefined) return { error: penalty.error };
    clearTimeout(this.#idleTimer);
    try {
      const results = await call();
      this.#idleTimer = setTimeout(() => void this.#worker.stop(), idleTimeoutMs).unref();
      return results;
    } catch (cause) {
      const error = `Cannot use ${schema.format} schema ${schema.id}: ${messageOf(cause)}`;
      this.#penalties.set(schema.id, { error, until: performance.now() + penaltyMs });
      return { error };
    }
  }
}
