/**
 * The acquisition locks that a member holds in one partition, and its unsent acknowledgements.
 *
 *   held ─(accept, release, reject)─▶ acknowledged
 *     └──(expiry, failed renewal, leader change, end of the session)─▶ lost
 *
 * The leader rejects all of a partition's acknowledgements if one of them names a record that the member does not
 * hold. The member therefore tracks expiry itself and never acknowledges a lost record.
 */
import type { Millis, TopicPartition, Uuid } from '@tidelog/base';
import { ErrorCode, type BatchRecord } from '@tidelog/protocol';
import { brokerError, KafkaError } from '../../kafka-error.ts';
import { Acknowledgements, type AcknowledgeType } from './acknowledgements.ts';
import type { AcquiredRecords } from './acquired-records.ts';

export interface TopicIdPartition extends TopicPartition {
  readonly topicId: Uuid;
}

export type LockEffect =
  /** Hands newly acquired records to the application. */
  | { readonly kind: 'deliver'; readonly locks: readonly RecordLock[] }
  /** Notifies the application that it no longer holds these records. */
  | { readonly kind: 'lose'; readonly locks: readonly RecordLock[] }
  /** Reports the outcome of acknowledgements. `error` is undefined if the leader confirmed them. */
  | { readonly kind: 'settle'; readonly acknowledgements: Acknowledgements; readonly error: KafkaError | undefined };

interface Out {
  readonly push: (effect: LockEffect) => unknown;
}

/** One delivery of a record. Only its `PartitionLocks` changes the state and the times. */
export interface RecordLock {
  readonly partition: PartitionLocks;
  readonly record: BatchRecord;
  readonly deliveryCount: number;
  state: 'held' | 'acknowledged' | KafkaError;
  /** Counted from the arrival of the response, so the lock has certainly expired on the leader by this time. */
  expiresAt: Millis;
  renewAt: Millis;
  /** Set by the consumer to be notified of the `lose` effect. */
  onLost: ((error: KafkaError) => void) | undefined;
}

/** The times of the locks that one response grants or renews. */
export type LockTimes = Pick<RecordLock, 'expiresAt' | 'renewAt'>;

/** Locks that are due for renewal within this time are renewed early, so that they share a request. */
const renewalWindowMs: Millis = 100;
/** A timer that is later than this indicates a blocked event loop. */
const minStallMs: Millis = 100;

export class PartitionLocks {
  readonly id: TopicIdPartition;
  readonly name: string;
  readonly #held = new Map<number, RecordLock>();
  #unsent: Acknowledgements | undefined;

  constructor(id: TopicIdPartition) {
    this.id = id;
    this.name = `${id.topic}-${id.partition}`;
  }

  get heldCount(): number {
    return this.#held.size;
  }

  get unsent(): Acknowledgements | undefined {
    return this.#unsent;
  }

  takeUnsent(): Acknowledgements | undefined {
    const unsent = this.#unsent;
    this.#unsent = undefined;
    return unsent;
  }

  onAcquired({ records, gaps, unreadable }: AcquiredRecords, times: LockTimes, out: Out): void {
    for (const offset of gaps) this.#add(offset, 'gap');
    for (const offset of unreadable) this.#add(offset, 'release');
    const { expiresAt, renewAt } = times;
    const locks = records.map(({ record, deliveryCount }): RecordLock => {
      const earlier = this.#held.get(record.offset);
      if (earlier !== undefined) this.#lose([earlier], this.#expired(0), out);
      const lock: RecordLock = {
        partition: this,
        record,
        deliveryCount,
        state: 'held',
        expiresAt,
        renewAt,
        onLost: undefined,
      };
      this.#held.set(record.offset, lock);
      return lock;
    });
    if (locks.length > 0) out.push({ kind: 'deliver', locks });
  }

  /** Queues the acknowledgement of a held record. Returns the set of acknowledgements that it will be sent with. */
  acknowledge(lock: RecordLock, type: AcknowledgeType): Acknowledgements {
    if (type === 'renew') lock.renewAt = Infinity;
    else {
      lock.state = 'acknowledged';
      this.#held.delete(lock.record.offset);
    }
    return this.#add(lock.record.offset, type);
  }

  onConfirmed(acknowledgements: Acknowledgements, times: LockTimes, out: Out): void {
    for (const lock of this.#heldAmong(acknowledgements)) {
      if (acknowledgements.types.get(lock.record.offset) === 'renew') Object.assign(lock, times);
      // The member acquired the record again while its earlier acknowledgement was pending. That acknowledgement has
      // now ended the new lock.
      else this.#lose([lock], this.#expired(0), out);
    }
    out.push({ kind: 'settle', acknowledgements, error: undefined });
  }

  /** A failed acknowledgement is not retried. Its records are delivered again when their locks expire. */
  onRejected(acknowledgements: Acknowledgements, error: KafkaError, out: Out): void {
    this.#lose(this.#heldAmong(acknowledgements), error, out);
    out.push({ kind: 'settle', acknowledgements, error });
  }

  /**
   * Drops expired locks and renews those that are due. `stallMs` is how long after its scheduled time this check runs,
   * for example because the event loop was blocked. Returns the time of the next check.
   */
  check(now: Millis, stallMs: Millis, out: Out): Millis {
    const expired = [...this.#held.values()].filter(({ expiresAt }) => expiresAt <= now);
    if (expired.length > 0) this.#lose(expired, this.#expired(stallMs), out);
    let next = Infinity;
    for (const lock of this.#held.values()) {
      if (lock.renewAt <= now + renewalWindowMs) this.acknowledge(lock, 'renew');
      next = Math.min(next, lock.renewAt, lock.expiresAt);
    }
    return next;
  }

  loseAll(error: KafkaError, out: Out): void {
    this.#lose([...this.#held.values()], error, out);
  }

  /**
   * Marks all locks as lost and fails the unsent acknowledgements, because the broker no longer has the member's locks.
   */
  abandon(error: KafkaError, out: Out): void {
    this.loseAll(error, out);
    const acknowledgements = this.takeUnsent();
    if (acknowledgements !== undefined) out.push({ kind: 'settle', acknowledgements, error });
  }

  errorOf(action: string, errorCode: number, message: string | null): KafkaError | undefined {
    return errorCode === ErrorCode.NONE ? undefined : brokerError(`${action} ${this.name}`, errorCode, message);
  }

  #add(offset: number, type: AcknowledgeType): Acknowledgements {
    this.#unsent ??= new Acknowledgements();
    this.#unsent.add(offset, type);
    return this.#unsent;
  }

  #heldAmong({ types }: Acknowledgements): RecordLock[] {
    const locks: RecordLock[] = [];
    if (this.#held.size === 0) return locks;
    for (const offset of types.keys()) {
      const lock = this.#held.get(offset);
      if (lock !== undefined) locks.push(lock);
    }
    return locks;
  }

  #lose(locks: readonly RecordLock[], error: KafkaError, out: Out): void {
    for (const lock of locks) {
      lock.state = error;
      this.#held.delete(lock.record.offset);
    }
    if (locks.length > 0) out.push({ kind: 'lose', locks });
  }

  #expired(stallMs: Millis): KafkaError {
    const text = `The acquisition lock on a record of ${this.name} expired, so the record will be delivered again`;
    const stall = `The event loop was blocked for at least ${Math.round(stallMs)} ms: move CPU-bound work to a thread`;
    const advice = stallMs < minStallMs ? 'Renew the lock sooner' : stall;
    return new KafkaError('INVALID_RECORD_STATE', `${text}. ${advice}, or raise share.record.lock.duration.ms`);
  }
}
