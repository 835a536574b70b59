/** A record that a share consumer has acquired. */
import type { BatchRecord } from '@tidelog/protocol';
import { bindCallbacks } from '../async-context.ts';
import type { Message } from '../consumer/message.ts';
import { KafkaError } from '../kafka-error.ts';
import type { MessageHeaders } from '../message-headers.ts';
import { sourcePartition } from '../producer/record.ts';
import type { RecordLock } from './core/partition-locks.ts';
import type { ShareChannel } from './share-channel.ts';

/**
 * A message that is locked for this consumer until it is acknowledged or its lock is lost.
 *
 * Each method resolves when the leader has confirmed the acknowledgement. Awaiting it is optional. It rejects with a
 * `KafkaError`: `INVALID_RECORD_STATE` if the lock has expired, `NOT_LEADER_OR_FOLLOWER` after a leader change,
 * `NETWORK_EXCEPTION` or `REQUEST_TIMED_OUT` if the outcome is unknown, `UNKNOWN_TOPIC_ID` if the topic was deleted,
 * `CLOSED`, or `INVALID_ARGUMENT` if the message is already acknowledged. After a failure, expect a redelivery.
 */
export interface ShareMessage<Key = Buffer | null, Value = Buffer | null, Name extends string = string> extends Message<
  Key,
  Value,
  Name
> {
  /** How many times the group has delivered this record, including this delivery. */
  readonly deliveryCount: number;
  /** Aborts when the lock is lost, so that another member may receive the record. The reason is a `KafkaError`. */
  readonly signal: AbortSignal;
  /** Marks the record as processed. Once that is confirmed, the group never delivers it again. */
  readonly accept: () => Promise<void>;
  /** Makes the record available for another delivery, unless the group has a delivery limit that it has reached. */
  readonly release: () => Promise<void>;
  /** Marks the record as unprocessable. It goes to the group's dead-letter topic, if the group has one. */
  readonly reject: () => Promise<void>;
  /** Restarts the lock's duration (KIP-1222). Needed only with `autoRenew: false`. */
  readonly renew: () => Promise<void>;
}

/** An acquired record, and the channel through which it is acknowledged. */
export interface Delivery {
  readonly lock: RecordLock;
  readonly channel: ShareChannel;
}

/** The acknowledgement methods are getters, so that they can be destructured without costing a closure per message. */
export class AcquiredMessage<Key = Buffer | null, Value = Buffer | null> implements ShareMessage<Key, Value> {
  readonly #lock: RecordLock;
  readonly #channel: ShareChannel;
  #controller: AbortController | undefined;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Key;
  readonly value: Value;
  readonly headers: MessageHeaders;
  readonly deliveryCount: number;
  readonly [sourcePartition]: number;

  constructor(message: Message<Key, Value>, { lock, channel }: Delivery) {
    this.#lock = lock;
    this.#channel = channel;
    this.topic = message.topic;
    this.partition = message.partition;
    this.offset = message.offset;
    this.timestamp = message.timestamp;
    this.key = message.key;
    this.value = message.value;
    this.headers = message.headers;
    this.deliveryCount = lock.deliveryCount;
    this[sourcePartition] = message.partition;
  }

  /** The signal is created on first use, because an AbortController costs more than delivering a message. */
  get signal(): AbortSignal {
    return this.#abortController().signal;
  }

  get record(): BatchRecord {
    return this.#lock.record;
  }

  /** True until the message is acknowledged or its lock is lost. */
  get isHeld(): boolean {
    return this.#channel.holds(this.#lock);
  }

  get accept(): () => Promise<void> {
    return () => this.#channel.acknowledge(this.#lock, 'accept');
  }

  get release(): () => Promise<void> {
    return () => this.#channel.acknowledge(this.#lock, 'release');
  }

  get reject(): () => Promise<void> {
    return () => this.#channel.acknowledge(this.#lock, 'reject');
  }

  get renew(): () => Promise<void> {
    return () => this.#channel.acknowledge(this.#lock, 'renew');
  }

  /** Aborts the signal and keeps the lock. */
  abort(reason: KafkaError): void {
    this.#abortController().abort(reason);
  }

  #abortController(): AbortController {
    if (this.#controller !== undefined) return this.#controller;
    const controller = (this.#controller = bindCallbacks(new AbortController()));
    const { state } = this.#lock;
    if (state instanceof KafkaError) controller.abort(state);
    else this.#lock.onLost = (error) => controller.abort(error);
    return controller;
  }
}
