/**
 * Remembers the latest forward jump of the wall clock that this process has seen. A machine without a hardware clock
 * boots with an old date, and the records that it has just written must not expire when NTP corrects that date.
 */
import type { Clock, Logger, Millis, World } from '@tidelog/base';
import { expiryClockAt, type ExpiryClock, type SkippedTime } from '../core/expiry-clock.ts';

/** The smallest change of the wall clock that counts as a jump. */
const minJumpMs = 3_600_000;

export class AgingClock {
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The wall clock minus the monotonic clock, at the previous reading. */
  #offsetMs: Millis;
  #skipped: SkippedTime | undefined;

  constructor({ world, logger }: { world: World; logger: Logger }) {
    this.#clock = world.clock;
    this.#logger = logger;
    this.#offsetMs = world.clock.wall() - world.clock.monotonic();
  }

  /** A forward jump since the last reading replaces the remembered one; a backward jump clears it. */
  read(): ExpiryClock {
    const wall = this.#clock.wall();
    const jumpMs = wall - this.#clock.monotonic() - this.#offsetMs;
    this.#offsetMs += jumpMs;
    if (Math.abs(jumpMs) > minJumpMs) {
      this.#skipped = jumpMs > 0 ? { from: wall - jumpMs, to: wall } : undefined;
      this.#logger.warn(
        { jumpMs: Math.round(jumpMs) },
        'the wall clock has jumped. If the new time is wrong, correct it now, or retention can delete records early',
      );
    }
    return expiryClockAt(wall, this.#skipped);
  }

  /** Makes all data age by the wall clock, for a test that moves the clock on purpose. */
  acceptWallClock(): void {
    this.#offsetMs = this.#clock.wall() - this.#clock.monotonic();
    this.#skipped = undefined;
  }
}
