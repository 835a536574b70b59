/** Finds and reads checkpoints, for a restore and for the commands that inspect the backup. */
import {
  BucketError,
  sleep,
  transactionTopic,
  type Bucket,
  type Millis,
  type Scheduler,
  type Uuid,
  type World,
} from '@tidelog/base';
import type { TopicImage } from '@tidelog/metadata';
import { listAll } from '../bucket/list-all.ts';
import { loadAhead } from '../bucket/load-ahead.ts';
import { readCheckpoint, readImageKey, type Checkpoint } from '../format/checkpoint.ts';
import { bucketError, objectFault } from '../format/copies.ts';
import {
  areConsecutive,
  checkpointsPrefix,
  dryRunsPrefix,
  keyBefore,
  parseCheckpointKey,
  parseKey,
  partitionId,
  type CheckpointName,
} from '../format/keys.ts';
import { readMetadataObject, type MetadataObject } from '../format/metadata-object.ts';
import { isTiered } from './core/partitions.ts';
import { reportTimeoutMs, stepTimeoutMs } from './core/round.ts';

/** How often `isBackupLive` lists the checkpoints. */
const livenessPollMs: Millis = 1000;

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
  /** The checkpoints to choose from, if the caller has already listed them. */
  readonly among?: readonly CheckpointName[] | undefined;
}

export interface StoredBackup extends MetadataObject {
  readonly checkpoint: Checkpoint;
  /** The time of the newest consistent checkpoint up to the chosen one. */
  readonly consistentAt: Millis | null;
  /** The time of the newest checkpoint up to `at`, which may be partial. */
  readonly latestTime: Millis;
  /** The unreadable objects of the checkpoints that would otherwise have been chosen. */
  readonly skipped: readonly Damage[];
}

/** The prefix has data, but no checkpoint that matches the choice and is readable. */
export class NoCheckpointError extends Error {
  override readonly name = 'NoCheckpointError';
}

/** If the last consistent checkpoint is older than a partial one by more than this, the operator must choose. */
const maxImplicitLossMs: Millis = 300_000;
const maxImplicitRounds = 12;
const concurrentImages = 16;
const useWritingVersion = 'Use the version of Tidelog that wrote it';

export function damageOf({ key, kind, detail }: BucketError): Damage {
  return { key, problem: kind === 'notFound' && !key.endsWith('/') ? 'the object is missing' : detail };
}

/**
 * A partial checkpoint omits a restored topic whose origin the controller could not read. Returns that damage, because
 * a restore from this checkpoint would leave the topic empty.
 */
export function findOmittedTopic({ checkpoint, image }: StoredBackup, topic: TopicImage): Damage | undefined {
  const key = image.remoteTopics.get(topic.id)?.originKey ?? '';
  const hasEntries = checkpoint.partitions.has(partitionId({ topicId: topic.id, partition: 0 }));
  if (key === '' || hasEntries || !isTiered(image, topic)) return undefined;
  return { key, problem: `the object was unreadable, so the chosen checkpoint lacks all records of ${topic.name}` };
}

/**
 * Returns the checkpoints after the key `after`, or all of them, oldest first. In a versioned bucket, listing all of
 * them can take minutes, because the store first skips a delete marker for every checkpoint that has ever expired.
 */
export async function listCheckpoints(bucket: Bucket, after?: string): Promise<CheckpointName[]> {
  const objects = await Array.fromAsync(listAll(bucket, checkpointsPrefix, after));
  return objects.flatMap(({ key }) => {
    const name = parseCheckpointKey(key);
    // Other programs leave files such as .DS_Store or <key>.partial, which are ignored.
    if (name === undefined && /^checkpoints\/\d[\w-]*$/.test(key))
      throw new BucketError('unknownFormat', key, `the checkpoint's key has an unknown format. ${useWritingVersion}`);
    return name ?? [];
  });
}

/** Returns the checkpoint `key` and the later ones. If there are none, it returns all checkpoints. */
export async function listRecentCheckpoints(bucket: Bucket, key = ''): Promise<CheckpointName[]> {
  const recent = key === '' ? [] : await listCheckpoints(bucket, keyBefore(key));
  return recent.length > 0 ? recent : listCheckpoints(bucket);
}

/** Like `listCheckpoints`, but throws NoCheckpointError if the prefix has data and no checkpoint. */
async function listBackup(bucket: Bucket, listed?: readonly CheckpointName[]): Promise<readonly CheckpointName[]> {
  const all = listed ?? (await listCheckpoints(bucket));
  if (all.length > 0) return all;
  const other = (await bucket.list('')).objects.find(
    ({ key }) => !isFolderMarker(key) && !key.startsWith(dryRunsPrefix) && parseKey(key)?.kind !== 'generation',
  );
  if (other === undefined) return [];
  throw new NoCheckpointError(
    `the prefix has objects such as ${other.key}, but no checkpoint. Check remote.storage.url. If it is correct, ` +
      'the checkpoints are missing, or another version of Tidelog has written the backup in an unknown format',
  );
}

/** A web console creates an empty object for a folder. That of the prefix itself has the empty key. */
function isFolderMarker(key: string): boolean {
  return key === '' || key.endsWith('/');
}

/** Returns the first of the checkpoints that is neither missing nor corrupt. Adds the faults to `skipped`. */
export async function readFirstCheckpoint(
  bucket: Pick<Bucket, 'get'>,
  names: Iterable<CheckpointName>,
  scheduler?: Scheduler,
  skipped?: Map<string, Damage>,
): Promise<Checkpoint | undefined> {
  for (const { key } of names) {
    const checkpoint = await readCheckpoint(bucket, key, scheduler).catch(objectFault);
    if (!(checkpoint instanceof BucketError)) return checkpoint;
    skipped?.set(checkpoint.key, damageOf(checkpoint));
  }
  return undefined;
}

/**
 * Reads the newest matching checkpoint and its metadata. Returns undefined if the prefix has no data.
 * @throws {NoCheckpointError} If no checkpoint matches, or the last consistent one is much older than the others.
 */
export async function readBackup(
  bucket: Bucket,
  choice: CheckpointChoice = {},
  scheduler?: Scheduler,
): Promise<StoredBackup | undefined> {
  const { at = Infinity, acceptsPartial = false } = choice;
  const all = await listBackup(bucket, choice.among);
  const newest = all.at(-1);
  if (newest === undefined) return undefined;
  // The exact time of a checkpoint selects it, so that a time from a command's output can be used. Later
  // checkpoints have earlier times if the clock was set back, or if the next controller's clock is behind.
  const exact = all.findLastIndex(({ time }) => time === at);
  const inTime = exact >= 0 ? all.slice(0, exact + 1) : all.filter(({ time, durationMs }) => time + durationMs <= at);
  const skipped = new Map<string, Damage>();
  const candidates = acceptsPartial ? inTime : await consistentAncestors(bucket, inTime, scheduler);
  const found = await readLastBackup(bucket, candidates, scheduler, skipped);
  if (found !== undefined) {
    const { checkpoint } = found;
    const later = inTime.filter(({ key }) => key > checkpoint.key);
    const { time: latestTime } = later.at(-1) ?? checkpoint;
    const lossMs = later.reduce((sum, { time }, i) => sum + Math.max(0, time - (later[i - 1] ?? checkpoint).time), 0);
    if (!acceptsPartial && later.length > maxImplicitRounds && lossMs > maxImplicitLossMs)
      throw choiceRequired(checkpoint.time, latestTime);
    const consistentAt = checkpoint.consistentAt === 0 ? null : checkpoint.consistentAt;
    return { ...found, consistentAt, latestTime, skipped: [...skipped.values()] };
  }
  const [damage] = skipped.values();
  if (damage !== undefined)
    throw new NoCheckpointError(`no matching checkpoint is readable: ${damage.key}: ${damage.problem}`);
  if (inTime.length > 0)
    throw new NoCheckpointError('no matching checkpoint is consistent: use --newest to accept a partial one');
  const oldest = new Date((all[0] ?? newest).time).toISOString();
  throw new NoCheckpointError(`the history begins at ${oldest}: choose a time that "tidelog backup history" lists`);
}

/** Returns the last of the checkpoints that is readable together with its metadata. Adds the faults to `skipped`. */
export async function readLastBackup(
  bucket: Bucket,
  names: readonly CheckpointName[],
  scheduler?: Scheduler,
  skipped: Map<string, Damage> = new Map(),
): Promise<(MetadataObject & Pick<StoredBackup, 'checkpoint'>) | undefined> {
  for (const { key } of names.toReversed()) {
    try {
      const checkpoint = await readCheckpoint(bucket, key, scheduler);
      if (skipped.has(checkpoint.imageKey)) continue;
      return { ...(await readMetadataObject(bucket, checkpoint.imageKey, scheduler)), checkpoint };
    } catch (error) {
      const damage = damageOf(objectFault(error));
      skipped.set(damage.key, damage);
    }
  }
  return undefined;
}

/**
 * Returns the consistent checkpoints that the last one continues. Those of an earlier generation can also be from a
 * cluster whose promotion was undone, or from after the time that was restored.
 */
export async function consistentAncestors(
  bucket: Bucket,
  names: readonly CheckpointName[],
  scheduler?: Scheduler,
): Promise<CheckpointName[]> {
  const consistent = names.filter(({ isConsistent }) => isConsistent);
  const last =
    consistent.at(-1)?.generation === names.at(-1)?.generation
      ? undefined
      : await readFirstCheckpoint(bucket, names.toReversed(), scheduler);
  if (last === undefined) return consistent;
  const { key } = consistent.findLast(({ time }) => time === last.consistentAt) ?? last;
  return consistent.filter((one) => one.key <= key && one.time <= last.consistentAt);
}

/** Returns the error that makes the operator choose between a consistent checkpoint and a later partial one. */
export function choiceRequired(consistentTime: Millis, partialTime: Millis): NoCheckpointError {
  const [consistent, partial] = [consistentTime, partialTime].map((time) => new Date(time).toISOString());
  return new NoCheckpointError(
    `the last consistent checkpoint is from ${consistent}, but some partitions were backed up until ${partial}. ` +
      `Choose --at ${consistent} for the consistent state, or add --newest for the newest data`,
  );
}

/**
 * Returns true if a cluster is still writing checkpoints. It waits until that cluster's next round has timed out, and
 * for two of its intervals even if the newest checkpoint seems old, because that cluster's clock may be behind.
 * `listed` ends with the newest checkpoint.
 */
export async function isBackupLive(
  world: Pick<World, 'clock' | 'timers'>,
  bucket: Bucket,
  listed: readonly CheckpointName[],
): Promise<boolean> {
  const all = listed.toReversed();
  const newest = await readFirstCheckpoint(bucket, all);
  if (newest === undefined) return false;
  const { intervalMs, isConsistent, time, elapsedMs = 0 } = newest;
  const roundMs = stepTimeoutMs + reportTimeoutMs(intervalMs);
  // A round that takes longer than the interval delays the next one. Only the previous round's period includes the
  // upload of a checkpoint.
  const periodMs = isConsistent ? Math.min(time - (all[1]?.time ?? -Infinity), roundMs) : Infinity;
  const dueInMs = time + Math.max(intervalMs, elapsedMs, periodMs) + roundMs - world.clock.wall();
  const quietMs = Math.max(2 * intervalMs + livenessPollMs, Math.min(dueInMs, intervalMs + roundMs));
  const deadline = world.clock.monotonic() + quietMs;
  while (world.clock.monotonic() < deadline) {
    await sleep(world, Math.min(intervalMs, livenessPollMs));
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

interface BackupHistory {
  readonly periods: readonly HistoryPeriod[];
  readonly deletedTopics: readonly DeletedTopic[];
}

/** Returns the times that can be restored, oldest first, and the deleted topics, most recently deleted first. */
export async function readHistory(bucket: Bucket): Promise<BackupHistory> {
  const all = await listBackup(bucket);
  const intervalMs = (await readFirstCheckpoint(bucket, all.toReversed()))?.intervalMs ?? 0;
  const periods: HistoryPeriod[] = [];
  for (const { generation, time, isConsistent } of all) {
    const last = periods.at(-1);
    const isContinued =
      last?.generation === generation &&
      last.isConsistent === isConsistent &&
      time >= last.to &&
      time - last.to < 2 * reportTimeoutMs(intervalMs);
    if (isContinued) periods.splice(-1, 1, { ...last, to: time, checkpoints: last.checkpoints + 1 });
    else periods.push({ generation, from: time, to: time, isConsistent, checkpoints: 1 });
  }
  return { periods, deletedTopics: await Array.fromAsync(deletedTopics(bucket, all)) };
}

interface DeletedTopicSearch {
  readonly scheduler?: Scheduler;
  /** Replaces the topic IDs of the newest checkpoint, which can still have a topic that was just deleted. */
  readonly existing?: Iterable<Uuid>;
  /** Receives the unreadable objects by key. Their checkpoints may have had a later state of a deleted topic. */
  readonly skipped?: Map<string, Damage>;
}

/**
 * Yields the tiered topics that a checkpoint has and the newest one lacks, most recently deleted first. The keys show
 * after which checkpoints a topic can have disappeared, so only those are read.
 */
export async function* deletedTopics(
  bucket: Bucket,
  all: readonly CheckpointName[],
  { scheduler, existing, skipped }: DeletedTopicSearch = {},
): AsyncGenerator<DeletedTopic> {
  const newestFirst = all.toReversed();
  const candidates = newestFirst.entries().filter(([index, name]) => {
    const next = newestFirst[index - 1];
    return next === undefined || next.dropsTopic || next.isRoot || !areConsecutive(name, next);
  });
  // A decoded image can take tens of MiB of heap, so only the downloads are concurrent.
  const loads = loadAhead(candidates, concurrentImages, async ([index, { key }]) => ({
    index,
    cache: await prefetch(bucket, key),
  }));
  let seen = existing && new Set(existing);
  for await (const { index, cache } of loads) {
    const checkpoint = await readFirstCheckpoint(cache, newestFirst.values().drop(index), scheduler, skipped);
    if (checkpoint === undefined) continue;
    const metadata = await readMetadataObject(cache, checkpoint.imageKey, scheduler).catch(objectFault);
    if (metadata instanceof BucketError) {
      skipped?.set(metadata.key, damageOf(metadata));
      continue;
    }
    const { image } = metadata;
    seen ??= new Set(Array.from(image.topics, ({ id }) => id));
    for (const { id: topicId, name: topic } of image.topics) {
      const isTiered = checkpoint.partitions.has(partitionId({ topicId, partition: 0 }));
      if (seen.has(topicId) || !isTiered || topic === transactionTopic) continue;
      seen.add(topicId);
      yield { topic, topicId, lastSeenAt: checkpoint.time };
    }
  }
}

/** Downloads a checkpoint and its image into a cache of whole objects. The cache also repeats failures. */
async function prefetch(bucket: Bucket, checkpointKey: string): Promise<Pick<Bucket, 'get'>> {
  const responses = new Map<string, Promise<Buffer>>();
  const get = (key: string): Promise<Buffer> => {
    const response = responses.get(key) ?? bucket.get(key);
    responses.set(key, response);
    return response;
  };
  await readImageKey({ get }, checkpointKey).then(get).catch(bucketError);
  return { get };
}
