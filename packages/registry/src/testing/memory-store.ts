/** An in-memory topic that several registries share, with the faults of a real one. */
import type { RegistryRecord, RegistryStore } from '../registry-store.ts';

export class MemoryTopic {
  /** The index is the offset. Compaction leaves gaps. */
  readonly records: (RegistryRecord | undefined)[] = [];

  /** Removes every record but the last of each key. */
  compact(): void {
    const last = new Map(this.records.map((record, offset) => [record?.key, offset]));
    for (const [offset, record] of this.records.entries()) {
      if (last.get(record?.key) !== offset) this.records[offset] = undefined;
    }
  }
}

export interface Faults {
  /** Runs before each sync. It can delay or reject the call. */
  beforeSync?: () => unknown;
  /** Runs instead of each append. `commit` performs the append. */
  onAppend?: (commit: () => boolean) => boolean | Promise<boolean>;
  /** Makes the store an isolated former leader, whose syncs succeed without new records and whose appends fail. */
  isIsolated?: boolean;
  minNextId?: number;
}

export class MemoryStore implements RegistryStore {
  readonly faults: Faults = {};
  readonly #topic: MemoryTopic;
  #listener: ((record: RegistryRecord) => void) | undefined;
  #offset = 0;

  constructor(topic: MemoryTopic) {
    this.#topic = topic;
  }

  subscribe(listener: (record: RegistryRecord) => void): void {
    this.#listener = listener;
  }

  async sync(): Promise<number> {
    await this.faults.beforeSync?.();
    while (this.faults.isIsolated !== true && this.#offset < this.#topic.records.length) {
      const record = this.#topic.records[this.#offset++];
      if (record !== undefined) this.#listener?.(record);
    }
    return this.#offset;
  }

  async append(records: readonly RegistryRecord[], expectedOffset: number): Promise<boolean> {
    if (this.faults.isIsolated === true) throw new Error('the append timed out');
    const commit = (): boolean => {
      if (this.#topic.records.length !== expectedOffset) return false;
      for (const record of records) this.#topic.records.push(record);
      return true;
    };
    return await (this.faults.onAppend?.(commit) ?? commit());
  }

  minNextId(): number {
    return this.faults.minNextId ?? 1;
  }
}
