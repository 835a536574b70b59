/** Prepares the log directories of the node on which `tidelog backup restore` runs. */
import { metadataTopic, metadataTopicId, type Disk } from '@tidelog/base';
import { defaultLogConfig, ignoresCase, listJournalFiles, type LogStore } from '@tidelog/log';
import { encodeRecord, type MetadataImage, type MetadataRecord } from '@tidelog/metadata';
import { recoverMetadataLog, supportedKraftVersions } from '@tidelog/raft';
import type { NodeConfig } from '../config/node-config.ts';
import { controllerEndpoints } from '../controller-endpoints.ts';
import { formatNode } from '../storage/initial-voters.ts';
import { metadataDirOf, type OfflineNode } from '../recovery/offline-storage.ts';
import { readIdentity, StorageError } from '../storage/storage.ts';

export function directoriesOf({ logDirs, metadataLogDir }: NodeConfig): string[] {
  return [...new Set([...logDirs, metadataLogDir])];
}

/**
 * Throws StorageError if a node is running or a directory holds records. `isResumed` allows the records of an
 * interrupted restore. Directories that are only formatted count as empty.
 */
export function checkUnused({ world: { disk }, config }: OfflineNode, { isResumed }: { isResumed: boolean }): void {
  const hasRecords = (log: string): boolean =>
    disk.list(log).some((name) => name.endsWith('.log') && disk.stat(`${log}/${name}`)?.size !== 0);
  for (const path of directoriesOf(config).filter((one) => disk.stat(one) !== undefined)) {
    if (!isResumed && logsIn(disk, path).some(hasRecords)) {
      throw new StorageError(`${path} is not empty: stop all nodes and move their log directories aside first`);
    }
    if (!disk.lock(`${path}/.lock`)) throw new StorageError(`${path} is in use by another process: stop it first`);
    disk.unlock(`${path}/.lock`);
  }
}

/** Throws StorageError if the backup has topics whose names the node's file system cannot distinguish. */
export function checkTopicNames({ world: { disk }, config }: OfflineNode, image: MetadataImage): void {
  const names = [metadataTopic, ...Array.from(image.topics, ({ name }) => name)];
  const variants = [...Map.groupBy(names, (name) => name.toLowerCase()).values()].find(({ length }) => length > 1);
  if (variants === undefined) return;
  for (const path of directoriesOf(config)) {
    disk.makeDirectory(path);
    disk.open(`${path}/.lock`, 'write').close();
    if (ignoresCase(disk, path))
      throw new StorageError(`${path} cannot store both ${variants.join(' and ')}: use a case-sensitive file system`);
  }
}

/** Removes what formatting or an interrupted restore has written, and formats the directories again. */
export async function formatForRestore({ world, config }: OfflineNode, clusterId: string): Promise<void> {
  const { disk } = world;
  for (const path of directoriesOf(config).filter((one) => disk.stat(one) !== undefined)) {
    for (const file of listJournalFiles(disk, path)) disk.remove(file.path);
    for (const log of logsIn(disk, path)) disk.removeDirectory(log);
    for (const name of disk.list(path)) {
      if (name === 'meta.properties' || name.endsWith('-checkpoint')) disk.remove(`${path}/${name}`);
    }
    await disk.syncDirectory(path);
  }
  const initialVoters = { kind: config.quorum.kind === 'static' ? 'none' : 'standalone' } as const;
  const { failed } = await formatNode({ world, config, clusterId, initialVoters });
  for (const { path, error } of failed)
    throw new StorageError(`cannot format ${path}: ${error.code}`, { cause: error });
}

/**
 * Writes the metadata log as `tidelog cluster quorum recover` does, so that the other voters, whose logs are empty,
 * elect this node. `formerEpoch` is the quorum epoch of the backup.
 */
export async function writeMetadataLog(
  { world, config }: OfflineNode,
  store: LogStore,
  { records, formerEpoch }: { readonly records: readonly MetadataRecord[]; readonly formerEpoch: number },
): Promise<void> {
  const directoryId = readIdentity(world.disk, config.metadataLogDir)?.directoryId ?? '';
  const topic = { topic: metadataTopic, topicId: metadataTopicId, partition: 0 };
  const log = store.create({ ...topic, config: defaultLogConfig, directory: directoryId });
  await log.filesSettled();
  world.disk.makePrivate(metadataDirOf(config));
  const local = { id: config.nodeId, directoryId };
  const voter = { ...local, endpoints: controllerEndpoints(config), kraftVersions: supportedKraftVersions };
  const voters = config.quorum.kind === 'static' ? undefined : [voter];
  await recoverMetadataLog({ world, log, local, voters, formerEpoch, records: records.map(encodeRecord) });
}

/** Returns the partition directories in a log directory. Other directories are never touched. */
function logsIn(disk: Disk, path: string): string[] {
  const isLogFile = (name: string): boolean => /^(partition\.metadata|\d{20}\.log|[\d-]{31}\.checkpoint)$/.test(name);
  const children = disk.list(path).flatMap((name) => (name === 'lost+found' ? [] : `${path}/${name}`));
  return children.filter((child) => disk.stat(child)?.isDirectory === true && disk.list(child).some(isLogFile));
}
