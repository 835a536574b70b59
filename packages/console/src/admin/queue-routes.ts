/** Admin API routes for job queues. A route's declared permission applies to the queue's topic. */
import { KafkaError, type Queue, type StoredJob } from '@tidelog/client';
import { bigintAsInteger, Scheduler } from '@tidelog/base';
import { existingQueue, findJobs, readQueues, RecordFilter } from '@tidelog/operations';
import { QueueHistory, QueueLimitsView, QueueSummary, type Shape } from '@tidelog/operations/views';
import type { FastifyInstance } from 'fastify';
import { Type, type TObject } from 'typebox';
import {
  ById,
  Changed,
  JobPage,
  JobQuery,
  NewJob,
  NewSchedule,
  Pause,
  Purge,
  Redrive,
  Reschedule,
  Retain,
  SchedulePage,
  ScheduleQuery,
  type JobView,
} from '../api/queues.ts';
import { payloadOf } from '../records/record-view.ts';
import { describe, emptyResponse, type AdminContext } from './route.ts';

interface OfQueue {
  Params: { queue: string };
}

/** How much of a value a list and a lookup by ID return. */
const previewBytes = 2000;
const detailBytes = 256 * 1024;
const scanMs = 1000;

export function addQueueRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, traffic, viewerOf } = context;
  app.get(
    '/queues',
    describe({
      summary: 'List job queues with their job counts',
      needs: 'nothing',
      response: Type.Array(QueueSummary),
    }),
    (request) => {
      const isVisible = (name: string): boolean => viewerOf(request).canDescribe('TOPIC', name);
      return kafka.listQueues().then((names) => readQueues(kafka, names.filter(isVisible)));
    },
  );
  app.get<OfQueue>(
    '/queues/:queue',
    describe({
      summary: "Get a queue's counts, limits and retention",
      needs: 'DESCRIBE TOPIC',
      response: QueueSummary,
    }),
    async ({ params }) => (await readQueues(kafka, [(await existingQueue(kafka, params.queue)).name]))[0],
  );
  app.get<OfQueue>(
    '/queues/:queue/history',
    describe({
      summary: 'Get the recent throughput and failures of a queue',
      needs: 'DESCRIBE TOPIC',
      response: QueueHistory,
    }),
    async ({ params }) => traffic.queueHistory((await existingQueue(kafka, params.queue)).name),
  );
  addListRoutes(app, context);
  addCreationRoutes(app, context);
  addActionRoutes(app, context);
}

function addListRoutes(app: FastifyInstance, { kafka, limited }: AdminContext): void {
  app.get<OfQueue & { Querystring: JobQuery }>(
    '/queues/:queue/jobs',
    describe({ summary: 'List or find the jobs of a queue', needs: 'READ TOPIC', query: JobQuery, response: JobPage }),
    async ({ params, query: { id, state, limit, after, text, where } }, reply) => {
      const queue = await existingQueue(kafka, params.queue);
      return await limited(reply, async (signal): Promise<JobPage> => {
        if (id !== undefined) {
          const job = await queue.get(id, { signal });
          return { jobs: job === undefined ? [] : [{ ...jobView(job, detailBytes), headers: headersOf(job) }] };
        }
        const filter = new RecordFilter(Scheduler.of(kafka.cluster.world), { text, where });
        const endsAt = performance.now() + scanMs;
        const isOver = (): boolean => performance.now() >= endsAt;
        const { jobs, next } = await findJobs(queue, { state, filter, limit, after, isOver, signal });
        return { jobs: jobs.map((job) => jobView(job, previewBytes)), next };
      });
    },
  );
  app.get<OfQueue & { Querystring: ScheduleQuery }>(
    '/queues/:queue/schedules',
    describe({
      summary: 'List the schedules of a queue',
      needs: 'DESCRIBE TOPIC',
      query: ScheduleQuery,
      response: SchedulePage,
    }),
    async ({ params, query: { limit, after } }, reply) => {
      const queue = await existingQueue(kafka, params.queue);
      return await limited(reply, (signal) => queue.listSchedules({ limit, after, signal }));
    },
  );
}

/** The bodies of these requests contain a job's value, so the write log omits them. */
function addCreationRoutes(app: FastifyInstance, { kafka, viewerOf }: AdminContext): void {
  app.post<OfQueue & { Body: NewJob }>(
    '/queues/:queue/jobs',
    describe({ summary: 'Add a job', needs: 'WRITE TOPIC', body: NewJob, response: ById, status: 201 }),
    async ({ params, body: { value, ...options } }, reply) => {
      const queue = await existingQueue(kafka, params.queue);
      const { id, isDuplicate } = await queue.add(Buffer.from(value), options);
      if (isDuplicate) throw new KafkaError('DUPLICATE_RESOURCE', `An unfinished job already has the ID ${id}`);
      return await reply.code(201).send({ id });
    },
  );
  app.post<OfQueue & { Body: NewSchedule }>(
    '/queues/:queue/schedule',
    describe({
      summary: 'Create or replace a schedule',
      needs: 'WRITE TOPIC',
      body: NewSchedule,
      response: emptyResponse,
    }),
    async ({ params, body: { id, value, ...options } }, { request }) => {
      const queue = await existingQueue(kafka, params.queue);
      await queue.scheduleFor(viewerOf(request).context, { id, value: Buffer.from(value) }, options);
      return {};
    },
  );
}

function addActionRoutes(app: FastifyInstance, { kafka }: AdminContext): void {
  const add = <Body extends TObject>(
    action: string,
    route: { summary: string; needs: `${'WRITE' | 'ALTER' | 'ALTER_CONFIGS' | 'DELETE'} TOPIC`; body: Body },
    run: (queue: Queue<Buffer>, body: Shape<Body>) => Promise<number | void>,
  ): void => {
    const options = describe({ ...route, audit: 'body', response: Changed });
    app.post<OfQueue>(`/queues/:queue/${action}`, options, async ({ params, body }) => {
      const count = await run(await existingQueue(kafka, params.queue), body as Shape<Body>);
      return count === undefined ? {} : { count };
    });
  };
  add('redrive', { summary: 'Run dead jobs again', needs: 'WRITE TOPIC', body: Redrive }, (queue, body) => {
    if ((body.max === undefined) !== (body.ids === undefined)) return queue.redrive(body);
    throw new KafkaError('INVALID_REQUEST', 'Specify either "max" or "ids"');
  });
  add('cancel', { summary: 'Remove a job', needs: 'WRITE TOPIC', body: ById }, (queue, { id }) =>
    mustExist(`job with ID ${id}`, queue.cancel(id).then(Boolean)),
  );
  add('reschedule', { summary: "Change a job's due time", needs: 'WRITE TOPIC', body: Reschedule }, (queue, body) =>
    mustExist(`waiting or delayed job with ID ${body.id}`, queue.reschedule(body.id, { at: body.at })),
  );
  add('unschedule', { summary: 'Remove a schedule', needs: 'WRITE TOPIC', body: ById }, (queue, { id }) =>
    mustExist(`schedule with ID ${id}`, queue.unschedule(id)),
  );
  add('pause', { summary: 'Pause or resume a queue', needs: 'ALTER TOPIC', body: Pause }, (queue, { isPaused }) =>
    isPaused ? queue.pause() : queue.resume(),
  );
  add('limits', { summary: "Replace a queue's limits", needs: 'ALTER TOPIC', body: QueueLimitsView }, (queue, body) =>
    queue.setLimits({ concurrency: null, rate: null, ...body }),
  );
  add(
    'retain',
    { summary: 'Replace the bounds on completed or dead jobs', needs: 'ALTER_CONFIGS TOPIC', body: Retain },
    (queue, { state, ...bounds }) => queue.setRetention(state, bounds),
  );
  add('purge', { summary: 'Remove all jobs in a state', needs: 'DELETE TOPIC', body: Purge }, (queue, { state }) =>
    queue.purge({ states: [state] }),
  );
}

async function mustExist(target: string, wasFound: Promise<boolean>): Promise<void> {
  if (!(await wasFound)) throw new KafkaError('RESOURCE_NOT_FOUND', `The queue has no ${target}`);
}

function headersOf({ headers }: StoredJob): NonNullable<JobView['headers']> {
  return Array.from(headers, ([name, value]) => [name.slice(0, previewBytes), payloadOf(value, previewBytes)]);
}

function jobView(job: StoredJob<Buffer>, maxBytes: number): JobView {
  const { id, state, priority, attempt, interruptions, createdAt, dueAt, finishedAt, durationMs, error, stack } = job;
  const run = { finishedAt, durationMs, error, stack, returnValue: JSON.stringify(job.returnValue, bigintAsInteger) };
  const shortened = { name: job.name.slice(0, previewBytes), value: payloadOf(job.bytes, maxBytes) };
  const progress = JSON.stringify(job.progress, bigintAsInteger);
  return { id, state, priority, attempt, interruptions, createdAt, dueAt, progress, ...run, ...shortened };
}
