/**
 * The disks of one simulated machine. Each volume is an in-memory disk with its own faults and mount point, and keeps
 * its data across process restarts. The seed determines the latency of asynchronous operations. On a slow volume,
 * synchronous writes also block the process, as they do when a real page cache is full.
 */
import {
  DiskError,
  MemoryDisk,
  type DiskOperation,
  type Disk,
  type DiskFile,
  type FileStat,
  type Millis,
  type OpenMode,
  type Random,
  type VolumeSpace,
} from '@tidelog/base';
import type { Owner } from '../scheduler.ts';

export interface VolumeHost {
  /** True if syncing a directory does not make the changes of other directories durable. */
  readonly syncsPerDirectory?: boolean;
  /** Schedules the completion of a disk operation as an event of the process that started it. */
  defer(delayMs: Millis, completion: () => void): void;
  /** Blocks the process for the given time. If that is infinite, the process stays paused until it is resumed. */
  stall(ms: Millis): void;
  wall(): Millis;
  /** Called before every disk operation of the process. */
  onOperation(volume: Volume, operation: DiskOperation, path: string): void;
}

export interface VolumeFaults {
  /** True if every operation fails with EIO. */
  failed: boolean;
  readError: boolean;
  syncError: boolean;
  /** The latency multiplier. A healthy disk has 1. */
  slowness: number;
  /** The additional latency of every asynchronous operation, in milliseconds. */
  delayMs: Millis;
  /**
   * How long the device takes for each operation, or `Infinity` if it hangs. Unlike `delayMs`, this also blocks a
   * process that syncs, truncates or renames synchronously. Synchronous reads and writes use the page cache.
   */
  deviceMs: Millis;
  /** True if synchronous writes wait for the device too, as they do at the kernel's limit for dirty pages. */
  blocksWrites: boolean;
  /** Matches files for which `replaceFile` is not durable. Mutations use it to simulate a missing fsync. */
  unsyncedReplacement: RegExp | undefined;
  /** Called before every operation. It can end the process and throw, so that the operation never happens. */
  beforeOperation: ((operation: DiskOperation, path: string) => void) | undefined;
}

const syncMs = 0.6;
const stallAboveSlowness = 50;
/** How often an operation on a hung device checks whether the device works again. */
const hungRetryMs = 500;

export class Volume {
  readonly mountPoint: string;
  readonly faults: VolumeFaults = {
    failed: false,
    readError: false,
    syncError: false,
    slowness: 1,
    delayMs: 0,
    deviceMs: 0,
    blocksWrites: false,
    unsyncedReplacement: undefined,
    beforeOperation: undefined,
  };
  readonly #random: Random;
  readonly #host: VolumeHost;
  readonly #unsynced = new Map<string, Buffer | undefined>();
  /** True while an asynchronous operation takes effect. */
  #isInBackground = false;
  /** The size of a filled disk, and the bytes that other programs use on it. */
  #filled: { readonly totalBytes: number; readonly foreignBytes: number } | undefined;
  disk: MemoryDisk;

  constructor(mountPoint: string, random: Random, host: VolumeHost) {
    this.mountPoint = mountPoint;
    this.#random = random;
    this.#host = host;
    this.disk = this.#newDisk();
  }

  get isFull(): boolean {
    return this.disk.capacityBytes !== Infinity;
  }

  set isFull(full: boolean) {
    this.disk.capacityBytes = full ? this.disk.usedBytes() : Infinity;
  }

  /** The usage that the broker sees after `fillTo`. It stays below the level at which brokers reject writes. */
  get reportedUsage(): number | undefined {
    if (this.#filled === undefined) return undefined;
    const { totalBytes, foreignBytes } = this.#filled;
    return Math.min(0.92, (foreignBytes + this.disk.usedBytes()) / totalBytes);
  }

  /** Makes the disk report this usage, which then follows its files. Writes still succeed. Undefined frees it. */
  fillTo(usage: number | undefined): void {
    const usedBytes = this.disk.usedBytes();
    const totalBytes = 5 * usedBytes + 4_000_000;
    this.#filled = usage === undefined ? undefined : { totalBytes, foreignBytes: usage * totalBytes - usedBytes };
  }

  async space(): Promise<VolumeSpace> {
    const space = await this.disk.freeBytesAsync();
    if (this.#filled === undefined || this.isFull) return space;
    const total = this.#filled.totalBytes;
    return { total, usable: Math.round(total * (1 - (this.reportedUsage ?? 0))) };
  }

  heal(): void {
    this.isFull = false;
    this.faults.beforeOperation = undefined;
    Object.assign(this.faults, { failed: false, readError: false, syncError: false, slowness: 1, delayMs: 0 });
    Object.assign(this.faults, { deviceMs: 0, blocksWrites: false });
  }

  /** Makes the content of these files durable, as kernel writeback may do at any time. */
  writeBack(paths: readonly string[]): void {
    for (const path of paths) {
      const file = this.disk.open(path, 'write');
      this.withoutFaults(() => file.syncNow());
      file.close();
    }
  }

  /** Makes all directory entries durable. Requires a disk without `syncsPerDirectory`. */
  writeBackNames(): void {
    this.withoutFaults(() => this.disk.replaceFile(`${this.mountPoint}/.formatted`, Buffer.alloc(0)));
  }

  /** Replaces the disk by an empty one. */
  replace(): void {
    this.disk = this.#newDisk();
  }

  /** Takes a volume snapshot, and returns a function that replaces the disk by that snapshot. */
  snapshot(): () => void {
    const copy = this.#newDisk();
    const { fault } = copy;
    const visit = (path: string): void => {
      if (this.disk.stat(path)?.isDirectory !== true) return copy.replaceFile(path, this.disk.readFile(path));
      copy.makeDirectory(path);
      for (const name of this.disk.list(path)) visit(`${path}/${name}`);
    };
    copy.fault = undefined;
    this.withoutFaults(() => visit(this.mountPoint));
    copy.fault = fault;
    return () => void (this.disk = copy);
  }

  /** Runs the callback with fault injection disabled, so that the simulator can inspect the disk. */
  withoutFaults<T>(inspect: () => T): T {
    const { disk } = this;
    const { fault } = disk;
    disk.fault = undefined;
    try {
      return inspect();
    } finally {
      disk.fault = fault;
    }
  }

  /**
   * Implements `Disk.replaceFile`. If the path matches `unsyncedReplacement`, a power loss restores the old content.
   */
  replaceFile(path: string, content: Uint8Array): void {
    this.#rememberUnsynced(path);
    this.disk.replaceFile(path, content);
  }

  replaceFileAsync(path: string, content: Uint8Array): Promise<void> {
    this.#rememberUnsynced(path);
    return this.disk.replaceFileAsync(path, content);
  }

  #rememberUnsynced(path: string): void {
    if (this.faults.unsyncedReplacement?.test(path) !== true || this.#unsynced.has(path)) return;
    this.#unsynced.set(path, this.disk.stat(path) === undefined ? undefined : this.disk.readFile(path));
  }

  /** Simulates a power loss. Each unsynced sector survives with the given probability. */
  losePower(random: Random, keepProbability: number): void {
    this.disk.crash(random, keepProbability);
    for (const [path, old] of this.#unsynced) {
      if (old !== undefined) this.disk.replaceFile(path, old);
      else if (this.disk.stat(path) !== undefined) this.disk.remove(path);
    }
    this.#unsynced.clear();
  }

  #newDisk(): MemoryDisk {
    const disk = new MemoryDisk({
      defer: (completion) => this.#defer(completion),
      inBackground: (operation) => this.#inBackground(operation),
      wall: () => this.#host.wall(),
      syncsPerDirectory: this.#host.syncsPerDirectory ?? false,
    });
    // A quarter of the reads miss the page cache.
    disk.isCached = (position) => position % 4 !== 3;
    disk.makeDirectory(this.mountPoint);
    // Replacing a file syncs its directory. The first call makes the mount point durable.
    disk.replaceFile('/.formatted', Buffer.alloc(0));
    disk.replaceFile(`${this.mountPoint}/.formatted`, Buffer.alloc(0));
    disk.fault = (operation, path) => {
      this.faults.beforeOperation?.(operation, path);
      this.#host.onOperation(this, operation, path);
      if (this.faults.failed) return 'EIO';
      if (operation === 'read' && this.faults.readError && this.#random.next() < 0.3) return 'EIO';
      if (operation === 'sync' && this.faults.syncError) return 'EIO';
      if (operation === 'write' && this.faults.slowness > stallAboveSlowness && this.#random.next() < 0.2) {
        this.#host.stall(this.#random.next() * this.faults.slowness);
      }
      if (this.#blocksProcess(operation)) this.#host.stall(this.faults.deviceMs);
      return undefined;
    };
    return disk;
  }

  #defer(completion: () => void): void {
    const complete = (): void => {
      if (this.faults.deviceMs === Infinity) return this.#host.defer(hungRetryMs, complete);
      this.#inBackground(completion);
    };
    const { delayMs, deviceMs } = this.faults;
    this.#host.defer(this.#latency() + delayMs + (deviceMs === Infinity ? 0 : deviceMs), complete);
  }

  #inBackground(operation: () => void): void {
    const wasInBackground = this.#isInBackground;
    this.#isInBackground = true;
    try {
      operation();
    } finally {
      this.#isInBackground = wasInBackground;
    }
  }

  #blocksProcess(operation: DiskOperation): boolean {
    if (this.faults.deviceMs === 0 || this.#isInBackground) return false;
    return operation === 'write' ? this.faults.blocksWrites : operation !== 'read' && operation !== 'open';
  }

  #latency(): Millis {
    const base = 0.05 + syncMs * this.#random.next() ** 2;
    return base * this.faults.slowness * (this.#random.next() < 0.01 ? 20 : 1);
  }
}

/**
 * Presents a machine's volumes to one process as a single file system. File locks are released when the process ends.
 */
export class MountedDisk implements Disk {
  readonly #volumes: readonly Volume[];
  readonly #owner: Owner;

  constructor(volumes: readonly Volume[], owner: Owner) {
    this.#owner = owner;
    this.#volumes = volumes;
  }

  open(path: string, mode: OpenMode): DiskFile {
    return this.#volumeOf(path).disk.open(path, mode);
  }

  async openAsync(path: string, mode: OpenMode): Promise<DiskFile> {
    return this.#volumeOf(path).disk.openAsync(path, mode);
  }

  stat(path: string): FileStat | undefined {
    return this.#volumeOf(path).disk.stat(path);
  }

  async statAsync(path: string): Promise<FileStat | undefined> {
    return this.#volumeOf(path).disk.statAsync(path);
  }

  list(directory: string): string[] {
    return this.#volumeOf(directory).disk.list(directory);
  }

  async listAsync(directory: string): Promise<string[]> {
    return this.#volumeOf(directory).disk.listAsync(directory);
  }

  makeDirectory(path: string): void {
    this.#volumeOf(path).disk.makeDirectory(path);
  }

  async makeDirectoryAsync(path: string): Promise<void> {
    return this.#volumeOf(path).disk.makeDirectoryAsync(path);
  }

  /** Does nothing, because simulated volumes have no file permissions. */
  makePrivate(): void {}

  rename(from: string, to: string): void {
    this.#volumeOf(from).disk.rename(from, to);
  }

  async renameAsync(from: string, to: string): Promise<void> {
    return this.#volumeOf(from).disk.renameAsync(from, to);
  }

  remove(path: string): void {
    this.#volumeOf(path).disk.remove(path);
  }

  removeAsync(path: string): Promise<void> {
    return this.#volumeOf(path).disk.removeAsync(path);
  }

  removeDirectory(path: string): void {
    this.#volumeOf(path).disk.removeDirectory(path);
  }

  removeDirectoryAsync(path: string): Promise<void> {
    return this.#volumeOf(path).disk.removeDirectoryAsync(path);
  }

  readFile(path: string, maxBytes?: number): Buffer {
    return this.#volumeOf(path).disk.readFile(path, maxBytes);
  }

  async readFileAsync(path: string, maxBytes?: number): Promise<Buffer> {
    return this.#volumeOf(path).disk.readFileAsync(path, maxBytes);
  }

  replaceFile(path: string, content: Uint8Array): void {
    this.#volumeOf(path).replaceFile(path, content);
  }

  async replaceFileAsync(path: string, content: Uint8Array): Promise<void> {
    return this.#volumeOf(path).replaceFileAsync(path, content);
  }

  syncDirectory(path: string): Promise<void> {
    return this.#volumeOf(path).disk.syncDirectory(path);
  }

  async freeBytesAsync(path: string): Promise<VolumeSpace> {
    return this.#volumeOf(path).space();
  }

  lock(path: string): boolean {
    return this.#volumeOf(path).disk.lock(path);
  }

  unlock(path: string): void {
    this.#volumeOf(path).disk.unlock(path);
  }

  #volumeOf(path: string): Volume {
    // A process that dies at a disk operation still runs to the end of its current event.
    if (this.#owner.dead) throw new DiskError('EIO', path);
    for (const volume of this.#volumes) {
      if (path === volume.mountPoint || path.startsWith(`${volume.mountPoint}/`)) return volume;
    }
    throw new DiskError('ENOENT', path);
  }
}
