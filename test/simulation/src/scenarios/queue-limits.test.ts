/** Tests job queues with full disks, which takes minutes of virtual time. */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/base';
import type { Queue } from '@tidelog/client';
import { expect, test, vi } from 'vitest';
import { start } from './queue-programs.ts';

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
      for (await application.sleep(3000); ; await application.sleep(20))
        await queue.addBulk(jobs.map((value) => ({ value })));
    };
    await expect(fill()).rejects.toThrow(/queue is full.*log\.min\.free\.space/);
    queue.work(() => undefined, { concurrency: 50 });
    const isDrained = () => queue.describe().then((status) => status?.waiting === 0 && status.active === 0);
    while (!(await isDrained())) await application.sleep(500);
    // The next compaction frees the space.
    while (!(await queue.addBulk(jobs.map((value) => ({ value }))).catch(() => false))) await application.sleep(5000);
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
    for (; await queue.addBulk(jobs.map((value) => ({ value }))).catch(() => false); await application.sleep(20))
      added += jobs.length;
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
    for (let i = 0; i < 10; i++) await queue.addBulk(Array.from({ length: 100 }, () => ({ value: 1 })));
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

test('concurrent calls of add write nothing to a full disk, and succeed once it has space', async () => {
  const { cluster, run } = await start(1, { 'log.min.free.space': '400000' });
  await run((kafka) => kafka.queue('jobs').setUp());
  const { disk } = must(cluster.nodes[0]?.dataVolumes[0]);
  disk.capacityBytes = disk.usedBytes() + 190_000;
  await cluster.runUntil(() => false, 5000);
  const replica = must(cluster.nodes[0]?.node?.broker?.broker.replicas.get('jobs', 0));
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    const { logEndOffset } = replica;
    const adding = [];
    for (let round = 0; round < 20; round++) {
      adding.push(queue.add('one'), queue.add('another'));
      await application.sleep(100);
    }
    expect(replica.logEndOffset).toBe(logEndOffset);
    disk.capacityBytes += 10_000_000;
    await Promise.all(adding);
    expect(await queue.describe()).toMatchObject({ waiting: adding.length });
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

test('accepted schedules keep firing when another queue takes their share of the memory', async () => {
  const { run } = await start(1, { 'max.state.bytes': 'job_queues:2000000' });
  await run(async (kafka, application) => {
    const fill = async (queue: Queue): Promise<void> => {
      for (let customer = 0; ; customer++) await queue.schedule(`customer-${customer}`, 'x', { everyMs: 86_400_000 });
    };
    const reports = kafka.queue('reports');
    await reports.schedule('tick', 'x', { everyMs: 1000 });
    let ticks = 0;
    const worker = reports.work(() => void ticks++);
    await expect(fill(reports)).rejects.toThrow('the queue is full');
    await expect(fill(kafka.queue('reminders'))).rejects.toThrow('the queue is full');
    ticks = 0;
    await application.sleep(20_000);
    expect(ticks).toBeGreaterThanOrEqual(19);
    expect(worker.health().problems).toEqual([]);
  });
});

test('request_percentage delays the schedules of its client, and of no other', async () => {
  const { cluster, run } = await start(1);
  const count = 100;
  const declare = (name: string) =>
    run(async (kafka) => {
      for (let id = 0; id < count; id++) await kafka.queue(name).schedule(`s${id}`, 'x', { cron: '0 0 1 1 *' });
    });
  const waitingIn = (name: string) => run(async (kafka) => (await kafka.queue(name).describe())?.waiting);
  await declare('limited');
  await declare('unlimited');
  await run((kafka) => kafka.admin.alterClientQuotas({ clientId: 'c1' }, { request_percentage: 0.05 }));
  // Computation takes no virtual time, except for slow clock reads.
  const { wall } = must(cluster.nodes[0]);
  wall.clockReadMs = 0.1;
  wall.offsetMs += 366 * 86_400_000;
  await cluster.runUntil(() => false, 3000);
  expect(await waitingIn('unlimited')).toBe(count);
  expect(await waitingIn('limited')).toBeLessThan(count / 2);
  await cluster.runUntil(() => false, 120_000);
  expect(await waitingIn('limited')).toBe(count);
});

test('one read of the log serves many jobs that were added one at a time', async () => {
  const { cluster, run } = await start(1);
  await run(async (kafka, application) => {
    const queue = kafka.queue('jobs');
    for (let job = 0; job < 100; job++) await queue.add(job);
    const leader = must(cluster.nodes[0]?.node?.broker).broker.queues.get('jobs');
    using read = vi.spyOn((leader as { replica: Replica }).replica, 'read');
    queue.work(() => undefined, { concurrency: 100 });
    await application.sleep(2000);
    expect(await queue.describe()).toMatchObject({ waiting: 0, active: 0 });
    expect(read.mock.calls.length).toBeLessThan(20);
  });
});

test('completed jobs keep their duration and return value until they expire in an idle queue', async () => {
  const { run } = await start(1);
  await run(async (kafka, application) => {
    const queue = kafka.queue<string>('jobs');
    await queue.setRetention('completed', { ageMs: 60_000 });
    const results: Record<string, unknown> = { small: { sent: true }, large: 'x'.repeat(5000), invalid: NaN };
    await queue.addBulk(Object.keys(results).map((value) => ({ value, id: value })));
    const returned: unknown[] = [];
    const worker = queue.work(({ value }) => application.sleep(1000).then(() => results[value]), {
      timeoutMs: 5000,
      onCompleted: (_, returnValue) => returned.push(returnValue),
    });
    await application.sleep(10_000);
    await worker.close();
    expect(returned).toEqual(Object.values(results));
    expect((await queue.list({ state: 'completed' })).jobs).toMatchObject([
      { id: 'invalid', returnValue: undefined, error: expect.stringContaining('represent NaN') as string },
      { id: 'large', returnValue: undefined, error: expect.stringContaining('5002 bytes') as string },
      { id: 'small', returnValue: { sent: true }, error: undefined, durationMs: expect.closeTo(1000, -2) as number },
    ]);
    expect(await queue.describe()).toMatchObject({ completed: 3, completedPerMinute: 3, failedPerMinute: 0 });
    await application.sleep(60_000);
    expect(await queue.describe()).toMatchObject({ completed: 0, completedPerMinute: 0 });
  });
});
