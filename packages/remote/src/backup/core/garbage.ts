/**
 * Decides which checkpoints have left the history, and which objects no remaining checkpoint can refer to. An object
 * can be garbage only if it was already obsolete at the horizon, so a late deletion does no harm.
 */
import { unreachable, type Millis } from '@tidelog/base';
import type { Checkpoint, CheckpointEntry } from '../../format/checkpoint.ts';
import { originalKey, parseKey, partitionId, type CheckpointName } from '../../format/keys.ts';
import type { Stamp } from '../../format/stamp.ts';
import { stampOfTail } from './entries.ts';

/** The time between two checkpoints counts as downtime once it exceeds both limits. */
const downtimeAfter = { intervals: 12, ms: 60_000 };

/**
 * Returns the checkpoints that are at least `historyMs` old. The last one is the horizon. Only the time in which the
 * cluster was writing checkpoints counts, so that neither downtime nor a clock jump expires the history.
 */
export function checkpointsUpToHorizon(
  all: readonly CheckpointName[],
  historyMs: Millis,
  intervalMs: Millis,
): CheckpointName[] {
  const maxStepMs = Math.max(downtimeAfter.intervals * intervalMs, downtimeAfter.ms);
  let ageMs = 0;
  const horizon = all.findLastIndex(({ time }, index) => {
    ageMs += Math.min(maxStepMs, Math.max(0, (all[index + 1]?.time ?? time) - time));
    return ageMs >= historyMs;
  });
  return all.slice(0, horizon + 1);
}

/** The objects that may be deleted. Everything that the kept checkpoints refer to must be excluded first. */
export class Garbage {
  readonly #horizon: Checkpoint;
  readonly #keptKeys = new Set<string>();
  /** For each writer of tails, the last counter to keep by the first one. */
  readonly #keptTails = new Map<string, Map<number, number>>();
  readonly #keptIndexes = new Set<number>();

  constructor(horizon: Checkpoint) {
    this.#horizon = horizon;
  }

  /** Returns false if the key was already kept. */
  keep(key: string): boolean {
    const isNew = !this.#keptKeys.has(key);
    this.#keptKeys.add(key);
    return isNew;
  }

  /** Keeps the tails of an entry. With `mayGrow`, it also keeps those that its last run can still be extended over. */
  keepTails({ runs, isComplete }: CheckpointEntry, { mayGrow }: { readonly mayGrow: boolean }): void {
    for (const run of runs) {
      const { writer, counter: first } = stampOfTail(run.firstKey);
      const last = mayGrow && isComplete && run === runs.at(-1) ? Infinity : stampOfTail(run.lastKey).counter;
      const ranges = this.#keptTails.get(writer) ?? new Map<number, number>();
      ranges.set(first, Math.max(last, ranges.get(first) ?? 0));
      this.#keptTails.set(writer, ranges);
    }
  }

  /** Keeps all that an unreadable manifest could list. A restored topic lists the objects of another topic ID. */
  keepPartitionIndex(partition: number): void {
    this.#keptIndexes.add(partition);
  }

  /** Returns true for a checkpoint in the history. A listing of checkpoints has no garbage after it. */
  isInHistory(key: string): boolean {
    const object = parseKey(key);
    return object?.kind === 'checkpoint' && object.key >= this.#horizon.key;
  }

  has(key: string): boolean {
    const object = parseKey(key);
    if (object === undefined || this.#keptKeys.has(originalKey(key))) return false;
    const { round, partitions } = this.#horizon;
    switch (object.kind) {
      case 'generation':
        return false;
      case 'checkpoint':
        return object.key < this.#horizon.key;
      case 'metadata':
        return this.#precedes(object.stamp, round);
      case 'tail': {
        const { writer, counter } = object.stamp;
        const ranges = this.#keptTails.get(writer)?.entries();
        return (
          this.#precedes(object.stamp, round) && !ranges?.some(([first, last]) => first <= counter && counter <= last)
        );
      }
      case 'segment':
      case 'page':
      case 'manifest': {
        // The controller rejects a manifest whose stamp is older than the current manifest.
        const obsoleteBelow = partitions.get(partitionId(object))?.pointer.manifestOffset ?? round;
        return !this.#keptIndexes.has(object.partition) && this.#precedes(object.stamp, obsoleteBelow);
      }
      default:
        return unreachable(object);
    }
  }

  #precedes(stamp: Stamp, offset: number): boolean {
    const { generation } = this.#horizon;
    return stamp.generation < generation || (stamp.generation === generation && stamp.offset < offset);
  }
}
