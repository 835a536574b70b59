/** Handles RestoreTopic on the active controller: finds the topic in a checkpoint, and creates a topic from it. */
import type { Settings } from '@tidelog/config';
import { decideRestoreTopic, type Controller } from '@tidelog/controller';
import { Scheduler, type Bucket, type Millis, type World } from '@tidelog/base';
import type { MetadataRecord } from '@tidelog/metadata';
import { ErrorCode, type RequestOf, type ResponseInputOf, type RestoreTopic } from '@tidelog/protocol';
import {
  checkpointsUpToHorizon,
  choiceRequired,
  deletedTopics,
  findOmittedTopic,
  isTiered,
  listRecentCheckpoints,
  NoCheckpointError,
  readBackup,
  remoteTopicRecord,
  topicDeletionDefaults,
  topicSettingNames,
  type CheckpointName,
  type Damage,
  type StoredBackup,
} from '@tidelog/remote';
import type { GroupOffsetReader } from './group-offsets.ts';
import { entriesOf, firstFreeEpoch } from './restored-metadata.ts';

export interface RestoreTopicDeps {
  readonly world: World;
  readonly settings: Settings;
  readonly bucket: Bucket;
  readonly controller: Controller;
  readonly collector: { readonly historyStartKey: string | undefined };
  readonly offsets: GroupOffsetReader;
}

type Request = RequestOf<typeof RestoreTopic>;

/** The search for a deleted topic must end before the request times out, which takes 30 seconds by default. */
const maxSearchMs = 20_000;

/** Rejects with NoCheckpointError or BucketError. */
export async function restoreTopic(
  deps: RestoreTopicDeps,
  request: Request,
): Promise<ResponseInputOf<typeof RestoreTopic>> {
  const backup = await findBackup(deps, request);
  const { checkpoint, image, skipped } = backup;
  const origin = image.topics.get(request.name);
  if (origin === undefined || !isTiered(image, origin)) {
    const [damage] = skipped;
    const cause =
      damage === undefined ? '' : `. An unreadable checkpoint was skipped: ${damage.key}: ${damage.problem}`;
    throw new NoCheckpointError(
      `the checkpoint of ${new Date(checkpoint.time).toISOString()} has no tiered topic ${request.name}: choose a ` +
        `time from "tidelog backup history", and add --newest if it is in a partial period${cause}`,
    );
  }
  const omitted = findOmittedTopic(backup, origin);
  if (omitted !== undefined)
    throw new NoCheckpointError(`${omitted.key}: ${omitted.problem}. Choose an earlier time with --at`);
  if (request.offsetsOnly) {
    const groupOffsets = await deps.offsets.read(backup, origin);
    const errorCode = groupOffsets === undefined ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NONE;
    return { errorCode, time: checkpoint.time, partitions: [], groupOffsets: groupOffsets ?? [], skipped };
  }
  const entries = entriesOf(backup, origin);
  const originEpoch = firstFreeEpoch([origin], 1);
  // An operator may have accepted a loss after the checkpoint.
  const objects = [image, deps.controller.image].flatMap((one) => one.acceptedLosses.get(origin.id)?.objects ?? []);
  const backupRecords = (topicId: string): MetadataRecord[] => [
    ...(objects.length === 0 ? [] : [{ type: 'acceptedLoss' as const, topicId, objects }]),
    ...entries.map(({ partition, pointer }) => ({
      type: 'remotePointer' as const,
      topicId,
      partitionId: partition,
      ...pointer,
    })),
    remoteTopicRecord(topicId, entries, {
      originKey: checkpoint.key,
      originTopicId: origin.id,
      originEpoch,
      inheritedOffsets: entries.map(({ endOffset }) => endOffset),
    }),
  ];
  const restore = {
    name: request.newName,
    origin,
    configs: configsOf(deps, backup, request),
    leaderEpoch: originEpoch + 1,
    backupRecords,
  };
  const outcome = await deps.controller.write(
    (context) => decideRestoreTopic(context, restore),
    (errorCode, errorMessage) => ({ errorCode, errorMessage }),
  );
  return {
    ...outcome,
    time: checkpoint.time,
    partitions: entries.map((entry) => ({ ...entry, partitionIndex: entry.partition })),
    skipped,
  };
}

/** Reads the checkpoint that the request selects, or the last readable one before it. */
async function findBackup(deps: RestoreTopicDeps, request: Request): Promise<StoredBackup> {
  const { world, bucket, settings } = deps;
  const scheduler = Scheduler.of(world);
  const deadline = world.clock.monotonic() + maxSearchMs;
  const all = await listRecentCheckpoints(bucket, deps.collector.historyStartKey);
  const skipped = new Map<string, Damage>();
  const at = request.at >= 0 ? request.at : await findLastBackupTime(deps, request.name, all, deadline, skipped);
  const backup = await readBackup(bucket, { ...request, at, among: all }, scheduler);
  if (backup === undefined) throw new NoCheckpointError('remote.storage.url has no backup yet');
  if (!request.acceptsPartial && at !== undefined && backup.checkpoint.time !== at) {
    // The operator expects all records that the backup had at that time.
    const latest = (await readBackup(bucket, { at, acceptsPartial: true, among: all }, scheduler)) ?? backup;
    if (contentOf(latest, request.name) !== contentOf(backup, request.name))
      throw choiceRequired(backup.checkpoint.time, latest.checkpoint.time);
  }
  // The garbage collector may be deleting the objects of an older checkpoint right now.
  const expired = checkpointsUpToHorizon(
    all,
    settings.current['remote.history.ms'],
    settings.current['remote.tail.interval.ms'],
  );
  const oldest = expired.findLast(({ isConsistent }) => isConsistent || request.acceptsPartial);
  if (oldest !== undefined && oldest.key > backup.checkpoint.key) {
    throw new NoCheckpointError(
      `the history begins at ${new Date(oldest.time).toISOString()}: choose a later time, or raise remote.history.ms`,
    );
  }
  for (const damage of backup.skipped) skipped.set(damage.key, damage);
  return { ...backup, skipped: [...skipped.values()] };
}

/**
 * Returns the time of the last checkpoint before the topic's deletion, or else of the newest one. Adds the unreadable
 * objects to `skipped`.
 */
async function findLastBackupTime(
  { world, bucket, controller }: RestoreTopicDeps,
  name: string,
  all: readonly CheckpointName[],
  deadline: Millis,
  skipped: Map<string, Damage>,
): Promise<Millis | undefined> {
  const existing = Array.from(controller.image.topics, ({ id }) => id);
  const deleted = deletedTopics(bucket, all, { scheduler: Scheduler.of(world), existing, skipped });
  for await (const { topic, lastSeenAt } of deleted) {
    if (topic === name) return lastSeenAt;
    if (world.clock.monotonic() < deadline) continue;
    throw new NoCheckpointError(
      `the search for ${name} among the deleted topics timed out: add --at with its LAST BACKUP from ` +
        '"tidelog backup history"',
    );
  }
  return all.at(-1)?.time;
}

/** Returns a text that differs between two checkpoints if they have other records under the topic name. */
function contentOf(backup: StoredBackup, name: string): string {
  const topic = backup.image.topics.get(name);
  return topic === undefined ? '' : [topic.id, ...entriesOf(backup, topic).map(({ endOffset }) => endOffset)].join();
}

/** The retention is unlimited, because the former one may delete the restored records at once. */
function configsOf(
  { settings, controller }: RestoreTopicDeps,
  { checkpoint, image }: StoredBackup,
  request: Request,
): Map<string, string> {
  const current = topicDeletionDefaults(settings.contextOf(controller.image.configs));
  const changedDefaults = checkpoint.settings.filter(({ name, value }) =>
    current.some((one) => one.name === name && one.value !== value),
  );
  const configs = new Map([
    ...changedDefaults.map(({ name, value }) => [topicSettingNames.get(name) ?? name, value] as const),
    ...image.configs.topic(request.name),
    ['retention.ms', '-1'],
    ['retention.bytes', '-1'],
    ...request.configs.map(({ name, value }) => [name, value] as const),
    ['remote.storage.enable', 'true'],
  ]);
  configs.delete('remote.log.copy.disable');
  return configs;
}
