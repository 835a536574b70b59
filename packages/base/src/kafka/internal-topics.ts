/**
 * The topics that only the nodes write, and the rules that distinguish them from other topics. The rules depend only on
 * the name, so they also apply during log recovery and in offline tools, where no metadata is available.
 */

/** Stores the group coordinator's groups and committed offsets. */
export const offsetsTopic = '__consumer_offsets';
/** Stores the transaction coordinator's state (KIP-98). */
export const transactionTopic = '__transaction_state';
/** Stores the share coordinator's state (KIP-932). */
export const shareStateTopic = '__share_group_state';
/** Stores the schema registry in one partition. See docs/design/schema-registry.md. */
export const schemaRegistryTopic = '__schema_registry';
/** The name of the metadata log on disk and in Raft requests (KIP-595). It has one partition. */
export const metadataTopic = '__cluster_metadata';

/** The options of a topic's logs that no config can change. */
export interface LogOptions {
  /**
   * Raft replicates the log, and no topic in the metadata describes it. The log must have no gaps, and Raft detects a
   * lost start by comparing the log with its snapshots.
   */
  readonly isRaftLog: boolean;
  /** The log start offset advances without a commit to the remote pointer, even if the topic is tiered. */
  readonly isPrunedLocally: boolean;
}

interface TopicRules {
  readonly isProtected?: boolean;
  readonly reportsEveryLoss?: boolean;
  readonly log?: Partial<LogOptions>;
}

const rules = new Map<string, TopicRules>([
  [offsetsTopic, {}],
  [transactionTopic, {}],
  [shareStateTopic, { log: { isPrunedLocally: true } }],
  // The topic has every tenant's schemas, and an unnoticed loss would let the registry assign an ID twice.
  [schemaRegistryTopic, { isProtected: true, reportsEveryLoss: true }],
  [metadataTopic, { log: { isRaftLog: true } }],
]);

/** The names for which `isInternalTopic` returns true. */
export const internalTopics: readonly string[] = [...rules.keys()].filter(isInternalTopic);

/** Returns true if the brokers create and write the topic. As in Kafka, the metadata log is not such a topic. */
export function isInternalTopic(topic: string): boolean {
  return rules.has(topic) && topic !== metadataTopic;
}

/** Returns true if only nodes may read and write the topic. It cannot be deleted or excluded from the backup. */
export function isProtectedTopic(topic: string): boolean {
  return rules.get(topic)?.isProtected === true;
}

/** Returns true if the controller must learn of every loss of the topic's records, even on an only replica. */
export function mustReportEveryLoss(topic: string): boolean {
  return rules.get(topic)?.reportsEveryLoss === true;
}

/** Returns the options of the topic's logs. All of them are false for an ordinary topic. */
export function logOptionsOf(topic: string): LogOptions {
  return { isRaftLog: false, isPrunedLocally: false, ...rules.get(topic)?.log };
}
