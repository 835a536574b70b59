/** Decides whether a cluster may write to its prefix, by comparing its metadata with the claims in the bucket. */
import { RemoteOwnerState, type RemoteOwnerImage } from '@tidelog/metadata';
import type { Claim } from '../../format/keys.ts';

export type OwnershipState =
  /** The node does not know yet, or the cluster has not finished its claim. */
  | 'checking'
  | 'owner'
  /** The cluster was restored and has not been promoted. */
  | 'readOnly'
  /** The latest claim is another cluster's, or the prefix lacks this cluster's claim or backup. */
  | 'foreign';

export interface OwnershipStatus {
  readonly state: OwnershipState;
  /** The generation in the cluster's metadata, if any. */
  readonly generation: number | undefined;
  /** Explains the state and tells the operator what to do. */
  readonly message: string;
}

/** The result of listing the prefix. */
export interface PrefixListing {
  /** The cluster's claim when the listing started. A later claim may be missing from the listing. */
  readonly owner: RemoteOwnerImage | undefined;
  readonly claims: readonly Claim[];
  /** True if the prefix has a checkpoint of a later generation. It counts even if its claim is lost. */
  readonly hasLaterCheckpoint: boolean;
  /** Whether the prefix has this cluster's backup. Undefined until the cluster's first claim has succeeded. */
  readonly isRecognized: boolean | undefined;
}

/** The advice for a missing object while the node does not recognize its prefix. */
export const unrecognizedPrefix: string =
  "The prefix in remote.storage.url does not contain this cluster's backup. " +
  'Correct the URL (docs/operate/backup.md#the-url-is-wrong)';

/** Returns the claims of other clusters that prevent `claim` from succeeding. */
export function rivalsOf(claim: Claim, claims: readonly Claim[]): Claim[] {
  return claims.filter(({ generation, ownerId }) => generation >= claim.generation && ownerId !== claim.ownerId);
}

export function latestGeneration(claims: readonly Claim[]): number {
  return claims.reduce((latest, { generation }) => Math.max(latest, generation), 0);
}

export function isSameOwner(a: RemoteOwnerImage | undefined, b: RemoteOwnerImage | undefined): boolean {
  return a?.generation === b?.generation && a?.ownerId === b?.ownerId && a?.state === b?.state;
}

export function ownershipOf(owner: RemoteOwnerImage | undefined, listing: PrefixListing | undefined): OwnershipStatus {
  const generation = owner?.generation;
  if (owner?.state === RemoteOwnerState.READ_ONLY) {
    if (listing?.isRecognized === false) return { state: 'foreign', generation, message: unrecognizedPrefix };
    const message =
      'this cluster was restored and only reads from remote.storage.url, so it has no backup. ' +
      'Unless this is a drill, run "tidelog backup promote"';
    return { state: 'readOnly', generation, message };
  }
  const isListed = listing !== undefined && isSameOwner(owner, listing.owner);
  const conflict = isListed ? conflictOf(listing) : undefined;
  if (conflict !== undefined) return { state: 'foreign', generation, message: conflict };
  if (isListed && owner?.state === RemoteOwnerState.OWNER) {
    return { state: 'owner', generation, message: `this cluster owns generation ${generation} of remote.storage.url` };
  }
  const message =
    'this cluster has not confirmed yet that it owns remote.storage.url. That requires a reachable bucket, an ' +
    'active controller and the setting on every node';
  return { state: 'checking', generation, message };
}

/** Explains why the cluster cannot own the prefix, or returns undefined if it can. */
function conflictOf({ owner, claims, hasLaterCheckpoint, isRecognized }: PrefixListing): string | undefined {
  const effect = 'This cluster uploads and deletes nothing, so it has no backup';
  // A quorum recovery claims the next generation, but only in the prefix that has the earlier ones.
  if (owner === undefined || (owner.state !== RemoteOwnerState.OWNER && isRecognized !== false)) {
    if (!hasLaterCheckpoint && (owner === undefined ? claims : rivalsOf(owner, claims)).length === 0) return undefined;
    return (
      `remote.storage.url holds the data of another cluster. ${effect}. If that cluster has lost its disks, stop ` +
      'all nodes, move their log directories aside and run "tidelog backup restore". ' +
      'Otherwise give this cluster its own prefix'
    );
  }
  if (!claims.some(({ generation, ownerId }) => generation === owner.generation && ownerId === owner.ownerId)) {
    return (
      `remote.storage.url does not contain this cluster's claim to generation ${owner.generation}: the URL has ` +
      `changed or objects were deleted. ${effect}. Correct the URL, or run "tidelog backup promote --force" if ` +
      'the objects are lost permanently'
    );
  }
  // Another claim to the same generation is harmless: its author has seen this cluster's claim and has withdrawn.
  if (!hasLaterCheckpoint && latestGeneration(claims) === owner.generation) return undefined;
  return (
    `a restored cluster has replaced this one as the owner of remote.storage.url. ${effect}. Move its clients to ` +
    'the restored cluster and stop it. If the promotion was a mistake, stop the restored cluster instead, and run ' +
    '"tidelog backup promote" on this one'
  );
}
