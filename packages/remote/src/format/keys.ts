/**
 * The layout of a bucket, below the prefix in `remote.storage.url`.
 *
 *   generations/<n>-<owner id>-<nonce>
 *   metadata/<stamp>
 *   tails/<broker>/<stamp>
 *   topics/<topic id>/<partition>/<base offset>-<stamp>.segment
 *   topics/<topic id>/<partition>/<base offset>-<stamp>.page
 *   topics/<topic id>/<partition>/<stamp>.manifest
 */
import type { Uuid } from '@tidelog/core';
import { formatStamp, padded, parseStamp, type Stamp } from './stamp.ts';

/** Objects are filed under the topic ID, so a recreated topic shares nothing with the deleted one. */
export interface RemotePartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** A cluster's claim to one generation of the prefix. */
export interface Claim {
  readonly generation: number;
  readonly ownerId: Uuid;
}

export type ParsedKey =
  | (Claim & { readonly kind: 'generation' })
  | { readonly kind: 'metadata'; readonly stamp: Stamp }
  | { readonly kind: 'tail'; readonly brokerId: number; readonly stamp: Stamp }
  | (RemotePartition & { readonly kind: 'manifest'; readonly stamp: Stamp })
  | (RemotePartition & { readonly kind: 'segment' | 'page'; readonly baseOffset: number; readonly stamp: Stamp });

export const generationsPrefix = 'generations/';
export const metadataPrefix = 'metadata/';
export const topicsPrefix = 'topics/';

/** Returns the prefix of one broker's tails, or of all tails. */
export function tailsPrefix(brokerId?: number): string {
  return brokerId === undefined ? 'tails/' : `tails/${brokerId}/`;
}

export function partitionPrefix({ topicId, partition }: RemotePartition): string {
  return `${topicsPrefix}${topicId}/${partition}/`;
}

/**
 * Returns the key of a claim. Each attempt uses its own `nonce`, so that a delayed DELETE from a failed attempt cannot
 * remove the claim of a later one.
 */
export function generationKey({ generation, ownerId }: Claim, nonce: Buffer): string {
  return `${generationsPrefix}${padded(generation, 6)}-${ownerId}-${nonce.toString('hex')}`;
}

export function metadataKey(stamp: Stamp): string {
  return metadataPrefix + formatStamp(stamp);
}

export function tailKey(brokerId: number, stamp: Stamp): string {
  return tailsPrefix(brokerId) + formatStamp(stamp);
}

export function segmentKey(partition: RemotePartition, baseOffset: number, stamp: Stamp): string {
  return `${partitionPrefix(partition)}${padded(baseOffset, 20)}-${formatStamp(stamp)}.segment`;
}

export function pageKey(partition: RemotePartition, baseOffset: number, stamp: Stamp): string {
  return `${partitionPrefix(partition)}${padded(baseOffset, 20)}-${formatStamp(stamp)}.page`;
}

export function manifestKey(partition: RemotePartition, stamp: Stamp): string {
  return `${partitionPrefix(partition)}${formatStamp(stamp)}.manifest`;
}

/** Returns undefined for a key that Tidelog does not write. */
export function parseKey(key: string): ParsedKey | undefined {
  const [, generation, ownerId = ''] = /^generations\/(\d{6})-([\w-]{22})-[\da-f]+$/.exec(key) ?? [];
  if (generation !== undefined) return { kind: 'generation', generation: Number(generation), ownerId };
  if (key.startsWith(topicsPrefix)) return parsePartitionKey(key);
  const [, brokerId, text = ''] = /^(?:metadata|tails\/(\d+))\/(.+)$/.exec(key) ?? [];
  const stamp = parseStamp(text);
  if (stamp === undefined) return undefined;
  return brokerId === undefined ? { kind: 'metadata', stamp } : { kind: 'tail', brokerId: Number(brokerId), stamp };
}

function parsePartitionKey(key: string): ParsedKey | undefined {
  const [, topicId = '', partition, baseOffset, text = '', kind] =
    /^topics\/([\w-]{22})\/(\d+)\/(?:(\d{20})-)?(.+)\.(\w+)$/.exec(key) ?? [];
  const stamp = parseStamp(text);
  if (stamp === undefined) return undefined;
  const common = { topicId, partition: Number(partition), stamp };
  if (baseOffset === undefined) return kind === 'manifest' ? { kind, ...common } : undefined;
  return kind === 'segment' || kind === 'page' ? { kind, ...common, baseOffset: Number(baseOffset) } : undefined;
}
