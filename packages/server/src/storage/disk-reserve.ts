/**
 * Keeps some disk space and inodes in reserve, so that a node can start on a full disk. Retention needs the topic
 * configs, and the node gets them only after it has written its vote and some records to the metadata log.
 *
 *   starting: release one part each second while the disk is full ─▶ ready: replace the parts when there is free space
 *
 * The reserve is released in parts, so that some of it is left for the next start if the disk fills up again.
 */
import { DiskError, PeriodicTask, type Logger, type NextRun, type World } from '@tidelog/base';

const parts = ['0', '1', '2', '3'];
/** The number of inodes in a part. The last file holds the part's bytes, and the others are empty. */
const filesPerPart = 16;
const chunkBytes = 64 * 1024;
const releaseIntervalMs = 1000;
const refillIntervalMs = 60_000;

export interface DiskReserveOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly metadataLogDir: string;
  /** metadata.log.reserved.bytes */
  readonly bytes: number;
}

export class DiskReserve {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #path: string;
  readonly #partBytes: number;
  readonly #task: PeriodicTask;
  #running: Promise<unknown> = Promise.resolve();
  #isReady = false;
  #hasFoundDiskFull = false;

  constructor({ world, logger, metadataLogDir, bytes }: DiskReserveOptions) {
    this.#world = world;
    this.#logger = logger;
    this.#path = `${metadataLogDir}/.reserve`;
    this.#partBytes = Math.ceil(bytes / parts.length);
    this.#task = new PeriodicTask(world, { intervalMs: refillIntervalMs, run: () => (this.#running = this.#run()) });
  }

  /** True if the disk was out of space or inodes while the node was starting. */
  get hasFoundDiskFull(): boolean {
    return this.#hasFoundDiskFull;
  }

  /** Call it after the logs are loaded, because their recovery would use up the released space without needing it. */
  async start(): Promise<void> {
    const { delayMs } = await this.#run();
    this.#task.start(delayMs);
  }

  /** Releases one part if the disk is known or found to be full. Returns true if it did. Rejects with DiskError. */
  async release({ isFull }: { readonly isFull: boolean }): Promise<boolean> {
    const { disk } = this.#world;
    for (const part of parts) {
      const path = `${this.#path}/${part}`;
      if ((await disk.statAsync(path)) === undefined) continue;
      if (!isFull && (await this.#hasCapacityFor(0.5))) break;
      this.#hasFoundDiskFull = true;
      await disk.removeDirectoryAsync(path);
      this.#logger.warn({ path }, 'the disk is full; released reserved space (metadata.log.reserved.bytes) to start');
      return true;
    }
    return false;
  }

  onReady(): void {
    this.#isReady = true;
    this.#task.wake();
  }

  async close(): Promise<void> {
    this.#task.stop();
    await this.#running;
  }

  async #run(): Promise<NextRun> {
    try {
      if (this.#partBytes === 0) await this.#world.disk.removeDirectoryAsync(this.#path);
      else if (!this.#isReady) {
        await this.release({ isFull: false });
        return { delayMs: releaseIntervalMs };
      } else if (!(await this.#refill())) return { delayMs: refillIntervalMs };
      return { delayMs: Infinity };
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#logger.warn({ path: error.path, code: error.code }, 'failed to update the disk space reserve; retrying');
      return { delayMs: this.#isReady ? refillIntervalMs : releaseIntervalMs };
    }
  }

  /** Returns true if the reserve is complete. */
  async #refill(): Promise<boolean> {
    const { disk } = this.#world;
    for (const part of parts) {
      const path = `${this.#path}/${part}`;
      // A power failure can interrupt the creation of a part.
      if ((await disk.statAsync(`${path}/${filesPerPart - 1}`))?.size === this.#partBytes) continue;
      // Leave as much as a part holds, or the reserve would take back what the node needed to start.
      if (this.#task.isStopped || !(await this.#hasCapacityFor(2))) return false;
      await this.#create(path, { files: filesPerPart, bytes: this.#partBytes });
      await disk.syncDirectory(path);
    }
    return true;
  }

  /** Returns true if that many parts would fit. Only creating files shows whether inodes are left. */
  async #hasCapacityFor(partCount: number): Promise<boolean> {
    const { disk } = this.#world;
    const probe = `${this.#path}/probe`;
    try {
      await this.#create(probe, { files: partCount * filesPerPart, bytes: 1 });
      return (await disk.freeBytesAsync(probe)).usable >= partCount * this.#partBytes;
    } catch (error) {
      if (error instanceof DiskError && error.code === 'ENOSPC') return false;
      throw error;
    } finally {
      await disk.removeDirectoryAsync(probe);
    }
  }

  async #create(path: string, { files, bytes }: { readonly files: number; readonly bytes: number }): Promise<void> {
    const { disk, random } = this.#world;
    await disk.makeDirectoryAsync(path);
    for (let index = 0; index < files; index++) {
      const size = index === files - 1 ? bytes : 0;
      const file = await disk.openAsync(`${path}/${index}`, 'write');
      try {
        await file.truncateAsync(0);
        // Write random bytes, because a file system with compression would not allocate space for zeros.
        for (let at = 0; at < size; at += chunkBytes) {
          await file.writeAsync([random.bytes(Math.min(chunkBytes, size - at))], at);
        }
        if (size === this.#partBytes) await file.sync();
      } finally {
        await file.closeAsync();
      }
    }
  }
}
