/**
 * Lets consecutive cleanings share one write of the checkpoint files. Those files list every log of a directory, so a
 * write for each cleaning would take quadratic time when thousands of logs are due.
 */
import type { LogView } from '../partition/log-checkpoint.ts';
import type { LogState } from '../partition/log-state.ts';
import type { DirectoryHealth } from '../shared/directory-health.ts';

/** A log as it was just before a write of the checkpoint files. */
interface CheckpointedLog {
  readonly view: LogView;
  readonly directory: DirectoryHealth;
  readonly start: number;
  /** The records below this offset were stable and synced. */
  readonly end: number;
}

export class SharedCheckpoints {
  readonly #logs: readonly LogState[];
  readonly #saved = new Map<LogState, CheckpointedLog>();

  constructor(logs: readonly LogState[]) {
    this.#logs = logs;
  }

  /** Writes the checkpoints, unless an earlier call has covered the log up to `endOffset`. Rejects with DiskError. */
  async save(state: LogState, endOffset: number): Promise<void> {
    if (this.#covers(state, endOffset)) return;
    const { directory } = state;
    const logs = this.#logs.filter((log) => log.directory === directory);
    const checkpointed = new Map(logs.map((log) => [log, describe(log)]));
    await directory.saveCheckpoints?.();
    for (const [log, saved] of checkpointed) this.#saved.set(log, saved);
  }

  #covers(state: LogState, endOffset: number): boolean {
    const saved = this.#saved.get(state);
    if (saved === undefined || saved.view.isStale || saved.directory !== state.directory) return false;
    return saved.start === state.checkpoint.offsets.start && saved.end >= endOffset;
  }
}

function describe(state: LogState): CheckpointedLog {
  const { start, recoveryPoint } = state.checkpoint.offsets;
  const end = Math.min(recoveryPoint, state.lastStableOffset);
  return { view: state.view(), directory: state.directory, start, end };
}
