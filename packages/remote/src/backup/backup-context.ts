/** The dependencies that the background tasks of the backup share on one node. */
import type { Settings } from '@tidelog/config';
import type { Bucket, BucketError, Logger, Metrics, World } from '@tidelog/core';
import type { MetadataImage, MetadataRecord } from '@tidelog/metadata';

export type BackupOperation = 'ownership' | 'tail' | 'metadata' | 'collect';

export interface BackupContext {
  readonly world: Pick<World, 'clock' | 'timers' | 'random'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly bucket: Bucket;
  readonly settings: Settings;
  readonly onBucketError: (operation: BackupOperation, error: BucketError) => void;
  readonly onFatal: (error: Error) => void;
}

/** The part of a controller that the backup uses. */
export interface BackupController {
  readonly isActive: boolean;
  /** The committed metadata. */
  readonly image: MetadataImage;
  /** Commits the records that `decide` returns for the latest metadata. Does nothing on a standby. */
  commit(decide: (image: MetadataImage) => readonly MetadataRecord[]): Promise<void>;
}
