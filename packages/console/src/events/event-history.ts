/**
 * Keeps up to a few thousand recent cluster events. They are derived from the metadata log records after the latest
 * snapshot, so every node reports the same events.
 */
import type { Millis } from '@tidelog/core';
import type { MetadataChange } from '@tidelog/metadata';
import type { ClusterEvent } from '../api/events.ts';
import { metadataEvents } from './core/metadata-events.ts';

const maxEvents = 5000;

export class EventHistory {
  /** The events, oldest first. */
  readonly #events: ClusterEvent[] = [];
  readonly #changedAt = new Map<number, Millis>();
  #since = 0;
  #quorumEpoch = 0;

  /** The start of the history. Older events were dropped or never recorded. */
  get since(): Millis {
    return this.#since;
  }

  get events(): readonly ClusterEvent[] {
    return this.#events;
  }

  /** The time at which each broker was last fenced or unfenced, unless that was before the history starts. */
  get changedAt(): ReadonlyMap<number, Millis> {
    return this.#changedAt;
  }

  onMetadata(change: MetadataChange): void {
    if (this.#since === 0) this.#since = change.time;
    for (const [nodeId, now] of change.delta.changes.brokers) {
      const before = change.delta.image.cluster.broker(nodeId);
      if (before?.fenced !== now?.fenced) this.#changedAt.set(nodeId, change.time);
    }
    for (const event of metadataEvents(change)) this.add(event);
  }

  /**
   * Records a change of the active controller. These events come from Raft's notifications and not from the metadata
   * log, so changes from before this node started are missing.
   */
  onController({ leaderId, epoch }: { readonly leaderId: number; readonly epoch: number }, time: Millis): void {
    // Ignore a leader that was only briefly unreachable and still has the same epoch.
    if (leaderId < 0 || epoch <= this.#quorumEpoch) return;
    this.#quorumEpoch = epoch;
    const isFirst = epoch === 1;
    const reason = isFirst
      ? 'This node won the first election of the cluster.'
      : `The previous controller resigned or became unreachable. The new epoch is ${epoch}.`;
    const fields = { title: `Node ${leaderId} is the active controller`, reason, nodeId: leaderId, details: [] };
    this.add({ id: `quorum-${epoch}`, time, kind: 'controller', tone: 'quiet', ...fields });
  }

  add(event: ClusterEvent): void {
    this.#events.push(event);
    if (this.#events.length <= maxEvents) return;
    // Drop events in bulk, because each removal shifts the whole array.
    this.#events.splice(0, maxEvents / 10);
    this.#since = this.#events[0]?.time ?? this.#since;
  }
}
