/**
 * A member of a KIP-848 consumer group that behaves like Kafka's consumer but does not fetch. It sends its full
 * subscription when it joins, applies and immediately acknowledges each assignment, and otherwise sends heartbeats at
 * the interval set by the coordinator.
 */
import { randomUUID } from 'node:crypto';
import { ConsumerGroupHeartbeat, ErrorCode, errorName, type ResponseOf } from '@tidelog/protocol';
import { InterruptibleSleep, type GroupMember, type MemberOptions } from './group-member.ts';

const rebalanceTimeoutMs = 300_000;
const retryMs = 20;

export class ConsumerMember implements GroupMember {
  assigned: ReadonlySet<number> = new Set();
  stableGeneration: number | undefined;
  revokedCount = 0;
  readonly #options: MemberOptions & { readonly topicId: string };
  readonly #memberId = randomUUID();
  readonly #sleeper = new InterruptibleSleep();
  #epoch = 0;
  #stopped = false;
  /** True if the assignment has changed and has not yet been acknowledged to the coordinator. */
  #unconfirmed = false;

  constructor(options: MemberOptions & { readonly topicId: string }) {
    this.#options = options;
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      const response = await this.#heartbeat();
      const intervalMs = this.#onResponse(response);
      if (!this.#unconfirmed && !this.#stopped) await this.#sleeper.sleep(intervalMs);
    }
  }

  async sendHeartbeat(): Promise<void> {
    const { errorCode } = await this.#heartbeat();
    if (errorCode !== ErrorCode.NONE) throw new Error(`heartbeat failed: ${errorName(errorCode)}`);
  }

  async leave(): Promise<void> {
    this.stop();
    const { connection, groupId } = this.#options;
    const request = { groupId, memberId: this.#memberId, memberEpoch: -1 };
    await connection.send(ConsumerGroupHeartbeat, request, { version: 1 });
  }

  stop(): void {
    this.#stopped = true;
    this.#sleeper.wake();
  }

  async #heartbeat(): Promise<ResponseOf<typeof ConsumerGroupHeartbeat>> {
    const { connection, groupId, topic, topicId } = this.#options;
    const joins = this.#epoch === 0;
    const topicPartitions = this.assigned.size === 0 ? [] : [{ topicId, partitions: [...this.assigned] }];
    const request = {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      ...(joins ? { rebalanceTimeoutMs, subscribedTopicNames: [topic] } : {}),
      topicPartitions: joins || this.#unconfirmed ? topicPartitions : null,
    };
    this.#unconfirmed = false;
    return await connection.send(ConsumerGroupHeartbeat, request, { version: 1 });
  }

  /** Applies a heartbeat response and returns the milliseconds until the next heartbeat. */
  #onResponse(response: ResponseOf<typeof ConsumerGroupHeartbeat>): number {
    const { errorCode, memberEpoch, heartbeatIntervalMs, assignment } = response;
    switch (errorCode) {
      case ErrorCode.NONE:
        break;
      case ErrorCode.FENCED_MEMBER_EPOCH:
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#epoch = 0;
        this.stableGeneration = undefined;
        this.#take([]);
        return 0;
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        return retryMs;
      default:
        throw new Error(`group ${this.#options.groupId} rejected a member: ${errorName(errorCode)}`);
    }
    this.#epoch = memberEpoch;
    if (assignment !== null) this.#take(assignment.topicPartitions.flatMap(({ partitions }) => partitions));
    this.stableGeneration = this.#unconfirmed ? undefined : memberEpoch;
    this.#options.onChange();
    return heartbeatIntervalMs;
  }

  #take(partitions: readonly number[]): void {
    const before = this.assigned;
    this.assigned = new Set(partitions);
    const lost = [...before].filter((partition) => !this.assigned.has(partition)).length;
    this.revokedCount += lost;
    this.#unconfirmed = lost > 0 || this.assigned.size > before.size;
  }
}
