/** What a consumer can be told, in Kafka's words where it has them. */
import type { Millis } from '@tidelog/core';
import type { TypedTopic } from '../serde/topic.ts';
import type { Assignment } from './core/assignment.ts';
import type { Assignor, RawAssignor } from './core/assignors/assignor.ts';
import type { Message, InvalidMessageHandler } from './message.ts';

/**
 * Where to begin in a partition without a committed offset, or whose committed offset is gone (auto.offset.reset): at
 * the first record, behind the last one, at the first record of a time, or of so many milliseconds ago. A topic that
 * is deleted and made again under a consumer is all news: `latest` begins at its first record.
 */
export type StartPosition = 'earliest' | 'latest' | Date | { readonly lastMs: Millis };

export type TopicSelector = string | RegExp | TypedTopic<unknown, unknown>;

/** The messages of a list of topics: typed where the topics are, bytes otherwise. */
export type MessageOf<Choice> = Choice extends TypedTopic<infer Key, infer Value> ? Message<Key, Value> : Message;

export interface ConsumerOptions<Choice = TopicSelector> {
  /** Names, patterns, or topics with types. A pattern also finds topics that are made later. */
  readonly topics: readonly Choice[];
  /** Members of a group share the partitions, and the group remembers how far they are. Without one: all of them. */
  readonly group?: string | undefined;
  /** For all topics or by their names. Default `earliest`: nothing is missed. Kafka's own default is `latest`. */
  readonly from?: StartPosition | ((topic: string) => StartPosition) | undefined;
  /**
   * Only these partitions, of every topic or by its name, and of topics without a name here all. With a group they are
   * not shared out: the group only remembers how far they are read, and must have no other members.
   */
  readonly partitions?: readonly number[] | Readonly<Record<string, readonly number[]>> | undefined;
  /** Ends when everything is read that was there at the beginning; default false: more may always come. */
  readonly stopAtEnd?: boolean | undefined;
  /** Whether aborted and open transactions are hidden (isolation.level); default `read_committed`. */
  readonly isolation?: 'read_committed' | 'read_uncommitted' | undefined;
  /**
   * Whether offsets of processed messages are committed by themselves, every `commitIntervalMs` (default 5 s), before
   * partitions go to others, and at the end; or by `commit()` only.
   */
  readonly commit?: 'processed' | 'manual' | undefined;
  readonly commitIntervalMs?: Millis | undefined;
  /**
   * `consumer` is the protocol of KIP-848, `classic` the one before. Default `auto`: the newer one where the cluster
   * has it.
   */
  readonly protocol?: 'auto' | 'consumer' | 'classic' | undefined;
  /** Of the classic protocol, in the order of preference; default cooperative-sticky. */
  readonly assignors?: readonly (Assignor | RawAssignor)[] | undefined;
  /** Makes this a static member, which keeps its partitions over a restart (group.instance.id). */
  readonly instanceId?: string | undefined;
  /** Reads from replicas in the same rack where the brokers allow it (client.rack). */
  readonly rack?: string | undefined;
  /** Of the classic protocol; defaults 45 s and 3 s. */
  readonly sessionTimeoutMs?: Millis | undefined;
  readonly heartbeatIntervalMs?: Millis | undefined;
  /** How long handlers may take to finish when partitions go to others (max.poll.interval.ms); default 5 minutes. */
  readonly rebalanceTimeoutMs?: Millis | undefined;
  /**
   * A broker answers when it has so much (fetch.min.bytes), or after so long (fetch.max.wait.ms); defaults 1 byte and
   * half a second.
   */
  readonly minFetchBytes?: number | undefined;
  readonly maxFetchWaitMs?: Millis | undefined;
  /** The most of one partition in an answer (max.partition.fetch.bytes); default 1 MiB. A larger batch comes alone. */
  readonly partitionFetchBytes?: number | undefined;
  /**
   * How many bytes wait in memory for handlers; default 64 MiB. At least one batch of each partition is taken, and what
   * a handler has comes on top: up to some 1 MiB.
   */
  readonly maxBufferedBytes?: number | undefined;
  /**
   * Called for a message that its topic's serdes cannot read, with the message in bytes. When it resolves the message
   * is passed over and counts as processed. Default: whatever reads rejects with INVALID_RECORD, and it comes again.
   */
  readonly onInvalid?: InvalidMessageHandler | undefined;
  readonly onAssigned?: ((partitions: Assignment) => void | Promise<void>) | undefined;
  /** Awaited when their messages are finished with, before the last commit and before others get the partitions. */
  readonly onRevoked?: ((partitions: Assignment) => void | Promise<void>) | undefined;
  /** The partitions may be another member's already: nothing can be committed for them. */
  readonly onLost?: ((partitions: Assignment) => void) | undefined;
}
