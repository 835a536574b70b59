/**
 * Moves one log to another log directory while it stays in use (KIP-113). The log keeps its state in memory, so its
 * owner notices only a short delay of the writes.
 *
 *   step                        source                 destination            after a crash
 *   1. copy, then pause writes  orders-0               orders-0.<id>-future   the source is the log; the move restarts
 *   2. rename the source        orders-0.<id>-moved    orders-0.<id>-future   the source is renamed back
 *   3. rename the copy          orders-0.<id>-moved    orders-0               the destination is the log
 *
 * Each rename is durable before the next step, and writes resume only after the last one. There are thus never two
 * directories with the log's name, and the one that a restart chooses has every record that was written.
 */
import { DiskError, sleep } from '@tidelog/base';
import { Throttler } from '../compaction/throttler.ts';
import { moveDirectoryName, type MoveDirectory } from '../core/segment-names.ts';
import type { LogState } from '../partition/log-state.ts';
import { toOfflineError, type DirectoryHealth } from '../shared/directory-health.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { LogCopy } from './log-copy.ts';
import type { LogRemover } from './log-remover.ts';
import type { OpenLog } from './store-loader.ts';

export interface MoveProgress {
  /** The size of the batches that have been copied. */
  readonly sizeInBytes: number;
  /** The approximate number of offsets that remain to be copied. */
  readonly offsetLag: number;
}

/** The move was stopped, or its log was closed. */
class MoveInterrupted extends Error {}

/** Writes are paused once this little remains to be copied, or once a pass over the log takes this little time. */
const caughtUp = { bytes: 1024 * 1024, passMs: 250 };
/** How often to copy new differences while writes are paused, before letting the writes continue. */
const pausedPassesMax = 3;
const retryMs = 200;

export class LogMove {
  readonly open: OpenLog;
  readonly destination: DirectoryHealth;
  readonly futurePath: string;
  /** The path of the original directory, once the log has left it. From then on, the move cannot be canceled. */
  movedPath: string | undefined;
  readonly throttler: Throttler;
  readonly #name: Omit<MoveDirectory, 'kind'>;
  readonly #stopping = new AbortController();
  readonly #remover: LogRemover;
  #copy: LogCopy | undefined;
  #created: Promise<unknown> | undefined;

  constructor(open: OpenLog, destination: DirectoryHealth, moveId: string, remover: LogRemover) {
    this.#remover = remover;
    this.open = open;
    this.destination = destination;
    this.#name = { ...open.state.identity, moveId };
    this.futurePath = `${destination.path}/${moveDirectoryName({ ...this.#name, kind: 'future' })}`;
    this.throttler = new Throttler(open.state.context.world, Infinity);
  }

  get progress(): MoveProgress {
    const { start, end } = this.open.state.offsets;
    return {
      sizeInBytes: this.#copy?.sizeInBytes ?? 0,
      offsetLag: end - Math.max(start, this.#copy?.endOffset ?? start),
    };
  }

  /** Creates the directory of the copy, from which a restart resumes the move. Rejects with DiskError. */
  create(): Promise<void> {
    const created = this.open.state.context.world.disk.makeDirectoryAsync(this.futurePath);
    this.#created = created.catch(() => this.stop());
    return created;
  }

  /** Deletes the copy. It is renamed first, so that a restart during the slow removal does not resume the move. */
  async discard(): Promise<void> {
    await this.#created;
    if (this.destination.offline !== undefined) return;
    let path = this.futurePath.replace(/future$/, 'delete');
    try {
      await this.open.state.context.world.disk.renameAsync(this.futurePath, path);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      path = this.futurePath;
    }
    this.#remover.remove(path);
  }

  /**
   * Resolves when the log has left its directory (see `movedPath`) or the move has been stopped. Rejects with
   * DiskError or LogOfflineError if the copy fails, which leaves the log unchanged.
   */
  async run(onBytes: (bytes: number) => void): Promise<void> {
    const { state } = this.open;
    const { disk } = state.context.world;
    using move = await state.maintenance.acquireForMove(this.#stopping.signal);
    if (move === undefined) return;
    try {
      await this.#created;
      await this.#remover.whenNameIsFree(this.destination, state.name);
      this.#check();
      const copy = new LogCopy(state, this.futurePath, await disk.listAsync(this.futurePath));
      this.#copy = copy;
      state.files.watchWrites((path) => copy.onWritten(path));
      await disk.syncDirectory(this.destination.path);
      let isComplete = false;
      while (!isComplete) isComplete = await this.#pass(copy, onBytes);
    } catch (error) {
      if (!(error instanceof MoveInterrupted) && !state.status.isClosed) throw error;
    } finally {
      state.files.watchWrites(undefined);
    }
  }

  stop(): void {
    this.#stopping.abort();
    this.throttler.stop();
  }

  /** Copies what is new, and switches to the copy if it has caught up. Returns true if it switched. */
  async #pass(copy: LogCopy, onBytes: (bytes: number) => void): Promise<boolean> {
    const { log, state } = this.open;
    const { clock } = state.context.world;
    const onCopied = (bytes: number): Promise<void> => {
      onBytes(bytes);
      this.destination.freeSpace.onWritten(bytes);
      this.#check();
      return Promise.resolve();
    };
    const startedAt = clock.monotonic();
    await copy.update(async (bytes) => {
      await this.throttler.onBytes(bytes);
      await onCopied(bytes);
    });
    await this.#syncSource();
    this.#check();
    const isNear =
      state.sizeInBytes - copy.sizeInBytes <= caughtUp.bytes || clock.monotonic() - startedAt <= caughtUp.passMs;
    if (!isNear) return false;
    await log.whilePaused(async () => {
      for (let pass = 0; pass < pausedPassesMax; pass++) {
        await copy.update(onCopied);
        const listed = await copy.listSource();
        this.#check();
        if (copy.isComplete(listed) && !startsInsidePendingBatch(state)) return this.#switchDirectories();
      }
    });
    if (this.movedPath === undefined) await this.#wait();
    return this.movedPath !== undefined;
  }

  /** Syncs the source, so that little is left to sync while writes are paused. */
  async #syncSource(): Promise<void> {
    const { log, state } = this.open;
    const target = state.offsets.end;
    if (state.offsets.recoveryPoint >= target) return;
    // Do not only wait for the flush: it does not resolve as long as new appends keep requesting syncs.
    const flushed = log.flush().then(() => true);
    while (state.offsets.recoveryPoint < target) {
      const isFlushed = await Promise.race([flushed, this.#wait()]);
      if (isFlushed === true) return;
    }
  }

  /** Sleeps before a retry. `stop` ends the sleep early. */
  #backOff(): Promise<void> {
    return sleep(this.open.state.context.world, retryMs, this.#stopping.signal).catch(() => undefined);
  }

  async #wait(): Promise<void> {
    await this.#backOff();
    this.#check();
  }

  #check(): void {
    const { state } = this.open;
    const { offline, freeSpace, path } = this.destination;
    if (this.throttler.stopped || state.status.isClosed) throw new MoveInterrupted();
    const failure = state.status.offline ?? offline;
    if (failure !== undefined) throw failure;
    if (freeSpace.level !== 'normal')
      throw new LogOfflineError(`${path} is nearly full (log.min.free.space)`, { path });
  }

  /** Performs steps 2 and 3. If one of them fails, the log stays offline until a restart finds out which is durable. */
  async #switchDirectories(): Promise<void> {
    const { state } = this.open;
    const { disk } = state.context.world;
    const { destination } = this;
    const source = state.directory;
    const movedPath = `${source.path}/${moveDirectoryName({ ...this.#name, kind: 'moved' })}`;
    this.movedPath = movedPath;
    // The copy is complete only until this method yields, so the log switches before the source is renamed.
    state.beginMove(destination, this.futurePath);
    try {
      await this.#remover.vacate(source, state.name, movedPath);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return this.#fail(source, error, { isRetriable: error.isResourceExhausted });
    }
    if (!(await this.#complete(source, () => disk.syncDirectory(source.path)))) return;
    if (!(await this.#complete(destination, () => destination.saveCheckpoints?.())) || !state.status.isOnline) return;
    state.renameCopy();
    if (!(await this.#complete(destination, () => state.files.settled()))) return;
    if (!(await this.#complete(destination, () => disk.syncDirectory(destination.path)))) return;
    state.endMove();
  }

  /** Runs a step that cannot be undone, and retries it while resources are exhausted. Returns false if it failed. */
  async #complete(directory: DirectoryHealth, step: () => Promise<void> | undefined): Promise<boolean> {
    const { state } = this.open;
    while (state.status.isOnline) {
      try {
        await step();
        return true;
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        // A failed sync must not be repeated, unless the directory could not even be opened.
        const isSync = error.path === directory.path;
        const isRetriable = isSync ? error.code === 'EMFILE' : error.isResourceExhausted;
        if (isRetriable && !this.throttler.stopped) await this.#backOff();
        else this.#fail(directory, error, { isRetriable });
      }
    }
    return false;
  }

  #fail(directory: DirectoryHealth, cause: DiskError, { isRetriable }: { readonly isRetriable: boolean }): void {
    const { state } = this.open;
    const error = toOfflineError(cause, 'moving a log at');
    // The log belongs to the directory that failed. Its files are not used again, so their path does not matter.
    if (!state.status.isClosed) state.relocate(directory, state.path);
    if (isRetriable) state.status.fail(error);
    else state.status.failDirectory(directory, error);
  }
}

/** An empty follower log can start inside a batch. Its segment file then has that batch before it counts as written. */
function startsInsidePendingBatch({ segments, offsets }: LogState): boolean {
  return segments.active.writtenBytes === 0 && segments.active.baseOffset < offsets.end && offsets.next > offsets.end;
}
