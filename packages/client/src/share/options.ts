/** Share consumer options. Each comment names the equivalent Kafka setting where one exists. */
import type { Millis } from '@tidelog/base';
import { checkAtLeast, checkChoice, checkInteger, checkOptions, type OptionNames } from '../check-options.ts';
import type { Assignment } from '../consumer/core/assignment.ts';
import type { PlainName } from '../consumer/options.ts';
import { KafkaError } from '../kafka-error.ts';
import type { TypedTopic } from '../serde/topic.ts';
import type { ShareMessage } from './share-message.ts';

/** A topic name, or a typed topic created with `topic()`. Share groups do not support patterns. */
export type ShareTopic = string | TypedTopic<unknown, unknown>;

/** The message type for a topic: typed for a typed topic, bytes otherwise. */
export type ShareMessageOf<Choice, All = Choice> =
  Choice extends TypedTopic<infer Key, infer Value, unknown, unknown, infer Name>
    ? ShareMessage<Key, Value, Name>
    : ShareMessage<Buffer | null, Buffer | null, PlainName<Choice, All>>;

/**
 * Options for `kafka.shareConsumer()`. The starting position, isolation level, lock duration and delivery limit are
 * configuration of the group, such as share.auto.offset.reset. Set them with `admin.alterConfig({ group }, ...)`.
 */
export interface ShareConsumerOptions<Choice = ShareTopic> {
  /** The share group (group.id). It must not be the ID of a consumer group. */
  readonly group: string;
  /** The topics to consume. The consumer waits for a topic that does not exist yet. */
  readonly topics: readonly Choice[];
  /**
   * With `'implicit'`, the consumer accepts a message when its handler or loop body completes, and releases it after
   * an exception or `break`, unless the application has acknowledged it. With `'explicit'`, the application
   * acknowledges every message, and may do so later. Only a handler's exception still releases its message
   * (share.acknowledgement.mode).
   * @defaultValue `'implicit'`
   */
  readonly acknowledgement?: 'implicit' | 'explicit' | undefined;
  /**
   * How many unacknowledged records a `for await` loop may hold (max.poll.records). Other members cannot receive them,
   * so use a low value if processing is slow. `run` uses its `concurrency` instead.
   * @defaultValue 100
   */
  readonly maxMessages?: number | undefined;
  /**
   * Renews the lock of every unacknowledged record after a third of share.record.lock.duration.ms. If it is false,
   * the consumer still renews the locks of records that wait for a deserializer.
   * @defaultValue true, unlike the Java client, which renews only on request.
   */
  readonly autoRenew?: boolean | undefined;
  /**
   * How long a leader waits for records, in milliseconds (fetch.max.wait.ms).
   * @defaultValue 500
   */
  readonly maxFetchWaitMs?: Millis | undefined;
  /**
   * How long `close` waits for running handlers, in milliseconds. After that, their signals abort and their records are
   * released. On Tidelog, that uses up a delivery only if this option is set. `Infinity` waits without a limit.
   * @defaultValue 20000
   */
  readonly closeTimeoutMs?: Millis | undefined;
  /** The consumer's rack (client.rack). */
  readonly rack?: string | undefined;
  /**
   * Called for an invalid message, with its original bytes. If the callback succeeds without acknowledging the message,
   * the consumer rejects it. Without the callback, the consumer releases the message and stops with `INVALID_RECORD`.
   * After a temporary failure of a deserializer, the consumer instead keeps the lock and retries; see
   * `Serde.deserialize`.
   */
  readonly onInvalid?: ((error: unknown, message: ShareMessage) => void | Promise<void>) | undefined;
  /** Called with newly assigned partitions. Other members may have the same partitions. */
  readonly onAssigned?: ((partitions: Assignment) => void) | undefined;
  /** Called with partitions that are no longer assigned. Their locked records can still be acknowledged. */
  readonly onRevoked?: ((partitions: Assignment) => void) | undefined;
  /**
   * Called when acknowledgements or renewals fail, including implicit ones. Their records may be delivered again.
   * @defaultValue Logs a warning.
   */
  readonly onAcknowledgeFailed?: ((error: KafkaError) => void) | undefined;
}

/** Options for `ShareConsumer.run`. */
export interface ShareRunOptions {
  /**
   * How many handlers run at the same time. The consumer acquires records only for free handlers.
   * @defaultValue 1
   */
  readonly concurrency?: number | undefined;
}

const optionNames: OptionNames<ShareConsumerOptions> = {
  group: true,
  topics: true,
  acknowledgement: true,
  maxMessages: true,
  autoRenew: true,
  maxFetchWaitMs: true,
  closeTimeoutMs: true,
  rack: true,
  onInvalid: true,
  onAssigned: true,
  onRevoked: true,
  onAcknowledgeFailed: true,
};

/** Throws INVALID_ARGUMENT for an unknown option or an invalid value. */
export function checkShareConsumerOptions(options: ShareConsumerOptions): void {
  checkOptions('share consumer', options, optionNames);
  const { group, topics }: { group: unknown; topics: unknown } = options;
  const hasTopics = Array.isArray(topics) && topics.length > 0 && !topics.some((one) => one instanceof RegExp);
  if (typeof group !== 'string' || group.trim() === '' || !hasTopics) {
    const example = "shareConsumer({ group: 'mailer', topics: ['emails'] })";
    const text = `A share consumer needs a group and a non-empty array of topics without patterns, as in ${example}`;
    throw new KafkaError('INVALID_ARGUMENT', text);
  }
  checkChoice('acknowledgement', options.acknowledgement, ['implicit', 'explicit']);
  checkInteger('maxMessages', options.maxMessages, 1);
  checkInteger('maxFetchWaitMs', options.maxFetchWaitMs, 1);
  checkAtLeast('closeTimeoutMs', options.closeTimeoutMs, 0);
}
