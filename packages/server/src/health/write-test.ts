/**
 * Tests whether a directory accepts writes by creating and syncing a small file. An idle disk gives no other sign that
 * it is hung, read-only or out of inodes. Each test wears flash storage, so an idle disk is tested rarely.
 */
import { DiskError, type Millis, type World } from '@tidelog/base';
import type { WriteTestReport } from '@tidelog/operations';

const content = Buffer.from('Tidelog rewrites this file to test the disk.\n');
const slowTestMs: Millis = 500;

export interface WriteTestTimes {
  /** The age up to which the previous result is reused, even if it is outdated. */
  readonly reuseMs: Millis;
  /** How long to wait for the result. A test that takes longer continues, and is reported as pending. */
  readonly waitMs: Millis;
}

export class WriteTest {
  readonly #world: Pick<World, 'disk' | 'clock' | 'timers'>;
  readonly #path: string;
  readonly #idleIntervalMs: Millis;
  #isOutdated = false;
  #latest: Omit<WriteTestReport, 'pendingMs'> = { latencyMs: 0 };
  #startedAt: Millis = -Infinity;
  /** At most one test runs at a time, so that tests cannot pile up on a hung disk. */
  #running: Promise<void> | undefined;

  constructor(world: Pick<World, 'disk' | 'clock' | 'timers'>, directory: string, idleIntervalMs: Millis) {
    this.#idleIntervalMs = idleIntervalMs;
    this.#world = world;
    this.#path = `${directory}/.write-test`;
  }

  get report(): WriteTestReport {
    return { ...this.#latest, pendingMs: this.#running === undefined ? 0 : this.#diskMs };
  }

  /** Makes the next test due after `reuseMs` instead of the idle interval, as after a slow or failed test. */
  invalidate(): void {
    this.#isOutdated = true;
  }

  /** Starts a test if one is due, and resolves when it completes or is `waitMs` old. */
  async run({ reuseMs, waitMs }: WriteTestTimes): Promise<void> {
    const isDue = this.#ageMs >= (this.#isOutdated ? reuseMs : Math.max(reuseMs, this.#idleIntervalMs));
    if (isDue) this.#running ??= this.#write().finally(() => (this.#running = undefined));
    if (this.#running === undefined || this.#ageMs >= waitMs) return;
    const timeout = Promise.withResolvers<void>();
    const timer = this.#world.timers.after(waitMs - this.#ageMs, timeout.resolve);
    await Promise.race([this.#running, timeout.promise]).finally(() => timer.cancel());
  }

  get #ageMs(): Millis {
    return Math.round(this.#world.clock.monotonic() - this.#startedAt);
  }

  /** The part of the test's age that the disk can have caused. */
  get #diskMs(): Millis {
    return Math.round(Math.min(this.#ageMs, this.#world.disk.maxStallMs?.(this.#path) ?? Infinity));
  }

  async #write(): Promise<void> {
    this.#startedAt = this.#world.clock.monotonic();
    this.#isOutdated = false;
    try {
      await this.#world.disk.replaceFileAsync(this.#path, content);
      this.#latest = { latencyMs: this.#diskMs };
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // The system's message distinguishes errors that share a code, such as EROFS and EACCES.
      const { message } = error.cause instanceof Error ? error.cause : error;
      this.#latest = { latencyMs: this.#diskMs, error: { code: error.code, message } };
    }
    if (this.#latest.error !== undefined || this.#latest.latencyMs >= slowTestMs) this.invalidate();
  }
}
