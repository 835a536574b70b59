/** The inputs of the group coordinator's state machine: decoded requests and cluster metadata changes. */
import type { MetadataImage } from '@tidelog/metadata';
import type { ConsumerGroupHeartbeat, OffsetCommit, OffsetDelete, OffsetFetch, RequestOf } from '@tidelog/protocol';
import type { Requester, TransactionalProducer } from '../../runtime/core/step-context.ts';
import type { ClientIdentity, JoinInput } from './classic/classic-join.ts';
import type { HeartbeatRequest, LeaveRequest, SyncRequest } from './classic/classic-membership.ts';
import type { ShareInput } from './share/share-inputs.ts';

type CommitRequest = RequestOf<typeof OffsetCommit>;
export type FetchGroup = RequestOf<typeof OffsetFetch>['groups'][number];
export type OffsetDeleteRequest = RequestOf<typeof OffsetDelete>;
export type ConsumerHeartbeatRequest = RequestOf<typeof ConsumerGroupHeartbeat>;

/** The offsets to commit for one topic, with both its name and its ID resolved. */
export interface CommitTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: CommitRequest['topics'][number]['partitions'];
}

export interface CommitInput {
  readonly type: 'commitOffsets';
  readonly to: Requester;
  readonly apiVersion: number;
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationIdOrMemberEpoch: number;
  readonly retentionTimeMs: number;
  readonly topics: readonly CommitTopic[];
  /** Set for TxnOffsetCommit. The offsets take effect only when the transaction's commit marker is written. */
  readonly producer?: TransactionalProducer;
}

export interface FetchInput {
  readonly type: 'fetchOffsets';
  readonly to: Requester;
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  /** The partitions to fetch offsets for, or null for all topics. */
  readonly topics:
    | readonly { readonly name: string; readonly topicId: string; readonly partitions: readonly number[] }[]
    | null;
  readonly requireStable: boolean;
}

export type TopicFilter = (topic: string) => boolean;

export interface ConsumerHeartbeatInput {
  readonly type: 'consumerHeartbeat';
  readonly to: Requester;
  readonly request: ConsumerHeartbeatRequest;
  readonly apiVersion: number;
  readonly client: ClientIdentity;
  /**
   * Returns true if the member is authorized to describe the topic. The member's subscription regex ignores all other
   * topics.
   */
  readonly canDescribe: TopicFilter;
  /** A random UUID, used as the member ID if the request has none. */
  readonly uuid: string;
}

export type GroupInput =
  | ({ readonly type: 'join' } & JoinInput)
  | { readonly type: 'sync'; readonly request: SyncRequest; readonly to: Requester }
  | { readonly type: 'heartbeat'; readonly request: HeartbeatRequest; readonly to: Requester }
  | {
      readonly type: 'leave';
      readonly groupId: string;
      readonly members: LeaveRequest['members'];
      readonly to: Requester;
    }
  | CommitInput
  | FetchInput
  | { readonly type: 'deleteOffsets'; readonly request: OffsetDeleteRequest; readonly to: Requester }
  | { readonly type: 'deleteGroup'; readonly groupId: string; readonly to: Requester }
  | { readonly type: 'describeClassic'; readonly groupId: string; readonly to: Requester }
  | { readonly type: 'describeConsumer'; readonly groupId: string; readonly to: Requester }
  | { readonly type: 'list'; readonly to: Requester }
  | { readonly type: 'expire'; readonly to: Requester }
  | { readonly type: 'evict'; readonly groupId: string }
  | ConsumerHeartbeatInput
  | ShareInput
  | {
      readonly type: 'transactionEnded';
      readonly producerId: number;
      readonly isCommit: boolean;
    }
  | {
      readonly type: 'metadataChanged';
      readonly image: MetadataImage;
      /** The names of the deleted topics, by topic ID. */
      readonly deletedTopics: ReadonlyMap<string, string>;
      /** The names of topics that were created or deleted, or whose partitions changed. */
      readonly changedTopics: ReadonlySet<string>;
    };
