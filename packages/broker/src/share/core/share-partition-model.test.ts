/**
 * Runs random operations and faults against SharePartitionCore, and checks every result against a model that keeps one
 * entry per record. At the end, all faults stop and every record must be finished.
 */
import { modelSeeds, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { ShareCoreHarness, withDeadLetters } from '../../testing/share-core.ts';
import { acknowledgement } from '../../testing/share-member.ts';
import type { StateUpdate } from './state-changes.ts';

interface ModelRecord {
  readonly offset: number;
  /** False for an aborted record, and once compaction or retention has deleted the record. */
  isDeliverable: boolean;
  /** The count of the last delivery by the current leader. */
  deliveryCount: number;
  lock: { readonly memberId: string; expiresAt: number } | undefined;
  /** The acknowledgement whose result is not known yet. */
  pending: 'ACCEPT' | 'RELEASE' | 'REJECT' | undefined;
  isConfirmed: boolean;
  /** True once a member has tried to accept the record or its dead letter has been written. */
  isHandled: boolean;
}

const members = ['a', 'b', 'c'];
const lockMs = 1000;
const maxLocks = 30;
const deliveryLimit = 4;

class Model {
  readonly #random: SeededRandom;
  readonly #harness: ShareCoreHarness;
  readonly records: ModelRecord[] = [];
  #write: { readonly update: StateUpdate; readonly records: ModelRecord[] } | undefined;
  #logStartOffset = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    const limits = {
      'share.record.lock.duration.ms': lockMs,
      'share.partition.max.record.locks': maxLocks,
      'share.delivery.count.limit': deliveryLimit,
    };
    const delays = { 'share.retry.backoff.ms': (seed % 2) * 100 };
    this.#harness = new ShareCoreHarness({ ...withDeadLetters, ...limits, ...delays });
  }

  step(): void {
    const steps: (readonly [weight: number, run: () => void])[] = [
      [10, () => this.#append()],
      [25, () => this.#fetch(this.#pick(members))],
      [25, () => this.#acknowledge(this.#pick(['ACCEPT', 'ACCEPT', 'RELEASE', 'REJECT', 'RENEW'] as const))],
      [25, () => this.#progressWrite({ mayFail: true })],
      [6, () => this.#harness.advance(this.#random.below(600))],
      [3, () => this.#writeDeadLetters()],
      [2, () => this.#close(this.#pick(members))],
      [1, () => this.#changeLeader()],
      [1, () => this.#deleteRecords()],
    ];
    this.#pick(steps.flatMap(([weight, run]) => new Array<() => void>(weight).fill(run)))();
  }

  /** Accepts everything until the coordinator's start offset is the log end offset, and returns whether it is. */
  finish(): boolean {
    const harness = this.#harness;
    for (let round = 0; round < 2000 && harness.stored.startOffset < harness.endOffset; round++) {
      harness.advance(500);
      this.#fetch('a');
      for (const record of this.records.filter((one) => this.#holderOf(one) === 'a'))
        this.#submit('a', 'ACCEPT', [record]);
      this.#writeDeadLetters();
      do this.#progressWrite({ mayFail: false });
      while (this.#write !== undefined);
    }
    return harness.stored.startOffset === harness.endOffset;
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)] as T;
  }

  /** Returns the member that may acknowledge the record. */
  #holderOf({ lock, pending }: ModelRecord): string | undefined {
    return lock !== undefined && pending === undefined && lock.expiresAt > this.#harness.now.monotonic
      ? lock.memberId
      : undefined;
  }

  #append(): void {
    const isVisible = this.#random.below(6) > 0;
    const count = 1 + this.#random.below(12);
    this.#harness.append(count, { isVisible });
    for (let left = count; left > 0; left--) {
      const state = { deliveryCount: 0, lock: undefined, pending: undefined, isConfirmed: false, isHandled: false };
      this.records.push({ offset: this.records.length, isDeliverable: isVisible, ...state });
    }
  }

  #fetch(memberId: string): void {
    const { now, core } = this.#harness;
    core.onLogStart(this.#logStartOffset);
    const maxRecords = 1 + this.#random.below(20);
    const isRecordLimit = this.#random.below(2) === 0;
    const acquired = this.#harness.fetch({
      memberId,
      maxRecords,
      isRecordLimit,
      maxBatches: 1 + this.#random.below(4),
    });
    let count = 0;
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      for (const record of this.records.slice(firstOffset, lastOffset + 1)) {
        const isFree = this.#holderOf(record) === undefined && record.pending === undefined;
        const isAllowed = isFree && record.isDeliverable && !record.isConfirmed;
        const isCounted = record.deliveryCount === 0 || deliveryCount === record.deliveryCount + 1;
        if (!isAllowed || !isCounted || deliveryCount > deliveryLimit)
          expect.fail(`delivered ${JSON.stringify(record)}`);
        record.deliveryCount = deliveryCount;
        record.lock = { memberId, expiresAt: now.monotonic + lockMs };
        count++;
      }
    }
    if (isRecordLimit) expect(count).toBeLessThanOrEqual(maxRecords);
    const locked = this.records.filter(
      (record) => this.#holderOf(record) !== undefined || record.pending !== undefined,
    );
    expect(core.lockedCount).toBe(locked.length);
    expect(locked.length).toBeLessThanOrEqual(maxLocks);
  }

  #acknowledge(type: 'ACCEPT' | 'RELEASE' | 'REJECT' | 'RENEW'): void {
    const held = this.records.filter((record) => this.#holderOf(record) !== undefined);
    if (held.length === 0) return;
    const { offset, lock } = this.#pick(held);
    const memberId = this.#random.below(10) === 0 ? this.#pick(members) : (lock?.memberId ?? '');
    this.#submit(memberId, type, this.records.slice(offset, offset + 1 + this.#random.below(5)));
  }

  #submit(memberId: string, type: 'ACCEPT' | 'RELEASE' | 'REJECT' | 'RENEW', records: readonly ModelRecord[]): void {
    const isHeld = records.every((record) => this.#holderOf(record) === memberId);
    const result = this.#harness.submit(
      memberId,
      acknowledgement(type, records[0]?.offset ?? 0, records.at(-1)?.offset),
    );
    expect(result !== 'rejected').toBe(isHeld);
    for (const record of isHeld ? records : []) {
      if (type === 'RENEW') record.lock = { memberId, expiresAt: this.#harness.now.monotonic + lockMs };
      else record.pending = type;
      record.isHandled ||= type === 'ACCEPT';
    }
  }

  /** Begins a write or ends the one in flight. A failed write may still take effect. */
  #progressWrite({ mayFail }: { readonly mayFail: boolean }): void {
    const harness = this.#harness;
    const write = this.#write;
    if (write === undefined) {
      if (!harness.core.changes.needsWrite) return;
      const records = this.records.filter(({ pending }) => pending !== undefined);
      this.#write = { update: harness.core.changes.beginWrite(), records };
      return;
    }
    const isPersisted = !mayFail || this.#random.below(8) > 0;
    if (isPersisted || this.#random.below(2) === 0) harness.store(write.update);
    for (const record of write.records) {
      record.isConfirmed ||= isPersisted && record.pending !== 'RELEASE';
      if (isPersisted || record.offset < this.#logStartOffset) record.lock = undefined;
      record.pending = undefined;
    }
    this.#write = undefined;
    harness.core.onWritten({ isPersisted }, harness.now);
    harness.core.onLogStart(this.#logStartOffset);
    harness.advance(0);
    expect(harness.core.changes.explains(harness.stored)).toBe(true);
  }

  #writeDeadLetters(): void {
    const { core } = this.#harness;
    for (const { firstOffset, lastOffset } of core.ranges.archiving.toArray()) {
      for (const record of this.records.slice(firstOffset, lastOffset + 1)) record.isHandled = true;
      core.onDeadLettered(firstOffset, lastOffset);
    }
  }

  #close(memberId: string): void {
    this.#harness.core.releaseMember(memberId);
    for (const record of this.records) if (record.lock?.memberId === memberId) record.lock = undefined;
  }

  #changeLeader(): void {
    if (this.#write !== undefined && this.#random.below(2) === 0) this.#harness.store(this.#write.update);
    this.#write = undefined;
    for (const record of this.records) Object.assign(record, { deliveryCount: 0, lock: undefined, pending: undefined });
    this.#harness.reload();
  }

  /** Compacts away a batch other than the last, or advances the log start offset. */
  #deleteRecords(): void {
    const { log, core, endOffset } = this.#harness;
    if (this.#random.below(2) === 0) {
      const [batch] = log.length < 2 ? [] : log.splice(this.#random.below(log.length - 1), 1);
      const removed = batch === undefined ? [] : this.records.slice(batch.firstOffset, batch.lastOffset + 1);
      for (const record of removed) record.isDeliverable = false;
      return;
    }
    this.#logStartOffset = Math.min(endOffset, this.#logStartOffset + this.#random.below(30));
    core.onLogStart(this.#logStartOffset);
    for (const record of this.records.slice(0, this.#logStartOffset))
      Object.assign(record, { isDeliverable: false, lock: undefined });
  }
}

test.each(modelSeeds(25))('seed %i: the core agrees with the model, and no record is lost', (seed) => {
  const model = new Model(seed);
  for (let step = 0; step < 600; step++) model.step();
  expect(model.finish()).toBe(true);
  expect(model.records.filter(({ isDeliverable, isHandled }) => isDeliverable && !isHandled)).toEqual([]);
});
