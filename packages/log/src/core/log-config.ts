/**
 * The config of one partition's log: Kafka's topic config keys in camel case, already resolved against the broker
 * config and the defaults. Where Kafka allows an unlimited value, it is -1 or Infinity.
 */
import { defaultMaxRecordsBytes } from '@tidelog/protocol';

type CleanupPolicy = 'delete' | 'compact';
type CompressionType = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
type MessageTimestampType = 'CreateTime' | 'LogAppendTime';

export interface LogConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly indexIntervalBytes: number;
  readonly segmentIndexBytes: number;
  /** -1 means no time limit. */
  readonly retentionMs: number;
  /** -1 means no size limit. */
  readonly retentionBytes: number;
  /** If empty, only DeleteRecords removes data (KIP-1161). */
  readonly cleanupPolicy: readonly CleanupPolicy[];
  readonly maxMessageBytes: number;
  /** The maximum size of one record of a produced compressed batch, after decompression. */
  readonly maxDecompressedMessageBytes: number;
  /** The maximum size of a produced batch after decompression. It depends only on the broker's configuration. */
  readonly maxDecompressedBatchBytes: number;
  /** If true, a produced batch may have fewer records than offsets. */
  readonly allowsOffsetGaps: boolean;
  readonly messageTimestampType: MessageTimestampType;
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
  readonly compressionType: CompressionType;
  /** The value of `compression.<codec>.level`. Defaults to the codec's default level. */
  readonly compressionLevel?: number;
  readonly deleteRetentionMs: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  readonly fileDeleteDelayMs: number;
  /** The number of unsynced records that forces a sync, or Infinity to disable this trigger. */
  readonly flushMessages: number;
  /** The age of the oldest unsynced record that forces a sync, or Infinity to disable this trigger. */
  readonly flushMs: number;
  /** If true, appends are acknowledged (`observer.onAppended`) only after they are synced to disk. */
  readonly flushBeforeAck: boolean;
  readonly remoteStorageEnable: boolean;
  readonly remoteLogCopyDisable: boolean;
  /** The age after which uploaded segments are deleted from disk. -1 means no time limit. */
  readonly localRetentionMs: number;
  /** The local size above which uploaded segments are deleted from disk. -1 means no size limit. */
  readonly localRetentionBytes: number;
  /** If true, uploaded segments stay on disk, and remote storage is only a backup. */
  readonly keepsWholeLog: boolean;
  /** If true, a disk that is about to fill up makes the cleaner compact all records that are a minute old. */
  readonly compactsForSpace: boolean;
}

const dayMs = 86_400_000;

export const defaultLogConfig: LogConfig = {
  segmentBytes: 1_073_741_824,
  segmentMs: 7 * dayMs,
  segmentJitterMs: 0,
  indexIntervalBytes: 4096,
  segmentIndexBytes: 10_485_760,
  retentionMs: 7 * dayMs,
  retentionBytes: -1,
  cleanupPolicy: ['delete'],
  maxMessageBytes: 1_048_588,
  maxDecompressedMessageBytes: 33_554_432,
  maxDecompressedBatchBytes: 33_554_432,
  allowsOffsetGaps: false,
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: Infinity,
  messageTimestampAfterMaxMs: 3_600_000,
  compressionType: 'producer',
  deleteRetentionMs: dayMs,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Infinity,
  minCleanableDirtyRatio: 0.5,
  fileDeleteDelayMs: 60_000,
  flushMessages: Infinity,
  flushMs: Infinity,
  flushBeforeAck: false,
  remoteStorageEnable: false,
  remoteLogCopyDisable: false,
  localRetentionMs: 7 * dayMs,
  localRetentionBytes: -1,
  keepsWholeLog: false,
  compactsForSpace: false,
};

/** Returns the decompression limit for stored batches, which may have been accepted under a higher limit. */
export function maxStoredPayloadBytes(config: LogConfig): number {
  return Math.max(defaultMaxRecordsBytes, config.maxDecompressedBatchBytes);
}
