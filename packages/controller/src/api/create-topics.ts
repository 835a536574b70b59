/** Handles CreateTopics v2-7. Each topic requires CREATE on the topic or on the cluster. */
import { handler } from '@tidelog/net';
import { CreateTopics, ErrorCode } from '@tidelog/protocol';
import { decideCreateTopics, rejectedTopic } from '../core/decisions/create-topics.ts';
import { pipelined, writeEach, type ControllerDeps } from './controller-deps.ts';
import { partitionQuotaOf } from './partition-quota.ts';
import { topicAccess, topicForbidden } from './topic-access.ts';

/** The first request version whose clients support THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 6;

export const createTopics = handler(
  CreateTopics,
  [2, 7],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, count: request.topics.length },
      (known) => {
        const partitionQuota = request.validateOnly ? undefined : partitionQuotaOf(deps, context, strictSince);
        const state = { ...known, partitionQuota };
        const may = topicAccess(deps, context);
        const names = new Set(request.topics.map(({ name }) => name));
        const forbidden = new Set([...names].filter((name) => !may('CREATE', name)));
        const topics = request.topics.filter(({ name }) => !forbidden.has(name));
        const { response, ...decision } = decideCreateTopics(state, { ...request, topics });
        const decided = response.topics.map((topic) => {
          const isHidden = topic.errorCode === ErrorCode.NONE && !may('DESCRIBE_CONFIGS', topic.name);
          return isHidden ? { ...topic, ...hiddenConfigs } : topic;
        });
        const rejected = Array.from(forbidden, (name) => rejectedTopic(name, topicForbidden));
        return { ...decision, response: { ...response, topics: [...decided, ...rejected] } };
      },
      (errorCode, errorMessage) => ({
        topics: request.topics.map(({ name }) => rejectedTopic(name, { errorCode, errorMessage })),
      }),
    ),
  { ...pipelined, large: true },
);

const hiddenConfigs = {
  numPartitions: -1,
  replicationFactor: -1,
  configs: null,
  topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
};
