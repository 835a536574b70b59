/**
 * What happened in the cluster lately, as the metadata log has it, so that every node tells the same: from the newest
 * snapshot of the metadata on, and no more than a few thousand events.
 */
import type { Millis } from '@tidelog/core';
import type { MetadataChange } from '@tidelog/metadata';
import type { ClusterEvent } from '../api/events.ts';
import { metadataEvents } from './core/metadata-events.ts';

const mostEvents = 5000;

export class EventHistory {
  /** The oldest first. */
  readonly #events: ClusterEvent[] = [];
  readonly #changedAt = new Map<number, Millis>();
  #since = 0;
  #quorumEpoch = 0;

  /** What is older is forgotten, or was never here. */
  get since(): Millis {
    return this.#since;
  }

  get events(): readonly ClusterEvent[] {
    return this.#events;
  }

  /** When a broker came or went; undefined for one that has been as it is since before the history. */
  changedAt(nodeId: number): Millis | undefined {
    return this.#changedAt.get(nodeId);
  }

  onMetadata(change: MetadataChange): void {
    if (this.#since === 0) this.#since = change.time;
    for (const [nodeId, now] of change.delta.changes.brokers) {
      const before = change.delta.image.cluster.broker(nodeId);
      if (before?.fenced !== now?.fenced) this.#changedAt.set(nodeId, change.time);
    }
    for (const event of metadataEvents(change)) this.add(event);
  }

  /** Told by the quorum as it happens: who led before the start is not known. */
  onController({ leaderId, epoch }: { readonly leaderId: number; readonly epoch: number }, time: Millis): void {
    // A leader that was not heard of for a moment is the same one.
    if (leaderId < 0 || epoch <= this.#quorumEpoch) return;
    this.#quorumEpoch = epoch;
    const isFirst = epoch === 1;
    const reason = isFirst ? 'It is the first one.' : `The one before was silent or gave it up: epoch ${epoch} begins.`;
    const words = { title: `Node ${leaderId} leads the quorum`, reason, nodeId: leaderId, details: [] };
    this.add({ id: `quorum-${epoch}`, time, kind: 'controller', tone: 'quiet', ...words });
  }

  add(event: ClusterEvent): void {
    this.#events.push(event);
    if (this.#events.length <= mostEvents) return;
    // Not one by one: the rest has to move up each time.
    this.#events.splice(0, mostEvents / 10);
    this.#since = this.#events[0]?.time ?? this.#since;
  }
}
