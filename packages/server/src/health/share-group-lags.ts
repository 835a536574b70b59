/**
 * Samples the lag of the share groups and job queues that this broker coordinates, for the metrics and the health
 * report. A sample needs requests to other brokers, so it is taken in the background and readers get the latest one.
 */
import type { Broker } from '@tidelog/broker';
import type { Metrics } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import { queueNames } from '@tidelog/operations';
import { ErrorCode } from '@tidelog/protocol';

export interface ShareGroupLag {
  readonly groupId: string;
  readonly members: number;
  /** The lag by topic. Omits a topic if the lag of any of its partitions is unknown. */
  readonly topics: ReadonlyMap<string, number>;
}

/** The number of groups that are sampled at the same time. */
const concurrency = 8;

export class ShareGroupLags {
  readonly #broker: Broker;
  #sampled: ReadonlyMap<string, ShareGroupLag['topics']> = new Map();
  #isSampling = false;
  #queues: { readonly topics: MetadataImage['topics']; readonly names: ReadonlySet<string> } | undefined;

  constructor(broker: Broker, metrics: Metrics) {
    this.#broker = broker;
    const lagHelp = 'Records of the topic that the share group has not finished, including acquired and delayed ones.';
    metrics.gaugeOf({ name: 'tidelog_share_group_lag', help: lagHelp, labels: ['group', 'topic'] }, () =>
      this.latest().flatMap(({ groupId: group, topics }) =>
        Array.from(topics, ([topic, lag]) => [{ group, topic }, lag] as const),
      ),
    );
    const membersHelp = 'Number of members in the share group.';
    metrics.gaugeOf({ name: 'tidelog_share_group_members', help: membersHelp, labels: ['group'] }, () =>
      this.latest().map(({ groupId: group, members }) => [{ group }, members] as const),
    );
  }

  /** The names of all job queues in the cluster. */
  get queues(): ReadonlySet<string> {
    const { topics } = this.#broker.replicas.image;
    if (this.#queues?.topics !== topics) {
      this.#queues = { topics, names: new Set(queueNames(Array.from(topics, ({ name }) => name))) };
    }
    return this.#queues.names;
  }

  /** Returns the current groups with the lag of the last sample. */
  latest(): ShareGroupLag[] {
    return Array.from(this.#memberCounts(), ([groupId, members]) => {
      return { groupId, members, topics: this.#sampled.get(groupId) ?? new Map() };
    });
  }

  /** Takes a new sample, unless one is in progress. */
  async sample(): Promise<void> {
    if (this.#isSampling) return;
    this.#isSampling = true;
    const sampled = new Map<string, ShareGroupLag['topics']>();
    const groupIds = this.#memberCounts().keys();
    const sampleNext = async (): Promise<void> => {
      for (const groupId of groupIds) sampled.set(groupId, await this.#lagOf(groupId));
    };
    try {
      await Promise.all(Array.from({ length: concurrency }, sampleNext));
      this.#sampled = sampled;
    } finally {
      this.#isSampling = false;
    }
  }

  /** Returns the member count by group ID. It includes queues that have no group because no worker has started yet. */
  #memberCounts(): Map<string, number> {
    const counts = new Map([...this.queues].filter((name) => this.#reportsQueue(name)).map((name) => [name, 0]));
    for (const core of this.#broker.groups.cores()) {
      for (const [groupId, group] of core.groups) if (group.kind === 'share') counts.set(groupId, group.members.size);
    }
    return counts;
  }

  /**
   * Returns true if this broker reports the queue's lag. The group coordinator reports it or, if the cluster has no
   * coordinators yet, the leader of the queue's first partition.
   */
  #reportsQueue(name: string): boolean {
    const { groups, replicas } = this.#broker;
    const partition = groups.partitionOf(name);
    return partition === undefined ? replicas.get(name, 0)?.role === 'leader' : groups.serves(partition);
  }

  async #lagOf(groupId: string): Promise<ShareGroupLag['topics']> {
    const { groups, replicas, shareState } = this.#broker;
    const { error, partitions } =
      groups.partitionOf(groupId) === undefined
        ? { error: ErrorCode.NONE, partitions: [] }
        : await shareState.offsets.describe(groupId);
    const lags = new Map<string, number>();
    for (const { topic, lag } of partitions) lags.set(topic, (lags.get(topic) ?? 0) + (lag < 0 ? NaN : lag));
    const isUnstarted =
      error === ErrorCode.NONE && partitions.every((one) => one.error === ErrorCode.NONE && one.startOffset < 0);
    if (isUnstarted && this.queues.has(groupId)) {
      // No worker has fetched yet, so all jobs are pending: a queue starts at the earliest offset, and retention keeps
      // its unread jobs.
      const all = Array.from(replicas.image.topics.get(groupId)?.partitions.keys() ?? [], (partition) => ({
        topic: groupId,
        partition,
      }));
      const ends = [...(await shareState.offsets.endOffsets(all)).values()];
      lags.set(groupId, ends.length === all.length ? ends.reduce((sum, end) => sum + end, 0) : NaN);
    }
    return new Map([...lags].filter(([, lag]) => !Number.isNaN(lag)));
  }
}
