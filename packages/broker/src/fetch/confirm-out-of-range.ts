/**
 * Confirms with the other replicas that a consumer's fetch offset is beyond the end of the partition.
 *
 * A consumer without leader epochs (KIP-320) resets its position after OFFSET_OUT_OF_RANGE from any broker that it
 * takes for the leader. That broker may have been replaced without knowing it, and lack committed records. A successor
 * comes from the ISR or the ELR, so the error stands only if all of those replicas report the same leader epoch and a
 * log that ends before the offset. Otherwise the consumer gets NOT_LEADER_OR_FOLLOWER, and retries.
 *
 * A follower does not know the current ISR, so it needs the confirmation of all replicas. It can also have missed a
 * reassignment, which does not always change the leader epoch, so the leader must confirm the assignment too.
 */
import { latest, partitionName, zeroUuid, type Millis, type TopicPartition } from '@tidelog/base';
import { Semaphore } from '@tidelog/log';
import type { PeerConnection, PeerConnections, RequestContext } from '@tidelog/net';
import { ErrorCode, IsolationLevel, ListOffsets, Metadata } from '@tidelog/protocol';
import type { FetchResponse } from './fetch-response.ts';
import type { OutOfRangeLog } from './out-of-range-log.ts';
import type { UnconfirmedOffset } from './unconfirmed-offset.ts';

/** Long enough for a new connection with TLS and SASL on a slow link, and well below a client's request timeout. */
const totalTimeoutMs: Millis = 5000;
/** Bounds the traffic that consumers can cause between brokers. */
const maxConcurrentFetches = 4;
const partitionsPerRequest = 1000;
/** With this replica ID, followers respond too, and `latest` is the log end offset. */
const debugConsumer = -2;

export class OutOfRangeConfirmer {
  readonly #peers: PeerConnections;
  readonly #log: OutOfRangeLog;
  readonly #turns = new Semaphore(maxConcurrentFetches);

  constructor(peers: PeerConnections, log: OutOfRangeLog) {
    this.#peers = peers;
    this.#log = log;
  }

  /** Returns the response with NOT_LEADER_OR_FOLLOWER for each offset that a replica does not confirm. */
  async confirm(
    offsets: UnconfirmedOffset[],
    response: FetchResponse,
    context: RequestContext,
  ): Promise<FetchResponse> {
    const rejected = await this.#turns.run(() => this.#rejectedOf(offsets, context));
    for (const offset of offsets) if (!rejected.has(partitionName(offset))) this.#log.onBeyondEnd(offset, context);
    const responses = response.responses.map(({ topic = '', topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map((one) => {
        const isOutOfRange = one.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
        if (!isOutOfRange || !rejected.has(partitionName({ topic, partition: one.partitionIndex }))) return one;
        return { ...one, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, logStartOffset: -1 };
      }),
    }));
    return { ...response, responses };
  }

  async #rejectedOf(offsets: UnconfirmedOffset[], context: RequestContext): Promise<Set<string>> {
    if (context.closed) return new Set(offsets.map(partitionName));
    const rejected = new Set<string>();
    const requests = Array.from(new Set(offsets.flatMap(({ brokerIds }) => brokerIds)), async (brokerId) => {
      const hosted = offsets.filter(({ brokerIds }) => brokerIds.includes(brokerId));
      const peer = this.#peers.to(brokerId, 'out-of-range');
      const confirmed = new Set(await confirmedBy(peer, brokerId, hosted).catch(() => []));
      for (const offset of hosted) if (!confirmed.has(offset)) rejected.add(partitionName(offset));
    });
    await Promise.all(requests);
    return rejected;
  }
}

async function confirmedBy(
  peer: PeerConnection,
  brokerId: number,
  offsets: UnconfirmedOffset[],
): Promise<UnconfirmedOffset[]> {
  const ends = await logEndsOf(peer, offsets);
  const beyondEnd = offsets.filter((offset) => (ends.get(partitionName(offset)) ?? Infinity) < offset.fetchOffset);
  const led = beyondEnd.filter(({ leaderId }) => leaderId === brokerId);
  const assignments = await assignmentsOf(peer, led);
  const isAssignmentKnown = (offset: UnconfirmedOffset): boolean =>
    assignments.get(partitionName(offset))?.every((id) => offset.replicas.includes(id)) ?? false;
  return beyondEnd.filter((offset) => offset.leaderId !== brokerId || isAssignmentKnown(offset));
}

async function assignmentsOf(peer: PeerConnection, offsets: TopicPartition[]): Promise<Map<string, readonly number[]>> {
  const assignments = new Map<string, readonly number[]>();
  if (offsets.length === 0) return assignments;
  const topics = Array.from(new Set(offsets.map(({ topic }) => topic)), (name) => ({ name, topicId: zeroUuid }));
  const response = await peer.send(Metadata, { topics, allowAutoTopicCreation: false }, { totalTimeoutMs });
  for (const { name, partitions } of response.topics) {
    for (const { partitionIndex: partition, replicaNodes } of partitions)
      assignments.set(partitionName({ topic: name ?? '', partition }), replicaNodes);
  }
  return assignments;
}

/** Omits the partitions for which the broker returns an error, such as FENCED_LEADER_EPOCH. */
async function logEndsOf(peer: PeerConnection, offsets: UnconfirmedOffset[]): Promise<Map<string, number>> {
  const ends = new Map<string, number>();
  for (let at = 0; at < offsets.length; at += partitionsPerRequest) {
    const byTopic = Map.groupBy(offsets.slice(at, at + partitionsPerRequest), ({ topic }) => topic);
    const topics = Array.from(byTopic, ([name, of]) => ({
      name,
      partitions: of.map(({ partition, leaderEpoch }) => {
        return { partitionIndex: partition, currentLeaderEpoch: leaderEpoch, timestamp: latest };
      }),
    }));
    const request = { replicaId: debugConsumer, isolationLevel: IsolationLevel.READ_UNCOMMITTED, topics };
    const response = await peer.send(ListOffsets, request, { totalTimeoutMs });
    for (const { name: topic, partitions } of response.topics) {
      for (const { partitionIndex: partition, errorCode, offset } of partitions)
        if (errorCode === ErrorCode.NONE) ends.set(partitionName({ topic, partition }), offset);
    }
  }
  return ends;
}
