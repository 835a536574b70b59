/** Tests the progress and health of workers that isolate several suspects or compete for jobs. */
import type { Kafka } from '@tidelog/client';
import { must, SeededRandom } from '@tidelog/core';
import { expect, test } from 'vitest';
import { pickSettings, withoutOptionalFeatures } from './cluster/settings.ts';
import { SimCluster } from './cluster/sim-cluster.ts';
import { Application } from './workload/application.ts';

type Program<Result> = (kafka: Kafka, application: Application) => Promise<Result>;

async function start(brokers: number, overrides: Record<string, string> = {}) {
  const random = new SeededRandom(1);
  const picked = { ...pickSettings(random), ...withoutOptionalFeatures, separateMetadataVolume: true };
  const replication = { brokers, replicationFactor: brokers, minInsyncReplicas: Math.min(brokers, 2) };
  const cluster = new SimCluster({
    random,
    settings: { ...picked, ...replication, overrides },
    onLine: () => undefined,
  });
  let number = 0;
  /** Runs a program in a new process, which is killed when the program ends. */
  const run = async <Result>(program: Program<Result>): Promise<Result> => {
    const application = new Application({ cluster, random: random.fork(), name: `c${++number}`, number });
    const results: Result[] = [];
    application.run(
      async () => void results.push(await program(application.kafka, application)),
      (error) => error && cluster.fail(error),
    );
    await cluster.runUntil(() => results.length > 0, 300_000);
    application.kill({ announced: true });
    expect([cluster.violation, results.length]).toEqual([undefined, 1]);
    return results[0] as Result;
  };
  for (const node of cluster.allNodes) node.start();
  await cluster.runUntil(() => false, 5000);
  return { cluster, run };
}

/** Adds a job to a queue, and kills its worker repeatedly. */
async function addSuspect(run: Awaited<ReturnType<typeof start>>['run'], name: string, crashes: number) {
  await run((kafka) => kafka.queue(name).add('suspect'));
  for (let crash = 0; crash < crashes; crash++)
    await run((kafka) => new Promise((resolve) => kafka.queue(name).work(() => hang(resolve), fast)));
}

/** Adds a job to the queue `videos`, and kills its worker three times. The job must then run alone. */
async function startWithSuspect(brokers = 1) {
  const { cluster, run } = await start(brokers);
  await addSuspect(run, 'videos', 3);
  return { cluster, run };
}

const fast = { lockMs: 1000 };
const hang = (onStarted?: (value: undefined) => void): Promise<never> => new Promise(() => onStarted?.(undefined));

/** Makes the suspect of `videos` wait for a job of another queue, while its own worker fetches long jobs. */
async function blockSuspect(kafka: Kafka, application: Application, runLongJob: () => Promise<unknown>) {
  await application.sleep(2 * fast.lockMs);
  await kafka.queue('videos').add(Array.from({ length: 10 }, () => 'long'));
  await kafka.queue('reports').add('report');
  await new Promise((resolve) => kafka.queue('reports').work(() => hang(resolve)));
  const started: unknown[] = [];
  kafka.queue('videos').work(({ value }) => (started.push(value), runLongJob()));
  await application.sleep(40_000);
  expect(started).toEqual(['long']);
  return started;
}

test.for(['job', 'suspect'])('a worker whose new suspect must wait starts a %s within 10 s', async (next) => {
  const { run } = await startWithSuspect();
  if (next === 'suspect') {
    await run((kafka) => kafka.queue('mail').add('second', { id: 'second' }));
    for (let crash = 0; crash < 3; crash++)
      await run((kafka) => new Promise((resolve) => kafka.queue('mail').work(() => hang(resolve), fast)));
    await run(async (kafka, application) => {
      await application.sleep(3 * fast.lockMs);
      await kafka.queue('mail').reschedule('second', { delayMs: 3_600_000 });
    });
  }
  await addSuspect(run, 'mail', 3);
  const waitedMs = await run(async (kafka, application) => {
    await application.sleep(2 * fast.lockMs);
    if (next === 'job') await kafka.queue('mail').add('short');
    else await kafka.queue('mail').reschedule('second', { delayMs: 0 });
    await kafka.queue('reports').add('report');
    await new Promise((resolve) => kafka.queue('reports').work(() => hang(resolve)));
    // This suspect frees the slot while the next worker is held up.
    kafka.queue('videos').work(() => undefined, { lockMs: 5000 });
    await application.sleep(300);
    const since = application.now;
    await new Promise((resolve) => kafka.queue('mail').work(resolve));
    return application.now - since;
  });
  expect(waitedMs).toBeLessThan(10_000);
});

test('a suspect that was released for lack of a slot waits again after its next interruption', async () => {
  const { cluster, run } = await startWithSuspect();
  await run(async (kafka, application) => {
    let handler = Promise.withResolvers<void>();
    const started = await blockSuspect(kafka, application, () => handler.promise);
    const finishJob = (): void => {
      handler.resolve();
      handler = Promise.withResolvers();
    };
    finishJob();
    await application.sleep(1000);
    expect(started).toEqual(['long', 'suspect']);
    await kafka.queue('videos').purge();
    // The lock expires but the process survives, as if the job had blocked the event loop.
    const link = cluster.network.link(application.hostName, must(cluster.nodes[0]).hostName);
    link.cut();
    await application.sleep(35_000);
    link.heal();
    await application.sleep(20_000);
    finishJob();
    await application.sleep(20_000);
    expect(started).toEqual(['long', 'suspect']);
    await application.sleep(60_000);
    expect(started).toEqual(['long', 'suspect', 'suspect']);
  });
});

test('a worker that keeps running jobs is healthy while a full disk stops a schedule', async () => {
  const { cluster, run } = await start(1, { 'log.min.free.space': '400000' });
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await queue.schedule('tick', 'x', { everyMs: 5000 });
    for (let second = 1; second <= 40; second++) await queue.add('reminder', { delayMs: 1000 * second });
    let finished = 0;
    const worker = queue.work(({ value }) => (finished += Number(value === 'reminder')));
    const { disk } = must(cluster.nodes[0]?.dataVolumes[0]);
    disk.capacityBytes = disk.usedBytes() + 390_000;
    await application.sleep(35_500);
    expect(finished).toBeGreaterThan(30);
    expect(worker.health().problems).toEqual([]);
    await application.sleep(20_000);
    expect(worker.health().problems).toEqual([expect.stringContaining('disk is full')]);
  });
});

test('an idle worker starts its only due job within 10 s while several suspects run alone in turn', async () => {
  const { run } = await start(1);
  const names = Array.from({ length: 12 }, (_, index) => `q${index}`);
  for (const name of names) await addSuspect(run, name, 3);
  const waitedMs = await run(async (kafka, application) => {
    await kafka.queue('mail').setUp();
    await application.sleep(2 * fast.lockMs);
    for (const name of names) kafka.queue(name).work(() => application.sleep(3000));
    const started = new Promise((resolve) => kafka.queue('mail').work(resolve));
    await application.sleep(1000);
    await kafka.queue('mail').add('short');
    const dueAt = application.now;
    await started;
    return application.now - dueAt;
  });
  expect(waitedMs).toBeLessThan(10_000);
});

test('a crashing job is dead although a starved worker finds that another one has taken its job', async () => {
  const { run } = await startWithSuspect();
  for (let crash = 0; crash < 2; crash++) {
    await run(async (kafka, application) => {
      const mail = kafka.queue('mail');
      for (let count = 0; count < 2; count++) await mail.work(() => undefined).ready();
      await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve)));
      await mail.add('short');
      await application.sleep(15_000);
    });
    await run((_, application) => application.sleep(32_000));
  }
  expect(await run((kafka) => kafka.queue('videos').counts())).toMatchObject({ dead: 1 });
});
