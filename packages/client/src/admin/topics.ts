/** Topics: made, enlarged, described, deleted. */
import { zeroUuid, type Uuid } from '@tidelog/core';
import { CreatePartitions, CreateTopics, DeleteTopics, ErrorCode, Metadata } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { ClusterImage, type Topic } from '../cluster/core/cluster-image.ts';
import { isTransient } from '../cluster/core/error-codes.ts';
import { within } from '../cluster/retry-deadline.ts';
import { routeTo } from '../cluster/target.ts';
import { asItIs, brokerTimeout, forEachItem, type AdminOptions } from './items.ts';

export type ConfigValue = string | number | boolean;

export interface NewTopic {
  /** Default: the cluster's num.partitions. */
  readonly partitions?: number | undefined;
  /** Default: the cluster's default.replication.factor. */
  readonly replicationFactor?: number | undefined;
  /** The brokers of each partition, the one that should lead first; instead of the two numbers. */
  readonly assignment?: readonly (readonly number[])[] | undefined;
  /** `{ 'cleanup.policy': 'compact' }` */
  readonly config?: Readonly<Record<string, ConfigValue>> | undefined;
}

export interface CreatedTopic {
  readonly topicId: Uuid;
  readonly partitions: number;
  readonly replicationFactor: number;
}

export interface ListTopicsOptions extends AdminOptions {
  /** Also those that brokers keep for themselves, such as __consumer_offsets. */
  readonly internal?: boolean | undefined;
}

export interface CreateTopicsOptions extends AdminOptions {
  /** Only finds out whether it would succeed. */
  readonly validateOnly?: boolean | undefined;
}

/** A broker that has not heard of a change by then is in trouble of its own. */
const seenMs = 5000;

/** A quota lets some topics of a request pass. Only the others are asked for again: these would be rejected as done. */
const retryOn = (code: number): boolean => isTransient(code) && code !== ErrorCode.THROTTLING_QUOTA_EXCEEDED;

export async function createTopics(
  cluster: Cluster,
  topics: Readonly<Record<string, NewTopic>>,
  options: CreateTopicsOptions,
): Promise<Record<string, CreatedTopic>> {
  const { validateOnly = false } = options;
  const requestOf = (name: string) => {
    const { partitions = -1, replicationFactor = -1, assignment = [], config = {} } = topics[name] ?? {};
    const isAssigned = assignment.length > 0;
    return {
      name,
      numPartitions: isAssigned ? -1 : partitions,
      replicationFactor: isAssigned ? -1 : replicationFactor,
      assignments: assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] })),
      configs: Object.entries(config).map(([key, value]) => ({ name: key, value: String(value) })),
    };
  };
  const created = await forEachItem(
    cluster,
    {
      what: 'Cannot create topic',
      names: Object.keys(topics),
      ask: async (names, left) => {
        const request = { topics: names.map(requestOf), timeoutMs: brokerTimeout(left), validateOnly };
        const answer = await cluster.request(routeTo.controller, CreateTopics, request, { ...left, retryOn });
        return answer.topics.map((one) => ({
          ...one,
          result: { topicId: one.topicId, partitions: one.numPartitions, replicationFactor: one.replicationFactor },
        }));
      },
    },
    options,
  );
  if (!validateOnly) await untilSeen(cluster, Object.keys(topics), (topic) => topic !== undefined, options);
  return created;
}

export async function deleteTopics(cluster: Cluster, names: readonly string[], options: AdminOptions): Promise<void> {
  await forEachItem(
    cluster,
    {
      what: 'Cannot delete topic',
      names,
      ask: async (left, rest) => {
        const answer = await cluster.request(
          routeTo.controller,
          DeleteTopics,
          (version) => ({
            topics: version >= 6 ? left.map((name) => ({ name, topicId: zeroUuid })) : [],
            topicNames: version >= 6 ? [] : [...left],
            timeoutMs: brokerTimeout(rest),
          }),
          { ...rest, retryOn },
        );
        return answer.responses.map((one) => ({ ...one, name: one.name ?? '', result: undefined }));
      },
    },
    options,
  );
  await untilSeen(cluster, names, (topic) => topic === undefined, options);
}

export async function createPartitions(
  cluster: Cluster,
  counts: Readonly<Record<string, number>>,
  options: AdminOptions,
): Promise<void> {
  await forEachItem(
    cluster,
    {
      what: 'Cannot add partitions to topic',
      names: Object.keys(counts),
      ask: async (names, left) => {
        const topics = names.map((name) => ({ name, count: counts[name] ?? 0, assignments: null }));
        const request = { topics, timeoutMs: brokerTimeout(left), validateOnly: false };
        const { results } = await cluster.request(routeTo.controller, CreatePartitions, request, { ...left, retryOn });
        return results.map((one) => ({ ...one, result: undefined }));
      },
    },
    options,
  );
  const isEnlarged = (topic: Topic | undefined, name: string): boolean => {
    return (topic?.partitions.length ?? 0) >= (counts[name] ?? 0);
  };
  await untilSeen(cluster, Object.keys(counts), isEnlarged, options);
}

/**
 * Brokers hear of a change after the controller has answered for it. Whoever looks or writes next finds what was done,
 * as the broker that is asked now is the one that is asked then.
 */
async function untilSeen(
  cluster: Cluster,
  names: readonly string[],
  isSeen: (topic: Topic | undefined, name: string) => boolean,
  { timeoutMs = seenMs, signal }: AdminOptions,
): Promise<void> {
  const { metadata, world } = cluster;
  const patience = cluster.retryDeadline({ timeoutMs: Math.min(timeoutMs, seenMs), signal });
  for (;;) {
    for (const name of names) metadata.invalidate(name);
    try {
      await patience.until(within(world, patience.remainingMs, metadata.refresh(names)));
      if (names.every((name) => isSeen(metadata.image.topics.get(name), name))) return;
      patience.recordFailure(undefined);
    } catch (error) {
      // What was asked for is done, whether a broker can tell now or not.
      patience.recordFailure(error);
    }
    if (!(await patience.backOff())) return;
  }
}

export async function listTopics(
  cluster: Cluster,
  { internal = false, ...options }: ListTopicsOptions,
): Promise<string[]> {
  const request = { topics: null, allowAutoTopicCreation: false };
  const answer = await cluster.request(routeTo.anyBroker, Metadata, request, { ...options, ...asItIs });
  const wanted = answer.topics.filter(({ isInternal }) => internal || !isInternal);
  return wanted.flatMap(({ name }) => name ?? []).toSorted();
}

export async function describeTopics(
  cluster: Cluster,
  names: readonly string[],
  options: AdminOptions,
): Promise<Record<string, Topic>> {
  return await forEachItem(
    cluster,
    {
      what: 'Cannot describe topic',
      names,
      ask: async (left, rest) => {
        const topics = left.map((name) => ({ name, topicId: zeroUuid }));
        const request = { topics, allowAutoTopicCreation: false };
        const answer = await cluster.request(routeTo.anyBroker, Metadata, request, { ...rest, ...asItIs });
        const image = new ClusterImage();
        image.update(answer);
        return answer.topics.map(({ name, errorCode }) => {
          return { name: name ?? '', errorCode, result: image.topics.get(name ?? '') as Topic };
        });
      },
    },
    options,
  );
}
