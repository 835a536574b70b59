/**
 * Handles DeleteTopics v1-6. Each topic requires DELETE on the topic or on the cluster. Only a client that may describe
 * a topic can learn from the response whether the topic exists or which name its ID has.
 */
import { zeroUuid } from '@tidelog/core';
import { handler } from '@tidelog/net';
import { DeleteTopics } from '@tidelog/protocol';
import type { DecisionContext } from '../core/decision.ts';
import {
  decideDeleteTopics,
  failedDeletion,
  wantedTopics,
  type DeletableTopicResult,
  type DeleteTopicsRequest,
} from '../core/decisions/delete-topics.ts';
import { pipelined, writeEach, type ControllerDeps } from './controller-deps.ts';
import { partitionQuotaOf } from './partition-quota.ts';
import { topicAccess, topicForbidden, type TopicAccess } from './topic-access.ts';

/** The first request version whose clients support THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 5;

export const deleteTopics = handler(
  DeleteTopics,
  [1, 6],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, count: request.topics.length + request.topicNames.length },
      (known) => {
        const state = { ...known, partitionQuota: partitionQuotaOf(deps, context, strictSince) };
        const may = topicAccess(deps, context);
        const rejected: DeletableTopicResult[] = [];
        const isAllowed = (topic: WantedTopic): boolean => {
          const denied = reject(state, may, topic);
          if (denied !== undefined) rejected.push(denied);
          return denied === undefined;
        };
        const topics = request.topics.filter(isAllowed);
        const topicNames = request.topicNames.filter((name) => isAllowed({ name, topicId: zeroUuid }));
        const decision = decideDeleteTopics(state, { ...request, topics, topicNames }, context.apiVersion);
        const { response } = decision;
        return { ...decision, response: { ...response, responses: [...response.responses, ...rejected] } };
      },
      (errorCode, errorMessage) => ({
        responses: wantedTopics(request).map((topic) => failedDeletion(topic, { errorCode, errorMessage })),
      }),
    ),
  pipelined,
);

type WantedTopic = DeleteTopicsRequest['topics'][number];

/** Returns the authorization error for a topic, or undefined if the request may proceed for it. */
function reject(
  { image }: DecisionContext,
  may: TopicAccess,
  { name, topicId }: WantedTopic,
): DeletableTopicResult | undefined {
  const byId = topicId !== zeroUuid;
  const topic = byId ? image.topics.getById(topicId) : image.topics.get(name ?? '');
  const topicName = topic?.name ?? name;
  if (topicName === null || may('DELETE', topicName)) return undefined;
  const isKnown = may('DESCRIBE', topicName);
  if (isKnown && topic === undefined) return undefined;
  return failedDeletion({ name: byId && !isKnown ? null : topicName, topicId }, topicForbidden);
}
