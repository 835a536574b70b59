/** Drives a SharePartitionCore synchronously, with a log in memory and the coordinator's rules for merging state. */
import { groupConfigValues } from '@tidelog/config';
import { testSettings } from '@tidelog/config/testing';
import { mergeStateBatches } from '@tidelog/coordinator';
import { SeededRandom } from '@tidelog/base';
import { emptyMetadataImage } from '@tidelog/metadata';
import { parseAcknowledgements, type AcknowledgementBatch } from '../share/core/acknowledgements.ts';
import type { SharePartitionConfig } from '../share/core/delivery-policy.ts';
import type { LogBatch } from '../share/core/log-scan.ts';
import { ceilingIndex } from '../share/core/range-list.ts';
import { SharePartitionCore, type AcquiredRecords, type AcquireRequest } from '../share/core/share-partition-core.ts';
import type { StateUpdate } from '../share/core/state-changes.ts';
import { WaitingLimit } from '../share/core/waiting-limit.ts';

const defaults = groupConfigValues(testSettings().contextOf(emptyMetadataImage.configs), '');

export const withDeadLetters = { 'errors.deadletterqueue.topic.name': 'dlq.jobs' };

export interface CoreFetch extends Partial<Omit<AcquireRequest, 'offset' | 'batches'>> {
  /** The number of batches that the read returns. */
  readonly maxBatches?: number;
}

export class ShareCoreHarness {
  readonly now = { monotonic: 0, wall: 0 };
  readonly log: LogBatch[] = [];
  config: SharePartitionConfig;
  /** The coordinator's state. */
  stored: StateUpdate = { startOffset: 0, stateBatches: [] };
  core: SharePartitionCore;
  endOffset = 0;

  constructor(config: Partial<SharePartitionConfig> = {}) {
    this.config = { ...defaults, 'share.retry.backoff.ms': 0, ...config };
    this.core = this.reload();
  }

  /** Replaces the core, as a leader change does. */
  reload({ isPersisted = true } = {}): SharePartitionCore {
    const limit = new WaitingLimit(() => Infinity);
    const waitingCapacity = (count: number): number => limit.capacityOf(this, count);
    const options = { config: this.config, random: new SeededRandom(1), waitingCapacity };
    this.core = new SharePartitionCore({ ...this.stored, isPersisted }, options, this.now);
    return this.core;
  }

  configure(changes: Partial<SharePartitionConfig>): void {
    this.config = { ...this.config, ...changes };
    this.core.configure(this.config);
  }

  /** Appends a batch with this number of records. */
  append(count: number, { isVisible = true } = {}): void {
    this.log.push({ firstOffset: this.endOffset, lastOffset: this.endOffset + count - 1, isVisible });
    this.endOffset += count;
  }

  /** Reads once at the next offset, and returns the acquired records. */
  fetch({ maxBatches = 1000, ...fields }: CoreFetch = {}): readonly AcquiredRecords[] {
    const offset = this.core.scan.nextOffset(0);
    const index = ceilingIndex(this.log, offset);
    const request = { memberId: 'a', maxRecords: 100_000, isRecordLimit: true, hasOtherRecords: false, ...fields };
    return this.core.acquire({ ...request, offset, batches: this.log.slice(index, index + maxBatches) }, this.now)
      .acquired;
  }

  /** Acknowledges without persisting, and returns the kind of the result. */
  submit(memberId: string, ...batches: readonly AcknowledgementBatch[]): string {
    const parsed = parseAcknowledgements(batches, { isRenewAck: true });
    if (typeof parsed === 'string') throw new Error(parsed);
    return this.core.acknowledge(memberId, parsed, this.now).kind;
  }

  /** Acknowledges as the member `a` and persists the result. */
  acknowledge(...batches: readonly AcknowledgementBatch[]): void {
    if (this.submit('a', ...batches) === 'rejected') throw new Error('the acknowledgement was rejected');
    this.write();
  }

  write({ isPersisted = true } = {}): void {
    const update = this.core.changes.beginWrite();
    if (isPersisted) this.store(update);
    this.core.onWritten({ isPersisted }, this.now);
  }

  store(update: StateUpdate): void {
    const startOffset = Math.max(this.stored.startOffset, update.startOffset);
    this.stored = {
      startOffset,
      stateBatches: mergeStateBatches(this.stored.stateBatches, update.stateBatches, startOffset),
    };
  }

  advance(byMs: number): void {
    this.now.monotonic += byMs;
    this.now.wall += byMs;
    do this.core.onTime(this.now);
    while (this.core.timeUntilDeadline(this.now) <= 0);
  }
}
