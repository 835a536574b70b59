/** Groups of either protocol, each asked for at its coordinator. */
import { Chunks } from '@tidelog/core';
import {
  ConsumerGroupDescribe,
  ConsumerProtocolAssignment,
  DeleteGroups,
  DescribeGroups,
  ErrorCode,
  LeaveGroup,
  ListGroups,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, KafkaError } from '../kafka-error.ts';
import { forEachItem, oneByOne, resultsOf, type AdminOptions } from './items.ts';

export interface ListedGroup {
  readonly groupId: string;
  /** `consumer` is the protocol of KIP-848, `classic` the one before; empty where the brokers are too old to say. */
  readonly type: string;
  /** Empty, Stable and so on. */
  readonly state: string;
}

export interface ListGroupsOptions extends AdminOptions {
  readonly states?: readonly string[] | undefined;
  readonly types?: readonly string[] | undefined;
}

export interface GroupMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** Which assignment it has taken over; of the `consumer` protocol only. */
  readonly epoch: number | undefined;
  /** Partitions by topic. */
  readonly assignment: Readonly<Record<string, readonly number[]>>;
}

export interface Group {
  readonly groupId: string;
  readonly type: 'classic' | 'consumer';
  readonly state: string;
  readonly assignor: string;
  /** Goes up with each change of members or topics; of the `consumer` protocol only. */
  readonly epoch: number | undefined;
  readonly members: readonly GroupMember[];
}

/** Every broker knows the groups that it coordinates. */
export async function listGroups(cluster: Cluster, options: ListGroupsOptions): Promise<ListedGroup[]> {
  const { states = [], types = [] } = options;
  await cluster.metadata.refresh([]);
  const answers = Array.from(cluster.metadata.image.brokers.keys(), async (nodeId) => {
    const request = { statesFilter: [...states], typesFilter: [...types] };
    const answer = await cluster.request(routeTo.broker(nodeId), ListGroups, request, options);
    throwIfError(`Broker ${nodeId} cannot list its groups`, answer.errorCode);
    return answer.groups.map(({ groupId, groupType: type, groupState: state }) => ({ groupId, type, state }));
  });
  return (await Promise.all(answers)).flat().toSorted((one, other) => (one.groupId < other.groupId ? -1 : 1));
}

export async function describeGroup(cluster: Cluster, groupId: string, options: AdminOptions): Promise<Group> {
  const newer = await describeNewer(cluster, groupId, options);
  if (newer?.errorCode === ErrorCode.NONE) return consumerGroup(newer);
  const what = `Cannot describe group ${groupId}`;
  if (newer !== undefined && newer.errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) {
    throwIfError(what, newer.errorCode, newer.errorMessage);
  }
  const { groups } = await cluster.request(
    routeTo.groupCoordinator(groupId),
    DescribeGroups,
    { groups: [groupId] },
    options,
  );
  const [classic] = groups;
  if (classic === undefined) throw new KafkaError('PROTOCOL_ERROR', `${what}: the answer lacks it`);
  throwIfError(what, classic.errorCode, classic.errorMessage);
  // Until version 6 a group that is not there was called dead.
  if (classic.groupState === 'Dead') throwIfError(what, ErrorCode.GROUP_ID_NOT_FOUND);
  return classicGroup(classic);
}

export async function deleteGroups(cluster: Cluster, ids: readonly string[], options: AdminOptions): Promise<void> {
  const ask = oneByOne(async (groupId, left) => {
    const { results } = await cluster.request(
      routeTo.groupCoordinator(groupId),
      DeleteGroups,
      { groupsNames: [groupId] },
      left,
    );
    return results.map(({ errorCode }) => ({ name: groupId, errorCode, result: undefined }));
  });
  await forEachItem(cluster, { what: 'Cannot delete group', names: ids, ask }, options);
}

export interface RemoveMembersOptions extends AdminOptions {
  /** Static members (group.instance.id); default is all members. */
  readonly instanceIds?: readonly string[] | undefined;
}

/** One that still runs joins again, and gets partitions as a new member does. */
export async function removeGroupMembers(
  cluster: Cluster,
  groupId: string,
  { instanceIds, ...options }: RemoveMembersOptions,
): Promise<void> {
  const leaving =
    instanceIds?.map((instanceId) => ({ memberId: '', instanceId })) ??
    (await describeGroup(cluster, groupId, options)).members;
  if (leaving.length === 0) return;
  const members = leaving.map(({ memberId, instanceId: groupInstanceId }) => {
    // A static member is named by its instance alone: a restart has given it another member id by then.
    return { memberId: groupInstanceId === null ? memberId : '', groupInstanceId, reason: 'removed by an operator' };
  });
  const answer = await cluster.request(routeTo.groupCoordinator(groupId), LeaveGroup, { groupId, members }, options);
  throwIfError(`Cannot remove members of group ${groupId}`, answer.errorCode);
  const answers = answer.members.map(({ memberId, groupInstanceId, errorCode }) => {
    return { name: groupInstanceId ?? memberId, errorCode, result: undefined };
  });
  resultsOf(`Cannot remove from group ${groupId} member`, answers);
}

type ConsumerAnswer = ResponseOf<typeof ConsumerGroupDescribe>['groups'][number];
type ClassicAnswer = ResponseOf<typeof DescribeGroups>['groups'][number];

/** Undefined where the brokers do not know the newer protocol. */
async function describeNewer(
  cluster: Cluster,
  groupId: string,
  options: AdminOptions,
): Promise<ConsumerAnswer | undefined> {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  try {
    return (await cluster.request(routeTo.groupCoordinator(groupId), ConsumerGroupDescribe, request, options))
      .groups[0];
  } catch (error) {
    if (error instanceof KafkaError && error.code === 'UNSUPPORTED_VERSION') return undefined;
    throw error;
  }
}

function consumerGroup(answer: ConsumerAnswer): Group {
  const { groupId, groupState: state, assignorName: assignor, groupEpoch: epoch } = answer;
  const members = answer.members.map(({ memberId, instanceId, clientId, clientHost: host, ...member }) => {
    const { topicPartitions } = member.assignment;
    const topics = topicPartitions.map(({ topicName, partitions }) => [topicName, partitions] as const);
    return { memberId, instanceId, clientId, host, epoch: member.memberEpoch, assignment: Object.fromEntries(topics) };
  });
  return { groupId, type: 'consumer', state, assignor, epoch, members };
}

function classicGroup(answer: ClassicAnswer): Group {
  const { groupId, groupState: state, protocolData: assignor, protocolType } = answer;
  const members = answer.members.map(
    ({ memberId, groupInstanceId: instanceId, clientId, clientHost: host, ...member }) => {
      // Connectors and others write something else there.
      const assignment = protocolType === 'consumer' ? assignmentOf(member.memberAssignment) : {};
      return { memberId, instanceId, clientId, host, epoch: undefined, assignment };
    },
  );
  return { groupId, type: 'classic', state, assignor, epoch: undefined, members };
}

/** Members wrote these bytes for each other; empty ones are of a member that got nothing yet. */
function assignmentOf(bytes: Buffer): Record<string, readonly number[]> {
  if (bytes.length < 2) return {};
  const version = Math.min(bytes.readInt16BE(0), ConsumerProtocolAssignment.versions.max);
  const { assignedPartitions } = ConsumerProtocolAssignment.decode(Chunks.of(bytes), version, 2);
  return Object.fromEntries(assignedPartitions.map(({ topic, partitions }) => [topic, partitions]));
}
