/**
 * The redo journal of one log directory. It makes the appends to many segments durable with one sync, by copying them
 * into one file (group commit). A checkpoint syncs the segments themselves and removes that file.
 *
 * The journal is only an optimization: whenever it cannot take a sync, the segment is synced in place.
 */
import { DiskError, mapConcurrently, type Disk, type DiskFile, type Logger, type World } from '@tidelog/base';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import type { LogContext, LogStoreStats } from '../shared/log-context.ts';
import { Semaphore } from '../shared/semaphore.ts';
import { encodeGroup, journalFileName, type JournalFileName, type SegmentRange } from './journal-format.ts';

/** A file of this size is checkpointed. A second file takes the new groups meanwhile. */
const maxFileBytes = 32 * 1024 * 1024;
/** These limits keep the encoding of one group from blocking the event loop. */
const maxGroupBytes = 2 * 1024 * 1024;
const maxGroupEntries = 1024;
const maxHeadroomShare = 1 / 4;
/** A checkpoint leaves half of the disk's threads to other work. */
export const concurrentSyncs = 4;

export interface SyncRequest extends SegmentRange {
  readonly file: DiskFile;
  /** Returns false once the segment is being truncated, renamed or removed. */
  readonly isCurrent: () => boolean;
  readonly resolve: (synced?: Promise<void>) => void;
}

interface Revocation extends SegmentRange {
  readonly resolve: (isDurable: boolean) => void;
}

interface JournalFile extends JournalFileName {
  /** The position at which the entries of each segment end, by name. It includes the group in flight. */
  readonly ends: Map<string, number>;
  handle: DiskFile | undefined;
  size: number;
}

export class Journal {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #directory: DirectoryHealth;
  readonly #stats: LogStoreStats;
  readonly #queue: SyncRequest[] = [];
  readonly #revocations: Revocation[] = [];
  /** The files that a restart could find, oldest first. */
  readonly #files = new Set<JournalFile>();
  readonly #checkpoints = new Semaphore(1);
  readonly #releases = new Semaphore(concurrentSyncs);
  readonly #segmentSyncs = new Set<Promise<void>>();
  #active: JournalFile | undefined;
  #groupInFlight: Promise<void> | undefined;
  #isRunning = false;
  #nextNumber: number;

  /** `world` must have the underlying disk. */
  constructor({ world, logger, stats }: Pick<LogContext, 'world' | 'logger' | 'stats'>, directory: DirectoryHealth) {
    this.#logger = logger;
    this.#world = world;
    this.#directory = directory;
    this.#stats = stats;
    this.#nextNumber = Math.max(0, Math.floor(world.clock.wall()));
  }

  /** Returns true if replay could write to the segment at or after `position`. */
  holds(name: string, position = 0): boolean {
    return this.#files.values().some(({ ends }) => (ends.get(name) ?? 0) > position);
  }

  enqueue(request: SyncRequest): void {
    this.#queue.push(request);
    this.#start();
  }

  /** Ensures that replay does not write to the segment at or after `position`. Rejects with DiskError. */
  async release(name: string, position: number): Promise<void> {
    if (!this.holds(name, position)) return;
    await this.#releases.run(() => this.#syncSegment(name));
    const { promise: isRevoked, resolve } = Promise.withResolvers<boolean>();
    this.#revocations.push({ name, position: 0, length: 0, resolve });
    this.#start();
    // A checkpoint takes much longer than a revocation, but needs no free space.
    if (!(await isRevoked)) await this.checkpoint();
    for (const { ends } of this.#files) ends.delete(name);
    // A checkpoint may be about to open the segment, which would recreate it after a rename.
    await Promise.allSettled(this.#segmentSyncs);
  }

  #start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    // The logs request their syncs one after another, so wait for the others.
    queueMicrotask(() => void this.#commitNextGroup());
  }

  async syncInPlace(file: DiskFile): Promise<void> {
    this.#stats.syncs++;
    try {
      await file.sync();
    } catch (error) {
      // The kernel reports lost writes only once, so a later checkpoint would wrongly succeed.
      if (error instanceof DiskError) this.#directory.onDiskError(error, 'syncing');
      throw error;
    }
    this.#throwIfOffline();
  }

  /** Syncs the journaled segments and removes the journal's current files. Rejects with DiskError. */
  checkpoint(): Promise<void> {
    return this.#checkpoints.run(async () => {
      const files = [...this.#files];
      this.#active = undefined;
      await this.#groupInFlight;
      for (const file of files) await this.#remove(file);
    });
  }

  /** Like `checkpoint`, but never rejects. The next checkpoint retries one that lacked file descriptors. */
  tryCheckpoint(): Promise<void> {
    return this.checkpoint().catch((error: unknown) => this.#onError(error));
  }

  async #commitNextGroup(): Promise<void> {
    this.#groupInFlight = this.#commit(this.#takeGroup(), this.#revocations.splice(0, maxGroupEntries));
    await this.#groupInFlight;
    this.#isRunning = this.#queue.length + this.#revocations.length > 0;
    if (this.#isRunning) this.#world.timers.endOfTurn(() => void this.#commitNextGroup());
  }

  #takeGroup(): SyncRequest[] {
    const group: SyncRequest[] = [];
    let taken = 0;
    let bytes = 0;
    for (const request of this.#queue) {
      if (bytes >= maxGroupBytes || taken >= maxGroupEntries) break;
      taken++;
      bytes += request.length;
      if (request.isCurrent()) group.push(request);
      else request.resolve(this.syncInPlace(request.file));
    }
    this.#queue.splice(0, taken);
    return group;
  }

  async #commit(group: readonly SyncRequest[], revocations: readonly Revocation[]): Promise<void> {
    // A single segment needs one sync anyway.
    const file = group.length > 1 || revocations.length > 0 ? this.#fileWithCapacity() : undefined;
    for (const { name, position, length } of group) file?.ends.set(name, position + length);
    const isDurable = file !== undefined && (await this.#append(file, [...group, ...revocations]));
    for (const { resolve } of revocations) resolve(isDurable);
    if (isDurable) {
      for (const { resolve } of group) resolve();
      return;
    }
    const syncs = group.map((request) => this.syncInPlace(request.file));
    for (const [index, { resolve }] of group.entries()) resolve(syncs[index]);
    await Promise.allSettled(syncs);
  }

  #fileWithCapacity(): JournalFile | undefined {
    // Replay needs free space, so the journal shrinks to nothing as the disk fills up.
    const maxBytes = Math.min(maxFileBytes, this.#directory.freeSpace.headroom * maxHeadroomShare);
    if (this.#active !== undefined && this.#active.size >= maxBytes) this.#seal();
    if (this.#active === undefined && this.#files.size < 2 && maxBytes > 0) {
      const name = journalFileName(this.#directory.path, this.#nextNumber++);
      this.#active = { ...name, ends: new Map(), handle: undefined, size: 0 };
      this.#files.add(this.#active);
    }
    return this.#active;
  }

  /** Stops appending to the active file, and checkpoints it in the background. */
  #seal(): void {
    const files = [...this.#files];
    this.#active = undefined;
    const remove = async (): Promise<void> => {
      for (const file of files) if (this.#files.has(file)) await this.#remove(file);
    };
    this.#checkpoints.run(remove).catch((error: unknown) => this.#onError(error));
  }

  /** Resolves to true when the group is durable. */
  async #append(file: JournalFile, group: readonly SegmentRange[]): Promise<boolean> {
    const { disk } = this.#world;
    try {
      this.#throwIfOffline();
      if (file.handle === undefined) {
        file.handle = await disk.openAsync(file.path, 'write');
        await disk.syncDirectory(this.#directory.path);
      }
      const bytes = await encodeGroup(file, group, readBack);
      await this.#write(file.handle, bytes, file.size);
      file.size += bytes.length;
      this.#stats.journalBytes += bytes.length;
      this.#directory.freeSpace.onWritten(bytes.length);
      await this.syncInPlace(file.handle);
      return true;
    } catch (error) {
      this.#onError(error);
      // The file may now end in a partial group, which would hide later ones from replay.
      this.#seal();
      return false;
    }
  }

  /** Like a log's writes, this one uses the thread pool only while the disk is slow. */
  async #write(handle: DiskFile, bytes: Buffer, position: number): Promise<void> {
    if (this.#directory.slow) return handle.writeAsync([bytes], position);
    const { clock } = this.#world;
    const start = clock.monotonic();
    handle.write([bytes], position);
    if (this.#directory.onSyncWrite(start, clock.monotonic(), bytes.length))
      this.#logger.info({ directory: this.#directory.path }, 'a disk write stalled; switching to asynchronous writes');
  }

  async #remove(file: JournalFile): Promise<void> {
    const { disk } = this.#world;
    const { path } = this.#directory;
    const { handle } = file;
    file.handle = undefined;
    await handle?.closeAsync();
    this.#throwIfOffline();
    await mapConcurrently([...file.ends.keys()], concurrentSyncs, (name) => this.#syncSegment(name));
    if ((await disk.statAsync(file.path)) !== undefined) await disk.removeAsync(file.path);
    await disk.syncDirectory(path);
    this.#files.delete(file);
  }

  async #syncSegment(name: string): Promise<void> {
    if (!this.holds(name)) return;
    const synced = useSegment(this.#world.disk, `${this.#directory.path}/${name}`, (file) => this.syncInPlace(file));
    this.#segmentSyncs.add(synced);
    await synced.finally(() => this.#segmentSyncs.delete(synced));
  }

  #onError(error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    if (!error.isResourceExhausted) this.#directory.onDiskError(error, 'accessing');
  }

  #throwIfOffline(): void {
    const { offline, path } = this.#directory;
    if (offline !== undefined) throw new DiskError('EIO', path, offline);
  }
}

/** Opens a segment for `use`, unless an operator has removed it. */
export async function useSegment(disk: Disk, path: string, use: (file: DiskFile) => Promise<void>): Promise<void> {
  if ((await disk.statAsync(path)) === undefined) return;
  const file = await disk.openAsync(path, 'write');
  try {
    await use(file);
  } finally {
    await file.closeAsync();
  }
}

/** Reads an append from the page cache. Keeping its buffers instead would cost memory for logs that never sync. */
function readBack({ file, position }: SegmentRange & { file?: DiskFile }, into: Buffer): Promise<void> | undefined {
  if (file === undefined || file.readCached?.(position, into) === true) return undefined;
  return readFully(file, position, into);
}

async function readFully(file: DiskFile, position: number, into: Buffer): Promise<void> {
  const { length } = await file.readAsync(position, into.length, into);
  if (length < into.length) throw new DiskError('EIO', file.path, 'was truncated by another process');
}
