/**
 * Loads the state of a share-partition from the share coordinator and writes its changes back. One request is in flight
 * at a time, so all changes that happen during a write are combined into the next one.
 */
import { parseOffsetReset } from '@tidelog/config';
import type { SharePartitionKey, ShareState } from '@tidelog/coordinator';
import { DiskError, must, shareStateTopic, type Millis } from '@tidelog/base';
import { ErrorCode, errorName, ProtocolError } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import { isReadCommitted, type SharePartitionConfig } from './core/delivery-policy.ts';
import { SharePartitionCore } from './core/share-partition-core.ts';
import { endOffsetOf } from './core/state-changes.ts';
import { fieldsOf, nowOf, type ShareDeps } from './share-deps.ts';

export interface SyncedPartition {
  readonly key: SharePartitionKey;
  readonly replica: Replica;
  readonly leaderEpoch: number;
  readonly config: SharePartitionConfig;
  onStateChanged(): void;
  /** Called if this leader can no longer use the state, with the error for clients. */
  close(error: ErrorCode): void;
}

const retryMs: Millis = 200;

const adviceByClientError: ReadonlyMap<ErrorCode, string> = new Map([
  [
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    `the partition delivers no records until a retry succeeds. Check that the partitions of ${shareStateTopic} ` +
      'have leaders and enough in-sync replicas',
  ],
  [
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    'the group has no state for the partition. A consumer must join the group and fetch only its assigned partitions',
  ],
]);

export class ShareStateSync {
  readonly #deps: ShareDeps;
  readonly #partition: SyncedPartition;
  readonly #createdAt: Millis;
  #core: SharePartitionCore | undefined;
  #stateEpoch = -1;
  #needsRead = true;
  #isReading = false;
  #isRunning = false;
  #nextWrite: PromiseWithResolvers<ErrorCode> | undefined;
  #closed = false;

  constructor(deps: ShareDeps, partition: SyncedPartition) {
    this.#deps = deps;
    this.#partition = partition;
    this.#createdAt = deps.world.clock.monotonic();
  }

  /** Undefined until the state is loaded. It is replaced if the group's offsets are altered. */
  get core(): SharePartitionCore | undefined {
    return this.#core;
  }

  /** False while the state is being loaded or verified. */
  get isVerified(): boolean {
    return !this.#needsRead && !this.#isReading;
  }

  /** Loads the state, or checks that the group's offsets have not been altered or deleted since it was loaded. */
  verify(): void {
    this.#needsRead = true;
    this.flush();
  }

  /** Starts to write the pending changes at the end of this event loop iteration. */
  flush(): void {
    if (this.#isRunning || !this.#hasWork()) return;
    this.#isRunning = true;
    this.#deps.world.timers.endOfTurn(() => void this.#run());
  }

  /** Resolves with the result of the next write that begins, as an error code for clients. */
  nextWrite(): Promise<ErrorCode> {
    this.#nextWrite ??= Promise.withResolvers();
    return this.#nextWrite.promise;
  }

  close(error: ErrorCode): void {
    this.#closed = true;
    this.#discard(error);
  }

  #hasWork(): boolean {
    return !this.#closed && (this.#needsRead || this.#core?.changes.needsWrite === true);
  }

  async #run(): Promise<void> {
    while (this.#hasWork()) {
      const isRead = !this.#needsRead || (await this.#read());
      const core = this.#core;
      const isWritten = core?.changes.needsWrite !== true || (await this.#write(core));
      if (!isRead || !isWritten) await this.#deps.replicas.deadlines.wait(retryMs);
    }
    this.#isRunning = false;
  }

  /** Returns false if the read must be retried. */
  async #read(): Promise<boolean> {
    const { key, leaderEpoch, replica } = this.#partition;
    const endOfEpoch = (epoch: number): number | undefined =>
      replica.checkEpoch(leaderEpoch, { leaderOnly: true }) === ErrorCode.NONE
        ? replica.log?.endOffsetForEpoch(epoch).endOffset
        : undefined;
    this.#needsRead = false;
    this.#isReading = true;
    const state = await this.#deps.persister.read(key, { leaderEpoch, endOffsetOf: endOfEpoch });
    if (state.error !== ErrorCode.NONE) this.#onFailed('read', state.error);
    const isRead = state.error === ErrorCode.NONE && (this.#isCurrent(state) || (await this.#load(state)));
    this.#isReading = false;
    this.#needsRead ||= !isRead;
    this.#partition.onStateChanged();
    return isRead;
  }

  #isCurrent(state: ShareState): boolean {
    return state.stateEpoch === this.#stateEpoch && this.#core?.changes.explains(state) === true;
  }

  async #load({ stateEpoch, startOffset: persisted, stateBatches }: ShareState): Promise<boolean> {
    const { world, metrics, waitingLimit, log } = this.#deps;
    const { replica } = this.#partition;
    const isPersisted = persisted >= 0;
    this.#discard(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const startOffset = isPersisted ? persisted : await this.#resetOffset();
    if (startOffset === undefined || this.#closed) return false;
    const now = nowOf(this.#deps);
    if (this.#stateEpoch < 0) metrics.loadTimeMs.observe(now.monotonic - this.#createdAt);
    this.#stateEpoch = stateEpoch;
    const state = { startOffset, isPersisted, stateBatches };
    const waitingCapacity = (count: number): number => waitingLimit.capacityOf(this.#partition, count);
    this.#core = new SharePartitionCore(
      state,
      { config: this.#partition.config, random: world.random, waitingCapacity },
      now,
    );
    if (endOffsetOf(state) > replica.logEndOffset) {
      const resetTo = Math.min(startOffset, replica.core.leader?.epochStartOffset ?? replica.logStartOffset);
      const message =
        `the share group's state reaches offset ${endOffsetOf(state)}, but the log ends at ${replica.logEndOffset}, ` +
        'so new records may be skipped. If its offset was altered by mistake, stop the consumers and run ' +
        `"tidelog groups reset-offsets" with --to-offset ${resetTo} for this partition`;
      log.write('warn', 'share-start', fieldsOf(this.#partition), message);
    }
    return true;
  }

  /** Applies share.auto.offset.reset. Returns undefined if the log cannot be read. */
  async #resetOffset(): Promise<number | undefined> {
    const { replica, config } = this.#partition;
    const reset = must(parseOffsetReset(config['share.auto.offset.reset']), 'a validated offset reset');
    const end = isReadCommitted(config) ? replica.lastStableOffset : replica.highWatermark;
    if (reset.kind === 'earliest') return replica.logStartOffset;
    if (replica.hasStaleEnd(Infinity, 'highWatermark')) return undefined;
    if (reset.kind !== 'byDuration') return end;
    if (replica.recoverableLoss !== undefined) return undefined;
    try {
      const { world, remoteReads } = this.#deps;
      const timestamp = Math.max(0, world.clock.wall() - reset.durationMs);
      const local = await replica.log?.offsetForTimestamp(timestamp, { upTo: end });
      const remote = await remoteReads.offsetForTimestamp(replica, timestamp, {
        timeoutMs: remoteReads.lookupTimeoutMs,
      });
      return (remote ?? local)?.offset ?? end;
    } catch (error) {
      if (!(error instanceof DiskError || error instanceof ProtocolError)) throw error;
      const fields = { ...fieldsOf(this.#partition), err: error };
      this.#deps.log.write('warn', 'share-reset', fields, 'failed to apply share.auto.offset.reset; retrying');
      return undefined;
    }
  }

  /** Returns false if the write must be retried. */
  async #write(core: SharePartitionCore): Promise<boolean> {
    const { key, leaderEpoch } = this.#partition;
    const waiters = this.#nextWrite;
    this.#nextWrite = undefined;
    const write = { ...core.changes.beginWrite(), stateEpoch: this.#stateEpoch, leaderEpoch };
    const error = await this.#deps.persister.write(key, write);
    const isPersisted = error === ErrorCode.NONE;
    core.onWritten({ isPersisted }, nowOf(this.#deps));
    if (!isPersisted) this.#onFailed('write', error);
    waiters?.resolve(clientErrorOf(error));
    this.#partition.onStateChanged();
    return isPersisted;
  }

  #onFailed(operation: 'read' | 'write', error: ErrorCode): void {
    if (this.#closed) return;
    const clientError = clientErrorOf(error);
    const advice = adviceByClientError.get(clientError);
    if (advice !== undefined) {
      const fields = { ...fieldsOf(this.#partition), error: errorName(error) };
      this.#deps.log.write('warn', 'share-state', fields, `failed to ${operation} share group state: ${advice}`);
    }
    if (error === ErrorCode.FENCED_STATE_EPOCH) {
      this.#discard(clientError);
      this.#needsRead = true;
    } else if (clientError !== ErrorCode.COORDINATOR_NOT_AVAILABLE) this.#partition.close(clientError);
  }

  /** Drops the state, and fails the acknowledgements that have not been sent. */
  #discard(error: ErrorCode): void {
    this.#core = undefined;
    this.#nextWrite?.resolve(error);
    this.#nextWrite = undefined;
  }
}

function clientErrorOf(error: ErrorCode): ErrorCode {
  if (error === ErrorCode.NONE) return error;
  if (error === ErrorCode.FENCED_LEADER_EPOCH || error === ErrorCode.FENCED_STATE_EPOCH) {
    return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }
  // INVALID_REQUEST means that the partition is not initialized for the group.
  const isUnknown = error === ErrorCode.INVALID_REQUEST || error === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return isUnknown ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.COORDINATOR_NOT_AVAILABLE;
}
