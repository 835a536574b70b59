/** Decides whether a cluster may write to its prefix, by comparing its metadata with the claims in the bucket. */
import { unreachable } from '@tidelog/core';
import { RemoteOwnerState, type RemoteOwnerImage } from '@tidelog/metadata';
import type { Claim } from '../../format/keys.ts';

export type OwnershipState =
  /** The node does not know yet, or the cluster has not finished its claim. */
  | 'checking'
  | 'owner'
  /** The cluster was restored for a drill. */
  | 'readOnly'
  /** The prefix belongs to an unrelated cluster. */
  | 'foreign'
  /** A restore has started a newer generation. */
  | 'superseded'
  /** The bucket has newer metadata of this generation than the cluster itself. */
  | 'outdated'
  /** The prefix has no claims, although this cluster has claimed it. */
  | 'missing';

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
  /** The offset of a metadata image in the bucket that was ahead of the node's own, or -1. */
  readonly aheadOffset: number;
}

/** Returns the claims of other clusters that prevent `claim` from succeeding. */
export function rivalsOf(claim: Claim, claims: readonly Claim[]): Claim[] {
  return claims.filter(({ generation, ownerId }) => generation >= claim.generation && ownerId !== claim.ownerId);
}

export function latestGeneration(claims: readonly Claim[]): number {
  return claims.reduce((latest, { generation }) => Math.max(latest, generation), 0);
}

/** Returns the generation that a cluster must claim to take the prefix over. */
export function nextGeneration(own: number | undefined, claims: readonly Claim[]): number {
  return Math.max(own ?? 0, latestGeneration(claims)) + 1;
}

export function isSameOwner(a: RemoteOwnerImage | undefined, b: RemoteOwnerImage | undefined): boolean {
  return a?.generation === b?.generation && a?.ownerId === b?.ownerId && a?.state === b?.state;
}

export function ownershipOf(
  image: { readonly offset: number; readonly remoteOwner: RemoteOwnerImage | undefined },
  listing: PrefixListing | undefined,
): OwnershipStatus {
  const state = stateOf(image.remoteOwner, image.offset, listing);
  const generation = image.remoteOwner?.generation;
  return { state, generation, message: messageOf(state, generation, listing?.claims ?? []) };
}

function stateOf(
  owner: RemoteOwnerImage | undefined,
  offset: number,
  listing: PrefixListing | undefined,
): OwnershipState {
  if (owner?.state === RemoteOwnerState.READ_ONLY) return 'readOnly';
  if (listing === undefined || !isSameOwner(owner, listing.owner)) return 'checking';
  const { claims, aheadOffset } = listing;
  if (owner === undefined) return claims.length > 0 || aheadOffset >= 0 ? 'foreign' : 'checking';
  if (owner.state === RemoteOwnerState.CLAIMING) return rivalsOf(owner, claims).length > 0 ? 'foreign' : 'checking';
  if (!claims.some(({ generation, ownerId }) => generation === owner.generation && ownerId === owner.ownerId)) {
    return claims.length > 0 ? 'foreign' : 'missing';
  }
  // Another claim to the same generation is harmless: its author has seen this cluster's claim and has withdrawn.
  if (latestGeneration(claims) > owner.generation) return 'superseded';
  if (owner.state === RemoteOwnerState.OUTDATED) return 'outdated';
  // If the bucket has newer metadata, either this node lags or the cluster is outdated. Only the active controller can
  // determine which.
  return offset < aheadOffset ? 'checking' : 'owner';
}

function messageOf(state: OwnershipState, generation: number | undefined, claims: readonly Claim[]): string {
  const effect = 'This cluster uploads and deletes nothing, so it has no backup';
  const takeOver = `set remote.storage.claim.generation=${nextGeneration(generation, claims)} on the controllers`;
  switch (state) {
    case 'checking':
      return (
        'this cluster has not confirmed yet that it owns remote.storage.url. That requires a reachable bucket, an ' +
        'active controller and the setting on every node'
      );
    case 'owner':
      return `this cluster owns generation ${generation} of remote.storage.url`;
    case 'readOnly':
      return 'this cluster was restored with --read-only. It reads from remote.storage.url, but never changes it';
    case 'foreign':
      return (
        `remote.storage.url holds the data of another cluster. ${effect}. If that cluster has lost its disks, stop ` +
        'all nodes, empty their log directories and run "tidelog restore". Otherwise give this cluster its own prefix'
      );
    case 'superseded':
      return (
        `a restore has replaced this cluster (generation ${generation}) with generation ${latestGeneration(claims)} ` +
        `of remote.storage.url. ${effect}. Move its clients to the restored cluster and stop it. If the restore was ` +
        `a mistake, discard the restored cluster instead, and ${takeOver} of this one`
      );
    case 'outdated':
      return (
        'remote.storage.url is ahead of this cluster, which was probably started from volume snapshots. ' +
        `${effect}. Run "tidelog restore" to get the newer state, or ${takeOver} to discard it`
      );
    case 'missing':
      return (
        `remote.storage.url does not contain this cluster's claim to generation ${generation}: the URL has changed ` +
        `or objects were deleted. ${effect}. Correct the URL, or ${takeOver} if the objects are lost permanently`
      );
    default:
      return unreachable(state);
  }
}
