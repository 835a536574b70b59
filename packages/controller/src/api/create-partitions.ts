/** Handles CreatePartitions v0-3. Each topic requires the ALTER permission. */
import { handler } from '@tidelog/net';
import { CreatePartitions } from '@tidelog/protocol';
import { decideCreatePartitions } from '../core/decisions/create-partitions.ts';
import { pipelined, writeEach, type ControllerDeps } from './controller-deps.ts';
import { partitionQuotaOf } from './partition-quota.ts';
import { topicAccess, topicForbidden } from './topic-access.ts';

/** The first request version whose clients support THROTTLING_QUOTA_EXCEEDED. */
const strictSince = 3;

export const createPartitions = handler(
  CreatePartitions,
  [0, 3],
  (deps: ControllerDeps, request, context) =>
    writeEach(
      { deps, count: request.topics.length },
      (known) => {
        const partitionQuota = request.validateOnly ? undefined : partitionQuotaOf(deps, context, strictSince);
        const state = { ...known, partitionQuota };
        const may = topicAccess(deps, context);
        const names = new Set(request.topics.map(({ name }) => name));
        const forbidden = new Set([...names].filter((name) => !may('ALTER', name)));
        const topics = request.topics.filter(({ name }) => !forbidden.has(name));
        const { response, ...decision } = decideCreatePartitions(state, { ...request, topics });
        const rejected = Array.from(forbidden, (name) => ({ name, ...topicForbidden }));
        return { ...decision, response: { ...response, results: [...response.results, ...rejected] } };
      },
      (errorCode, errorMessage) => ({
        results: request.topics.map(({ name }) => ({ name, errorCode, errorMessage })),
      }),
    ),
  pipelined,
);
