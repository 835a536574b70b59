/** Handles ConsumerGroupDescribe v0-1 (KIP-848): a group's epochs, members, and current and target assignments. */
import type { DescribedConsumerGroup } from '@tidelog/coordinator';
import { handler } from '@tidelog/net';
import { ConsumerGroupDescribe, ErrorCode, type RequestOf } from '@tidelog/protocol';
import { authorizedOperations } from '@tidelog/security';
import { mapInSteps } from '../map-in-steps.ts';
import { authorizeGroup, authorizeTopic } from './group-authorization.ts';
import type { GroupDeps } from './group-deps.ts';

export const consumerGroupDescribe = handler(
  ConsumerGroupDescribe,
  [0, 1],
  async ({ coordinator, authorizer }: GroupDeps, request: RequestOf<typeof ConsumerGroupDescribe>, context) => {
    const groups = await mapInSteps(
      context,
      [...new Set(request.groupIds)],
      async (groupId): Promise<DescribedConsumerGroup> => {
        if (!authorizeGroup(authorizer, context, { operation: 'DESCRIBE', groupId })) {
          return failed(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED);
        }
        const described = await coordinator.call<DescribedConsumerGroup>(groupId, {
          input: (to) => ({ type: 'describeConsumer', groupId, to }),
          failed: (error) => failed(groupId, error),
        });
        if (
          !topicsOf(described).every((topic) => authorizeTopic(authorizer, context, { operation: 'DESCRIBE', topic }))
        ) {
          const errorMessage = 'The group uses topics that the principal is not authorized to describe.';
          return { ...failed(groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED), errorMessage };
        }
        const operations = request.includeAuthorizedOperations
          ? authorizedOperations(authorizer, context, { type: 'GROUP', name: groupId })
          : undefined;
        return { ...described, authorizedOperations: operations };
      },
    );
    return { groups };
  },
  { large: true },
);

/** Returns all topics in the members' subscriptions and assignments. */
function topicsOf({ members }: DescribedConsumerGroup): string[] {
  const topics = members.flatMap(({ subscribedTopicNames, assignment, targetAssignment }) => [
    ...subscribedTopicNames,
    ...[...assignment.topicPartitions, ...targetAssignment.topicPartitions].map(({ topicName }) => topicName),
  ]);
  return [...new Set(topics)];
}

function failed(groupId: string, errorCode: ErrorCode): DescribedConsumerGroup {
  const nothing = { groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
  return { errorCode, groupId, ...nothing };
}
