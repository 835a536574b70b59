/**
 * What operators and set-up scripts do: one function an operation, plain objects in and out. Each finds the broker that
 * it concerns and tries again for as long as it may. Where several things are named and some fail, the error
 * (ItemsFailedError) has what became of each.
 */
import type { TopicPartition } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';
import type { Broker, Topic } from '../cluster/core/cluster-image.ts';
import type { BrokersOptions } from './brokers.ts';
import { electLeaders, type ElectionOptions, type ElectionType } from './elections.ts';
import type { AdminOptions } from './items.ts';
import { describeLogDirs, type LogDirectory } from './log-dirs.ts';
import type { OffsetAt, PartitionOffsets } from './offsets.ts';
import type { PartitionsByTopic } from './partitions.ts';
import * as acls from './acls.ts';
import * as configs from './configs.ts';
import * as features from './features.ts';
import * as groups from './groups.ts';
import * as offsets from './offsets.ts';
import * as quorum from './quorum.ts';
import * as quotas from './quotas.ts';
import * as reassignments from './reassignments.ts';
import * as tokens from './tokens.ts';
import * as topics from './topics.ts';
import * as transactions from './transactions.ts';
import * as users from './users.ts';

export interface ClusterDescription {
  readonly clusterId: string | null;
  readonly brokers: readonly Broker[];
}

export class Admin {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** `createTopics({ orders: { partitions: 12, config: { 'cleanup.policy': 'compact' } } })` */
  createTopics(
    wanted: Readonly<Record<string, topics.NewTopic>>,
    options: topics.CreateTopicsOptions = {},
  ): Promise<Record<string, topics.CreatedTopic>> {
    return topics.createTopics(this.#cluster, wanted, options);
  }

  /** Deletes topics and all their records. */
  deleteTopics(names: readonly string[], options: AdminOptions = {}): Promise<void> {
    return topics.deleteTopics(this.#cluster, names, options);
  }

  /** `createPartitions({ orders: 24 })`: how many the topic shall have in all. Keys move to other partitions then. */
  createPartitions(counts: Readonly<Record<string, number>>, options: AdminOptions = {}): Promise<void> {
    return topics.createPartitions(this.#cluster, counts, options);
  }

  /** The names of all topics, without the internal ones unless `internal` is true. */
  listTopics(options: topics.ListTopicsOptions = {}): Promise<string[]> {
    return topics.listTopics(this.#cluster, options);
  }

  /** Partitions, leaders and replicas. */
  describeTopics(names: readonly string[], options: AdminOptions = {}): Promise<Record<string, Topic>> {
    return topics.describeTopics(this.#cluster, names, options);
  }

  /** `listOffsets({ orders: 'latest' })`: an offset for each partition. */
  listOffsets(
    wanted: Readonly<Record<string, OffsetAt>>,
    options: AdminOptions = {},
  ): Promise<Record<string, PartitionOffsets>> {
    return offsets.listOffsets(this.#cluster, wanted, options);
  }

  /** `deleteRecords({ orders: { 0: 1000 } })`: all before offset 1,000 of partition 0. Infinity is the end. */
  deleteRecords(
    before: Readonly<Record<string, PartitionOffsets>>,
    options: AdminOptions = {},
  ): Promise<Record<string, PartitionOffsets>> {
    return offsets.deleteRecords(this.#cluster, before, options);
  }

  /** `alterPartitionReassignments({ orders: { 0: [1, 2, 3] } })` begins to move partition 0; null calls it off. */
  alterPartitionReassignments(
    wanted: reassignments.NewReplicas,
    options: reassignments.ReassignmentOptions = {},
  ): Promise<void> {
    return reassignments.alterPartitionReassignments(this.#cluster, wanted, options);
  }

  /** Moves that go on, by topic and partition. One that is not there any more is done, or was called off. */
  listPartitionReassignments(
    options: AdminOptions = {},
  ): Promise<Record<string, Record<number, reassignments.Reassignment>>> {
    return reassignments.listPartitionReassignments(this.#cluster, options);
  }

  /** `electLeaders('preferred')` makes first replicas leaders again. Gives the partitions that changed their leader. */
  electLeaders(type: ElectionType, options: ElectionOptions = {}): Promise<TopicPartition[]> {
    return electLeaders(this.#cluster, type, options);
  }

  /** By broker: its directories, their room, and how large each replica is. */
  describeLogDirs(options: BrokersOptions = {}): Promise<Record<number, LogDirectory[]>> {
    return describeLogDirs(this.#cluster, options);
  }

  /** `describeConfig({ topic: 'orders' })` */
  describeConfig(
    resource: configs.ConfigResource,
    options: AdminOptions = {},
  ): Promise<Record<string, configs.ConfigEntry>> {
    return configs.describeConfig(this.#cluster, resource, options);
  }

  /**
   * `alterConfig({ topic: 'orders' }, { 'retention.ms': 3_600_000 })`: other keys stay, null is back to the default.
   * Brokers follow within a moment.
   */
  alterConfig(
    resource: configs.ConfigResource,
    changes: Readonly<Record<string, topics.ConfigValue | null>>,
    options: AdminOptions = {},
  ): Promise<void> {
    return configs.alterConfig(this.#cluster, { resource, changes }, options);
  }

  /** Topics, brokers and groups that have configuration, or could have. */
  listConfigResources(options: AdminOptions = {}): Promise<configs.ConfigResource[]> {
    return configs.listConfigResources(this.#cluster, options);
  }

  async describeCluster(options: AdminOptions = {}): Promise<ClusterDescription> {
    const { image } = this.#cluster.metadata;
    await this.#cluster.connect(options);
    return { clusterId: image.clusterId, brokers: [...image.brokers.values()] };
  }

  /** Forgets a broker that is gone for good. One that still runs comes back. */
  unregisterBroker(nodeId: number, options: AdminOptions = {}): Promise<void> {
    return quorum.unregisterBroker(this.#cluster, nodeId, options);
  }

  /** Leader, voters and observers of the metadata, and how far each is. */
  describeMetadataQuorum(options: AdminOptions = {}): Promise<quorum.MetadataQuorum> {
    return quorum.describeMetadataQuorum(this.#cluster, options);
  }

  /** Makes a controller that runs and has caught up a voter. */
  addRaftVoter(voter: quorum.NewRaftVoter, options: AdminOptions = {}): Promise<void> {
    return quorum.addRaftVoter(this.#cluster, voter, options);
  }

  removeRaftVoter(voter: quorum.RaftVoter, options: AdminOptions = {}): Promise<void> {
    return quorum.removeRaftVoter(this.#cluster, voter, options);
  }

  /** Levels by name: what is in force, and what the brokers can do. */
  describeFeatures(options: AdminOptions = {}): Promise<Record<string, features.Feature>> {
    return features.describeFeatures(this.#cluster, options);
  }

  /** `updateFeatures({ 'transaction.version': 2 })`: all of them change, or none does. */
  updateFeatures(
    levels: Readonly<Record<string, number>>,
    options: features.UpdateFeaturesOptions = {},
  ): Promise<void> {
    return features.updateFeatures(this.#cluster, levels, options);
  }

  listGroups(options: groups.ListGroupsOptions = {}): Promise<groups.ListedGroup[]> {
    return groups.listGroups(this.#cluster, options);
  }

  /** State and members, with what they read. */
  describeGroup(groupId: string, options: AdminOptions = {}): Promise<groups.Group> {
    return groups.describeGroup(this.#cluster, groupId, options);
  }

  /** Only groups without members can be deleted. */
  deleteGroups(groupIds: readonly string[], options: AdminOptions = {}): Promise<void> {
    return groups.deleteGroups(this.#cluster, groupIds, options);
  }

  /** `removeGroupMembers('billing', { instanceIds: ['worker-3'] })`: nobody waits for its session to end then. */
  removeGroupMembers(groupId: string, options: groups.RemoveMembersOptions = {}): Promise<void> {
    return groups.removeGroupMembers(this.#cluster, groupId, options);
  }

  /** How far a group is: the next offset that it reads in each partition. */
  committedOffsets(groupId: string, options: AdminOptions = {}): Promise<Record<string, PartitionOffsets>> {
    return offsets.committedOffsets(this.#cluster, groupId, options);
  }

  /** `resetOffsets('billing', { orders: 'earliest' })`, for a group without members. Returns where it is now. */
  resetOffsets(
    groupId: string,
    where: Readonly<Record<string, OffsetAt | PartitionOffsets>>,
    options: AdminOptions = {},
  ): Promise<Record<string, PartitionOffsets>> {
    return offsets.resetOffsets(this.#cluster, { groupId, topics: where }, options);
  }

  /** `deleteOffsets('billing', { orders: [0, 1] })`: of partitions that the group does not read any more. */
  deleteOffsets(
    groupId: string,
    partitions: Readonly<Record<string, readonly number[]>>,
    options: AdminOptions = {},
  ): Promise<void> {
    return offsets.deleteOffsets(this.#cluster, { groupId, topics: partitions }, options);
  }

  /** `listTransactions({ openForMs: 60_000 })` */
  listTransactions(options: transactions.ListTransactionsOptions = {}): Promise<transactions.ListedTransaction[]> {
    return transactions.listTransactions(this.#cluster, options);
  }

  /** By transactional id: since when it is open, and in which partitions. */
  describeTransactions(
    transactionalIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Record<string, transactions.TransactionDescription>> {
    return transactions.describeTransactions(this.#cluster, transactionalIds, options);
  }

  /** Aborts what the producers with these transactional ids have open. They cannot go on. */
  fenceProducers(transactionalIds: readonly string[], options: AdminOptions = {}): Promise<void> {
    return transactions.fenceProducers(this.#cluster, transactionalIds, options);
  }

  /** `describeProducers({ orders: [0, 1] })`: who has written to these partitions, and has a transaction open there. */
  describeProducers(
    partitions: PartitionsByTopic,
    options: transactions.DescribeProducersOptions = {},
  ): Promise<Record<string, Record<number, transactions.ActiveProducer[]>>> {
    return transactions.describeProducers(this.#cluster, partitions, options);
  }

  /**
   * `abortTransaction({ topic: 'orders', partition: 0, ...producer })`, a producer of `describeProducers`. Only for a
   * transaction that no coordinator knows: `fenceProducers` ends all others, in all their partitions.
   */
  abortTransaction(hanging: transactions.HangingTransaction, options: AdminOptions = {}): Promise<void> {
    return transactions.abortTransaction(this.#cluster, hanging, options);
  }

  /**
   * `createAcls([{ principal: 'User:alice', operation: 'READ', resourceType: 'TOPIC', resourceName: 'orders' }])`. One
   * that is there already is no error.
   */
  createAcls(wanted: readonly acls.NewAcl[], options: AdminOptions = {}): Promise<void> {
    return acls.createAcls(this.#cluster, wanted, options);
  }

  /** `describeAcls({ resourceName: 'orders', patternType: 'MATCH' })`: all that apply to orders. */
  describeAcls(filter: acls.AclFilter = {}, options: AdminOptions = {}): Promise<acls.Acl[]> {
    return acls.describeAcls(this.#cluster, filter, options);
  }

  /** `deleteAcls({ principal: 'User:alice' })`. Gives what was deleted. */
  deleteAcls(filter: acls.AclFilter, options: AdminOptions = {}): Promise<acls.Acl[]> {
    return acls.deleteAcls(this.#cluster, filter, options);
  }

  /** `describeQuotas({ user: true })`: those of every user. */
  describeQuotas(filter: quotas.QuotaFilter = {}, options: AdminOptions = {}): Promise<quotas.EntityQuotas[]> {
    return quotas.describeQuotas(this.#cluster, filter, options);
  }

  /** `alterQuotas({ user: 'alice' }, { producer_byte_rate: 1_048_576 })`: other quotas stay, null takes one away. */
  alterQuotas(
    entity: quotas.QuotaEntity,
    changes: quotas.QuotaChange['quotas'],
    options: AdminOptions = {},
  ): Promise<void> {
    return quotas.alterQuotas(this.#cluster, { entity, quotas: changes }, options);
  }

  /** Who can log in by SCRAM, by name. */
  listScramUsers(options: AdminOptions = {}): Promise<users.ScramUser[]> {
    return users.listScramUsers(this.#cluster, options);
  }

  /** `setScramPassword('alice', { password })`: a new user, or another password. It is salted here and never sent. */
  setScramPassword(user: string, password: users.NewPassword, options: AdminOptions = {}): Promise<void> {
    return users.setScramPassword(this.#cluster, { user, ...password }, options);
  }

  /** The user cannot log in by any SCRAM mechanism any more; connections that are open stay so. */
  deleteScramUser(user: string, options: AdminOptions = {}): Promise<void> {
    return users.deleteScramUser(this.#cluster, user, options);
  }

  /** A login for a time. `createDelegationToken({ renewers: ['User:scheduler'] })` */
  createDelegationToken(
    wanted: tokens.NewDelegationToken = {},
    options: AdminOptions = {},
  ): Promise<tokens.DelegationToken> {
    return tokens.createDelegationToken(this.#cluster, wanted, options);
  }

  /** Your tokens, and those that you may see. */
  describeDelegationTokens(options: tokens.DescribeTokensOptions = {}): Promise<tokens.DelegationToken[]> {
    return tokens.describeDelegationTokens(this.#cluster, options);
  }

  /** Without a period for as long as the cluster allows. Gives until when the token is valid. */
  renewDelegationToken(hmac: string, options: tokens.TokenPeriodOptions = {}): Promise<Date> {
    return tokens.renewDelegationToken(this.#cluster, hmac, options);
  }

  /** Without a period at once. Gives when the token ends, or null when it is gone. */
  expireDelegationToken(hmac: string, options: tokens.TokenPeriodOptions = {}): Promise<Date | null> {
    return tokens.expireDelegationToken(this.#cluster, hmac, options);
  }
}
