/**
 * Tracks the jumps of the wall clock (see core/aging-time.ts) and provides the `ExpiryClock`. It saves its time in the
 * `aging-time-checkpoint` file of each log directory, and logs a warning for the operator when it detects a clock jump.
 */
import type { Logger, Millis, World } from '@tidelog/core';
import { AgingTime, remainingMs, type AgingCheckpoint, type Clocks } from '../core/aging-time.ts';
import { leadSince, type ClockJumps } from '../core/clock-jumps.ts';
import { expiryClockAt, type ExpiryClock } from '../core/expiry-clock.ts';
import { directoryFiles } from '../core/segment-names.ts';

/** The granularity of the checkpointed time. An idle broker rewrites the file at most this often. */
const checkpointStepMs = 600_000;
const minuteMs = 60_000;
const hourMs = 3_600_000;

export class AgingClock {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #directories: readonly string[];
  readonly #time = new AgingTime();
  /** The number of pending jumps at the previous reading. */
  #pendingJumps = 0;
  /** True if the wall clock was set back at the previous reading. */
  #wasSetBack = false;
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

  read(): ExpiryClock {
    const { wallNow, jumps } = this.#read();
    return expiryClockAt(wallNow, jumps);
  }

  /**
   * Converts a reading of the wall clock to the timestamp for data that expires by its age. The two differ only while
   * the wall clock is set back.
   */
  timestampOf(wall: Millis): Millis {
    return this.#time.mayBeSetBack(wall) ? wall + this.#read().setbackMs : wall;
  }

  /** True while a forward jump or a setback of the wall clock awaits confirmation. */
  get isUnconfirmed(): boolean {
    const { jumps, setbackMs } = this.#read();
    return jumps.length > 0 || setbackMs > 0;
  }

  /** The total size of the pending jumps, or 0 if there is none. */
  get leadMs(): Millis {
    return leadSince(this.#read().jumps, -Infinity);
  }

  /** How much longer the process must run until all pending jumps are accepted without a confirmation. */
  get remainingMs(): Millis {
    const { wallNow, jumps, setbackMs } = this.#read();
    return Math.max(0, ...jumps.map((jump) => remainingMs(jump, jumps, wallNow + setbackMs)));
  }

  /** False while this machine's wall clock is the only source of the time. */
  get isTrusted(): boolean {
    return this.#time.isTrusted;
  }

  /**
   * The state to checkpoint, or undefined while the time is based only on this machine's wall clock. After
   * a clock jump the time is always checkpointed, because otherwise the next process could not detect the jump.
   */
  get checkpoint(): AgingCheckpoint | undefined {
    const { wallNow, jumps, setbackMs } = this.#read();
    if (!this.#time.isTrusted && jumps.length === 0) return undefined;
    const time = wallNow + setbackMs - leadSince(jumps, -Infinity);
    // Round up to minutes, so that clock drift does not change the file.
    const roundUp = (ms: Millis): Millis => Math.ceil(ms / minuteMs) * minuteMs;
    return {
      time: Math.floor(time / checkpointStepMs) * checkpointStepMs,
      jumps: jumps.map((jump) => ({ ...jump, at: Math.round(jump.at), leadMs: roundUp(jump.leadMs) })),
      isTrusted: this.#time.isTrusted,
    };
  }

  /**
   * Accepts the current time as the baseline for detecting clock jumps, because retention is about to use it. From now
   * on, the time is checkpointed, and an earlier time from another node or from stored data no longer replaces it.
   */
  trust(): void {
    this.#time.trust();
  }

  resume(checkpoint: AgingCheckpoint): void {
    this.#time.resume(checkpoint, this.#clocks());
  }

  /**
   * Compares the wall clock with that of one other node. A single node can establish the initial time, but is not
   * enough to confirm a clock jump or to lower a trusted time.
   */
  compare(otherWall: Millis): void {
    const clocks = this.#clocks();
    if (!AgingTime.agree(otherWall, clocks.wall)) return this.startFrom(otherWall);
    const hasJumped = this.#jumpsAt(clocks).length > 0;
    const isBehindTrustedTime = this.#time.isTrusted && this.#time.setbackMs > 0;
    if (!hasJumped && !isBehindTrustedTime) this.#time.confirm(clocks);
  }

  /**
   * Compares the wall clock with those of all other nodes. An entry is undefined if that node is unreachable. A clock
   * jump is accepted if a majority of the other nodes agrees with this wall clock.
   */
  compareAll(otherWalls: readonly (Millis | undefined)[]): void {
    const clocks = this.#clocks();
    const reported = otherWalls.filter((wall) => wall !== undefined);
    const { length } = reported.filter((wall) => AgingTime.agree(wall, clocks.wall));
    if (length * 2 > otherWalls.length) this.confirm(`${length} of ${otherWalls.length} other nodes agree`);
    else if (reported.length > 0) this.compare(Math.min(...reported));
    this.#time.shareJumps(reported, this.#clocks());
  }

  /** Returns true if another node's time is so much later than this broker's timestamps that one of them is wrong. */
  isBehind(otherWall: Millis): boolean {
    const time = this.timestampOf(this.#world.clock.wall());
    return otherWall > time && !AgingTime.agree(otherWall, time);
  }

  /**
   * Takes the timestamps from the other nodes if this broker's time is behind that of most nodes in the cluster, itself
   * included. A checkpoint cannot reveal a clock that was already wrong at startup, because it may be missing or old.
   */
  followMajority(otherWalls: readonly (Millis | undefined)[]): void {
    const latestFirst = otherWalls.filter((wall) => wall !== undefined).sort((a, b) => b - a);
    this.#time.shareJumps(latestFirst, this.#clocks());
    const half = Math.floor((otherWalls.length + 1) / 2);
    const time = latestFirst[half];
    if (time === undefined || !this.isBehind(time)) return;
    // Clocks that are ahead by different amounts do not confirm each other.
    if (latestFirst.filter((wall) => AgingTime.agree(wall, time)).length <= half) return;
    this.#time.adoptLater(time, this.#clocks());
    // Read the clock, which logs the setback.
    this.#read();
  }

  /**
   * Uses `time` as the baseline for detecting clock jumps if it is earlier than the current one. Does nothing if
   * another node, an operator or a call to `trust()` has already established the baseline, even before a restart.
   */
  startFrom(time: Millis): void {
    const clocks = this.#clocks();
    if (time < clocks.wall) this.#time.adoptIfUntrusted(time, clocks);
  }

  /** Accepts a clock jump if an operator has confirmed it by deleting the checkpoint file. */
  async checkOperatorConfirmation(): Promise<void> {
    const { disk } = this.#world;
    for (const directory of this.#directories) {
      // Skip an inaccessible directory, in which all checkpoint files appear to be missing.
      if ((await disk.statAsync(`${directory}/${directoryFiles.recoveryPoints}`)) === undefined) continue;
      if ((await disk.statAsync(`${directory}/${directoryFiles.agingTime}`)) !== undefined) this.#seen.add(directory);
      else if (this.#seen.has(directory)) return this.confirm(`${directoryFiles.agingTime} was removed`);
    }
  }

  /** Accepts the wall clock as correct, including all pending jumps. `reason` is logged. */
  confirm(reason: string): void {
    this.#time.confirm(this.#clocks());
    if (this.#pendingJumps === 0 && !this.#wasSetBack) return;
    this.#pendingJumps = 0;
    this.#wasSetBack = false;
    this.#seen.clear();
    this.#logger.info({ reason }, 'the wall clock was confirmed; time-based retention follows it again');
  }

  #read(): { readonly wallNow: Millis; readonly jumps: ClockJumps; readonly setbackMs: Millis } {
    const clocks = this.#clocks();
    const jumps = this.#jumpsAt(clocks);
    return { wallNow: clocks.wall, jumps, setbackMs: this.#time.setbackMs };
  }

  #clocks(): Clocks {
    const { clock } = this.#world;
    return { wall: clock.wall(), monotonic: clock.monotonic() };
  }

  #jumpsAt(clocks: Clocks): ClockJumps {
    const jumps = this.#time.jumpsAt(clocks);
    const isSetBack = this.#time.setbackMs > 0;
    if (isSetBack && !this.#wasSetBack) this.#warnOfSetback();
    else if (jumps.length > this.#pendingJumps) this.#warn(jumps, clocks.wall);
    else if (jumps.length === 0 && !isSetBack && (this.#pendingJumps > 0 || this.#wasSetBack)) {
      this.#seen.clear();
      this.#logger.info({}, 'the protection against the clock jump has ended; all data ages by the wall clock again');
    }
    this.#pendingJumps = jumps.length;
    this.#wasSetBack = isSetBack;
    return jumps;
  }

  #warnOfSetback(): void {
    const { setbackMs } = this.#time;
    this.#logger.warn(
      { setbackMs },
      `the wall clock is ${Math.round(setbackMs / hourMs)} hours behind its last known value or the clocks of most ` +
        'nodes. The broker continues its timestamps from the later time, ' +
        'so that new data does not expire early. If the wall clock is right, ' +
        `confirm it by deleting ${this.#directories[0] ?? ''}/${directoryFiles.agingTime}`,
    );
  }

  #warn(jumps: ClockJumps, wall: Millis): void {
    const leadMs = leadSince(jumps, -Infinity);
    const remaining = Math.max(...jumps.map((jump) => remainingMs(jump, jumps, wall)));
    this.#logger.warn(
      { leadMs },
      `the wall clock is ${Math.round(leadMs / hourMs)} hours ahead of its last known value or of another node's ` +
        'clock, or this broker was down that long. Older data does not age by this jump for the next ' +
        `${Math.ceil(remaining / hourMs)} hours, or until a majority of the other nodes confirms the time. To ` +
        `confirm it now, delete ${this.#directories[0] ?? ''}/${directoryFiles.agingTime}`,
    );
  }
}
