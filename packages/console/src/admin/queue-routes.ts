/** Admin API routes for job queues and their dead jobs. A route's declared permission applies to the queue's topic. */
import { bytes, KafkaError, queueTopics, type DeadJob } from '@tidelog/client';
import { checkQueueExists, listQueues, readQueues } from '@tidelog/operations';
import { QueueSummary } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { DeadJobPage, DeadJobQuery, Redrive, Redriven, type DeadJobView } from '../api/queues.ts';
import { payloadOf } from '../records/record-view.ts';
import { sendProblem } from './replies.ts';
import { describe, type AdminContext } from './route.ts';

interface OfQueue {
  Params: { queue: string };
}

/** A list shows only the start of each job. The record routes return all of it. */
const previewBytes = 2000;

export function addQueueRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, health, viewerOf } = context;
  const read = async (request: FastifyRequest, names: readonly string[]): Promise<QueueSummary[]> => {
    if (names.length === 0) return [];
    const { reports } = (await health.read()).examination;
    return await readQueues({ kafka, reports, visibility: viewerOf(request) }, names);
  };
  const readOne = async (request: FastifyRequest, name: string): Promise<QueueSummary | undefined> => {
    await checkQueueExists(kafka, name);
    return (await read(request, [name]))[0];
  };
  app.get(
    '/queues',
    describe({
      summary: 'List job queues with their job counts',
      needs: 'nothing',
      response: Type.Array(QueueSummary),
    }),
    (request) => listQueues(kafka, viewerOf(request)).then((names) => read(request, names)),
  );
  app.get<OfQueue>(
    '/queues/:queue',
    describe({ summary: 'Get the job counts of a queue', needs: 'DESCRIBE TOPIC', response: QueueSummary }),
    (request) => readOne(request, request.params.queue),
  );
  addDeadJobsRoute(app, context);
  addRedriveRoute(app, context);
}

function addDeadJobsRoute(app: FastifyInstance, { kafka, viewerOf, limited }: AdminContext): void {
  app.get<OfQueue & { Querystring: DeadJobQuery }>(
    '/queues/:queue/dead',
    describe({
      summary: 'List the oldest dead jobs of a queue with their errors',
      needs: 'READ TOPIC',
      query: DeadJobQuery,
      response: DeadJobPage,
    }),
    async (request, reply) => {
      const { queue } = request.params;
      const topic = queueTopics(queue).dead;
      const rejection = viewerOf(request).reject({ operation: 'READ', on: 'TOPIC' }, topic);
      if (rejection !== undefined) return sendProblem(reply, rejection);
      await checkQueueExists(kafka, queue);
      return await limited(reply, async (signal): Promise<DeadJobPage> => {
        const jobs: DeadJobView[] = [];
        for await (const job of kafka.queue(queue, { value: bytes }).dead({ signal })) {
          if (jobs.length === request.query.limit) return { topic, jobs, isComplete: false };
          jobs.push(deadJobView(job));
        }
        return { topic, jobs, isComplete: true };
      });
    },
  );
}

function deadJobView({ id, error, attempts, failedAt, partition, offset, bytes: value }: DeadJob<Buffer>): DeadJobView {
  const texts = { id: id.slice(0, previewBytes), error: error.slice(0, previewBytes) };
  return { ...texts, attempts, failedAt, partition, offset, value: payloadOf(value, previewBytes) };
}

function addRedriveRoute(app: FastifyInstance, { kafka, viewerOf, limited }: AdminContext): void {
  app.post<OfQueue & { Body: Redrive }>(
    '/queues/:queue/redrive',
    describe({
      summary: 'Move dead jobs back to their queue and reset their attempts',
      needs: 'WRITE TOPIC',
      audit: 'body',
      body: Redrive,
      response: Redriven,
    }),
    async (request, reply) => {
      const { params, body } = request;
      const { dead, redriven: log } = queueTopics(params.queue);
      const viewer = viewerOf(request);
      const rejection =
        viewer.reject({ operation: 'READ', on: 'TOPIC' }, dead) ??
        viewer.reject({ operation: 'WRITE', on: 'TOPIC' }, log) ??
        viewer.reject({ operation: 'WRITE', on: 'TRANSACTIONAL_ID' }, `${params.queue}.redrive`);
      if (rejection !== undefined) return sendProblem(reply, rejection);
      if ((body.max === undefined) === (body.jobs === undefined)) {
        throw new KafkaError('INVALID_REQUEST', 'Specify either "max" or "jobs"');
      }
      await checkQueueExists(kafka, params.queue);
      // The first redrive of a queue creates this topic.
      await kafka.cluster.metadata.refresh([log]);
      const isMissing = kafka.cluster.metadata.topic(log) === undefined;
      const denial = isMissing ? viewer.reject({ operation: 'CREATE', on: 'TOPIC' }, log) : undefined;
      if (denial !== undefined) return sendProblem(reply, denial);
      return { redriven: await limited(reply, () => kafka.queue(params.queue, { value: bytes }).redrive(body)) };
    },
  );
}
