/**
 * Keeps the messages of each key in order, for `orderBy: 'key'`. The messages of one key and partition form a lane.
 * Only its first one runs, or waits for a retry. When that has ended, the lane queues up for the next free handler.
 */
import { Fifo } from '../../queue/core/fifo.ts';
import type { PartitionBuffer, RecordLease } from '../partition-buffer.ts';

export interface Lane {
  readonly id: string;
  /** It may be stale. The lane outlasts a seek or reassignment, so that the key never runs twice at once. */
  running: RecordLease | undefined;
  waiting: Fifo<RecordLease> | undefined;
  waitingCount: number;
  /** Set while messages wait, which are dropped when they become stale. */
  stopWatching: (() => void) | undefined;
}

export class KeyLanes {
  readonly #lanes = new Map<string, Lane>();
  /** The lanes whose first message can start. Those that were dropped meanwhile are empty. */
  readonly #ready = new Fifo<Lane>();
  /** The lanes that would be ready if their partition were not paused. */
  readonly #parked = new WeakMap<PartitionBuffer, Lane[]>();
  readonly #onDropped: (lease: RecordLease) => void;

  /** `onDropped` must release a message that will not run. */
  constructor(onDropped: (lease: RecordLease) => void) {
    this.#onDropped = onDropped;
  }

  /** Adds a message to its lane. It may start if it has become the lane's `running` one, and must wait otherwise. */
  add(lease: RecordLease, key: string): Lane {
    const id = `${lease.buffer.name} ${key}`;
    const lane = this.#lanes.get(id);
    if (lane === undefined) {
      const created = { id, running: lease, waiting: undefined, waitingCount: 0, stopWatching: undefined };
      this.#lanes.set(id, created);
      return created;
    }
    (lane.waiting ??= new Fifo()).push(lease);
    lane.waitingCount++;
    lane.stopWatching ??= lease.buffer.onStale(() => this.#drop(lane));
    return lane;
  }

  /** Advances the lane that has been ready the longest, and returns it. Its `running` message must then start. */
  takeReady(): Lane | undefined {
    for (let lane = this.#ready.first; lane !== undefined; lane = this.#ready.first) {
      this.#ready.dropFirst();
      const buffer = lane.waiting?.first?.buffer;
      if (buffer === undefined) continue;
      if (buffer.isReadable) {
        lane.running = shift(lane);
        return lane;
      }
      const parked = this.#parked.get(buffer) ?? [];
      parked.push(lane);
      this.#parked.set(buffer, parked);
    }
    return undefined;
  }

  onEnded(lane: Lane): void {
    lane.running = undefined;
    if (lane.waitingCount > 0) this.#ready.push(lane);
    else this.#lanes.delete(lane.id);
  }

  /** Resumes the lanes of a partition that may have been paused. */
  onReadable(buffer: PartitionBuffer): void {
    const parked = this.#parked.get(buffer);
    if (parked === undefined) return;
    this.#parked.delete(buffer);
    for (const lane of parked) this.#ready.push(lane);
  }

  /** Returns the first message of the partition's longest lane. Of equally long lanes, the oldest counts. */
  firstOfLongest(buffer: PartitionBuffer): RecordLease | undefined {
    let longest: { first: RecordLease; waitingCount: number } | undefined;
    for (const { running, waiting, waitingCount } of this.#lanes.values()) {
      const first = running ?? waiting?.first;
      if (first?.buffer === buffer && waitingCount > (longest?.waitingCount ?? 0)) longest = { first, waitingCount };
    }
    return longest?.first;
  }

  dropWaiting(): void {
    for (const lane of this.#lanes.values()) this.#drop(lane);
  }

  #drop(lane: Lane): void {
    for (let lease = shift(lane); lease !== undefined; lease = shift(lane)) this.#onDropped(lease);
    if (lane.running === undefined) this.#lanes.delete(lane.id);
  }
}

function shift(lane: Lane): RecordLease | undefined {
  const first = lane.waiting?.first;
  if (first === undefined) return undefined;
  lane.waiting?.dropFirst();
  lane.waitingCount--;
  if (lane.waitingCount > 0) return first;
  lane.stopWatching?.();
  lane.stopWatching = undefined;
  return first;
}
