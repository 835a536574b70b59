/**
 * The current leader, returned with NOT_LEADER_OR_FOLLOWER so that the client can skip a Metadata request (KIP-951).
 */
import type { MetadataImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { addressOf, type NodeAddress } from './cluster-view.ts';

export interface LeaderHint {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

/** Collects the leader hints of one response and the endpoints of those leaders. */
export class LeaderHints {
  readonly #image: MetadataImage;
  readonly #listenerName: string;
  readonly #nodes = new Map<number, NodeAddress>();

  constructor(image: MetadataImage, listenerName: string) {
    this.#image = image;
    this.#listenerName = listenerName;
  }

  /** Returns the partition's current leader and records its endpoint. Returns undefined if there is no leader. */
  of(topic: string, partition: number): LeaderHint | undefined {
    const image = this.#image.topics.get(topic)?.partitions.get(partition);
    if (image === undefined || image.leader < 0) return undefined;
    const broker = this.#image.cluster.broker(image.leader);
    const address = addressOf(broker, this.#listenerName);
    if (address !== undefined && broker?.fenced === false) this.#nodes.set(address.nodeId, address);
    return { leaderId: image.leader, leaderEpoch: image.leaderEpoch };
  }

  get nodes(): NodeAddress[] {
    return [...this.#nodes.values()];
  }
}

/** True for the errors that a routine leader change causes. As in Kafka, the failed request metrics exclude them. */
export function isLeaderChange(error: number): boolean {
  return (
    error === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
    error === ErrorCode.FENCED_LEADER_EPOCH ||
    error === ErrorCode.UNKNOWN_LEADER_EPOCH
  );
}
