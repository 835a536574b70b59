/** The object store for tiered storage and backup, and the formats of its objects. */
export type { BackupController } from './backup/backup-context.ts';
export { BackupReader } from './backup/backup-reader.ts';
export { listClaims, tryClaim } from './backup/claims.ts';
export { latestGeneration, type OwnershipState, type OwnershipStatus } from './backup/core/ownership.ts';
export { isBackedUp, isTiered, partitionId } from './backup/core/partitions.ts';
export { pendingPartitions, type PendingPartition } from './backup/core/pending-restore.ts';
export type { TailPiece } from './backup/core/tail-index.ts';
export { NodeBackup } from './backup/node-backup.ts';
export { PrefixOwnership } from './backup/prefix-ownership.ts';
export { damageOf, hasGrown, readBackup, type Damage, type StoredBackup } from './backup/stored-backup.ts';
export type { TailSource } from './backup/tail-uploader.ts';
export { verifyBackup, type Verification } from './backup/verify-backup.ts';
export { DeadlineBucket, type BucketFailure } from './bucket/deadline-bucket.ts';
export { listAll } from './bucket/list-all.ts';
export { checkBucket, openBucket, type BucketSettings } from './bucket/open-bucket.ts';
export { loadAhead } from './bucket/load-ahead.ts';
export { withRetries } from './bucket/retrying-bucket.ts';
export { readBody } from './bucket/object-body.ts';
export {
  generationKey,
  generationsPrefix,
  manifestKey,
  metadataKey,
  metadataPrefix,
  parseKey,
  partitionPrefix,
  segmentKey,
  tailKey,
  tailsPrefix,
  topicsPrefix,
  type ParsedKey,
  type RemotePartition,
} from './format/keys.ts';
export { manifestRange, type Manifest, type ManifestPage, type SegmentRange } from './format/manifest.ts';
export { readMetadataObject, type MetadataObject } from './format/metadata-object.ts';
export { ObjectFormat } from './format/object-format.ts';
export { objectSizeOf, type AbortedRange, type RemoteSegment, type SegmentFooter } from './format/segment-format.ts';
export { readFooter, readProducerSnapshot, readSegment } from './format/segment-reader.ts';
export { writeSegment, type SegmentUpload } from './format/segment-writer.ts';
export { compareStamps, formatStamp, parseStamp, Stamps, type Stamp } from './format/stamp.ts';
export { encodeTail, readTailBatches, readTailHeader, type TailEntry, type TailHeader } from './format/tail.ts';
export { Manifests, type ManifestChange } from './manifests.ts';
export { Miss, type ReadContext, type ReadWaiter } from './read/pending-loads.ts';
export { RemoteReader, type TimestampSearch } from './read/remote-reader.ts';
export { MemoryBucket, type BucketRequest } from './testing/memory-bucket.ts';
