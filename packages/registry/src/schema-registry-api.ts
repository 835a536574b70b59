import { logEvent, Scheduler, TokenBucket, type Logger } from '@tidelog/base';
import { LRUCache } from 'lru-cache';
import { ApiRequest } from './core/api-request.ts';
import { encodeBatch, type Writer } from './core/decisions.ts';
import { maxRegistryBytes, maxRequestBytes, mebibyte, recordBytes } from './core/limits.ts';
import { fail, RegistryError } from './core/registry-error.ts';
import { FairQueue, type Ticket } from './fair-queue.ts';
import type { SchemaType } from './formats/format.ts';
import { createSchemaWorker, SchemaThread, type SchemaWorker } from './formats/schema-thread.ts';
import type { RegistryRequest, RegistryResponse } from './messages.ts';
import { RegistryLog, type RegistryWorld } from './registry-log.ts';
import type { RegistryRecord, RegistryStore } from './registry-store.ts';
import { RequestSchemas } from './request-schemas.ts';
import { findRoute, type Context, type Route } from './routes.ts';

/** The write rate of a principal that lacks ALTER on the cluster. The burst is the principal's whole share. */
const writeBytesPerSecond = mebibyte / 4;
const writeBurst = { burstMs: 64_000, initialCreditMs: 64_000 };

interface SchemaRegistryApiOptions {
  readonly store: RegistryStore;
  readonly world: RegistryWorld;
  readonly logger: Logger;
  /** Runs the schema jobs. By default, it is a bounded worker thread that starts on first use. */
  readonly worker?: SchemaWorker;
}

interface RegistryStats {
  /** The number of subjects, including soft-deleted ones. */
  readonly subjects: number;
  /** The number of schema IDs of each type, excluding hard-deleted ones. */
  readonly schemas: Readonly<Record<SchemaType, number>>;
  /** The size of all records. Writes other than deletions fail when they would exceed `maxBytes`. */
  readonly bytes: number;
  readonly maxBytes: number;
}

/** Confluent's Schema Registry REST API as a function from request to response. See docs/design/schema-registry.md. */
export class SchemaRegistryApi {
  readonly #options: SchemaRegistryApiOptions;
  readonly #log: RegistryLog;
  readonly #thread: SchemaThread;
  /** A list can take 16 MiB while it is being built, so only one is built at a time. */
  readonly #lists = new FairQueue();
  readonly #writeRates = new LRUCache<string, TokenBucket>({ max: 1000 });

  /** Subscribes to the store. */
  constructor(options: SchemaRegistryApiOptions) {
    const { store, world, logger, worker = createSchemaWorker(logger) } = options;
    this.#options = options;
    this.#log = new RegistryLog(store, world, logger);
    this.#thread = new SchemaThread(worker, world.timers);
  }

  /** Never rejects. The body of an error is `{ error_code, message }`. */
  async handle(request: RegistryRequest): Promise<RegistryResponse> {
    try {
      return { status: 200, body: await this.#serve(request) };
    } catch (err) {
      const isExpected = err instanceof RegistryError;
      if (!isExpected) this.#options.logger.error({ err, url: request.url }, 'a schema registry request failed');
      const error = isExpected ? err : new RegistryError('INTERNAL', "internal error; see the broker's log");
      return { status: error.status, body: JSON.stringify({ error_code: error.code, message: error.message }) };
    }
  }

  stats(): RegistryStats {
    const { state } = this.#log;
    const counts = { subjects: state.subjects.length, schemas: { ...state.schemaCounts } };
    return { ...counts, bytes: state.bytes(), maxBytes: maxRegistryBytes };
  }

  /** Stops the worker. Requests that need the store or the worker then get status 503. The store stays open. */
  async close(): Promise<void> {
    this.#log.close();
    await this.#thread.close();
  }

  async #serve(raw: RegistryRequest): Promise<string> {
    const { method, url, principal, permissions } = raw;
    const ticket = { principal, bytes: Buffer.byteLength(raw.body) };
    if (ticket.bytes > maxRequestBytes) {
      fail('REQUEST_TOO_LARGE', `the request body has ${ticket.bytes} bytes; the limit is ${maxRequestBytes}`);
    }
    const [path = ''] = url.split('?', 1);
    const { route, parameters } = findRoute(method, path);
    const request = new ApiRequest(raw, parameters, url.slice(path.length));
    request.authorize(route.operation, request.subject);
    const { world } = this.#options;
    const shared = { request, state: this.#log.state, scheduler: Scheduler.of(world) };
    const schemas = new RequestSchemas({ ...shared, ticket, thread: this.#thread });
    const context = { ...shared, schemas, minNextId: () => this.#log.minNextId() };
    const writer = {
      principal,
      hasQuota: method !== 'GET' && !permissions.altersCluster('filter'),
      isDeleting: method === 'DELETE',
    };
    if (route.kind === 'immutable') {
      try {
        return (await route.handle(context)).body;
      } catch {
        // The state may be stale or still loading, so only the attempt after a sync may fail the request.
      }
    }
    await this.#log.sync();
    if (raw.skipsConfirmation) return await this.#execute(route, context, ticket, writer);
    if (route.kind !== 'list' && route.kind !== 'verdict') {
      try {
        return await this.#execute(route, context, ticket, writer);
      } catch (error) {
        if (!(error instanceof RegistryError && error.needsConfirmation)) throw error;
      }
    }
    await this.#log.confirm();
    return await this.#execute(route, context, ticket, writer);
  }

  /** The first run is outside the write queue, so that the worker's jobs do not delay other writes. */
  async #execute(route: Route, context: Context, ticket: Ticket, writer: Writer): Promise<string> {
    if (route.kind === 'list') return (await this.#lists.run(ticket, async () => await route.handle(context))).body;
    // Thousands of requests can resume together after a sync or a confirmation.
    if (context.scheduler.mustYield) await context.scheduler.yield();
    const first = await route.handle(context);
    if (!first.changes?.length) return first.body;
    let isCharged = !writer.hasQuota || writer.isDeleting;
    const reply = await this.#log.write(ticket, async (isOverdue) => {
      context.schemas.onWriteStarted(isOverdue);
      const result = await route.handle(context);
      if (!result.changes?.length) return { result };
      const records = await context.scheduler.run(encodeBatch(context.state, result.changes, writer));
      if (!isCharged) this.#chargeWrite(writer.principal, records);
      isCharged = true;
      return { result, records };
    });
    if (reply.changes?.length) logEvent(this.#options.logger, context.request.auditEvent(reply.body));
    // Lookups by ID do not sync, and the client expects them to show its write. The write has succeeded in any case.
    await this.#log.sync().catch(() => undefined);
    return reply.body;
  }

  #chargeWrite(principal: string, records: readonly RegistryRecord[]): void {
    const bytes = records.reduce((sum, { key, value }) => sum + recordBytes(key, value), 0);
    const now = this.#options.world.clock.monotonic();
    const bucket = this.#writeRates.get(principal) ?? new TokenBucket(writeBurst, now);
    this.#writeRates.set(principal, bucket);
    const waitMs = Math.ceil(bucket.throttleMs(now));
    if (waitMs > 0) {
      fail('TOO_MANY_REQUESTS', `${principal} exceeds ${writeBytesPerSecond} bytes per second; retry in ${waitMs} ms`);
    }
    bucket.take(bytes, writeBytesPerSecond, now);
  }
}
