/** Simulates named classic-protocol consumers in tests and summarizes their responses as strings. */
import { ErrorCode } from '@tidelog/protocol';
import type { JoinResponse, SyncResponse } from '../group/core/classic/classic-responses.ts';
import type { TransactionalProducer } from '../runtime/core/step-context.ts';
import { codeOf, type GroupHarness, type TestRequest } from './group-harness.ts';

export interface JoinOptions {
  readonly memberId?: string;
  readonly instanceId?: string;
  readonly protocols?: readonly string[];
  readonly metadata?: string | Buffer;
  readonly apiVersion?: number;
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
  readonly protocolType?: string;
}

export class ClassicMembers {
  readonly harness: GroupHarness;
  readonly groupId: string;
  /** The member ID and generation of each consumer, by name. */
  readonly ids = new Map<string, { memberId: string; generationId: number }>();
  readonly joining = new Map<string, TestRequest<JoinResponse>>();
  readonly syncing = new Map<string, TestRequest<SyncResponse>>();
  readsFinishedRanges = false;
  #uuids = 0;

  constructor(harness: GroupHarness, groupId = 'g') {
    this.harness = harness;
    this.groupId = groupId;
  }

  /** Sends JoinGroup and returns the result so far. Call `joinResult()` later if the response is still pending. */
  join(name: string, options: JoinOptions = {}): string {
    const { instanceId, protocols = ['range'], metadata = 'm', apiVersion = 3, protocolType = 'consumer' } = options;
    const request = {
      groupId: this.groupId,
      sessionTimeoutMs: options.sessionTimeoutMs ?? 10_000,
      rebalanceTimeoutMs: options.rebalanceTimeoutMs ?? 60_000,
      memberId: options.memberId ?? this.ids.get(name)?.memberId ?? '',
      groupInstanceId: instanceId ?? null,
      protocolType,
      protocols: protocols.map((protocol) => ({ name: protocol, metadata: bytesOf(metadata) })),
      reason: null,
    };
    const client = { clientId: name, clientHost: '/h' };
    const uuid = String(++this.#uuids);
    const sent = this.harness.request<JoinResponse>((to) => ({ type: 'join', request, client, apiVersion, uuid, to }));
    this.joining.set(name, sent);
    return this.joinResult(name);
  }

  /** Summarizes the response to a member's last JoinGroup, and stores the member ID and generation from it. */
  joinResult(name: string): string {
    const response = this.joining.get(name)?.response;
    if (response === undefined) return 'pending';
    const { memberId, generationId = -1, leader, members } = response;
    if (response.errorCode === ErrorCode.NONE) this.ids.set(name, { memberId, generationId });
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.ids.set(name, { memberId, generationId });
    if (response.errorCode !== ErrorCode.NONE) return codeOf(response);
    const role =
      leader === memberId ? `leads ${members.map((member) => member.memberId).join(' ')}` : `follows ${leader}`;
    const skips = response.skipAssignment === true ? ', skips' : '';
    return `generation ${generationId} of ${response.protocolName}, ${role}${skips}`;
  }

  sync(name: string, assignments: Readonly<Record<string, string | Buffer>> = {}): string {
    const { memberId, generationId } = this.idOf(name);
    const request = {
      groupId: this.groupId,
      generationId,
      memberId,
      groupInstanceId: null,
      protocolType: null,
      protocolName: null,
      readsFinishedRanges: this.readsFinishedRanges,
      assignments: Object.entries(assignments).map(([to, text]) => ({
        memberId: this.idOf(to).memberId,
        assignment: bytesOf(text),
      })),
    };
    this.syncing.set(
      name,
      this.harness.request((to) => ({ type: 'sync', request, to })),
    );
    return this.syncResult(name);
  }

  syncResult(name: string): string {
    const response = this.syncing.get(name)?.response;
    if (response === undefined) return 'pending';
    return response.errorCode === ErrorCode.NONE ? `gets ${response.assignment.toString()}` : codeOf(response);
  }

  heartbeat(name: string, instanceId: string | null = null): string {
    const request = { groupId: this.groupId, ...this.idOf(name), groupInstanceId: instanceId };
    return codeOf(this.harness.request<{ errorCode: number }>((to) => ({ type: 'heartbeat', request, to })).response);
  }

  leave(name: string): string {
    const members = [{ memberId: this.idOf(name).memberId, groupInstanceId: null, reason: null }];
    const { groupId } = this;
    const sent = this.harness.request<{ members: { errorCode: number }[] }>((to) => ({
      type: 'leave',
      groupId,
      members,
      to,
    }));
    return codeOf(sent.response?.members[0]);
  }

  commit(name: string | undefined, offset: number, apiVersion = 8): string {
    const member = name === undefined ? { memberId: '', generationId: -1 } : this.idOf(name);
    return commitOffset(this.harness, { groupId: this.groupId, ...member, offset, apiVersion });
  }

  get state(): string {
    return this.harness.core.groups.get(this.groupId)?.state ?? 'none';
  }

  idOf(name: string): { memberId: string; generationId: number } {
    return this.ids.get(name) ?? { memberId: name, generationId: -1 };
  }
}

function bytesOf(text: string | Buffer): Buffer {
  return typeof text === 'string' ? Buffer.from(text) : text;
}

export interface CommitSpec {
  readonly groupId: string;
  readonly memberId: string;
  readonly generationId: number;
  readonly offset: number;
  readonly topic?: string;
  readonly topicId?: string;
  readonly partition?: number;
  readonly apiVersion?: number;
  readonly metadata?: string;
  readonly instanceId?: string | null;
  readonly producer?: TransactionalProducer;
}

/** Commits one offset. Returns the error name, or 'pending' if there is no response yet. */
export function commitOffset(harness: GroupHarness, spec: CommitSpec): string {
  const { groupId, memberId, generationId, offset, topic: name = 't', partition: partitionIndex = 0 } = spec;
  const topicId = spec.topicId ?? harness.image.topics.get(name)?.id ?? 'AAAAAAAAAAAAAAAAAAAAAA';
  const committedMetadata = spec.metadata ?? '';
  const partitions = [{ partitionIndex, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata }];
  const sent = harness.request<{ topics: { partitions: { errorCode: number }[] }[] }>((to) => ({
    type: 'commitOffsets',
    to,
    apiVersion: spec.apiVersion ?? 9,
    groupId,
    memberId,
    groupInstanceId: spec.instanceId ?? null,
    generationIdOrMemberEpoch: generationId,
    retentionTimeMs: -1,
    topics: [{ name, topicId, partitions }],
    ...(spec.producer !== undefined && { producer: spec.producer }),
  }));
  const { response } = sent;
  if (response !== undefined && 'errorCode' in response) return codeOf(response as never);
  return codeOf(response?.topics[0]?.partitions[0]);
}

/** Returns a partition's committed offset, -1 if it has none, or 'pending' if there is no response yet. */
export function fetchOffset(
  harness: GroupHarness,
  { groupId, topic: name = 't', partition = 0 }: { groupId: string; topic?: string; partition?: number },
): number | 'pending' {
  const topicId = harness.image.topics.get(name)?.id ?? 'AAAAAAAAAAAAAAAAAAAAAA';
  const sent = harness.request<{ topics: { partitions: { committedOffset: number }[] }[] }>((to) => ({
    type: 'fetchOffsets',
    to,
    groupId,
    memberId: null,
    memberEpoch: -1,
    topics: [{ name, topicId, partitions: [partition] }],
    requireStable: false,
  }));
  return sent.response === undefined ? 'pending' : (sent.response.topics[0]?.partitions[0]?.committedOffset ?? -1);
}
