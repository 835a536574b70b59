/** Persists the time at which uploads stalled, so that a restart during an outage does not reset the recovery point. */
import { DiskError, type Logger, type Millis, type World } from '@tidelog/core';

export interface StallFileOptions {
  readonly world: Pick<World, 'clock' | 'disk'>;
  readonly logger: Logger;
  readonly directory: string;
}

/** The methods take and return monotonic times. The file holds a wall-clock time. */
export class StallFile {
  readonly #options: StallFileOptions;
  readonly #path: string;

  constructor(options: StallFileOptions) {
    this.#options = options;
    this.#path = `${options.directory}/backup-stalled-since`;
  }

  read(): Millis | undefined {
    const { clock, disk } = this.#options.world;
    const wall = Number(this.#attempt(() => disk.stat(this.#path) && disk.readFile(this.#path).toString()));
    return Number.isNaN(wall) ? undefined : clock.monotonic() - Math.max(0, clock.wall() - wall);
  }

  /** Creates the file. An existing file is not rewritten, because the write blocks the event loop. */
  write(since: Millis): void {
    const { clock, disk } = this.#options.world;
    const wall = Math.round(clock.wall() - (clock.monotonic() - since));
    this.#attempt(() => disk.stat(this.#path) ?? disk.replaceFile(this.#path, Buffer.from(`${wall}\n`)));
  }

  remove(): void {
    const { disk } = this.#options.world;
    this.#attempt(() => disk.stat(this.#path) && disk.remove(this.#path));
  }

  /** The file only improves a metric, so a full or failing disk is not an error here. */
  #attempt<T>(operation: () => T): T | undefined {
    try {
      return operation();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#options.logger.debug({ err: error }, `cannot access ${this.#path}`);
      return undefined;
    }
  }
}
