/** Groups as kafkajs describes them: what members say to each other stays bytes (see AssignerProtocol). */
import { DeleteGroups, DescribeGroups, ListGroups, routeTo, type Kafka } from '@tidelog/client';
import { KafkaJSDeleteGroupsError, KafkaJSNonRetriableError, type KafkaJSProtocolError } from '../errors.ts';
import { explaining, protocolError } from '../explain.ts';

export interface MemberDescription {
  clientHost: string;
  clientId: string;
  memberId: string;
  memberAssignment: Buffer;
  memberMetadata: Buffer;
}

export type ConsumerGroupState = 'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty';

export interface GroupDescription {
  errorCode?: number;
  groupId: string;
  members: MemberDescription[];
  protocol: string;
  protocolType: string;
  state: ConsumerGroupState;
}

export interface GroupDescriptions {
  groups: GroupDescription[];
}

export interface GroupOverview {
  groupId: string;
  protocolType: string;
}

export interface DeleteGroupsResult {
  groupId: string;
  errorCode?: number;
  error?: KafkaJSProtocolError;
}

const notFound = 69;

export async function listGroups({ cluster }: Kafka): Promise<{ groups: GroupOverview[] }> {
  await explaining(() => cluster.connect());
  const answers = Array.from(cluster.metadata.image.brokers.keys(), async (nodeId) => {
    const answer = await explaining(() => cluster.request(routeTo.broker(nodeId), ListGroups, {}));
    if (answer.errorCode !== 0) throw protocolError(answer.errorCode, `Broker ${nodeId} cannot list its groups`);
    return answer.groups.map(({ groupId, protocolType }) => ({ groupId, protocolType }));
  });
  return { groups: (await Promise.all(answers)).flat() };
}

/** One that does not exist is `Dead`. */
export async function describeGroups({ cluster }: Kafka, groupIds: readonly string[]): Promise<GroupDescriptions> {
  const groups = groupIds.map(async (groupId): Promise<GroupDescription> => {
    const request = { groups: [groupId] };
    const answer = await explaining(() => cluster.request(routeTo.groupCoordinator(groupId), DescribeGroups, request));
    const [group] = answer.groups;
    if (group === undefined || (group.errorCode !== 0 && group.errorCode !== notFound)) {
      throw protocolError(group?.errorCode ?? -1, `Cannot describe group ${groupId}`);
    }
    const { protocolData: protocol, protocolType, groupState, members } = group;
    return {
      errorCode: 0,
      groupId,
      protocol,
      protocolType,
      state: groupState as ConsumerGroupState,
      members: members.map(({ memberId, clientId, clientHost, memberMetadata, memberAssignment }) => {
        return { memberId, clientId, clientHost, memberMetadata, memberAssignment };
      }),
    };
  });
  return { groups: await Promise.all(groups) };
}

/** Rejects with KafkaJSDeleteGroupsError when one of them could not be deleted; the others are. */
export async function deleteGroups({ cluster }: Kafka, groupIds: string[]): Promise<DeleteGroupsResult[]> {
  if (!Array.isArray(groupIds) || groupIds.some((one) => typeof one !== 'string')) {
    throw new KafkaJSNonRetriableError(`Invalid groupIds array ${String(groupIds)}`);
  }
  const deleted = groupIds.map(async (groupId) => {
    const answer = await explaining(() => {
      return cluster.request(routeTo.groupCoordinator(groupId), DeleteGroups, { groupsNames: [groupId] });
    });
    return { groupId, errorCode: answer.results[0]?.errorCode ?? -1 };
  });
  const results = await Promise.all(deleted);
  const errors = results.flatMap(({ groupId, errorCode }) => {
    return errorCode === 0 ? [] : [{ groupId, errorCode, error: protocolError(errorCode, `Cannot delete ${groupId}`) }];
  });
  if (errors.length > 0) throw new KafkaJSDeleteGroupsError('Error in DeleteGroups', errors);
  return results;
}
