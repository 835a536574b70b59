/** The storage of a test cluster: an in-memory disk or a temporary directory. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { MemoryDisk, NodeDisk, NodeTimers, sleep, type Clock, type Disk } from '@tidelog/base';

export interface ClusterStorage {
  /** The parent of the nodes' log directories. */
  readonly directory: string;
  /** Returns the disk that holds a path. Files outside `directory`, such as keystores, are always on the real disk. */
  diskOf(path: string): Disk;
  /** Deletes all data. All nodes must be down. */
  clear(): Promise<void>;
  close(): Promise<void>;
}

const realDisk = new NodeDisk();
const timers = new NodeTimers();
let memoryDisks = 0;

export function memoryStorage(clock: Clock): ClusterStorage {
  // On Windows, this adds the drive and the backslashes that the path of the bucket's URL also has.
  const directory = resolve(`/in-memory/cluster-${++memoryDisks}`);
  const createDisk = (): Disk => new MemoryDisk({ wall: () => clock.wall(), defer: (done) => timers.endOfTurn(done) });
  let disk = createDisk();
  const clear = (): Promise<void> => Promise.resolve(void (disk = createDisk()));
  return { directory, diskOf: (path) => (path.startsWith(directory) ? disk : realDisk), clear, close: clear };
}

/** The directory name contains the process ID, so that a later run can delete what a killed process left behind. */
export function diskStorage(): ClusterStorage {
  removeAbandonedDirectories();
  const directory = mkdtempSync(join(tmpdir(), `tidelog-testing-${process.pid}-`));
  if (openDirectories.size === 0) process.on('exit', removeOpenDirectories);
  openDirectories.add(directory);
  const clear = async (): Promise<void> => {
    // Yield first, because in-flight thread pool operations may still create files.
    await sleep({ timers }, 1);
    remove(directory);
  };
  const close = async (): Promise<void> => {
    await clear();
    openDirectories.delete(directory);
    if (openDirectories.size === 0) process.off('exit', removeOpenDirectories);
  };
  return { directory, diskOf: () => realDisk, clear, close };
}

/** These directories are deleted on exit, because a failing test may not close its cluster. */
const openDirectories = new Set<string>();

function removeOpenDirectories(): void {
  for (const directory of openDirectories) remove(directory);
}

function removeAbandonedDirectories(): void {
  for (const name of readdirSync(tmpdir())) {
    const pid = /^tidelog-testing-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !isRunning(Number(pid))) remove(join(tmpdir(), name));
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

function remove(directory: string): void {
  rmSync(directory, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
}
