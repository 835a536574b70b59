/**
 * Manages the moves of logs between log directories (KIP-113): it runs them one at a time in the order requested, and
 * resolves those that a crash interrupted. See log-move.ts for the steps of a move.
 *
 * The original directory of a moved log is kept until the owner calls `onAssigned`. Until then, the cluster metadata
 * may still point to the source, and only that directory shows that the log is elsewhere and must not be recreated.
 */
import {
  DiskError,
  isSamePath,
  noMetrics,
  type Counter,
  type Metrics,
  type TopicPartition,
  type Uuid,
} from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import {
  moveDirectoryName,
  partitionDirectoryName,
  strayDirectoryName,
  type MoveDirectory,
} from '../core/segment-names.ts';
import type { LogState } from '../partition/log-state.ts';
import type { PartitionLog } from '../partition/partition-log.ts';
import { toOfflineError, type DirectoryHealth } from '../shared/directory-health.ts';
import type { LogContext } from '../shared/log-context.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogDirectories } from './log-directories.ts';
import { LogMove, type MoveProgress } from './log-move.ts';
import type { LogRemover } from './log-remover.ts';
import type { OpenLog } from './store-loader.ts';

const uniqueIdBytes = 16;

export interface LogMovesOptions {
  readonly context: LogContext;
  readonly metrics: Metrics | undefined;
  readonly directories: LogDirectories;
  readonly remover: LogRemover;
  readonly logs: ReadonlyMap<string, OpenLog>;
}

/** The copy of a log that will replace it. */
export interface FutureLog extends TopicPartition, MoveProgress {
  readonly directoryId: Uuid;
}

/** A directory of a move that was found at startup. */
export interface FoundMoveDirectory extends MoveDirectory {
  readonly health: DirectoryHealth;
  /** Undefined in a copy whose first pass did not finish. */
  readonly topicId: Uuid | undefined;
  /** Opens the log in `health` and adds it to the store. Rejects with DiskError. */
  load(): Promise<void>;
}

const maxNameBytes = 255;

export class LogMoves {
  /** Called after a log has changed its directory. It is also called if the log went offline at that moment. */
  onMoved: ((log: PartitionLog) => void) | undefined;
  readonly #options: LogMovesOptions;
  readonly #failures: Counter;
  readonly #copiedBytes: Counter;
  /** The unfinished moves by log name, in the order in which they run. */
  readonly #moves = new Map<string, LogMove>();
  /** The paths of the original directories of moved logs, by log name. */
  readonly #originals = new Map<string, string[]>();
  /** The directories of interrupted moves whose log may be in an offline log directory. */
  readonly #unresolved = new Set<FoundMoveDirectory>();
  /** The directories that were requested for logs that do not exist yet. */
  readonly #preferred = new Map<string, DirectoryHealth>();
  readonly #discards = new Set<Promise<void>>();
  #current: LogMove | undefined;
  #running: Promise<void> = Promise.resolve();
  #bytesPerSecond = Infinity;
  #state: 'new' | 'started' | 'closed' = 'new';

  /** Only LogStore calls this constructor. */
  constructor(options: LogMovesOptions) {
    this.#options = options;
    const { metrics = noMetrics } = options;
    const what = 'between log directories';
    metrics.gaugeOf(
      { name: 'tidelog_log_dir_moves', help: `Replicas that are moving or waiting to move ${what}.` },
      () => this.#moves.size,
    );
    this.#failures = metrics.counter({ name: 'tidelog_log_dir_move_failures_total', help: `Failed moves ${what}.` });
    this.#copiedBytes = metrics.counter({ name: 'tidelog_log_dir_move_bytes_total', help: `Bytes copied ${what}.` });
  }

  /** Starts running moves. The owner calls it once it has set aside the logs that it does not want. */
  start(): void {
    if (this.#state === 'new') this.#state = 'started';
    this.#runNext();
  }

  /** Applies replica.alter.log.dirs.io.max.bytes.per.second. */
  setRate(bytesPerSecond: number): void {
    this.#bytesPerSecond = Math.max(1, bytesPerSecond);
    this.#current?.throttler.setRate(this.#bytesPerSecond);
  }

  /**
   * Starts moving a log to the log directory at `path`, replacing any earlier request. If the log is already there,
   * that only cancels the earlier request. If the log does not exist, returns REPLICA_NOT_AVAILABLE and remembers the
   * directory for its creation.
   */
  async request(partition: TopicPartition, path: string): Promise<ErrorCode> {
    const { directories, logs, context, remover } = this.#options;
    const name = partitionDirectoryName(partition);
    if (!directories.has(path)) return ErrorCode.LOG_DIR_NOT_FOUND;
    const destination = directories.forReplicas.find((one) => isSamePath(one.path, path));
    const open = logs.get(name);
    if (destination === undefined || (destination.offline ?? open?.state.status.offline) !== undefined)
      return ErrorCode.KAFKA_STORAGE_ERROR;
    const earlier = this.#moves.get(name);
    if (earlier?.destination === destination) return ErrorCode.NONE;
    if (open?.state.directory === destination) {
      this.#cancel(earlier);
      return ErrorCode.NONE;
    }
    if (destination.cordoned) return ErrorCode.INVALID_REPLICA_ASSIGNMENT;
    if (destination.freeSpace.level !== 'normal') return ErrorCode.KAFKA_STORAGE_ERROR;
    if (open === undefined) {
      this.#preferred.set(name, destination);
      return ErrorCode.REPLICA_NOT_AVAILABLE;
    }
    const uniqueId = context.world.random.bytes(uniqueIdBytes).toString('hex');
    const move = new LogMove(open, destination, uniqueId, remover);
    if (move.futurePath.length - destination.path.length - 1 > maxNameBytes) return ErrorCode.INVALID_TOPIC_EXCEPTION;
    const created = move.create();
    this.#cancel(earlier);
    this.#moves.set(name, move);
    this.#runNext();
    try {
      await created;
      return ErrorCode.NONE;
    } catch (error) {
      this.#onFailed(move, error);
      if (this.#moves.get(name) === move) this.#cancel(move);
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
  }

  futureLogs(): FutureLog[] {
    const copying = [...this.#moves.values()].filter(({ movedPath }) => movedPath === undefined);
    return copying.map(({ open: { log }, destination: { directoryId }, progress }) => {
      return { topic: log.topic, partition: log.partition, directoryId, ...progress };
    });
  }

  /** Returns and forgets the directory that was requested for a new log, if it can still take the log. */
  takePreferred(name: string): Uuid | undefined {
    const health = this.#preferred.get(name);
    this.#preferred.delete(name);
    return health?.offline === undefined && health?.cordoned === false ? health.directoryId : undefined;
  }

  /** Returns true if a log that is not open has moved to a directory that is now offline. */
  hasMovedAway(partition: TopicPartition): boolean {
    const name = partitionDirectoryName(partition);
    return this.#originals.has(name) && !this.#options.logs.has(name);
  }

  /** Reports the directory that the cluster metadata has for a log. If it is the actual one, deletes the original. */
  onAssigned(partition: TopicPartition, directoryId: Uuid): void {
    if (this.#originals.size === 0) return;
    const name = partitionDirectoryName(partition);
    const state = this.#options.logs.get(name)?.state;
    if (state?.directory.directoryId === directoryId && state.status.offline === undefined) this.#removeOriginals(name);
  }

  /** Must be called when a log is deleted or marked as stray. */
  onRemoved(state: LogState): void {
    state.formerDirectory?.staleCheckpointEntries.add(state.name);
    if (this.#options.logs.get(state.name)?.state !== state) return;
    this.#cancel(this.#moves.get(state.name));
    this.#removeOriginals(state.name);
  }

  /** Removes the directories that the interrupted moves of a deleted topic have left without an open log. */
  onTopicDeleted(topic: string, topicId: Uuid): void {
    for (const found of this.#unresolved) {
      // An incomplete copy never has the only records, so its name is enough.
      const isIncomplete = found.kind === 'future' && found.topicId === undefined;
      if (isIncomplete ? found.topic !== topic : found.topicId !== topicId) continue;
      this.#unresolved.delete(found);
      this.#options.remover.remove(pathOf(found));
      const name = partitionDirectoryName(found);
      const others = this.#originals.get(name)?.filter((path) => path !== pathOf(found)) ?? [];
      if (others.length > 0) this.#originals.set(name, others);
      else this.#originals.delete(name);
    }
  }

  /** Undoes the half-finished switches that were found at startup, and queues the unfinished moves again. */
  async recover(found: readonly FoundMoveDirectory[]): Promise<void> {
    if (found.length === 0) return;
    const { directories, context, logs, remover } = this.#options;
    // The previous process may have died before a rename was durable. Everything below relies on the names it sees.
    for (const health of directories.all) await attempt(health, () => context.world.disk.syncDirectory(health.path));
    const futures = found.filter(({ kind }) => kind === 'future');
    for (const original of found.filter(({ kind }) => kind === 'moved')) {
      const hasFuture = futures.some(({ moveId }) => moveId === original.moveId);
      await attempt(original.health, () => this.#recoverOriginal(original, { hasFuture }));
    }
    for (const future of futures.filter(({ health }) => health.offline === undefined)) {
      const name = partitionDirectoryName(future);
      const open = logs.get(name);
      if (open !== undefined && open.state.directory !== future.health && !this.#moves.has(name)) {
        this.#moves.set(name, new LogMove(open, future.health, future.moveId, remover));
      } else if (open !== undefined || !directories.hasOffline) remover.remove(pathOf(future));
      else this.#unresolved.add(future);
    }
  }

  /** Interrupts the running move. Unfinished moves start over at the next startup. */
  async close(): Promise<void> {
    this.#state = 'closed';
    this.#current?.stop();
    await this.#running;
    await Promise.all(this.#discards);
  }

  async #recoverOriginal(original: FoundMoveDirectory, { hasFuture }: { readonly hasFuture: boolean }): Promise<void> {
    const { context, logs, directories } = this.#options;
    const { disk } = context.world;
    const { health } = original;
    const name = partitionDirectoryName(original);
    if (hasFuture && !logs.has(name)) {
      disk.rename(pathOf(original), `${health.path}/${name}`);
      await disk.syncDirectory(health.path);
      await original.load();
    } else if (!hasFuture && (logs.has(name) || directories.hasOffline)) {
      this.#keepOriginal(name, pathOf(original));
      if (!logs.has(name)) this.#unresolved.add(original);
    } else {
      // Either the destination has been replaced or removed, or the log has been recreated.
      const path = `${health.path}/${strayDirectoryName(original, original.moveId)}`;
      disk.rename(pathOf(original), path);
      context.logger.warn(
        { log: name, path },
        `the original of a moved log was renamed to ${path}; inspect it, then delete it manually`,
      );
    }
  }

  #keepOriginal(name: string, path: string): void {
    this.#originals.set(name, [...(this.#originals.get(name) ?? []), path]);
  }

  #removeOriginals(name: string): void {
    for (const path of this.#originals.get(name) ?? []) void this.#options.remover.removeOriginal(name, path);
    this.#originals.delete(name);
  }

  #cancel(move: LogMove | undefined): void {
    if (move === undefined) return;
    this.#moves.delete(move.open.state.name);
    if (move !== this.#current) this.#discard(move);
    else if (move.movedPath === undefined) move.stop();
  }

  #discard(move: LogMove): void {
    const discarded = move.discard().finally(() => this.#discards.delete(discarded));
    this.#discards.add(discarded);
  }

  #runNext(): void {
    const [move] = this.#moves.values();
    if (move === undefined || this.#current !== undefined || this.#state !== 'started') return;
    this.#current = move;
    this.#running = this.#run(move).finally(() => {
      this.#current = undefined;
      this.#runNext();
    });
  }

  async #run(move: LogMove): Promise<void> {
    const { log, state } = move.open;
    const { logger } = this.#options.context;
    const fields = { log: state.name, from: state.directory.path, to: move.destination.path };
    logger.info({ ...fields, bytes: state.sizeInBytes }, 'moving a log to another log directory');
    move.throttler.setRate(this.#bytesPerSecond);
    try {
      await move.run((bytes) => this.#copiedBytes.add(bytes));
    } catch (error) {
      this.#onFailed(move, error);
    }
    const isWanted = this.#moves.get(state.name) === move;
    if (isWanted) this.#moves.delete(state.name);
    if (move.movedPath === undefined) return isWanted && this.#state === 'closed' ? undefined : this.#discard(move);
    if (state.status.isClosed) return void this.#options.remover.removeOriginal(state.name, move.movedPath);
    if (state.status.offline === undefined) logger.info(fields, 'moved a log to another log directory');
    else this.#failures.add();
    this.#keepOriginal(state.name, move.movedPath);
    this.onMoved?.(log);
  }

  #onFailed({ open: { state }, destination }: LogMove, error: unknown): void {
    if (!(error instanceof DiskError || error instanceof LogOfflineError)) throw error;
    this.#failures.add();
    const fields = { log: state.name, to: destination.path, reason: error.message };
    this.#options.context.logger.error(
      fields,
      'failed to move a log, which stays in its directory. Fix the cause and repeat the request',
    );
    const isInDestination = `${error.path}/`.startsWith(`${destination.path}/`);
    if (error instanceof DiskError && isInDestination && !error.isResourceExhausted) {
      destination.takeOffline(toOfflineError(error, 'moving a log to'));
    }
  }
}

function pathOf(directory: FoundMoveDirectory): string {
  return `${directory.health.path}/${moveDirectoryName(directory)}`;
}

/** Runs a step of the recovery in an online directory. A disk error takes the directory offline. */
async function attempt(health: DirectoryHealth, step: () => Promise<void>): Promise<void> {
  try {
    if (health.offline === undefined) await step();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    health.takeOffline(toOfflineError(error, 'recovering a moved log at'));
  }
}
