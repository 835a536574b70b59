/**
 * Detects that the process has run out of file descriptors. Such a broker keeps committing on its open connections and
 * files, so its offsets show no fault, but no new client can reach the partitions that it leads.
 */
import { DiskError, type Disk, type Millis, type SampleTime } from '@tidelog/base';
import type { LogStore } from '@tidelog/log';

/** Opens a file twice per self.healing.timeout.ms. */
export class DescriptorCheck {
  readonly #disk: Disk;
  readonly #store: LogStore;
  /** The time of the next attempt, or Infinity while one is in flight. */
  #openAt: Millis = 0;
  #exhaustedSince: Millis | undefined;

  constructor(disk: Disk, store: LogStore) {
    this.#disk = disk;
    this.#store = store;
  }

  /** Starts an attempt if one is due. Returns how long the attempts have been failing, or 0. */
  exhaustedMs(time: SampleTime): Millis {
    const directory = this.#store.logDirs.all.find(({ offline }) => offline === undefined);
    if (directory !== undefined && this.#openAt <= time.now) void this.#open(`${directory.path}/meta.properties`, time);
    return time.now - (this.#exhaustedSince ?? time.now);
  }

  async #open(path: string, { now, timeoutMs }: SampleTime): Promise<void> {
    this.#openAt = Infinity;
    try {
      await (await this.#disk.openAsync(path, 'read')).closeAsync();
      this.#exhaustedSince = undefined;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // The logs detect and handle the errors of their disk.
      this.#exhaustedSince = error.code === 'EMFILE' ? (this.#exhaustedSince ?? now) : undefined;
    }
    this.#openAt = now + timeoutMs / 2;
  }
}
