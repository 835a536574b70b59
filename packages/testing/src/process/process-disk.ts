/**
 * Wraps the disk for a node that runs inside the test process (see virtual-process.ts). When the node is killed,
 * its locks are released, further operations fail with EIO, and its files are closed. Data in the page cache survives,
 * because this emulates SIGKILL and not a power failure.
 *
 * A file is closed only after its in-flight operations have completed. Otherwise they could act on another file that
 * has reused the descriptor.
 *
 * fsync is skipped, because killing an in-process node cannot lose written data, and on a slow disk fsync would
 * dominate the duration of a test.
 */
import {
  DiskError,
  type Disk,
  type DiskFile,
  type FileStat,
  type OpenMode,
  type ReplaceOptions,
  type VolumeSpace,
} from '@tidelog/base';
import type { VirtualProcess } from './virtual-process.ts';

/**
 * Paths locked by any node in this process. Test cluster directories are private, so in-memory locks are sufficient.
 */
const locked = new Set<string>();

export class ProcessDisk implements Disk {
  readonly #process: VirtualProcess;
  readonly #diskOf: (path: string) => Disk;
  readonly #files = new Set<ProcessFile>();
  readonly #locks = new Set<string>();

  constructor(process: VirtualProcess, diskOf: (path: string) => Disk) {
    this.#diskOf = diskOf;
    this.#process = process;
    process.onKill(() => this.#release());
  }

  open(path: string, mode: OpenMode): DiskFile {
    // A durable write would sync, which these processes skip.
    const opened = this.#alive(path).open(path, mode === 'durable' ? 'write' : mode);
    const file = new ProcessFile(this.#process, opened, () => this.#files.delete(file));
    this.#files.add(file);
    return file;
  }

  openAsync(path: string, mode: OpenMode): Promise<DiskFile> {
    return this.#atOnce(() => this.open(path, mode));
  }

  stat(path: string): FileStat | undefined {
    return this.#alive(path).stat(path);
  }

  statAsync(path: string): Promise<FileStat | undefined> {
    return this.#atOnce(() => this.stat(path));
  }

  list(directory: string): string[] {
    return this.#alive(directory).list(directory);
  }

  listAsync(directory: string): Promise<string[]> {
    return this.#atOnce(() => this.list(directory));
  }

  makeDirectory(path: string): void {
    this.#alive(path).makeDirectory(path);
  }

  makeDirectoryAsync(path: string): Promise<void> {
    return this.#atOnce(() => this.makeDirectory(path));
  }

  makePrivate(directory: string): void {
    this.#alive(directory).makePrivate(directory);
  }

  rename(from: string, to: string): void {
    this.#alive(from).rename(from, to);
  }

  renameAsync(from: string, to: string): Promise<void> {
    return this.#atOnce(() => this.rename(from, to));
  }

  remove(path: string): void {
    this.#alive(path).remove(path);
  }

  removeAsync(path: string): Promise<void> {
    return this.#process.dispatchResult(this.#alive(path).removeAsync(path));
  }

  removeDirectory(path: string): void {
    this.#alive(path).removeDirectory(path);
  }

  removeDirectoryAsync(path: string): Promise<void> {
    return this.#process.dispatchResult(this.#alive(path).removeDirectoryAsync(path));
  }

  readFile(path: string, maxBytes?: number): Buffer {
    return this.#alive(path).readFile(path, maxBytes);
  }

  readFileAsync(path: string, maxBytes?: number): Promise<Buffer> {
    return this.#atOnce(() => this.readFile(path, maxBytes));
  }

  replaceFile(path: string, content: Uint8Array, options?: ReplaceOptions): void {
    const disk = this.#alive(path);
    if (options?.isPrivate === true) return disk.replaceFile(path, content, options);
    const temporary = `${path}.tmp`;
    const file = disk.open(temporary, 'write');
    file.truncate(0);
    file.write([content], 0);
    file.close();
    disk.rename(temporary, path);
  }

  replaceFileAsync(path: string, content: Uint8Array, options?: ReplaceOptions): Promise<void> {
    return this.#atOnce(() => this.replaceFile(path, content, options));
  }

  syncDirectory(path: string): Promise<void> {
    this.#alive(path);
    return this.#process.dispatchResult(Promise.resolve());
  }

  async freeBytesAsync(path: string): Promise<VolumeSpace> {
    return this.#process.dispatchResult(this.#alive(path).freeBytesAsync(path));
  }

  lock(path: string): boolean {
    this.#alive(path);
    if (locked.has(path)) return false;
    locked.add(path);
    this.#locks.add(path);
    return true;
  }

  unlock(path: string): void {
    this.#alive(path);
    if (this.#locks.delete(path)) locked.delete(path);
  }

  /** Runs an operation now and reports its result later, so that it cannot take effect after the node is killed. */
  #atOnce<T>(operation: () => T): Promise<T> {
    return this.#process.dispatchResult(new Promise<T>((resolve) => resolve(operation())));
  }

  #alive(path: string): Disk {
    if (this.#process.isDead) throw new DiskError('EIO', path);
    return this.#diskOf(path);
  }

  #release(): void {
    for (const file of this.#files) file.abandon();
    for (const path of this.#locks) locked.delete(path);
  }
}

class ProcessFile implements DiskFile {
  readonly path: string;
  readonly #process: VirtualProcess;
  readonly #file: DiskFile;
  readonly #onClosed: () => void;
  #inFlight = 0;
  #abandoned = false;

  constructor(process: VirtualProcess, file: DiskFile, onClosed: () => void) {
    this.path = file.path;
    this.#process = process;
    this.#file = file;
    this.#onClosed = onClosed;
  }

  size(): number {
    return this.#alive().size();
  }

  write(pieces: readonly Uint8Array[], position: number): void {
    this.#alive().write(pieces, position);
  }

  writeAsync(pieces: readonly Uint8Array[], position: number): Promise<void> {
    return this.#async((file) => file.writeAsync(pieces, position));
  }

  read(position: number, length: number): Buffer {
    return this.#alive().read(position, length);
  }

  readAsync(position: number, length: number, into?: Buffer): Promise<Buffer> {
    return this.#async((file) => file.readAsync(position, length, into));
  }

  reserve(position: number, length: number): boolean {
    return this.#alive().reserve?.(position, length) ?? false;
  }

  unreserve(): Promise<void> {
    return this.#async(async (file) => file.unreserve?.());
  }

  truncate(size: number): void {
    this.#alive().truncate(size);
  }

  truncateAsync(size: number): Promise<void> {
    return this.#async(async (file) => file.truncate(size));
  }

  sync(): Promise<void> {
    return this.#async(() => Promise.resolve());
  }

  close(): void {
    this.#alive().close();
    this.#onClosed();
  }

  async closeAsync(): Promise<void> {
    this.close();
    await this.#process.dispatchResult(Promise.resolve());
  }

  /** Closes the descriptor of a killed process as soon as its in-flight operations have completed. */
  abandon(): void {
    this.#abandoned = true;
    if (this.#inFlight === 0) this.#file.close();
  }

  #alive(): DiskFile {
    if (this.#process.isDead) throw new DiskError('EIO', this.path);
    return this.#file;
  }

  async #async<T>(operation: (file: DiskFile) => Promise<T>): Promise<T> {
    const file = this.#alive();
    return await this.#process.dispatchResult(this.#counted(operation(file)));
  }

  async #counted<T>(operation: Promise<T>): Promise<T> {
    this.#inFlight++;
    try {
      return await operation;
    } finally {
      this.#inFlight--;
      if (this.#abandoned && this.#inFlight === 0) this.#file.close();
    }
  }
}
