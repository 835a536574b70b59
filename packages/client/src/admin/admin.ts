/**
 * The admin client. Its methods delegate to the other files in this directory, such as topics.ts, groups.ts and
 * acls.ts.
 */
import type { TopicPartition } from '@tidelog/base';
import type { Cluster } from '../cluster/cluster.ts';
import type { Topic } from '../cluster/core/cluster-image.ts';
import * as acls from './acls.ts';
import { describeCluster, type ClusterDescription, type DescribeClusterOptions } from './cluster-description.ts';
import * as configs from './configs.ts';
import { electLeaders, type ElectionType, type ElectLeadersOptions } from './elections.ts';
import * as features from './features.ts';
import * as groupOffsets from './group-offsets.ts';
import * as groups from './groups.ts';
import { throwFirstFailure, type AdminOptions } from './items.ts';
import {
  alterReplicaLogDirs,
  describeLogDirs,
  type DescribeLogDirsOptions,
  type LogDirDescription,
  type ReplicaLogDir,
} from './log-dirs.ts';
import * as offsets from './offsets.ts';
import { flattenPartitions, nestPartitions, type ByPartition, type PartitionsByTopic } from './partitions.ts';
import * as quorum from './quorum.ts';
import * as quotas from './quotas.ts';
import * as reassignments from './reassignments.ts';
import * as shareGroups from './share-groups.ts';
import * as tokens from './tokens.ts';
import * as topics from './topics.ts';
import * as transactions from './transactions.ts';
import * as users from './users.ts';

/**
 * Manages topics, configuration, groups, transactions, security and the cluster. Use it through `Kafka.admin`. Methods
 * are named as in Kafka's Java `Admin`, and take and return plain objects.
 *
 * A method that takes several topics, partitions or groups sends one request per broker. If some items fail, the others
 * are still processed and the method throws `ItemsFailedError`, which has the error of each failed item and the
 * remaining results. `settle` returns both without throwing.
 *
 * Every method retries network errors and transient errors until `timeoutMs` has elapsed, and then throws a
 * `KafkaError` with `TIMED_OUT` or the last error code. If an ACL denies the operation, the code is
 * `TOPIC_AUTHORIZATION_FAILED`, `GROUP_AUTHORIZATION_FAILED`, `TRANSACTIONAL_ID_AUTHORIZATION_FAILED` or
 * `CLUSTER_AUTHORIZATION_FAILED`.
 *
 * @example
 * ```ts
 * await using kafka = new Kafka('localhost:9092');
 * await kafka.admin.createTopics({ orders: { partitions: 12 } });
 * const endOffsets = await kafka.admin.listOffsets({ orders: 'latest' });
 * ```
 */
export class Admin {
  readonly #cluster: Cluster;

  /** @internal */
  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /**
   * Creates topics, then waits up to 5 seconds for them to appear in the client's metadata.
   *
   * @throws {ItemsFailedError} `TOPIC_ALREADY_EXISTS` without `ifNotExists`, `INVALID_TOPIC_EXCEPTION`,
   * `INVALID_PARTITIONS`, `INVALID_REPLICATION_FACTOR`, `INVALID_REPLICA_ASSIGNMENT` or `INVALID_CONFIG`, by topic.
   * @throws {KafkaError} `INVALID_ARGUMENT` if a count or a broker ID is not an integer. Nothing is created then.
   * @example
   * ```ts
   * await admin.createTopics({ orders: { partitions: 12, config: { 'cleanup.policy': 'compact' } } });
   * ```
   */
  createTopics(
    newTopics: Readonly<Record<string, topics.NewTopic>>,
    options: topics.CreateTopicsOptions = {},
  ): Promise<Record<string, topics.CreatedTopic>> {
    return topics.createTopics(this.#cluster, newTopics, options);
  }

  /**
   * Deletes topics and all their records, then waits up to 5 seconds for them to leave the client's metadata.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION`, by topic.
   */
  deleteTopics(names: readonly string[], options: AdminOptions = {}): Promise<void> {
    return topics.deleteTopics(this.#cluster, names, options);
  }

  /**
   * Increases the partition count of topics to the given totals. This changes which partition a key maps to.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION`, or `INVALID_PARTITIONS` if the count does not increase.
   * @example
   * ```ts
   * await admin.createPartitions({ orders: 24 });
   * ```
   */
  createPartitions(
    counts: Readonly<Record<string, topics.NewPartitions>>,
    options: topics.CreatePartitionsOptions = {},
  ): Promise<void> {
    return topics.createPartitions(this.#cluster, counts, options);
  }

  /** Returns the sorted names of the topics that the client is authorized to describe. */
  listTopics(options: topics.ListTopicsOptions = {}): Promise<string[]> {
    return topics.listTopics(this.#cluster, options);
  }

  /**
   * Returns the partitions of topics with their leaders, replicas and ISR, by topic name.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION`, by topic.
   */
  describeTopics(names: readonly string[], options: AdminOptions = {}): Promise<Record<string, Topic>> {
    return topics.describeTopics(this.#cluster, names, options);
  }

  /**
   * Like {@link describeTopics}, but also returns the eligible leader replicas (KIP-966). An empty list describes all
   * topics.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION`, by topic.
   * @throws {KafkaError} `UNSUPPORTED_VERSION` if the brokers do not support DescribeTopicPartitions.
   */
  describeTopicPartitions(
    names: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, topics.TopicDescription>> {
    return topics.describeTopicPartitions(this.#cluster, names, options);
  }

  /**
   * Looks up offsets by position or by time, for whole topics or for single partitions.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION` or `LEADER_NOT_AVAILABLE`, by topic or partition.
   * @throws {KafkaError} `INVALID_ARGUMENT` for an unknown offset spec or an invalid date.
   * @example
   * ```ts
   * await admin.listOffsets({ orders: 'latest', payments: { 0: new Date('2026-01-01') } });
   * // { orders: { 0: 1200, 1: 1187 }, payments: { 0: 53 } }
   * ```
   */
  listOffsets(specs: offsets.OffsetSpecs, options: offsets.ListOffsetsOptions = {}): Promise<ByPartition<number>> {
    return offsets.listOffsets(this.#cluster, specs, options);
  }

  /**
   * Deletes the records before the given offsets and returns the new log start offsets. `Infinity` deletes all records
   * up to the high watermark.
   *
   * @throws {ItemsFailedError} `OFFSET_OUT_OF_RANGE` if an offset is above the high watermark, `POLICY_VIOLATION` if
   * the topic's `cleanup.policy` does not include `delete`, or `UNKNOWN_TOPIC_OR_PARTITION`, by partition. After
   * `REQUEST_TIMED_OUT`, some replicas may have deleted the records.
   * @throws {KafkaError} `INVALID_ARGUMENT` if an offset is negative. Nothing is deleted in that case.
   * @example
   * ```ts
   * await admin.deleteRecords({ orders: { 0: 1000 } });
   * ```
   */
  deleteRecords(before: ByPartition<number>, options: AdminOptions = {}): Promise<ByPartition<number>> {
    return offsets.deleteRecords(this.#cluster, before, options);
  }

  /**
   * Starts or cancels partition reassignments. It returns before the new replicas have caught up; poll
   * {@link listPartitionReassignments} to wait for completion.
   *
   * @throws {ItemsFailedError} `INVALID_REPLICA_ASSIGNMENT`, `NO_REASSIGNMENT_IN_PROGRESS` or
   * `UNKNOWN_TOPIC_OR_PARTITION`, by partition.
   * @example
   * ```ts
   * await admin.alterPartitionReassignments({ orders: { 0: [1, 2, 3], 1: null } }); // null cancels
   * ```
   */
  alterPartitionReassignments(
    targets: reassignments.NewPartitionReassignments,
    options: reassignments.AlterPartitionReassignmentsOptions = {},
  ): Promise<void> {
    return reassignments.alterPartitionReassignments(this.#cluster, targets, options);
  }

  /** Returns the reassignments in progress. Completed and canceled reassignments are not listed. */
  listPartitionReassignments(
    options: reassignments.ListPartitionReassignmentsOptions = {},
  ): Promise<ByPartition<reassignments.PartitionReassignment>> {
    return reassignments.listPartitionReassignments(this.#cluster, options);
  }

  /**
   * Runs leader elections and returns the partitions whose leader changed. A partition that needs no election is
   * skipped.
   *
   * @throws {ItemsFailedError} `PREFERRED_LEADER_NOT_AVAILABLE`, `ELIGIBLE_LEADERS_NOT_AVAILABLE` or
   * `UNKNOWN_TOPIC_OR_PARTITION`, by partition.
   */
  electLeaders(type: ElectionType, options: ElectLeadersOptions = {}): Promise<TopicPartition[]> {
    return electLeaders(this.#cluster, type, options);
  }

  /**
   * Returns each broker's log directories, with their free space and the size of each replica, by broker ID.
   *
   * @throws {ItemsFailedError} `BROKER_NOT_AVAILABLE` or `NETWORK_EXCEPTION`, by broker ID.
   */
  describeLogDirs(options: DescribeLogDirsOptions = {}): Promise<Record<number, LogDirDescription[]>> {
    return describeLogDirs(this.#cluster, options);
  }

  /**
   * Starts moving replicas to other log directories of their brokers, and resolves without waiting for the data to be
   * copied. During a move, `describeLogDirs` lists a future replica in the destination. To cancel a move, request the
   * replica's current directory.
   *
   * @throws {ItemsFailedError} `LOG_DIR_NOT_FOUND`, `REPLICA_NOT_AVAILABLE`, `KAFKA_STORAGE_ERROR`,
   * `UNKNOWN_TOPIC_OR_PARTITION`, or `INVALID_REPLICA_ASSIGNMENT` for a cordoned directory, by
   * `<topic>-<partition>-<broker ID>`.
   * @example
   * ```ts
   * await kafka.admin.alterReplicaLogDirs([{ topic: 'orders', partition: 0, brokerId: 1, path: '/data/disk2' }]);
   * ```
   */
  alterReplicaLogDirs(replicas: readonly ReplicaLogDir[], options: AdminOptions = {}): Promise<void> {
    return alterReplicaLogDirs(this.#cluster, replicas, options);
  }

  /**
   * Returns the configuration of resources, in the order given.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION` or `BROKER_NOT_AVAILABLE`, by names such as `topic orders`.
   */
  describeConfigs(
    resources: readonly configs.ConfigResource[],
    options: configs.DescribeConfigsOptions = {},
  ): Promise<configs.ResourceConfig[]> {
    return configs.describeConfigs(this.#cluster, resources, options);
  }

  /**
   * Shorthand for {@link describeConfigs} with one resource. Returns the entries by configuration key.
   *
   * @example
   * ```ts
   * const retentionMs = (await admin.describeConfig({ topic: 'orders' }))['retention.ms']?.value;
   * ```
   */
  async describeConfig(
    resource: configs.ConfigResource,
    options: configs.DescribeConfigsOptions = {},
  ): Promise<configs.ResourceConfig['entries']> {
    const [config] = await this.describeConfigs([resource], options).catch(throwFirstFailure);
    return config?.entries ?? {};
  }

  /**
   * Changes the listed configuration keys and leaves the others unchanged. Each resource is updated atomically. Brokers
   * apply the change shortly after the method returns.
   *
   * @throws {ItemsFailedError} `INVALID_CONFIG`, `INVALID_REQUEST` or `UNKNOWN_TOPIC_OR_PARTITION`, by names such as
   * `topic orders`.
   */
  incrementalAlterConfigs(
    updates: readonly configs.ConfigUpdate[],
    options: configs.AlterConfigsOptions = {},
  ): Promise<void> {
    return configs.alterConfigs(this.#cluster, { updates, replace: false }, options);
  }

  /**
   * Shorthand for {@link incrementalAlterConfigs} with one resource.
   *
   * @example
   * ```ts
   * await admin.alterConfig({ topic: 'orders' }, { 'retention.ms': 3_600_000, 'segment.bytes': null });
   * ```
   */
  alterConfig(
    resource: configs.ConfigResource,
    changes: configs.ConfigUpdate['configs'],
    options: configs.AlterConfigsOptions = {},
  ): Promise<void> {
    return this.incrementalAlterConfigs([{ resource, configs: changes }], options).catch(throwFirstFailure);
  }

  /**
   * Replaces all dynamic configuration of resources, using the legacy AlterConfigs API. Keys that are not listed revert
   * to their defaults, so prefer {@link incrementalAlterConfigs}. Both methods throw the same errors.
   */
  replaceConfigs(
    updates: readonly configs.ConfigUpdate<topics.ConfigValue>[],
    options: configs.AlterConfigsOptions = {},
  ): Promise<void> {
    return configs.alterConfigs(this.#cluster, { updates, replace: true }, options);
  }

  /** Returns the topics, brokers, groups and other resources that can be configured. */
  listConfigResources(options: AdminOptions = {}): Promise<configs.ConfigResource[]> {
    return configs.listConfigResources(this.#cluster, options);
  }

  /** Returns the cluster ID and the brokers. */
  describeCluster(options: DescribeClusterOptions = {}): Promise<ClusterDescription> {
    return describeCluster(this.#cluster, options);
  }

  /**
   * Removes the registration of a decommissioned broker. A broker that is still running registers again.
   *
   * @throws {KafkaError} `BROKER_ID_NOT_REGISTERED`.
   */
  unregisterBroker(nodeId: number, options: AdminOptions = {}): Promise<void> {
    return quorum.unregisterBroker(this.#cluster, nodeId, options);
  }

  /**
   * Removes the registration of a decommissioned controller (KIP-1312). A controller that is still running registers
   * again. To remove a voter from the quorum, use `removeRaftVoter`.
   *
   * @throws {KafkaError} `CONTROLLER_ID_NOT_REGISTERED`, `INVALID_REQUEST` for the active controller, or
   * `UNSUPPORTED_VERSION` before metadata.version 4.4-IV2.
   */
  unregisterController(nodeId: number, options: AdminOptions = {}): Promise<void> {
    return quorum.unregisterController(this.#cluster, nodeId, options);
  }

  /** Returns the leader, voters and observers of the KRaft metadata quorum, with their replication progress. */
  describeMetadataQuorum(options: AdminOptions = {}): Promise<quorum.QuorumInfo> {
    return quorum.describeMetadataQuorum(this.#cluster, options);
  }

  /**
   * Adds a controller to the voters (KIP-853). The controller must be running and caught up with the leader.
   *
   * @throws {KafkaError} `DUPLICATE_VOTER`, or `REQUEST_TIMED_OUT` if the controller does not catch up.
   */
  addRaftVoter(voter: quorum.NewRaftVoter, options: AdminOptions = {}): Promise<void> {
    return quorum.addRaftVoter(this.#cluster, voter, options);
  }

  /**
   * Removes a controller from the voters (KIP-853).
   *
   * @throws {KafkaError} `VOTER_NOT_FOUND`.
   */
  removeRaftVoter(voter: quorum.RaftVoter, options: AdminOptions = {}): Promise<void> {
    return quorum.removeRaftVoter(this.#cluster, voter, options);
  }

  /** Returns the finalized level and the supported range of each feature, by feature name. */
  describeFeatures(options: AdminOptions = {}): Promise<Record<string, features.Feature>> {
    return features.describeFeatures(this.#cluster, options);
  }

  /**
   * Sets finalized feature levels atomically: either all of them change or none does.
   *
   * @throws {KafkaError} `INVALID_UPDATE_VERSION` if a level is unsupported or is a downgrade that was not allowed.
   * @example
   * ```ts
   * await admin.updateFeatures({ 'transaction.version': 2 });
   * ```
   */
  updateFeatures(
    levels: Readonly<Record<string, number>>,
    options: features.UpdateFeaturesOptions = {},
  ): Promise<void> {
    return features.updateFeatures(this.#cluster, levels, options);
  }

  /**
   * Returns the groups of all brokers, sorted by group ID. Pass `{ types: ['share'] }` to list only share groups.
   *
   * @throws {ItemsFailedError} `COORDINATOR_LOAD_IN_PROGRESS` or `NETWORK_EXCEPTION`, by broker ID.
   */
  listGroups(options: groups.ListGroupsOptions = {}): Promise<groups.GroupListing[]> {
    return groups.listGroups(this.#cluster, options);
  }

  /**
   * Returns the state, members and assignments of consumer groups of either protocol, by group ID.
   *
   * @throws {ItemsFailedError} `GROUP_ID_NOT_FOUND`, by group ID.
   */
  describeConsumerGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, groups.ConsumerGroupDescription>> {
    return groups.describeConsumerGroups(this.#cluster, groupIds, options);
  }

  /**
   * Shorthand for {@link describeConsumerGroups} with one group.
   *
   * @example
   * ```ts
   * const { state, members } = await admin.describeGroup('billing');
   * ```
   */
  async describeGroup(groupId: string, options: AdminOptions = {}): Promise<groups.ConsumerGroupDescription> {
    const described = await this.describeConsumerGroups([groupId], options).catch(throwFirstFailure);
    return described[groupId] as groups.ConsumerGroupDescription;
  }

  /**
   * Returns classic groups of any protocol type, such as Kafka Connect, without decoding member data.
   *
   * @throws {ItemsFailedError} `GROUP_ID_NOT_FOUND` if a group does not exist or is not a classic group, by group ID.
   */
  describeClassicGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, groups.ClassicGroupDescription>> {
    return groups.describeClassicGroups(this.#cluster, groupIds, options);
  }

  /**
   * Deletes groups that have no members, together with their committed offsets.
   *
   * @throws {ItemsFailedError} `NON_EMPTY_GROUP` or `GROUP_ID_NOT_FOUND`, by group ID.
   */
  deleteConsumerGroups(groupIds: readonly string[], options: AdminOptions = {}): Promise<void> {
    return groups.deleteGroups(this.#cluster, groupIds, options);
  }

  /**
   * Removes members from a group, so that it rebalances without waiting for their sessions to expire. A member that is
   * still running rejoins as a new member.
   *
   * @throws {ItemsFailedError} `UNKNOWN_MEMBER_ID`, by instance ID or member ID.
   */
  removeMembersFromConsumerGroup(groupId: string, options: groups.RemoveMembersOptions = {}): Promise<void> {
    return groups.removeMembersFromConsumerGroup(this.#cluster, groupId, options);
  }

  /**
   * Returns the committed offsets of groups, by group ID. Partitions without a committed offset are omitted, so the
   * result for an unknown group is empty.
   *
   * @throws {ItemsFailedError} `COORDINATOR_NOT_AVAILABLE` or `GROUP_AUTHORIZATION_FAILED`, by group ID.
   */
  listConsumerGroupOffsets(
    groupIds: readonly string[],
    options: groupOffsets.ListGroupOffsetsOptions = {},
  ): Promise<Record<string, ByPartition<groupOffsets.OffsetAndMetadata>>> {
    return groupOffsets.listConsumerGroupOffsets(this.#cluster, groupIds, options);
  }

  /**
   * Shorthand for {@link listConsumerGroupOffsets} with one group. Returns the offsets without their metadata.
   *
   * @example
   * ```ts
   * await admin.committedOffsets('billing'); // { orders: { 0: 1150, 1: 1187 } }
   * ```
   */
  async committedOffsets(
    groupId: string,
    options: groupOffsets.ListGroupOffsetsOptions = {},
  ): Promise<ByPartition<number>> {
    const listed = await this.listConsumerGroupOffsets([groupId], options).catch(throwFirstFailure);
    return nestPartitions(flattenPartitions(listed[groupId] ?? {}), ({ value }) => value.offset);
  }

  /**
   * Commits offsets for a group that has no members, and returns the offsets that were committed. To store metadata,
   * pass `{ offset, metadata }` as {@link listConsumerGroupOffsets} returns it. Any other position has empty metadata,
   * as in Kafka, because the former metadata described the former offset.
   *
   * @throws {ItemsFailedError} `NON_EMPTY_GROUP` or `UNKNOWN_TOPIC_OR_PARTITION`, by partition.
   * @throws {KafkaError} `INVALID_ARGUMENT` if an offset is negative or not an integer. Nothing is committed then.
   * @throws {KafkaError} the errors of {@link listOffsets} if an offset cannot be looked up. Nothing is committed then.
   * @example
   * ```ts
   * await admin.alterConsumerGroupOffsets('billing', { orders: 'earliest', payments: { 0: 42 } });
   * ```
   */
  alterConsumerGroupOffsets(
    groupId: string,
    newOffsets: groupOffsets.NewOffsets<groupOffsets.NewOffset>,
    options: AdminOptions = {},
  ): Promise<ByPartition<number>> {
    return groupOffsets.alterConsumerGroupOffsets(this.#cluster, { groupId, offsets: newOffsets }, options);
  }

  /**
   * Deletes a group's committed offsets for topics that it no longer subscribes to.
   *
   * @throws {ItemsFailedError} `GROUP_SUBSCRIBED_TO_TOPIC` or `UNKNOWN_TOPIC_OR_PARTITION`, by partition.
   * @throws {KafkaError} `GROUP_ID_NOT_FOUND`.
   */
  deleteConsumerGroupOffsets(
    groupId: string,
    partitions: PartitionsByTopic,
    options: AdminOptions = {},
  ): Promise<void> {
    return groupOffsets.deleteConsumerGroupOffsets(this.#cluster, { groupId, partitions }, options);
  }

  /**
   * Returns the state, members and assignments of share groups (KIP-932), by group ID.
   *
   * @throws {ItemsFailedError} `GROUP_ID_NOT_FOUND` if a group does not exist or is not a share group, by group ID.
   */
  describeShareGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, shareGroups.ShareGroupDescription>> {
    return shareGroups.describeShareGroups(this.#cluster, groupIds, options);
  }

  /**
   * Returns the start offset and the lag of share groups in each of their partitions, by group ID. The result for an
   * unknown group is empty.
   *
   * @throws {ItemsFailedError} `COORDINATOR_NOT_AVAILABLE` or `GROUP_AUTHORIZATION_FAILED`, by group ID.
   * @example
   * ```ts
   * await admin.listShareGroupOffsets(['mailers']); // { mailers: { emails: { 0: { startOffset: 120, lag: 7 } } } }
   * ```
   */
  listShareGroupOffsets(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, ByPartition<shareGroups.SharePartitionOffset>>> {
    return shareGroups.listShareGroupOffsets(this.#cluster, groupIds, options);
  }

  /**
   * Sets the start offsets of a share group that has no members, and returns the offsets that were set. The group is
   * created if it does not exist. It forgets its acknowledgements and delivery counts in these partitions, so every
   * record from the new start offset is delivered again.
   *
   * @throws {KafkaError} `NON_EMPTY_GROUP`, `GROUP_ID_NOT_FOUND` if the group has another type, `INVALID_ARGUMENT` if
   * an offset is negative or not an integer, or the errors of {@link listOffsets}. Nothing is changed then.
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION`, by partition.
   * @example
   * ```ts
   * await admin.alterShareGroupOffsets('mailers', { emails: 'earliest' });
   * ```
   */
  alterShareGroupOffsets(
    groupId: string,
    newOffsets: groupOffsets.NewOffsets,
    options: AdminOptions = {},
  ): Promise<ByPartition<number>> {
    return shareGroups.alterShareGroupOffsets(this.#cluster, { groupId, offsets: newOffsets }, options);
  }

  /**
   * Deletes the state of a share group that has no members in all partitions of the given topics. If the group consumes
   * such a topic again, it starts at `share.auto.offset.reset`.
   *
   * @throws {KafkaError} `NON_EMPTY_GROUP` or `GROUP_ID_NOT_FOUND`.
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION`, by topic.
   */
  deleteShareGroupOffsets(groupId: string, names: readonly string[], options: AdminOptions = {}): Promise<void> {
    return shareGroups.deleteShareGroupOffsets(this.#cluster, { groupId, topics: names }, options);
  }

  /**
   * Deletes share groups that have no members, together with their state in all partitions.
   *
   * @throws {ItemsFailedError} `NON_EMPTY_GROUP` or `GROUP_ID_NOT_FOUND`, by group ID.
   */
  deleteShareGroups(groupIds: readonly string[], options: AdminOptions = {}): Promise<void> {
    return groups.deleteGroups(this.#cluster, groupIds, options);
  }

  /**
   * Returns the transactions of all coordinators, sorted by transactional ID.
   *
   * @throws {ItemsFailedError} `COORDINATOR_LOAD_IN_PROGRESS` or `NETWORK_EXCEPTION`, by broker ID.
   * @example
   * ```ts
   * const longRunning = await admin.listTransactions({ openForMs: 60_000 });
   * ```
   */
  listTransactions(options: transactions.ListTransactionsOptions = {}): Promise<transactions.TransactionListing[]> {
    return transactions.listTransactions(this.#cluster, options);
  }

  /**
   * Returns the state, start time and partitions of transactions, by transactional ID.
   *
   * @throws {ItemsFailedError} `TRANSACTIONAL_ID_NOT_FOUND`, by transactional ID.
   */
  describeTransactions(
    transactionalIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, transactions.TransactionDescription>> {
    return transactions.describeTransactions(this.#cluster, transactionalIds, options);
  }

  /**
   * Fences the producers that use these transactional IDs and aborts their open transactions.
   *
   * @throws {ItemsFailedError} `TRANSACTIONAL_ID_AUTHORIZATION_FAILED`, by transactional ID.
   */
  fenceProducers(transactionalIds: readonly string[], options: AdminOptions = {}): Promise<void> {
    return transactions.fenceProducers(this.#cluster, transactionalIds, options);
  }

  /**
   * Returns the idempotent and transactional producers that have written to partitions, with their open transactions.
   *
   * @throws {ItemsFailedError} `UNKNOWN_TOPIC_OR_PARTITION` or `LEADER_NOT_AVAILABLE`, by partition.
   */
  describeProducers(
    partitions: PartitionsByTopic,
    options: transactions.DescribeProducersOptions = {},
  ): Promise<ByPartition<transactions.ProducerState[]>> {
    return transactions.describeProducers(this.#cluster, partitions, options);
  }

  /**
   * Writes an abort marker to one partition. Use it only for a hanging transaction, which no coordinator knows about.
   * For any other transaction use {@link fenceProducers}, which aborts it in all its partitions.
   *
   * @throws {KafkaError} `INVALID_PRODUCER_EPOCH` or `TRANSACTION_COORDINATOR_FENCED` if an epoch is outdated, or
   * `UNKNOWN_TOPIC_OR_PARTITION`.
   * @example
   * ```ts
   * const [producer] = (await admin.describeProducers({ orders: [0] })).orders[0];
   * await admin.abortTransaction({ topic: 'orders', partition: 0, ...producer });
   * ```
   */
  abortTransaction(spec: transactions.AbortTransactionSpec, options: AdminOptions = {}): Promise<void> {
    return transactions.abortTransaction(this.#cluster, spec, options);
  }

  /**
   * Creates ACLs. Creating an ACL that already exists succeeds.
   *
   * @throws {ItemsFailedError} `SECURITY_DISABLED` if the cluster has no authorizer, or `INVALID_REQUEST`, by ACL.
   * @example
   * ```ts
   * await admin.createAcls([
   *   { principal: 'User:bob', operation: 'READ', resourceType: 'TOPIC', resourceName: 'orders' },
   * ]);
   * ```
   */
  createAcls(newAcls: readonly acls.NewAcl[], options: AdminOptions = {}): Promise<void> {
    return acls.createAcls(this.#cluster, newAcls, options);
  }

  /**
   * Returns the ACLs that match a filter, or all ACLs by default.
   *
   * @throws {KafkaError} `SECURITY_DISABLED` if the cluster has no authorizer.
   * @example
   * ```ts
   * await admin.describeAcls({ resourceName: 'orders', patternType: 'MATCH' }); // all ACLs that apply to orders
   * ```
   */
  describeAcls(filter: acls.AclFilter = {}, options: AdminOptions = {}): Promise<acls.Acl[]> {
    return acls.describeAcls(this.#cluster, filter, options);
  }

  /**
   * Deletes the ACLs that match a filter and returns them. An empty filter deletes all ACLs.
   *
   * @throws {KafkaError} `SECURITY_DISABLED` if the cluster has no authorizer.
   */
  deleteAcls(filter: acls.AclFilter, options: AdminOptions = {}): Promise<acls.Acl[]> {
    return acls.deleteAcls(this.#cluster, filter, options);
  }

  /**
   * Returns the client quotas that match a filter, or all client quotas by default.
   *
   * @example
   * ```ts
   * await admin.describeClientQuotas({ user: true }); // the quotas of every user
   * ```
   */
  describeClientQuotas(filter: quotas.QuotaFilter = {}, options: AdminOptions = {}): Promise<quotas.EntityQuotas[]> {
    return quotas.describeClientQuotas(this.#cluster, filter, options);
  }

  /**
   * Sets or removes the listed quotas of one entity and leaves its other quotas unchanged.
   *
   * @throws {KafkaError} `INVALID_REQUEST` if a key does not apply to the entity or a value is out of range.
   * @example
   * ```ts
   * await admin.alterClientQuotas({ user: 'alice' }, { producer_byte_rate: 1_048_576, consumer_byte_rate: null });
   * ```
   */
  alterClientQuotas(
    entity: quotas.QuotaEntity,
    changes: quotas.QuotaChange['quotas'],
    options: AdminOptions = {},
  ): Promise<void> {
    return quotas.alterClientQuotas(this.#cluster, { entity, quotas: changes }, options);
  }

  /** Returns the users that have SCRAM credentials, sorted by name. */
  describeUserScramCredentials(options: AdminOptions = {}): Promise<users.ScramUser[]> {
    return users.describeUserScramCredentials(this.#cluster, options);
  }

  /**
   * Sets the SCRAM password of users, or with `null` deletes all SCRAM credentials of a user. The client salts each
   * password and never sends it in plain text. Tidelog closes a deleted user's connections and removes its delegation
   * tokens, and closes the connections with a replaced password after `sasl.password.change.grace.ms`. On Apache Kafka,
   * they stay open.
   *
   * @throws {ItemsFailedError} `UNACCEPTABLE_CREDENTIAL`, or `RESOURCE_NOT_FOUND` when deleting an unknown user, by
   * user.
   * @example
   * ```ts
   * await admin.alterUserScramCredentials({ alice: { password }, bob: null });
   * ```
   */
  alterUserScramCredentials(
    changes: Readonly<Record<string, users.NewScramCredential | null>>,
    options: AdminOptions = {},
  ): Promise<void> {
    return users.alterUserScramCredentials(this.#cluster, changes, options);
  }

  /**
   * Creates a delegation token, which is a temporary SCRAM credential (KIP-48).
   *
   * @throws {KafkaError} `DELEGATION_TOKEN_AUTH_DISABLED` if `delegation.token.secret.key` is not set, or
   * `DELEGATION_TOKEN_REQUEST_NOT_ALLOWED` if the client is unauthenticated or authenticated with a token.
   */
  createDelegationToken(
    token: tokens.NewDelegationToken = {},
    options: AdminOptions = {},
  ): Promise<tokens.DelegationToken> {
    return tokens.createDelegationToken(this.#cluster, token, options);
  }

  /**
   * Returns the delegation tokens that the client owns or is authorized to describe.
   *
   * @throws {KafkaError} `DELEGATION_TOKEN_AUTH_DISABLED` or `DELEGATION_TOKEN_REQUEST_NOT_ALLOWED`.
   */
  describeDelegationToken(options: tokens.DescribeTokensOptions = {}): Promise<tokens.DelegationToken[]> {
    return tokens.describeDelegationToken(this.#cluster, options);
  }

  /**
   * Renews a delegation token, by default for `delegation.token.expiry.time.ms`. Returns the new expiry time.
   *
   * @throws {KafkaError} `DELEGATION_TOKEN_NOT_FOUND`, `DELEGATION_TOKEN_EXPIRED` or `DELEGATION_TOKEN_OWNER_MISMATCH`.
   */
  renewDelegationToken(hmac: string, options: tokens.TokenPeriodOptions = {}): Promise<Date> {
    return tokens.renewDelegationToken(this.#cluster, hmac, options);
  }

  /**
   * Expires a delegation token, immediately by default. Returns the new expiry time, or `null` if the token was
   * removed.
   *
   * @throws {KafkaError} `DELEGATION_TOKEN_NOT_FOUND` or `DELEGATION_TOKEN_OWNER_MISMATCH`.
   */
  expireDelegationToken(hmac: string, options: tokens.TokenPeriodOptions = {}): Promise<Date | null> {
    return tokens.expireDelegationToken(this.#cluster, hmac, options);
  }
}
