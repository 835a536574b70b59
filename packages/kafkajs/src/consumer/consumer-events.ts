/** The consumer's instrumentation events and their payloads. */
import type { InstrumentationEvent } from '../events.ts';
import type { NetworkEvents, NetworkPayloads } from '../network-events.ts';
import type { TopicOffsets } from '../producer/transaction.ts';

/** The event names for `consumer.on()`. */
export type ConsumerEvents = NetworkEvents<'consumer'> & {
  /** A heartbeat succeeded. Not emitted with the `'consumer'` group protocol. */
  HEARTBEAT: 'consumer.heartbeat';
  /** Offsets were committed. */
  COMMIT_OFFSETS: 'consumer.commit_offsets';
  /** The member received its assignment. Not emitted with the `'consumer'` group protocol. */
  GROUP_JOIN: 'consumer.group_join';
  /** A fetch started. Between two of these events a batch ends, unless the consumer has caught up. */
  FETCH_START: 'consumer.fetch_start';
  /** A fetch ended. */
  FETCH: 'consumer.fetch';
  /** Processing of a batch started. */
  START_BATCH_PROCESS: 'consumer.start_batch_process';
  /** Processing of a batch ended. */
  END_BATCH_PROCESS: 'consumer.end_batch_process';
  /** `connect()` completed. */
  CONNECT: 'consumer.connect';
  /** The client disconnected. */
  DISCONNECT: 'consumer.disconnect';
  /** The consumer stopped. */
  STOP: 'consumer.stop';
  /** The consumer failed. `payload.restart` tells whether it will restart. */
  CRASH: 'consumer.crash';
  /** A heartbeat reported that the group is rebalancing. */
  REBALANCING: 'consumer.rebalancing';
  /** The group leader assigned topics that this member does not subscribe to. */
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics';
};

type Member = {
  groupId: string;
  memberId: string;
};

/** Partition numbers by topic name. */
export interface IMemberAssignment {
  [topic: string]: number[];
}

/** The payload of START_BATCH_PROCESS. Offsets and lags are decimal strings. */
export interface IBatchProcessEvent {
  /** The topic name. */
  topic: string;
  /** The partition number. */
  partition: number;
  /** The partition's end offset. */
  highWatermark: string;
  /** The consumer lag after the batch. It is `'0'` for the last batch of a partition. */
  offsetLag: string;
  /** The consumer lag measured from the first message of the batch. */
  offsetLagLow: string;
  /** The number of messages. */
  batchSize: number;
  /** The offset of the first message. */
  firstOffset: string;
  /** The last offset that the batch covers. */
  lastOffset: string;
}

type GroupJoin = Member & {
  duration: number;
  isLeader: boolean;
  leaderId: string;
  groupProtocol: string;
  memberAssignment: IMemberAssignment;
};

export interface ConsumerPayloads extends NetworkPayloads<'consumer'> {
  'consumer.heartbeat': Member & { groupGenerationId: number };
  'consumer.commit_offsets': Member & { groupGenerationId: number; topics: TopicOffsets[] };
  'consumer.group_join': GroupJoin;
  'consumer.fetch_start': { nodeId: number };
  'consumer.fetch': { numberOfBatches: number; duration: number; nodeId: number };
  'consumer.start_batch_process': IBatchProcessEvent;
  'consumer.end_batch_process': IBatchProcessEvent & { duration: number };
  'consumer.connect': null;
  'consumer.disconnect': null;
  'consumer.stop': null;
  'consumer.crash': { error: Error; groupId: string; restart: boolean };
  'consumer.rebalancing': Member;
  'consumer.received_unsubscribed_topics': Member & {
    generationId: number;
    assignedTopics: string[];
    topicsSubscribed: string[];
    topicsNotSubscribed: string[];
  };
}

/** The HEARTBEAT event. */
export type ConsumerHeartbeatEvent = InstrumentationEvent<ConsumerPayloads['consumer.heartbeat']>;
/** The COMMIT_OFFSETS event. */
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<ConsumerPayloads['consumer.commit_offsets']>;
/** The GROUP_JOIN event. */
export type ConsumerGroupJoinEvent = InstrumentationEvent<ConsumerPayloads['consumer.group_join']>;
/** The FETCH_START event. */
export type ConsumerFetchStartEvent = InstrumentationEvent<ConsumerPayloads['consumer.fetch_start']>;
/** The FETCH event. */
export type ConsumerFetchEvent = InstrumentationEvent<ConsumerPayloads['consumer.fetch']>;
/** The START_BATCH_PROCESS event. */
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<ConsumerPayloads['consumer.start_batch_process']>;
/** The END_BATCH_PROCESS event. */
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<ConsumerPayloads['consumer.end_batch_process']>;
/** The CRASH event. */
export type ConsumerCrashEvent = InstrumentationEvent<ConsumerPayloads['consumer.crash']>;
/** The REBALANCING event. */
export type ConsumerRebalancingEvent = InstrumentationEvent<ConsumerPayloads['consumer.rebalancing']>;
/** The RECEIVED_UNSUBSCRIBED_TOPICS event. The type name is misspelled as in kafkajs. */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<
  ConsumerPayloads['consumer.received_unsubscribed_topics']
>;

export const consumerEvents: ConsumerEvents = {
  HEARTBEAT: 'consumer.heartbeat',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  GROUP_JOIN: 'consumer.group_join',
  FETCH_START: 'consumer.fetch_start',
  FETCH: 'consumer.fetch',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  CONNECT: 'consumer.connect',
  DISCONNECT: 'consumer.disconnect',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
  REQUEST: 'consumer.network.request',
  REQUEST_TIMEOUT: 'consumer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'consumer.network.request_queue_size',
};
