/**
 * One share-partition for the duration of a leader epoch. It connects SharePartitionCore to the log, the share
 * coordinator, the dead-letter topic and the clock. Every change calls `onStateChanged`, which starts the work that the
 * new state requires, so no other code has to wake parked fetches.
 */
import type { SharePartitionKey } from '@tidelog/coordinator';
import { logEvent, type Deadline, type Millis } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { skippedEvent } from '../lag/skipped-records.ts';
import type { Replica } from '../replication/replica.ts';
import type { Acknowledgement } from './core/acknowledgements.ts';
import type { SharePartitionConfig } from './core/delivery-policy.ts';
import type { SharePartitionCore } from './core/share-partition-core.ts';
import type { DeadLetterWriter } from './dead-letter-writer.ts';
import { fieldsOf, nowOf, type ShareDeps } from './share-deps.ts';
import type { SharePartitionStats } from './share-metrics.ts';
import { SharePartitionReader } from './share-partition-reader.ts';
import { ShareStateSync } from './share-state-sync.ts';

export interface SharePartitionOptions {
  readonly key: SharePartitionKey;
  readonly replica: Replica;
  readonly config: SharePartitionConfig;
  readonly deadLetters: DeadLetterWriter;
  readonly onClosed: () => void;
}

export interface ParkedFetch {
  wake(): void;
}

export interface AcknowledgeOutcome {
  readonly error: ErrorCode;
  readonly detail?: string;
}

export const notAcquired: AcknowledgeOutcome = {
  error: ErrorCode.INVALID_RECORD_STATE,
  detail: 'the member holds no records of this partition on its current leader',
};

/** The wall clock can jump, so the leader checks it at least this often while records are waiting. */
const wallClockCheckMs: Millis = 1000;
const warningIntervalMs: Millis = 600_000;

const locksExpired =
  'record locks expired before the member acknowledged them. If it needs more time, renew the locks or raise ' +
  'share.record.lock.duration.ms';
const readAheadStopped =
  'a share group gets no later records of this partition, because too many are backing off or waiting for ' +
  'the dead-letter topic. Fix its consumers, or run "tidelog doctor" to see how to skip the failing records';

export class SharePartition {
  readonly #deps: ShareDeps;
  readonly #options: SharePartitionOptions;
  readonly #sync: ShareStateSync;
  /** The parked fetches in arrival order, which is also the order in which they get records. */
  readonly #parked = new Set<ParkedFetch>();
  #config: SharePartitionConfig;
  #error: ErrorCode = ErrorCode.NONE;
  #timer: Deadline | undefined;
  #isUpdateScheduled = false;
  #isArchiving = false;
  #lastUsedAt: Millis;
  #lockTimeouts = 0;
  #nextWarningAt: Millis = -Infinity;
  #deadLetterError: string | undefined;
  readonly key: SharePartitionKey;
  readonly replica: Replica;
  readonly leaderEpoch: number;
  readonly reader: SharePartitionReader;

  constructor(deps: ShareDeps, options: SharePartitionOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#config = options.config;
    this.#lastUsedAt = deps.world.clock.monotonic();
    this.key = options.key;
    this.replica = options.replica;
    this.leaderEpoch = options.replica.leaderEpoch;
    this.#sync = new ShareStateSync(deps, this);
    this.reader = new SharePartitionReader(deps, this);
  }

  get config(): SharePartitionConfig {
    return this.#config;
  }

  /** Undefined until the state is loaded, and after the share-partition is closed. */
  get core(): SharePartitionCore | undefined {
    return this.#sync.core;
  }

  get verifiedCore(): SharePartitionCore | undefined {
    return this.#sync.isVerified ? this.#sync.core : undefined;
  }

  /** NONE while the share-partition is usable, and otherwise the error for clients. */
  get error(): ErrorCode {
    if (this.#error !== ErrorCode.NONE) return this.#error;
    const { isClosed, role, leaderEpoch } = this.replica;
    const isLeader = !isClosed && role === 'leader' && leaderEpoch === this.leaderEpoch;
    return isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  configure(config: SharePartitionConfig): void {
    this.#config = config;
    this.core?.configure(config);
    this.onStateChanged();
  }

  /** Loads the state, or checks that the group's offsets have not been altered or deleted since it was loaded. */
  verify(): void {
    this.#sync.verify();
  }

  /** Wakes the fetch whenever it might acquire records or the share-partition fails, until `unpark` is called. */
  park(fetch: ParkedFetch): void {
    this.#parked.add(fetch);
    this.reader.allowRetry();
    this.onTime();
  }

  unpark(fetch: ParkedFetch): void {
    this.#parked.delete(fetch);
    this.#lastUsedAt = this.#deps.world.clock.monotonic();
  }

  /** Resolves when the acknowledgements are persisted or have been rolled back. */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
  ): AcknowledgeOutcome | Promise<AcknowledgeOutcome> {
    this.onTime();
    const now = nowOf(this.#deps);
    this.#lastUsedAt = now.monotonic;
    const result = this.core?.acknowledge(memberId, acknowledgements, now);
    if (result === undefined) return notAcquired;
    if (result.kind === 'rejected') return { error: ErrorCode.INVALID_RECORD_STATE, detail: result.detail };
    const finish = (error: ErrorCode): AcknowledgeOutcome => {
      if (error === ErrorCode.NONE) this.#deps.metrics.onAcknowledged(acknowledgements);
      return { error };
    };
    this.onStateChanged();
    return result.kind === 'applied' ? finish(ErrorCode.NONE) : this.#sync.nextWrite().then(finish);
  }

  releaseMember(memberId: string): void {
    this.core?.releaseMember(memberId);
    this.onStateChanged();
  }

  /** Expires locks and makes due records available. */
  onTime(): void {
    const { core } = this;
    if (core === undefined) return;
    const available = core.ranges.available.count;
    const expired = core.onTime(nowOf(this.#deps));
    this.#lockTimeouts += expired;
    if (expired > 0)
      logEvent(this.#deps.logger, { event: 'locks-expired', message: locksExpired, ...fieldsOf(this), expired });
    if (expired > 0 || core.ranges.available.count !== available) this.onStateChanged();
  }

  /** Schedules the work that the new state requires. It runs once, at the end of this event loop iteration. */
  onStateChanged(): void {
    this.#sync.flush();
    if (this.#isUpdateScheduled) return;
    this.#isUpdateScheduled = true;
    this.#deps.world.timers.endOfTurn(() => {
      this.#isUpdateScheduled = false;
      this.#update();
    });
  }

  /** Closes the share-partition if it has been unused since the given monotonic time and has no work in progress. */
  evictIfIdle(since: Millis): void {
    if (this.#parked.size > 0 || this.#lastUsedAt > since || (this.core?.lockedCount ?? 0) > 0) return;
    // Keep a share-partition that has unwritten dead letters, but check that its group still exists. Otherwise the
    // leader would retry the dead letters of a deleted group indefinitely.
    if (this.#isArchiving) this.verify();
    else this.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Returns undefined until the state is loaded. */
  stats(): SharePartitionStats | undefined {
    const { core, key, replica } = this;
    if (core === undefined) return undefined;
    return {
      groupId: key.groupId,
      topic: replica.topic,
      partition: key.partition,
      startOffset: core.ranges.nextOffset(),
      acquired: core.lockedCount,
      waiting: core.ranges.waitingCount,
      archiving: core.ranges.archiving.count,
      isReadAheadStopped: core.scan.isReadAheadStopped,
      lockTimeouts: this.#lockTimeouts,
      deadLetterError: this.#deadLetterError,
    };
  }

  /** Discards the state. Parked fetches and pending acknowledgements get the error. */
  close(error: ErrorCode): void {
    if (this.#error !== ErrorCode.NONE) return;
    this.#error = error;
    this.#sync.close(error);
    this.reader.close();
    this.#deps.waitingLimit.report(this, 0);
    this.#deps.replicas.deadlines.cancel(this.#timer);
    this.#options.onClosed();
    for (const fetch of this.#parked) fetch.wake();
  }

  #update(): void {
    const { core, error } = this;
    if (error !== ErrorCode.NONE) return this.close(error);
    this.#deps.waitingLimit.report(
      this,
      core === undefined ? 0 : core.ranges.waitingCount + core.ranges.archiving.count,
    );
    if (core === undefined) return;
    if (this.replica.logStartOffset > core.logStartOffset) {
      core.onLogStart(this.replica.logStartOffset);
      this.#sync.flush();
    }
    const { deleted, exhausted } = core.takeDropped();
    if (deleted > 0) logEvent(this.#deps.logger, skippedEvent(this.key.groupId, this.replica, deleted));
    if (exhausted > 0) {
      const message = `records of share group ${this.key.groupId} reached share.delivery.count.limit`;
      logEvent(this.#deps.logger, { event: 'delivery-limit-reached', message, ...fieldsOf(this), records: exhausted });
    }
    for (const fetch of this.#parked) {
      if (this.reader.nextOffset(0) === undefined) break;
      fetch.wake();
    }
    if (core.scan.isReadAheadStopped && this.#deps.world.clock.monotonic() >= this.#nextWarningAt) {
      this.#nextWarningAt = this.#deps.world.clock.monotonic() + warningIntervalMs;
      this.#deps.log.write('warn', 'share-read-ahead', fieldsOf(this), readAheadStopped);
    }
    this.#armTimer(core);
    if (core.ranges.archiving.count > 0 && !this.#isArchiving) void this.#archive();
  }

  #armTimer(core: SharePartitionCore): void {
    const { deadlines } = this.#deps.replicas;
    const now = nowOf(this.#deps);
    const maxDelayMs = core.ranges.waitingCount > 0 ? wallClockCheckMs : Infinity;
    const delayMs = Math.max(1, Math.min(core.timeUntilDeadline(now), maxDelayMs));
    if (now.monotonic + delayMs >= (this.#timer?.deadline ?? Infinity)) return;
    deadlines.cancel(this.#timer);
    this.#timer = deadlines.after(delayMs, () => {
      this.#timer = undefined;
      this.onTime();
      this.onStateChanged();
    });
  }

  async #archive(): Promise<void> {
    this.#isArchiving = true;
    await this.#options.deadLetters.drain(this, (problem) => (this.#deadLetterError = problem));
    this.#deadLetterError = undefined;
    this.#isArchiving = false;
    this.onStateChanged();
  }
}
