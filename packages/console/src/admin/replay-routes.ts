/** Admin API routes that replay records to the topic in the URL. The caller sends their positions in batches. */
import type { Kafka } from '@tidelog/client';
import { endReplay, fetchTopic, readReplay, Replay as Copier, replayIdOf, type RecordCopy } from '@tidelog/operations';
import { isDeadLetterHeader } from '@tidelog/operations/dead-letters';
import type { RejectedRecord } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Replay, Replayed, ReplayQuery, ReplayStatus } from '../api/records.ts';
import { RequestError } from '../api/request-error.ts';
import { readRecordsAt } from '../records/record-search.ts';
import { copyOf } from './record-copy.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';
import type { Permission } from './viewer.ts';

interface OfTarget<Body> {
  Params: { topic: string };
  Body: Body;
}

/** What a Kafka client needs for a transactional replay, on the replay's ID. */
const positionPermissions: readonly Permission[] = [
  { operation: 'WRITE', on: 'TRANSACTIONAL_ID' },
  { operation: 'READ', on: 'GROUP' },
  { operation: 'DELETE', on: 'GROUP' },
];

export function addReplayRoutes(app: FastifyInstance, { kafka, viewerOf, limited }: AdminContext): void {
  const authorize = (request: FastifyRequest, permissions: readonly Permission[], name: string): void => {
    for (const permission of permissions) {
      const problem = viewerOf(request).reject(permission, name);
      if (problem !== undefined) throw new RequestError(problem.status, problem.title, problem.detail);
    }
  };
  const readTopicIds = async (request: FastifyRequest<OfTarget<{ readonly source: string }>>) => {
    const { params, body } = request;
    authorize(request, [{ operation: 'READ', on: 'TOPIC' }], body.source);
    if (params.topic === body.source) {
      throw new RequestError(400, 'INVALID_REQUEST', `Cannot replay the records of ${body.source} into the same topic`);
    }
    const targetId = (await fetchTopic(kafka.cluster, params.topic)).topicId;
    return { targetId, sourceId: (await fetchTopic(kafka.cluster, body.source)).topicId };
  };
  const query = { needs: 'WRITE TOPIC', body: ReplayQuery } as const;
  app.post<OfTarget<ReplayQuery>>(
    '/topics/:topic/replay/status',
    describe({ ...query, summary: 'Get the position of an unfinished replay', audit: 'never', response: ReplayStatus }),
    async (request): Promise<ReplayStatus> => {
      const { sourceId, targetId } = await readTopicIds(request);
      const name = replayIdOf(sourceId, targetId, request.body.selection);
      const isAllowed = positionPermissions.every(({ operation, on }) =>
        viewerOf(request).may(operation, { type: on, name }),
      );
      return { targetId, state: isAllowed ? await readReplay(kafka, name, request.body.source) : undefined };
    },
  );
  app.post<OfTarget<ReplayQuery>>(
    '/topics/:topic/replay/end',
    describe({
      ...query,
      summary: "Delete a replay's position, after its end or to start again",
      response: emptyResponse,
    }),
    async (request) => {
      const { sourceId, targetId } = await readTopicIds(request);
      const id = replayIdOf(sourceId, targetId, request.body.selection);
      authorize(request, positionPermissions, id);
      await endReplay(kafka, id);
      return {};
    },
  );
  const summary = 'Copy records to this topic without their dead-letter headers. The originals remain';
  app.post<OfTarget<Replay>>(
    '/topics/:topic/replay',
    describe({ summary, needs: 'WRITE TOPIC', audit: 'body', body: Replay, response: Replayed }),
    async (request, reply) => {
      const { sourceId, targetId } = await readTopicIds(request);
      const { source, once, sourceId: previewedId = sourceId } = request.body;
      if (previewedId !== sourceId) {
        throw new RequestError(
          409,
          'INCONSISTENT_TOPIC_ID',
          `Topic ${source} was recreated after the preview. Reload the page`,
        );
      }
      const confirmed = once && { id: replayIdOf(sourceId, targetId, once.selection), lastCommit: once.lastCommit };
      if (confirmed !== undefined) authorize(request, positionPermissions, confirmed.id);
      return await limited(reply, () => copyBatch(kafka, request, confirmed));
    },
  );
}

async function copyBatch(
  kafka: Kafka,
  request: FastifyRequest<OfTarget<Replay>>,
  confirmed: { readonly id: string; readonly lastCommit: string } | undefined,
): Promise<Replayed> {
  const { topic: target } = request.params;
  const { source, onRejected: action = 'fail' } = request.body;
  const rejected: RejectedRecord[] = [];
  const onRejected = (record: RejectedRecord): boolean => {
    const { partition, offset, reason } = record;
    if (action === 'fail')
      throw new RequestError(400, 'INVALID_RECORD', `Topic ${target} rejects record ${partition}@${offset}: ${reason}`);
    rejected.push(record);
    return action === 'skip';
  };
  const targetConfig = await kafka.admin.describeConfig({ topic: target });
  await using copier = new Copier(kafka, {
    source,
    target,
    confirmed,
    targetConfig,
    onRejected,
    deliveryTimeoutMs: 10_000,
  });
  await copier.copy(readCopies(kafka, request));
  const { copied: count, copiedBefore, unconfirmed } = copier.counts;
  return {
    count,
    ...(copiedBefore > 0 && { copiedBefore }),
    ...(unconfirmed > 0 && { unconfirmed }),
    ...(rejected.length > 0 && { rejected }),
  };
}

async function* readCopies(kafka: Kafka, request: FastifyRequest<OfTarget<Replay>>): AsyncGenerator<RecordCopy> {
  const { source: topic, records } = request.body;
  const sorted = records.toSorted((a, b) => a.partition - b.partition);
  for (const [partition, positions] of Map.groupBy(sorted, (record) => record.partition)) {
    const offsets = positions.map(({ offset }) => offset);
    for await (const originals of readRecordsAt(kafka, { topic, partition }, offsets)) {
      for (const one of originals)
        yield { partition, offset: one.offset, ...copyOf(request, one, (name) => !isDeadLetterHeader(name)) };
    }
  }
}
