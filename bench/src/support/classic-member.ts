/**
 * A member of a classic consumer group that behaves like Kafka's consumer but does not fetch. It joins, computes the
 * assignment if it is the leader, syncs, sends a heartbeat every three seconds, and rejoins on a rebalance. With
 * cooperative-sticky it keeps its partitions during a rebalance, and rejoins once more after revoking any.
 */
import { Chunks } from '@tidelog/core';
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  ErrorCode,
  errorName,
  Heartbeat,
  JoinGroup,
  LeaveGroup,
  SyncGroup,
  type ResponseOf,
} from '@tidelog/protocol';
import { assign, type Assignor } from './classic-assignors.ts';
import { InterruptibleSleep, type GroupMember, type MemberOptions } from './group-member.ts';

/** Kafka's consumer defaults for heartbeat.interval.ms, session.timeout.ms and max.poll.interval.ms. */
const heartbeatIntervalMs = 3000;
const sessionTimeoutMs = 45_000;
const rebalanceTimeoutMs = 300_000;
/** Version of the embedded consumer protocol (subscription and assignment). */
const protocolVersion = 1;
const retryMs = 20;

type Joined = ResponseOf<typeof JoinGroup>;

export class ClassicMember implements GroupMember {
  assigned: ReadonlySet<number> = new Set();
  stableGeneration: number | undefined;
  revokedCount = 0;
  readonly #options: MemberOptions & { readonly assignor: Assignor };
  readonly #sleeper = new InterruptibleSleep();
  #memberId = '';
  #generation = -1;
  #stopped = false;

  constructor(options: MemberOptions & { readonly assignor: Assignor }) {
    this.#options = options;
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      const joined = await this.#join();
      if (joined === undefined) continue;
      const assigned = await this.#sync(joined);
      if (assigned === undefined || !this.#take(assigned)) continue;
      await this.#heartbeatWhileStable();
    }
  }

  async sendHeartbeat(): Promise<void> {
    const errorCode = await this.#heartbeat();
    if (errorCode !== ErrorCode.NONE) throw new Error(`heartbeat failed: ${errorName(errorCode)}`);
  }

  async leave(): Promise<void> {
    this.stop();
    const { connection, groupId } = this.#options;
    await connection.send(LeaveGroup, { groupId, members: [{ memberId: this.#memberId }] }, { version: 4 });
  }

  stop(): void {
    this.#stopped = true;
    this.#sleeper.wake();
  }

  async #join(): Promise<Joined | undefined> {
    const { connection, groupId, topic, assignor } = this.#options;
    if (assignor === 'range') this.#revoke(new Set());
    const ownedPartitions = this.assigned.size === 0 ? [] : [{ topic, partitions: [...this.assigned] }];
    const subscription = ConsumerProtocolSubscription.encode({ topics: [topic], ownedPartitions }, protocolVersion);
    const request = {
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      memberId: this.#memberId,
      protocolType: 'consumer',
      protocols: [{ name: assignor, metadata: versioned(subscription) }],
    };
    const joined = await connection.send(JoinGroup, request, { version: 7, timeoutMs: rebalanceTimeoutMs });
    switch (joined.errorCode) {
      case ErrorCode.NONE:
        this.#memberId = joined.memberId;
        this.#generation = joined.generationId;
        return joined;
      case ErrorCode.MEMBER_ID_REQUIRED:
        this.#memberId = joined.memberId;
        return undefined;
      default:
        await this.#recover(joined.errorCode);
        return undefined;
    }
  }

  async #sync(joined: Joined): Promise<ReadonlySet<number> | undefined> {
    const { connection, groupId } = this.#options;
    const request = {
      groupId,
      generationId: this.#generation,
      memberId: this.#memberId,
      assignments: joined.leader === this.#memberId ? this.#assignments(joined) : [],
    };
    const synced = await connection.send(SyncGroup, request, { version: 4, timeoutMs: rebalanceTimeoutMs });
    if (synced.errorCode !== ErrorCode.NONE) {
      await this.#recover(synced.errorCode);
      return undefined;
    }
    if (synced.assignment.length === 0) return new Set();
    const { assignedPartitions } = ConsumerProtocolAssignment.decode(unversioned(synced.assignment), protocolVersion);
    return new Set(assignedPartitions.flatMap(({ partitions }) => partitions));
  }

  #assignments({ members }: Joined): { memberId: string; assignment: Buffer }[] {
    const { topic, partitions, assignor } = this.#options;
    const candidates = members.map(({ memberId, metadata }) => {
      const { ownedPartitions } = ConsumerProtocolSubscription.decode(unversioned(metadata), protocolVersion);
      return { memberId, owned: ownedPartitions.flatMap((owned) => owned.partitions) };
    });
    return Array.from(assign(assignor, candidates, partitions), ([memberId, assigned]) => {
      const assignedPartitions = [{ topic, partitions: [...assigned] }];
      const assignment = ConsumerProtocolAssignment.encode({ assignedPartitions }, protocolVersion);
      return { memberId, assignment: versioned(assignment) };
    });
  }

  /** Applies an assignment. Returns false if partitions were revoked, in which case the member must rejoin. */
  #take(assigned: ReadonlySet<number>): boolean {
    const hasRevoked = this.#revoke(assigned);
    this.assigned = assigned;
    if (!hasRevoked) this.stableGeneration = this.#generation;
    this.#options.onChange();
    return !hasRevoked;
  }

  #revoke(allBut: ReadonlySet<number>): boolean {
    const lost = [...this.assigned].filter((partition) => !allBut.has(partition));
    this.revokedCount += lost.length;
    this.assigned = new Set([...this.assigned].filter((partition) => allBut.has(partition)));
    return lost.length > 0;
  }

  async #heartbeatWhileStable(): Promise<void> {
    while (!this.#stopped) {
      await this.#sleeper.sleep(heartbeatIntervalMs);
      if (this.#stopped) return;
      const errorCode = await this.#heartbeat();
      if (errorCode === ErrorCode.NONE) continue;
      this.stableGeneration = undefined;
      this.#options.onChange();
      await this.#recover(errorCode);
      return;
    }
  }

  async #heartbeat(): Promise<number> {
    const { connection, groupId } = this.#options;
    const request = { groupId, generationId: this.#generation, memberId: this.#memberId };
    return (await connection.send(Heartbeat, request, { version: 4 })).errorCode;
  }

  /** Handles an error code as a consumer does before it rejoins. Throws on a fatal error. */
  async #recover(errorCode: number): Promise<void> {
    switch (errorCode) {
      case ErrorCode.REBALANCE_IN_PROGRESS:
      case ErrorCode.ILLEGAL_GENERATION:
        return;
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#memberId = '';
        return;
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        await this.#sleeper.sleep(retryMs);
        return;
      default:
        throw new Error(`group ${this.#options.groupId} rejected a member: ${errorName(errorCode)}`);
    }
  }
}

function versioned(encoded: Chunks): Buffer {
  const version = Buffer.alloc(2);
  version.writeInt16BE(protocolVersion);
  return Buffer.concat([version, ...encoded.pieces]);
}

function unversioned(bytes: Buffer): Chunks {
  return Chunks.of(bytes.subarray(2));
}
