/** What a producer can be told, in Kafka's words where it has them. */
import type { Millis } from '@tidelog/core';
import type { Codec } from '@tidelog/protocol';
import type { HeadersInput } from './record.ts';

export interface ProducerOptions {
  /**
   * When a record counts as delivered: when all in-sync replicas have it, when the leader has it (1), or when it was
   * sent (0). Default `all`. With 1 and with 0, records that are under way when a connection breaks are sent again,
   * and may be written twice: 0 does not mean at most once.
   */
  readonly acks?: 'all' | 1 | 0 | undefined;
  /**
   * Nothing is written twice or out of order, whatever is tried again (enable.idempotence). Default true with acks all.
   */
  readonly idempotent?: boolean | undefined;
  /**
   * Lets the producer write in transactions, and only so: everything of one is seen or nothing (transactional.id). One
   * producer at a time has the id, and whoever takes it fences the one before; so it is the same after a restart, and
   * another one in each process that runs at the same time.
   */
  readonly transactionalId?: string | undefined;
  /** A transaction that takes longer is aborted by the cluster (transaction.timeout.ms); default 1 minute. */
  readonly transactionTimeoutMs?: Millis | undefined;
  /** compression.type; default `none`. */
  readonly compression?: Codec | undefined;
  /**
   * How long a batch waits for more records (linger.ms). Default 0: what is sent in a turn of the loop goes together.
   */
  readonly lingerMs?: Millis | undefined;
  /** The most that a batch grows to (batch.size); default 64 KiB. */
  readonly batchBytes?: number | undefined;
  /** The most in one request, and the largest record (max.request.size); default 1 MiB. */
  readonly maxRequestBytes?: number | undefined;
  /** Requests to a broker at a time (max.in.flight.requests.per.connection); default 5, which is the most. */
  readonly maxInFlight?: number | undefined;
  /** How much waits in memory before `send` waits and `enqueue` rejects (buffer.memory); default 32 MiB. */
  readonly maxBufferedBytes?: number | undefined;
  /**
   * So long after its batch was begun a record is given up, all attempts included (delivery.timeout.ms); a request that
   * is under way then is waited for. Default 2 minutes. Before it is in a batch a record may wait for its topic, up to
   * the client's `timeoutMs`, and for memory, until this time has passed since `send`: Java has max.block.ms for both.
   */
  readonly deliveryTimeoutMs?: Millis | undefined;
  /**
   * Where records go that name no partition. Default: by Java's hash of the key; without a key to one after the other.
   */
  readonly partitioner?: Partitioner | undefined;
  /** Headers that a record gets before its own, asked for when it is sent: the trace it belongs to, for example. */
  readonly headers?: (() => HeadersInput) | undefined;
}

/** Returns a partition from 0 to `partitionCount - 1`. */
export type Partitioner = (record: PartitionerInput) => number;

export interface PartitionerInput {
  readonly topic: string;
  readonly partitionCount: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}
