/** Tests how workers isolate jobs that crash their process, which takes minutes of virtual time. */
import type { Kafka } from '@tidelog/client';
import { must, SeededRandom, type Millis } from '@tidelog/core';
import { expect, test } from 'vitest';
import { start, type QueueCluster } from './queue-programs.ts';
import { Application } from './workload/application.ts';

/** Adds a job to a queue, and kills its worker repeatedly. */
async function addSuspect(run: QueueCluster['run'], name: string, crashes: number) {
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
