/** Creates, lists, describes and deletes topics, and adds partitions to them. */
import { zeroUuid, type Uuid } from '@tidelog/base';
import {
  CreatePartitions,
  CreateTopics,
  DeleteTopics,
  DescribeTopicPartitions,
  ErrorCode,
  Metadata,
  type ResponseOf,
} from '@tidelog/protocol';
import { checkOptions } from '../check-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { ClusterImage, type Partition, type Topic } from '../cluster/core/cluster-image.ts';
import { within } from '../cluster/retry-deadline.ts';
import { routeTo } from '../cluster/target.ts';
import { checkBrokerIds, checkCount, invalidArgument, maxInt16, maxInt32 } from './arguments.ts';
import {
  acceptErrorCodes,
  asRecord,
  asVoid,
  brokerTimeout,
  outcomeOf,
  runBatch,
  unwrap,
  type AdminOptions,
  type Batch,
  type ItemResponse,
} from './items.ts';

/** A configuration value. Numbers and booleans are sent as strings. */
export type ConfigValue = string | number | boolean;

/** The settings of a topic to create. */
export interface NewTopic {
  /**
   * The number of partitions.
   * @defaultValue the cluster's `num.partitions`
   */
  readonly partitions?: number | undefined;
  /**
   * The number of replicas of each partition.
   * @defaultValue the cluster's `default.replication.factor`
   */
  readonly replicationFactor?: number | undefined;
  /** The broker IDs of each partition, preferred leader first. Overrides `partitions` and `replicationFactor`. */
  readonly assignment?: readonly (readonly number[])[] | undefined;
  /** Topic configuration overrides, for example `{ 'cleanup.policy': 'compact' }`. */
  readonly config?: Readonly<Record<string, ConfigValue>> | undefined;
}

/** A topic as the controller created it, with the cluster's defaults applied. */
export interface CreatedTopic {
  /** The ID that the controller assigned to the topic. */
  readonly topicId: Uuid;
  /** The number of partitions. */
  readonly partitions: number;
  /** The number of replicas per partition. */
  readonly replicationFactor: number;
}

/** A topic's new total number of partitions, optionally with the broker IDs of each added partition. */
export type NewPartitions =
  | number
  | { readonly count: number; readonly assignment?: readonly (readonly number[])[] | undefined };

/** Options for `Admin.listTopics`. */
export interface ListTopicsOptions extends AdminOptions {
  /**
   * Whether to include internal topics such as `__consumer_offsets`.
   * @defaultValue `false`
   */
  readonly internal?: boolean | undefined;
}

/** Options for `Admin.createPartitions`. */
export interface CreatePartitionsOptions extends AdminOptions {
  /**
   * Validates the request without creating anything.
   * @defaultValue `false`
   */
  readonly validateOnly?: boolean | undefined;
}

/** Options for `Admin.createTopics`. */
export interface CreateTopicsOptions extends CreatePartitionsOptions {
  /**
   * Skips the topics that already exist, even if their settings differ, and omits them from the result.
   * @defaultValue `false`
   */
  readonly ifNotExists?: boolean | undefined;
}

/** A topic whose partitions include their eligible leader replicas (ELR, KIP-966). */
export interface TopicDescription extends Topic {
  /** All partitions, indexed by partition number. */
  readonly partitions: readonly (Partition & {
    /** Replicas outside the ISR that have all committed records, or `null` if the broker does not report them. */
    readonly eligibleLeaderReplicas: readonly number[] | null;
    /** Former ELR members that had an unclean shutdown, or `null` if the broker does not report them. */
    readonly lastKnownElr: readonly number[] | null;
  })[];
}

/** How long to wait for a broker to apply a change that the controller has committed. */
const propagationTimeoutMs = 5000;

function controllerBatch<T>(
  action: string,
  items: readonly string[],
  send: Batch<string, T>['send'],
): Batch<string, T> {
  return { action, items, nameOf: String, targetOf: () => routeTo.controller, send };
}

function checkAssignment(action: string, assignment: unknown): void {
  const argument = { action, name: 'assignment', value: assignment };
  if (!Array.isArray(assignment)) throw invalidArgument(argument, 'an array with the broker IDs of each partition');
  for (const [index, value] of assignment.entries()) checkBrokerIds({ action, name: `assignment[${index}]`, value });
}

export async function createTopics(
  cluster: Cluster,
  topics: Readonly<Record<string, NewTopic>>,
  { validateOnly = false, ifNotExists = false, ...options }: CreateTopicsOptions,
): Promise<Record<string, CreatedTopic>> {
  const optionNames = { partitions: true, replicationFactor: true, assignment: true, config: true } as const;
  for (const topic of Object.values(topics)) checkOptions<NewTopic>('topic', { ...topic }, optionNames);
  const requestOf = (name: string) => {
    const { partitions = -1, replicationFactor = -1, assignment = [], config = {} } = topics[name] ?? {};
    const action = `Cannot create topic ${name}`;
    checkCount({ action, name: 'partitions', value: partitions }, maxInt32);
    checkCount({ action, name: 'replicationFactor', value: replicationFactor }, maxInt16);
    checkAssignment(action, assignment);
    const isAssigned = assignment.length > 0;
    return {
      name,
      numPartitions: isAssigned ? -1 : partitions,
      replicationFactor: isAssigned ? -1 : replicationFactor,
      assignments: assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] })),
      configs: Object.entries(config).map(([key, value]) => ({ name: key, value: String(value) })),
    };
  };
  const batch = controllerBatch('Cannot create topic', Object.keys(topics), async (target, names, attempt) => {
    const request = { topics: names.map(requestOf), timeoutMs: brokerTimeout(attempt), validateOnly };
    const response = await cluster.request(target, CreateTopics, request, attempt);
    return response.topics.map((one) => ({
      ...one,
      result: { topicId: one.topicId, partitions: one.numPartitions, replicationFactor: one.replicationFactor },
    }));
  });
  const outcome = await runBatch(cluster, batch, options);
  for (const [name, { code }] of outcome.failures)
    if (ifNotExists && code === 'TOPIC_ALREADY_EXISTS') outcome.failures.delete(name);
  const created = unwrap(outcome, asRecord);
  if (!validateOnly) await awaitPropagation(cluster, Object.keys(topics), (topic) => topic !== undefined, options);
  return created;
}

export async function deleteTopics(cluster: Cluster, all: readonly string[], options: AdminOptions): Promise<void> {
  const batch = controllerBatch('Cannot delete topic', all, async (target, names, attempt) => {
    const request = (version: number) => ({
      topics: version >= 6 ? names.map((name) => ({ name, topicId: zeroUuid })) : [],
      topicNames: version >= 6 ? [] : names,
      timeoutMs: brokerTimeout(attempt),
    });
    const { responses } = await cluster.request(target, DeleteTopics, request, attempt);
    return responses.map((one) => ({ ...one, name: one.name ?? '', result: undefined }));
  });
  unwrap(await runBatch(cluster, batch, options), asVoid);
  await awaitPropagation(cluster, all, (topic) => topic === undefined, options);
}

/** Unlike a deletion by name, a retry spares a new topic with the same name. A missing topic is not an error. */
export async function deleteTopicById(
  cluster: Cluster,
  { name, topicId }: { readonly name: string; readonly topicId: string },
  options: AdminOptions,
): Promise<void> {
  const batch = controllerBatch('Cannot delete topic', [name], async (target, _, attempt) => {
    const request = { topics: [{ name: null, topicId }], topicNames: [], timeoutMs: brokerTimeout(attempt) };
    const { responses } = await cluster.request(target, DeleteTopics, request, attempt);
    return responses.map(({ errorCode, errorMessage }) => {
      const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
      return { name, errorCode: isMissing ? ErrorCode.NONE : errorCode, errorMessage, result: undefined };
    });
  });
  unwrap(await runBatch(cluster, batch, options), asVoid);
  await awaitPropagation(cluster, [name], (topic) => topic?.topicId !== topicId, options);
}

export async function createPartitions(
  cluster: Cluster,
  wanted: Readonly<Record<string, NewPartitions>>,
  { validateOnly = false, ...options }: CreatePartitionsOptions,
): Promise<void> {
  const requestOf = (name: string) => {
    const value = wanted[name] ?? 0;
    const { count, assignment } = typeof value === 'object' ? value : { count: value, assignment: undefined };
    const action = `Cannot add partitions to topic ${name}`;
    checkCount({ action, name: 'count', value: count }, maxInt32);
    checkAssignment(action, assignment ?? []);
    return { name, count, assignments: assignment?.map((ids) => ({ brokerIds: [...ids] })) ?? null };
  };
  const all = Object.keys(wanted);
  const batch = controllerBatch('Cannot add partitions to topic', all, async (target, names, attempt) => {
    const request = { topics: names.map(requestOf), timeoutMs: brokerTimeout(attempt), validateOnly };
    const { results } = await cluster.request(target, CreatePartitions, request, attempt);
    return results.map((one) => ({ ...one, result: undefined }));
  });
  unwrap(await runBatch(cluster, batch, options), asVoid);
  const hasGrown = (topic: Topic | undefined, name: string): boolean =>
    (topic?.partitions.length ?? 0) >= requestOf(name).count;
  if (!validateOnly) await awaitPropagation(cluster, all, hasGrown, options);
}

/**
 * Waits until the client's metadata shows a change. Brokers apply a change only after the controller has responded, so
 * without this wait the caller's next request could miss it.
 */
async function awaitPropagation(
  cluster: Cluster,
  names: readonly string[],
  isApplied: (topic: Topic | undefined, name: string) => boolean,
  { timeoutMs = propagationTimeoutMs, signal }: AdminOptions,
): Promise<void> {
  const { metadata, world } = cluster;
  const deadline = cluster.retryDeadline({ timeoutMs: Math.min(timeoutMs, propagationTimeoutMs), signal });
  for (;;) {
    for (const name of names) metadata.invalidate(name);
    try {
      await deadline.until(within(world, deadline.remainingMs, metadata.refresh(names)));
      if (names.every((name) => isApplied(metadata.image.topics.get(name), name))) return;
      deadline.recordFailure(undefined);
    } catch (error) {
      // Do not fail the operation if the metadata request fails, because the controller has already committed the
      // change.
      deadline.recordFailure(error);
    }
    if (!(await deadline.backOff())) return;
  }
}

export async function listTopics(
  cluster: Cluster,
  { internal = false, ...options }: ListTopicsOptions,
): Promise<string[]> {
  const request = { topics: null, allowAutoTopicCreation: false };
  const response = await cluster.request(routeTo.anyBroker, Metadata, request, { ...options, ...acceptErrorCodes });
  const wanted = response.topics.filter(({ isInternal }) => internal || !isInternal);
  return wanted.flatMap(({ name }) => name ?? []).toSorted();
}

export async function describeTopics(
  cluster: Cluster,
  all: readonly string[],
  options: AdminOptions,
): Promise<Record<string, Topic>> {
  const batch = controllerBatch('Cannot describe topic', all, async (target, names, attempt) => {
    const request = { topics: names.map((name) => ({ name, topicId: zeroUuid })), allowAutoTopicCreation: false };
    const response = await cluster.request(target, Metadata, request, attempt);
    const image = new ClusterImage();
    image.update(response);
    return response.topics.map(({ name, errorCode }) => {
      return { name: name ?? '', errorCode, result: image.topics.get(name ?? '') as Topic };
    });
  });
  return unwrap(await runBatch(cluster, { ...batch, targetOf: () => routeTo.anyBroker }, options), asRecord);
}

export async function describeTopicPartitions(
  cluster: Cluster,
  names: readonly string[],
  options: AdminOptions,
): Promise<Record<string, TopicDescription>> {
  type Page = ResponseOf<typeof DescribeTopicPartitions>;
  const found = new Map<string, ItemResponse<TopicDescription>>();
  let cursor: Page['nextCursor'] = null;
  do {
    const request = { topics: names.map((name) => ({ name })), cursor };
    const attempt = { ...options, ...acceptErrorCodes };
    const page: Page = await cluster.request(routeTo.anyBroker, DescribeTopicPartitions, request, attempt);
    for (const { errorCode, topicId, isInternal, ...topic } of page.topics) {
      const name = topic.name ?? '';
      const added = topic.partitions.map((one) => {
        const { partitionIndex: partition, replicaNodes: replicas, isrNodes: inSyncReplicas } = one;
        const { leaderId, leaderEpoch, offlineReplicas, eligibleLeaderReplicas, lastKnownElr } = one;
        const elr = { eligibleLeaderReplicas, lastKnownElr };
        return { partition, leaderId, leaderEpoch, replicas, inSyncReplicas, offlineReplicas, ...elr };
      });
      // A topic with many partitions spans several pages.
      const partitions = [...(found.get(name)?.result.partitions ?? []), ...added];
      found.set(name, { name, errorCode, result: { name, topicId, isInternal, partitions } });
    }
    cursor = page.nextCursor;
  } while (cursor !== null);
  return unwrap(outcomeOf('Cannot describe topic', [...found.values()]), asRecord);
}
