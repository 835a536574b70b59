/**
 * The share coordinator's state machine for one partition of `__share_group_state` (KIP-932). It stores the delivery
 * state that partition leaders write, and fences leaders whose leader epoch or state epoch is stale.
 */
import { assert, unreachable, type Millis } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import type { EncodedRecord, LoadedRecord, ShardCore } from '../../runtime/core/shard-core.ts';
import type { Requester, StepContext } from '../../runtime/core/step-context.ts';
import { Timeline } from '../../runtime/core/timeline.ts';
import { coordinatorKeyOf, type SharePartitionKey } from './share-partition-key.ts';
import { emptyResult, noEpoch, noOffset, type ShareStateCall, type ShareStateResult } from './share-state-calls.ts';
import { decodeShareStateRecord, encodeShareStateRecord, type ShareStateRecord } from './share-state-records.ts';
import { countFinished, DeliveryState, type StateBatch } from './state-batches.ts';
import {
  batchesOf,
  needsSnapshot,
  nextSnapshot,
  stateOfSnapshot,
  truncated,
  withUpdate,
  type StoredState,
} from './stored-state.ts';

export type ShareStateInput =
  | { readonly type: 'call'; readonly call: ShareStateCall; readonly to: Requester }
  /** Responds with the coordinator keys of all share-partitions. */
  | { readonly type: 'listKeys'; readonly to: Requester }
  /** Writes snapshots for a limited number of the share-partitions in `keys`, and responds with the remaining keys. */
  | { readonly type: 'snapshot'; readonly keys: readonly string[]; readonly to: Requester }
  | { readonly type: 'topicsDeleted' };

export interface ShareStateCoreOptions {
  readonly image: () => MetadataImage;
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number;
}

type Context = StepContext<ShareStateRecord>;

/** The work of one `snapshot` input, in state batches. It takes a few milliseconds. */
const snapshotBudget = 20_000;
const snapshotBaseCost = 50;

export class ShareStateCore implements ShardCore<ShareStateInput, ShareStateRecord> {
  readonly timeline = new Timeline();
  readonly #options: ShareStateCoreOptions;
  readonly #states = new Map<string, StoredState>();

  constructor(options: ShareStateCoreOptions) {
    this.#options = options;
  }

  /** The number of share-partitions. */
  get size(): number {
    return this.#states.size;
  }

  step(input: ShareStateInput, ctx: Context): void {
    switch (input.type) {
      case 'call':
        return ctx.reply(input.to, this.#call(input.call, ctx));
      case 'listKeys':
        // This call also retries an earlier deletion whose records could not be appended to the log.
        this.#dropDeletedTopics(ctx);
        return ctx.reply(input.to, [...this.#states.keys()]);
      case 'snapshot':
        return ctx.reply(input.to, this.#snapshotSome(input.keys, ctx));
      case 'topicsDeleted':
        return this.#dropDeletedTopics(ctx);
    }
  }

  encode(record: ShareStateRecord): EncodedRecord {
    return encodeShareStateRecord(record);
  }

  load({ key, value }: LoadedRecord): void {
    const record = decodeShareStateRecord(key, value);
    if (record !== undefined) this.#replay(record);
  }

  /**
   * Deletes the state of topics that are missing from the metadata. Such a topic cannot be a new one that this broker
   * has yet to learn of. The previous coordinator saw the topic's creation before this broker's election, so this
   * broker has applied the creation too.
   */
  loaded(ctx: Context): void {
    this.#dropDeletedTopics(ctx);
  }

  // This state machine has no timers, transactions or pending requests.
  nextDeadline(): Millis {
    return Infinity;
  }
  tick(): void {}
  appended(): void {}
  loadMarker(): void {}
  reverted(): void {}
  unload(): Iterable<Requester> {
    return [];
  }

  #call(call: ShareStateCall, ctx: Context): ShareStateResult {
    const { operation, key } = call;
    if (!isValid(call)) return emptyResult(ErrorCode.INVALID_REQUEST);
    const state = this.#states.get(coordinatorKeyOf(key));
    if (state === undefined && !this.#exists(key)) return emptyResult(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    switch (operation) {
      case 'initialize':
        return emptyResult(this.#initialize(state, call, ctx));
      case 'delete':
        this.#write({ type: 'snapshot', key, value: null }, ctx);
        return emptyResult();
      case 'summary':
        if (state === undefined) return emptyResult();
        return { ...resultOf(state), deliveryCompleteCount: countFinished(batchesOf(state)) };
      case 'read':
      case 'write': {
        if (state === undefined) return emptyResult(ErrorCode.INVALID_REQUEST);
        const error = fencingError(state, call);
        if (error !== ErrorCode.NONE) return emptyResult(error);
        if (operation === 'read') return this.#read(state, call, ctx);
        this.#update(state, call, ctx);
        return emptyResult();
      }
      default:
        return unreachable(operation);
    }
  }

  /** A new leader's first read drops the state of the offsets that its log has lost, because new records reuse them. */
  #read(state: StoredState, call: ShareStateCall, ctx: Context): ShareStateResult {
    const { key, leaderEpoch = noEpoch, expectedLeaderEpoch = noEpoch, epochEndOffset = noOffset } = call;
    if (expectedLeaderEpoch !== noEpoch && leaderEpoch > state.leaderEpoch) {
      if (expectedLeaderEpoch !== state.leaderEpoch)
        return { ...resultOf(state), error: ErrorCode.UNKNOWN_LEADER_EPOCH };
      const snapshot = { ...nextSnapshot(state, ctx.wall), leaderEpoch };
      const value = isOffset(epochEndOffset) ? truncated(snapshot, epochEndOffset) : undefined;
      if (value !== undefined) {
        this.#write({ type: 'snapshot', key, value }, ctx);
        return { ...resultOf(stateOfSnapshot(key, value)), stateBatches: value.stateBatches };
      }
    }
    // A read always writes a record too, even if the leader epoch is not new. A coordinator that has been replaced
    // cannot commit that record, so it never returns stale state.
    this.#update(state, call, ctx);
    return { ...resultOf(state), stateBatches: batchesOf(state) };
  }

  #initialize(state: StoredState | undefined, call: ShareStateCall, ctx: Context): ErrorCode {
    const { key, stateEpoch = noEpoch, startOffset = noOffset } = call;
    if (state !== undefined && stateEpoch < state.snapshot.stateEpoch) return ErrorCode.FENCED_STATE_EPOCH;
    if (stateEpoch === state?.snapshot.stateEpoch) {
      // A duplicate request must not discard the progress since the original one. Write an empty update, so that the
      // response is sent only once the original is committed.
      this.#update(state, { key }, ctx);
      return ErrorCode.NONE;
    }
    // The offset refers to the current leader's log. With an earlier epoch, that leader would truncate the state.
    const { leaderEpoch = 0 } = this.#options.image().topics.partition(key.topicId, key.partition) ?? {};
    const value = {
      snapshotEpoch: ((state?.snapshot.snapshotEpoch ?? -1) + 1) | 0,
      stateEpoch,
      leaderEpoch: Math.max(leaderEpoch, state?.leaderEpoch ?? 0),
      startOffset,
      createTimestamp: ctx.wall,
      writeTimestamp: ctx.wall,
      stateBatches: [],
    };
    this.#write({ type: 'snapshot', key, value }, ctx);
    return ErrorCode.NONE;
  }

  #update(state: StoredState, call: Omit<ShareStateCall, 'operation'>, ctx: Context): void {
    const { key, leaderEpoch = noEpoch, startOffset = noOffset, stateBatches = [] } = call;
    const value = {
      snapshotEpoch: state.snapshot.snapshotEpoch,
      leaderEpoch: Math.max(leaderEpoch, state.leaderEpoch),
      startOffset: Math.max(startOffset, state.startOffset),
      stateBatches,
    };
    const updated = withUpdate(state, value);
    if (needsSnapshot(updated, this.#options.updatesPerSnapshot)) this.#snapshot(updated, ctx);
    else this.#write({ type: 'update', key, value }, ctx);
  }

  #snapshot(state: StoredState, ctx: Context): void {
    this.#write({ type: 'snapshot', key: state.key, value: nextSnapshot(state, ctx.wall) }, ctx);
  }

  #snapshotSome(keys: readonly string[], ctx: Context): readonly string[] {
    let cost = 0;
    for (const [index, key] of keys.entries()) {
      if (cost >= snapshotBudget) return keys.slice(index);
      const state = this.#states.get(key);
      if (state === undefined) continue;
      this.#snapshot(state, ctx);
      cost += snapshotBaseCost + state.snapshot.stateBatches.length + state.updateWeight;
    }
    return [];
  }

  #dropDeletedTopics(ctx: Context): void {
    for (const { key } of this.#states.values()) {
      if (!this.#exists(key)) this.#write({ type: 'snapshot', key, value: null }, ctx);
    }
  }

  #exists({ topicId, partition }: SharePartitionKey): boolean {
    return this.#options.image().topics.getById(topicId)?.partitions.has(partition) === true;
  }

  #write(record: ShareStateRecord, ctx: Context): void {
    const name = coordinatorKeyOf(record.key);
    const before = this.#states.get(name);
    assert(before !== undefined || record.type === 'snapshot', 'an update needs an initialized share-partition');
    this.#replay(record);
    const after = this.#states.get(name);
    if (before !== undefined && after !== undefined) assertProgress(before, after);
    ctx.append(record);
  }

  #replay({ type, key, value }: ShareStateRecord): void {
    const name = coordinatorKeyOf(key);
    if (value === null) return this.timeline.delete(this.#states, name);
    if (type === 'snapshot') return this.timeline.set(this.#states, name, stateOfSnapshot(key, value));
    // If the update's snapshot has been pruned, a later snapshot includes the update.
    const state = this.#states.get(name);
    if (state !== undefined) this.timeline.set(this.#states, name, withUpdate(state, value));
  }
}

/** Checks that a write neither unfences a stale leader nor makes finished records available again. */
function assertProgress(before: StoredState, after: StoredState): void {
  const isReinitialized = after.snapshot.stateEpoch > before.snapshot.stateEpoch;
  assert(after.snapshot.stateEpoch >= before.snapshot.stateEpoch, 'the state epoch must not decrease');
  assert(after.leaderEpoch >= before.leaderEpoch, 'the leader epoch must not decrease');
  assert(
    isReinitialized || after.leaderEpoch > before.leaderEpoch || after.startOffset >= before.startOffset,
    'only a new state epoch or leader epoch can lower the start offset',
  );
}

function resultOf({ snapshot, leaderEpoch, startOffset }: StoredState): ShareStateResult {
  return { ...emptyResult(), stateEpoch: snapshot.stateEpoch, leaderEpoch, startOffset };
}

/** A higher state epoch is stale too: it belongs to a deleted group with the same ID. */
function fencingError(state: StoredState, { leaderEpoch = noEpoch, stateEpoch = noEpoch }: ShareStateCall): ErrorCode {
  if (leaderEpoch !== noEpoch && leaderEpoch < state.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  return stateEpoch === noEpoch || stateEpoch === state.snapshot.stateEpoch
    ? ErrorCode.NONE
    : ErrorCode.FENCED_STATE_EPOCH;
}

function isValid({ key, startOffset = noOffset, stateBatches = [] }: ShareStateCall): boolean {
  return key.partition >= 0 && (startOffset === noOffset || isOffset(startOffset)) && stateBatches.every(isValidBatch);
}

function isValidBatch({ firstOffset, lastOffset, deliveryState, deliveryCount }: StateBatch): boolean {
  const isState = deliveryState >= DeliveryState.AVAILABLE && deliveryState <= DeliveryState.ARCHIVED;
  return isOffset(firstOffset) && isOffset(lastOffset) && firstOffset <= lastOffset && isState && deliveryCount >= 0;
}

function isOffset(offset: number): boolean {
  return offset >= 0 && offset < Number.MAX_SAFE_INTEGER;
}
