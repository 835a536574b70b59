/**
 * Adds 200,000 jobs to a queue with three replicas while worker processes are killed 30 times and brokers 10 times.
 * Some jobs are delayed, some fail, and one kills every worker that runs it. Every job must end up completed or dead,
 * and no healthy job may be dead. The jobs have custom IDs, a schedule fires every second, and reminders are canceled.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, type StoredJob, type Queue } from '@tidelog/client';
import { must, SeededRandom } from '@tidelog/base';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import type { TestJob } from '../programs/queue-worker.ts';
import { startCluster } from '../support/start-cluster.ts';
import { SupervisedProcess } from '../support/supervised-process.ts';
import { pollOptions } from '../support/timeouts.ts';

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
  const id = ({ number }: TestJob): string => `job-${number}`;
  await Promise.all([
    queue.addBulk(jobs.map((value) => ({ value, id: id(value) }))),
    queue.addBulk(delayed.map((value) => ({ value, id: id(value), at }))),
  ]);
  // Each round cancels the reminder of the previous one, which has survived a kill.
  const remind = (of: number) => queue.add(must(jobs[0]), { id: `reminder-${of}`, delayMs: 86_400_000 });
  if (round < rounds - 1) expect(await remind(round)).toMatchObject({ isDuplicate: false });
  if (round > 0) expect(await remind(round - 1)).toMatchObject({ isDuplicate: true });
  expect(await queue.cancel(`reminder-${round - 1}`)).toBe(round > 0 ? 'delayed' : undefined);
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
  await queue.schedule('tick', { number: -1, behavior: 'succeeds', notBefore: 0 }, { cron: '* * * * * *' });
  using stack = new DisposableStack();
  const program = join(import.meta.dirname, '../programs/queue-worker.ts');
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
      // Alternate between the leader of the jobs and any broker.
      const { jobs } = await kafka.admin.describeTopics([queue.name]);
      const node = cluster.node(round % 8 === 3 ? must(jobs?.partitions[0]).leaderId : 1 + random.below(3));
      await node.signal('SIGKILL');
      node.spawn();
      await node.ready();
    }
    await adding;
  }

  await queue.unschedule('tick');
  const all = Array.from({ length: rounds * jobsPerRound }, (_, number) => number);
  let dead: StoredJob<TestJob>[] = [];
  const unfinished = async (): Promise<number[]> => {
    dead = [];
    for await (const job of queue.dead()) dead.push(job);
    const ended = new Set([...completed().map(Number), ...dead.map(({ value }) => value?.number)]);
    return all.filter((number) => !ended.has(number)).slice(0, 20);
  };
  await expect
    .poll(() => queue.describe(), { ...pollOptions, interval: 1000 })
    .toMatchObject({ waiting: 0, active: 0, delayed: 0 });
  await expect.poll(unfinished, { ...pollOptions, interval: 1000 }).toEqual([]);
  expect(completed()).not.toContain(' early');
  const mustDie = new Set(all.filter((number) => /^(failsAlways|killsWorker)$/.test(behaviorOf(number))));
  expect(new Set(dead.map(({ value }) => value?.number))).toEqual(mustDie);
  const occurrences = new Set(readFileSync(`${file}.scheduled`, 'utf8').trim().split('\n'));
  expect(occurrences.size).toBeGreaterThan(rounds / 2);
  expect(new Set(Array.from(occurrences, (line) => line.split(' ')[0])).size).toBe(occurrences.size);
  console.log(`${completed().length} completed runs and ${dead.length} dead letters for ${all.length} jobs`);
});
