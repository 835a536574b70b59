/**
 * Finds and opens the logs in a directory, yielding to the event loop regularly. After a clean shutdown each log is
 * cheap to open, so they are opened sequentially. Logs that need recovery are opened concurrently.
 */
import { Scheduler, zeroUuid, type TopicPartition, type Uuid } from '@tidelog/base';
import { decodePartitionMetadata } from '../core/recovery/checkpoint-text.ts';
import type { LogConfig } from '../core/log-config.ts';
import {
  isDeletedDirectory,
  originAmong,
  parseMoveDirectory,
  parsePartitionDirectory,
  parseStrayDirectory,
  partitionDirectoryName,
  partitionMetadataFileName,
  type MoveDirectory,
} from '../core/segment-names.ts';
import { loadLog } from '../partition/recovery/log-loader.ts';
import { completeSalvage, salvagedName } from '../partition/recovery/log-salvage.ts';
import { LogState } from '../partition/log-state.ts';
import { PartitionLog } from '../partition/partition-log.ts';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import type { LogContext } from '../shared/log-context.ts';
import { emptyDirectory, namesIn, readIfExists, type DirectoryState } from './directory-files.ts';

export interface LoadDirectory {
  readonly context: LogContext;
  readonly health: DirectoryHealth;
  readonly facts: DirectoryState;
  /** The config that each log uses until its topic config is known. */
  readonly config: LogConfig;
  readonly concurrency: number;
}

export interface OpenLog {
  readonly log: PartitionLog;
  readonly state: LogState;
}

export interface LoadedDirectory {
  readonly loaded: readonly OpenLog[];
  /** The empty directories of deleted logs that the checkpoints still list, for `LogRemover.removeDeleted`. */
  readonly emptied: readonly { readonly name: string; readonly path: string }[];
  /** The missing logs that have moved or are now strays. A crash can precede the checkpoints that drop such a log. */
  readonly renamed: ReadonlySet<string>;
  /** The directories of moves that the previous process did not finish. */
  readonly moves: readonly MoveDirectory[];
}

/** Opens all logs of the directory. Throws DiskError if the directory fails. */
export async function loadLogs(load: LoadDirectory): Promise<LoadedDirectory> {
  const { context, health, facts } = load;
  const { disk } = context.world;
  const clean = facts.cleanBrokerEpoch !== undefined;
  const found: TopicPartition[] = [];
  const missing = namesIn(facts);
  const names = disk.list(health.path);
  for (const name of names) {
    const log = parsePartitionDirectory(name);
    missing.delete(name);
    if (log !== undefined) found.push(log);
  }
  const emptied: { name: string; path: string }[] = [];
  for (const directoryName of names.filter(isDeletedDirectory)) {
    const path = `${health.path}/${directoryName}`;
    const name = originAmong(missing, directoryName);
    if (name === undefined) await disk.removeDirectoryAsync(path);
    else {
      missing.delete(name);
      emptied.push({ name, path });
      await emptyDirectory(disk, path);
    }
  }
  const strayed = names.flatMap((stray) => {
    const name = parseStrayDirectory(stray) && originAmong(missing, stray);
    // A stray directory without a topic ID has only some segments of a log that remained in place.
    return name !== undefined && readTopicId(context, `${health.path}/${stray}`) !== undefined ? name : [];
  });
  const moves = names.flatMap((name) => parseMoveDirectory(name) ?? []);
  const moved = moves.filter(({ kind }) => kind === 'moved').map(partitionDirectoryName);
  const renamed = new Set([...strayed, ...moved.filter((name) => missing.has(name))]);
  for (const name of missing) noteLoss(load, name);
  const loaded: OpenLog[] = [];
  const next = found.values();
  const scheduler = Scheduler.of(context.world);
  const worker = async (): Promise<void> => {
    for (const log of next) {
      loaded.push(await loadOne(load, log));
      if (scheduler.mustYield) await scheduler.yield();
    }
  };
  const workers = clean ? 1 : Math.max(1, load.concurrency);
  const loading = Array.from({ length: workers }, worker);
  await Promise.all(loading).catch(async (error: unknown) => {
    // Loading blocks the event loop, so the other workers must end before the node starts without this directory.
    found.length = 0;
    await Promise.allSettled(loading);
    throw error;
  });
  return { loaded, emptied, renamed, moves };
}

/** Returns the topic ID in a log's directory, unless its file is missing or corrupt. Throws DiskError. */
export function readTopicId({ world }: LogContext, directory: string): Uuid | undefined {
  const path = `${directory}/${partitionMetadataFileName}`;
  return decodePartitionMetadata(path, readIfExists(world.disk, path) ?? '');
}

/** Records a log as lost if the checkpoints show that it had records. `end` is its end offset, if that is known. */
function noteLoss({ health, facts }: LoadDirectory, name: string, end = 0): void {
  const log = parsePartitionDirectory(name);
  const offset = Math.max(end, facts.recoveryPoints.get(name) ?? 0, facts.highWatermarks.get(name) ?? 0);
  if (log !== undefined && offset > (facts.logStarts.get(name) ?? 0)) health.lostLogs.set(name, { ...log, offset });
}

/** Opens one log. Throws DiskError. */
export async function loadOne(load: LoadDirectory, log: TopicPartition): Promise<OpenLog> {
  const { context, health, facts } = load;
  const name = partitionDirectoryName(log);
  const path = `${health.path}/${name}/${partitionMetadataFileName}`;
  const metadata = readIfExists(context.world.disk, path);
  const topicId = decodePartitionMetadata(path, metadata ?? '') ?? zeroUuid;
  const state = new LogState({ ...log, topicId }, load.config, context, health);
  if (context.world.disk.stat(`${state.path}/${salvagedName}`) !== undefined) await completeSalvage(state);
  const unsaved = await loadLog(state, {
    clean: facts.cleanBrokerEpoch !== undefined,
    recoveryPoint: facts.recoveryPoints.get(name),
    logStartOffset: facts.logStarts.get(name),
    highWatermark: facts.highWatermarks.get(name),
  });
  for (const segment of state.segments.all) segment.close();
  // The topic ID becomes durable with the first sync. A replica syncs before it joins the ISR, so an ISR member
  // without that sync has lost only the unsynced end of a new partition.
  const isUnsynced = facts.cleanBrokerEpoch === undefined && (facts.recoveryPoints.get(name) ?? 0) === 0;
  if (topicId === zeroUuid ? !isUnsynced : state.status.hasLostSegments) noteLoss(load, name, state.offsets.end);
  // Formatting creates a Raft log's directory without a topic ID, and that log never becomes a stray.
  if (topicId === zeroUuid && state.sizeInBytes > 0 && !state.options.isRaftLog) {
    const path = `${state.path}/${partitionMetadataFileName}`;
    const fault = metadata === undefined ? 'is missing' : 'is corrupt';
    const problem = `${path} ${isUnsynced ? 'was not synced' : fault}, so the log's topic ID is unknown`;
    context.logger.warn({ log: name, path }, `${problem}. The broker keeps the files as a stray log`);
  }
  const cleanPoint = facts.cleanPoints.get(name);
  if (cleanPoint !== undefined) state.maintenance.onLoaded(Math.min(cleanPoint, state.offsets.end));
  // Sync partition.metadata again. The previous process may not have synced it, and a log that loses its topic ID is
  // treated as stray. A clean shutdown has synced it with the log's records, if there are any.
  const isMetadataUnsynced = metadata !== undefined && (unsaved.isRecovered || state.sizeInBytes === 0);
  return { log: new PartitionLog(state, { ...unsaved, isMetadataUnsynced }), state };
}

/** Opens a closed log again, as after an unclean shutdown. Throws DiskError, also if `removed` interrupts it. */
export async function reload(closed: LogState, logStartOffset: number, removed: AbortSignal): Promise<OpenLog> {
  const { identity, config, context, directory, offsets, path } = closed;
  if ((await context.world.disk.statAsync(`${path}/${salvagedName}`)) !== undefined) await completeSalvage(closed);
  const state = new LogState(identity, config, context, directory, await prefetch(closed));
  // File handles are cached by path, so a recreated log would share them.
  const closeFiles = (): void => {
    state.files.close();
    context.producerBudget.remove(state);
    for (const segment of state.segments.all) segment.close();
  };
  if (removed.aborted) closeFiles();
  removed.addEventListener('abort', closeFiles);
  const { recoveryPoint, highWatermark } = offsets;
  const unsaved = await loadLog(state, { clean: false, recoveryPoint, logStartOffset, highWatermark });
  return { log: new PartitionLog(state, { ...unsaved, isMetadataUnsynced: true }), state };
}

/** Reads what the loader needs after a salvage. Returns undefined if a failed one has left more files to load. */
async function prefetch({ context, path, epochFile }: LogState): Promise<LogState['prefetched']> {
  const { disk } = context.world;
  const names = await disk.listAsync(path);
  if (names.some((name) => /\.(swap|summary|snapshot)$/.test(name))) return undefined;
  const paths = names.map((name) => `${path}/${name}`);
  const stats = new Map(await Array.fromAsync(paths, async (one) => [one, await disk.statAsync(one)] as const));
  const empty = Buffer.alloc(0);
  const epochs = stats.has(epochFile.path) ? await disk.readFileAsync(epochFile.path) : empty;
  return {
    list: () => names,
    stat: (one) => stats.get(one),
    readFile: (one) => (one === epochFile.path ? epochs : empty),
  };
}
