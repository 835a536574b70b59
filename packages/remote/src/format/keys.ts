/**
 * The layout of a bucket, below the prefix in `remote.storage.url`.
 *
 *   generations/<n>-<owner id>-<nonce>
 *   checkpoints/<generation>-<sequence>-<time>-<duration>-<consistent or partial>[-root]
 *   dry-runs/<nonce>
 *   metadata/<stamp>
 *   tails/<broker>/<stamp>
 *   topics/<topic id>/<partition>/<base offset>-<stamp>.segment
 *   topics/<topic id>/<partition>/<base offset>-<stamp>.page
 *   topics/<topic id>/<partition>/<stamp>.manifest
 *
 * Each metadata image, page and manifest also exists as `<key>.copy`. The copies of the checkpoints are under
 * `checkpoint-copies/`, so that they do not lengthen the listings of the history.
 */
import type { Uuid } from '@tidelog/base';
import { formatStamp, padded, parseStamp, type Stamp } from './stamp.ts';

/** Objects are filed under the topic ID, so a recreated topic shares nothing with the deleted one. */
export interface RemotePartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

export function partitionId({ topicId, partition }: RemotePartition): string {
  return `${topicId}/${partition}`;
}

/** A cluster's claim to one generation of the prefix. */
export interface Claim {
  readonly generation: number;
  readonly ownerId: Uuid;
}

/** The properties of a checkpoint that its key contains. */
export interface CheckpointName {
  readonly key: string;
  readonly generation: number;
  readonly sequence: number;
  /** The wall-clock time at which the round began. Its offsets were read within `durationMs` after that. */
  readonly time: number;
  readonly durationMs: number;
  readonly isConsistent: boolean;
  /** True if the checkpoint may refer to old objects that its predecessor does not refer to. */
  readonly isRoot: boolean;
  /** True if the checkpoint lacks a topic that its predecessor has. */
  readonly dropsTopic: boolean;
}

export type ParsedKey =
  | (CheckpointName & { readonly kind: 'checkpoint' })
  | (Claim & { readonly kind: 'generation' })
  | { readonly kind: 'metadata'; readonly stamp: Stamp }
  | { readonly kind: 'tail'; readonly brokerId: number; readonly stamp: Stamp }
  | (RemotePartition & { readonly kind: 'manifest'; readonly stamp: Stamp })
  | (RemotePartition & { readonly kind: 'segment' | 'page'; readonly baseOffset: number; readonly stamp: Stamp });

export const copySuffix = '.copy';
export const checkpointsPrefix = 'checkpoints/';
export const checkpointCopiesPrefix = 'checkpoint-copies/';
/** The test objects of `tidelog server --dry-run`. One that is left behind has no meaning. */
export const dryRunsPrefix = 'dry-runs/';
export const generationsPrefix = 'generations/';
export const metadataPrefix = 'metadata/';
export const topicsPrefix = 'topics/';

/** Returns the prefix of one broker's tails, or of all tails. */
export function tailsPrefix(brokerId?: number): string {
  return brokerId === undefined ? 'tails/' : `tails/${brokerId}/`;
}

function partitionPrefix({ topicId, partition }: RemotePartition): string {
  return `${topicsPrefix}${topicId}/${partition}/`;
}

/**
 * Returns the key of a claim. Each attempt uses its own `nonce`, so that a delayed DELETE from a failed attempt cannot
 * remove the claim of a later one.
 */
export function generationKey({ generation, ownerId }: Claim, nonce: Buffer): string {
  return `${generationsPrefix}${padded(generation, 'generation')}-${ownerId}-${nonce.toString('hex')}`;
}

export function checkpointKey(name: Omit<CheckpointName, 'key'>): string {
  const { generation, sequence, time, durationMs, isConsistent, isRoot, dropsTopic } = name;
  const flags = `${isConsistent ? 'consistent' : 'partial'}${isRoot ? '-root' : ''}${dropsTopic ? '-drops' : ''}`;
  const position = `${padded(generation, 'generation')}-${padded(sequence, 'sequence')}`;
  return `${checkpointsPrefix}${position}-${time}-${durationMs}-${flags}`;
}

export function parseCheckpointKey(key: string): CheckpointName | undefined {
  const match = /^checkpoints\/(\d{6})-(\d{12})-(\d+)-(\d+)-(consistent|partial)(-root)?(-drops)?$/.exec(key);
  if (match === null) return undefined;
  const [, generation, sequence, time, durationMs, consistency, root, drops] = match;
  return {
    key,
    generation: Number(generation),
    sequence: Number(sequence),
    time: Number(time),
    durationMs: Number(durationMs),
    isConsistent: consistency === 'consistent',
    isRoot: root !== undefined,
    dropsTopic: drops !== undefined,
  };
}

/** Returns true if no content is missing between two checkpoints. A repeated checkpoint keeps its sequence number. */
export function areConsecutive(previous: CheckpointName | undefined, next: CheckpointName): boolean {
  return previous?.generation === next.generation && next.sequence <= previous.sequence + 1;
}

/** Returns the position after which a listing starts with `key`. */
export function keyBefore(key: string): string {
  return key.slice(0, -1);
}

export function copyKey(key: string): string {
  return key.replace(checkpointsPrefix, checkpointCopiesPrefix) + copySuffix;
}

/** Returns the key of the object that `key` is a copy of, or `key` itself. */
export function originalKey(key: string): string {
  return key.endsWith(copySuffix)
    ? key.slice(0, -copySuffix.length).replace(checkpointCopiesPrefix, checkpointsPrefix)
    : key;
}

export function metadataKey(stamp: Stamp): string {
  return metadataPrefix + formatStamp(stamp);
}

export function tailKey(brokerId: number, stamp: Stamp): string {
  return tailsPrefix(brokerId) + formatStamp(stamp);
}

export function segmentKey(partition: RemotePartition, baseOffset: number, stamp: Stamp): string {
  return `${partitionPrefix(partition)}${padded(baseOffset, 'baseOffset')}-${formatStamp(stamp)}.segment`;
}

export function pageKey(partition: RemotePartition, baseOffset: number, stamp: Stamp): string {
  return `${partitionPrefix(partition)}${padded(baseOffset, 'baseOffset')}-${formatStamp(stamp)}.page`;
}

export function manifestKey(partition: RemotePartition, stamp: Stamp): string {
  return `${partitionPrefix(partition)}${formatStamp(stamp)}.manifest`;
}

/** Returns undefined for a key that Tidelog does not write. */
export function parseKey(keyOrCopy: string): ParsedKey | undefined {
  const key = originalKey(keyOrCopy);
  const checkpoint = parseCheckpointKey(key);
  if (checkpoint !== undefined) return { kind: 'checkpoint', ...checkpoint };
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
