/** Owns `PartitionLog.compactionEnd` and its marker file. */
import { MarkerFile } from './marker-file.ts';
import type { LogFiles } from './segment-files.ts';
import type { TierState } from './tier-state.ts';

type CompactionEndHost = LogFiles & { readonly tier: Pick<TierState, 'remote'> };

export class CompactionEnd {
  readonly #log: CompactionEndHost;
  #offset = 0;
  /** Its value follows `#offset`. */
  readonly #marker: MarkerFile;

  constructor(log: CompactionEndHost) {
    this.#log = log;
    this.#marker = new MarkerFile(log, 'compaction-end');
  }

  get offset(): number {
    return this.#offset;
  }

  /** Reads the marker file from the names in the log's directory at startup. */
  load(names: readonly string[]): void {
    this.#marker.load(names);
    this.#offset = this.#marker.value ?? 0;
  }

  /** See `PartitionLog.raiseCompactionEnd`. */
  async raise(offset: number): Promise<void> {
    if (offset <= (this.#log.tier.remote?.endOffset ?? 0)) return;
    this.#offset = Math.max(this.#offset, offset);
    await this.#marker.save(this.#offset);
  }

  lower(offset: number): void {
    if (offset >= this.#offset) return;
    this.#offset = offset;
    this.#log.files.commit(() => this.#marker.write(offset));
  }
}
