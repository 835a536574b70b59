/**
 * Converts the ShareFetch and ShareAcknowledge requests of a client, and their responses, into the per-record events
 * that the invariant checks use. The checks therefore depend only on the protocol, not on the leader's internal state.
 */
import type { RequestListener } from '@tidelog/client';
import { must, type Millis, type Uuid } from '@tidelog/base';
import {
  batchesOf,
  ErrorCode,
  recordsOf,
  ShareAcknowledge,
  ShareFetch,
  type RequestOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import type { SimNode } from '../../cluster/sim-node.ts';

type Request = RequestOf<typeof ShareFetch> | RequestOf<typeof ShareAcknowledge>;
type Response = ResponseOf<typeof ShareFetch> | ResponseOf<typeof ShareAcknowledge>;
type FetchedPartition = ResponseOf<typeof ShareFetch>['responses'][number]['partitions'][number];

/** The acknowledge types in the order of their codes. */
const acknowledgeTypes = ['gap', 'accept', 'release', 'reject', 'renew'] as const;

interface RecordEvent {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The record's name, as `recordKey` returns it. */
  readonly key: string;
}

export interface Acknowledgement extends RecordEvent {
  /** A `return` is the release of a record that the application never received. It does not count as a delivery. */
  readonly type: (typeof acknowledgeTypes)[number] | 'return';
}

export interface Delivery extends RecordEvent {
  readonly deliveryCount: number;
  /** Undefined if the response has no record at this offset. */
  readonly record: { readonly value: string; readonly timestamp: Millis } | undefined;
}

/** A request at the time when the client sends it. */
export interface ShareRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly node: SimNode;
  readonly incarnation: number;
  readonly sessionEpoch: number;
  readonly sentAt: Millis;
  /** The leader epochs that the node knew at `sentAt`, by `topic-partition`. */
  readonly leaderEpochs: ReadonlyMap<string, number>;
  readonly acknowledgements: readonly Acknowledgement[];
}

export interface ShareExchange extends ShareRequest {
  /** False if the request failed as a whole or got no response. */
  readonly isServed: boolean;
  /** The latest time at which the node can have responded. A busy node's clock runs ahead of the simulator's. */
  readonly respondedBy: Millis;
  readonly confirmed: readonly Acknowledgement[];
  readonly deliveries: readonly Delivery[];
}

export interface ShareObserver {
  onSent?(request: ShareRequest): void;
  onCompleted(exchange: ShareExchange): void;
}

export function recordKey(topic: string, partition: number, offset: number): string {
  return `${topic}-${partition}@${offset}`;
}

/** Returns the partition's leader epoch in the node's metadata, or -1 if the node is not running. */
export function leaderEpochOn({ node }: SimNode, topic: string, partition: number): number {
  return node?.broker?.broker.replicas.image.topics.get(topic)?.partitions.get(partition)?.leaderEpoch ?? -1;
}

export class ShareExchanges implements RequestListener {
  readonly #cluster: SimCluster;
  readonly #topics: readonly string[];
  readonly #observers: readonly ShareObserver[];
  readonly #topicNames = new Map<Uuid, string>();
  readonly #inFlight = new WeakMap<object, ShareRequest>();

  constructor(cluster: SimCluster, topics: readonly string[], observers: readonly ShareObserver[]) {
    this.#cluster = cluster;
    this.#topics = topics;
    this.#observers = observers;
  }

  readonly onSent: NonNullable<RequestListener['onSent']> = ({ api, nodeId, request: body }) => {
    if (api !== ShareFetch && api !== ShareAcknowledge) return;
    const request = body as Request;
    const node = must(this.#cluster.nodes.find(({ id }) => id === nodeId));
    const sent: ShareRequest = {
      groupId: must(request.groupId ?? undefined),
      memberId: must(request.memberId ?? undefined),
      node,
      incarnation: node.incarnation,
      sessionEpoch: request.shareSessionEpoch,
      sentAt: this.#cluster.scheduler.now,
      leaderEpochs: this.#leaderEpochsOn(node),
      acknowledgements: [...this.#acknowledgementsOf(request)],
    };
    this.#inFlight.set(request, sent);
    for (const observer of this.#observers) observer.onSent?.(sent);
  };

  readonly onCompleted: NonNullable<RequestListener['onCompleted']> = ({ api, request, response: body }) => {
    const sent = request === undefined ? undefined : this.#inFlight.get(request as object);
    if (sent === undefined) return;
    const response = body as Response | undefined;
    const confirmed: Acknowledgement[] = [];
    const deliveries: Delivery[] = [];
    for (const { topicId, partitions } of response?.responses ?? []) {
      const topic = this.#nameOf(topicId);
      for (const result of partitions) {
        const fetched = api === ShareFetch ? (result as FetchedPartition) : undefined;
        if (fetched !== undefined) deliveries.push(...deliveriesOf(topic, fetched));
        if ((fetched?.acknowledgeErrorCode ?? result.errorCode) !== ErrorCode.NONE) continue;
        confirmed.push(
          ...sent.acknowledgements.filter((a) => a.topic === topic && a.partition === result.partitionIndex),
        );
      }
    }
    const isServed = response?.errorCode === ErrorCode.NONE;
    const respondedBy = Math.max(this.#cluster.scheduler.now, sent.node.owner?.busyUntil ?? 0);
    const exchange = { ...sent, isServed, respondedBy, confirmed: isServed ? confirmed : [], deliveries };
    try {
      for (const observer of this.#observers) observer.onCompleted(exchange);
    } catch (error) {
      // The client would treat an exception from its listener as a failed request.
      this.#cluster.fail(error);
    }
  };

  *#acknowledgementsOf({ topics }: Request): Generator<Acknowledgement> {
    for (const { topicId, partitions } of topics) {
      const topic = this.#nameOf(topicId);
      for (const { partitionIndex: partition, acknowledgementBatches } of partitions) {
        for (const { firstOffset, lastOffset, acknowledgeTypes: codes, isUndelivered } of acknowledgementBatches) {
          for (let offset = firstOffset; offset <= lastOffset; offset++) {
            const sent = must(acknowledgeTypes[must(codes[codes.length === 1 ? 0 : offset - firstOffset])]);
            const type = sent === 'release' && isUndelivered ? 'return' : sent;
            yield { topic, partition, offset, key: recordKey(topic, partition, offset), type };
          }
        }
      }
    }
  }

  #leaderEpochsOn({ node }: SimNode): Map<string, number> {
    const epochs = new Map<string, number>();
    for (const name of this.#topics) {
      const topic = node?.broker?.broker.replicas.image.topics.get(name);
      if (topic === undefined) continue;
      this.#topicNames.set(topic.id, name);
      for (const [partition, { leaderEpoch }] of topic.partitions) epochs.set(`${name}-${partition}`, leaderEpoch);
    }
    return epochs;
  }

  #nameOf(topicId: Uuid): string {
    if (!this.#topicNames.has(topicId)) for (const node of this.#cluster.nodes) this.#leaderEpochsOn(node);
    return this.#topicNames.get(topicId) ?? topicId;
  }
}

function* deliveriesOf(topic: string, fetched: FetchedPartition): Generator<Delivery> {
  const { partitionIndex: partition, acquiredRecords } = fetched;
  const records = new Map<number, Delivery['record']>();
  for (const { header, bytes } of acquiredRecords.length === 0 ? [] : batchesOf(must(fetched.records ?? undefined))) {
    if (header.isControl) continue;
    for (const { offset, value, timestamp } of recordsOf(bytes))
      records.set(offset, { value: String(value), timestamp });
  }
  for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const key = recordKey(topic, partition, offset);
      yield { topic, partition, offset, key, deliveryCount, record: records.get(offset) };
    }
  }
}
