/**
 * Adds 200,000 jobs to a queue with three replicas while worker processes are killed 30 times and brokers 10 times.
 * Some jobs are delayed, some fail, and one kills every worker that runs it. Every job must end up completed or dead.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, type DeadJob, type Queue } from '@tidelog/client';
import { must, SeededRandom } from '@tidelog/core';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import type { TestJob } from './programs/queue-worker.ts';
import { startCluster } from './support/start-cluster.ts';
import { SupervisedProcess } from './support/supervised-process.ts';
import { pollOptions } from './support/timeouts.ts';

/** Each round adds jobs and kills one process while they run. Every fourth round kills a broker. */
const rounds = 40;
const jobsPerRound = 5000;
const delayMs = 500;
/** The length of each line that the workers write. */
const lineBytes = 7;

function behaviorOf(number: number): TestJob['behavior'] {
  if (number === 12_345) return 'killsWorker';
  if (number % 1000 === 0) return 'failsAlways';
  return number % 100 === 1 ? 'failsOnce' : 'succeeds';
}

async function addRound(queue: Queue<TestJob>, round: number): Promise<void> {
  const jobs = Array.from({ length: jobsPerRound }, (_, index): TestJob => {
    const number = round * jobsPerRound + index;
    return { number, behavior: behaviorOf(number), notBefore: 0 };
  });
  const at = Date.now() + delayMs;
  const delayed = jobs.splice(0, jobsPerRound / 10).map((job) => ({ ...job, notBefore: at }));
  await Promise.all([queue.add(jobs), queue.add(delayed, { at })]);
}

test('every job is completed or dead while workers and brokers are killed', { timeout: 3_600_000 }, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-queue-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'completed');
  writeFileSync(file, '');
  const completed = (): string[] => readFileSync(file, 'utf8').split('\n').slice(0, -1);

  await using cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
  await using kafka = new Kafka(cluster.bootstrap);
  const queue = kafka.queue<TestJob>('jobs');
  await queue.setUp();
  using stack = new DisposableStack();
  const program = join(import.meta.dirname, 'programs/queue-worker.ts');
  const command = [process.execPath, '--conditions=source', program, cluster.bootstrap, queue.name, file];
  const workers = [1, 2, 3].map(() => stack.use(new SupervisedProcess(command)));
  onTestFailed(() => console.log(workers.map(({ output }) => output).join('\n')));

  const random = new SeededRandom(7);
  for (let round = 0; round < rounds; round++) {
    const adding = addRound(queue, round);
    const progress = (round + 0.1 + random.next() / 2) * jobsPerRound;
    await expect.poll(() => statSync(file).size / lineBytes, pollOptions).toBeGreaterThan(progress);
    if (round % 4 < 3) must(workers[round % 4]).kill();
    else {
      // Alternate between the leader of the jobs and any broker, which may hold a coordinator or the delayed jobs.
      const { jobs } = await kafka.admin.describeTopics([queue.name]);
      const node = cluster.node(round % 8 === 3 ? must(jobs?.partitions[0]).leaderId : 1 + random.below(3));
      await node.signal('SIGKILL');
      node.spawn();
      await node.ready();
    }
    await adding;
  }

  const all = Array.from({ length: rounds * jobsPerRound }, (_, number) => number);
  let dead: DeadJob<TestJob>[] = [];
  const unfinished = async (): Promise<number[]> => {
    dead = [];
    for await (const job of queue.dead()) dead.push(job);
    const ended = new Set([...completed().map(Number), ...dead.map(({ value }) => value?.number)]);
    return all.filter((number) => !ended.has(number)).slice(0, 20);
  };
  await expect.poll(() => queue.counts(), { ...pollOptions, interval: 1000 }).toMatchObject({ pending: 0, delayed: 0 });
  await expect.poll(unfinished, { ...pollOptions, interval: 1000 }).toEqual([]);
  expect(completed()).not.toContain(' early');
  const mustDie = new Set(all.filter((number) => /^(failsAlways|killsWorker)$/.test(behaviorOf(number))));
  expect(dead.map(({ value }) => value?.number)).toEqual(expect.arrayContaining([...mustDie]));
  // A worker can run a few other jobs together with the one that kills it until they reach the delivery limit too.
  const bystanders = dead.filter(({ value }) => !mustDie.has(must(value).number));
  expect(bystanders.length).toBeLessThan(10);
  for (const { error } of bystanders) expect(error).toContain('delivery count limit');
  console.log(`${completed().length} completed runs and ${dead.length} dead letters for ${all.length} jobs`);
});

test('a queue recreates its topics after they are deleted', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  const queue = kafka.queue<string>('jobs', { attempts: 1 });
  await queue.add('deleted');
  await kafka.admin.deleteTopics(['jobs', 'jobs.delayed', 'dlq.jobs']);
  await queue.add('fails');
  queue.work(async () => {
    await kafka.admin.deleteTopics(['dlq.jobs']);
    throw new Error('failed');
  });
  await expect.poll(() => queue.counts(), pollOptions).toEqual({ pending: 0, delayed: 0, dead: 1 });
});
