/**
 * Deserializes records for consumers, share consumers and queue workers. A record ends in one of three ways: as a
 * message, as invalid (see serde/invalid-record.ts), or as interrupted because its reader no longer wants it. A
 * temporary failure is retried indefinitely and reported as a health problem, so no caller can mistake it for a bad
 * record.
 */
import { backoffMs, errorMessage, RateLimitedLog, sleep, type Millis } from '@tidelog/base';
import type { BatchRecord } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { KafkaError } from '../kafka-error.ts';
import { unresponsiveAfterMs } from '../problem-list.ts';
import { isInvalidRecord } from '../serde/invalid-record.ts';
import { Interrupted } from './handlers/handler-calls.ts';
import { maxReportedHandlers } from './health.ts';
import { messageOf, type Message, type RecordSource } from './message.ts';

type AnyMessage = Message<unknown, unknown>;

/** The `INVALID_RECORD` error for a record that is invalid. */
export class DeserializationError extends KafkaError {
  readonly #source: RecordSource;

  constructor(source: RecordSource, record: BatchRecord, cause: unknown) {
    super('INVALID_RECORD', describeFailure(source, record, cause), { cause });
    this.#source = source;
  }

  /** Returns false for any other error, including one that a handler has passed on from another consumer. */
  static concerns(error: unknown, source: RecordSource): error is DeserializationError {
    return error instanceof DeserializationError && error.#source === source;
  }
}

/** `Holder` is what the reader holds a record with: a lease or an acquisition lock. */
export interface RecordDecoderOptions<Holder> {
  /** Returns false once the reader has stopped or lost the record. */
  readonly isWanted: (holder: Holder) => boolean;
  /** Called before each backoff, so that the reader can restart its processing timeout. */
  readonly onRetry?: (holder: Holder) => void;
  /** Replaces the decoder's own wait before a retry. Resolves with the record, which the reader may have copied. */
  readonly backOff?: ((holder: Holder, failures: number) => Promise<BatchRecord>) | undefined;
  /** Called periodically with the records whose deserializer is slow or failing, so that the reader can keep them. */
  readonly onDelayed?: (holders: readonly Holder[]) => void;
}

/** A record whose deserializer has not finished yet, or is being retried. */
interface PendingRecord<Holder> {
  readonly source: RecordSource;
  record: BatchRecord;
  readonly holder: Holder;
  readonly startedAt: Millis;
  readonly outcome: PromiseWithResolvers<AnyMessage>;
  /** Describes the last failure. */
  failure?: string;
  backoff?: AbortController;
}

/** How often the decoder checks whether the pending records are still wanted. */
const checkIntervalMs: Millis = 100;

export class RecordDecoder<Holder> {
  readonly #cluster: Cluster;
  readonly #options: RecordDecoderOptions<Holder>;
  readonly #log: RateLimitedLog;
  readonly #pending = new Set<PendingRecord<Holder>>();
  #isCheckScheduled = false;

  constructor(cluster: Cluster, options: RecordDecoderOptions<Holder>) {
    this.#cluster = cluster;
    this.#options = options;
    this.#log = new RateLimitedLog(cluster.world, cluster.logger);
  }

  /** Describes the oldest records whose deserializer is failing or does not finish. */
  get problems(): string[] {
    const now = this.#cluster.world.clock.monotonic();
    const oldest = this.#pending.values().take(maxReportedHandlers).toArray();
    return oldest.flatMap(({ source, record, startedAt, failure }) => {
      if (failure !== undefined) return `${failure} (retrying)`;
      if (now - startedAt <= unresponsiveAfterMs) return [];
      return describeFailure(source, record, `no result for ${Math.round((now - startedAt) / 1000)} s`);
    });
  }

  /**
   * Deserializes a record. Returns a promise only if it has to wait. Throws or rejects with `DeserializationError` if
   * the record is invalid, and rejects with `Interrupted` if it is no longer wanted.
   */
  decode(source: RecordSource, record: BatchRecord, holder: Holder): AnyMessage | Promise<AnyMessage> {
    const first = attempt(source, record);
    if (!(first instanceof Promise)) return first;
    const startedAt = this.#cluster.world.clock.monotonic();
    const pending = { source, record, holder, startedAt, outcome: Promise.withResolvers<AnyMessage>() };
    this.#pending.add(pending);
    this.#scheduleCheck();
    this.#retry(pending, first).then(pending.outcome.resolve, pending.outcome.reject);
    return pending.outcome.promise;
  }

  async #retry(pending: PendingRecord<Holder>, first: Promise<AnyMessage>): Promise<AnyMessage> {
    const { source } = pending;
    let result: AnyMessage | Promise<AnyMessage> = first;
    try {
      for (let failures = 1; ; failures++) {
        try {
          const message = await result;
          if (this.#isWanted(pending)) return message;
        } catch (error) {
          if (isInvalidRecord(error, 'rejected')) throw new DeserializationError(source, pending.record, error);
          if (this.#isWanted(pending)) await this.#backOff(pending, error, failures);
        }
        if (!this.#isWanted(pending)) throw new Interrupted(pending.failure);
        result = attempt(source, pending.record);
      }
    } finally {
      this.#pending.delete(pending);
    }
  }

  async #backOff(pending: PendingRecord<Holder>, err: unknown, failures: number): Promise<void> {
    const { world, backoff } = this.#cluster;
    const { source, holder } = pending;
    pending.failure = describeFailure(source, pending.record, err);
    // A serde that marks its errors already distinguishes them from an invalid record.
    const hint =
      'retriable' in Object(err) ? '' : '. If the record is invalid, the serde must throw InvalidRecordError';
    const text = `deserialization failed; retrying${hint}`;
    this.#log.write('warn', 'retry', { partition: source.name, offset: pending.record.offset, err }, text);
    if (this.#options.backOff !== undefined) {
      pending.record = await this.#options.backOff(holder, failures);
      return;
    }
    this.#options.onRetry?.(holder);
    pending.backoff ??= new AbortController();
    const waitMs = backoffMs(failures, backoff, world.random);
    // The caller checks whether the record is still wanted, which is the only reason for an abort.
    await sleep(world, waitMs, pending.backoff.signal).catch(() => undefined);
  }

  #isWanted(pending: PendingRecord<Holder>): boolean {
    return this.#pending.has(pending) && this.#options.isWanted(pending.holder);
  }

  /** Interrupts the unwanted records, so that a deserializer that hangs cannot delay a rebalance or `close`. */
  #scheduleCheck(): void {
    if (this.#isCheckScheduled) return;
    this.#isCheckScheduled = true;
    this.#cluster.world.timers.after(checkIntervalMs, () => {
      this.#isCheckScheduled = false;
      for (const pending of this.#pending) {
        if (this.#isWanted(pending)) continue;
        this.#pending.delete(pending);
        pending.backoff?.abort();
        pending.outcome.reject(new Interrupted(pending.failure));
      }
      if (this.#pending.size === 0) return;
      this.#scheduleCheck();
      const now = this.#cluster.world.clock.monotonic();
      const delayed = [...this.#pending].filter(({ startedAt }) => now - startedAt >= checkIntervalMs);
      if (delayed.length > 0) this.#options.onDelayed?.(delayed.map(({ holder }) => holder));
    });
  }
}

/** Calls the serdes once. A temporary failure is always returned as a rejected promise. */
function attempt(source: RecordSource, record: BatchRecord): AnyMessage | Promise<AnyMessage> {
  try {
    return messageOf(source, record);
  } catch (error) {
    if (isInvalidRecord(error, 'thrown')) throw new DeserializationError(source, record, error);
    return Promise.reject(error);
  }
}

function describeFailure({ name }: RecordSource, { offset }: BatchRecord, cause: unknown): string {
  return `Cannot deserialize the record at offset ${offset} of ${name}: ${errorMessage(cause)}`;
}
