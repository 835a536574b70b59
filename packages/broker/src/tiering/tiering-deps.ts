/** The dependencies of the write path of tiered storage. */
import type { Bucket } from '@tidelog/core';
import type { Manifests, OwnershipStatus } from '@tidelog/remote';

/** A node's access to remote storage. */
export interface RemoteStorage {
  readonly bucket: Bucket;
  readonly manifests: Manifests;
  /** `generation` is undefined while this cluster must not write to the bucket. */
  readonly ownership: {
    readonly generation: number | undefined;
    readonly status?: OwnershipStatus;
    readonly isRecognized?: boolean | undefined;
  };
  /** Returns true if remote.skip.corrupt is set and the prefix is recognized, so that a wrong URL skips nothing. */
  readonly skipsCorrupt?: () => boolean;
}

/** Returns true if the cluster writes checkpoints, or will do so without an operator's help. */
export function expectsCheckpoints({ ownership: { status } }: RemoteStorage): boolean {
  return status?.state === 'owner' || status?.state === 'checking';
}
