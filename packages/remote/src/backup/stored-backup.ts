/** Finds and reads checkpoints, for a restore and for the commands that inspect the backup. */
import { BucketError, sleep, type Bucket, type Millis, type Scheduler, type Uuid, type World } from '@tidelog/core';
import { listAll } from '../bucket/list-all.ts';
import { readCheckpoint, type Checkpoint } from '../format/checkpoint.ts';
import { objectFault } from '../format/copies.ts';
import {
  checkpointsPrefix,
  metadataPrefix,
  originalKey,
  parseCheckpointKey,
  partitionId,
  type CheckpointName,
} from '../format/keys.ts';
import { readMetadataObject, type MetadataObject } from '../format/metadata-object.ts';
import { reportTimeoutMs } from './core/round.ts';

/** An object that is missing or corrupt. */
export interface Damage {
  /** The object's key, or a prefix if the key is unknown. */
  readonly key: string;
  readonly problem: string;
}

export interface CheckpointChoice {
  /** A wall-clock time. The checkpoint has no change that was made later. Defaults to the newest checkpoint. */
  readonly at?: Millis | undefined;
  /** Also considers checkpoints that are not consistent. */
  readonly acceptsPartial?: boolean | undefined;
}

export interface StoredBackup extends MetadataObject {
  readonly checkpoint: Checkpoint;
  /** The time of the newest consistent checkpoint up to the chosen one. */
  readonly recoveryPoint: Millis | null;
  readonly newest: CheckpointName;
  /** The unreadable objects of the checkpoints that would otherwise have been chosen. */
  readonly skipped: readonly Damage[];
}

/** The prefix has checkpoints, but none that matches the choice and is readable. */
export class NoCheckpointError extends Error {
  override readonly name = 'NoCheckpointError';
}

export function damageOf({ key, kind, detail }: BucketError): Damage {
  return { key, problem: kind === 'notFound' ? 'the object is missing' : detail };
}

/** Returns the checkpoints after the key `after`, or all of them, oldest first. */
export async function listCheckpoints(bucket: Bucket, after?: string): Promise<CheckpointName[]> {
  const objects = await Array.fromAsync(listAll(bucket, checkpointsPrefix, after));
  return objects.flatMap(({ key }) => parseCheckpointKey(key) ?? []);
}

/** Returns the first of the checkpoints that is neither missing nor corrupt. */
export async function readFirstCheckpoint(
  bucket: Bucket,
  names: Iterable<CheckpointName>,
  scheduler?: Scheduler,
): Promise<Checkpoint | undefined> {
  for (const { key } of names) {
    const checkpoint = await readCheckpoint(bucket, key, scheduler).catch(objectFault);
    if (!(checkpoint instanceof BucketError)) return checkpoint;
  }
  return undefined;
}

/**
 * Reads the newest matching checkpoint and its metadata. Returns undefined if the prefix has no checkpoints.
 * @throws {NoCheckpointError} If no checkpoint matches.
 */
export async function readBackup(
  bucket: Bucket,
  choice: CheckpointChoice = {},
  scheduler?: Scheduler,
): Promise<StoredBackup | undefined> {
  const { at = Infinity, acceptsPartial = false } = choice;
  const all = await listCheckpoints(bucket);
  const newest = all.at(-1);
  if (newest === undefined) return undefined;
  // The exact time of a checkpoint selects it, so that a time from a command's output can be used.
  const inTime = all.filter(({ time, durationMs }) => time + durationMs <= at || time === at);
  const skipped = new Map<string, Damage>();
  for (const { key } of inTime.filter(({ isConsistent }) => isConsistent || acceptsPartial).reverse()) {
    try {
      const checkpoint = await readCheckpoint(bucket, key, scheduler);
      if (skipped.has(checkpoint.imageKey)) continue;
      const metadata = await readMetadataObject(bucket, checkpoint.imageKey, scheduler);
      const recoveryPoint = all.findLast((one) => one.isConsistent && one.key <= key)?.time ?? null;
      return { ...metadata, checkpoint, recoveryPoint, newest, skipped: [...skipped.values()] };
    } catch (error) {
      const damage = damageOf(objectFault(error));
      skipped.set(damage.key, damage);
    }
  }
  const [damage] = skipped.values();
  if (damage !== undefined)
    throw new NoCheckpointError(`no matching checkpoint is readable: ${damage.key}: ${damage.problem}`);
  if (inTime.length > 0)
    throw new NoCheckpointError('no matching checkpoint is consistent: use --newest to accept a partial one');
  const oldest = new Date((all[0] ?? newest).time).toISOString();
  throw new NoCheckpointError(`the history begins at ${oldest}: choose a time that "tidelog remote history" lists`);
}

/** A cluster whose newest checkpoint is older than its interval by this much has stopped, even if clocks differ. */
const maxClockSkewMs: Millis = 300_000;

/** Returns true if a cluster is still writing checkpoints. It normally waits for two of that cluster's intervals. */
export async function isBackupLive(world: Pick<World, 'clock' | 'timers'>, bucket: Bucket): Promise<boolean> {
  const all = (await listCheckpoints(bucket)).reverse();
  const newest = await readFirstCheckpoint(bucket, all);
  if (newest === undefined) return false;
  const { intervalMs, isConsistent, time } = newest;
  const quietMs = 2 * intervalMs + (isConsistent ? 1000 : reportTimeoutMs(intervalMs));
  if (world.clock.wall() - time > quietMs + maxClockSkewMs) return false;
  const deadline = world.clock.monotonic() + quietMs;
  while (world.clock.monotonic() < deadline) {
    await sleep(world, Math.min(intervalMs, 1000));
    if ((await listCheckpoints(bucket, all[0]?.key)).length > 0) return true;
  }
  return false;
}

/** Consecutive checkpoints of one kind. The times are wall-clock times. */
interface HistoryPeriod {
  readonly generation: number;
  readonly from: Millis;
  readonly to: Millis;
  readonly isConsistent: boolean;
  readonly checkpoints: number;
}

interface DeletedTopic {
  readonly topic: string;
  readonly topicId: Uuid;
  /** The time of the last checkpoint that has the topic. */
  readonly lastSeenAt: Millis;
}

export interface BackupHistory {
  readonly periods: readonly HistoryPeriod[];
  readonly deletedTopics: readonly DeletedTopic[];
}

/** Returns the times that can be restored, oldest first, and the deleted topics, most recently deleted first. */
export async function readHistory(bucket: Bucket): Promise<BackupHistory> {
  const all = await listCheckpoints(bucket);
  const intervalMs = (await readFirstCheckpoint(bucket, all.toReversed()))?.intervalMs ?? 0;
  const periods: HistoryPeriod[] = [];
  for (const { generation, time, isConsistent } of all) {
    const last = periods.at(-1);
    const isContinued =
      last?.generation === generation &&
      last.isConsistent === isConsistent &&
      time - last.to < 2 * reportTimeoutMs(intervalMs);
    if (isContinued) periods.splice(-1, 1, { ...last, to: time, checkpoints: last.checkpoints + 1 });
    else periods.push({ generation, from: time, to: time, isConsistent, checkpoints: 1 });
  }
  return { periods, deletedTopics: await Array.fromAsync(deletedTopics(bucket, all)) };
}

/** Yields the tiered topics that an image has and the newest one lacks, most recently deleted first. */
export async function* deletedTopics(
  bucket: Bucket,
  all: readonly CheckpointName[],
  scheduler?: Scheduler,
): AsyncGenerator<DeletedTopic> {
  const imageKeys = new Set(await Array.fromAsync(listAll(bucket, metadataPrefix), ({ key }) => originalKey(key)));
  let seen: Set<Uuid> | undefined;
  for (const key of [...imageKeys].reverse()) {
    const metadata = await readMetadataObject(bucket, key, scheduler).catch(objectFault);
    if (metadata instanceof BucketError) continue;
    const topics = [...metadata.image.topics];
    seen ??= new Set(topics.map(({ id }) => id));
    let last: Checkpoint | undefined;
    for (const { id: topicId, name: topic } of topics) {
      if (seen.has(topicId) || topic === '__transaction_state') continue;
      last ??= await lastCheckpointUpTo(bucket, all, key, scheduler);
      if (last?.partitions.has(partitionId({ topicId, partition: 0 })) !== true) continue;
      seen.add(topicId);
      yield { topic, topicId, lastSeenAt: last.time };
    }
  }
}

/** Finds the last checkpoint whose image is not newer than `imageKey`, by binary search. */
async function lastCheckpointUpTo(
  bucket: Bucket,
  all: readonly CheckpointName[],
  imageKey: string,
  scheduler?: Scheduler,
): Promise<Checkpoint | undefined> {
  let found: Checkpoint | undefined;
  for (let [low, high] = [0, all.length]; low < high;) {
    const middle = (low + high) >> 1;
    const checkpoint = await readFirstCheckpoint(bucket, all.slice(middle, high), scheduler);
    if (checkpoint === undefined || checkpoint.imageKey > imageKey) high = middle;
    else [found, low] = [checkpoint, middle + 1];
  }
  return found;
}
