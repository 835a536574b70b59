/** Summarizes the stray logs of one log directory. It reads the disk each time, because operators remove them. */
import { DiskError, type Millis, type World } from '@tidelog/base';
import type { StrayReport } from '@tidelog/operations';
import { findStrays } from '../recovery/stray-logs.ts';

const maxListed = 10;

export class StrayScan {
  readonly #world: Pick<World, 'disk' | 'timers'>;
  readonly #directory: string;
  #report: StrayReport | undefined;
  /** At most one scan runs at a time, so that scans cannot pile up on a hung disk. */
  #running: Promise<void> | undefined;

  constructor(world: Pick<World, 'disk' | 'timers'>, directory: string) {
    this.#world = world;
    this.#directory = directory;
  }

  /** Resolves with the result of a new scan, or after `waitMs` with the previous result. */
  async run(waitMs: Millis): Promise<StrayReport | undefined> {
    this.#running ??= this.#scan().finally(() => (this.#running = undefined));
    const timeout = Promise.withResolvers<void>();
    const timer = this.#world.timers.after(waitMs, timeout.resolve);
    await Promise.race([this.#running, timeout.promise]).finally(() => timer.cancel());
    return this.#report;
  }

  async #scan(): Promise<void> {
    try {
      const found = await findStrays(this.#world.disk, this.#directory);
      const strays = found.map(({ path, sizeInBytes }) => ({ path, bytes: sizeInBytes }));
      this.#report = {
        count: strays.length,
        bytes: strays.reduce((sum, { bytes }) => sum + bytes, 0),
        largest: strays.toSorted((a, b) => b.bytes - a.bytes).slice(0, maxListed),
      };
    } catch (error) {
      // An operator is removing a stray, or the disk has failed, which the write test reports.
      if (!(error instanceof DiskError)) throw error;
    }
  }
}
