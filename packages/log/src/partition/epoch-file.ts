/**
 * The `leader-epoch-checkpoint` file. It is replaced on every change, but synced only with the log. Recovery restores
 * lost entries from the batches above the recovery point.
 */
import { encodeEpochs } from '../core/checkpoint-text.ts';
import type { LeaderEpochs } from '../core/leader-epochs.ts';
import { epochFileName } from '../core/segment-names.ts';
import type { LogContext } from '../shared/log-context.ts';
import type { LogStatus } from './log-status.ts';

/** The parts of the log's state that EpochFile needs. */
interface EpochFileOwner {
  readonly path: string;
  readonly context: LogContext;
  readonly epochs: LeaderEpochs;
  readonly status: LogStatus;
}

export class EpochFile {
  readonly #state: EpochFileOwner;
  #changed = false;
  #unsynced = false;

  constructor(state: EpochFileOwner) {
    this.#state = state;
  }

  get path(): string {
    return `${this.#state.path}/${epochFileName}`;
  }

  /** Marks the file as stale. It is written before the next batch, or at the next sync. */
  onChange(): void {
    this.#changed = true;
  }

  writeIfChanged(): void {
    if (this.#changed) this.write();
  }

  write(): void {
    const { context, epochs } = this.#state;
    const temporary = `${this.path}.tmp`;
    const content = Buffer.from(encodeEpochs(epochs.entries));
    context.handles.once(temporary, 'write', (file) => {
      file.write([content], 0);
      file.truncate(content.length);
    });
    context.world.disk.rename(temporary, this.path);
    this.#changed = false;
    this.#unsynced = true;
  }

  /** Writes and syncs the file if needed. Returns true if the caller must also sync the directory. */
  async sync(): Promise<boolean> {
    // Do nothing once the log is closed, because the path may now belong to another log.
    if (this.#state.status.isClosed) return false;
    this.writeIfChanged();
    if (!this.#unsynced) return false;
    // Clear the flag before syncing, so that a write during the sync can set it again.
    this.#unsynced = false;
    const { handles } = this.#state.context;
    try {
      await handles.useOnce(this.path, (file) => file.sync());
    } catch (error) {
      this.#unsynced = true;
      throw error;
    }
    return true;
  }
}
