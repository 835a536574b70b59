/**
 * Tells the time by which records and producers grow old (core/aging-time.ts), keeps it over restarts in
 * `aging-time-checkpoint` of each log directory, and says what an operator does when it is held back.
 */
import type { Logger, Millis, World } from '@tidelog/core';
import { AgingTime, type Clocks } from '../core/aging-time.ts';
import { directoryFiles } from '../core/segment-names.ts';

/** As precise as the checkpoint is: an idle broker does not write it more often. */
const checkpointStepMs = 600_000;
const hourMs = 3_600_000;

export class AgingClock {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #directories: readonly string[];
  readonly #time = new AgingTime();
  #isJumpPending = false;
  /** Directories whose checkpoint was there while the time was held back. */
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

  /** How far the wall clock is ahead of what is believed; 0 while all is well. */
  get leadMs(): Millis {
    return this.#leadOf(this.#clocks());
  }

  /** False while there is nothing but the wall clock of this machine to go by. */
  get isTrusted(): boolean {
    return this.#time.isTrusted;
  }

  /**
   * For the checkpoint; undefined as long as it would pass on what nobody has vouched for. After a jump of the wall
   * clock it is passed on in any case: the next process would not see the jump.
   */
  get checkpointTime(): Millis | undefined {
    if (!this.#time.isTrusted && this.leadMs === 0) return undefined;
    return Math.floor(this.now() / checkpointStepMs) * checkpointStepMs;
  }

  /** Records are judged by it from now on. */
  trust(): void {
    this.#time.trust();
  }

  resume(time: Millis): void {
    this.#time.resume(time, this.#clocks());
  }

  /** What the wall clock of another node says. That is enough to begin with, and not enough to believe a jump. */
  compare(otherWall: Millis): void {
    const clocks = this.#clocks();
    if (!AgingTime.agree(otherWall, clocks.wall)) this.startFrom(otherWall);
    else if (this.#leadOf(clocks) === 0) this.#time.confirm(clocks);
  }

  /** What the wall clocks of all other nodes say, undefined for each that is silent. A majority confirms a jump. */
  compareAll(otherWalls: readonly (Millis | undefined)[]): void {
    const clocks = this.#clocks();
    const reported = otherWalls.filter((wall) => wall !== undefined);
    const { length } = reported.filter((wall) => AgingTime.agree(wall, clocks.wall));
    if (length * 2 > otherWalls.length) this.#confirm(`${length} of ${otherWalls.length} other nodes agree`);
    else if (reported.length > 0) this.compare(Math.min(...reported));
  }

  /** It was so late already: what a process that remembers nothing has to go by. */
  startFrom(time: Millis): void {
    const clocks = this.#clocks();
    if (time < clocks.wall) this.#time.adoptIfUntrusted(time, clocks);
  }

  /** An operator confirms the wall clock by removing the checkpoint. */
  checkOperatorConfirmation(): void {
    if (this.leadMs === 0) return;
    const { disk } = this.#world;
    for (const directory of this.#directories) {
      // In a directory that is out of reach the others are missing too.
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
    this.#logger.info({ reason }, 'the wall clock is right: records grow old by it again');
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
        `the wall clock is ${hours} hours ahead of where it was, or of another node's, ` +
        'or this broker was down for so long';
      const detail = `${what}. Until most other nodes agree with it nothing is deleted for having grown older by that`;
      this.#logger.warn(
        { leadMs },
        `${detail}; if it is right, remove ${this.#directories[0] ?? ''}/${directoryFiles.agingTime}`,
      );
    }
    this.#isJumpPending = leadMs > 0;
    return leadMs;
  }
}
