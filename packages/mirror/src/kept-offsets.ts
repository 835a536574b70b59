/** Finds out whether the target can keep the source's offsets, and deletes the gaps with which such copies begin. */
import { hasCode, KafkaError, nestPartitions, type AdminOptions, type Kafka } from '@tidelog/client';
import { errorMessage } from '@tidelog/base';
import { offsetGapsFeature } from '@tidelog/protocol';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import type { MirrorOptions } from './options.ts';

/** Gaps are `disabled` on a Tidelog cluster whose feature level is 0, and `unsupported` on Kafka. */
export type GapSupport = 'enabled' | 'disabled' | 'unsupported';

export async function gapSupportOf({ target, merge }: MirrorOptions, attempts: AdminOptions = {}): Promise<GapSupport> {
  if (merge === true) return 'unsupported';
  const features = await target.admin.describeFeatures(attempts);
  const feature = features[offsetGapsFeature];
  if (feature === undefined) return 'unsupported';
  return feature.level > 0 ? 'enabled' : 'disabled';
}

/** Deletes the gaps with which copies begin. They would count as consumer lag, and a long one takes many segments. */
export class LeadingGaps {
  readonly #target: Kafka;
  readonly #deletedUntil = new WeakMap<MirroredPartition, number>();

  constructor(target: Kafka) {
    this.#target = target;
  }

  async delete(partitions: readonly MirroredPartition[]): Promise<void> {
    const deletions = [];
    for (const copy of partitions) {
      const offset = Math.min(copy.firstOffset, copy.checkpoint.copied);
      if (copy.isCopying && offset > (this.#deletedUntil.get(copy) ?? 0))
        deletions.push({ ...copy.target, copy, offset });
    }
    if (deletions.length === 0) return;
    try {
      await this.#target.admin.deleteRecords(
        nestPartitions(deletions, ({ offset }) => offset),
        { retry: false },
      );
    } catch (error) {
      if (!hasCode(error, 'OFFSET_OUT_OF_RANGE')) throw error;
      // The high watermark of a new leader can still be below the offset.
      throw new KafkaError('OFFSET_NOT_AVAILABLE', errorMessage(error));
    }
    for (const { copy, offset } of deletions) this.#deletedUntil.set(copy, offset);
  }
}
