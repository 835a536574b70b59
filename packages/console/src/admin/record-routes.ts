/** Admin API routes that read, stream and produce records. */
import { fetchTopic } from '@tidelog/operations';
import type { FastifyInstance } from 'fastify';
import { LiveQuery, NewRecord, RecordQuery, RecordPage, RecordView, WrittenRecord } from '../api/records.ts';
import { LiveRecords } from './live-records.ts';
import { readRecords } from './records.ts';
import { describe, type AdminContext } from './route.ts';

interface OfTopic {
  Params: { topic: string };
}

const expired = { title: 'AUTHENTICATION_FAILED', status: 401, detail: 'The credentials are no longer valid' };

export function addRecordRoutes(app: FastifyInstance, { kafka, callerOf, viewerOf }: AdminContext): void {
  app.get<OfTopic & { Querystring: RecordQuery }>(
    '/topics/:topic/records',
    describe({
      summary: 'Read or search the records of a topic',
      needs: 'READ TOPIC',
      query: RecordQuery,
      response: RecordPage,
    }),
    ({ params, query }) => readRecords(kafka, { ...query, ...params }),
  );
  const live = new LiveRecords(kafka);
  app.get<OfTopic & { Querystring: LiveQuery }>(
    '/topics/:topic/live',
    describe({
      summary: 'Stream the new records of a topic as server-sent events',
      needs: 'READ TOPIC',
      query: LiveQuery,
      response: RecordView,
      contentType: 'text/event-stream',
    }),
    (request, reply) => {
      const { params, query, headers } = request;
      const caller = callerOf(request);
      const viewer = viewerOf(request);
      const rejection = () =>
        caller.isValid() ? viewer.reject({ operation: 'READ', on: 'TOPIC' }, params.topic) : expired;
      return live.send({ ...query, ...params, rejection, lastId: String(headers['last-event-id'] ?? '') }, reply);
    },
  );
  const producer = kafka.producer({ deliveryTimeoutMs: 10_000 });
  app.post<OfTopic & { Body: NewRecord }>(
    '/topics/:topic/records',
    describe({
      summary: 'Produce a record',
      needs: 'WRITE TOPIC',
      body: NewRecord,
      response: WrittenRecord,
      status: 201,
    }),
    async ({ params, body }, reply) => {
      await fetchTopic(kafka.cluster, params.topic);
      const { partition, offset } = await producer.send(params.topic, body);
      return reply.code(201).send({ partition, offset } satisfies WrittenRecord);
    },
  );
}
