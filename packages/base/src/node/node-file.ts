/**
 * The `DiskFile` implementations for Node.js.
 *
 * A running node appends with the synchronous `write` on purpose, because a buffered write of a few KiB takes a few
 * microseconds when made directly and about fifty through the thread pool. Callers switch to `writeAsync` if they find
 * that the disk is slow.
 */
import type * as Ffi from 'node:ffi';
import * as fs from 'node:fs';
import { durableBlockBytes, type DiskFile, type DiskPriority } from '../world/world.ts';
import { attempt, diskError, promised, syncDescriptor } from './node-disk-calls.ts';
import type { OperationKind } from './node-disk-queue.ts';
import { optionalSystemCalls } from './node-ffi.ts';
import { isInPlaceFileSystem } from './node-volume-sync.ts';

/**
 * Small buffers are copied into this one before a write, because passing each as a separate iovec costs more than the
 * copy.
 */
const scratch = Buffer.allocUnsafeSlow(64 * 1024);
const gatherPiecesMin = 5;
const fallocKeepSize = 1;
/** The unit of `fs.Stats.blocks`. */
const statBlockBytes = 512;

const spaceCalls = optionalSystemCalls(({ dlopen, getRawPointer }) => ({
  ...dlopen(null, { fallocate: { arguments: ['i32', 'i32', 'i64', 'i64'], return: 'i32' } }).functions,
  getRawPointer,
}));

export class NodeFile implements DiskFile {
  readonly path: string;
  readonly #fd: number;
  readonly #writeKind: OperationKind;
  #unsyncedBytes = 0;
  /** Undefined until the first reservation. False after one has failed, so that appends do not keep retrying it. */
  #mayReserve: boolean | undefined;

  constructor(path: string, fd: number, writeKind: OperationKind = 'normal') {
    this.#writeKind = writeKind;
    this.path = path;
    this.#fd = fd;
  }

  size(): number {
    return attempt(this.path, () => fs.fstatSync(this.#fd).size);
  }

  write(pieces: readonly Uint8Array[], position: number): void {
    try {
      this.#unsyncedBytes += writeAll(this.#fd, pieces, position);
    } catch (error) {
      throw diskError(this.path, error);
    }
  }

  async writeAsync(pieces: readonly Uint8Array[], position: number): Promise<void> {
    let left = pieces;
    let at = position;
    while (left.length > 0) {
      const current = left;
      const offset = at;
      const written = await promised<number>(
        this.path,
        (done) => fs.writev(this.#fd, current, offset, done),
        this.#writeKind,
      );
      left = remainingAfter(left, written);
      at += written;
    }
    this.#unsyncedBytes += at - position;
  }

  read(position: number, length: number): Buffer {
    const buffer = Buffer.allocUnsafe(length);
    return attempt(this.path, () => {
      let done = 0;
      while (done < length) {
        const n = fs.readSync(this.#fd, buffer, done, length - done, position + done);
        if (n === 0) break;
        done += n;
      }
      return done === length ? buffer : buffer.subarray(0, done);
    });
  }

  readCached(position: number, into: Buffer): boolean {
    return nodeCachedRead()?.(this.#fd, position, into) ?? false;
  }

  async readAsync(position: number, length: number, into?: Buffer, priority?: DiskPriority): Promise<Buffer> {
    const buffer = into?.subarray(0, length) ?? Buffer.allocUnsafe(length);
    let done = 0;
    while (done < length) {
      const from = done;
      const n = await promised<number>(
        this.path,
        (callback) => fs.read(this.#fd, buffer, from, length - from, position + from, callback),
        priority,
      );
      if (n === 0) break;
      done += n;
    }
    return done === length ? buffer : buffer.subarray(0, done);
  }

  reserve(position: number, length: number): boolean {
    const calls = spaceCalls();
    if (calls === undefined) return false;
    this.#mayReserve ??= overwritesInPlace(this.path);
    this.#mayReserve &&= calls.fallocate(this.#fd, fallocKeepSize, BigInt(position), BigInt(length)) === 0;
    return this.#mayReserve;
  }

  async unreserve(): Promise<void> {
    const { size, blocks, atime, mtime } = await promised<fs.Stats>(this.path, (done) => fs.fstat(this.#fd, done));
    if (blocks * statBlockBytes < size + 2 * durableBlockBytes) return;
    await this.truncateAsync(size);
    // Retention can depend on the time of the last write. Only the file's owner may set it, so this can fail.
    await promised<void>(this.path, (done) => fs.futimes(this.#fd, atime, mtime, done)).catch(() => undefined);
  }

  truncate(size: number): void {
    attempt(this.path, () => fs.ftruncateSync(this.#fd, size));
  }

  truncateAsync(size: number): Promise<void> {
    return promised<void>(this.path, (done) => fs.ftruncate(this.#fd, size, done));
  }

  sync(): Promise<void> {
    const bytes = this.#unsyncedBytes;
    this.#unsyncedBytes = 0;
    return syncDescriptor(this.path, this.#fd, fs.fdatasync, bytes);
  }

  close(): void {
    attempt(this.path, () => {
      // Closing a removed file frees its space, which is slow for a large file. It has no data to lose to an error.
      if (isRemoved(this.#fd)) this.closeAsync().catch(() => undefined);
      else fs.closeSync(this.#fd);
    });
  }

  closeAsync(): Promise<void> {
    return promised<void>(this.path, (done) => fs.close(this.#fd, done));
  }
}

/**
 * A file whose writes are durable. On Linux, each is one direct write with O_DSYNC. Elsewhere that flag does not flush
 * the device's cache, so a sync follows the write. Neither waits behind the syncs of other files for a thread.
 */
export class DurableFile extends NodeFile {
  readonly #fd: number;
  #direct: NodeFile | undefined;
  #mayWriteDirectly = process.platform === 'linux';

  constructor(path: string, fd: number) {
    super(path, fd, 'journal');
    this.#fd = fd;
  }

  override async writeAsync(pieces: readonly Uint8Array[], position: number): Promise<void> {
    if (this.#mayWriteDirectly) {
      try {
        this.#direct ??= await this.#openDirect();
        return await this.#direct.writeAsync(pieces, position);
      } catch (error) {
        // The file system has no direct I/O, or it needs another alignment.
        if (((error as Error).cause as NodeJS.ErrnoException | undefined)?.code !== 'EINVAL') throw error;
        this.#mayWriteDirectly = false;
      }
    }
    await super.writeAsync(pieces, position);
    await promised<void>(this.path, (done) => fs.fdatasync(this.#fd, done), 'journal');
  }

  override close(): void {
    this.#direct?.close();
    super.close();
  }

  override async closeAsync(): Promise<void> {
    await Promise.all([this.#direct?.closeAsync(), super.closeAsync()]);
  }

  async #openDirect(): Promise<NodeFile> {
    const { path } = this;
    const { O_WRONLY, O_DSYNC, O_DIRECT } = fs.constants;
    const fd = await promised<number>(path, (done) => fs.open(path, O_WRONLY | O_DSYNC | O_DIRECT, done));
    return new NodeFile(path, fd, 'journal');
  }
}

/** See `Disk.allocateBlocks`. The memory starts at a block boundary if its address is available. */
export function allocateBlocks(bytes: number): Buffer {
  const memory = Buffer.allocUnsafeSlow(bytes + durableBlockBytes);
  const address = spaceCalls()?.getRawPointer(memory) ?? 0n;
  const start = durableBlockBytes - Number(address % BigInt(durableBlockBytes));
  return memory.subarray(start, start + bytes);
}

/** A copy-on-write file system, such as Btrfs or ZFS, can accept a reservation and still reject the write. */
function overwritesInPlace(path: string): boolean {
  try {
    return isInPlaceFileSystem(fs.statfsSync(path));
  } catch {
    // The write that follows reports a failed disk.
    return false;
  }
}

function isRemoved(fd: number): boolean {
  try {
    return fs.fstatSync(fd).nlink === 0;
  } catch {
    // The descriptor must be closed even if its disk has failed.
    return false;
  }
}

/** Returns the number of bytes. */
export function writeAll(fd: number, pieces: readonly Uint8Array[], position: number): number {
  let left = pieces.length >= gatherPiecesMin ? gathered(pieces) : pieces;
  let at = position;
  while (left.length > 0) {
    const first = left[0] as Uint8Array;
    const written = left.length === 1 ? fs.writeSync(fd, first, 0, first.length, at) : fs.writevSync(fd, left, at);
    left = remainingAfter(left, written);
    at += written;
  }
  return at - position;
}

function gathered(pieces: readonly Uint8Array[]): readonly Uint8Array[] {
  let total = 0;
  for (const piece of pieces) {
    if (total + piece.length > scratch.length) return pieces;
    scratch.set(piece, total);
    total += piece.length;
  }
  return [scratch.subarray(0, total)];
}

/** Returns the part of `pieces` that remains after the first `written` bytes. */
function remainingAfter(pieces: readonly Uint8Array[], written: number): readonly Uint8Array[] {
  let skip = written;
  let index = 0;
  for (const piece of pieces) {
    if (skip < piece.length) break;
    skip -= piece.length;
    index++;
  }
  if (index === pieces.length) return [];
  const [first, ...rest] = pieces.slice(index);
  return skip === 0 || first === undefined ? pieces.slice(index) : [first.subarray(skip), ...rest];
}

/** Fills `into` from the page cache. Returns false if any byte is not cached, or if the call fails. */
type CachedRead = (file: number, position: number, into: Buffer) => boolean;

const signatures = { preadv2: { arguments: ['i32', 'pointer', 'i32', 'i64', 'i32'], return: 'i64' } } as const;
const rwfNowait = 8;

/**
 * Returns a function that reads with preadv2(2) and RWF_NOWAIT, which fails instead of waiting for the disk. Returns
 * undefined if the system call is unavailable.
 */
const nodeCachedRead: () => CachedRead | undefined = optionalSystemCalls(bind);

function bind({ dlopen, getRawPointer }: typeof Ffi): CachedRead {
  const { preadv2 } = dlopen(null, signatures).functions;
  // A `struct iovec`: the address and the length of the destination.
  const iovec = new BigUint64Array(new ArrayBuffer(2 * BigUint64Array.BYTES_PER_ELEMENT));
  return (file, position, into) => {
    const length = BigInt(into.length);
    iovec[0] = getRawPointer(into);
    iovec[1] = length;
    return preadv2(file, getRawPointer(iovec), 1, BigInt(position), rwfNowait) === length;
  };
}
