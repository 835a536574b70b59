/**
 * A consumer that uses the classic group protocol.
 *
 *   joining ─▶ syncing ─▶ heartbeating ─(rebalance, illegal generation)─▶ joining
 *
 * An eager consumer revokes all partitions before it joins. A cooperative consumer keeps them, lists them in its
 * subscription, and rejoins after it has revoked any.
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode, Heartbeat, JoinGroup, LeaveGroup, SyncGroup, type ResponseOf } from '@tidelog/protocol';
import { assignCooperatively, assignRoundRobin, type Assignments } from './classic-assignor.ts';
import type { Reply } from './coordinator-link.ts';
import { assignmentBytes, claimOf, partitionsIn, subscriptionBytes } from './embedded-protocol.ts';
import { GroupConsumer, type GroupConsumerOptions } from './group-consumer.ts';
import { heartbeatMs, rebalanceTimeoutMs, sessionTimeoutMs, sharedTopic } from './group-settings.ts';

const retryMs = 80;
const noGeneration = -1;

type Joined = ResponseOf<typeof JoinGroup>;

interface Assigned {
  readonly generationId: number;
  /**
   * True if the coordinator computed the assignment, as it does in a consumer group (KIP-848), instead of a group
   * leader.
   */
  readonly isCoordinated: boolean;
  readonly partitions: readonly number[];
}

export class ClassicConsumer extends GroupConsumer {
  readonly #isCooperative: boolean;
  #mustJoin = true;
  /** The time of the first JoinGroup request since the last assignment. */
  #joiningSince: Millis | undefined;
  /** The topic's partition count when this member computed the assignment. Undefined unless it is the group leader. */
  #assignedCount: number | undefined;

  constructor(options: GroupConsumerOptions) {
    super(options);
    this.#isCooperative = options.kind === 'cooperative';
  }

  override get isSettled(): boolean {
    return !this.#mustJoin && this.#assignedCount !== 0;
  }

  protected override async runProtocolRound(): Promise<void> {
    if (this.#mustJoin) await this.#join();
    else await this.#heartbeat();
  }

  protected override async sendLeave(): Promise<boolean> {
    const { groupId, memberId, instanceId: groupInstanceId } = this.member;
    if (memberId === '') return false;
    const request = { groupId, members: [{ memberId, groupInstanceId }] };
    const reply = await this.link.call(LeaveGroup, request, { channel: 'group' });
    return reply?.response.errorCode === ErrorCode.NONE && reply.response.members[0]?.errorCode === ErrorCode.NONE;
  }

  async #join(): Promise<void> {
    const { member, reader, client } = this;
    if (!this.#isCooperative && reader.partitions.length > 0) {
      await reader.commit();
      reader.revoke();
    }
    const { groupId, memberId, instanceId: groupInstanceId, epoch: generationId } = member;
    const metadata = subscriptionBytes({ owned: reader.partitions, generationId });
    const protocols = [{ name: this.#isCooperative ? 'cooperative-sticky' : 'roundrobin', metadata }];
    const request = { groupId, memberId, groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs, protocols };
    this.history.onJoining(member);
    this.#joiningSince ??= client.now;
    const reply = await this.link.call(
      JoinGroup,
      { ...request, protocolType: 'consumer' },
      { channel: 'group', timeoutMs: rebalanceTimeoutMs + sessionTimeoutMs },
    );
    if (reply === undefined) return await this.#pause();
    const { response } = reply;
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      member.memberId = response.memberId;
    } else if (response.errorCode === ErrorCode.NONE) {
      member.memberId = response.memberId;
      this.history.onJoined(member, reply);
      await client.refresh();
      await this.#sync(reply);
    } else {
      await this.#onError(response.errorCode);
    }
  }

  async #sync(joined: Reply<Joined>): Promise<void> {
    const { member, link, history } = this;
    const { generationId, protocolType, protocolName, memberId } = joined.response;
    const { groupId, instanceId: groupInstanceId } = member;
    const assignments = Array.from(this.#assign(joined.response), ([to, partitions]) => {
      return { memberId: to, assignment: assignmentBytes(partitions) };
    });
    const identity = { groupId, memberId, groupInstanceId, generationId };
    const request = { ...identity, protocolType, protocolName, assignments };
    const reply = await link.call(SyncGroup, request, { channel: 'group', timeoutMs: rebalanceTimeoutMs });
    if (reply === undefined) return await this.#pause();
    if (reply.response.errorCode !== ErrorCode.NONE) return await this.#onError(reply.response.errorCode);
    history.onSynced(member, reply);
    history.onWritten(member, { sentAt: joined.sentAt, wasCurrent: joined.wasCurrent && reply.wasCurrent });
    const isCoordinated = joined.response.leader === '';
    await this.#onAssigned({ generationId, isCoordinated, partitions: partitionsIn(reply.response.assignment) }, reply);
  }

  /** Computes the assignment if this member is the group leader. Otherwise returns an empty map. */
  #assign({ leader, memberId, members, skipAssignment }: Joined): Assignments {
    this.#assignedCount = undefined;
    if (leader !== memberId) return new Map();
    const count = this.client.partitionsOf(sharedTopic);
    // With skipAssignment, this leader cannot tell how many partitions the current assignment covers. Store 0, which
    // never matches the topic's partition count and so forces another rebalance.
    this.#assignedCount = skipAssignment ? 0 : count;
    if (skipAssignment) return new Map();
    const claims = members.map((each) => claimOf(each.memberId, each.metadata));
    if (this.#isCooperative) return assignCooperatively(claims, count);
    return assignRoundRobin(
      claims.map((claim) => claim.memberId),
      count,
    );
  }

  async #onAssigned({ generationId, isCoordinated, partitions }: Assigned, reply: Reply<unknown>): Promise<void> {
    const { member, reader } = this;
    const revoked = reader.partitions.filter((partition) => !partitions.includes(partition));
    // If the member missed a generation, another member may have owned its partitions in the meantime.
    const isLost = !isCoordinated && generationId !== member.epoch + 1;
    if (isLost) reader.revoke();
    member.epoch = generationId;
    if (revoked.length > 0 && !isLost) await reader.commit();
    reader.revoke(revoked);
    const revokingSince = isCoordinated && revoked.length > 0 ? this.#joiningSince : undefined;
    this.#joiningSince = undefined;
    this.onAccepted(reply, revokingSince);
    reader.take(partitions, reply);
    this.#mustJoin = revoked.length > 0;
  }

  async #heartbeat(): Promise<void> {
    const { member, client, history } = this;
    const { groupId, memberId, instanceId: groupInstanceId, epoch: generationId } = member;
    const fencedBy = history.fencedBy(member);
    const request = { groupId, memberId, groupInstanceId, generationId };
    const reply = await this.link.call(Heartbeat, request, { channel: 'group' });
    if (reply === undefined) return await this.#pause();
    if (reply.response.errorCode !== ErrorCode.NONE) return await this.#onError(reply.response.errorCode);
    // Do not count a successful heartbeat as proof of membership if the coordinator was still loading. As in Kafka, a
    // loading coordinator accepts every heartbeat.
    const wasCurrent = reply.wasCurrent && reply.wasLoaded;
    if (fencedBy !== undefined && wasCurrent)
      history.failFenced(member, 'sent a heartbeat that was accepted', fencedBy);
    this.onAccepted({ ...reply, wasCurrent });
    await client.sleep(heartbeatMs * (0.5 + client.random.next()));
    if (this.#assignedCount === undefined) return;
    // The group leader triggers a rebalance when the topic gets more partitions.
    await client.refresh();
    if (client.partitionsOf(sharedTopic) > this.#assignedCount) this.#mustJoin = true;
  }

  async #onError(error: number): Promise<void> {
    if (error === ErrorCode.FENCED_INSTANCE_ID) return this.fenced();
    if (error === ErrorCode.UNKNOWN_MEMBER_ID || error === ErrorCode.ILLEGAL_GENERATION) {
      this.lose(noGeneration);
      this.#mustJoin = true;
    }
    if (error === ErrorCode.UNKNOWN_MEMBER_ID) this.member.memberId = '';
    if (error === ErrorCode.REBALANCE_IN_PROGRESS) this.#mustJoin = true;
    else if (!this.link.mustRetry(error) && !this.#mustJoin)
      throw new Error(`a classic group member received the unexpected error code ${error}`);
    await this.#pause();
  }

  async #pause(): Promise<void> {
    await this.client.sleep(retryMs * (1 + this.client.random.next()));
  }
}
