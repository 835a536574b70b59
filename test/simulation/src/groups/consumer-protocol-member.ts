/**
 * A consumer that uses the consumer group protocol (KIP-848). After a lost heartbeat response it sends a full
 * heartbeat, because the response may have contained a new assignment.
 */
import type { Millis } from '@tidelog/base';
import { ConsumerGroupHeartbeat, ErrorCode, type ResponseOf } from '@tidelog/protocol';
import type { Reply } from './coordinator-link.ts';
import { GroupConsumer } from './group-consumer.ts';
import { heartbeatMs, rebalanceTimeoutMs, sharedTopic } from './group-settings.ts';

const retryMs = 80;
const joinEpoch = 0;
const leaveEpoch = -1;
const staticLeaveEpoch = -2;

type HeartbeatResponse = ResponseOf<typeof ConsumerGroupHeartbeat>;

export class ConsumerProtocolMember extends GroupConsumer {
  #sendsFullHeartbeat = true;
  /** The owned partitions in the last heartbeat that succeeded, joined by commas. */
  #reported = '';
  /** The send time of the oldest heartbeat that followed the last successful heartbeat. */
  #unansweredSince: Millis | undefined;

  override get isSettled(): boolean {
    return this.member.epoch > joinEpoch && !this.#sendsFullHeartbeat;
  }

  protected override async runProtocolRound(): Promise<void> {
    const { member, client } = this;
    const topicId = client.topicId(sharedTopic);
    if (topicId === undefined) {
      await client.refresh();
      return await this.#pause();
    }
    const isJoining = member.epoch === joinEpoch;
    const { partitions } = this.reader;
    const owned = partitions.length === 0 ? [] : [{ topicId, partitions }];
    const hasChanged = this.#sendsFullHeartbeat || partitions.join() !== this.#reported;
    const unansweredSince = (this.#unansweredSince ??= client.now);
    const reply = await this.#send(member.epoch, { topicPartitions: hasChanged ? owned : null });
    if (reply === undefined) {
      this.#sendsFullHeartbeat = true;
      return await this.#pause();
    }
    const { response } = reply;
    if (response.errorCode !== ErrorCode.NONE) return await this.#onError(response.errorCode);
    this.#unansweredSince = undefined;
    this.#sendsFullHeartbeat = false;
    this.#reported = partitions.join();
    const isBehind = response.memberEpoch > member.epoch;
    member.epoch = response.memberEpoch;
    if (isJoining) {
      this.history.onJoined(member, reply);
      this.history.onWritten(member, reply);
    }
    if (await this.#applyAssignment(reply, { unansweredSince, isBehind })) return;
    const longestMs = Math.min(heartbeatMs, response.heartbeatIntervalMs);
    await client.sleep(longestMs * (0.5 + 0.5 * client.random.next()));
  }

  protected override async sendLeave(): Promise<boolean> {
    if (this.member.epoch === joinEpoch) return false;
    const comesBack = this.member.instanceId !== null && this.client.random.next() < 0.5;
    const reply = await this.#send(comesBack ? staticLeaveEpoch : leaveEpoch, { topicPartitions: null });
    return reply?.response.errorCode === ErrorCode.NONE;
  }

  #send(
    memberEpoch: number,
    { topicPartitions }: { topicPartitions: { topicId: string; partitions: number[] }[] | null },
  ): Promise<Reply<HeartbeatResponse> | undefined> {
    const { groupId, memberId, instanceId } = this.member;
    const all = this.#sendsFullHeartbeat ? { rebalanceTimeoutMs, subscribedTopicNames: [sharedTopic] } : {};
    const request = { groupId, memberId, memberEpoch, instanceId, topicPartitions, ...all };
    const owned = topicPartitions?.flatMap(({ partitions }) => partitions);
    const onLost = (sentAt: Millis): void => {
      if (owned !== undefined) this.history.onUnanswered(this.member, owned, sentAt);
    };
    return this.link.call(ConsumerGroupHeartbeat, request, { channel: 'group', onLost });
  }

  /**
   * Applies the assignment in a heartbeat response. Returns true if the assignment changed, in which case the next
   * heartbeat is due immediately.
   *
   * If the member epoch is unchanged, the member commits the offsets of revoked partitions first. If the epoch has
   * advanced, it drops those partitions without committing, because they may already have another owner.
   */
  async #applyAssignment(
    reply: Reply<HeartbeatResponse>,
    { unansweredSince, isBehind }: { unansweredSince: Millis; isBehind: boolean },
  ): Promise<boolean> {
    const { reader } = this;
    const { assignment } = reply.response;
    const assigned = assignment?.topicPartitions.flatMap(({ partitions }) => partitions) ?? reader.partitions;
    const revoked = reader.partitions.filter((partition) => !assigned.includes(partition));
    const given = assigned.filter((partition) => !reader.partitions.includes(partition));
    if (revoked.length > 0 && !isBehind) await reader.commit();
    reader.revoke(revoked);
    this.onAccepted(reply, revoked.length > 0 ? unansweredSince : reply.sentAt);
    if (given.length > 0) reader.take(given, reply);
    return revoked.length > 0 || given.length > 0;
  }

  async #onError(error: number): Promise<void> {
    if (error === ErrorCode.FENCED_INSTANCE_ID) return this.fenced();
    const isOut =
      error === ErrorCode.UNKNOWN_MEMBER_ID ||
      error === ErrorCode.FENCED_MEMBER_EPOCH ||
      error === ErrorCode.GROUP_ID_NOT_FOUND;
    this.#sendsFullHeartbeat = true;
    if (isOut) this.lose(joinEpoch);
    else if (error !== ErrorCode.UNRELEASED_INSTANCE_ID && !this.link.mustRetry(error)) {
      throw new Error(`a consumer protocol member received the unexpected error code ${error}`);
    }
    await this.#pause();
  }

  async #pause(): Promise<void> {
    await this.client.sleep(retryMs * (1 + this.client.random.next()));
  }
}
