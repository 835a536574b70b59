/** Derives kafkajs's consumer instrumentation events from the client's requests and responses. */
import type { RequestEvent, RequestListener } from '@tidelog/client';
import type { Events } from '../events.ts';
import type { TopicOffsets } from '../producer/transaction.ts';
import { AssignerProtocol } from './assigner-protocol.ts';
import type { ConsumerPayloads, IMemberAssignment } from './consumer-events.ts';

export interface GroupWatcherOptions {
  readonly groupId: string;
  readonly events: Events<ConsumerPayloads>;
  /** Returns the subscribed topics, or undefined if the subscription has patterns. */
  readonly wanted: () => readonly string[] | undefined;
  readonly onJoined: () => void;
}

interface Joining {
  readonly since: number;
  readonly memberId: string;
  readonly generationId: number;
  readonly leader: string;
  readonly protocolName: string | null;
}

const rebalanceInProgress = 27;

export class GroupWatcher implements RequestListener {
  readonly #options: GroupWatcherOptions;
  #joining: Joining | undefined;
  #joinedSince = 0;

  constructor(options: GroupWatcherOptions) {
    this.#options = options;
  }

  readonly onSent = ({ api, nodeId = -1, sentAt = 0 }: RequestEvent): void => {
    if (api.name === 'Fetch') this.#options.events.emit('consumer.fetch_start', { nodeId });
    if (api.name === 'JoinGroup') this.#joinedSince ||= sentAt;
  };

  readonly onCompleted = (exchange: RequestEvent): void => {
    if (exchange.response === undefined) return;
    switch (exchange.api.name) {
      case 'Fetch':
        return this.#onFetched(exchange);
      case 'Heartbeat':
        return this.#onBeaten(exchange);
      case 'OffsetCommit':
        return this.#onCommitted(exchange);
      case 'JoinGroup':
        return this.#onJoined(exchange.response as JoinAnswer);
      case 'SyncGroup':
        return this.#onSynced(exchange.response as SyncAnswer);
      case 'ConsumerGroupHeartbeat':
        if ((exchange.response as CodedAnswer).errorCode === 0) this.#options.onJoined();
        return;
      default:
    }
  };

  #onFetched({ nodeId = -1, sentAt = 0, completedAt = 0 }: RequestEvent): void {
    this.#options.events.emit('consumer.fetch', { numberOfBatches: 0, duration: completedAt - sentAt, nodeId });
  }

  #onBeaten({ request, response }: RequestEvent): void {
    const { groupId, events } = this.#options;
    const { memberId, generationId: groupGenerationId } = request as Beat;
    const { errorCode } = response as CodedAnswer;
    if (errorCode === 0) events.emit('consumer.heartbeat', { groupId, memberId, groupGenerationId });
    if (errorCode === rebalanceInProgress) events.emit('consumer.rebalancing', { groupId, memberId });
  }

  #onCommitted({ request, response }: RequestEvent): void {
    const { groupId, events } = this.#options;
    const { topics: answers } = response as { readonly topics: readonly { partitions: readonly CodedAnswer[] }[] };
    if (answers.some(({ partitions }) => partitions.some(({ errorCode }) => errorCode !== 0))) return;
    const { memberId, generationIdOrMemberEpoch: groupGenerationId, topics } = request as Commit;
    const committed = topics.map(({ name: topic, partitions }): TopicOffsets => {
      const offsets = partitions.map((one) => ({ partition: one.partitionIndex, offset: String(one.committedOffset) }));
      return { topic, partitions: offsets };
    });
    events.emit('consumer.commit_offsets', { groupId, memberId, groupGenerationId, topics: committed });
  }

  #onJoined({ errorCode, ...joined }: JoinAnswer): void {
    if (errorCode === 0) this.#joining = { ...joined, since: this.#joinedSince };
  }

  #onSynced({ errorCode, assignment }: SyncAnswer): void {
    if (errorCode !== 0 || this.#joining === undefined) return;
    const { groupId, events, onJoined } = this.#options;
    const { memberId, generationId, leader: leaderId, protocolName, since } = this.#joining;
    this.#joinedSince = 0;
    const memberAssignment = AssignerProtocol.MemberAssignment.decode(assignment)?.assignment ?? {};
    events.emit('consumer.group_join', {
      groupId,
      memberId,
      leaderId,
      isLeader: leaderId === memberId,
      groupProtocol: protocolName ?? '',
      memberAssignment,
      duration: Date.now() - since,
    });
    this.#checkTopics(memberAssignment, { memberId, generationId });
    onJoined();
  }

  /** Emits RECEIVED_UNSUBSCRIBED_TOPICS if the leader assigned unsubscribed topics, which then go unread. */
  #checkTopics(
    assignment: IMemberAssignment,
    member: { readonly memberId: string; readonly generationId: number },
  ): void {
    const { groupId, events, wanted } = this.#options;
    const topicsSubscribed = wanted();
    if (topicsSubscribed === undefined) return;
    const assignedTopics = Object.keys(assignment);
    const topicsNotSubscribed = assignedTopics.filter((topic) => !topicsSubscribed.includes(topic));
    if (topicsNotSubscribed.length === 0) return;
    const topics = { assignedTopics, topicsNotSubscribed, topicsSubscribed: [...topicsSubscribed] };
    events.emit('consumer.received_unsubscribed_topics', { groupId, ...member, ...topics });
  }
}

interface CodedAnswer {
  readonly errorCode: number;
}

interface JoinAnswer extends CodedAnswer, Omit<Joining, 'since'> {}

interface SyncAnswer extends CodedAnswer {
  readonly assignment: Buffer;
}

interface Beat {
  readonly memberId: string;
  readonly generationId: number;
}

interface Commit {
  readonly memberId: string;
  readonly generationIdOrMemberEpoch: number;
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly { readonly partitionIndex: number; readonly committedOffset: number }[];
  }[];
}
