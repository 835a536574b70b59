/**
 * Detects forward jumps of the wall clock of more than an hour. The new time may be wrong and deletion is irreversible,
 * so a pending jump does not count toward the age of existing data (see clock-jumps.ts). The aging time is the wall
 * clock minus all pending jumps. A long downtime also counts as a jump, because the two cannot be told apart. A process
 * without a trusted time uses its wall clock until another node reports an earlier time.
 *
 *   wall clock over an hour ahead ─▶ pending ─▶ clock set back, clock confirmed or protection expired ─▶ removed
 *
 * A wall clock that is set back by more than an hour may be wrong too. Its timestamps would make new data look old to
 * every correct clock, so the last known time keeps running, and the broker takes its timestamps from that time. For
 * timestamps the later time is the safe one, so it includes the pending jumps that at least one other node shares.
 *
 *   wall clock over an hour behind ─▶ setback ─▶ clock corrected, clock confirmed or protection expired ─▶ removed
 */
import type { Millis } from '@tidelog/core';
import { leadSince, type ClockJump, type ClockJumps } from './clock-jumps.ts';

/**
 * The smallest clock change that counts as a jump. It is large enough to tolerate daylight saving and manual
 * adjustments, and smaller than typical retention times.
 */
const jumpMs = 3_600_000;
/**
 * The maximum time that a jump or a setback stays pending. A smaller one stays pending for its own size, for example
 * two hours for a two-hour jump. Downtime does not count toward this time. For a setback, a restart starts it again.
 */
const protectionMaxMs = 7 * 86_400_000;
/**
 * The maximum number of pending jumps. Beyond it, the oldest jump is accepted. Without a limit, a node that runs only
 * briefly between long downtimes would keep accumulating jumps.
 */
const pendingJumpsMax = 32;

export interface AgingCheckpoint {
  readonly time: Millis;
  readonly jumps: ClockJumps;
  /** False if the time is based only on this machine's wall clock, which may have been wrong from the start. */
  readonly isTrusted: boolean;
}

export interface Clocks {
  readonly wall: Millis;
  readonly monotonic: Millis;
}

export class AgingTime {
  /** The last known time and the monotonic time at which it was valid. Undefined until the first reading. */
  #known: { readonly time: Millis; readonly at: Millis } | undefined;
  /** The pending jumps, oldest first. The array is replaced on every change. */
  #jumps: ClockJumps = [];
  /** How far the wall clock was behind at the last reading, and the monotonic time at which it first was. */
  #setback: { readonly ms: Millis; readonly since: Millis } | undefined;
  #isTrusted = false;

  /**
   * True if another node or an operator has confirmed the time, or if no other source of time is available. The
   * checkpoint keeps this value.
   */
  get isTrusted(): boolean {
    return this.#isTrusted;
  }

  /** How far the wall clock was behind the last known time when `jumpsAt` read it, or 0 if there is no setback. */
  get setbackMs(): Millis {
    return this.#setback?.ms ?? 0;
  }

  /** Returns false if `wall` shows no setback. This needs no reading of the monotonic clock. */
  mayBeSetBack(wall: Millis): boolean {
    return this.#known !== undefined && wall < this.#known.time + leadSince(this.#jumps, -Infinity) - jumpMs;
  }

  /** Resumes from a checkpointed time. If there are several checkpoints, the latest trusted time wins. */
  resume({ time, jumps, isTrusted }: AgingCheckpoint, { monotonic }: Clocks): void {
    const wins = isTrusted === this.#isTrusted ? time > (this.#known?.time ?? -Infinity) : isTrusted;
    this.#isTrusted ||= isTrusted;
    if (wins) this.#restart(time, monotonic, jumps);
  }

  /** Compares the clocks with the previous reading and returns the pending jumps. */
  jumpsAt({ wall, monotonic }: Clocks): ClockJumps {
    const { time, at } = this.#known ?? { time: wall, at: monotonic };
    const lead = wall - (time + monotonic - at);
    const sharedJumps = this.#jumps.filter(({ isShared }) => isShared);
    const behindMs = Math.max(0, leadSince(sharedJumps, -Infinity) - lead);
    const since = this.#setback?.since ?? monotonic;
    const isAccepted = behindMs > jumpMs && monotonic - since >= Math.min(behindMs, protectionMaxMs);
    // While the wall clock is behind, the last known time keeps running, so that a later correction does not look like
    // a forward jump.
    const setbackMs = isAccepted ? 0 : behindMs;
    const now = wall + setbackMs;
    const found = withLead(this.#jumps, lead + setbackMs, now);
    const jumps = found.slice(-pendingJumpsMax).filter((jump) => remainingMs(jump, found, now) > 0);
    this.#restart(now - leadSince(jumps, -Infinity), monotonic, jumps);
    if (setbackMs > jumpMs) this.#setback = { ms: Math.round(setbackMs), since };
    return jumps;
  }

  /** Marks the pending jumps as shared if another node agrees with the wall clock. */
  shareJumps(otherWalls: readonly Millis[], clocks: Clocks): void {
    if (otherWalls.some((wall) => AgingTime.agree(wall, clocks.wall)))
      this.#jumps = this.jumpsAt(clocks).map((jump) => ({ ...jump, isShared: true }));
  }

  /** Accepts the wall clock as correct, even if it is earlier than the last known time. */
  confirm({ wall, monotonic }: Clocks): void {
    this.#isTrusted = true;
    this.#restart(wall, monotonic, []);
  }

  /** Marks the current time as trusted because no other source is available. */
  trust(): void {
    this.#isTrusted = true;
  }

  /** Adopts an earlier time from another node or from stored data. Does nothing if `isTrusted` is already true. */
  adoptIfUntrusted(otherWall: Millis, { monotonic }: Clocks): void {
    const { time, at } = this.#known ?? { time: Infinity, at: monotonic };
    if (!this.#isTrusted && otherWall < time + monotonic - at) this.#restart(otherWall, monotonic, this.#jumps);
  }

  /** Adopts a later time that most nodes report. The next reading treats the wall clock as set back. */
  adoptLater(time: Millis, { monotonic }: Clocks): void {
    this.#isTrusted = true;
    this.#restart(time, monotonic, []);
  }

  /** Returns true if two clocks differ by no more than the jump threshold. */
  static agree(one: Millis, other: Millis): boolean {
    return Math.abs(one - other) <= jumpMs;
  }

  #restart(time: Millis, monotonic: Millis, jumps: ClockJumps): void {
    this.#known = { time, at: monotonic };
    this.#jumps = jumps;
    this.#setback = undefined;
  }
}

/** Returns how much longer the process must run until the given jump is accepted without a confirmation. */
export function remainingMs({ at, leadMs }: ClockJump, jumps: ClockJumps, wall: Millis): Millis {
  return Math.min(leadMs, protectionMaxMs) - (wall - at - leadSince(jumps, at));
}

/**
 * Returns `jumps`, adjusted so that their sizes add up to `lead`. An increase above the jump threshold adds a new jump.
 * Any other change resizes the latest jump.
 */
function withLead(jumps: ClockJumps, lead: Millis, wall: Millis): ClockJumps {
  const change = lead - leadSince(jumps, -Infinity);
  if (change > jumpMs) return [...jumps, { at: wall, leadMs: change }];
  const last = jumps.at(-1);
  if (last === undefined) return jumps;
  const earlier = jumps.slice(0, -1);
  const leadMs = last.leadMs + change;
  if (leadMs <= jumpMs) return withLead(earlier, lead, wall);
  // If the clock was set partly back, move the jump's detection time back too. Otherwise that time would be in the
  // future.
  return [...earlier, { ...last, at: change < -jumpMs ? last.at + change : last.at, leadMs }];
}
