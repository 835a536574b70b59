/** Tests the guarantees of docs/develop/queues.md that depend on timers, in virtual time. */
import type { Job } from '@tidelog/client';
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { start } from './queue-programs.ts';

test('a job that takes many times lockMs runs once', async () => {
  const { run } = await start(1);
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await queue.add('long');
    let runs = 0;
    queue.work(() => (runs++, application.sleep(15_000)), { lockMs: 3000, concurrency: 2 });
    await application.sleep(20_000);
    expect([runs, await queue.describe()]).toMatchObject([1, { waiting: 0, active: 0, delayed: 0, dead: 0 }]);
  });
});

test('a new leader keeps the lock of a silent worker for lockMs, and then releases the job', async () => {
  const { cluster, run } = await start(1);
  await run(async (kafka) => {
    const queue = kafka.queue('jobs');
    await queue.add('running');
    const started = Promise.withResolvers<void>();
    queue.work(() => (started.resolve(), new Promise(() => undefined)), { lockMs: 30_000 });
    await started.promise;
  });
  const leader = must(cluster.nodes[0]);
  leader.kill();
  leader.start();
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await queue.setUp();
    await application.sleep(20_000);
    expect(await queue.describe()).toMatchObject({ active: 1, waiting: 0 });
    await application.sleep(15_000);
    expect(await queue.describe()).toMatchObject({ active: 0, waiting: 1 });
  });
});

test('a queue continues after a failed write without a leader change', async () => {
  const { cluster, run } = await start(1);
  const { disk } = must(cluster.nodes[0]?.dataVolumes[0]);
  const { capacityBytes } = disk;
  await run(async (kafka, application) => {
    const queue = kafka.queue<string>('jobs');
    await queue.add('before');
    disk.capacityBytes = disk.usedBytes();
    const adding = queue.add('during');
    await application.sleep(500);
    disk.capacityBytes = capacityBytes;
    await adding;
    const runs: string[] = [];
    queue.work(({ value }) => runs.push(value));
    await application.sleep(2000);
    expect(runs).toEqual(['before', 'during']);
  });
});

test('progress costs few writes, reaches a new leader and ends with its run', async () => {
  const { cluster, run } = await start(1);
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    await queue.setRetention('completed', {});
    await queue.addBulk(Array.from({ length: 120 }, (_, value) => ({ value, id: String(value) })));
    const finished = queue.finished('0');
    const gate = Promise.withResolvers<string>();
    const jobs: Job[] = [];
    const errors: string[] = [];
    const onError = (error: unknown): void => void errors.push(String(error));
    queue.work((job) => (jobs.push(job), gate.promise), { concurrency: 120, onError });
    await application.sleep(2000);
    const logEnd = async () => must((await kafka.admin.listOffsets({ jobs: 'latest' }))['jobs']?.[0]);
    const before = await logEnd();
    for (let step = 1; step <= 100; step++) {
      for (const { setProgress } of jobs) setProgress(step);
      await application.sleep(10);
    }
    await application.sleep(1000);
    expect((await logEnd()) - before).toBeLessThan(12);
    for (const invalid of ['é'.repeat(128), NaN]) jobs[0]?.setProgress(invalid);
    expect(errors).toEqual([expect.stringContaining('258 bytes'), expect.stringContaining('cannot represent NaN')]);
    const shown = async () => (await queue.list({ state: 'active', limit: 120 })).jobs.map(({ progress }) => progress);
    expect(await shown()).toEqual(Array(120).fill(100));
    must(cluster.nodes[0]).kill();
    must(cluster.nodes[0]).start();
    await queue.describe();
    await application.sleep(12_000);
    expect(await shown()).toEqual(Array(120).fill(100));
    gate.resolve('done');
    expect(await finished).toMatchObject({ state: 'completed', returnValue: 'done', progress: undefined });
  });
});
