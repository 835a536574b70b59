/** A component that receives metadata updates, such as the replicas, coordinators, quotas, ACLs or HTTP views. */
import type { MetadataDelta } from './delta/metadata-delta.ts';
import type { MetadataImage } from './image/metadata-image.ts';

export interface MetadataPublisher {
  readonly name: string;
  /**
   * Called with each new image and the delta that produced it. `delta.image` is the previous image; in the first call
   * it is the empty image. Publishers are called in the order in which they were added, never concurrently. This method
   * must not throw. If it does, the loader logs and counts the error and continues with the next publisher.
   */
  onMetadata(image: MetadataImage, delta: MetadataDelta): void;
  /**
   * Called with the delta of each batch of the log, before any `onMetadata` for it. Unlike `onMetadata`, it is also
   * called while the loader catches up, and never for a snapshot. It must not throw.
   */
  onReplayed?(delta: MetadataDelta): void;
}
