/**
 * An ext4 file system on a device that can hang. The device is a loop device whose image is on a second file system.
 * Freezing that outer file system stalls the device, while the page cache of the inner one still accepts writes.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@tidelog/base';
import type { NodeProcess } from '@tidelog/harness';

export class LoopVolume implements Disposable {
  readonly #outer: string;
  readonly #inner: string;

  /** Creates the volume in an empty directory. Its images are sparse. */
  static create(directory: string): LoopVolume {
    const volume = new LoopVolume(directory);
    try {
      format(join(directory, 'image'), '9G', volume.#outer);
      format(volume.#image, '8G', volume.#inner);
      return volume;
    } catch (error) {
      volume[Symbol.dispose]();
      throw error;
    }
  }

  private constructor(directory: string) {
    this.#outer = join(directory, 'outer');
    this.#inner = join(directory, 'inner');
    for (const path of [this.#outer, this.#inner]) mkdirSync(path, { recursive: true });
  }

  /** A directory on the volume. It is not the mount point, because Apache Kafka rejects `lost+found`. */
  get path(): string {
    return join(this.#inner, 'logs');
  }

  get #image(): string {
    return join(this.#outer, 'image');
  }

  get #ballast(): string {
    return join(this.#inner, 'ballast');
  }

  /** Stalls every write to the device, and so every fsync, until `resume` is called. */
  hang(): void {
    execFileSync('fsfreeze', ['--freeze', this.#outer]);
  }

  /** Blocks every write to the file system, even to the page cache, until `resume` is called. */
  freeze(): void {
    execFileSync('fsfreeze', ['--freeze', this.#inner]);
  }

  resume(): void {
    for (const path of [this.#outer, this.#inner]) spawnSync('fsfreeze', ['--unfreeze', path]);
  }

  fill(): void {
    const { bavail, bsize } = statfsSync(this.#inner);
    // Both commands may end with ENOSPC. The second uses up the blocks that the first leaves.
    spawnSync('fallocate', ['--length', String(bavail * bsize), this.#ballast]);
    spawnSync('dd', ['if=/dev/zero', `of=${this.#ballast}`, 'bs=4k', 'oflag=append', 'conv=notrunc']);
  }

  /** Leaves about this many bytes free. */
  fillNearly(freeBytes: number): void {
    const { bavail, bsize } = statfsSync(this.#inner);
    execFileSync('fallocate', ['--length', String(Math.floor(bavail * bsize - freeBytes)), this.#ballast]);
    execFileSync('sync', [this.#ballast]);
  }

  freeSpace(): void {
    rmSync(this.#ballast);
    // A power cut must not restore the file.
    execFileSync('sync', [this.#inner]);
  }

  /** Aborts the journal, as ext4 does after an I/O error. All writes then fail until `remount` is called. */
  fail(): void {
    execFileSync('mount', ['-o', 'remount,abort', this.#inner]);
  }

  /** Stops the file system without writing its page cache or its journal, until `remount` is called. */
  cutPower(): void {
    // Node.js has no ioctl. This one is EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH.
    const shutdown = 'fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("I", 2))';
    const script = `import fcntl, os, struct, sys; assert os.path.ismount(sys.argv[1]); ${shutdown}`;
    execFileSync('python3', ['-I', '-S', '-c', script, this.#inner]);
  }

  /** Requires that no process uses the volume. */
  remount(): void {
    execFileSync('umount', [this.#inner]);
    mount(this.#image, this.#inner);
  }

  [Symbol.dispose](): void {
    this.resume();
    for (const path of [this.#inner, this.#outer]) spawnSync('umount', ['--lazy', path]);
  }
}

/** Stops the nodes at the same moment, and discards everything that they have not synced to the volumes. */
export async function cutPower(nodes: readonly NodeProcess[], volumes: readonly LoopVolume[]): Promise<void> {
  const unsyncedFile = ({ path }: LoopVolume): string => join(path, '../unsynced');
  await Promise.all(nodes.map((node) => node.signal('SIGSTOP')));
  for (const volume of volumes) {
    // ext4 writes a replaced file early, so this one must be new.
    rmSync(unsyncedFile(volume), { force: true });
    writeFileSync(unsyncedFile(volume), 'not synced');
    volume.cutPower();
  }
  await Promise.all(nodes.map((node) => node.signal('SIGKILL')));
  for (const volume of volumes) volume.remount();
  for (const file of volumes.map(unsyncedFile)) {
    assert(!existsSync(file) || readFileSync(file).length === 0, `${file} survived the power cut without a sync`);
  }
}

function format(image: string, size: string, mountPoint: string): void {
  execFileSync('truncate', ['--size', size, image]);
  execFileSync('mkfs.ext4', ['-q', '-m', '0', '-E', 'lazy_itable_init=1,lazy_journal_init=1', image]);
  mount(image, mountPoint);
}

function mount(image: string, mountPoint: string): void {
  execFileSync('mount', ['-o', 'loop,noinit_itable', image, mountPoint]);
}
