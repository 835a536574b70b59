/**
 * Syncs a whole file system with syncfs(2), which replaces many small syncs. The kernel then merges the writes of
 * neighboring files, and commits their metadata once. Node.js cannot make that call in its thread pool, so a worker
 * thread makes it. That thread exists only while it is needed.
 */
import { once } from 'node:events';
import * as fs from 'node:fs/promises';
import { release } from 'node:os';
import type { Worker } from 'node:worker_threads';
import type { Millis } from '../world/world.ts';
import { optionalSystemCalls } from './node-ffi.ts';
import { realTime, type RealTimer } from './node-real-time.ts';

const idleMs: Millis = 10_000;
/** The `f_type` of ext4 and XFS. */
const inPlaceTypes: ReadonlySet<number> = new Set([0xef53, 0x58465342]);

/** Before Linux 5.8, syncfs did not report failed writes. */
const isSupported = optionalSystemCalls(() => release().localeCompare('5.8', 'en', { numeric: true }) >= 0);

/**
 * The fsync afterward flushes the device's cache. It also fails if the file system was aborted, for which syncfs can
 * report success. A descriptor can have been closed by now, but then its sync no longer waits for this result.
 */
const workerSource = `
  const { fstatSync, fsyncSync } = process.getBuiltinModule('node:fs');
  const { parentPort, workerData: directory } = process.getBuiltinModule('node:worker_threads');
  const signatures = { syncfs: { arguments: ['i32'], return: 'i32' } };
  const { syncfs } = process.getBuiltinModule('node:ffi').dlopen(null, signatures).functions;
  const device = fstatSync(directory).dev;
  const isOnVolume = (descriptor) => {
    try {
      return fstatSync(descriptor).dev === device;
    } catch {
      return false;
    }
  };
  parentPort.on('message', (descriptors) => {
    if (syncfs(directory) !== 0) throw new Error('syncfs failed');
    fsyncSync(directory);
    parentPort.postMessage(descriptors.filter(isOnVolume));
  });`;

/** Returns true for the local file systems that write in place, and honor both syncfs and reservations of space. */
export function isInPlaceFileSystem({ type }: { readonly type: number }): boolean {
  return inPlaceTypes.has(type);
}

export class VolumeSync {
  /** It is opened early, because syncfs reports the failed writes since then. Undefined if syncfs cannot be used. */
  #directory: Promise<fs.FileHandle | undefined>;
  #worker: Worker | undefined;
  #idleTimer: RealTimer | undefined;
  #inFlight: Promise<unknown> = Promise.resolve();

  constructor(directory: string) {
    this.#directory = openIfSupported(directory);
  }

  /** Returns those descriptors whose files are now durable. The caller must sync the others, which reports errors. */
  sync(descriptors: readonly number[]): Promise<readonly number[]> {
    const covered = this.#sync(descriptors);
    this.#inFlight = covered;
    return covered;
  }

  /** Never rejects. */
  async close(): Promise<void> {
    const directory = this.#directory;
    this.#directory = Promise.resolve(undefined);
    await this.#inFlight;
    this.#stopWorker();
    // The handle has no data to lose to an error.
    await (await directory)?.close().catch(() => undefined);
  }

  async #sync(descriptors: readonly number[]): Promise<readonly number[]> {
    const directory = await this.#directory;
    if (directory === undefined) return [];
    this.#idleTimer?.cancel();
    try {
      const threads = process.getBuiltinModule('node:worker_threads');
      const options = { eval: true, workerData: directory.fd, execArgv: ['--no-warnings'], env: {} };
      const worker = (this.#worker ??= new threads.Worker(workerSource, options));
      worker.ref();
      worker.postMessage(descriptors, []);
      const [covered] = (await once(worker, 'message')) as [number[]];
      worker.unref();
      this.#idleTimer = realTime.after(idleMs, () => this.#stopWorker());
      this.#idleTimer.unref();
      return covered;
    } catch {
      // The kernel reports a failed write only once, so a later call would wrongly succeed.
      void this.close();
      return [];
    }
  }

  #stopWorker(): void {
    this.#idleTimer?.cancel();
    void this.#worker?.terminate();
    this.#worker = undefined;
  }
}

async function openIfSupported(directory: string): Promise<fs.FileHandle | undefined> {
  try {
    if (isSupported() !== true || !isInPlaceFileSystem(await fs.statfs(directory))) return undefined;
    return await fs.open(directory);
  } catch {
    // The directory's own operations report why it cannot be opened.
    return undefined;
  }
}
