/** Builds the group entries of ListGroups and DescribeGroups responses. */
import { ErrorCode, type DescribeGroups, type ListGroups, type ResponseInputOf } from '@tidelog/protocol';
import { emptyBytes, metadataOf, type ClassicGroup } from './classic/classic-group.ts';
import type { Group } from './group-host.ts';
import type { GroupSummary } from './group-type.ts';

export type ListedGroup = ResponseInputOf<typeof ListGroups>['groups'][number];
export type DescribedGroup = ResponseInputOf<typeof DescribeGroups>['groups'][number];

export function listedGroup({ groupId, state, kind }: Group, { protocolType }: GroupSummary): ListedGroup {
  return { groupId, protocolType, groupState: state, groupType: kind };
}

export function describedClassic(groupId: string, group: Group | undefined): DescribedGroup {
  if (group === undefined || group.kind !== 'classic' || group.state === 'Dead') {
    const what = group === undefined || group.state === 'Dead' ? 'not found' : 'is not a classic group';
    return {
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: `Group ${groupId} ${what}.`,
      groupId,
      groupState: 'Dead',
      protocolType: '',
      protocolData: '',
      members: [],
    };
  }
  const isStable = group.state === 'Stable';
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: isStable ? (group.protocolName ?? '') : '',
    members: membersOf(group, isStable),
  };
}

function membersOf(group: ClassicGroup, isStable: boolean): DescribedGroup['members'] {
  return Array.from(group.members.values(), (member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    memberMetadata: isStable ? metadataOf(member, group.protocolName) : emptyBytes,
    memberAssignment: isStable ? member.assignment : emptyBytes,
  }));
}

/** Returns the entry of a ConsumerGroupDescribe or ShareGroupDescribe response for a group that cannot be described. */
export function undescribedGroup(groupId: string, errorCode: ErrorCode) {
  return { errorCode, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
}
