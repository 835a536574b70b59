/** Lists, describes and deletes groups of the classic and the consumer (KIP-848) protocol. */
import {
  ConsumerGroupDescribe,
  embeddedAssignment,
  DeleteGroups,
  DescribeGroups,
  ErrorCode,
  LeaveGroup,
  ListGroups,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { KafkaError, throwIfError } from '../kafka-error.ts';
import {
  asList,
  asRecord,
  asVoid,
  outcomeOf,
  runBatch,
  throwFirstFailure,
  unwrap,
  type AdminOptions,
  type Batch,
} from './items.ts';
import type { PartitionsByTopic } from './partitions.ts';
import { liveBrokerIds } from './routing.ts';

/** A group as returned by `Admin.listGroups`. */
export interface GroupListing {
  /** The group ID. */
  readonly groupId: string;
  /** The group type: `classic`, `consumer` (KIP-848) or `share`. Empty if the broker is too old to report it. */
  readonly type: string;
  /** The kind of client that uses the group, such as `consumer` or `connect`. Empty if it only stores offsets. */
  readonly protocolType: string;
  /** The group state, such as `Empty` or `Stable`. */
  readonly state: string;
}

/** Options for `Admin.listGroups`. */
export interface ListGroupsOptions extends AdminOptions {
  /** Lists only groups in these states, for example `['Empty']`. */
  readonly states?: readonly string[] | undefined;
  /** Lists only groups of these types, for example `['consumer']` or `['share']`. */
  readonly types?: readonly string[] | undefined;
}

/** A member of a consumer group. */
export interface MemberDescription {
  /** The member ID. */
  readonly memberId: string;
  /** The `group.instance.id` of a static member, or `null` for a dynamic member. */
  readonly instanceId: string | null;
  /** The member's `client.id`. */
  readonly clientId: string;
  /** The address that the member connected from. */
  readonly host: string;
  /** The member epoch, or `undefined` in a classic group. */
  readonly epoch: number | undefined;
  /** The partitions currently assigned to the member. */
  readonly assignment: PartitionsByTopic;
}

/** The state and members of a consumer group of either protocol. */
export interface ConsumerGroupDescription {
  /** The group ID. */
  readonly groupId: string;
  /** The group protocol. `consumer` is the protocol of KIP-848. */
  readonly type: 'classic' | 'consumer';
  /** The group state, such as `Empty` or `Stable`. */
  readonly state: string;
  /** The name of the partition assignor. Empty if none has been chosen. */
  readonly assignor: string;
  /** The group epoch, which increases when members or subscriptions change, or `undefined` in a classic group. */
  readonly epoch: number | undefined;
  /** The current members of the group. */
  readonly members: readonly MemberDescription[];
}

/** A classic group of any protocol type, with the members' metadata and assignments left undecoded. */
export interface ClassicGroupDescription {
  /** The group ID. */
  readonly groupId: string;
  /** The group state, such as `Empty` or `Stable`. */
  readonly state: string;
  /** The kind of client that uses the group, such as `consumer` or `connect`. */
  readonly protocolType: string;
  /** The selected protocol. For consumers, this is the name of the partition assignor. */
  readonly protocol: string;
  /** The members, each with its encoded metadata and assignment. */
  readonly members: readonly (Pick<MemberDescription, 'memberId' | 'instanceId' | 'clientId' | 'host'> & {
    readonly metadata: Buffer;
    readonly assignment: Buffer;
  })[];
}

/** Options for `Admin.removeMembersFromConsumerGroup`. */
export interface RemoveMembersOptions extends AdminOptions {
  /**
   * The `group.instance.id` of each static member to remove.
   * @defaultValue all members, static and dynamic
   */
  readonly instanceIds?: readonly string[] | undefined;
  /** @internal The dynamic members to remove, if `instanceIds` is not set. */
  readonly memberIds?: readonly string[] | undefined;
}

export async function listGroups(cluster: Cluster, options: ListGroupsOptions): Promise<GroupListing[]> {
  const { states = [], types = [] } = options;
  const request = { statesFilter: [...states], typesFilter: [...types] };
  const send = async (broker: RequestTarget, [nodeId]: number[], attempt: AdminOptions) => {
    const { errorCode, groups } = await cluster.request(broker, ListGroups, request, attempt);
    const result = groups.map(({ groupId, groupType: type, protocolType, groupState: state }): GroupListing => {
      return { groupId, type, protocolType, state };
    });
    return [{ name: String(nodeId), errorCode, result }];
  };
  const items = await liveBrokerIds(cluster, options);
  const batch = { action: 'Cannot list the groups of broker', items, nameOf: String, targetOf: routeTo.broker, send };
  return unwrap(await runBatch(cluster, batch, options), (lists) => {
    return asList(lists)
      .flat()
      .toSorted((one, other) => (one.groupId < other.groupId ? -1 : 1));
  });
}

/** Returns a batch that routes each group ID to its coordinator. */
export function groupBatch<T>(
  action: string,
  items: readonly string[],
  send: Batch<string, T>['send'],
): Batch<string, T> {
  return { action, items, nameOf: String, targetOf: routeTo.groupCoordinator, send };
}

export async function describeConsumerGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  options: AdminOptions,
): Promise<Record<string, ConsumerGroupDescription>> {
  const batch = groupBatch('Cannot describe group', groupIds, async (coordinator, ids, attempt) => {
    const request = { groupIds: ids, includeAuthorizedOperations: false };
    const { groups } = await cluster.request(coordinator, ConsumerGroupDescribe, request, attempt).catch((error) => {
      if (error instanceof KafkaError && error.code === 'UNSUPPORTED_VERSION') return { groups: [] };
      throw error;
    });
    // ConsumerGroupDescribe reports a classic group as not found. Kafka 3.9 advertises the API even if KIP-848 is
    // disabled, and then reports every group as unsupported.
    const classicCodes: readonly number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION];
    const found = groups.filter(({ errorCode }) => !classicCodes.includes(errorCode));
    const foundIds = new Set(found.map(({ groupId }) => groupId));
    const others = ids.filter((id) => !foundIds.has(id));
    const classic = others.length === 0 ? [] : await requestClassicGroups(cluster, coordinator, others, attempt);
    return [
      ...found.map((group) => ({ ...group, name: group.groupId, result: fromConsumerGroup(group) })),
      ...classic.map((response) => ({ ...response, result: fromClassicGroup(response.result) })),
    ];
  });
  return unwrap(await runBatch(cluster, batch, options), asRecord);
}

export async function describeClassicGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  options: AdminOptions,
): Promise<Record<string, ClassicGroupDescription>> {
  const batch = groupBatch('Cannot describe group', groupIds, (...args) => requestClassicGroups(cluster, ...args));
  return unwrap(await runBatch(cluster, batch, options), asRecord);
}

async function requestClassicGroups(
  cluster: Cluster,
  coordinator: RequestTarget,
  ids: string[],
  attempt: AdminOptions,
) {
  const { groups } = await cluster.request(coordinator, DescribeGroups, { groups: ids }, attempt);
  return groups.map(({ groupId, groupState: state, protocolType, protocolData: protocol, ...group }) => {
    const members = group.members.map(({ memberId, groupInstanceId: instanceId, clientId, clientHost, ...member }) => {
      const { memberMetadata: metadata, memberAssignment: assignment } = member;
      return { memberId, instanceId, clientId, host: clientHost, metadata, assignment };
    });
    // Before version 6, the broker reports a group that does not exist as Dead, without an error.
    const errorCode = group.errorCode || (state === 'Dead' ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE);
    const result: ClassicGroupDescription = { groupId, state, protocolType, protocol, members };
    return { name: groupId, errorCode, errorMessage: group.errorMessage, result };
  });
}

/** Deletes groups of any type. */
export async function deleteGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  options: AdminOptions,
): Promise<void> {
  const batch = groupBatch('Cannot delete group', groupIds, async (coordinator, groupsNames, attempt) => {
    const { results } = await cluster.request(coordinator, DeleteGroups, { groupsNames }, attempt);
    return results.map(({ groupId, errorCode }) => ({ name: groupId, errorCode, result: undefined }));
  });
  unwrap(await runBatch(cluster, batch, options), asVoid);
}

export async function removeMembersFromConsumerGroup(
  cluster: Cluster,
  groupId: string,
  removal: RemoveMembersOptions,
): Promise<void> {
  const { instanceIds, memberIds, ...options } = removal;
  const leaving =
    instanceIds?.map((instanceId) => ({ memberId: '', instanceId })) ??
    memberIds?.map((memberId) => ({ memberId, instanceId: null })) ??
    (await describeConsumerGroups(cluster, [groupId], options).catch(throwFirstFailure))[groupId]?.members ??
    [];
  if (leaving.length === 0) return;
  const members = leaving.map(({ memberId, instanceId: groupInstanceId }) => {
    // Identify a static member only by its instance ID, because a restart changes its member ID.
    return { memberId: groupInstanceId === null ? memberId : '', groupInstanceId, reason: 'removed by an operator' };
  });
  const response = await cluster.request(routeTo.groupCoordinator(groupId), LeaveGroup, { groupId, members }, options);
  throwIfError(`Cannot remove members from group ${groupId}`, response.errorCode);
  const responses = response.members.map(({ memberId, groupInstanceId, errorCode }) => {
    return { name: groupInstanceId ?? memberId, errorCode, result: undefined };
  });
  unwrap(outcomeOf(`Group ${groupId}: cannot remove member`, responses), asVoid);
}

function fromConsumerGroup(
  group: ResponseOf<typeof ConsumerGroupDescribe>['groups'][number],
): ConsumerGroupDescription {
  const { groupId, groupState: state, assignorName: assignor, groupEpoch: epoch } = group;
  const members = group.members.map(({ memberId, instanceId, clientId, clientHost: host, ...member }) => {
    const assignment = namedAssignment(member.assignment);
    return { memberId, instanceId, clientId, host, epoch: member.memberEpoch, assignment };
  });
  return { groupId, type: 'consumer', state, assignor, epoch, members };
}

/** Converts a member's assignment in a ConsumerGroupDescribe or ShareGroupDescribe response. */
export function namedAssignment(assignment: {
  readonly topicPartitions: readonly { readonly topicName: string; readonly partitions: readonly number[] }[];
}): PartitionsByTopic {
  return Object.fromEntries(assignment.topicPartitions.map(({ topicName, partitions }) => [topicName, partitions]));
}

function fromClassicGroup(group: ClassicGroupDescription): ConsumerGroupDescription {
  const { groupId, state, protocol: assignor, protocolType } = group;
  const members = group.members.map(({ memberId, instanceId, clientId, host, assignment: bytes }) => {
    // Other protocol types, such as Kafka Connect, have their own assignment format.
    const assignment = protocolType === 'consumer' ? decodeAssignment(bytes) : {};
    return { memberId, instanceId, clientId, host, epoch: undefined, assignment };
  });
  return { groupId, type: 'classic', state, assignor, epoch: undefined, members };
}

/**
 * Decodes a classic member's assignment, which is empty until the member's first SyncGroup. A malformed assignment is
 * treated as empty, so that one faulty client cannot make the whole describe operation fail.
 */
function decodeAssignment(bytes: Buffer): PartitionsByTopic {
  const assigned = embeddedAssignment.decode(bytes)?.assignedPartitions ?? [];
  return Object.fromEntries(assigned.map(({ topic, partitions }) => [topic, partitions]));
}
