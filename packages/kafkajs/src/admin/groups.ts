/** kafkajs's group methods. Member metadata and assignments are returned as bytes, which `AssignerProtocol` decodes. */
import { settle, type Kafka } from '@tidelog/client';
import { KafkaJSDeleteGroupsError, KafkaJSNonRetriableError, KafkaJSProtocolError } from '../errors.ts';
import { toKafkaJSError, failureOf } from '../translate-error.ts';
import { withProtocolErrors } from './open-client.ts';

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

export async function listGroups({ admin }: Kafka): Promise<{ groups: GroupOverview[] }> {
  const groups = await withProtocolErrors(admin.listGroups());
  return { groups: groups.map(({ groupId, protocolType }) => ({ groupId, protocolType })) };
}

/** Reports a group that does not exist as `Dead`, as kafkajs does. */
export async function describeGroups({ admin }: Kafka, groupIds: readonly string[]): Promise<GroupDescriptions> {
  const { results, failures } = await withProtocolErrors(settle(admin.describeClassicGroups(groupIds)));
  const failure = Object.values(failures).find(({ code }) => code !== 'GROUP_ID_NOT_FOUND');
  if (failure !== undefined) await withProtocolErrors(Promise.reject(failure));
  const found = new Map(Object.entries(results));
  const groups = groupIds.map((groupId): GroupDescription => {
    const { state = 'Dead', protocol = '', protocolType = '', members = [] } = found.get(groupId) ?? {};
    return {
      errorCode: 0,
      groupId,
      protocol,
      protocolType,
      state: state as ConsumerGroupState,
      members: members.map(({ memberId, clientId, host, metadata, assignment }) => {
        return { memberId, clientId, clientHost: host, memberMetadata: metadata, memberAssignment: assignment };
      }),
    };
  });
  return { groups };
}

/** @throws {KafkaJSDeleteGroupsError} if a group cannot be deleted. The other groups are still deleted. */
export async function deleteGroups({ admin }: Kafka, groupIds: string[]): Promise<DeleteGroupsResult[]> {
  if (!Array.isArray(groupIds) || groupIds.some((one) => typeof one !== 'string')) {
    throw new KafkaJSNonRetriableError(`Invalid groupIds array ${String(groupIds)}`);
  }
  const { failures } = await withProtocolErrors(settle(admin.deleteConsumerGroups(groupIds)));
  const errors = Object.entries(failures).map(([groupId, failure]) => {
    const error = failureOf(failure);
    if (!(error instanceof KafkaJSProtocolError)) throw toKafkaJSError(failure);
    return { groupId, errorCode: error.code, error };
  });
  if (errors.length > 0) throw new KafkaJSDeleteGroupsError('Error in DeleteGroups', errors);
  return groupIds.map((groupId) => ({ groupId, errorCode: 0 }));
}
