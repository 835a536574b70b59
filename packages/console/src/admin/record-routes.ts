/** Admin API routes that read, stream, export, produce and resend records. */
import { anyRecordSize, codecForCopies, type Producer } from '@tidelog/client';
import { Scheduler } from '@tidelog/base';
import { fetchTopic } from '@tidelog/operations';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import {
  ExportPage,
  ExportQuery,
  LiveQuery,
  NewRecord,
  RecordPage,
  RecordPart,
  RecordQuery,
  RecordView,
  Resend,
  WrittenRecord,
} from '../api/records.ts';
import { RequestError } from '../api/request-error.ts';
import { RecordDecoder } from '../decoders/record-decoder.ts';
import { exportRecords } from '../records/record-export.ts';
import { readRecord, readRecords } from '../records/record-search.ts';
import { checkExpected } from './conditions.ts';
import { LiveRecords } from './live-records.ts';
import { copyOf } from './record-copy.ts';
import { sendProblem } from './replies.ts';
import { describe, type AdminContext } from './route.ts';

interface OfTopic {
  Params: { topic: string };
}

interface RecordContext extends AdminContext {
  readonly decoderOf: (request: FastifyRequest) => RecordDecoder;
}

const expired = { title: 'AUTHENTICATION_FAILED', status: 401, detail: 'The credentials are no longer valid' };

export function addRecordRoutes(app: FastifyInstance, context: AdminContext): void {
  const decoderOf: RecordContext['decoderOf'] = (request) =>
    new RecordDecoder(Scheduler.of(context.kafka.cluster.world), context.decoderThread, context.registryOf(request));
  addReadRoutes(app, { ...context, decoderOf });
  addLiveRoute(app, { ...context, decoderOf });
  // The producer has the broker's credentials, so it must not recreate a topic that is deleted during a request.
  const producer = context.kafka.producer({
    ...anyRecordSize,
    deliveryTimeoutMs: 10_000,
    allowAutoTopicCreation: false,
  });
  addWriteRoutes(app, context, producer);
}

function addReadRoutes(app: FastifyInstance, { kafka, decoderOf, limited }: RecordContext): void {
  const read = (reply: FastifyReply, topic: string, query: RecordQuery): Promise<RecordPage> =>
    limited(reply, (signal) => readRecords({ kafka, decoder: decoderOf(reply.request), signal }, { ...query, topic }));
  app.get<OfTopic & { Querystring: RecordQuery }>(
    '/topics/:topic/records',
    describe({
      summary: 'Read or search the records of a topic, one page at a time',
      needs: 'READ TOPIC',
      query: RecordQuery,
      response: RecordPage,
    }),
    ({ params, query }, reply) => read(reply, params.topic, query),
  );
  app.post<OfTopic & { Body: RecordQuery }>(
    '/topics/:topic/search',
    describe({
      summary: 'Read or search records with the query in the body, for cursors that are too long for a URL',
      needs: 'READ TOPIC',
      audit: 'never',
      body: RecordQuery,
      response: RecordPage,
    }),
    ({ params, body }, reply) => read(reply, params.topic, body),
  );
  app.post<OfTopic & { Body: ExportQuery }>(
    '/topics/:topic/export',
    describe({
      summary: 'Export records in offset order, a few megabytes at a time',
      needs: 'READ TOPIC',
      audit: 'never',
      body: ExportQuery,
      response: ExportPage,
    }),
    (request, reply) =>
      limited(reply, (signal) =>
        exportRecords({ kafka, decoder: decoderOf(request), signal }, { ...request.body, ...request.params }),
      ),
  );
  app.get<{ Params: RecordPart }>(
    '/topics/:topic/records/:partition/:offset/:part',
    describe({
      summary: 'Download the key or value of a record, without truncation or decoding',
      needs: 'READ TOPIC',
      params: RecordPart,
      response: Type.String(),
      contentType: 'application/octet-stream',
    }),
    async ({ params }, reply) => {
      const bytes = (await limited(reply, () => readRecord(kafka, params)))[params.part];
      if (bytes === null) throw new RequestError(404, 'NULL_PAYLOAD', `The ${params.part} of the record is null`);
      // The content type and disposition stop a browser from rendering the record as a page of the console's origin.
      return reply.type('application/octet-stream').header('content-disposition', 'attachment').send(bytes);
    },
  );
}

function addLiveRoute(app: FastifyInstance, { kafka, decoderOf, callerOf, viewerOf }: RecordContext): void {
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
      const rejection = async () =>
        (await caller.recheck()) ? viewer.reject({ operation: 'READ', on: 'TOPIC' }, params.topic) : expired;
      const lastId = String(headers['last-event-id'] ?? '');
      const decoder = decoderOf(request);
      return live.send({ ...query, ...params, principal: caller.principal, decoder, rejection, lastId }, reply);
    },
  );
}

function addWriteRoutes(app: FastifyInstance, context: AdminContext, producer: Producer): void {
  const { kafka, decoderThread, viewerOf, registryOf, limited } = context;
  /** Encodes a key or value with the latest schema of its subject. Without a subject, the text is written as is. */
  async function encode(request: FastifyRequest<OfTopic & { Body: NewRecord }>, part: 'key' | 'value') {
    const { params, body } = request;
    const json = body[part] ?? null;
    if (json === null || body.ignoreSchemas === true) return json;
    const subject = `${params.topic}-${part}`;
    const schema = await registryOf(request)
      ?.latest(subject)
      .catch((error: unknown) => {
        if (!(error instanceof RequestError) || error.statusCode !== 503) throw error;
        // Only the registry knows whether the topic has a schema, and plain text would stop that topic's consumers.
        const fix = `If the ${part} has no schema, select "Ignore schemas" (ignoreSchemas in the API)`;
        throw new RequestError(503, 'SCHEMA_REGISTRY_UNAVAILABLE', `${error.message}. ${fix}`);
      });
    if (schema === undefined) return json;
    const encoded = await decoderThread.encode({ schema, json, message: body[`${part}Message`] || undefined });
    if (!('error' in encoded)) return Buffer.from(encoded);
    const detail = `Cannot encode the ${part} with the latest schema of ${subject}: ${encoded.error}`;
    throw new RequestError(400, 'INVALID_RECORD', detail);
  }
  const written = { needs: 'WRITE TOPIC', response: WrittenRecord, status: 201 } as const;
  app.post<OfTopic & { Body: NewRecord }>(
    '/topics/:topic/records',
    describe({ ...written, summary: 'Produce a record', body: NewRecord }),
    async (request, reply) => {
      const { params, body } = request;
      await fetchTopic(kafka.cluster, params.topic);
      const [key, value] = await limited(reply, () => Promise.all([encode(request, 'key'), encode(request, 'value')]));
      const listed = (body.headerList ?? []).map((header) => [header.name, header.value] as const);
      const headers = [...Object.entries(body.headers ?? {}), ...listed];
      const record = { key, value, headers, partition: body.partition };
      producer.setCompression('none');
      const { partition, offset } = await producer.send(params.topic, record);
      return reply.code(201).send({ partition, offset } satisfies WrittenRecord);
    },
  );
  app.post<OfTopic & { Body: Resend }>(
    '/topics/:topic/resend',
    describe({
      ...written,
      summary: 'Produce a copy of a record with a new timestamp',
      conditions: 'sourceId',
      audit: 'body',
      body: Resend,
    }),
    async (request, reply) => {
      const { topic } = request.params;
      const { source, partition: target = source.topic === topic ? source.partition : undefined } = request.body;
      const rejection = viewerOf(request).reject({ operation: 'READ', on: 'TOPIC' }, source.topic);
      if (rejection !== undefined) return sendProblem(reply, rejection);
      await fetchTopic(kafka.cluster, topic);
      await checkExpected(request, `Topic ${source.topic}`, async () => ({
        sourceId: (await fetchTopic(kafka.cluster, source.topic)).topicId,
      }));
      const { partition, offset } = await limited(reply, async () => {
        const copy = copyOf(request, await readRecord(kafka, source), () => true);
        producer.setCompression(codecForCopies([copy]));
        return await producer.send(topic, { ...copy, partition: target });
      });
      return reply.code(201).send({ partition, offset } satisfies WrittenRecord);
    },
  );
}
