/**
 * Confirms with the other replicas that a consumer's fetch offset is beyond the end of the partition.
 *
 * A consumer without leader epochs (KIP-320) resets its position after OFFSET_OUT_OF_RANGE from any broker that it
 * takes for the leader. That broker may have been replaced without knowing it, and lack committed records. A successor
 * comes from the ISR or the ELR, so the error stands only if all of those replicas report the same leader epoch and a
 * log that ends before the offset. Otherwise the consumer gets NOT_LEADER_OR_FOLLOWER, and retries.
 */
import type { Millis, TopicPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections, RequestContext } from '@tidelog/net';
import { ErrorCode, IsolationLevel, ListOffsets } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import type { FetchResponse } from './fetch-response.ts';
import type { OutOfRangeLog } from './out-of-range-log.ts';
import type { PartitionResult } from './partition-reader.ts';

interface ConfirmationDeps {
  readonly peers: PeerConnections;
  readonly replicas: Replicas;
  readonly outOfRange: OutOfRangeLog;
}

/** A fetch offset that is beyond this replica's log end. */
interface UnconfirmedOffset extends TopicPartition {
  readonly fetchOffset: number;
  readonly leaderEpoch: number;
  /** The other replicas that may have been elected. */
  readonly brokerIds: readonly number[];
}

/** Long enough for a new connection with TLS and SASL on a slow link, and well below a client's request timeout. */
const timeoutMs: Millis = 5000;
const partitionsPerRequest = 1000;
const latest = -1;
/** With this replica ID, followers respond too, and `latest` is the log end offset. */
const debugConsumer = -2;

const partitionName = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** Call it before the session can change, because a later request replaces the positions. */
export function unconfirmedOffsets(results: readonly PartitionResult[], image: MetadataImage): UnconfirmedOffset[] {
  const offsets: UnconfirmedOffset[] = [];
  for (const { beyondEndOf: replica, partition: fetched } of results) {
    if (replica === undefined) continue;
    const { topic, partition, leaderEpoch } = replica;
    const { fetchOffset } = fetched.position;
    offsets.push({ topic, partition, fetchOffset, leaderEpoch, brokerIds: electableBrokerIds(replica, image) });
  }
  return offsets;
}

function electableBrokerIds({ topicId, partition, core, localId }: Replica, image: MetadataImage): number[] {
  const { isr = [], elr = [] } = image.topics.partition(topicId, partition) ?? {};
  return [...new Set([...isr, ...elr, ...(core.leader?.inSync.maximal ?? [])])].filter((id) => id !== localId);
}

/** Returns the response with NOT_LEADER_OR_FOLLOWER for each offset that a replica does not confirm. Never rejects. */
export async function confirmOutOfRange(
  { peers, replicas, outOfRange }: ConfirmationDeps,
  offsets: readonly UnconfirmedOffset[],
  response: FetchResponse,
  context: RequestContext,
): Promise<FetchResponse> {
  const rejected = new Set<string>();
  const requests = Array.from(new Set(offsets.flatMap(({ brokerIds }) => brokerIds)), async (brokerId) => {
    const hosted = offsets.filter(({ brokerIds }) => brokerIds.includes(brokerId));
    // A fenced broker is probably down, and its timeout would delay the other partitions of every fetch.
    const isUnfenced = replicas.image.cluster.broker(brokerId)?.fenced === false;
    const ends = isUnfenced ? await logEndsOf(peers, brokerId, hosted).catch(() => undefined) : undefined;
    for (const offset of hosted) {
      const name = partitionName(offset);
      if ((ends?.get(name) ?? Infinity) >= offset.fetchOffset) rejected.add(name);
    }
  });
  await Promise.all(requests);
  for (const offset of offsets) if (!rejected.has(partitionName(offset))) outOfRange.onBeyondEnd(offset, context);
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

/** Omits the partitions for which the broker returns an error, such as FENCED_LEADER_EPOCH. */
async function logEndsOf(
  peers: PeerConnections,
  brokerId: number,
  offsets: UnconfirmedOffset[],
): Promise<Map<string, number>> {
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
    const response = await peers.to(brokerId, 'out-of-range').send(ListOffsets, request, { timeoutMs });
    for (const { name: topic, partitions } of response.topics) {
      for (const { partitionIndex: partition, errorCode, offset } of partitions)
        if (errorCode === ErrorCode.NONE) ends.set(partitionName({ topic, partition }), offset);
    }
  }
  return ends;
}
