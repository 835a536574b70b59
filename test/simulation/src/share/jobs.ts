/** The applications that add jobs to a queue and run them. */
import {
  hasCode,
  RetryLater,
  UnrecoverableError,
  type AddOptions,
  type Job,
  type Queue,
  type Transaction,
} from '@tidelog/client';
import { errorMessage, must } from '@tidelog/base';
import type { Application } from '../workload/application.ts';
import { SimulatedCrash } from '../workload/slot.ts';
import { abortedPrefix } from './oracle/delivery-history.ts';
import type { JobHistory, SimJob } from './oracle/job-history.ts';
import {
  jobAttempts,
  lockDurationMs,
  longestDelayMs,
  queueName,
  reminderDelayMs,
  replacedPrefix,
  scheduleId,
} from './share-settings.ts';
import { inTransaction, type LoadOptions } from './tasks.ts';

/** The behaviors other than success, with their probabilities. */
const behaviors: readonly (readonly [SimJob['behavior'], number])[] = [
  ['crashes', 0.005],
  ['unrecoverable', 0.03],
  ['fails', 0.04],
  ['slow', 0.04],
  ['postpones', 0.05],
  ['flaky', 0.1],
];

const replacedBehaviors = ['slow', 'succeeds', 'flaky', 'unrecoverable'] as const;

export function queueOf({ kafka }: Application, replicationFactor?: number): Queue<SimJob> {
  const backoff = { baseMs: 300, maxMs: 2000 };
  return kafka.queue<SimJob>(queueName, { attempts: jobAttempts, backoff, replicationFactor });
}

export async function addJobs(options: LoadOptions, history: JobHistory): Promise<void> {
  const { application, usesTransactions, isStopped } = options;
  const { kafka, random } = application;
  const queue = queueOf(application);
  const producer = kafka.producer({ transactionalId: 'job-adder', transactionTimeoutMs: 8000 });
  const periodic = { name: scheduleId, behavior: 'succeeds', addedAt: 0, delayMs: 0 } as const;
  await queue.schedule(scheduleId, periodic, { everyMs: 3000 });
  for (let count = 0; !isStopped(); count++) {
    await application.sleep(1500 * random.next());
    const behavior = behaviors.find(([, probability]) => random.next() < probability)?.[0] ?? 'succeeds';
    const delayMs = random.next() < 0.3 ? random.below(longestDelayMs) : 0;
    const job = { name: `${application.name}/${count}`, behavior, delayMs, addedAt: Math.floor(application.now) - 1 };
    const add = (transaction: Transaction | undefined, prefix: string): Promise<unknown> =>
      queue.add({ ...job, name: prefix + job.name }, { delayMs, transaction, priority: 1 + random.below(5) });
    const draw = usesTransactions ? random.next() : 1;
    if (draw < 0.3) await inTransaction(producer, draw < 0.1, add);
    else await add(undefined, '');
    if (draw >= 0.1) history.onAdded(job);
    if (count % 3 === 1) await replaceJob(application, `${replacedPrefix}${job.name}`, history);
    if (count % 3 === 2) await callConcurrently(options, job.name, history);
    if (count % 3 > 0) continue;
    const reminder = { ...job, name: `reminder ${job.name}`, delayMs: reminderDelayMs };
    const remind = () => queue.add(reminder, { id: reminder.name, delayMs: reminderDelayMs });
    await remind();
    await application.sleep(1000 * random.next());
    history.onAddedAgain(reminder, await remind());
    if (random.next() < 0.5) history.onAdded(reminder);
    else history.onCanceled(reminder, { wasFound: (await queue.cancel(reminder.name)) !== undefined });
  }
}

/** Makes calls that share requests, like a service that handles many users. Some fail, which must not affect others. */
async function callConcurrently(options: LoadOptions, prefix: string, history: JobHistory): Promise<void> {
  const { application, usesTransactions } = options;
  const queue = queueOf(application);
  const addedAt = Math.floor(application.now) - 1;
  const jobOf = (name: string): SimJob => ({ name, behavior: 'succeeds', addedAt, delayMs: 0 });
  const add = async (suffix: string, how: AddOptions = {}): Promise<void> => {
    const job = jobOf(`${prefix} ${suffix}`);
    const { id, isDuplicate } = await queue.add(job, how);
    if (isDuplicate) application.fail('job lost', `${job.name} was reported as a duplicate`);
    history.onAdded(job);
    const found = await queue.get(id);
    if ((found?.value?.name ?? job.name) !== job.name) application.fail('wrong job', `${id} is not ${job.name}`);
  };
  const addInTransaction = async (transactionalId: string): Promise<void> => {
    await using producer = application.kafka.producer({ transactionalId, transactionTimeoutMs: 8000 });
    const job = jobOf(`${prefix} ${transactionalId}`);
    await producer.transaction((transaction) => queue.add(job, { transaction }));
    history.onAdded(job);
  };
  const mustFail = async (suffix: string, how: AddOptions): Promise<void> => {
    await queue.add(jobOf(`${abortedPrefix}${prefix} ${suffix}`), how);
    application.fail('error lost', `the ${suffix} job of ${prefix} was reported as added`);
  };
  const canceled = new AbortController();
  const failing = [
    mustFail('canceled', { signal: canceled.signal }),
    mustFail('invalid', { headers: Array.from({ length: 200 }, () => ['', ''] as const) }),
    add('impatient', { timeoutMs: application.random.below(200) }),
  ];
  const transactions = usesTransactions && application.random.next() < 0.5 ? ['job-adder-1', 'job-adder-2'] : [];
  const others = [add('generated'), add('named', { id: `${prefix} named` }), ...transactions.map(addInTransaction)];
  canceled.abort();
  const onError = (error: unknown): void => {
    if (hasCode(error, 'INVALID_RECORD')) application.fail('wrong error', `${prefix}: ${errorMessage(error)}`);
    throw error;
  };
  await Promise.all([Promise.allSettled(failing), Promise.all(others).catch(onError)]);
}

/** Adds three versions of one job. A version is often running when the next one arrives. */
async function replaceJob(application: Application, id: string, history: JobHistory): Promise<void> {
  const { random } = application;
  let previous: SimJob | undefined;
  for (const version of [1, 2, 3]) {
    const behavior = must(replacedBehaviors[random.below(replacedBehaviors.length)]);
    const delayMs = random.next() < 0.3 ? random.below(2 * lockDurationMs) : 0;
    const job = { name: `${id} version ${version}`, behavior, delayMs, addedAt: Math.floor(application.now) - 1 };
    if (previous !== undefined) history.onReplacing(previous);
    await queueOf(application).add(job, { id, replace: true, delayMs, priority: 1 });
    history.onAdded(job);
    previous = job;
    await application.sleep(300 * random.next());
  }
}

/** Runs a worker, which is occasionally shut down and replaced. A job that crashes ends the process. */
export async function runJobs(application: Application, history: JobHistory): Promise<void> {
  const { random } = application;
  const crash = Promise.withResolvers<never>();
  const handle = async (run: Job<SimJob>): Promise<void> => {
    const { value: job, attempt } = run;
    const { behavior } = job;
    history.onStarted(run);
    await application.sleep(behavior === 'slow' ? 1.5 * lockDurationMs : 200 * random.next() ** 3);
    if (behavior === 'crashes') {
      crash.reject(new SimulatedCrash(`${job.name} crashed the worker`));
      return await crash.promise;
    }
    if (behavior === 'unrecoverable') throw withFixedStack(new UnrecoverableError('cannot succeed'));
    if (behavior === 'postpones' && random.next() < 0.5) throw new RetryLater({ delayMs: 500 });
    if (behavior === 'fails' || (behavior === 'flaky' && attempt === 1))
      throw withFixedStack(new Error('failed deliberately'));
    history.onCompleted(job);
  };
  const work = async (): Promise<void> => {
    for (;;) {
      const worker = queueOf(application).work(handle, {
        concurrency: 1 + random.below(6),
        closeTimeoutMs: random.below(2000),
        lockMs: lockDurationMs * (1 + random.below(3)),
      });
      await Promise.race([worker.closed, application.sleep(60_000 * random.next())]);
      await worker.close();
    }
  };
  await Promise.race([work(), crash.promise]);
}

/** A worker sends the stack trace to the broker. A real one would make the run depend on the path of the checkout. */
function withFixedStack(error: Error): Error {
  error.stack = `${String(error)}\n    at handle (jobs.ts:1:1)`;
  return error;
}
