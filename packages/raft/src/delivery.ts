/**
 * Delivers committed batches to listeners. Each listener has its own position and receives every batch once, in order.
 * A listener that is new or behind the log start offset first receives the latest snapshot. Batches that this node
 * appended as the leader are delivered from memory.
 *
 * Delivery is a high priority task of the `Scheduler`, because delivering 10,000 records to two listeners takes about
 * 100 ms. If a listener returns a `Steps` generator for a batch, the batch counts as delivered only when that generator
 * is done.
 *
 * A listener learns that this node is the leader only after it has received all records up to that epoch's LeaderChange
 * record. Any other leader change is reported immediately.
 */
import { DiskError, Scheduler, type Steps, type World } from '@tidelog/base';
import { batchesOf } from '@tidelog/protocol';
import type { ReadOutcome } from '@tidelog/log';
import type { OffsetAndEpoch } from './core/epoch-cache.ts';
import type { CommittedBatch, LeaderChange, RaftListener, SnapshotReader } from './raft-listener.ts';
import { committedBatch } from './storage/batch-codec.ts';
import type { MetadataLog } from './storage/metadata-log.ts';
import type { SnapshotStore } from './storage/snapshot-store.ts';

const readBytes = 1 << 20;

export interface DeliveryOptions {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly log: Pick<MetadataLog, 'read'>;
  readonly snapshots: Pick<SnapshotStore, 'reader'>;
  readonly position: () => { readonly highWatermark: number; readonly logStartOffset: number };
  readonly latestSnapshot: () => OffsetAndEpoch | undefined;
  readonly onError: (error: unknown) => void;
}

interface Subscription {
  readonly listener: RaftListener;
  nextOffset: number;
  /** True until the listener has received the latest snapshot, or it is known that there is none. */
  isFresh: boolean;
  isReading: boolean;
  isEnded: boolean;
  /** Batches that were read from the log but not yet delivered. */
  batches: ReadBatches | undefined;
  /** The iterator with the listener's unfinished work for the last delivered batch, which ends before `nextOffset`. */
  steps: Steps | undefined;
  /** A leader change that has not been reported yet, because earlier batches must be delivered first. */
  pending: (LeaderChange & { readonly epochStartOffset: number }) | undefined;
}

type Read =
  | ReadOutcome
  | { readonly kind: 'snapshot'; readonly reader: SnapshotReader }
  | { readonly kind: 'snapshotDeleted' };

interface ReadBatches {
  readonly from: number;
  readonly rest: ReturnType<typeof batchesOf>;
}

export class Delivery {
  readonly #options: DeliveryOptions;
  readonly #scheduler: Scheduler;
  readonly #subscriptions = new Set<Subscription>();
  /** Batches that this node appended and that some listener has not yet received, by base offset. */
  readonly #recent = new Map<number, CommittedBatch>();
  #leader: (LeaderChange & { readonly epochStartOffset: number }) | undefined;
  /** True while delivery has yielded to the event loop. No batches are delivered until it resumes. */
  #hasYielded = false;

  constructor(options: DeliveryOptions) {
    this.#options = options;
    this.#scheduler = Scheduler.of(options.world);
  }

  subscribe(listener: RaftListener): () => void {
    const subscription: Subscription = {
      listener,
      nextOffset: 0,
      isFresh: true,
      isReading: false,
      isEnded: false,
      batches: undefined,
      steps: undefined,
      pending: this.#leader,
    };
    this.#subscriptions.add(subscription);
    return () => {
      subscription.isEnded = true;
      this.#subscriptions.delete(subscription);
    };
  }

  /** Caches a batch that this node appended as the leader, so that it need not be read back from the log. */
  remember(batch: CommittedBatch): void {
    if (this.#subscriptions.size > 0) this.#recent.set(batch.baseOffset, batch);
  }

  forgetFrom(endOffset: number): void {
    for (const baseOffset of this.#recent.keys()) if (baseOffset >= endOffset) this.#recent.delete(baseOffset);
  }

  onLeader(change: LeaderChange & { readonly epochStartOffset: number }): void {
    this.#leader = change;
    for (const subscription of this.#subscriptions) subscription.pending = change;
    this.pump();
  }

  onSnapshotDue(): void {
    for (const { listener } of this.#subscriptions) listener.onSnapshotDue?.();
  }

  /** Delivers committed batches to all listeners until they have caught up or it is time to yield to the event loop. */
  pump(): void {
    for (const subscription of this.#subscriptions) this.#pump(subscription);
    this.#forgetDelivered();
  }

  /** Stops delivery and removes all listeners. */
  stop(): void {
    for (const subscription of this.#subscriptions) subscription.isEnded = true;
    this.#subscriptions.clear();
    this.#recent.clear();
  }

  #pump(subscription: Subscription): void {
    if (subscription.isReading) return;
    try {
      for (;;) {
        if (subscription.isEnded) return;
        this.#announce(subscription);
        if (this.#hasYielded) return;
        const outcome = this.#advance(subscription);
        if (outcome === 'done') return;
        if (outcome === 'again') {
          if (this.#scheduler.mustYield) void this.#yield();
          continue;
        }
        subscription.isReading = true;
        outcome
          .then((read) => this.#onRead(subscription, read))
          .catch((error: unknown) => this.#options.onError(error));
        return;
      }
    } catch (error) {
      this.#options.onError(error);
    }
  }

  async #yield(): Promise<void> {
    this.#hasYielded = true;
    await this.#scheduler.yield('high');
    this.#hasYielded = false;
    this.pump();
  }

  #onRead(subscription: Subscription, read: Read): void {
    subscription.isReading = false;
    if (subscription.isEnded) return;
    if (read.kind === 'snapshot') {
      subscription.isFresh = false;
      subscription.nextOffset = read.reader.offset;
      subscription.listener.onSnapshot(read.reader);
    } else if (read.kind !== 'snapshotDeleted') this.#take(subscription, read);
    this.#pump(subscription);
    this.#forgetDelivered();
  }

  #advance(subscription: Subscription): 'done' | 'again' | Promise<Read> {
    const { steps, batches } = subscription;
    if (steps !== undefined) {
      if (steps.next().done === true) subscription.steps = undefined;
      return 'again';
    }
    if (batches !== undefined) return this.#deliverNext(subscription, batches);
    const { highWatermark, logStartOffset } = this.#options.position();
    if (subscription.isFresh || subscription.nextOffset < logStartOffset) {
      const snapshot = this.#options.latestSnapshot();
      if (snapshot !== undefined) return this.#readSnapshot(snapshot);
      if (subscription.nextOffset < logStartOffset) return 'done';
      subscription.isFresh = false;
    }
    if (subscription.nextOffset >= highWatermark) return 'done';
    const own = this.#recent.get(subscription.nextOffset);
    if (own !== undefined && own.lastOffset < highWatermark) {
      deliver(subscription, own);
      return 'again';
    }
    const range = { offset: subscription.nextOffset, upTo: highWatermark, maxBytes: readBytes };
    const outcome = this.#options.log.read(range);
    if (outcome instanceof Promise) return outcome;
    return this.#take(subscription, outcome) ? 'again' : 'done';
  }

  async #readSnapshot(id: OffsetAndEpoch): Promise<Read> {
    try {
      return { kind: 'snapshot', reader: await this.#options.snapshots.reader(id) };
    } catch (error) {
      // A newer snapshot has replaced this one during the read. The next attempt delivers it.
      const isReplaced = this.#options.latestSnapshot()?.offset !== id.offset;
      if (isReplaced && error instanceof DiskError && error.code === 'ENOENT') return { kind: 'snapshotDeleted' };
      throw error;
    }
  }

  /** Stores the result of a log read. Returns false if there is nothing to deliver. */
  #take(subscription: Subscription, outcome: ReadOutcome): boolean {
    if (outcome.kind === 'error')
      throw new Error(`failed to read committed records from the metadata log: ${outcome.detail}`);
    // If the log start offset advanced during the read, the next attempt delivers the snapshot.
    if (outcome.kind === 'outOfRange') return this.#options.position().logStartOffset > subscription.nextOffset;
    subscription.batches = { from: subscription.nextOffset, rest: batchesOf(outcome.records) };
    return true;
  }

  #deliverNext(subscription: Subscription, { from, rest }: ReadBatches): 'done' | 'again' {
    // Call `next()` explicitly, because a for-of loop would close the iterator on an early return and so drop the
    // remaining batches.
    for (let next = rest.next(); next.done !== true; next = rest.next()) {
      const { header, bytes } = next.value;
      if (header.lastOffset < subscription.nextOffset) continue;
      if (header.lastOffset >= this.#options.position().highWatermark) break;
      deliver(subscription, committedBatch(bytes, header));
      return 'again';
    }
    subscription.batches = undefined;
    // No progress means that the committed records have not been written locally yet.
    return subscription.nextOffset > from ? 'again' : 'done';
  }

  #announce(subscription: Subscription): void {
    const { pending } = subscription;
    if (pending === undefined) return;
    const { steps, nextOffset } = subscription;
    if (pending.isLeader && (steps !== undefined || nextOffset <= pending.epochStartOffset)) return;
    subscription.pending = undefined;
    const { leaderId, epoch, isLeader } = pending;
    subscription.listener.onLeaderChange({ leaderId, epoch, isLeader });
  }

  #forgetDelivered(): void {
    if (this.#recent.size === 0) return;
    let least = Infinity;
    for (const { nextOffset } of this.#subscriptions) least = Math.min(least, nextOffset);
    for (const baseOffset of this.#recent.keys()) {
      if (baseOffset >= least) return;
      this.#recent.delete(baseOffset);
    }
  }
}

function deliver(subscription: Subscription, batch: CommittedBatch): void {
  subscription.nextOffset = batch.lastOffset + 1;
  subscription.steps = subscription.listener.onCommitted(batch) ?? undefined;
}
