/** Owns `PartitionLog.compactionEnd` and its marker file. */
import { markerName, parseMarker } from '../core/segment-names.ts';
import { renameIfExists, type LogFiles } from './segment-files.ts';
import type { TierState } from './tier-state.ts';

type CompactionEndHost = LogFiles & { readonly tier: Pick<TierState, 'remote'> };

export class CompactionEnd {
  readonly #log: CompactionEndHost;
  #offset = 0;
  /** The offset in the marker file, which follows `#offset`. */
  #marked: number | undefined;

  constructor(log: CompactionEndHost) {
    this.#log = log;
  }

  get offset(): number {
    return this.#offset;
  }

  /** Reads the marker file from the names in the log's directory at startup. */
  load(names: readonly string[]): void {
    [this.#marked] = names.flatMap((name) => parseMarker('compaction-end', name) ?? []);
    this.#offset = this.#marked ?? 0;
  }

  /** See `PartitionLog.raiseCompactionEnd`. */
  async raise(offset: number): Promise<void> {
    const { files, context, path, tier } = this.#log;
    if (offset <= (tier.remote?.endOffset ?? 0)) return;
    const raised = (this.#offset = Math.max(this.#offset, offset));
    await files.run(() => this.#mark(raised));
    await context.world.disk.syncDirectory(path);
  }

  lower(offset: number): void {
    if (offset >= this.#offset) return;
    this.#offset = offset;
    this.#log.files.commit(() => this.#mark(offset));
  }

  async #mark(offset: number): Promise<void> {
    const former = this.#marked;
    const pathOf = (end: number): string => `${this.#log.path}/${markerName('compaction-end', end)}`;
    if (offset === former) return;
    if (former === undefined || !(await renameIfExists(this.#log, pathOf(former), pathOf(offset))))
      await this.#log.files.creationOf(pathOf(offset))();
    this.#marked = offset;
  }
}
