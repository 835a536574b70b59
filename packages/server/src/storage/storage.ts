/**
 * Reads and writes each log directory's `meta.properties`, which holds the cluster ID, node ID and directory ID
 * (KIP-858). A directory of another cluster or node is rejected and never overwritten.
 */
import { DiskError, randomUuid, unknownFormat, type Disk, type Random, type Uuid } from '@tidelog/base';
import { decodeProperties } from '@tidelog/config';
import { parse, stringify } from 'dot-properties';

/**
 * The format version of the whole directory. Log recovery runs before the feature levels are known, and no
 * checksum covers the version of a batch, producer snapshot or checkpoint file, so a new one looks like corruption.
 * A build must therefore raise this version before it writes any file in a new format.
 */
const directoryVersion = '1';

export interface DirectoryIdentity {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: Uuid;
}

export interface StorageOptions {
  readonly disk: Disk;
  readonly random: Random;
  readonly logDirs: readonly string[];
  readonly nodeId: number;
  /** The expected cluster ID. If undefined, the ID on disk is used, or a new one is generated. */
  readonly clusterId?: string | undefined;
  /** Preassigned directory IDs, by path. Other directories get a random ID. */
  readonly directoryIds?: ReadonlyMap<string, Uuid>;
}

/** Thrown if storage is unformatted or belongs to another cluster or node. The message explains the fix. */
export class StorageError extends Error {
  override readonly name = 'StorageError';
}

/** Reads a directory's `meta.properties`. Returns undefined if the directory is not formatted. */
export function readIdentity(disk: Disk, path: string): DirectoryIdentity | undefined {
  const file = `${path}/meta.properties`;
  if (disk.stat(file) === undefined) return undefined;
  const properties = parse(decodeProperties(disk.readFile(file), file)) as Record<string, string | undefined>;
  const { version = directoryVersion } = properties;
  if (version !== directoryVersion) throw new StorageError(unknownFormat(file, version));
  const clusterId = properties['cluster.id'];
  const directoryId = properties['directory.id'];
  const nodeId = Number(properties['node.id']);
  if (clusterId === undefined || directoryId === undefined || !Number.isInteger(nodeId)) {
    throw new StorageError(
      `${file} is missing cluster.id, node.id or directory.id: restore the file, or format an empty directory`,
    );
  }
  return { path, clusterId, nodeId, directoryId };
}

/** The usable log directories, and those that failed with a disk error. */
export interface OpenedStorage {
  readonly identities: readonly DirectoryIdentity[];
  readonly failed: readonly { readonly path: string; readonly error: DiskError }[];
}

/** Formats the unformatted directories, durably, and validates the rest. Disk errors are returned in `failed`. */
export function formatStorage(options: StorageOptions): OpenedStorage {
  const { disk, random, nodeId } = options;
  const found = readAll(options);
  const known = found.flatMap(({ identity }) => identity ?? []);
  const clusterId = options.clusterId ?? known[0]?.clusterId ?? randomUuid(random);
  // Validate before writing, so that a new directory is never formatted with a wrong cluster ID or node ID.
  for (const identity of known) checkIdentity(identity, { clusterId, nodeId });
  return collect(found, { clusterId, nodeId }, ({ path, identity }) => {
    if (identity !== undefined) return identity;
    const directoryId = options.directoryIds?.get(path) ?? randomUuid(random);
    return writeIdentity(disk, { path, clusterId, nodeId, directoryId });
  });
}

/** Reads and validates the directories' identities. Throws a StorageError if a directory is not formatted. */
export function openStorage(options: StorageOptions): OpenedStorage {
  const found = readAll(options);
  const known = found.flatMap(({ identity }) => identity ?? []);
  const clusterId = options.clusterId ?? known[0]?.clusterId ?? '';
  return collect(found, { clusterId, nodeId: options.nodeId }, ({ path, identity }) => {
    if (identity !== undefined) return identity;
    throw new StorageError(
      `${path} is not formatted: run "tidelog storage format", or enable automatic formatting by removing ` +
        '--no-format and storage.format.on.start=false',
    );
  });
}

/** Returns true if no directory is formatted. An unreadable directory counts as formatted, because it may hold data. */
export function isUnformatted({ disk, logDirs }: Pick<StorageOptions, 'disk' | 'logDirs'>): boolean {
  return readAll({ disk, logDirs }).every(({ identity, error }) => identity === undefined && error === undefined);
}

interface FoundDirectory {
  readonly path: string;
  readonly identity: DirectoryIdentity | undefined;
  readonly error: DiskError | undefined;
}

function readAll({ disk, logDirs }: Pick<StorageOptions, 'disk' | 'logDirs'>): FoundDirectory[] {
  return logDirs.map((path) => {
    try {
      return { path, identity: readIdentity(disk, path), error: undefined };
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return { path, identity: undefined, error };
    }
  });
}

function collect(
  found: readonly FoundDirectory[],
  expected: { readonly clusterId: string; readonly nodeId: number },
  identify: (directory: FoundDirectory) => DirectoryIdentity,
): OpenedStorage {
  const identities: DirectoryIdentity[] = [];
  const failed: { path: string; error: DiskError }[] = [];
  for (const directory of found) {
    const { path } = directory;
    try {
      if (directory.error !== undefined) throw directory.error;
      const identity = identify(directory);
      checkIdentity(identity, expected);
      const twin = identities.find(({ directoryId }) => directoryId === identity.directoryId);
      if (twin !== undefined) {
        throw new StorageError(`${twin.path} and ${path} have the same directory.id: remove one of them from log.dirs`);
      }
      identities.push(identity);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      failed.push({ path, error });
    }
  }
  return { identities, failed };
}

function checkIdentity(identity: DirectoryIdentity, expected: { clusterId: string; nodeId: number }): void {
  const { path } = identity;
  if (identity.clusterId !== expected.clusterId) {
    throw new StorageError(
      `${path} belongs to cluster ${identity.clusterId}, but the expected cluster ID is ${expected.clusterId}: ` +
        "correct the cluster ID, or point log.dirs at this cluster's directory",
    );
  }
  if (identity.nodeId !== expected.nodeId) {
    throw new StorageError(
      `${path} belongs to node ${identity.nodeId}, but node.id is ${expected.nodeId}: each node needs its own log.dirs`,
    );
  }
}

function writeIdentity(disk: Disk, identity: DirectoryIdentity): DirectoryIdentity {
  disk.makeDirectory(identity.path);
  const content = stringify({
    version: directoryVersion,
    'cluster.id': identity.clusterId,
    'node.id': String(identity.nodeId),
    'directory.id': identity.directoryId,
  });
  disk.replaceFile(`${identity.path}/meta.properties`, Buffer.from(`${content}\n`));
  return identity;
}
