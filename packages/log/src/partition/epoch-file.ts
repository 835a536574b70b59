/**
 * The `leader-epoch-checkpoint` file. It is replaced when the log is synced. Recovery restores later entries from the
 * batches above the recovery point, so appends do not wait for it.
 */
import { DiskError } from '@tidelog/base';
import { encodeEpochs } from '../core/recovery/checkpoint-text.ts';
import type { LeaderEpochs } from '../core/leader-epochs.ts';
import { epochFileName } from '../core/segment-names.ts';
import type { FileQueue } from '../segment/file-queue.ts';
import type { LogContext } from '../shared/log-context.ts';
import type { LogStatus } from './log-status.ts';

/** The parts of the log's state that EpochFile needs. */
interface EpochFileOwner {
  readonly path: string;
  readonly context: LogContext;
  readonly files: FileQueue;
  readonly epochs: LeaderEpochs;
  readonly status: LogStatus;
}

export class EpochFile {
  readonly #state: EpochFileOwner;
  #changed = false;
  #unsynced = false;
  /** The error of the last write, if it failed. */
  #failure: DiskError | undefined;

  constructor(state: EpochFileOwner) {
    this.#state = state;
  }

  get path(): string {
    return `${this.#state.path}/${epochFileName}`;
  }

  /** Marks the file as stale. It is written at the next sync. */
  onChange(): void {
    this.#changed = true;
  }

  writeIfChanged(): void {
    if (this.#changed) this.write();
  }

  /** Queues a write. If the disk is full, the file stays stale. */
  write(): void {
    const { context, epochs, files } = this.#state;
    const { path } = this;
    const content = Buffer.from(encodeEpochs(epochs.entries));
    this.#changed = false;
    files.attempt(async () => {
      try {
        await files.writeTail(`${path}.tmp`, content);
        // A power failure must leave the old content or the new one.
        await files.withFile(`${path}.tmp`, 'write', (file) => file.sync());
        await context.world.disk.renameAsync(`${path}.tmp`, path);
        this.#unsynced = true;
        this.#failure = undefined;
      } catch (error) {
        this.#changed = true;
        if (error instanceof DiskError) this.#failure = error;
        throw error;
      }
    });
  }

  /** Writes and syncs the file if needed. Returns true if the caller must also sync the directory. */
  async sync(): Promise<boolean> {
    // Do nothing once the log is closed, because the path may now belong to another log.
    if (this.#state.status.isClosed) return false;
    const { files } = this.#state;
    this.writeIfChanged();
    if (!files.isIdle) await files.settled();
    if (this.#failure !== undefined) throw this.#failure;
    const isRenameUnsynced = this.#unsynced;
    this.#unsynced = false;
    return isRenameUnsynced;
  }
}
