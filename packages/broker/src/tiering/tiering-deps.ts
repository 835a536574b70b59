/** The dependencies of the write path of tiered storage. */
import type { Bucket } from '@tidelog/core';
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
