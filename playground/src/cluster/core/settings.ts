/** The choices that a visitor or a lesson can make. */

export const topic = 'orders';
export const brokerIds = [1, 2, 3];
/** These keys reach every partition, for each partition count up to the maximum. */
export const keys = ['ada', 'bob', 'carl', 'dina', 'eve', 'finn'];
export const groupNames = ['kitchen', 'billing'] as const;
export type GroupName = (typeof groupNames)[number];

/** These limits keep the picture readable. */
export const maxPartitions = 6;
export const maxConsumersPerGroup = 4;
export const maxVisibleRecords = 16;

export interface ProducerSettings {
  readonly acks: 'all' | 1 | 0;
  /** Applies only with `acks=all`. */
  readonly idempotent: boolean;
  readonly lingerMs: number;
}

export const defaultProducer: ProducerSettings = { acks: 'all', idempotent: true, lingerMs: 0 };

/** The topic's configuration keys that can be changed, with their initial values. */
export const defaultTopicConfig = {
  'min.insync.replicas': '2',
  'flush.before.ack': 'true',
  'cleanup.policy': 'delete',
  'retention.bytes': '3000',
};

export type TopicConfig = typeof defaultTopicConfig;

export interface TopicSettings extends TopicConfig {
  readonly partitionCount: number;
  readonly replicationFactor: number;
}

/** The initial state of a playground. */
export interface Setup {
  readonly partitions: number;
  /** The number of consumers in the first group. */
  readonly consumers: number;
  readonly producer?: Partial<ProducerSettings>;
  /** True if the producer sends a stream of records from the start. */
  readonly isContinuous?: boolean;
}
