/**
 * Handles OffsetFetch v1-10. A null topic list selects all topics (from v2), a request can contain several groups (from
 * v8), and topics are identified by ID (from v10). v1 has no group-level error field, so each partition carries the
 * error.
 */
import type { FetchGroup, FetchInput, FetchResponseGroup } from '@tidelog/coordinator';
import { zeroUuid } from '@tidelog/base';
import { handler, type RequestContext } from '@tidelog/net';
import { ErrorCode, OffsetFetch, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { distinctItems, distinctPartitions } from '../../requests/duplicate-items.ts';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import { authorizeGroup, authorizeTopic } from '../../groups/group-authorization.ts';
import type { GroupDeps } from '../../groups/group-deps.ts';

type OffsetFetchRequest = RequestOf<typeof OffsetFetch>;
type OffsetFetchResponse = ResponseInputOf<typeof OffsetFetch>;

const manyGroupsSince = 8;
const groupErrorSince = 2;
const topicIdsSince = 10;

export const offsetFetch = handler(
  OffsetFetch,
  [1, 10],
  async (deps: GroupDeps, request: OffsetFetchRequest, context): Promise<OffsetFetchResponse> => {
    const { apiVersion } = context;
    if (apiVersion >= manyGroupsSince) {
      const { requireStable } = request;
      const distinct = distinctItems(request.groups, ({ groupId }) => groupId);
      const groups = await mapInSteps(context, distinct, (group) =>
        fetchGroup(deps, { group, requireStable, context }),
      );
      return { groups };
    }
    const { groupId, requireStable } = request;
    const topics = request.topics?.map((topic) => ({ ...topic, topicId: zeroUuid })) ?? null;
    const group = { groupId, memberId: null, memberEpoch: -1, topics };
    const { topics: found, errorCode } = await fetchGroup(deps, { group, requireStable, context });
    if (apiVersion >= groupErrorSince || errorCode === ErrorCode.NONE) return { topics: found, errorCode };
    return { topics: failedTopics(group, errorCode) };
  },
  { large: true },
);

interface GroupFetch {
  readonly group: FetchGroup;
  readonly requireStable: boolean;
  readonly context: RequestContext;
}

async function fetchGroup(deps: GroupDeps, { group, requireStable, context }: GroupFetch): Promise<FetchResponseGroup> {
  const { coordinator, authorizer } = deps;
  const { groupId, memberId, memberEpoch } = group;
  const failed = (errorCode: ErrorCode): FetchResponseGroup => ({ groupId, topics: [], errorCode });
  if (!authorizeGroup(authorizer, context, { operation: 'DESCRIBE', groupId })) {
    return failed(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  }
  const requested = group.topics === null ? undefined : resolveTopics(deps, group.topics, context);
  const input = { type: 'fetchOffsets', groupId, memberId, memberEpoch, requireStable } as const;
  const response = await coordinator.call<FetchResponseGroup>(groupId, {
    allowsEmptyId: true,
    input: (to) => ({ ...input, to, topics: requested?.topics ?? null }) satisfies FetchInput,
    failed,
  });
  if (requested === undefined) return withoutHidden(deps, response, context);
  return response.errorCode === ErrorCode.NONE
    ? { ...response, topics: [...response.topics, ...requested.rejected] }
    : response;
}

type RequestedTopics = NonNullable<FetchGroup['topics']>;

function resolveTopics(
  { coordinator, authorizer }: GroupDeps,
  requested: RequestedTopics,
  context: RequestContext,
): { topics: NonNullable<FetchInput['topics']>; rejected: FetchResponseGroup['topics'] } {
  const byId = context.apiVersion >= topicIdsSince;
  const topics: NonNullable<FetchInput['topics']>[number][] = [];
  const rejected: FetchResponseGroup['topics'][number][] = [];
  const named = requested.map(({ name, topicId, partitionIndexes: partitions }) => {
    return { name: byId ? topicId : name, partitions };
  });
  for (const { name: nameOrId, partitions } of distinctPartitions(named, (index) => index)) {
    const { image } = coordinator;
    const topic = byId ? image.topics.getById(nameOrId) : image.topics.get(nameOrId);
    const name = byId ? topic?.name : nameOrId;
    const topicId = byId ? nameOrId : (topic?.id ?? zeroUuid);
    const reject = (error: ErrorCode): void => {
      rejected.push(failedTopic({ name: name ?? '', topicId, partitions }, error));
    };
    if (name === undefined) reject(ErrorCode.UNKNOWN_TOPIC_ID);
    else if (!authorizeTopic(authorizer, context, { operation: 'DESCRIBE', topic: name })) {
      reject(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    } else topics.push({ name, topicId, partitions });
  }
  return { topics, rejected };
}

/** Removes the topics on which the principal lacks DESCRIBE. Used when the request selects all of a group's topics. */
function withoutHidden(
  { authorizer }: GroupDeps,
  response: FetchResponseGroup,
  context: RequestContext,
): FetchResponseGroup {
  if (authorizer.allowsAll) return response;
  const topics = response.topics.filter(({ name }) => {
    return authorizeTopic(authorizer, context, { operation: 'DESCRIBE', topic: name, purpose: 'filter' });
  });
  return { ...response, topics };
}

function failedTopic(
  { name, topicId, partitions }: { name: string; topicId: string; partitions: readonly number[] },
  errorCode: ErrorCode,
): FetchResponseGroup['topics'][number] {
  return {
    name,
    topicId,
    partitions: partitions.map((partitionIndex) => {
      return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode };
    }),
  };
}

function failedTopics({ topics }: FetchGroup, error: ErrorCode): FetchResponseGroup['topics'] {
  return (topics ?? []).map(({ name, topicId, partitionIndexes }) => {
    return failedTopic({ name, topicId, partitions: partitionIndexes }, error);
  });
}
