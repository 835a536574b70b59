/** Reads the start offsets and the lag (KIP-1226) of the share groups that this broker coordinates. */
import type { GroupCoordinator, ShareStateClient } from '@tidelog/coordinator';
import { must, partitionName, type Millis, type TopicPartition, type Uuid } from '@tidelog/base';
import type { PeerConnection, PeerConnections } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { Replicas } from '../replication/replicas.ts';
import { epochEnds, fetchEndOffsets, highWatermarks } from './remote-end-offsets.ts';

export interface SharePartitionOffset extends TopicPartition {
  readonly topicId: Uuid;
  /** Set if the share coordinator is not available. */
  readonly error: ErrorCode;
  /** -1 until a member has fetched from the partition or an operator has set its offset. */
  readonly startOffset: number;
  readonly leaderEpoch: number;
  /**
   * The number of unfinished records below the high watermark, or -1 if the high watermark or the start offset is
   * unknown.
   */
  readonly lag: number;
}

export interface ShareGroupOffsetsResult {
  readonly error: ErrorCode;
  readonly partitions: readonly SharePartitionOffset[];
}

export interface ShareGroupOffsetsDeps {
  readonly groups: GroupCoordinator;
  readonly client: ShareStateClient;
  readonly replicas: Replicas;
  readonly peers: PeerConnections;
}

/** How long to wait for a share coordinator. It is short, because monitoring depends on the result. */
const retryMs: Millis = 2000;

export class ShareGroupOffsets {
  readonly #deps: ShareGroupOffsetsDeps;
  readonly #connect = (leader: number): PeerConnection => this.#deps.peers.to(leader, 'share-lag');

  constructor(deps: ShareGroupOffsetsDeps) {
    this.#deps = deps;
  }

  /** Returns the group's initialized partitions, optionally only of some topics. An unknown group has none. */
  async describe(groupId: string, includes: (topic: string) => boolean = () => true): Promise<ShareGroupOffsetsResult> {
    const { groups, client, replicas } = this.#deps;
    const initialized = await groups.call<ReadonlyMap<Uuid, ReadonlySet<number>> | ErrorCode>(groupId, {
      input: (to) => ({ type: 'listSharePartitions', groupId, to }),
      failed: (error) => error,
    });
    if (typeof initialized === 'number') return { error: initialized, partitions: [] };
    const keys = [...initialized].flatMap(([topicId, partitions]) => {
      const topic = replicas.image.topics.getById(topicId)?.name;
      if (topic === undefined || !includes(topic)) return [];
      return Array.from(partitions, (partition) => ({ groupId, topic, topicId, partition }));
    });
    const summaries = await client.callAll(
      keys.map((key) => ({ operation: 'summary', key })),
      retryMs,
    );
    // Read the end offsets last. Otherwise, records written and finished in between would lower the lag.
    const ofEarlierLeaders = keys.flatMap(({ topic, topicId, partition }, index) => {
      const { startOffset, leaderEpoch } = must(summaries[index]);
      const current = replicas.image.topics.partition(topicId, partition)?.leaderEpoch ?? -1;
      return startOffset >= 0 && leaderEpoch < current ? { topic, partition, leaderEpoch } : [];
    });
    const [ends, earlierEnds] = await Promise.all([
      this.endOffsets(keys),
      fetchEndOffsets(replicas.image, this.#connect, ofEarlierLeaders, epochEnds),
    ]);
    const partitions = keys.map(({ topic, topicId, partition }, index) => {
      const { error, startOffset, leaderEpoch, deliveryCompleteCount } = must(summaries[index]);
      const end = ends.get(partitionName({ topic, partition }));
      // No record of a later leader is finished, even if an unclean election has given it a finished offset.
      const epochEnd = earlierEnds.get(partitionName({ topic, partition })) ?? Infinity;
      const finished = Math.min(startOffset + deliveryCompleteCount, epochEnd);
      const lag = startOffset < 0 || end === undefined ? -1 : Math.max(0, end - finished);
      return { topic, topicId, partition, error, startOffset, leaderEpoch, lag };
    });
    return { error: ErrorCode.NONE, partitions };
  }

  /** Returns high watermarks by partition name. Omits the partitions whose leader is not available. */
  endOffsets(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, number>> {
    return fetchEndOffsets(this.#deps.replicas.image, this.#connect, partitions, highWatermarks);
  }
}
