/** The registry's storage on `__schema_registry`. It reads with a table, and writes with ConditionalAppend. */
import {
  Kafka,
  KafkaError,
  routeTo,
  string,
  throwIfError,
  topic,
  type KafkaOptions,
  type Table,
} from '@tidelog/client';
import {
  Chunks,
  errorMessage,
  RateLimitedLog,
  Scheduler,
  schemaRegistryTopic,
  sleep,
  type Logger,
  type Millis,
  type World,
} from '@tidelog/base';
import { buildBatch, ConditionalAppend } from '@tidelog/protocol';
import { maxRegistryBytes } from './core/limits.ts';
import type { RegistryRecord, RegistryStore } from './registry-store.ts';

export interface TopicStoreOptions extends Pick<KafkaOptions, 'brokers' | 'clientId' | 'security'> {
  readonly world: World;
  readonly logger: Logger;
  /** Returns the schema ID floor of the broker's metadata. */
  readonly idFloor: () => number;
}

const timeoutMs: Millis = 5000;
const retryDelayMs: Millis = 250;
const registryTopic = topic(schemaRegistryTopic, { key: string, value: string });
const leader = routeTo.leader(schemaRegistryTopic, 0);

export class TopicStore implements RegistryStore {
  readonly #options: TopicStoreOptions;
  readonly #kafka: Kafka;
  readonly #log: RateLimitedLog;
  readonly #closed = new AbortController();
  /** The keys that the listener has. A table that replaces a failed one must delete those that are gone. */
  readonly #keys = new Set<string>();
  #listener: (record: RegistryRecord) => void = () => undefined;
  #table: Table<string, string> | undefined;
  #isOpen = false;
  #problem =
    'it is still loading. If that persists, see docs/operate/troubleshooting-clients.md#schema-registry-unavailable';

  constructor(options: TopicStoreOptions) {
    const { idFloor: _, ...client } = options;
    this.#options = options;
    this.#kafka = new Kafka({
      ...client,
      retryBackoffMs: 10,
      retryBackoffMaxMs: retryDelayMs,
      requestTimeoutMs: 2 * timeoutMs,
    });
    this.#log = new RateLimitedLog(options.world, options.logger);
  }

  get isInSync(): boolean {
    return this.#table?.health().isHealthy === true;
  }

  subscribe(listener: (record: RegistryRecord) => void): void {
    this.#listener = listener;
  }

  /** Starts to load the topic, and creates it if necessary. It retries until the store is closed. */
  open(): void {
    // It rejects only when the store is closed.
    if (!this.#isOpen) this.#open().catch(() => undefined);
    this.#isOpen = true;
  }

  async sync(): Promise<number> {
    const deadline = this.#kafka.cluster.retryDeadline({ timeoutMs, signal: this.#closed.signal });
    this.open();
    while (this.#table === undefined) {
      if (!(await deadline.backOff())) throw new Error(`${schemaRegistryTopic} is unavailable: ${this.#problem}`);
    }
    const table = this.#table;
    try {
      await table.sync({ timeoutMs: deadline.remainingMs });
    } catch (error) {
      const hasTimedOut = error instanceof KafkaError && error.code === 'TIMED_OUT';
      // After a fatal error, such as a corrupt batch, the next request starts a new table.
      if (table.position(0) === undefined && !hasTimedOut && this.#table === table) {
        this.#table = undefined;
        this.#isOpen = false;
        await table.close();
      }
      throw error;
    }
    const position = table.position(0);
    if (position === undefined) throw new Error(`${schemaRegistryTopic} is reloading`);
    return position.offset;
  }

  /** The caller's state must be that of the moment of this call, because the condition is read from the table now. */
  async append(records: readonly RegistryRecord[], expectedOffset: number): Promise<boolean> {
    const { world, idFloor } = this.#options;
    const { cluster } = this.#kafka;
    const position = this.#table?.position(0);
    if (position?.offset !== expectedOffset) return false;
    const timestamp = world.clock.wall();
    const condition = {
      topicId: position.topicId,
      expectedOffset,
      lastEpoch: expectedOffset === 0 ? -1 : position.leaderEpoch,
      schemaIdFloor: idFloor(),
    };
    const scheduler = Scheduler.of(world);
    const encoded = [];
    for (const { key, value } of records) {
      encoded.push({ key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp });
      if (scheduler.mustYield) await scheduler.yield();
    }
    const request = { ...condition, timeoutMs, records: Chunks.of(buildBatch({ records: encoded })) };
    try {
      // A retry would conflict with its own first attempt, and so report a committed write as rejected.
      const response = await cluster.requestOnce(leader, ConditionalAppend, request);
      throwIfError(`Appending to ${schemaRegistryTopic}`, response.errorCode, response.errorMessage);
      return !response.isConflict;
    } catch (error) {
      cluster.invalidate(leader);
      throw error;
    }
  }

  minNextId(): number {
    return this.#options.idFloor() + 1;
  }

  async close(): Promise<void> {
    this.#closed.abort(new Error('the broker is shutting down'));
    const closing = this.#kafka.close();
    this.#kafka.cluster.close();
    await closing;
  }

  async #open(): Promise<void> {
    const { signal } = this.#closed;
    const scheduler = Scheduler.of(this.#options.world);
    const onChange = ({ key, value }: { key: string; value: string | undefined }): void =>
      this.#emit(key, value ?? null);
    const onInvalid = (err: unknown): void =>
      this.#log.write('error', 'invalid', { err }, 'skipped a record of the schema registry');
    for (;;) {
      try {
        // The broker creates the topic with its internal settings.
        await this.#kafka.cluster.topicMetadata(schemaRegistryTopic, { create: true, timeoutMs, signal });
        const table = await this.#kafka.table(registryTopic, {
          onChange,
          onInvalid,
          // The entries always fit. The limit bounds the tombstones that the table remembers while it loads.
          maxBytes: 2 * maxRegistryBytes,
          timeoutMs: Infinity,
          signal,
        });
        for (const key of this.#keys) {
          if (!table.has(key)) this.#emit(key, null);
          if (scheduler.mustYield) await scheduler.yield();
        }
        this.#table = table;
        return;
      } catch (error) {
        signal.throwIfAborted();
        this.#problem = errorMessage(error);
        this.#log.write('warn', 'open', { reason: this.#problem }, 'cannot load the schema registry; retrying');
        await sleep(this.#options.world, retryDelayMs, signal);
      }
    }
  }

  #emit(key: string, value: string | null): void {
    if (value === null) this.#keys.delete(key);
    else this.#keys.add(key);
    this.#listener({ key, value });
  }
}
