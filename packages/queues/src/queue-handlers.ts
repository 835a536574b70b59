/** Handles the requests of job queues (docs/design/queues.md). */
import { Chunks, type Millis, type Steps } from '@tidelog/base';
import { bind, handler, type BoundHandler, type RequestContext } from '@tidelog/net';
import {
  AddJobs,
  AlterQueue,
  AwaitJobs,
  buildBatch,
  DescribeQueue,
  ErrorCode,
  FetchJobs,
  isRetriable,
  jobHeaderOf,
  jobStates,
  ListJobs,
  ListQueues,
  ListSchedules,
  maxJobsPerRequest,
  ProtocolError,
  QueueAction,
  type Api,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import { AwaitSessions } from './await-sessions.ts';
import { indexBytesOf } from './core/job-table.ts';
import { isFinished, type JobState, type JobView, type UnchangedJobs } from './core/job-lists.ts';
import {
  decodeValue,
  dueTimeOf,
  JobStateValue,
  maxTime,
  parseEachJob,
  parseJobs,
  ReceiptValue,
  type Decision,
  type JobRecord,
} from './core/queue-records.ts';
import { noRequestId, type Receipts } from './core/receipts.ts';
import { unlimited } from './core/retention.ts';
import { scheduleBytesOf, type Definition } from './core/schedules.ts';
import { handleFetchJobs } from './job-delivery.ts';
import { isJobQueue } from './queue-manager.ts';
import type { QueuePartition } from './queue-partition.ts';
import {
  blockLaterRequests,
  checkRange,
  invalid,
  maxResponseBytes,
  open,
  rejection,
  type Operation,
  type QueueRequestDeps,
} from './queue-request.ts';

/** A handler rejects its request by throwing a ProtocolError. */
type Handle<A extends Api> = (
  deps: QueueRequestDeps,
  request: RequestOf<A>,
  context: RequestContext,
) => Promise<ResponseInputOf<A>>;

/** An upper bound on a job's error, stack trace and return value. */
const maxStateBytes = 20 * 1024;
/** Replacements are written as one batch, which may exceed the size limit of a job by this much. */
const maxExtraBatchBytes = 1024 * 1024;
/** A lookup that can return more than this runs alone, which bounds the memory of a connection's lookups. */
const maxPipelinedLookupBytes = 128 * 1024;
/** Covers the time that a retry is in transit, and the difference between the clocks of two leaders. */
const retryMarginMs: Millis = 2000;
const maxRequestId = 2 ** 52;
/** The special values of AlterQueue. */
const unchangedLimit = -1;
const noFormerState = -1;
/** A template has up to 16 KiB. */
const maxTemplates = 100;

export function queueHandlers(deps: QueueRequestDeps): BoundHandler[] {
  const sessions = new AwaitSessions(deps);
  const route = <A extends Api>(api: A, handle: Handle<A>, empty: ResponseInputOf<A> & object): BoundHandler => {
    const respond: Handle<A> = (_, request, context) =>
      handle(deps, request, context).catch((error: unknown) => ({ ...empty, ...rejection(error) }));
    // A connection gets one page at a time. ListJobs ensures that itself, because it also serves lookups.
    return bind(handler(api, [0, 0], respond, { pipelined: api.key !== ListSchedules.key }), deps);
  };
  return [
    route(AddJobs, handleAddJobs, { duplicates: [] }),
    route(FetchJobs, handleFetchJobs, { lost: [], jobs: [] }),
    route(AwaitJobs, (_, request, context) => sessions.handle(request, context), { queues: [] }),
    route(ListJobs, handleListJobs, { jobs: [] }),
    route(ListSchedules, handleListSchedules, { schedules: [], templates: [] }),
    route(ListQueues, handleListQueues, { queues: [] }),
    route(DescribeQueue, handleDescribeQueue, {}),
    route(AlterQueue, handleAlterQueue, {}),
  ];
}

const handleAddJobs: Handle<typeof AddJobs> = async (deps, request, context) => {
  const { queue: name, requestId, previousRequestId, records, isRetry } = request;
  const queue = await open(deps, context, name, 'WRITE');
  checkRange('requestId', requestId, maxRequestId);
  if (request.isShared && request.replace) throw invalid('a shared request cannot replace jobs');
  charge(deps, context, 'producer_byte_rate', records.byteLength);
  if (previousRequestId !== noRequestId && queue.core.addReceipts.find(previousRequestId) === undefined)
    return { errorCode: ErrorCode.OPERATION_NOT_ATTEMPTED, duplicates: [] };
  context.chargeWrite();
  const limits = { maxJobs: maxJobsPerRequest, maxBytes: queue.maxJobBytes };
  const jobs = request.isShared ? [...parseEachJob(records, limits)] : parseJobs(records, limits);
  const receiptOffset = queue.core.addReceipts.find(requestId);
  if (receiptOffset === undefined) checkNotForgotten(queue.core.addReceipts, request, deps.world.clock.wall());
  const admission = receiptOffset === undefined ? admitJobs(queue, jobs, request) : undefined;
  let rejected = admission?.rejected ?? [];
  // Receipts must not fill a full queue or disk further. Only a job that is retried in another request needs one.
  if (admission?.admitted.size === 0 && request.isShared) {
    const retriable = rejected.filter(({ errorCode }) => isRetriable(errorCode));
    if (retriable.length === 0) return { duplicates: [], rejected };
    // The client retries the whole request.
    if (retriable.length === rejected.length) return { ...retriable[0], duplicates: [] };
  }
  let duplicates = admission === undefined ? [] : addJobs(queue, admission, request);
  const counts = deps.replicas.topicMetrics.of(name);
  counts.messagesIn += (admission?.admitted.size ?? jobs.length) - duplicates.length;
  counts.bytesIn += records.byteLength;
  const valid = jobs.map((job) => (job instanceof ProtocolError ? undefined : job));
  const offsets = isRetry ? valid.map((job) => job && queue.core.get(job.key)?.offset) : [];
  await queue.committed();
  const [receipt] = receiptOffset === undefined ? [] : await queue.log.lookUp([receiptOffset]);
  if (receipt?.value) {
    const stored = decodeValue(ReceiptValue, receipt.value);
    duplicates = [...stored.duplicates];
    rejected = stored.rejected;
  } else if (receiptOffset !== undefined && request.isShared) throw unknownOutcome();
  // A failover can keep some jobs of the first attempt without its receipt.
  const ofOthers: number[] = [];
  for (const index of duplicates) {
    const offset = offsets[index];
    const [stored] = offset === undefined ? [] : await queue.log.lookUp([offset]);
    if (!stored || jobHeaderOf(stored.headers).addId !== jobHeaderOf(valid[index]?.headers ?? []).addId)
      ofOthers.push(index);
  }
  return { duplicates: ofOthers, rejected };
};

interface Admission {
  /** By index in the request. */
  readonly admitted: ReadonlyMap<number, JobRecord>;
  readonly rejected: readonly { readonly jobIndex: number; readonly errorCode: number }[];
}

/** Checks that the queue can take the jobs. In a shared request, each job has its own outcome. */
function admitJobs(
  queue: QueuePartition,
  jobs: readonly (JobRecord | ProtocolError)[],
  { isShared, withdrawn, replace, records }: RequestOf<typeof AddJobs>,
): Admission {
  const skipped = new Set(isShared ? withdrawn : []);
  const admitted = new Map<number, JobRecord>();
  const rejected = [];
  let admittedBytes = 0;
  for (const [jobIndex, job] of jobs.entries()) {
    if (skipped.has(jobIndex)) continue;
    try {
      if (job instanceof ProtocolError) throw job;
      checkUnreserved(queue, job.key);
      const bytes = queue.core.isUnfinished(job.key) ? 0 : indexBytesOf(job.key.length);
      if (isShared && bytes > 0) queue.checkCapacity(admittedBytes + bytes);
      admittedBytes += bytes;
      admitted.set(jobIndex, job);
    } catch (error) {
      if (!isShared) throw error;
      rejected.push({ jobIndex, ...rejection(error) });
    }
  }
  if (admittedBytes > 0 || replace) queue.checkCapacity(admittedBytes);
  if (replace) checkRange('the size of the records', records.byteLength, queue.maxJobBytes + maxExtraBatchBytes);
  return { admitted, rejected };
}

/** Returns the indexes of the duplicates. */
function addJobs(
  queue: QueuePartition,
  { admitted, rejected }: Admission,
  request: RequestOf<typeof AddJobs>,
): number[] {
  const { core } = queue;
  const { requestId, replace } = request;
  const add = (decision: Decision): number[] => {
    const duplicates: number[] = [];
    for (const [index, job] of admitted) if (!core.add(job, decision)) duplicates.push(index);
    core.addReceipts.write({ requestId, duplicates, rejected }, decision);
    return duplicates;
  };
  // The jobs and their receipt are one batch, so that a retry cannot undo a later replacement after a failover.
  const replaceAll = (decision: Decision): number[] => {
    for (const job of admitted.values()) core.replace(job, decision);
    core.addReceipts.write({ requestId, duplicates: [] }, decision);
    return [];
  };
  return queue.decide(replace ? replaceAll : add, { confirm: true });
}

/** Rejects a retry without a receipt if the receipt of its first attempt may have been overwritten. */
function checkNotForgotten(
  receipts: Receipts,
  { retryAgeMs, confirmedRequestId }: { retryAgeMs: Millis; confirmedRequestId: number },
  wall: Millis,
): void {
  const isRetry = retryAgeMs >= 0;
  if (!isRetry || wall - retryAgeMs - retryMarginMs > receipts.forgottenUpTo) return;
  // A burst can overwrite all receipts within the margin. If an earlier request still has one, no later one is lost.
  if (receipts.find(confirmedRequestId) === undefined) throw unknownOutcome();
}

function checkUnreserved({ core }: QueuePartition, id: Buffer): void {
  if (core.isReserved(id))
    throw new ProtocolError(ErrorCode.CONCURRENT_TRANSACTIONS, 'an uncommitted record has the ID of a job');
}

const handleListJobs: Handle<typeof ListJobs> = async (deps, request, context) => {
  const { id, afterTime: time, afterOffset: offset } = request;
  using later = blockLaterRequests(context);
  const queue = await open(deps, context, request.queue, 'READ');
  const limit = Math.max(1, Math.min(request.limit, maxJobsPerRequest));
  const found =
    id === null
      ? queue.core.list(stateOf(request), limit + 1, offset < 0 ? undefined : { time, offset })
      : [queue.core.get(Buffer.from(id)) ?? []].flat();
  const isUncommitted = id !== null && queue.core.isReserved(Buffer.from(id));
  const maxBytesOf = (job: JobView): number => job.maxBytes + (hasState(job) ? maxStateBytes : 0);
  const wantedBytes = found.reduce((sum, job) => sum + maxBytesOf(job), 0);
  let bytesLeft = context.reserveResponse(Math.min(wantedBytes, maxResponseBytes));
  const page = found
    .slice(0, limit)
    .filter(({ state }) => !request.finishedOnly || state === 'completed' || state === 'dead')
    .filter((job, index) => {
      bytesLeft -= maxBytesOf(job);
      return bytesLeft >= 0 || index === 0;
    })
    .map((job) => ({ ...job, progress: queue.core.progressOf(job.id) }));
  if (id !== null && wantedBytes <= maxPipelinedLookupBytes) later.release();
  await queue.committed();
  const readable = await queue.log.lookUp(page.map((job) => job.offset));
  const all = page.map((job, index) => readable[index] ?? { key: job.id, value: null, timestamp: -1 });
  const records = all.length === 0 ? null : Chunks.of(buildBatch({ records: all }));
  const jobs = [];
  let bytes = records?.byteLength ?? 0;
  for (const job of page) {
    const [stored] = hasState(job) ? await queue.log.lookUp([job.stateOffset]) : [];
    const run = stored?.value ? decodeValue(JobStateValue, stored.value) : {};
    jobs.push({ ...run, ...job, state: jobStates.indexOf(job.state) });
    bytes += (stored?.value?.length ?? 0) + job.progress.length;
  }
  charge(deps, context, 'consumer_byte_rate', bytes);
  return { jobs, records, hasMore: page.length < found.length, isUncommitted };
};

/** A state record follows its job's record, so it never has offset 0. */
const hasState = ({ stateOffset }: JobView): boolean => stateOffset > 0;

const handleListSchedules: Handle<typeof ListSchedules> = async (deps, request, context) => {
  const { templatesOf } = request;
  const queue = await open(deps, context, request.queue, templatesOf.length === 0 ? 'DESCRIBE' : 'READ');
  if (templatesOf.length > maxTemplates) throw invalid(`a request can name at most ${maxTemplates} schedules`);
  const limit = Math.max(1, Math.min(request.limit, maxJobsPerRequest));
  const found = await context.inSteps(queue.core.schedules.list(limit + 1, request.after));
  const templates = templatesOf.flatMap((id) => queue.core.schedules.get(id) ?? []);
  await queue.committed();
  return { schedules: found.slice(0, limit), hasMore: found.length > limit, templates };
};

const handleListQueues: Handle<typeof ListQueues> = async ({ replicas: { image }, authorizer }, _, context) => {
  function* list(): Steps<string[]> {
    const names: string[] = [];
    for (const { name } of image.topics) {
      if (isJobQueue(image, name) && authorizer.authorize(context, 'DESCRIBE', { type: 'TOPIC', name }, 'filter'))
        names.push(name);
      yield;
    }
    return names;
  }
  return { queues: await context.inSteps(list()) };
};

const handleDescribeQueue: Handle<typeof DescribeQueue> = async (deps, request, context) => {
  const queue = await open(deps, context, request.queue, 'DESCRIBE');
  const { core } = queue;
  const { clock } = deps.world;
  const status = {
    ...core.status(clock.wall()),
    completedPerMinute: core.runs.completed.perMinute(clock.monotonic()),
    failedPerMinute: core.runs.failed.perMinute(clock.monotonic()),
    limits: core.settings,
    retention: core.retention.bounds,
    schedules: core.schedules.size,
  };
  await queue.committed();
  return { status };
};

/** The actions that need another permission than Write. */
const operations: Readonly<Record<number, Operation>> = {
  [QueueAction.PURGE]: 'DELETE',
  [QueueAction.PAUSE]: 'ALTER',
  [QueueAction.RESUME]: 'ALTER',
  [QueueAction.SET_LIMITS]: 'ALTER',
  [QueueAction.SET_RETENTION]: 'ALTER_CONFIGS',
};

const handleAlterQueue: Handle<typeof AlterQueue> = async (deps, request, context) => {
  const { requestId, ids, schedule } = request;
  // A purge takes effect only after its scan, and a later lookup must see that effect.
  using later = request.action === QueueAction.PURGE ? blockLaterRequests(context) : undefined;
  const queue = await open(deps, context, request.queue, operations[request.action] ?? 'WRITE');
  if (request.owner !== null && !deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource))
    throw new ProtocolError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'a request with an owner needs CLUSTER_ACTION');
  checkRange('the number of IDs', ids?.length ?? 0, maxJobsPerRequest);
  const bytes = (ids ?? []).reduce((sum, id) => sum + indexBytesOf(id.length), schedule?.template.length ?? 0);
  charge(deps, context, 'producer_byte_rate', bytes);
  checkRange('requestId', requestId, maxRequestId);
  const { core, replica } = queue;
  const purge = request.action === QueueAction.PURGE ? await findPurged(queue, request, context) : undefined;
  const apply = (decision: Decision) => {
    // A purge needs no receipt to be safe, because it spares new jobs.
    if (purge === undefined) checkNotForgotten(core.alterReceipts, request, decision.wall);
    const canceled = request.action === QueueAction.CANCEL ? core.get(Buffer.from(ids?.[0] ?? '')) : undefined;
    const formerState = canceled === undefined ? noFormerState : jobStates.indexOf(canceled.state);
    const count =
      purge?.ids.filter((id) => core.purge(id, purge, decision)).length ??
      alter(queue, { ...request, context }, decision);
    core.alterReceipts.write({ requestId, duplicates: [], count, formerState }, decision);
    return { count, formerState };
  };
  const receiptOffset = core.alterReceipts.find(requestId);
  let result = receiptOffset === undefined ? queue.decide(apply, { confirm: true }) : {};
  later?.release();
  const offset = receiptOffset ?? replica.nextOffset - 1;
  const logEnd = { topicId: replica.topicId, leaderEpoch: replica.log?.epochAt(offset) ?? -1, offset };
  await queue.committed();
  if (receiptOffset !== undefined) {
    const [receipt] = await queue.log.lookUp([receiptOffset]);
    if (!receipt?.value) throw unknownOutcome();
    result = decodeValue(ReceiptValue, receipt.value);
  }
  // The audit log reads the error code.
  const response = { ...result, errorCode: ErrorCode.NONE };
  return purge === undefined ? response : { ...response, hasMore: purge.ids.length > 0, logEnd };
};

/** As for a producer whose state is gone, the error is not retriable: a later retry would only be older. */
function unknownOutcome(): ProtocolError {
  const detail = 'the leader cannot tell whether the first attempt took effect';
  return new ProtocolError(ErrorCode.UNKNOWN_PRODUCER_ID, detail);
}

async function findPurged(
  { core, replica }: QueuePartition,
  request: RequestOf<typeof AlterQueue>,
  context: RequestContext,
): Promise<UnchangedJobs & { readonly ids: Buffer[] }> {
  const { logEnd } = request;
  if (logEnd === null) return { state: stateOf(request), endOffset: 0, ids: [] };
  // New jobs can have lower offsets in a recreated queue, and after an unclean election.
  const epochEnd = logEnd.topicId === replica.topicId ? replica.log?.endOffsetForEpoch(logEnd.leaderEpoch) : undefined;
  const filter = { state: stateOf(request), endOffset: Math.min(logEnd.offset, epochEnd?.endOffset ?? 0) };
  return { ...filter, ids: await context.inSteps(core.findUnchanged(filter, maxJobsPerRequest)) };
}

function alter(
  queue: QueuePartition,
  request: RequestOf<typeof AlterQueue> & { readonly context: RequestContext },
  decision: Decision,
): number {
  const { core } = queue;
  const { action, ids, limits, schedule, context } = request;
  // The marker of a transaction arrives only after its commit has succeeded.
  if (action === QueueAction.CANCEL || action === QueueAction.RESCHEDULE)
    for (const id of ids ?? []) checkUnreserved(queue, Buffer.from(id));
  const named = (change: (id: Buffer) => boolean): number => (ids ?? []).filter((id) => change(Buffer.from(id))).length;
  const redrive = (id: Buffer): boolean => core.redrive(id, decision);
  const redriveOldest = (): number => {
    for (let count = 0; ; count++) {
      const id = count < Math.min(request.maxJobs, maxJobsPerRequest) ? core.oldestDeadId() : undefined;
      if (id === undefined || !redrive(id)) return count;
    }
  };
  switch (action) {
    case QueueAction.CANCEL:
      return named((id) => core.cancel(id, decision));
    case QueueAction.RESCHEDULE:
      return named((id) => core.reschedule(id, dueTimeOf(request, decision.wall), decision));
    case QueueAction.REDRIVE:
      return ids === null ? redriveOldest() : named(redrive);
    case QueueAction.PAUSE:
    case QueueAction.RESUME:
      core.configure({ isPaused: action === QueueAction.PAUSE }, decision);
      return 0;
    case QueueAction.SET_LIMITS:
      if (limits === null) throw invalid('the request has no limits');
      core.configure(changedLimits(limits), decision);
      return 0;
    case QueueAction.SET_RETENTION:
      setRetention(queue, request, decision);
      return 0;
    case QueueAction.SCHEDULE:
      if (schedule === null) throw invalid('the request has no schedule');
      checkRange('everyMs', schedule.everyMs, maxTime);
      declare(queue, { ...schedule, ...ownerOf(context), ...request.owner }, decision);
      return 1;
    case QueueAction.UNSCHEDULE:
      return named((id) => core.schedules.remove(id.toString(), decision));
    default:
      throw invalid(`unknown action ${action}`);
  }
}

function changedLimits(limits: NonNullable<RequestOf<typeof AlterQueue>['limits']>): Partial<typeof limits> {
  const changed = (['concurrency', 'rateMax', 'rateWindowMs'] as const).filter(
    (name) => limits[name] !== unchangedLimit,
  );
  for (const name of changed) checkRange(name, limits[name], maxTime);
  return Object.fromEntries(changed.map((name) => [name, limits[name]]));
}

function setRetention({ core }: QueuePartition, request: RequestOf<typeof AlterQueue>, decision: Decision): void {
  const { retention } = request;
  const state = stateOf(request);
  if (retention === null || !isFinished(state))
    throw invalid('the request needs a retention for completed or dead jobs');
  for (const name of ['count', 'ageMs'] as const)
    if (retention[name] !== unlimited) checkRange(name, retention[name], maxTime);
  core.retention.set(state, retention, decision);
}

function declare(queue: QueuePartition, schedule: Definition, decision: Decision): void {
  const growth = scheduleBytesOf(schedule) - queue.core.schedules.bytesOf(schedule.id);
  if (growth > 0) queue.checkCapacity(growth);
  queue.core.schedules.declare(schedule, decision);
}

function ownerOf({ principal, clientId, remoteAddress, listenerName }: RequestContext) {
  return { principal, clientId: clientId ?? '', remoteAddress, listenerName };
}

/** Rejects the request if the client is over its quota already, for example through other connections. */
function charge(
  { quotas }: QueueRequestDeps,
  context: RequestContext,
  quota: 'producer_byte_rate' | 'consumer_byte_rate',
  bytes: number,
): void {
  const delayMs = quotas.admissionDelayMs(quota, context);
  context.throttle(delayMs || quotas.charge(quota, context, bytes));
  if (delayMs > 0) throw new ProtocolError(ErrorCode.THROTTLING_QUOTA_EXCEEDED, `the client has exceeded its ${quota}`);
}

function stateOf({ state }: { readonly state: number }): JobState {
  const name = jobStates[state];
  if (name === undefined) throw invalid(`unknown job state ${state}`);
  return name;
}
