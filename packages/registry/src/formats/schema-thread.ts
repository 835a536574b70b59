import { errorMessage, type Logger, type Millis, type Timer, type Timers } from '@tidelog/base';
import { BoundedWorker, WorkerError, workerFile } from '@tidelog/base/worker';
import { mebibyte } from '../core/limits.ts';
import { fail } from '../core/registry-error.ts';
import { FairQueue, type Ticket } from '../fair-queue.ts';
import type { SchemaType } from './format.ts';
import type { JobResult, SchemaJobs } from './schema-jobs.ts';

export type SchemaWorker = Pick<BoundedWorker<SchemaJobs>, 'call' | 'stop' | 'close'>;

const idleTimeoutMs: Millis = 60_000;

export function createSchemaWorker(logger: Logger): SchemaWorker {
  const file = workerFile('registry-worker', import.meta.filename);
  const limits = { maxMemoryBytes: 256 * mebibyte, maxStallMs: 10_000 };
  return new BoundedWorker<SchemaJobs>({ name: 'schema registry worker', file, logger, ...limits });
}

/** Runs one job at a time, so that an exceeded limit fails only the responsible request. Stops the worker when idle. */
export class SchemaThread {
  readonly #worker: SchemaWorker;
  readonly #timers: Timers;
  readonly #queue = new FairQueue();
  #idleTimer: Timer | undefined;
  #isClosed = false;

  constructor(worker: SchemaWorker, timers: Timers) {
    this.#worker = worker;
    this.#timers = timers;
  }

  run<Value>(
    ticket: Ticket,
    type: SchemaType,
    job: (worker: SchemaWorker) => Promise<JobResult<Value>>,
  ): Promise<Value> {
    return this.#queue.run(ticket, async () => {
      this.#idleTimer?.cancel();
      let isLoaded = false;
      try {
        await this.#worker.call('load', type);
        isLoaded = true;
        const result = await job(this.#worker);
        return 'value' in result ? result.value : fail('INVALID_SCHEMA', `invalid ${type} schema: ${result.problem}`);
      } catch (error) {
        if (!isLoaded || this.#isClosed) fail('UNAVAILABLE', `cannot check schemas: ${errorMessage(error)}`);
        if (error instanceof WorkerError) fail('INVALID_SCHEMA', `the schema is too complex: ${error.message}`);
        throw error;
      } finally {
        if (!this.#isClosed) this.#idleTimer = this.#timers.after(idleTimeoutMs, () => void this.#worker.stop());
      }
    });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#idleTimer?.cancel();
    return this.#worker.close();
  }
}
