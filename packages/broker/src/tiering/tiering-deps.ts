/** The settings and dependencies of the write path of tiered storage. */
import type { EffectiveConfigs } from '@tidelog/config';
import type { Bucket, Millis } from '@tidelog/core';
import type { Manifests, RemotePartition } from '@tidelog/remote';

/** A node's access to remote storage. */
export interface RemoteStorage {
  readonly bucket: Bucket;
  readonly manifests: Manifests;
  /** `generation` is undefined while this cluster must not write to the bucket. */
  readonly ownership: { readonly generation: number | undefined };
  /** Returns the offset up to which the backup has a partition that this broker leads, or Infinity if it never will. */
  readonly backup?: { endOffsetOf(partition: RemotePartition): number } | undefined;
}

export interface TieringSettings {
  readonly checkIntervalMs: Millis;
  readonly maxSegmentAgeMs: Millis;
  readonly replaceIntervalMs: Millis;
  readonly maxConcurrentUploads: number;
  readonly maxBytesPerSecond: number;
}

export function tieringSettingsOf(effective: EffectiveConfigs): TieringSettings {
  const valueOf = (key: string): number => Number(effective.get(key)?.value);
  return {
    checkIntervalMs: valueOf('remote.upload.check.interval.ms'),
    maxSegmentAgeMs: valueOf('remote.segment.max.age.ms'),
    replaceIntervalMs: valueOf('remote.compacted.upload.interval.ms'),
    maxConcurrentUploads: valueOf('remote.log.manager.copier.thread.pool.size'),
    maxBytesPerSecond: valueOf('remote.log.manager.copy.max.bytes.per.second'),
  };
}
