/**
 * The clock that retention and producer expiration use; see core/aging-time.ts. It persists its time in the
 * `aging-time-checkpoint` file of each log directory, and logs a warning for the operator when it detects a clock jump.
 */
import type { Logger, Millis, World } from '@tidelog/core';
import { AgingTime, type Clocks } from '../core/aging-time.ts';
import { directoryFiles } from '../core/segment-names.ts';

/** The granularity of the checkpointed time. An idle broker rewrites the file at most this often. */
const checkpointStepMs = 600_000;
const hourMs = 3_600_000;

export class AgingClock {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #directories: readonly string[];
  readonly #time = new AgingTime();
  #isJumpPending = false;
  /**
   * The directories whose checkpoint file was seen during the current clock jump. An operator confirms the jump by
   * deleting one of these files.
   */
  readonly #seen = new Set<string>();

  constructor({ world, logger }: { world: World; logger: Logger }, directories: readonly string[]) {
    this.#world = world;
    this.#logger = logger;
    this.#directories = directories;
  }

  now(): Millis {
    const clocks = this.#clocks();
    return clocks.wall - this.#leadOf(clocks);
  }

  /**
   * How far the wall clock is ahead of this clock, in milliseconds. It is 0 except after a forward jump that neither
   * other nodes nor an operator have confirmed.
   */
  get leadMs(): Millis {
    return this.#leadOf(this.#clocks());
  }

  /** False while this machine's wall clock is the only source of the time. */
  get isTrusted(): boolean {
    return this.#time.isTrusted;
  }

  /**
   * The time to write to the checkpoint, or undefined while this machine's wall clock is its only source. After a clock
   * jump the time is always checkpointed, because the next process could not detect the jump otherwise.
   */
  get checkpointTime(): Millis | undefined {
    if (!this.#time.isTrusted && this.leadMs === 0) return undefined;
    return Math.floor(this.now() / checkpointStepMs) * checkpointStepMs;
  }

  /** Marks the current time as trusted, because retention is about to use it. */
  trust(): void {
    this.#time.trust();
  }

  resume(time: Millis): void {
    this.#time.resume(time, this.#clocks());
  }

  /**
   * Compares the wall clock with that of one other node. A single node can establish the initial time, but is not
   * enough to confirm a clock jump.
   */
  compare(otherWall: Millis): void {
    const clocks = this.#clocks();
    if (!AgingTime.agree(otherWall, clocks.wall)) this.startFrom(otherWall);
    else if (this.#leadOf(clocks) === 0) this.#time.confirm(clocks);
  }

  /**
   * Compares the wall clock with those of all other nodes. An entry is undefined if that node is unreachable. A clock
   * jump is accepted if a majority of the other nodes agrees with this wall clock.
   */
  compareAll(otherWalls: readonly (Millis | undefined)[]): void {
    const clocks = this.#clocks();
    const reported = otherWalls.filter((wall) => wall !== undefined);
    const { length } = reported.filter((wall) => AgingTime.agree(wall, clocks.wall));
    if (length * 2 > otherWalls.length) this.#confirm(`${length} of ${otherWalls.length} other nodes agree`);
    else if (reported.length > 0) this.compare(Math.min(...reported));
  }

  /** Adopts an earlier known time as the starting point, unless the current time is already trusted. */
  startFrom(time: Millis): void {
    const clocks = this.#clocks();
    if (time < clocks.wall) this.#time.adoptIfUntrusted(time, clocks);
  }

  /** Accepts a clock jump if an operator has confirmed it by deleting the checkpoint file. */
  checkOperatorConfirmation(): void {
    if (this.leadMs === 0) return;
    const { disk } = this.#world;
    for (const directory of this.#directories) {
      // Skip an inaccessible directory, in which all checkpoint files appear to be missing.
      if (disk.stat(`${directory}/${directoryFiles.recoveryPoints}`) === undefined) continue;
      if (disk.stat(`${directory}/${directoryFiles.agingTime}`) !== undefined) this.#seen.add(directory);
      else if (this.#seen.has(directory)) return this.#confirm(`${directoryFiles.agingTime} was removed`);
    }
  }

  #confirm(reason: string): void {
    this.#time.confirm(this.#clocks());
    if (!this.#isJumpPending) return;
    this.#isJumpPending = false;
    this.#seen.clear();
    this.#logger.info({ reason }, 'the wall clock was confirmed; time-based retention follows it again');
  }

  #clocks(): Clocks {
    const { clock } = this.#world;
    return { wall: clock.wall(), monotonic: clock.monotonic() };
  }

  #leadOf(clocks: Clocks): Millis {
    const leadMs = this.#time.leadOf(clocks);
    if (leadMs > 0 && !this.#isJumpPending) {
      const hours = Math.round(leadMs / hourMs);
      const what =
        `the wall clock is ${hours} hours ahead of its last known value or of another node's clock, or this ` +
        'broker was down that long';
      const detail = `${what}. Time-based retention ignores the jump until a majority of the other nodes confirms it`;
      this.#logger.warn(
        { leadMs },
        `${detail}. If the clock is correct, delete ${this.#directories[0] ?? ''}/${directoryFiles.agingTime}`,
      );
    }
    this.#isJumpPending = leadMs > 0;
    return leadMs;
  }
}
