/** Tests job queues with crashing jobs and with full disks, which takes minutes of virtual time. */
import type { Kafka } from '@tidelog/client';
import { must, SeededRandom, type Millis } from '@tidelog/core';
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

test.for(['mail', 'videos'])('an idle worker of %s runs due jobs every 10 s while a suspect waits', async (name) => {
  const { run } = await startWithSuspect();
  const gaps = await run(async (kafka, application) => {
    await kafka.queue('reports').add('long');
    await new Promise((resolve) => kafka.queue('reports').work(() => hang(resolve)));
    const starts: Millis[] = [];
    const options = { lockMs: 60_000 };
    for (const queue of ['videos', 'mail'])
      kafka.queue(queue).work(({ value }) => (value === 'suspect' ? hang() : starts.push(application.now)), options);
    await application.sleep(2000);
    starts.push(application.now);
    await kafka.queue(name).add(Array.from({ length: 100 }, () => 'short'));
    await application.sleep(45_000);
    return [...starts, application.now].slice(1).map((at, index) => at - must(starts[index]));
  });
  expect(Math.max(...gaps)).toBeLessThan(10_000);
  expect(gaps.length).toBeLessThan(12);
});

test('an idle worker runs due jobs every 10 s while several suspects run alone in turn', async () => {
  const { run } = await start(1);
  const names = Array.from({ length: 12 }, (_, index) => `q${index}`);
  for (const name of names) await addSuspect(run, name, 3);
  const gaps = await run(async (kafka, application) => {
    await kafka.queue('mail').add('first');
    for (const name of names) kafka.queue(name).work(() => application.sleep(3000));
    const starts: Millis[] = [application.now];
    kafka.queue('mail').work(() => starts.push(application.now));
    await application.sleep(1000);
    await kafka.queue('mail').add(Array.from({ length: 100 }, () => 'short'));
    await application.sleep(60_000);
    return starts.slice(1).map((at, index) => at - must(starts[index]));
  });
  expect(gaps).toHaveLength(101);
  expect(Math.max(...gaps)).toBeLessThan(10_000);
});

test('a worker that has only suspects to run takes the slot of another suspect within 10 s', async () => {
  const { run } = await startWithSuspect();
  await addSuspect(run, 'mail', 2);
  const waitedMs = await run(async (kafka, application) => {
    await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve), { lockMs: 120_000 }));
    const startedAt = application.now;
    await new Promise((resolve) => kafka.queue('mail').work(() => hang(resolve)));
    return application.now - startedAt;
  });
  expect(waitedMs).toBeLessThan(10_000);
});

test('an idle worker starts a newly due suspect within 10 s although the suspect of a busy worker waits', async () => {
  const { run } = await start(1);
  for (const name of ['videos', 'reports', 'mail']) await addSuspect(run, name, 2);
  const waitedMs = await run(async (kafka, application) => {
    const options = { lockMs: 120_000, concurrency: 2 };
    await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve), options));
    await kafka.queue('reports').add('long');
    await new Promise((resolve) => kafka.queue('reports').work(() => hang(resolve), options));
    await kafka.queue('mail').pause();
    const started = new Promise((resolve) => kafka.queue('mail').work(() => hang(resolve), options));
    await application.sleep(2000);
    await kafka.queue('mail').resume();
    const dueAt = application.now;
    await started;
    return application.now - dueAt;
  });
  expect(waitedMs).toBeLessThan(10_000);
});

test('the health of each worker has a warning while the client pauses its queues for a suspect', async () => {
  const { run } = await startWithSuspect();
  await run(async (kafka, application) => {
    await kafka.queue('reports').add('long');
    const busy = kafka.queue('reports').work(() => application.sleep(25_000), { concurrency: 2 });
    const idle = kafka.queue('mail').work(() => undefined);
    await application.sleep(2000);
    kafka.queue('videos').work(() => undefined);
    await application.sleep(1000);
    for (const name of ['reports', 'mail']) await kafka.queue(name).add(Array.from({ length: 100 }, () => 'short'));
    const warnings = [expect.stringMatching(/slowed down.*isolates a job of queue videos/)];
    for (let second = 0; second < 20; second++) {
      await application.sleep(1000);
      for (const worker of [busy, idle]) expect(worker.health()).toEqual({ isHealthy: true, problems: [], warnings });
    }
    expect((await kafka.queue('mail').counts()).pending).toBeGreaterThan(90);
    await application.sleep(60_000);
    expect([busy.health().warnings, idle.health().warnings]).toEqual([[], []]);
  });
});

test('the health of a busy worker has a warning while its suspect waits for another one', async () => {
  const { run } = await start(1);
  for (const name of ['videos', 'mail']) await addSuspect(run, name, 2);
  await run(async (kafka, application) => {
    await new Promise<void>((resolve) => kafka.queue('videos').work(() => (resolve(), application.sleep(20_000))));
    await kafka.queue('mail').add('long');
    const mail = kafka.queue('mail').work(() => hang(), { concurrency: 2 });
    await application.sleep(15_000);
    const warnings = [expect.stringMatching(/interrupted jobs wait.*isolates a job of queue videos/)];
    expect(mail.health()).toEqual({ isHealthy: true, problems: [], warnings });
    await application.sleep(10_000);
    expect(mail.health().warnings).toEqual([]);
  });
});

test('a suspect waits for a busy worker for lockMs, and both workers are healthy meanwhile', async () => {
  const { run } = await startWithSuspect();
  await run(async (kafka, application) => {
    await kafka.queue('mail').add(['long', 'long']);
    const mail = kafka.queue('mail').work(() => hang());
    await application.sleep(2000);
    let isStarted = false;
    const videos = kafka.queue('videos').work(() => hang(() => (isStarted = true)));
    // The wait then ends between two renewals.
    await kafka.queue('videos').pause();
    await application.sleep(2000);
    await kafka.queue('videos').resume();
    await application.sleep(29_000);
    expect([isStarted, mail.health().problems, videos.health().problems]).toEqual([false, [], []]);
    await application.sleep(2000);
    expect(isStarted).toBe(true);
  });
});

test('the wait of a suspect for a busy worker doubles with its fourth interruption', async () => {
  const { run } = await start(1);
  await addSuspect(run, 'videos', 4);
  const waitedMs = await run(async (kafka, application) => {
    await kafka.queue('mail').add('long');
    kafka.queue('mail').work(() => hang());
    await application.sleep(2000);
    const startedAt = application.now;
    await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve), { lockMs: 20_000 }));
    return application.now - startedAt;
  });
  expect(Math.floor(waitedMs / 1000)).toBe(40);
});

/** Returns the leader of `videos`, and the name of a queue that has another leader. */
async function queueOnAnotherLeader(kafka: Kafka) {
  const leaderOf = async (name: string) => {
    await kafka.queue(name).setUp();
    return (await kafka.admin.describeTopics([name]))[name]?.partitions[0]?.leaderId;
  };
  const leaderId = await leaderOf('videos');
  let name = 'mail';
  while ((await leaderOf(name)) === leaderId) name += '-2';
  return { leaderId, name };
}

test.for([1000, Infinity])('other jobs wait while the leader believes that a job of %d ms is alone', async (ms) => {
  const { cluster, run } = await startWithSuspect(3);
  await run(async (kafka, application) => {
    const { leaderId, name } = await queueOnAnotherLeader(kafka);
    let isStarted = false;
    const mail = kafka.queue(name).work(() => hang(() => (isStarted = true)));
    await mail.ready();
    await new Promise<void>((resolve) =>
      kafka.queue('videos').work(() => (resolve(), ms === Infinity ? hang() : application.sleep(ms))),
    );
    await kafka.queue(name).add('due');
    cluster.network.link(application.hostName, must(cluster.nodes.find(({ id }) => id === leaderId)).hostName).cut();
    await application.sleep(25_000);
    expect([isStarted, mail.health().problems]).toEqual([false, [expect.stringContaining('isolates a job')]]);
    // The suspect's lock has expired by now.
    await application.sleep(20_000);
    expect(isStarted).toBe(true);
  });
});

/** Each program runs the job of `videos`, and ends while the handler of another job is running. */
const besideAnotherJob: Record<string, (kafka: Kafka, application: Application) => Promise<unknown>> = {
  'a job of another queue': async (kafka, { name }) => {
    await kafka.queue(name).add('other');
    await new Promise((resolve) => kafka.queue(name).work(() => hang(resolve)));
    await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve), fast));
  },
  'a job of a new worker': async (kafka, application) => {
    await new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve)));
    await application.sleep(100);
    await kafka.queue(application.name).add('other');
    await new Promise((resolve) => kafka.queue(application.name).work(() => hang(resolve)));
  },
  'a canceled job': async (kafka, application) => {
    const videos = kafka.queue('videos');
    const started = { healthy: Promise.withResolvers<undefined>(), other: Promise.withResolvers<undefined>() };
    videos.work(({ id }) => hang(started[id as keyof typeof started].resolve), { ...fast, concurrency: 2 });
    await started.healthy.promise;
    await videos.add('other', { id: 'other' });
    await started.other.promise;
    await videos.cancel('other');
    await application.sleep(fast.lockMs);
  },
};

test.for(Object.entries(besideAnotherJob))('a crash beside %s does not count against a job', async ([, program]) => {
  const { run } = await start(1);
  await run((kafka) => kafka.queue('videos').add('healthy', { id: 'healthy' }));
  for (let crash = 0; crash < 4; crash++) await run(program);
  // If one of those crashes had counted, this one would make the job dead.
  await run((kafka) => new Promise((resolve) => kafka.queue('videos').work(() => hang(resolve), fast)));
  await run((_, application) => application.sleep(2 * fast.lockMs));
  expect(await run((kafka) => kafka.queue('videos').get('healthy'))).toMatchObject({
    state: 'waiting',
    interruptions: 5,
  });
});

test('a job that crashes late is dead although its queue has a backlog of long jobs', async () => {
  const { run } = await start(1);
  await run(async (kafka) => {
    await kafka.queue('videos').add('crashing', { id: 'crashing' });
    await kafka.queue('videos').add(Array.from({ length: 100 }, () => 'healthy'));
  });
  for (let crash = 0; crash < 5; crash++) {
    await run(async (kafka, application) => {
      const { promise, resolve } = Promise.withResolvers<undefined>();
      const handler = ({ id }: { id: string }) => (id === 'crashing' ? hang(resolve) : application.sleep(25_000));
      kafka.queue('videos').work(handler, { concurrency: 3 });
      await promise;
      await application.sleep(15_000);
    });
    await run((_, application) => application.sleep(32_000));
  }
  expect(await run((kafka) => Array.fromAsync(kafka.queue('videos').dead()))).toMatchObject([{ id: 'crashing' }]);
});

test('a suspect whose slot a long job has taken ends the pause, and runs after that job', async () => {
  const { run } = await startWithSuspect();
  await run(async (kafka, application) => {
    await application.sleep(2 * fast.lockMs);
    await kafka.queue('videos').add('long');
    await kafka.queue('reports').add('report');
    await new Promise<void>((resolve) => kafka.queue('reports').work(() => (resolve(), application.sleep(15_000))));
    const started: unknown[] = [];
    kafka.queue('videos').work(({ value }) => (started.push(value), application.sleep(60_000)));
    kafka.queue('mail').work(() => undefined);
    await application.sleep(2000);
    await kafka.queue('mail').add(Array.from({ length: 100 }, () => 'short'));
    await application.sleep(40_000);
    expect([started, await kafka.queue('mail').counts()]).toMatchObject([['long'], { pending: 0 }]);
    await application.sleep(30_000);
    expect(started).toEqual(['long', 'suspect']);
  });
});

test('a suspect that cannot start because its leader is unreachable ends the pause, and runs later', async () => {
  const { cluster, run } = await startWithSuspect(3);
  await run(async (kafka, application) => {
    const { leaderId, name } = await queueOnAnotherLeader(kafka);
    const mail = kafka.queue(name);
    await application.sleep(2 * fast.lockMs);
    await mail.add('long');
    await new Promise<void>((resolve) =>
      mail.work(({ value }) => (value === 'long' ? (resolve(), application.sleep(5000)) : undefined)),
    );
    let starts = 0;
    kafka.queue('videos').work(() => starts++);
    await application.sleep(2000);
    const link = cluster.network.link(
      application.hostName,
      must(cluster.nodes.find(({ id }) => id === leaderId)).hostName,
    );
    link.cut();
    await mail.add(Array.from({ length: 100 }, () => 'short'));
    await application.sleep(120_000);
    expect([starts, await mail.counts()]).toMatchObject([0, { pending: 0 }]);
    link.heal();
    await application.sleep(60_000);
    expect([starts, await kafka.queue('videos').counts()]).toMatchObject([1, { pending: 0, dead: 0 }]);
  });
});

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

test('a suspect whose slot a hung job has taken is overdue, and runs in another process', async () => {
  const { cluster, run } = await startWithSuspect();
  await run(async (kafka, application) => {
    await blockSuspect(kafka, application, hang);
    expect(await kafka.queue('videos').describe()).toMatchObject({ active: 1, waiting: 10 });
    const other = new Application({ cluster, random: new SeededRandom(5), name: 'idle', number: 50 });
    const started: unknown[] = [];
    other.run(
      async () =>
        other.kafka
          .queue('videos')
          .work(({ value }) => started.push(value))
          .ready(),
      () => undefined,
    );
    await application.sleep(5000);
    expect(started).toContain('suspect');
  });
});

test('a suspect whose slot a long job has taken runs before the other long jobs of its queue', async () => {
  const { run } = await startWithSuspect();
  await run(async (kafka, application) => {
    const started = await blockSuspect(kafka, application, () => application.sleep(60_000));
    await application.sleep(40_000);
    expect(started).toEqual(['long', 'suspect']);
  });
});

test.for([390_000, 190_000])('a worker is unhealthy while a disk with %i free bytes stops a schedule', async (free) => {
  const { cluster, run } = await start(1, { 'log.min.free.space': '400000' });
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await queue.schedule('tick', 'x', { everyMs: 5000 });
    const worker = queue.work(() => undefined);
    await application.sleep(12_000);
    const { disk } = must(cluster.nodes[0]?.dataVolumes[0]);
    disk.capacityBytes = disk.usedBytes() + free;
    await application.sleep(45_000);
    expect(worker.health().problems).toEqual([expect.stringContaining('disk is full')]);
    disk.capacityBytes += 10_000_000;
    await application.sleep(30_000);
    expect(worker.health().problems).toEqual([]);
  });
});

test('canceling a suspect that waits for the running jobs ends the pause', async () => {
  const { run } = await startWithSuspect();
  const waitedMs = await run(async (kafka, application) => {
    const [mail, videos] = [kafka.queue('mail'), kafka.queue('videos')];
    await mail.add('long');
    const next = Promise.withResolvers<void>();
    mail.work(({ value }) => (value === 'long' ? hang() : next.resolve()), { concurrency: 2 });
    await application.sleep(2000);
    videos.work(() => hang(), { lockMs: 60_000 });
    await application.sleep(1000);
    await videos.cancel(must((await videos.list({ state: 'active' })).jobs[0]).id);
    const canceledAt = application.now;
    await mail.add('next');
    await next.promise;
    return application.now - canceledAt;
  });
  // The worker learns of the cancellation within a third of lockMs.
  expect(waitedMs).toBeLessThan(21_000);
});

test('a job is not dead if its worker is always killed during a graceful shutdown', async () => {
  const { run } = await start(1);
  await run((kafka) => kafka.queue('videos').add('long'));
  for (let kill = 0; kill < 5; kill++) {
    await run(async (kafka, application) => {
      const { promise, resolve } = Promise.withResolvers<undefined>();
      const worker = kafka.queue('videos').work(() => hang(resolve), fast);
      await promise;
      worker.stop();
      await application.sleep(100);
    });
  }
  await run((_, application) => application.sleep(2 * fast.lockMs));
  expect(await run((kafka) => kafka.queue('videos').counts())).toMatchObject({ pending: 1, dead: 0 });
});

test.for([
  { crashAfterMs: 0, neighborMs: Infinity, crashes: 9 },
  { crashAfterMs: 4000, neighborMs: Infinity, crashes: 9 },
  { crashAfterMs: 2000, neighborMs: 20, crashes: 6 },
])('only a job that crashes after $crashAfterMs ms is dead beside jobs of $neighborMs ms', async (row) => {
  const { run } = await start(1);
  const lockMs: Millis = 1000;
  await run((kafka) => Promise.all([kafka.queue('videos').add('healthy'), kafka.queue('bad').add('crashing')]));
  const deadCounts = () => run((kafka) => Promise.all(['videos', 'bad'].map((name) => kafka.queue(name).counts())));
  let crashes = 0;
  for (; crashes < 15 && (await deadCounts()).every(({ dead }) => dead === 0); crashes++) {
    await run(async (kafka, application) => {
      const videos = kafka.queue('videos');
      const neighbor = () => application.sleep(row.neighborMs).then(() => videos.add('healthy'));
      videos.work(() => (row.neighborMs === Infinity ? hang() : neighbor()), { lockMs });
      await application.sleep(200);
      await new Promise((resolve) => kafka.queue('bad').work(() => hang(resolve), { lockMs }));
      await application.sleep(row.crashAfterMs);
    });
    await run((_, application) => application.sleep(2 * lockMs));
  }
  expect(await deadCounts()).toMatchObject([{ dead: 0 }, { dead: 1 }]);
  expect(crashes).toBe(row.crashes);
});

test.for(['leader', 'followers'])('a backlog that has filled the disk of the %s can be finished', async (full) => {
  const { cluster, run } = await start(3, { 'log.min.free.space': '50000', 'min.insync.replicas': '2' });
  const leaderId = await run(async (kafka) => {
    await kafka.queue('jobs').setUp();
    return (await kafka.admin.describeTopics(['jobs']))['jobs']?.partitions[0]?.leaderId;
  });
  for (const { id, dataVolumes } of cluster.nodes) {
    const { disk } = must(dataVolumes[0]);
    if ((id === leaderId) === (full === 'leader')) disk.capacityBytes = disk.usedBytes() + 400_000;
  }
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    const jobs = Array.from({ length: 10 }, () => 'x'.repeat(500));
    const fill = async (): Promise<never> => {
      for (await application.sleep(3000); ; await application.sleep(20)) await queue.add(jobs);
    };
    await expect(fill()).rejects.toThrow(/queue is full.*log\.min\.free\.space/);
    queue.work(() => undefined, { concurrency: 50 });
    while ((await queue.counts()).pending > 0) await application.sleep(500);
    // The next compaction frees the space.
    while (!(await queue.add(jobs).catch(() => false))) await application.sleep(5000);
  });
});

/** Starts a cluster with the queue `jobs`, and leaves `freeBytes` on each disk. */
async function startWithSmallDisks(brokers: number, freeBytes: number) {
  const overrides = { 'log.min.free.space': '50000', 'min.insync.replicas': String(Math.min(brokers, 2)) };
  const { cluster, run } = await start(brokers, overrides);
  await run((kafka) => kafka.queue('jobs').setUp());
  for (const { disk } of cluster.nodes.map(({ dataVolumes }) => must(dataVolumes[0])))
    disk.capacityBytes = disk.usedBytes() + freeBytes;
  await cluster.runUntil(() => false, 3000);
  return { cluster, run };
}

test.for([1, 3])('a backlog that has filled the disks of %i brokers can be retried', async (brokers) => {
  const { run } = await startWithSmallDisks(brokers, 200_000);
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs', { backoff: () => 0 });
    const jobs = Array.from({ length: 20 }, () => 'x'.repeat(100));
    let added = 0;
    for (; await queue.add(jobs).catch(() => false); await application.sleep(20)) added += jobs.length;
    expect(added).toBeGreaterThan(100);
    const ignore = (): void => undefined;
    const failFourTimes = ({ attempt }: { attempt: number }): void => {
      if (attempt <= 4) throw new Error('x'.repeat(1000));
    };
    await new Promise<void>((resolve) => {
      const onCompleted = (): void => {
        if (--added === 0) resolve();
      };
      queue.work(failFourTimes, { concurrency: 20, onCompleted, onFailed: ignore, onError: ignore });
    });
  });
});

test('a queue whose reserve exceeds log.min.free.space frees the space of canceled jobs', async () => {
  const { cluster, run } = await startWithSmallDisks(3, 600_000);
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await kafka.admin.alterConfig({ topic: 'jobs' }, { 'min.cleanable.dirty.ratio': 1 });
    for (let i = 0; i < 10; i++) await queue.add(Array.from({ length: 100 }, () => 1));
    const add = (id: string) => queue.add('x'.repeat(5000), { id }).catch(() => false);
    let added = 0;
    for (; await add(`large-${added}`); await application.sleep(20)) added++;
    expect(added).toBeGreaterThan(5);
    // An idle leader's record triggers a compaction, and sends the reserve to followers that have restarted.
    const endOffset = () => must(cluster.nodes[0]?.node?.broker?.broker.replicas.get('jobs', 0)).logEndOffset;
    const idleAt = endOffset();
    await application.sleep(65_000);
    expect(endOffset()).toBe(idleAt + 1);
    while (added > 0) await queue.cancel(`large-${--added}`);
    // The first jobs fit into the reserve of the canceled ones.
    for (let i = 0; i < 5; i++) while (!(await add(`next-${i}`))) await application.sleep(5000);
  });
});

test('a worker is unhealthy while a full disk keeps its due jobs from starting', async () => {
  const { cluster, run } = await start(1, { 'log.min.free.space': '400000' });
  await run((kafka) => kafka.queue('jobs').add('due'));
  const { disk } = must(cluster.nodes[0]?.dataVolumes[0]);
  disk.capacityBytes = disk.usedBytes() + 190_000;
  await cluster.runUntil(() => false, 5000);
  await run(async (kafka, application) => {
    const worker = kafka.queue('jobs').work(() => undefined);
    await application.sleep(15_000);
    expect(worker.health().problems).toEqual([expect.stringContaining("the broker's disk is full")]);
    disk.capacityBytes += 10_000_000;
    await application.sleep(15_000);
    expect(worker.health().isHealthy).toBe(true);
  });
});

test('the health of an idle worker with a long lockMs follows the state of the disk', async () => {
  const { cluster, run } = await start(1, { 'log.min.free.space': '400000' });
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await queue.add('due', { id: 'due', delayMs: 10_000 });
    const worker = queue.work(() => undefined, { lockMs: 600_000 });
    await worker.ready();
    const { disk } = must(cluster.nodes[0]?.dataVolumes[0]);
    disk.capacityBytes = disk.usedBytes() + 190_000;
    await application.sleep(35_000);
    expect(worker.health().problems).toEqual([expect.stringContaining("the broker's disk is full")]);
    await queue.cancel('due');
    await application.sleep(11_000);
    expect(worker.health().problems).toEqual([]);
  });
});
