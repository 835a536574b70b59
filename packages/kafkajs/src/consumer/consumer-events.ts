/** The consumer's instrumentation events and their payloads. */
import type { NetworkEvents, NetworkPayloads } from '../network-events.ts';
import type { TopicOffsets } from '../producer/transaction.ts';

/** The event names for `consumer.on()`. */
export interface ConsumerEvents extends NetworkEvents<'consumer'> {
  /** A heartbeat succeeded. Not emitted with the `'consumer'` group protocol. */
  HEARTBEAT: 'consumer.heartbeat';
  /** Offsets were committed. */
  COMMIT_OFFSETS: 'consumer.commit_offsets';
  /** The member received its assignment. Not emitted with the `'consumer'` group protocol. */
  GROUP_JOIN: 'consumer.group_join';
  /** A Fetch request was sent. */
  FETCH_START: 'consumer.fetch_start';
  /** A Fetch response arrived. */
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
}

interface Member {
  groupId: string;
  memberId: string;
}

/** Partition numbers by topic name. */
export interface IMemberAssignment {
  [topic: string]: number[];
}

export interface BatchProcess {
  topic: string;
  partition: number;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
}

export interface GroupJoin extends Member {
  duration: number;
  isLeader: boolean;
  leaderId: string;
  groupProtocol: string;
  memberAssignment: IMemberAssignment;
}

export interface ConsumerPayloads extends NetworkPayloads<'consumer'> {
  'consumer.heartbeat': Member & { groupGenerationId: number };
  'consumer.commit_offsets': Member & { groupGenerationId: number; topics: TopicOffsets[] };
  'consumer.group_join': GroupJoin;
  'consumer.fetch_start': { nodeId: number };
  'consumer.fetch': { numberOfBatches: number; duration: number; nodeId: number };
  'consumer.start_batch_process': BatchProcess;
  'consumer.end_batch_process': BatchProcess & { duration: number };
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
