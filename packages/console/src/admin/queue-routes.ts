/** Admin API routes for job queues. A route's declared permission applies to the queue's topic. */
import { hash } from 'node:crypto';
import {
  KafkaError,
  readJobTemplate,
  readScheduleTemplates,
  type JobOptions,
  type JobSchedule,
  type Queue,
  type StoredJob,
} from '@tidelog/client';
import { bigintAsInteger, Scheduler } from '@tidelog/base';
import { existingQueue, fetchTopic, findJobs, readQueues, RecordFilter } from '@tidelog/operations';
import { QueueHistory, QueueLimitsView, QueueSummary, type Shape } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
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
  type ScheduleView,
} from '../api/queues.ts';
import { RequestError } from '../api/request-error.ts';
import { idempotencyHeader, scheduleFact } from '../core/conditions.ts';
import { payloadOf } from '../records/record-view.ts';
import { checkExpected } from './conditions.ts';
import { describe, emptyResponse, type AdminContext, type RouteSpec } from './route.ts';

interface OfQueue {
  Params: { queue: string };
}

/** How much of a value a list and a lookup by ID return. */
const previewBytes = 2000;
const detailBytes = 256 * 1024;
const scanMs = 1000;
const maxScannedPage = 1000;
const jobConditions = 'exists, createdAt, state, dueAt, finishedAt, isFinished';
const queueConditions = "the fields of the queue's status";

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
    async ({ params }) => {
      const { name } = await existingQueue(kafka, params.queue);
      const { topicId } = await fetchTopic(kafka.cluster, name);
      return { ...(await readQueues(kafka, [name]))[0], topicId };
    },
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

function addListRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, limited } = context;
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
      return await limited(reply, async (signal): Promise<SchedulePage> => {
        const { schedules, next } = await queue.listSchedules({ limit, after, signal });
        return { schedules: await withJobs(context, reply.request, schedules), next };
      });
    },
  );
}

async function withJobs(
  { kafka, viewerOf }: AdminContext,
  request: FastifyRequest,
  schedules: readonly JobSchedule[],
): Promise<ScheduleView[]> {
  const { queue } = request.params as OfQueue['Params'];
  if (!viewerOf(request).may('READ', { type: 'TOPIC', name: queue })) return [...schedules];
  const templates = await readScheduleTemplates(
    kafka.cluster,
    queue,
    schedules.map(({ id }) => id),
  );
  return schedules.map((schedule) => {
    const template = templates.get(schedule.id);
    if (template === undefined) return schedule;
    const { name = '', priority = 0 } = template.options;
    return { ...schedule, job: { name, priority, value: payloadOf(template.value) } };
  });
}

function checkSchedule(
  context: AdminContext,
  request: FastifyRequest,
  queue: Queue<Buffer>,
  id: string,
): Promise<void> {
  return checkExpected(request, `Schedule ${id}`, async () => {
    let after: string | undefined;
    let found: JobSchedule | undefined;
    do {
      const page = await queue.listSchedules({ limit: maxScannedPage, after });
      found = page.schedules.find((one) => one.id === id);
      after = page.next;
    } while (found === undefined && after !== undefined && after < id);
    const [view] = found === undefined ? [] : await withJobs(context, request, [found]);
    return { exists: view !== undefined, schedule: view && scheduleFact(view) };
  });
}

function checkJob(request: FastifyRequest, queue: Queue<Buffer>, id: string): Promise<void> {
  return checkExpected(request, `Job ${id}`, async () => {
    const { createdAt, state, dueAt, finishedAt } = (await queue.get(id)) ?? {};
    return { exists: state !== undefined, createdAt, state, dueAt, finishedAt, isFinished: finishedAt !== undefined };
  });
}

function checkQueue(request: FastifyRequest, queue: Queue<Buffer>): Promise<void> {
  return checkExpected(request, `Queue ${queue.name}`, async () => ({ ...(await queue.describe()) }));
}

/** The bodies of these requests contain a job's value, so the write log omits them. */
function addCreationRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, viewerOf } = context;
  const optionsOf = async (request: FastifyRequest<OfQueue>, id: string): Promise<JobOptions> => {
    const problem = viewerOf(request).reject({ operation: 'READ', on: 'TOPIC' }, request.params.queue);
    if (problem !== undefined) throw new RequestError(problem.status, problem.title, problem.detail);
    const template = await readJobTemplate(kafka.cluster, request.params.queue, id);
    if (template === undefined) throw new KafkaError('RESOURCE_NOT_FOUND', `Job ${id} no longer exists`);
    return inheritedOptions(template.options);
  };
  app.post<OfQueue & { Body: NewJob }>(
    '/queues/:queue/jobs',
    describe({
      summary: 'Add a job',
      conditions: jobConditions,
      needs: 'WRITE TOPIC',
      body: NewJob,
      response: ById,
      status: 201,
    }),
    async (request, reply) => {
      const { value, copyOf, ...given } = request.body;
      const queue = await existingQueue(kafka, request.params.queue);
      const options = { ...(copyOf !== undefined && (await optionsOf(request, copyOf))), ...given };
      // With an ID from the key, the queue recognizes a repeated request even after this broker has restarted.
      const key = request.headers[idempotencyHeader];
      const keyId = key === undefined ? undefined : hash('sha256', JSON.stringify([key, request.body])).slice(0, 24);
      if (given.id !== undefined) await checkJob(request, queue, given.id);
      else if (keyId !== undefined && (await queue.get(keyId)) !== undefined)
        return await reply.code(201).send({ id: keyId });
      const { id, isDuplicate } = await queue.add(Buffer.from(value), { ...options, id: given.id ?? keyId });
      if (isDuplicate && given.id !== undefined)
        throw new KafkaError('DUPLICATE_RESOURCE', `An unfinished job already has the ID ${id}`);
      return await reply.code(201).send({ id });
    },
  );
  app.post<OfQueue & { Body: NewSchedule }>(
    '/queues/:queue/schedule',
    describe({
      summary: 'Create or replace a schedule',
      conditions: 'exists, schedule',
      needs: 'WRITE TOPIC',
      body: NewSchedule,
      response: emptyResponse,
    }),
    async (request) => {
      const { id, value, keepsOptions, ...given } = request.body;
      const queue = await existingQueue(kafka, request.params.queue);
      const old =
        keepsOptions === true ? (await readScheduleTemplates(kafka.cluster, queue.name, [id])).get(id) : undefined;
      await checkSchedule(context, request, queue, id);
      const options = { ...(old && inheritedOptions(old.options)), ...given };
      await queue.scheduleFor(viewerOf(request).context, { id, value: Buffer.from(value) }, options);
      return {};
    },
  );
}

/** Returns the options that the console's forms have no field for. */
const inheritedOptions = ({ headers, attempts, backoff }: JobOptions): JobOptions => ({ headers, attempts, backoff });

function addActionRoutes(app: FastifyInstance, context: AdminContext): void {
  const add = <Body extends TObject>(
    action: string,
    route: Pick<RouteSpec, 'summary' | 'needs' | 'conditions'> & { body: Body },
    run: (queue: Queue<Buffer>, body: Shape<Body>, request: FastifyRequest) => Promise<number | void>,
  ): void => {
    const options = describe({ ...route, audit: 'body', response: Changed });
    app.post<OfQueue>(`/queues/:queue/${action}`, options, async (request) => {
      const queue = await existingQueue(context.kafka, request.params.queue);
      if (route.conditions === queueConditions) await checkQueue(request, queue);
      const count = await run(queue, request.body as Shape<Body>, request);
      return count === undefined ? {} : { count };
    });
  };
  const ofJob = { needs: 'WRITE TOPIC', conditions: jobConditions } as const;
  add(
    'redrive',
    { ...ofJob, summary: 'Run dead jobs again', body: Redrive },
    async (queue, { max, ids, diedUntil }, request) => {
      if ((max === undefined) === (ids === undefined))
        throw new KafkaError('INVALID_REQUEST', 'Specify either "max" or "ids"');
      for (const id of ids ?? []) await checkJob(request, queue, id);
      const newer = diedUntil === undefined ? undefined : await idsDiedAfter(queue, diedUntil);
      return await queue.redrive({ max, ids: ids?.filter((id) => newer?.has(id) !== true) });
    },
  );
  add('cancel', { ...ofJob, summary: 'Remove a job', body: ById }, async (queue, { id }, request) => {
    await checkJob(request, queue, id);
    await mustExist(`job with ID ${id}`, queue.cancel(id).then(Boolean));
  });
  add(
    'reschedule',
    { ...ofJob, summary: "Change a job's due time", body: Reschedule },
    async (queue, { id, at }, request) => {
      await checkJob(request, queue, id);
      await mustExist(`waiting or delayed job with ID ${id}`, queue.reschedule(id, { at }));
    },
  );
  const removal = { summary: 'Remove a schedule', conditions: 'schedule', needs: 'WRITE TOPIC', body: ById } as const;
  add('unschedule', removal, async (queue, { id }, request) => {
    await checkSchedule(context, request, queue, id);
    await mustExist(`schedule with ID ${id}`, queue.unschedule(id));
  });
  const ofQueue = { needs: 'ALTER TOPIC', conditions: queueConditions } as const;
  add('pause', { ...ofQueue, summary: 'Pause or resume a queue', body: Pause }, (queue, { isPaused }) =>
    isPaused ? queue.pause() : queue.resume(),
  );
  add('limits', { ...ofQueue, summary: "Replace a queue's limits", body: QueueLimitsView }, (queue, body) =>
    queue.setLimits({ concurrency: null, rate: null, ...body }),
  );
  add(
    'retain',
    { ...ofQueue, summary: 'Replace the bounds on completed or dead jobs', needs: 'ALTER_CONFIGS TOPIC', body: Retain },
    (queue, { state, ...bounds }) => queue.setRetention(state, bounds),
  );
  add(
    'purge',
    { ...ofQueue, summary: 'Remove all jobs in a state', needs: 'DELETE TOPIC', body: Purge },
    (queue, { state }) => queue.purge({ states: [state] }),
  );
}

/** The dead jobs are listed newest first, so this usually reads one small page. */
async function idsDiedAfter(queue: Queue<Buffer>, time: number): Promise<Set<string>> {
  const ids = new Set<string>();
  let after: string | undefined;
  do {
    const { jobs, next } = await queue.list({ state: 'dead', limit: after === undefined ? 1 : maxScannedPage, after });
    const newer = jobs.filter(({ finishedAt = 0 }) => finishedAt > time);
    for (const { id } of newer) ids.add(id);
    after = newer.length === jobs.length ? next : undefined;
  } while (after !== undefined);
  return ids;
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
