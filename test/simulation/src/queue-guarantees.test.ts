/** Tests the guarantees of docs/develop/queues.md that depend on timers, in virtual time. */
import { must } from '@tidelog/core';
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
