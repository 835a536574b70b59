/** The storage of a test cluster: an in-memory disk or a temporary directory. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { MemoryDisk, NodeDisk, NodeTimers, type Clock, type Disk } from '@tidelog/base';

export interface ClusterStorage {
  /** The parent of the nodes' log directories. */
  readonly directory: string;
  /** Returns the disk that holds a path. Files outside `directory`, such as keystores, are always on the real disk. */
  diskOf(path: string): Disk;
  /** Deletes all data. All nodes must have exited, because Windows cannot remove the directory of an open file. */
  clear(): void;
  close(): void;
}

const realDisk = new NodeDisk();
const timers = new NodeTimers();
let memoryDisks = 0;

export function memoryStorage(clock: Clock): ClusterStorage {
  // On Windows, this adds the drive and the backslashes that the path of the bucket's URL also has.
  const directory = resolve(`/in-memory/cluster-${++memoryDisks}`);
  const createDisk = (): Disk => new MemoryDisk({ wall: () => clock.wall(), defer: (done) => timers.endOfTurn(done) });
  let disk = createDisk();
  const clear = (): void => void (disk = createDisk());
  return { directory, diskOf: (path) => (path.startsWith(directory) ? disk : realDisk), clear, close: clear };
}

/** The directory name contains the process ID, so that a later run can delete what a killed process left behind. */
export function diskStorage(): ClusterStorage {
  removeAbandonedDirectories();
  const directory = mkdtempSync(join(tmpdir(), `tidelog-testing-${process.pid}-`));
  if (openDirectories.size === 0) process.on('exit', removeOpenDirectories);
  openDirectories.add(directory);
  const clear = (): void => remove(directory);
  const close = (): void => {
    clear();
    openDirectories.delete(directory);
    if (openDirectories.size === 0) process.off('exit', removeOpenDirectories);
  };
  return { directory, diskOf: () => realDisk, clear, close };
}

/** These directories are deleted on exit, because a failing test may not close its cluster. */
const openDirectories = new Set<string>();

function removeOpenDirectories(): void {
  for (const directory of openDirectories) removeIfPossible(directory);
}

function removeAbandonedDirectories(): void {
  for (const name of readdirSync(tmpdir())) {
    const pid = /^tidelog-testing-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !isRunning(Number(pid))) removeIfPossible(join(tmpdir(), name));
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

function removeIfPossible(directory: string): void {
  try {
    remove(directory);
  } catch {
    // The directory belongs to another user, or its files are still open. A later run tries again.
  }
}

/** The retries wait for a virus scanner, or for a close in the thread pool. */
function remove(directory: string): void {
  rmSync(directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
}
